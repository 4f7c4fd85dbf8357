//! Reads the header `WWW-Authenticate`, in which a registry says how to log in.

use hyper::HeaderMap;
use hyper::header::WWW_AUTHENTICATE;

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Challenge {
    /// The registry takes the user and the password itself.
    Basic,
    /// The token service at `realm` exchanges them for a token. `repositories` are those of the challenge's scope.
    Bearer { realm: String, service: Option<String>, repositories: Vec<String> },
}

impl Challenge {
    /// Prefers tokens, because these also work without a login.
    pub(super) fn find(headers: &HeaderMap) -> Option<Self> {
        let texts = headers.get_all(WWW_AUTHENTICATE).iter().filter_map(|value| value.to_str().ok());
        texts.filter_map(Self::parse).min_by_key(|challenge| *challenge == Self::Basic)
    }

    fn parse(text: &str) -> Option<Self> {
        let (scheme, parameters) = text.split_once(' ').unwrap_or((text, ""));
        match scheme.to_ascii_lowercase().as_str() {
            "basic" => Some(Self::Basic),
            "bearer" => {
                let scopes = parameter(parameters, "scope").unwrap_or_default();
                let repository = |scope: &str| Some(scope.strip_prefix("repository:")?.rsplit_once(':')?.0.to_owned());
                let repositories = scopes.split(' ').filter_map(repository).collect();
                Some(Self::Bearer {
                    realm: parameter(parameters, "realm")?,
                    service: parameter(parameters, "service"),
                    repositories,
                })
            }
            _ => None,
        }
    }
}

/// Returns a value of a list such as `a="b,c", d=e`.
fn parameter(mut list: &str, wanted: &str) -> Option<String> {
    loop {
        let (name, rest) = list.split_once('=')?;
        let (value, rest) = match rest.trim_start().strip_prefix('"') {
            Some(quoted) => quoted.split_once('"')?,
            None => rest.split_once(',').unwrap_or((rest, "")),
        };
        if name.trim_matches([' ', ',']).eq_ignore_ascii_case(wanted) {
            return Some(value.trim().to_owned());
        }
        list = rest;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_can_have_any_order_and_commas() {
        let text = r#"bearer scope="repository:a:pull,push", service=registry,Realm="https://a/token?b=c""#;
        let expected = Challenge::Bearer {
            realm: "https://a/token?b=c".into(),
            service: Some("registry".into()),
            repositories: vec!["a".into()],
        };
        assert_eq!(Challenge::parse(text), Some(expected));
        assert_eq!(Challenge::parse(r#"Basic realm="a""#), Some(Challenge::Basic));
        assert_eq!(Challenge::parse(r#"Bearer realm="a"#), None);
    }
}
