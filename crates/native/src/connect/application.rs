//! What an application in the Kubernetes cluster needs to connect: its environment variables, and the CA.

use rqchart_core::internal::plan::quoted;
use rqchart_yaml::writer;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};

use super::Client;
use crate::Manifest;
use crate::objects::views::text;
use crate::users::{ADDRESS_KEY, client_keys};

/// The texts that connect an application in the release's namespace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Application {
    /// The address of the Service for clients.
    pub address: String,
    /// The field `env` of its container, as YAML.
    pub env: String,
    /// Whether that reads keys of the Secret with the users.
    pub reads_users: bool,
    /// The command that writes the CA into the file `ca.crt`. `None` without TLS.
    pub fetch_ca: Option<String>,
}

/// Returns how an application connects as a user. `None` if the manifests have no Service for clients.
pub fn application(manifests: &[Manifest], user: &str) -> Option<Application> {
    let client = Client::find(manifests)?;
    let pod = client.pod;
    // The chart's own Secret has no keys for applications.
    let is_rendered = |name: &&str| manifests.iter().any(|it| it.is_kind("Secret") && it.name == *name);
    let users = pod.users_volume().secret_name().filter(|name| !is_rendered(name));
    let (address, from_secret) = (client.address(), users.zip(client_keys(user)));
    let env: Vec<Value> = match &from_secret {
        Some((secret, [username, password])) => [
            ("RQLITE_URL", ADDRESS_KEY),
            ("RQLITE_USER", username),
            ("RQLITE_PASSWORD", password),
        ]
        .map(|(name, key)| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": secret, "key": key } } }))
        .into(),
        None => vec![json!({ "name": "RQLITE_URL", "value": address })],
    };
    let tls = pod.client_tls_volume();
    let ca_secret = tls.secret_name().or(text(tls.json(), "/projected/sources/1/secret/name"));
    let fetch_ca = ca_secret.map(|secret| {
        let template = r#"'{{index .data "ca.crt" | base64decode}}'"#;
        let (secret, namespace) = (quoted(secret), quoted(client.namespace));
        format!("kubectl get secret {secret} --namespace {namespace} -o go-template={template} > ca.crt\n")
    });
    let env = writer::document(&json!({ "env": env }));
    Some(Application { address, env, reads_users: from_secret.is_some(), fetch_ca })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn connect(values: &str) -> Application {
        application(&crate::render(values, &crate::Target::new("rqdb", "db")).unwrap().objects(), "a@b").unwrap()
    }

    #[test]
    fn an_application_reads_only_keys_and_secrets_that_exist() {
        let open = connect("");
        assert!(open.env.contains(r#"value: "http://rqdb-client.db.svc:4001""#) && open.fetch_ca.is_none(), "{open:?}");
        let secured = connect("{auth: {existingSecret: people}, tls: {client: {secretName: own, caSecretName: ca}}}");
        assert!(
            secured.env.contains("name: people") && secured.env.contains("key: user.a.40b.password"),
            "{secured:?}"
        );
        assert!(secured.fetch_ca.unwrap().starts_with("kubectl get secret ca --namespace db"));
        let users = "users: [{username: a@b, password: x, permissions: [all]}], probePassword: p, memberPassword: m";
        let own = connect(&format!("{{auth: {{{users}}}, tls: {{client: {{issuer: {{name: a}}}}}}}}"));
        assert!(!own.reads_users && own.fetch_ca.unwrap().contains("secret rqdb-client-tls "));
    }
}
