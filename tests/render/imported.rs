//! Derives values from rendered manifests, and renders them again.

use rqchart::internal::import::manifests::convert;
use rqchart::internal::{chart, objects};
use rqchart::{Target, values};
use rqchart_tests::sample::{is_quick, sample};
use serde_json::Value;

use crate::{generated, release};

/// Returns what differs. Secrets aren't imported, and patched objects can have their fields in another order.
fn round_trip(values: &Value) -> Option<String> {
    let target = Target::new("rqdb", "default");
    let mut old = rqchart::render(values.clone(), &target).unwrap().documents;
    let imported = match convert(&objects::parse(&old).unwrap(), None) {
        Ok(imported) => imported,
        Err(findings) => return Some(findings.to_string()),
    };
    let mut new = rqchart::render(imported.text().as_str(), &target).unwrap().documents;
    let has_users = old.iter().any(|document| document.template.contains("secret-auth"));
    for documents in [&mut old, &mut new] {
        documents.retain(|document| document.kind() != "Secret");
    }
    let is_patched = !values["patches"].is_null() || has_users && !imported.values["patches"].is_null();
    let [old, new] = [old, new].map(|documents| {
        let objects = objects::parse(&documents).unwrap().into_iter().map(|manifest| manifest.object);
        objects
            .zip(documents)
            .map(|(object, document)| (object, if is_patched { String::new() } else { document.text }))
            .collect::<Vec<_>>()
    });
    let first = old.iter().zip(&new).find(|(old, new)| old != new);
    let line = first.and_then(|(old, new)| old.1.lines().zip(new.1.lines()).find(|(old, new)| old != new));
    let object = first.map(|(old, _)| (&old.0["kind"], &old.0["metadata"]["name"]));
    (old != new).then(|| format!("{object:?} {line:?} {:?} {}", imported.differences, imported.values["patches"]))
}

#[test]
fn examples_and_golden_values_render_the_same_bytes_again() {
    let folders = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/fixtures/golden"))
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let golden = folders
        .map(|folder| (folder.display().to_string(), std::fs::read_to_string(folder.join("values.yaml")).unwrap()));
    let mut wrong = Vec::new();
    for (name, text) in sample(chart::examples().map(|(name, text)| (name.to_owned(), text.to_owned())).chain(golden)) {
        let values = values::file("values.yaml", text.as_bytes()).into_values();
        if rqchart::render(values.clone(), &Target::new("rqdb", "default")).is_ok() {
            wrong.extend(round_trip(&values).map(|difference| format!("{name}: {difference}")));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn generated_values_render_the_same_bytes_again() {
    let mut all = generated::values(&release("rqdb", "default"));
    // An import renders its values hundreds of times.
    if std::env::var_os("RQCHART_GENERATED").is_none() {
        all.truncate(if is_quick() { 3 } else { 12 });
    }
    let wrong: Vec<_> = all.iter().filter_map(|values| Some(format!("{}\n  {values}", round_trip(values)?))).collect();
    assert!(wrong.is_empty(), "{} of {}:\n{}", wrong.len(), all.len(), wrong.join("\n"));
}
