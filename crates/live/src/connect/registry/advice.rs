//! What to do about a registry that can't be used. The plugin for Argo CD has no flags, and nobody logs in there.

use super::Registries;

/// The advice for a connection that fails.
#[derive(Clone, Copy)]
pub(super) struct TlsAdvice {
    pub(super) private_authority: &'static str,
    pub(super) plain_http: &'static str,
}

/// webpki accepts no authority as a server's own certificate.
pub(super) const SERVER_IS_AUTHORITY: &str = "Its certificate has CA:TRUE, which a server's own may not have. Make it again, and add \
                                              -addext basicConstraints=critical,CA:FALSE to `openssl req -x509`";

impl Registries {
    pub(super) fn tls_advice(&self) -> TlsAdvice {
        if self.is_plugin {
            return TlsAdvice {
                private_authority: "If it has a private CA, mount that into the plugin's container, and name it in SSL_CERT_FILE",
                plain_http: "The plugin pulls only with TLS: give the registry a certificate, or commit the chart's archive",
            };
        }
        TlsAdvice {
            private_authority: "If it has a private CA, name that with --ca-file",
            plain_http: "If it has no TLS, add --plain-http",
        }
    }

    /// Returns the end of a sentence that says how to log in.
    pub(super) fn way_to_log_in(&self, host: &str) -> String {
        if self.is_plugin {
            return format!(
                "mount a Docker config.json for {host} into the plugin's container, and set DOCKER_CONFIG to its folder"
            );
        }
        format!("run: helm registry login {host}")
    }
}
