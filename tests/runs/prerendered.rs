//! An application that another tool has rendered.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart::values::Layer;
use rqchart::{Renderer, Target};
use rqchart_live::Desired;
use serde_json::json;

use crate::person::{desired, in_namespace};
use crate::server::Server;

const FIRST: &str = "q7RkP2mXv9LbT4nWc8Zd";
const SECOND: &str = "Hs3VfY6jKe1NuA5gBt0x";

/// Returns a line that applies a version with a Secret. Without events, that is no hook.
fn with_key(version: &str, value: &str, events: Option<&str>) -> String {
    let metadata = json!({ "name": "key", "annotations": events.map(|events| json!({ "helm.sh/hook": events })) });
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": { "KEY": value } });
    format!("apply --piped --app {version} --object {secret}")
}

fn stored_key(server: &Server) -> Option<String> {
    let encoded = server.get("secrets", "key")?["data"]["KEY"].as_str()?.to_owned();
    String::from_utf8(BASE64_STANDARD.decode(encoded).ok()?).ok()
}

#[test]
fn manifests_have_the_life_of_a_chart() {
    in_namespace(async |server, person| {
        for (line, events) in [
            ("apply --piped --app 1 --wait", "migrate 1, web 1, notify 1"),
            ("apply --piped --app 1", ""),
            ("apply --piped --app 2 --wait", "migrate 2, web 2, notify 2"),
            ("rollback --application", "undo 1, web 1"),
        ] {
            person.ok(line).await;
            assert_eq!(server.take_events(), events, "{line}");
        }
        person.fails("apply --piped --app 3broken --atomic", "last working state").await;
        assert_eq!(server.running().as_deref(), Some("1"));

        let current = Box::pin(person.cluster.current_values("rqdb")).await.unwrap();
        assert_eq!(current.values.get("extraObjects"), None);
        let layers = [Layer::SetJson(&current.values.to_string())];
        let reused = Desired::render_with(
            &Renderer::built_in(),
            &Target::new("rqdb", "default"),
            &layers,
            &current.application(),
        );
        let objects =
            |it: &Desired| it.objects().iter().chain(it.hooks()).map(|it| it.object.clone()).collect::<Vec<_>>();
        assert_eq!(objects(&reused.unwrap()), objects(&desired("--piped --app 1")));
    });
}

#[test]
fn only_a_person_can_drop_the_manifests() {
    in_namespace(async |server, person| {
        person.ok("apply").await;
        person.ok("apply --piped --app 1").await;
        person.fails("apply", "[dropped-manifests]").await;
        person.fails("rollback 1", "[dropped-manifests]").await;
        person.ok("rollback 1 --allow dropped-manifests").await;
        assert_eq!(server.running(), None);
        person.ok("apply --piped --app 1").await;
        person.ok("apply --allow dropped-manifests").await;
        assert_eq!(server.running(), None);
        person.ok("apply").await;
    });
}

#[test]
fn a_generated_key_is_replaced_only_on_purpose() {
    for events in [None, Some("pre-install,pre-upgrade,pre-rollback")] {
        in_namespace(async |server, person| {
            person.ok(&with_key("1", FIRST, events)).await;
            let message = person.fails(&with_key("1", SECOND, events), "[generated-secret]").await;
            assert!(!message.contains(FIRST) && !message.contains(SECOND), "{message}");
            assert_eq!(stored_key(server).as_deref(), Some(FIRST));
            person.ok(&format!("{} --allow generated-secret", with_key("2", SECOND, events))).await;
            assert_eq!(stored_key(server).as_deref(), Some(SECOND));
            person.ok("rollback").await;
            assert_eq!(stored_key(server).as_deref(), Some(FIRST));
        });
    }
}

#[test]
fn a_revert_brings_a_generated_key_back() {
    in_namespace(async |server, person| {
        person.ok(&with_key("1", FIRST, None)).await;
        let line = format!("{} --allow generated-secret --atomic", with_key("2broken", SECOND, None));
        person.fails(&line, "last working state").await;
        assert_eq!(stored_key(server).as_deref(), Some(FIRST));
    });
}

#[test]
fn the_key_of_an_install_hook_lasts_as_long_as_the_data() {
    in_namespace(async |server, person| {
        let [first, second] = [FIRST, SECOND].map(|value| with_key("1", value, Some("pre-install")));
        person.ok(&first).await;
        server.take_events();
        person.ok(&second).await;
        assert_eq!((&*server.take_events(), person.cluster.history("rqdb").await.unwrap().len()), ("", 1));
        person.ok("delete").await;
        person.fails(&second, "[generated-secret]").await;
        assert_eq!(stored_key(server).as_deref(), Some(FIRST));
        person.ok("delete --delete-volumes").await;
        assert_eq!(stored_key(server), None);
    });
}
