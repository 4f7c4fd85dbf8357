//! Finds issuers of cert-manager whose certificates rqlited can't use. docs/certificates.md lists those that work.

use std::collections::{HashMap, HashSet};

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::rules::elsewhere::UNUSABLE_ISSUER;

use crate::objects::views::{ContainerView, ObjectExt as _, PodView};
use crate::objects::{Manifest, needed_objects};

/// The kinds of issuers that don't work, and why.
const UNUSABLE: [(&str, &str); 2] = [
    ("selfSigned", "a self-signed certificate is a new CA at each renewal, which running nodes don't trust"),
    ("acme", "an ACME issuer can't sign the names of pods and Services, so no pod starts"),
];

/// Reports each such issuer among the manifests that signs a certificate for rqlited.
pub(super) fn check(manifests: &[Manifest]) -> Vec<Finding> {
    let own = || manifests.iter().filter(|manifest| manifest.api_group() == "cert-manager.io");
    let mut unusable = HashMap::new();
    for issuer in own().filter(|manifest| manifest.kind.ends_with("Issuer")) {
        let Some((_, why)) = UNUSABLE.iter().find(|(kind, _)| issuer.spec().get(kind).is_some()) else {
            continue;
        };
        unusable.insert((&*issuer.kind, issuer.namespace.as_deref(), &*issuer.name), (issuer, why));
    }
    let secrets = if unusable.is_empty() { HashSet::new() } else { secrets_of_rqlited(manifests) };
    let findings = own().filter(|manifest| manifest.is_kind("Certificate")).filter_map(|certificate| {
        let (field, namespace) = (|name| certificate.text(name), certificate.namespace.as_deref());
        let is_external = field("/spec/issuerRef/group").is_some_and(|group| group != "cert-manager.io");
        if is_external || !secrets.contains(&(namespace, field("/spec/secretName")?)) {
            return None;
        }
        let kind = field("/spec/issuerRef/kind").unwrap_or("Issuer");
        let (issuer, why) =
            unusable.get(&(kind, namespace.filter(|_| kind == "Issuer"), field("/spec/issuerRef/name")?))?;
        let message = format!("{kind} {} signs the Certificate {}, but {why}", issuer.name, certificate.name);
        let finding = Finding::warning(Code::Contradiction, issuer.path.clone(), message).with_rule(&UNUSABLE_ISSUER);
        Some(finding.with_hint(format!("use an issuer with a CA of your own: see {MANUAL}/certificates.md")))
    });
    findings.collect()
}

/// Returns namespace and name of each Secret that pods with rqlited's certificates use.
fn secrets_of_rqlited(manifests: &[Manifest]) -> HashSet<(Option<&str>, &str)> {
    let mut secrets = HashSet::new();
    for manifest in manifests {
        let Some(pod) = manifest.pod_template() else { continue };
        let mut mounts = PodView(pod).containers().flat_map(ContainerView::mounts);
        if mounts.any(|mount| mount["mountPath"].as_str().is_some_and(|path| path.starts_with("/etc/rqlite-tls/"))) {
            let names = needed_objects(pod).into_iter().filter(|(kind, _)| *kind == "Secret");
            secrets.extend(names.map(|(_, name)| (manifest.namespace.as_deref(), name)));
        }
    }
    secrets
}

#[cfg(test)]
mod tests {
    use rqchart_core::release::ApiVersions;

    use crate::check::check_files;
    use crate::{Target, render};

    #[test]
    fn only_issuers_that_sign_for_rqlited_are_reported() {
        let external = "patches: [{kind: Certificate, merge: {spec: {issuerRef: {group: example.com}}}}]";
        for (kind, name, spec, more, expected) in [
            ("Issuer", "own", "selfSigned: {}", "", Some("a new CA at each renewal")),
            ("ClusterIssuer", "own", "acme: {server: 'https://acme.example.com'}", "", Some("can't sign")),
            ("Issuer", "own", "ca: {secretName: ca}", "", None),
            ("Issuer", "for-the-ca", "selfSigned: {}", "", None),
            ("Issuer", "own", "selfSigned: {}", external, None),
        ] {
            let values = format!(
                "tls: {{node: {{issuer: {{name: own, kind: {kind}}}}}}}\n{more}\nextraObjects:\n\
                 - {{apiVersion: cert-manager.io/v1, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}"
            );
            let manifests = render(&values, &Target::default()).unwrap();
            let finished = check_files(&[("all.yaml", &manifests.to_string())], &ApiVersions::default()).findings;
            for findings in [&manifests.warnings[..], &finished[..]] {
                assert_eq!(findings.len(), usize::from(expected.is_some()), "{values}: {findings:?}");
                assert!(
                    findings.iter().zip(expected).all(|(it, text)| it.message.contains(text) && it.location.is_some())
                );
            }
        }
    }
}
