//! The Secrets that a release's values ask rqchart to generate. Its manifests name them in an annotation, so that each tool can tell.

use rqchart_core::internal::Generated;
use rqchart_core::internal::plan::quoted;
use rqchart_core::internal::topology::HTTP_PORT;
use rqchart_core::topology::Topology;
use serde_json::{Value, json};

use crate::objects::views::ObjectExt as _;
use crate::{Document, Manifest, connect};

/// The annotation of the voters' StatefulSet with their names, separated by commas.
pub const ANNOTATION: &str = "rqchart/generated-secrets";
/// The label of such a Secret, with the name of its release. With the instance label, tools that prune would delete it.
pub const GENERATED_FOR: &str = "rqchart/generated-for";

/// A Secret to generate.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GeneratedSecret {
    /// Its name.
    pub name: String,
    /// What it contains.
    pub content: Generated,
    /// The name of its release.
    pub release: String,
    /// The namespace of its release.
    pub namespace: Option<String>,
    /// The URL of the Service for clients, if there is one.
    pub address: Option<String>,
}

/// Returns the Secrets that the StatefulSets among some objects ask for.
pub fn find(objects: &[Manifest]) -> Vec<GeneratedSecret> {
    objects.iter().flat_map(|set| for_set(set, objects)).collect()
}

/// Does the same for a rendered release. Most releases have none, so their documents aren't parsed.
pub fn in_documents(topology: &Topology, documents: &[Document]) -> Vec<GeneratedSecret> {
    if topology.access.generated.is_empty() {
        return Vec::new();
    }
    find(&crate::objects::parse(documents).unwrap_or_default())
}

/// Returns the Secrets that one object asks for. `objects` may be those of several releases.
pub(crate) fn for_set(set: &Manifest, objects: &[Manifest]) -> Vec<GeneratedSecret> {
    let Some(names) = set.annotation(ANNOTATION).filter(|_| set.kind == "StatefulSet") else { return Vec::new() };
    let own = objects.iter().filter(|it| it.namespace == set.namespace && it.release() == set.release());
    let address = connect::address(&own.cloned().collect::<Vec<_>>());
    let secret = |name: &str| {
        Some(GeneratedSecret {
            name: name.to_owned(),
            content: Generated::ALL.into_iter().find(|it| name.ends_with(it.suffix()))?,
            release: set.release().unwrap_or(&set.name).to_owned(),
            namespace: set.namespace.clone(),
            address: address.clone(),
        })
    };
    names.split(',').filter_map(secret).collect()
}

/// Returns the command that prints some Secrets of one release. It needs no values file, so it works wherever it is shown.
pub fn print_command(secrets: &[GeneratedSecret]) -> Option<String> {
    let first = secrets.first()?;
    let fullname = first.name.strip_suffix(first.content.suffix())?;
    let namespace = first.namespace.as_deref().unwrap_or("default");
    let mut values: Vec<_> = secrets.iter().map(|it| format!("{}=true", it.content.setting())).collect();
    values.extend((fullname != first.release).then(|| format!("fullnameOverride={fullname}")));
    let default_address = format!("http://{fullname}-client.{namespace}.svc:{HTTP_PORT}");
    let users = secrets.iter().find(|it| it.content == Generated::Users);
    let address = users.and_then(|it| it.address.as_ref()).filter(|address| **address != default_address);
    let address = address.map_or_else(String::new, |address| format!(" --address {}", quoted(address)));
    let [release, namespace, values] = [&*first.release, namespace, &values.join(",")].map(quoted);
    Some(format!("rqchart secrets {release} -n {namespace} --set {values}{address} -o -"))
}

/// Returns the command that creates them.
pub fn create_command(secrets: &[GeneratedSecret]) -> Option<String> {
    print_command(secrets).map(|print| format!("{print} | kubectl create -f -"))
}

/// Returns what users of other tools must know about the Secrets of one release.
pub fn note(secrets: &[GeneratedSecret]) -> Option<String> {
    let names: Vec<_> = secrets.iter().map(|it| format!("Secret/{}", it.name)).collect();
    Some(format!(
        "the pods need {}, which only rqchart apply creates by itself. With another tool, run this once: {}",
        names.join(" and "),
        create_command(secrets)?
    ))
}

impl GeneratedSecret {
    /// Returns its manifest with some texts by key.
    pub fn manifest(&self, texts: &Value) -> Value {
        let mut secret = crate::users::opaque_secret(&self.name, self.namespace.as_deref(), texts);
        secret["metadata"]["labels"] = json!({ GENERATED_FOR: self.release });
        secret
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Target, render};

    #[test]
    fn the_command_has_what_the_secrets_depend_on() {
        let command = |values| print_command(&find(&render(values, &Target::new("a", "db")).unwrap().objects()));
        assert_eq!(command("auth: {existingSecret: a-users}"), None);
        for (values, expected) in [
            ("{auth: {generate: true}, readers: {replicas: 1}}", "auth.generate=true"),
            ("{fullnameOverride: b, tls: {node: {generate: true}}}", "tls.node.generate=true,fullnameOverride=b"),
            (
                "{auth: {generate: true}, tls: {client: {secretName: c}, node: {generate: true}}}",
                "auth.generate=true,tls.node.generate=true --address https://a-client.db.svc:4001",
            ),
        ] {
            assert_eq!(command(values).unwrap(), format!("rqchart secrets a -n db --set {expected} -o -"));
        }
    }
}
