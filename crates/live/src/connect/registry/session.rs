//! The requests of one pull, and the login that they need.

use std::collections::BTreeSet;

use hyper::header::{HeaderValue, LINK};
use hyper::{StatusCode, Uri};
use rqchart::internal::chart::OciReference;
use serde_json::Value;

use super::Registries;
use super::challenge::Challenge;
use super::http::{self, Answer, Http, Request};
use super::login::{self, Found, Login};
use super::reason;
use crate::connect::proxy::is_loopback;
use crate::error::{Error, Result};

/// Images are accepted, so that the error can say that they are no charts.
const MANIFEST_TYPES: &str = "application/vnd.oci.image.manifest.v1+json, application/vnd.oci.image.index.v1+json, \
    application/vnd.docker.distribution.manifest.v2+json, application/vnd.docker.distribution.manifest.list.v2+json";
/// The limit for a manifest, a token and a page of tags.
const MAX_JSON: usize = 1 << 20;
const MAX_PAGES: usize = 20;

/// It reads no file and opens no connection before its first request.
pub(super) struct Session<'a> {
    options: &'a Registries,
    reference: &'a OciReference,
    /// The client, and the URL of the repository with the scheme that has worked.
    connection: Option<(Http, Uri)>,
    /// The user's login, once the registry has asked for one.
    found: Option<Found>,
    authorization: Option<HeaderValue>,
}

impl<'a> Session<'a> {
    pub(super) fn new(options: &'a Registries, reference: &'a OciReference) -> Self {
        Self { options, reference, connection: None, found: None, authorization: None }
    }

    /// Returns a manifest, and the digest that the registry announces for it. `None` if there is no such tag or digest.
    pub(super) async fn manifest(&mut self, name: &str) -> Result<Option<(Vec<u8>, Option<String>)>> {
        let answer = self.get(&format!("manifests/{name}"), MANIFEST_TYPES, MAX_JSON).await?;
        if answer.status == StatusCode::NOT_FOUND {
            return Ok(None);
        }
        let digest = header(&answer, "docker-content-digest").map(str::to_owned);
        Ok(Some((self.body(answer)?, digest)))
    }

    pub(super) async fn blob(&mut self, digest: &str, limit: usize) -> Result<Vec<u8>> {
        let answer = self.get(&format!("blobs/{digest}"), "*/*", limit).await?;
        self.body(answer)
    }

    pub(super) async fn tags(&mut self) -> Result<Vec<String>> {
        let (mut tags, mut path) = (Vec::new(), "tags/list".to_owned());
        for _ in 0..MAX_PAGES {
            let answer = self.get(&path, "application/json", MAX_JSON).await?;
            // Only the query of the link counts, so the login stays with this registry.
            let query = header(&answer, LINK.as_str()).and_then(|link| link.split_once('?')?.1.split('>').next());
            let next = query.map(|query| format!("tags/list?{query}"));
            let page: Value = serde_json::from_slice(&self.body(answer)?).unwrap_or_default();
            tags.extend(page["tags"].as_array().into_iter().flatten().filter_map(|tag| Some(tag.as_str()?.to_owned())));
            let Some(next) = next else { break };
            path = next;
        }
        Ok(tags)
    }

    /// Requests a path below the repository, and logs in if the registry asks for that.
    async fn get(&mut self, path: &str, accept: &'static str, limit: usize) -> Result<Answer> {
        let request = |repository: &Uri, authorization| -> Result<Request> {
            let url = format!("{repository}{path}").parse().map_err(|error| Error::cannot("make a URL", error))?;
            Ok(Request { url, authorization, accept, form: None, limit })
        };
        let answer = match &self.connection {
            Some((http, repository)) => http.send(request(repository, self.authorization.clone())?).await?,
            None => self.connect(|repository| request(repository, None)).await?,
        };
        let (http, repository) = self.connection.as_ref().expect("a request has been answered");
        // A server behind a redirect can't ask for the login.
        let asks = answer.status == StatusCode::UNAUTHORIZED && http::has_same_origin(repository, &answer.url);
        let Some(challenge) = Challenge::find(&answer.headers).filter(|_| asks) else { return Ok(answer) };
        if self.found.is_none() {
            let (reference, file) = (self.reference.clone(), self.options.config_file.clone());
            let found =
                tokio::task::spawn_blocking(move || login::find(reference.host(), reference.repository(), file)).await;
            self.found = Some(found.map_err(|error| Error::cannot("look for a login", error))?);
        }
        let Some(authorization) = self.answer_challenge(http, repository, challenge).await? else { return Ok(answer) };
        self.authorization = Some(authorization);
        http.send(request(repository, self.authorization.clone())?).await
    }

    /// Sends the first request. On loopback, that finds out whether the registry uses TLS.
    async fn connect(&mut self, request: impl Fn(&Uri) -> Result<Request>) -> Result<Answer> {
        let (host, path) = (self.reference.host(), self.reference.repository());
        let host = if login::is_docker_hub(host) { "registry-1.docker.io" } else { host };
        let url = |scheme| {
            format!("{scheme}://{host}/v2/{path}/").parse().map_err(|error| Error::cannot("make a URL", error))
        };
        let is_plain = self.options.plain_http;
        let mut repository: Uri = url(if is_plain { "http" } else { "https" })?;
        let is_local = is_loopback(&repository);
        let http = Http::new(self.options, move |url| is_plain || is_local && is_loopback(url))?;
        let mut answer = http.send(request(&repository)?).await;
        if is_local && !is_plain && answer.as_ref().is_err_and(Error::is_transport_error) {
            repository = url("http")?;
            answer = http.send(request(&repository)?).await;
        }
        self.connection = Some((http, repository));
        answer
    }

    fn login(&self) -> Option<&Login> {
        self.found.as_ref()?.login.as_ref().map(|(login, _)| login)
    }

    /// Returns the header for the registry. `None` if it needs a login that the user doesn't have.
    async fn answer_challenge(
        &self,
        http: &Http,
        repository: &Uri,
        challenge: Challenge,
    ) -> Result<Option<HeaderValue>> {
        let (realm, service, repositories) = match (challenge, self.login()) {
            (_, Some(Login::RegistryToken(token))) => return authorization("Bearer", token).map(Some),
            (Challenge::Basic, Some(Login::Password(pair))) => return authorization("Basic", pair).map(Some),
            (Challenge::Basic, _) => return Ok(None),
            (Challenge::Bearer { realm, service, repositories }, _) => {
                (http::resolve(repository, &realm)?, service, repositories)
            }
        };
        if self.login().is_some() && http::is_https(repository) && !http::is_https(&realm) {
            let service = http::host(&realm);
            return Err(Error::failed(format!("its token service {service} has plain HTTP, so the login wasn't sent")));
        }
        let answer = http.send(self.token_request(realm.clone(), service.as_deref(), &repositories)?).await?;
        let server = http::host(&answer.url).to_owned();
        let answer: Value = serde_json::from_slice(&self.body_from(&realm, answer)?).unwrap_or_default();
        let token = ["token", "access_token"].iter().find_map(|key| answer[key].as_str().filter(|it| !it.is_empty()));
        authorization("Bearer", token.ok_or_else(|| Error::failed(format!("{server} has sent no token")))?).map(Some)
    }

    /// Asks only for pulling. Behind a gateway, the challenge can have other names for the repository.
    fn token_request(&self, realm: Uri, service: Option<&str>, other_names: &[String]) -> Result<Request> {
        let mut fields = form_urlencoded::Serializer::new(String::new());
        fields.extend_pairs(service.map(|service| ("service", service)));
        let names: BTreeSet<_> = other_names.iter().map(String::as_str).chain([self.reference.repository()]).collect();
        let scopes: Vec<_> = names.into_iter().map(|name| format!("repository:{name}:pull")).collect();
        let mut request =
            Request { url: realm, authorization: None, accept: "application/json", form: None, limit: MAX_JSON };
        match self.login() {
            Some(Login::IdentityToken(token)) => {
                fields.extend_pairs([
                    ("scope", scopes.join(" ").as_str()),
                    ("grant_type", "refresh_token"),
                    ("client_id", "rqchart"),
                    ("refresh_token", token),
                ]);
                return Ok(Request { form: Some(fields.finish()), ..request });
            }
            Some(Login::Password(pair)) => request.authorization = Some(authorization("Basic", pair)?),
            _ => {}
        }
        fields.extend_pairs(scopes.iter().map(|scope| ("scope", scope)));
        let separator = if request.url.query().is_some() { '&' } else { '?' };
        request.url = http::resolve(&request.url, &format!("{}{separator}{}", request.url, fields.finish()))?;
        Ok(request)
    }

    /// Returns the body of a successful answer to a request below the repository.
    fn body(&self, answer: Answer) -> Result<Vec<u8>> {
        let (_, repository) = self.connection.as_ref().expect("a request has been answered");
        self.body_from(repository, answer)
    }

    /// `asked` is the server that gets the login. One behind a redirect never does.
    fn body_from(&self, asked: &Uri, answer: Answer) -> Result<Vec<u8>> {
        if answer.status.is_success() {
            return Ok(answer.body);
        }
        let token =
            self.authorization.iter().filter_map(|header| Some(header.to_str().ok()?.split_once(' ')?.1.to_owned()));
        let secrets: Vec<_> = self.login().into_iter().flat_map(Login::secrets).chain(token).collect();
        let reason = reason::read(&answer.body, &secrets).map_or_default(|reason| format!(": {reason}"));
        let problem = format!("{} answers with {}{reason}", http::host(&answer.url), answer.status);
        if !matches!(answer.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
            return Err(Error::failed(problem));
        }
        let error = Error::forbidden(problem);
        Err(if !http::has_same_origin(asked, &answer.url) {
            error.and(&format!("{} has redirected the request there, and that host gets no login", http::host(asked)))
        } else if self.found.is_none() {
            error.and(
                "It hasn't asked for a login. Check the path, and whether a proxy or a firewall refuses the request",
            )
        } else {
            self.with_login_advice(error)
        })
    }

    fn with_login_advice(&self, error: Error) -> Error {
        let way = self.options.way_to_log_in(self.reference.host());
        let error =
            self.found.iter().flat_map(|found| &found.problems).fold(error, |error, problem| error.and(problem));
        error.and(&match self.found.as_ref().and_then(|found| found.login.as_ref()) {
            Some((_, file)) => format!(
                "The login from {} has expired or can't read this chart, or the path is wrong. To renew it, {way}",
                file.display()
            ),
            None => format!("The chart needs a login, or the path is wrong. To log in, {way}"),
        })
    }
}

fn header<'a>(answer: &'a Answer, name: &str) -> Option<&'a str> {
    answer.headers.get(name)?.to_str().ok()
}

fn authorization(scheme: &str, secret: &str) -> Result<HeaderValue> {
    let header = HeaderValue::try_from(format!("{scheme} {}", secret.trim()));
    let mut header = header.map_err(|_| Error::failed("the login or the token has a control character"))?;
    header.set_sensitive(true);
    Ok(header)
}
