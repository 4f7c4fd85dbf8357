//! Builds a client from kube's parts. Its own builder refuses certificates of X.509 version 1, which `MicroK8s` makes.

use hyper::header::{AUTHORIZATION, HeaderValue};
use hyper_rustls::{FixedServerNameResolver, HttpsConnectorBuilder};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use kube::client::ConfigExt as _;
use kube::config::AuthInfo;
use tower::{BoxError, ServiceBuilder};
use tower_http::decompression::DecompressionLayer;

use super::credentials::{Credentials, oidc};
use super::dialer::{IDLE, dialer};
use super::kubeconfig::{Context, content, unusable};
use super::{proxy, retry_after};
use crate::connect::pem;
use crate::error::{Error, Result};

#[expect(clippy::disallowed_methods, reason = "variables name the proxy")]
pub(super) fn build(context: &Context, credentials: &Credentials) -> Result<kube::Client> {
    let invalid = |error| Error::cannot("use the kubeconfig", error);
    let (cluster, mut config) = (&context.cluster, kube::Config::new(context.server.clone()));
    let authority = content(cluster, "certificate-authority")?;
    config.root_cert = authority.map(|file| pem::certificates(&file).iter().map(|it| it.to_vec()).collect());
    config.accept_invalid_certs = cluster["insecure-skip-tls-verify"] == true;
    let mut tls = config.rustls_client_config().map_err(invalid)?;
    if let Some((certificate, key)) = &credentials.identity {
        let identity = pem::identity(certificate, key);
        tls.client_auth_cert_resolver =
            identity.ok_or_else(|| unusable("its client certificate and key must be PEM"))?;
    }
    // kube adds basic authentication, other auth providers and impersonation.
    let user: AuthInfo = serde_json::from_value(context.user.clone()).map_err(|_| unusable("its user is invalid"))?;
    let auth_provider = user.auth_provider.clone().filter(|_| oidc(&context.user).is_none());
    config.auth_info = AuthInfo { token: None, token_file: None, exec: None, auth_provider, ..user };
    if let Some(token) = &credentials.token {
        let header = HeaderValue::try_from(format!("Bearer {}", token.trim()));
        let mut header = header.map_err(|_| unusable("its token has a line break or another control character"))?;
        header.set_sensitive(true);
        config.headers.push((AUTHORIZATION, header));
    }
    let proxy = proxy::choose(&context.server, cluster["proxy-url"].as_str(), |name| std::env::var(name).ok());
    let dialer = dialer(proxy.map_err(unusable)?, tls.clone());
    let mut https = HttpsConnectorBuilder::new().with_tls_config(tls).https_or_http();
    if let Some(name) = cluster["tls-server-name"].as_str() {
        let name = name.to_owned().try_into().map_err(|_| unusable("tls-server-name is no host name"))?;
        https = https.with_server_name_resolver(FixedServerNameResolver::new(name));
    }
    let pool = hyper_util::client::legacy::Builder::new(TokioExecutor::new())
        .pool_timer(TokioTimer::new())
        .pool_idle_timeout(IDLE)
        .build(https.enable_http1().wrap_connector(dialer));
    let service = ServiceBuilder::new()
        .layer(config.base_uri_layer())
        .layer(DecompressionLayer::new().no_br().no_deflate().no_zstd().gzip(cluster["disable-compression"] != true))
        .option_layer(config.auth_layer().map_err(invalid)?)
        .layer(config.extra_headers_layer().map_err(invalid)?)
        .map_err(BoxError::from)
        .service(retry_after::service(pool));
    Ok(kube::Client::new(service, &context.namespace))
}
