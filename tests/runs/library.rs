//! A program that ships a chart with the libraries.

use std::fs;
use std::ops::ControlFlow::Break;

use rqchart::values::Layer;
use rqchart::{Chart, Renderer, Target};
use rqchart_live::{Desired, Proposal};
use serde_json::json;

use crate::person::{chart, desired, in_namespace};

#[test]
fn a_chart_from_a_folder_is_stored_with_the_given_values() {
    let folder = tempfile::tempdir().unwrap();
    for (path, text) in chart().files() {
        fs::create_dir_all(folder.path().join(path).parent().unwrap()).unwrap();
        fs::write(folder.path().join(path), text).unwrap();
    }
    let renderer = Renderer::new(Chart::load(&folder).unwrap()).unwrap();
    let desired = Desired::render(&renderer, &Target::new("rqdb", "default"), &[Layer::Set("revision=a")]).unwrap();

    in_namespace(async |server, person| {
        let revision = Box::pin(person.cluster.deploy(&desired, &person.options("--allow no-password"))).await.unwrap();
        assert_eq!(revision.given_values(), json!({ "revision": "a" }));
        assert_eq!(server.get("configmaps", "page").unwrap()["data"]["text"], "Welcome");
        let current = Box::pin(person.cluster.current_values("rqdb")).await.unwrap();
        assert_eq!(current.chart().unwrap(), Some(chart()));
    });
}

#[test]
fn nothing_happens_after_a_no() {
    in_namespace(async |server, person| {
        server.workloads.lock().unwrap().endless = Some("migrate");
        person.fails("apply --app 1", "is unfinished").await;
        server.workloads.lock().unwrap().endless = None;

        for (line, refused) in [("--app 1", "finish"), ("--app 2", "apply")] {
            let ask = async |proposal| match proposal {
                Proposal::Finish(_) => Break("finish"),
                _ => Break("apply"),
            };
            let answer = Box::pin(person.cluster.deploy_with(&desired(line), &person.options(""), ask)).await;
            assert_eq!(answer.unwrap().break_value(), Some(refused));
            assert_eq!(server.events(), "migrate 1");
        }
    });
}
