//! kustomize reads the folder of a release and changes nothing. Flux and Argo CD use the same code.

use std::process::Command;

use rqchart::internal::{bundle, chart, objects};
use rqchart::{Chart, Manifest, Renderer, values};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_tests::programs::find;
use rqchart_tests::skip::or_skip;
use serde_json::Value;

use crate::documented::{write, write_file};

/// Returns the command that builds a folder: kustomize's own program, or the one in kubectl.
pub fn builder() -> Result<Command, String> {
    if let Ok(program) = find("KUSTOMIZE", "kustomize") {
        let mut command = Command::new(program);
        command.arg("build");
        return Ok(command);
    }
    let mut command = Command::new(find("KUBECTL", "kubectl")?);
    command.arg("kustomize");
    Ok(command)
}

/// Returns the objects, in an order that doesn't depend on their source.
fn sorted(manifests: Vec<Manifest>) -> Vec<Value> {
    let mut manifests = manifests;
    manifests.sort_by(|a, b| (&a.kind, &a.name).cmp(&(&b.kind, &b.name)));
    manifests.into_iter().map(|manifest| manifest.object).collect()
}

#[test]
fn kustomize_returns_the_rendered_objects() {
    let Some(_) = or_skip(builder()) else { return };
    let renderer = Renderer::new(Chart::embedded()).unwrap();
    let release = Release::new("rqdb", "db", renderer.chart().info().clone(), KubeVersion::DEFAULT).unwrap();
    for (name, text) in chart::examples() {
        let rendering =
            renderer.run(rqchart::Operation::Render, values::file(name, text.as_bytes()).values(), &release).unwrap();
        let files = bundle::files(&rendering.documents.iter().collect::<Vec<_>>(), "rqlite");
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), &files);
        let paths = files.iter().map(|(path, _)| path.strip_prefix("rqlite/").unwrap());
        write_file(folder.path(), "rqlite/Kustomization", bundle::kustomization(paths));

        let output = builder().unwrap().arg(folder.path().join("rqlite")).output().unwrap();
        assert!(output.status.success(), "{name}: {}", String::from_utf8_lossy(&output.stderr));
        let built = objects::parse_text(name, &String::from_utf8(output.stdout).unwrap()).unwrap();
        let (built, rendered) = (sorted(built), sorted(objects::parse(&rendering.documents).unwrap()));
        assert_eq!(built.len(), rendered.len(), "{name}");
        for (built, rendered) in built.iter().zip(&rendered) {
            assert_eq!(built, rendered, "{name}");
        }
    }
}
