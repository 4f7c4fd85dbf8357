//! Reads Kubernetes objects from text. Every manifest that rqchart handles is made here.

use rqchart_core::internal::diagnostic::{Code, Finding, MAX_FINDINGS, dotted};
use serde_json::Value;

use super::duplicates::{self, Duplicate};
use super::hook::{self, Hook};
use super::{Manifest, documents, release_namespace, text};
use crate::findings::limited;
use crate::values::yaml_text::ManifestFile;
use crate::{Document, values};

/// Parses rendered documents.
///
/// They are read as strictly as values files: text that YAML readers disagree about is an error, because the API server may
/// read it differently from the author of the template.
///
/// # Errors
///
/// A finding for each document that is not YAML, or not an object with `apiVersion`, `kind` and `metadata.name`.
pub fn parse(documents: &[Document]) -> Result<Vec<Manifest>, Vec<Finding>> {
    let mut findings = Vec::new();
    let mut manifests = Vec::new();
    for document in documents {
        match parse_document(document) {
            Ok(manifest) => manifests.push(manifest),
            Err(reason) => {
                let message = format!("{}: {reason}", document.template);
                findings.push(Finding::error(Code::InvalidManifest, document.path.clone(), message));
            }
        }
    }
    if findings.is_empty() { Ok(manifests) } else { Err(findings) }
}

fn parse_document(document: &Document) -> Result<Manifest, String> {
    let read = values::document(&document.template, &document.text);
    if let Some(finding) = read.findings().first() {
        let line = finding.location.as_ref().map_or(0, |location| location.line);
        return Err(format!("line {line}: {}", finding.message));
    }
    let manifest = manifest(&document.template, read.into_values())?;
    Ok(Manifest { path: document.path.clone(), ..manifest })
}

/// Parses a text as `kubectl apply -f` does: YAML documents, or JSON objects. The items of `List` objects count as objects of
/// their own.
///
/// `name` says where the text comes from.
///
/// # Errors
///
/// A finding for each document that is not YAML, or not an object with `apiVersion`, `kind` and `metadata.name`, and for each
/// object that is there twice.
pub fn parse_text(name: &str, text: &str) -> Result<Vec<Manifest>, Vec<Finding>> {
    parse_files([(name, text)])
}

/// Parses several texts that are applied together, as [`parse_text`] does. Each has a name.
///
/// # Errors
///
/// Those of [`parse_text`]. An object that two of the texts contain is one, too.
pub fn parse_files<'t>(files: impl IntoIterator<Item = (&'t str, &'t str)>) -> Result<Vec<Manifest>, Vec<Finding>> {
    read_files(files, None).map(|(manifests, _)| manifests)
}

/// Parses several texts as [`parse_files`] does, and also returns the first line of each object.
///
/// `namespace` is that of the release, if it is known.
pub(crate) fn read_files<'t>(
    files: impl IntoIterator<Item = (&'t str, &'t str)>,
    namespace: Option<&str>,
) -> Result<(Vec<Manifest>, Vec<usize>), Vec<Finding>> {
    let (mut manifests, mut lines, mut findings) = (Vec::new(), Vec::new(), Vec::new());
    for (name, text) in files {
        let file = ManifestFile::new(name, text);
        for value in documents::read_lazily(text) {
            if findings.len() > MAX_FINDINGS {
                break;
            }
            let (value, line) = match value {
                Ok(found) => found,
                Err(mut finding) => {
                    finding.location.iter_mut().for_each(|location| name.clone_into(&mut location.source));
                    findings.push(*finding);
                    continue;
                }
            };
            for object in list_items(value) {
                match manifest(name, object) {
                    Ok(manifest) => {
                        manifests.push(manifest);
                        lines.push(line);
                    }
                    Err(_) if findings.len() > MAX_FINDINGS => break,
                    Err(reason) => findings.push(*file.finding(line, reason)),
                }
            }
        }
    }
    findings.extend(duplicate_findings(&manifests, &lines, namespace.or_else(|| release_namespace(&manifests))));
    if findings.is_empty() { Ok((manifests, lines)) } else { Err(limited(findings)) }
}

/// Returns a finding for each object that is there twice. `lines` are the first lines of the objects.
fn duplicate_findings(manifests: &[Manifest], lines: &[usize], namespace: Option<&str>) -> Vec<Finding> {
    let is_hook = |manifest: &Manifest| Hook(manifest).events().next().is_some();
    let finding = |Duplicate { earlier, later }| {
        let place = |index: usize| format!("{}, line {}", manifests[index].template, lines[index]);
        let Manifest { kind, name, .. } = &manifests[later];
        let message = format!("{kind}/{name} is in {}, and again in {}", place(earlier), place(later));
        let hint = if is_hook(&manifests[earlier]) || is_hook(&manifests[later]) {
            "rename or remove one of them. Only hooks of different events can share a name"
        } else {
            "remove one of them"
        };
        Finding::error(Code::InvalidManifest, "", message).with_hint(hint)
    };
    duplicates::find(manifests, namespace, is_hook).into_iter().map(finding).collect()
}

/// Returns the items of a `List` object and of the lists in it, or the object itself. The items of a hook become hooks.
pub(crate) fn list_items(mut object: Value) -> Vec<Value> {
    let is_list = object["kind"].as_str().is_some_and(|kind| kind.ends_with("List"));
    let mut items: Vec<_> = match object.get_mut("items") {
        Some(Value::Array(items)) if is_list => std::mem::take(items).into_iter().flat_map(list_items).collect(),
        _ => return vec![object],
    };
    for item in &mut items {
        hook::inherit(item, &object);
    }
    items
}

/// Returns whether a text is meant as manifests and not as values: its first document that isn't empty has `apiVersion` or
/// `kind`.
pub fn is_manifests(text: &str) -> bool {
    documents::has_key(text, &["apiVersion", "kind"])
}

/// Makes a manifest of an object that was read from `source`.
pub(crate) fn manifest(source: &str, object: Value) -> Result<Manifest, String> {
    let required = |pointer: &str| match object.pointer(pointer) {
        Some(Value::String(text)) => Ok(text.clone()),
        Some(_) => Err(format!("{} must be a string", dotted(pointer))),
        None => Err(format!("{} is missing", dotted(pointer))),
    };
    required("/apiVersion")?;
    let mut manifest = Manifest {
        template: source.to_owned(),
        path: String::new(),
        kind: required("/kind")?,
        name: required("/metadata/name")?,
        namespace: text(&object, "/metadata/namespace").map(str::to_owned),
        object,
    };
    // The API server ignores the namespace of a cluster-scoped object.
    if manifest.is_cluster_scoped() {
        manifest.namespace = None;
        if let Some(metadata) = manifest.object["metadata"].as_object_mut() {
            metadata.shift_remove("namespace");
        }
    }
    Ok(manifest)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn parsed(text: &str) -> Result<Manifest, String> {
        let document = Document::from_template("t.yaml", text.to_owned());
        parse(&[document]).map(|mut manifests| manifests.remove(0)).map_err(|mut findings| {
            assert_eq!((findings.len(), findings[0].code), (1, Code::InvalidManifest));
            findings.remove(0).message
        })
    }

    fn parsed_text(text: &str) -> Vec<Manifest> {
        parse_text("t.yaml", text).unwrap_or_else(|findings| panic!("{findings:?}"))
    }

    #[test]
    fn kind_name_and_namespace_are_read() {
        let service =
            parsed("apiVersion: v1\nkind: Service\nmetadata: {name: a, namespace: b}\nspec: {type: c}\n").unwrap();
        assert_eq!(
            (service.kind.as_str(), service.name.as_str(), service.namespace.as_deref()),
            ("Service", "a", Some("b"))
        );
        assert_eq!(service.text("/spec/type"), Some("c"));
        assert!(!service.is_cluster_scoped());
        let volume = parsed("apiVersion: v1\nkind: PersistentVolume\nmetadata: {name: a}\n").unwrap();
        assert!(volume.is_cluster_scoped() && volume.namespace.is_none());
        for (version, expected) in [("v1", None), ("example.com/v1", Some("b"))] {
            let object =
                parsed(&format!("apiVersion: {version}\nkind: Namespace\nmetadata: {{name: a, namespace: b}}\n"))
                    .unwrap();
            assert_eq!(object.text("/metadata/namespace"), expected);
            assert_eq!(object.identity(None).namespace, expected);
        }
    }

    #[test]
    fn a_missing_field_is_named() {
        let whole = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\n";
        for (line, path) in
            [("apiVersion: v1", "apiVersion"), ("kind: Service", "kind"), ("metadata: {name: a}", "metadata.name")]
        {
            assert_eq!(parsed(&whole.replace(line, "")).unwrap_err(), format!("t.yaml: {path} is missing"));
        }
        assert_eq!(parsed(&whole.replace("name: a", "name: 1")).unwrap_err(), "t.yaml: metadata.name must be a string");
    }

    #[test]
    fn broken_yaml_duplicate_keys_and_ambiguous_numbers_are_refused() {
        assert!(parsed("a: b: c\n").is_err());
        let twice = parsed("apiVersion: v1\nkind: Service\nmetadata: {name: a, name: b}\n").unwrap_err();
        assert_eq!(twice, "t.yaml: line 3: `name` is set already in line 3");
        let octal = parsed("apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {defaultMode: 0644}\n").unwrap_err();
        assert_eq!(octal, "t.yaml: line 4: `0644` is 644 in YAML 1.2 and 420 in YAML 1.1");
    }

    #[test]
    fn a_rendered_document_holds_one_object() {
        let object = "apiVersion: v1\nkind: Service\nmetadata: {name: a}\n";
        for between in ["--- !!map\n", "...\n---\n", "...\n"] {
            let message = parsed(&format!("{object}{between}{object}")).unwrap_err();
            assert!(message.ends_with(": another document begins here"), "{between:?}: {message}");
        }
        assert!(parsed(&format!("{object}---\n")).is_ok());
    }

    #[test]
    fn every_broken_document_is_reported() {
        let document = |text: &str| Document::from_template("t.yaml", text.to_owned());
        assert_eq!(parse(&[document("a"), document("b: {"), document("c: 1")]).unwrap_err().len(), 3);
    }

    #[test]
    fn a_text_can_hold_several_documents_and_lists() {
        assert_eq!(parsed_text("---\n# nothing\n---\napiVersion: v1\nkind: A\nmetadata: {name: a}\n---\n").len(), 1);
        let item = |name: &str| json!({ "apiVersion": "v1", "kind": "A", "metadata": { "name": name } });
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": [item("a"), item("b")] });
        assert_eq!(parsed_text(&list.to_string()).len(), 2);
        assert_eq!(parsed_text("").len(), 0);
        assert!(is_manifests("---\n---\n# nothing\n---\n---\napiVersion: v1\nkind: A\n"));
        assert!(is_manifests("kind: A\n") && is_manifests(&list.to_string()));
        assert!(!is_manifests("---\n---\n---\nreplicas: 3\n---\napiVersion: v1\nkind: A\n"));
        assert!(!is_manifests("---\n---\n---\n") && !is_manifests("a: [\n") && !is_manifests("a: {kind: b}\n"));
    }

    #[test]
    fn every_mistake_in_a_text_is_located() {
        let findings = parse_text("t.yaml", "kind: A\n---\na: ]\n---\n- a\n").unwrap_err();
        let found = |finding: &Finding| {
            let location = finding.location.as_ref().unwrap();
            (location.source.clone(), location.line, finding.message.clone())
        };
        assert_eq!(found(&findings[0]), ("t.yaml".to_owned(), 1, "apiVersion is missing".to_owned()));
        assert_eq!((found(&findings[1]).1, found(&findings[2]).1), (3, 5));
    }

    #[test]
    fn an_object_that_is_there_twice_is_named_with_both_places() {
        let labels = "labels: {helm.sh/chart: rqlite-1.0.0}";
        let object =
            |rest: &str| format!("apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {{name: a, {labels}{rest}}}\n");
        let other = format!("---\n{}", object(", namespace: b"));
        let findings = parse_files([("x.yaml", &*object(", namespace: b")), ("y.yaml", &other)]).unwrap_err();
        assert_eq!(findings[0].message, "StatefulSet/a is in x.yaml, line 1, and again in y.yaml, line 2");
        // Without a namespace, it is in that of the database.
        assert!(parse_files([("x.yaml", &*object("")), ("y.yaml", &other)]).is_err());
        assert!(parse_files([("x.yaml", &*object(", namespace: c")), ("y.yaml", &other)]).is_ok());
    }
}
