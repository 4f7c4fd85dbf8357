//! Writes the table of the fields of Kubernetes' objects. It reads the source of `k8s-openapi`, which is generated from their `OpenAPI`.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

const TABLE: &str = "crates/core/src/schema/objects/types.txt";
/// The module of the newest version.
const VERSION: &str = "v1_37";

/// The modules below `api`, and the kinds that applications use.
const KINDS: [(&str, &str); 7] = [
    ("apps::v1", "DaemonSet Deployment StatefulSet"),
    ("autoscaling::v2", "HorizontalPodAutoscaler"),
    ("batch::v1", "CronJob Job"),
    ("core::v1", "ConfigMap PersistentVolumeClaim Pod Secret Service ServiceAccount"),
    ("networking::v1", "Ingress NetworkPolicy"),
    ("policy::v1", "PodDisruptionBudget"),
    ("rbac::v1", "ClusterRole ClusterRoleBinding Role RoleBinding"),
];

pub(crate) fn write() -> Result<(), String> {
    let source = source_folder()?.join(VERSION);
    let roots = KINDS
        .iter()
        .flat_map(|(module, kinds)| kinds.split(' ').map(move |kind| format!("crate::api::{module}::{kind}")));
    let (mut wanted, mut rows) = (roots.collect::<Vec<_>>(), BTreeMap::new());
    while let Some(path) = wanted.pop() {
        let name = path.rsplit("::").next().unwrap_or_default().to_owned();
        match rows.get(&name) {
            Some((other, _)) if *other != path => return Err(format!("{path} and {other} have the same name")),
            Some(_) => {}
            None => _ = rows.insert(name, (path.clone(), row(&read(&source, &path)?, &mut wanted))),
        }
    }
    let rows = rows.iter().map(|(name, (_, row))| format!("{name}{row}\n")).collect::<Vec<_>>().concat();
    let text = format!(
        "# Generated from k8s-openapi's {VERSION} by `cargo xtask codegen kubernetes`. A type, the apiVersion of a kind, and its fields.\n\
         # After the name of a field, ! means required, [ a list and {{ a mapping. Without a type it is text.\n{rows}"
    );
    fs::write(crate::root().join(TABLE), text).map_err(|error| format!("{TABLE}: {error}"))
}

fn source_folder() -> Result<PathBuf, String> {
    let output =
        Command::new("cargo").args(["metadata", "--format-version=1"]).output().map_err(|it| it.to_string())?;
    let metadata: Value = serde_json::from_slice(&output.stdout).map_err(|it| format!("cargo metadata: {it}"))?;
    let package = metadata["packages"].as_array().into_iter().flatten().find(|it| it["name"] == "k8s-openapi");
    let manifest = package.and_then(|it| it["manifest_path"].as_str()).ok_or("nothing depends on k8s-openapi")?;
    Ok(Path::new(manifest).with_file_name("src"))
}

/// Returns the source of a type, such as `crate::api::core::v1::Pod`.
fn read(source: &Path, path: &str) -> Result<String, String> {
    let (module, name) = path.trim_start_matches("crate::").rsplit_once("::").unwrap_or_default();
    let folder = source.join(module.replace("::", "/"));
    let list = fs::read_to_string(folder.join("mod.rs")).map_err(|error| format!("{path}: {error}"))?;
    let file = list.lines().find_map(|line| line.strip_prefix("pub use self::")?.strip_suffix(&format!("::{name};")));
    fs::read_to_string(folder.join(format!("{}.rs", file.unwrap_or_default())))
        .map_err(|error| format!("{path}: {error}"))
}

/// Returns the row of a type without its name, and adds the types of its fields to a list.
fn row(source: &str, wanted: &mut Vec<String>) -> String {
    let lines = || source.lines().map(str::trim);
    let version =
        lines().find_map(|line| line.strip_prefix("const API_VERSION: &'static str = \"")?.strip_suffix("\";"));
    let mut row = version.map_or_default(|version| format!("@{version}"));
    for (field, rust) in lines().filter_map(|line| line.strip_prefix("pub ")?.strip_suffix(',')?.split_once(": ")) {
        let key = lines().find_map(|line| line.strip_suffix(&format!("\" => Field::Key_{field},"))).unwrap_or_default();
        let inner = rust.trim_end_matches('>').rsplit(['<', ' ']).next().unwrap_or_default();
        let name = match inner.rsplit("::").next().unwrap_or_default() {
            _ if field == "status" => "any",
            "String" | "Time" => "",
            "FieldsV1" => "any",
            name @ ("bool" | "i32" | "i64" | "Quantity" | "IntOrString" | "ByteString") => name,
            name => {
                wanted.push(inner.to_owned());
                name
            }
        };
        let marks =
            [(!rust.starts_with("Option<"), '!'), (rust.contains("BTreeMap<"), '{'), (rust.contains("Vec<"), '[')];
        let marks: String = marks.into_iter().filter_map(|(has, mark)| has.then_some(mark)).collect();
        row.push_str(&format!(" {}{marks}{}{name}", &key[1..], if name.is_empty() { "" } else { ":" }));
    }
    row
}
