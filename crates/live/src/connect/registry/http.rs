//! Sends a request with its redirects and retries, within limits.
//!
//! Messages name only the host of a URL, because a redirect can have a signature in its query.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use std::{io, iter};

use http_body_util::{BodyExt as _, Full, LengthLimitError, Limited};
use hyper::body::Bytes;
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, HeaderValue, LOCATION, RETRY_AFTER, USER_AGENT};
use hyper::{HeaderMap, Method, StatusCode, Uri};
use hyper_rustls::HttpsConnectorBuilder;
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use rqchart::internal::files;
use rustls::{ClientConfig, RootCertStore};
use rustls_platform_verifier::Verifier;

use super::Registries;
use super::advice::{SERVER_IS_AUTHORITY, TlsAdvice};
use crate::connect::crypto::crypto_provider;
use crate::connect::dialer::dialer;
use crate::connect::request_log::RequestLog;
use crate::connect::{pem, proxy};
use crate::error::{Error, Result};

/// The time until a server has sent the head of its answer.
const ANSWER_TIME: Duration = Duration::from_secs(30);
const MAX_ERROR: usize = 16 << 10;
const ERROR_TIME: Duration = Duration::from_secs(2);
const MAX_REDIRECTS: usize = 5;
/// The pauses between the attempts, unless the server asks for another one.
const PAUSES: [Duration; 3] = [Duration::from_millis(500), Duration::from_secs(2), Duration::from_secs(5)];
const MAX_PAUSE: Duration = Duration::from_secs(20);

#[derive(Clone)]
pub(super) struct Request {
    pub(super) url: Uri,
    pub(super) authorization: Option<HeaderValue>,
    pub(super) accept: &'static str,
    /// With a form, the method is POST.
    pub(super) form: Option<String>,
    /// The most bytes that the answer may have.
    pub(super) limit: usize,
}

pub(super) struct Answer {
    /// The URL that has answered, after the redirects.
    pub(super) url: Uri,
    pub(super) status: StatusCode,
    pub(super) headers: HeaderMap,
    /// That of an error could repeat a login. It is empty if it is large or slow.
    pub(super) body: Vec<u8>,
}

pub(super) struct Http {
    tls: ClientConfig,
    advice: TlsAdvice,
    /// Whether a URL may have plain HTTP.
    allows_plain: Box<dyn Fn(&Uri) -> bool + Send + Sync>,
}

impl Http {
    pub(super) fn new(
        options: &Registries,
        allows_plain: impl Fn(&Uri) -> bool + Send + Sync + 'static,
    ) -> Result<Self> {
        let ca_file = options.ca_file.as_deref();
        let authorities = ca_file.map(read_authorities).transpose()?.unwrap_or_default();
        let provider = Arc::new(crypto_provider());
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider)).with_safe_default_protocol_versions();
        let builder = builder.map_err(|error| Error::cannot("use TLS", error))?;
        let builder = match Verifier::new_with_extra_roots(authorities, provider) {
            Ok(verifier) => builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier)),
            Err(error) if ca_file.is_some() => return Err(Error::cannot("use the certificates of --ca-file", error)),
            // A system without any authority can still use plain HTTP.
            Err(_) => builder.with_root_certificates(RootCertStore::empty()),
        };
        Ok(Self {
            tls: builder.with_no_client_auth(),
            advice: options.tls_advice(),
            allows_plain: Box::new(allows_plain),
        })
    }

    /// Follows redirects. The login is dropped for good at the first one to another scheme, host or port.
    pub(super) async fn send(&self, mut request: Request) -> Result<Answer> {
        for _ in 0..=MAX_REDIRECTS {
            let answer = self.send_with_retries(&request).await?;
            let location = answer.headers.get(LOCATION).and_then(|value| value.to_str().ok());
            // A form has a login in it.
            let Some(location) = location.filter(|_| answer.status.is_redirection() && request.form.is_none()) else {
                return Ok(answer);
            };
            let next = resolve(&request.url, location)?;
            request.authorization = request.authorization.filter(|_| has_same_origin(&request.url, &next));
            request.url = next;
        }
        Err(Error::failed(format!("there are more than {MAX_REDIRECTS} redirects")))
    }

    async fn send_with_retries(&self, request: &Request) -> Result<Answer> {
        for usual_pause in PAUSES {
            let answer = match self.send_once(request).await {
                Err(error) if error.is_transport_error() => self.send_once(request).await?,
                answer => answer?,
            };
            if answer.status != StatusCode::TOO_MANY_REQUESTS && !answer.status.is_server_error() {
                return Ok(answer);
            }
            let seconds = answer.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.trim().parse().ok());
            tokio::time::sleep(seconds.map_or(usual_pause, Duration::from_secs).min(MAX_PAUSE)).await;
        }
        self.send_once(request).await
    }

    #[expect(clippy::disallowed_methods, reason = "variables name the proxy")]
    async fn send_once(&self, request: &Request) -> Result<Answer> {
        let (url, host) = (&request.url, host(&request.url));
        if !is_https(url) && !(self.allows_plain)(url) {
            return Err(Error::failed(format!("the registry leads to {host} with plain HTTP, which isn't encrypted")));
        }
        let proxy = proxy::choose(url, None, |name| std::env::var(name).ok()).map_err(Error::failed)?;
        let https = HttpsConnectorBuilder::new().with_tls_config(self.tls.clone()).https_or_http().enable_http1();
        let client = Client::builder(TokioExecutor::new()).build(https.wrap_connector(dialer(proxy, self.tls.clone())));
        let message = request.message()?;
        let log = RequestLog::begin(host, &message);
        let response = tokio::time::timeout(ANSWER_TIME, client.request(message)).await;
        let response = response
            .map_err(|_| Error::failed(format!("{host} gives no answer within {} s", ANSWER_TIME.as_secs())))?;
        let (head, body) = response.map_err(|error| cannot_reach(host, &error, self.advice))?.into_parts();
        log.end(head.status);
        let mut answer = Answer { url: url.clone(), status: head.status, headers: head.headers, body: Vec::new() };
        if answer.status.is_success() {
            let body = Limited::new(body, request.limit).collect().await.map_err(|error| {
                if error.is::<LengthLimitError>() {
                    return Error::refused(format!("the answer of {host} has more than {} MiB", request.limit >> 20));
                }
                Error::cannot(&format!("read the answer of {host}"), error).into_transport_error()
            });
            answer.body = body?.to_bytes().into();
        } else if let Ok(Ok(body)) = tokio::time::timeout(ERROR_TIME, Limited::new(body, MAX_ERROR).collect()).await {
            answer.body = body.to_bytes().into();
        }
        Ok(answer)
    }
}

impl Request {
    fn message(&self) -> Result<hyper::Request<Full<Bytes>>> {
        // A tunnel through a proxy would take 443 for a missing port, also with plain HTTP.
        let (scheme, name, port) = origin(&self.url);
        let path = self.url.path_and_query().map_or("/", |path| path.as_str());
        let mut message = hyper::Request::builder().uri(format!("{scheme}://{name}:{port}{path}"));
        message =
            message.header(ACCEPT, self.accept).header(USER_AGENT, concat!("rqchart/", env!("CARGO_PKG_VERSION")));
        if let Some(authorization) = &self.authorization {
            message = message.header(AUTHORIZATION, authorization);
        }
        if self.form.is_some() {
            message = message.method(Method::POST).header(CONTENT_TYPE, "application/x-www-form-urlencoded");
        }
        message
            .body(self.form.clone().unwrap_or_default().into())
            .map_err(|error| Error::cannot("make a request", error))
    }
}

fn read_authorities(file: &Path) -> Result<Vec<rustls::pki_types::CertificateDer<'static>>> {
    let text = files::read(file).map_err(|error| Error::failed(error.to_string()))?;
    let authorities = Some(pem::certificates(&text)).filter(|authorities| !authorities.is_empty());
    authorities.ok_or_else(|| Error::failed(format!("{} has no certificate in the format PEM", file.display())))
}

/// It is a transport error unless the server has shown a certificate, which means that it does use TLS.
fn cannot_reach(host: &str, error: &(dyn std::error::Error + 'static), advice: TlsAdvice) -> Error {
    // `source` of an I/O error skips the error that it wraps.
    let causes = iter::successors(Some(error), |error| match error.downcast_ref::<io::Error>() {
        Some(error) => error.get_ref().map(|inner| inner as _),
        None => error.source(),
    });
    let cause = causes.last().unwrap_or(error);
    let failure = Error::failed(format!("cannot reach {host}: {cause}"));
    match cause.downcast_ref() {
        // rustls has no variant for it.
        Some(rustls::Error::InvalidCertificate(_)) if cause.to_string().contains("CaUsedAsEndEntity") => {
            failure.and(SERVER_IS_AUTHORITY).and(advice.private_authority)
        }
        Some(rustls::Error::InvalidCertificate(_)) => failure.and(advice.private_authority),
        Some(rustls::Error::InvalidMessage(_)) => failure.and(advice.plain_http).into_transport_error(),
        _ => failure.into_transport_error(),
    }
}

/// Returns the host with its port.
pub(super) fn host(url: &Uri) -> &str {
    url.authority().map_or("", |authority| authority.as_str())
}

pub(super) fn is_https(url: &Uri) -> bool {
    url.scheme_str() == Some("https")
}

fn origin(url: &Uri) -> (&str, String, u16) {
    let port = url.port_u16().unwrap_or(if is_https(url) { 443 } else { 80 });
    (url.scheme_str().unwrap_or_default(), url.host().unwrap_or_default().to_ascii_lowercase(), port)
}

pub(super) fn has_same_origin(one: &Uri, other: &Uri) -> bool {
    origin(one) == origin(other)
}

/// Returns the URL of a link in an answer.
pub(super) fn resolve(base: &Uri, link: &str) -> Result<Uri> {
    let (scheme, server) = (base.scheme_str().unwrap_or_default(), host(base));
    let has_scheme = link.split(['/', '?']).next().is_some_and(|start| start.ends_with(':'));
    let folder = base.path().rsplit_once('/').map_or("", |(folder, _)| folder);
    let url = match link {
        _ if has_scheme => link.to_owned(),
        _ if link.starts_with("//") => format!("{scheme}:{link}"),
        _ if link.starts_with('/') => format!("{scheme}://{server}{link}"),
        _ => format!("{scheme}://{server}{folder}/{link}"),
    };
    let is_usable = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https")) && !host(url).contains('@');
    url.parse()
        .ok()
        .filter(is_usable)
        .ok_or_else(|| Error::failed(format!("{server} has answered with an invalid URL")))
}
