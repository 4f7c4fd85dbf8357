//! How clients reach a release: its addresses, and commands to copy.

mod application;
pub(crate) mod other_address;
mod programs;

use rqchart_core::internal::POD_USERS;
use rqchart_core::internal::plan::quoted;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use crate::Manifest;
use crate::objects::release_namespace;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, items, list, text};
use crate::releases::database_workloads::is_backup_job;
use crate::releases::roles::{ObjectRole, Roles};
use crate::uploads::file_text;

pub use application::{Application, application};

/// A text to copy: a command, or a short program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Snippet {
    /// What it does, or its programming language.
    pub title: &'static str,
    /// The text.
    pub text: String,
}

/// Where clients run, and how they reach the release from there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Access {
    /// Outside of the Kubernetes cluster, through an Ingress.
    Ingress,
    /// Outside of the Kubernetes cluster, through a load balancer.
    LoadBalancer,
    /// In the Kubernetes cluster.
    Cluster,
    /// On a machine with kubectl, through a forwarded port.
    PortForward,
}

/// One way to reach a release.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Route {
    /// Which way it is.
    pub access: Access,
    /// The address. `None` for a load balancer, which gets its address later.
    pub address: Option<String>,
    /// Commands and programs that connect this way.
    pub snippets: Vec<Snippet>,
}

const LOCALHOST: &str = "localhost:4001";

/// What the snippets depend on.
#[derive(Clone, Copy)]
struct Client<'a> {
    /// The pods of the voters. Readers have the same settings.
    pod: PodView<'a>,
    /// The Service for clients.
    service: &'a str,
    namespace: &'a str,
    port: u64,
    service_type: Option<&'a str>,
    /// Whether rqlited itself terminates TLS. Clients then need its CA.
    https: bool,
    is_mutual: bool,
    has_users: bool,
    /// The user that commands log in as, if one is known.
    user: Option<&'a str>,
}

/// Returns how to connect to the cluster in the manifests. Empty if it has no Service for clients.
pub fn snippets(manifests: &[Manifest]) -> Vec<Snippet> {
    snippets_for(manifests, None)
}

/// The same as [`snippets`], with a user for the case that the manifests don't have the Secret with the users.
pub fn snippets_for(manifests: &[Manifest], user: Option<&str>) -> Vec<Snippet> {
    let Some(client) = Client::find(manifests) else { return Vec::new() };
    let rendered = client.rendered_user(manifests);
    let client = Client { user: rendered.as_deref().or(user), ..client };
    let forward = Snippet { title: "From your machine", text: client.port_forward() };
    [forward].into_iter().chain(client.programs(&client.address())).collect()
}

/// Returns the ways to reach the cluster in the manifests, those from outside first. Routes of the Gateway API aren't
/// included, because only the Gateway knows their protocol and port.
pub fn routes(manifests: &[Manifest]) -> Vec<Route> {
    routes_for(manifests, None)
}

/// The same as [`routes`], with a user for the case that the manifests don't have the Secret with the users.
pub fn routes_for(manifests: &[Manifest], user: Option<&str>) -> Vec<Route> {
    let Some(client) = Client::find(manifests) else { return Vec::new() };
    let rendered = client.rendered_user(manifests);
    let client = Client { user: rendered.as_deref().or(user), ..client };
    let curl = |text| vec![Snippet { title: "curl", text }];
    let mut routes = Vec::new();
    if let Some(address) = ingress_address(manifests, client.service) {
        // Clients see the certificate of the Ingress, not that of rqlited.
        let client = Client { https: false, is_mutual: false, ..client };
        let snippets = [curl(client.curl(&address, "")), client.programs(&address)].concat();
        routes.push(Route { access: Access::Ingress, address: Some(address), snippets });
    }
    if client.service_type == Some("LoadBalancer") {
        routes.push(Route { access: Access::LoadBalancer, address: None, snippets: curl(client.load_balancer()) });
    }
    let address = client.address();
    routes.push(Route { access: Access::Cluster, snippets: client.programs(&address), address: Some(address) });
    let address = format!("{}://{LOCALHOST}", client.scheme());
    // The certificate isn't valid for localhost, and only curl has a simple option for that.
    let programs = if client.https { Vec::new() } else { client.programs(&address) };
    let snippets = [curl(client.port_forward()), programs].concat();
    routes.push(Route { access: Access::PortForward, address: Some(address), snippets });
    routes
}

/// Returns the address of the first host without a wildcard that leads to a Service.
fn ingress_address(manifests: &[Manifest], service: &str) -> Option<String> {
    manifests.iter().filter(|manifest| manifest.is_kind("Ingress")).find_map(|Manifest { object, .. }| {
        let host = list(object, "/spec/rules")
            .filter(|rule| list(rule, "/http/paths").any(|path| path["backend"]["service"]["name"] == service))
            .filter_map(|rule| text(rule, "/host"))
            .find(|host| host.chars().all(|c| c.is_ascii_alphanumeric() || ".-".contains(c)))?;
        let wildcard = host.split_once('.').map(|(_, domain)| format!("*.{domain}"));
        let is_covered = |name: &str| name == host || Some(name) == wildcard.as_deref();
        let has_tls = list(object, "/spec/tls").any(|tls| {
            let mut names = list(tls, "/hosts").filter_map(|name| name.as_str()).peekable();
            names.peek().is_none() || names.any(is_covered)
        });
        Some(format!("{}://{host}", if has_tls { "https" } else { "http" }))
    })
}

/// Returns commands that make a scheduled backup now and show its log. `None` if the manifests have no such backup.
pub fn backup_test(manifests: &[Manifest]) -> Option<String> {
    let cron_job = manifests.iter().find(|it| is_backup_job(it))?;
    let kubectl = format!("kubectl --namespace {}", quoted(cron_job.namespace.as_deref().unwrap_or("default")));
    let (name, job) = (quoted(&cron_job.name), quoted(&format!("{}-test", cron_job.name)));
    Some(format!(
        "{kubectl} create job {job} --from=cronjob/{name}\n\
         {kubectl} wait job/{job} --for=condition=Complete --timeout=5m\n\
         {kubectl} logs job/{job} --all-containers\n\
         {kubectl} delete job/{job}\n"
    ))
}

/// Returns the address for clients in the Kubernetes cluster, if there is a Service for them.
pub fn address(manifests: &[Manifest]) -> Option<String> {
    Client::find(manifests).as_ref().map(Client::address)
}

/// Returns the name of that Service.
pub fn service(manifests: &[Manifest]) -> Option<&str> {
    Client::find(manifests).map(|client| client.service)
}

/// Returns the first user in a Secret who may send a query, other than those of the pods. `*` needs no password.
pub fn query_user(secret: &Manifest) -> Option<String> {
    let users: Value = file_text(secret, "users.json")?.parse().ok()?;
    let may_query = |user: &&Value| list(user, "/perms").any(|permission| permission == "query" || permission == "all");
    let mut names = items(&users).filter(may_query).filter_map(|user| text(user, "/username"));
    names.find(|name| !POD_USERS.contains(name)).map(str::to_owned)
}

impl<'a> Client<'a> {
    fn find(manifests: &'a [Manifest]) -> Option<Self> {
        let roles = Roles::read(manifests);
        let pod = roles.find(ObjectRole::Voters)?.as_set().template();
        let has_flag = |flag: &str| pod.containers().flat_map(ContainerView::args).any(|arg| arg.starts_with(flag));
        let service = roles.find(ObjectRole::ClientService)?;
        Some(Self {
            pod,
            service: &service.name,
            namespace: release_namespace(manifests).unwrap_or("default"),
            port: list(&service.object, "/spec/ports").next()?["port"].as_u64()?,
            service_type: service.text("/spec/type"),
            https: has_flag("-http-cert"),
            is_mutual: has_flag("-http-verify-client"),
            has_users: pod.users_volume().exists(),
            user: None,
        })
    }

    fn rendered_user(&self, manifests: &[Manifest]) -> Option<String> {
        let name = self.pod.users_volume().secret_name()?;
        query_user(manifests.iter().find(|it| it.is_kind("Secret") && it.name == name)?)
    }

    fn scheme(&self) -> &'static str {
        if self.https { "https" } else { "http" }
    }

    /// Returns the address for clients in the Kubernetes cluster.
    fn address(&self) -> String {
        let Self { service, namespace, port, .. } = self;
        format!("{}://{service}.{namespace}.svc:{port}", self.scheme())
    }

    /// Returns a query with curl. `options` begins with a space, or is empty.
    fn curl(&self, address: &str, options: &str) -> String {
        // curl asks for the password.
        let user = match self.user.unwrap_or("USER") {
            name if self.has_users && name != "*" => format!(" --user {}", quoted(name)),
            _ => String::new(),
        };
        let certificate = if self.is_mutual { " --cert tls.crt --key tls.key" } else { "" };
        let url = if address.contains('$') {
            format!("\"{address}/db/query?pretty\"")
        } else {
            format!("'{address}/db/query?pretty'")
        };
        format!(
            "curl --fail-with-body --max-time 10 --get{user}{options}{certificate} {url} --data-urlencode 'q=SELECT 1'\n"
        )
    }

    /// Returns a query with curl through another host and port than those of the Service.
    fn curl_through(&self, host: &str) -> String {
        if self.https {
            // The certificate is valid for the Service's name only.
            self.curl(&self.address(), &format!(" --cacert ca.crt --connect-to ::{host}"))
        } else {
            self.curl(&format!("http://{host}"), "")
        }
    }

    fn port_forward(&self) -> String {
        let Self { service, namespace, port, .. } = self;
        format!(
            "kubectl port-forward --namespace {namespace} service/{service} 4001:{port}\n# in another terminal:\n{}",
            self.curl_through(LOCALHOST),
        )
    }

    fn load_balancer(&self) -> String {
        const INGRESS: &str = ".status.loadBalancer.ingress[0]";
        let Self { service, namespace, port, .. } = self;
        format!(
            "address=$(kubectl get --namespace {namespace} service/{service} -o jsonpath='{{{INGRESS}.ip}}{{{INGRESS}.hostname}}')\n\
             echo \"$address\"\n{}",
            self.curl_through(&format!("$address:{port}")),
        )
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn render(values: &Value) -> Vec<Manifest> {
        let mut values = values.clone();
        values["auth"]["openTo"] = "all".into();
        crate::render(values, &crate::Target::new("rqdb", "db")).unwrap().objects()
    }

    fn texts(values: &Value) -> Vec<String> {
        snippets(&render(values)).into_iter().map(|snippet| snippet.text).collect()
    }

    #[test]
    fn each_route_has_its_own_address_in_every_snippet() {
        let routes =
            routes(&render(&json!({ "ingress": { "hosts": [{ "host": "*.a.test" }, { "host": "db.a.test" }] } })));
        let addresses: Vec<_> = routes.iter().map(|route| route.address.as_deref().unwrap()).collect();
        assert_eq!(addresses, ["http://db.a.test", "http://rqdb-client.db.svc:4001", "http://localhost:4001"]);
        for (route, address) in routes.iter().zip(addresses) {
            assert!(
                route.snippets.len() >= 3 && route.snippets.iter().all(|one| one.text.contains(address)),
                "{route:?}"
            );
        }
    }

    #[test]
    fn an_ingress_has_https_only_with_a_certificate_for_its_host() {
        for (hosts, scheme) in
            [(&[][..], "https"), (&["db.a.test"], "https"), (&["*.a.test"], "https"), (&["b.test"], "http")]
        {
            let tls = json!([{ "secretName": "cert", "hosts": hosts }]);
            let values = json!({ "ingress": { "hosts": [{ "host": "db.a.test" }, { "host": "b.test" }], "tls": tls } });
            assert_eq!(routes(&render(&values))[0].address, Some(format!("{scheme}://db.a.test")), "{hosts:?}");
        }
    }

    #[test]
    fn the_address_of_a_load_balancer_is_read_from_the_cluster() {
        let mut values = json!({ "services": { "client": { "type": "LoadBalancer" } } });
        let command = |values: &Value| routes(&render(values)).remove(0).snippets.remove(0).text;
        assert!(command(&values).contains("\"http://$address:4001/db/query?pretty\""), "{}", command(&values));
        values["tls"] = json!({ "client": { "secretName": "cert" } });
        assert!(command(&values).contains("--connect-to ::$address:4001 'https://rqdb-client.db.svc:4001/"));
    }

    #[test]
    fn only_a_scheduled_backup_has_a_job_to_try() {
        assert_eq!(backup_test(&render(&json!({}))), None);
        let test = backup_test(&render(&json!({ "backup": { "scheduled": { "schedule": "@daily" } } }))).unwrap();
        assert!(test.starts_with("kubectl --namespace db create job rqdb-backup-test --from=cronjob/rqdb-backup\n"));
    }

    #[test]
    fn clients_log_in_and_check_certificates_only_where_the_cluster_asks_for_it() {
        let plain = texts(&json!({})).concat();
        assert!(plain.contains("'http://localhost:4001/db/query?pretty'"), "{plain}");
        assert!(plain.contains("\"http://rqdb-client.db.svc:4001\""), "{plain}");
        for word in ["--user", "PASSWORD", "ca.crt", "https"] {
            assert!(!plain.contains(word), "{word}: {plain}");
        }
        let secure = json!({ "auth": { "existingSecret": "people" }, "tls": { "client": { "secretName": "cert" } } });
        for text in texts(&secure) {
            assert!(
                (text.contains("--user USER") || text.contains("PASSWORD"))
                    && text.contains("ca.crt")
                    && text.contains("https://"),
                "{text}"
            );
        }
    }

    #[test]
    fn every_client_of_a_cluster_with_mutual_tls_has_a_certificate() {
        let values = json!({ "tls": { "client": { "secretName": "cert", "mutual": true } } });
        let texts = texts(&values);
        assert!(texts.len() == 2 && texts.iter().all(|text| text.contains("tls.key")), "{texts:?}");
    }

    #[test]
    fn the_readers_are_not_taken_for_the_database() {
        let values = json!({ "readers": { "replicas": 2 }, "services": { "perPod": { "enabled": true } } });
        assert!(texts(&values)[0].contains("service/rqdb-client 4001:4001"));
        assert_eq!(texts(&json!({ "services": { "client": { "enabled": false } } })).len(), 0);
    }

    #[test]
    fn curl_logs_in_as_a_user_who_may_query() {
        let values = "auth: {probePassword: probe-secret, memberPassword: member-secret, users: [
            {username: writer, password: first-secret, permissions: [execute]}, {username: shop, password: second-secret, permissions: [query]}]}";
        let objects = crate::render(values, &crate::Target::default()).unwrap().objects();
        assert!(snippets_for(&objects, Some("app"))[0].text.contains(" --user shop "));
    }
}
