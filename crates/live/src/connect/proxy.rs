//! Chooses the proxy for an API server or a registry, by the rules of Go.

use std::net::IpAddr;

use hyper::Uri;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};

/// `explicit` is the kubeconfig's `proxy-url`, which no variable overrides.
pub(super) fn choose(
    server: &Uri,
    explicit: Option<&str>,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<Option<Intercept>, String> {
    let read =
        |name: &str| [name, &name.to_lowercase()].into_iter().filter_map(&variable).find(|value| !value.is_empty());
    let (name, default_port) =
        if server.scheme_str() == Some("https") { ("HTTPS_PROXY", 443) } else { ("HTTP_PROXY", 80) };
    let through =
        |proxy: &str, exceptions: &str| Matcher::builder().all(proxy).no(exceptions).build_lossy().intercept(server);
    // The URL may have a password, so the message doesn't show it.
    let invalid = |name: &str| format!("{name} must be the URL of an http, https or socks5 proxy");
    if let Some(proxy) = explicit {
        return through(proxy, "").map(Some).ok_or_else(|| invalid("proxy-url"));
    }
    let (list, port) =
        (read("NO_PROXY").unwrap_or_default(), format!(":{}", server.port_u16().unwrap_or(default_port)));
    let entries = || list.split(',').map(str::trim).filter(|entry| !entry.is_empty());
    let is_local = is_loopback(server);
    let Some(proxy) = read(name).filter(|_| !is_local && entries().all(|entry| entry != "*")) else { return Ok(None) };
    // The matcher knows neither ports nor `*.example.com`.
    let exceptions: Vec<_> =
        entries().map(|entry| entry.trim_end_matches(&port).trim_matches(['*', '[', ']'])).collect();
    if through("http://any", &exceptions.join(",")).is_none() {
        return Ok(None);
    }
    through(&proxy, "").map(Some).ok_or_else(|| invalid(name))
}

pub(super) fn is_loopback(server: &Uri) -> bool {
    let host = server.host().unwrap_or_default().trim_matches(['[', ']']);
    host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

#[cfg(test)]
mod tests {
    #[test]
    fn variables_count_as_for_kubectl() {
        for (server, explicit, exceptions, expected) in [
            ("https://api.example.com", None, ",", Some("secure")),
            ("http://api.example.com", None, "", Some("plain")),
            ("https://127.0.0.2:6443", None, "", None),
            ("https://[::1]", None, "", None),
            ("https://192.0.2.1", None, "a, 192.0.2.0/24,", None),
            ("https://192.0.2.1", None, "*", None),
            ("https://api.example.com:6443", None, "*.example.com:6443", None),
            ("https://api.example.com:6443", None, "example.com:443", Some("secure")),
            ("https://localhost", Some("socks5://own:1080"), "*", Some("own")),
        ] {
            let variables = [("https_proxy", "secure:3128"), ("HTTP_PROXY", "http://plain"), ("NO_PROXY", exceptions)];
            let variable = |name: &str| variables.iter().find(|it| it.0 == name).map(|it| it.1.to_owned());
            let proxy = super::choose(&server.parse().unwrap(), explicit, variable).unwrap();
            assert_eq!(proxy.as_ref().and_then(|it| it.uri().host()), expected, "{server} {exceptions}");
        }
    }
}
