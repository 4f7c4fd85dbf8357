//! Splits URLs and addresses. Nothing is validated or normalized here, because rules and messages need the text as it was written.

/// The parts of `scheme://user@host:port/path` before its path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UrlParts<'a> {
    /// `None` for an address without `://`.
    pub scheme: Option<&'a str>,
    /// The user, with the password if there is one.
    pub login: Option<&'a str>,
    /// An IPv6 address keeps its brackets.
    pub host: &'a str,
    /// It needn't be a number.
    pub port: Option<&'a str>,
}

impl<'a> UrlParts<'a> {
    /// Splits a URL, whose scheme may be missing.
    pub fn split(url: &'a str) -> Self {
        let (scheme, rest) = split_scheme(url);
        let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
        let (login, address) =
            authority.rsplit_once('@').map_or((None, authority), |(login, rest)| (Some(login), rest));
        match address.rsplit_once(':') {
            // In `[::1]` the last colon belongs to the address.
            Some((host, port)) if !port.contains(']') => Self { scheme, login, host, port: Some(port) },
            _ => Self { scheme, login, host: address, port: None },
        }
    }

    /// Returns the port, or else that of the scheme. `None` if the port isn't a number.
    pub(crate) fn port_number(self) -> Option<i64> {
        self.port.map_or(Some(self.default_port()), |port| port.parse().ok())
    }

    pub(crate) fn default_port(self) -> i64 {
        if self.scheme == Some("https") { 443 } else { 80 }
    }
}

/// Returns the text before the first `://`, if there is one, and the rest.
pub fn split_scheme(url: &str) -> (Option<&str>, &str) {
    url.split_once("://").map_or((None, url), |(scheme, rest)| (Some(scheme), rest))
}

/// Finds the URLs in free text. Returns the text after each `://`, up to the next one.
pub fn after_schemes(text: &str) -> impl Iterator<Item = &str> {
    text.split("://").skip(1)
}

/// Returns what may be a password in the URLs of free text. People don't always escape its `/` or `#`, so these don't end it.
pub fn passwords(text: &str) -> impl Iterator<Item = &str> {
    after_schemes(text).filter_map(|url| Some(url.split_once('@')?.0.split_once(':')?.1))
}

#[cfg(test)]
mod tests {
    use super::UrlParts;

    #[test]
    fn urls_are_split_before_their_path() {
        for (url, login, host, port) in [
            ("https://a/b:1@c", None, "a", Some(443)),
            ("a#b:1", None, "a", Some(80)),
            ("http://u:p@w@a:9000?b", Some("u:p@w"), "a", Some(9000)),
            ("[::1]", None, "[::1]", Some(80)),
            ("[::1]:x", None, "[::1]", None),
        ] {
            let parts = UrlParts::split(url);
            assert_eq!((parts.login, parts.host, parts.port_number()), (login, host, port), "{url}");
        }
    }
}
