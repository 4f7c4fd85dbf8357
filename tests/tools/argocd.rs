//! The config management plugin for Argo CD. Its commands run here as `argocd-cmp-server` runs them: in the folder of an
//! Application, with everything else in the environment.

use std::path::Path;
use std::process::Output;

use rqchart::internal::objects;
use rqchart_tests::manual::yaml_with;
use serde_json::Value;

use crate::documented::{PAGE, command, files, stdout, template, write};

const PLUGIN: &str = include_str!("../../examples/argocd-plugin/plugin.yaml");

fn object(text: &str) -> Value {
    objects::parse_text("", text).unwrap().remove(0).object
}

/// Runs the command at a JSON pointer of the plugin's `spec`.
fn run(pointer: &str, folder: &Path, parameters: &Value) -> Output {
    let plugin = object(PLUGIN);
    let words: Vec<_> =
        plugin["spec"].pointer(pointer).unwrap().as_array().unwrap().iter().filter_map(Value::as_str).collect();
    let mut command = command(Path::new(words[0]), folder);
    command.args(&words[1..]).env("ARGOCD_APP_PARAMETERS", parameters.to_string());
    command.env("ARGOCD_APP_NAME", "rqdb").env("ARGOCD_APP_NAMESPACE", "db");
    command.env("KUBE_VERSION", "1.37").env("KUBE_API_VERSIONS", "v1,v1/Service,apps/v1,apps/v1/StatefulSet");
    command.output().unwrap()
}

#[test]
fn an_application_gets_the_manifests_of_rqchart_template() {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), &files(PAGE)[..1]);
    let application = object(&yaml_with("functions.md", "kind: Application"));
    let plugin = &application["spec"]["source"]["plugin"];
    assert_eq!(plugin["name"], object(PLUGIN)["metadata"]["name"]);

    let generated = stdout(&run("/generate/command", folder.path(), &plugin["parameters"]));
    let values = "replicas=5,storage.size=20Gi,labels.team=data";
    assert_eq!(generated, template(folder.path(), &["rqdb", "-n", "db", "--kube-version", "1.37", "--set", values]));

    let announced = stdout(&run("/parameters/dynamic/command", folder.path(), &Value::Null));
    let announced: Value = serde_json::from_str(&announced).unwrap();
    let size = announced.as_array().unwrap().iter().find(|parameter| parameter["name"] == "storage.size");
    assert_eq!(size.unwrap()["string"], "20Gi", "the default is the value in the object");
}
