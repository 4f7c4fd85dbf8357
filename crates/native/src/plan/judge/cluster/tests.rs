use rqchart_core::internal::plan::{ConsequenceKind as Kind, Remedy};
use serde_json::{Value, json};

use super::*;
use crate::plan::{KubeVersion, Options, Plan, PlanVerdict, Sources, read};
use crate::{Target, objects, render};

fn rendered(values: &str) -> Vec<Manifest> {
    render(values, &Target::default()).unwrap().objects()
}

/// A release as an API server shows it.
struct Live(Vec<Manifest>);

impl Live {
    /// All pods are Ready and have their claims, and the default class can't expand volumes.
    fn healthy(values: &str) -> Self {
        let mut live = Self(Vec::new());
        for Manifest { mut object, kind, name, .. } in rendered(values) {
            object["metadata"]["annotations"]["kubectl.kubernetes.io/last-applied-configuration"] =
                object.to_string().into();
            let pods = if kind == "StatefulSet" { object["spec"]["replicas"].as_u64().unwrap() } else { 0 };
            object["status"] = json!({ "replicas": pods, "readyReplicas": pods });
            for ordinal in 0..pods {
                let status = json!({ "conditions": [{ "type": "Ready", "status": "True" }] });
                live.add("Pod", &format!("{name}-{ordinal}"), json!({ "status": status }));
                for template in objects::views::list(&object, "/spec/volumeClaimTemplates") {
                    let mut spec = template["spec"].clone();
                    spec["storageClassName"] = spec["storageClassName"].as_str().unwrap_or("standard").into();
                    let status = json!({ "phase": "Bound", "capacity": spec["resources"]["requests"] });
                    let claim = json!({ "spec": spec, "status": status });
                    live.add("PersistentVolumeClaim", &format!("data-{name}-{ordinal}"), claim);
                }
            }
            live.add(&kind, &name, object);
        }
        let annotations = json!({ "storageclass.kubernetes.io/is-default-class": "true" });
        live.add("StorageClass", "standard", json!({ "metadata": { "annotations": annotations } }));
        live
    }

    fn add(&mut self, kind: &str, name: &str, mut object: Value) {
        object["apiVersion"] = object["apiVersion"].as_str().unwrap_or("v1").into();
        object["kind"] = kind.into();
        object["metadata"]["name"] = name.into();
        object["metadata"]["uid"] = "1".into();
        self.0.push(objects::manifest("live", object).unwrap());
    }

    fn object(&mut self, kind: &str, name: &str) -> &mut Value {
        &mut self.0.iter_mut().find(|it| it.kind == kind && it.name == name).unwrap().object
    }

    fn claim(&mut self, ordinal: u32) -> &mut Value {
        self.object("PersistentVolumeClaim", &format!("data-rqlite-{ordinal}"))
    }

    fn without(mut self, kind: &str, name_start: &str) -> Self {
        self.0.retain(|object| object.kind != kind || !object.name.starts_with(name_start));
        self
    }

    fn concerns(&self, values: &str) -> Vec<Concern> {
        let new = rendered(values);
        concerns(&read::run(&self.0, &new, KubeVersion::DEFAULT, Options::default()))
            .into_iter()
            .map(|(_, concern)| concern)
            .collect()
    }

    /// Returns the only concern.
    fn concern(&self, values: &str) -> Concern {
        let mut concerns = self.concerns(values);
        assert_eq!(concerns.len(), 1, "{concerns:?}");
        concerns.remove(0)
    }

    fn plan(&self, values: &str) -> Plan {
        crate::plan::plan(&self.0, &rendered(values), &Sources::default())
    }

    fn reports(&self, values: &str, kind: Kind) -> bool {
        self.plan(values).consequences.iter().any(|consequence| consequence.id == kind)
    }
}

fn repair(pods: &[&str]) -> Remedy {
    Remedy::RepairPods(pods.iter().map(|pod| (*pod).to_owned()).collect())
}

#[test]
fn a_healthy_release_is_safe_and_its_observations_are_not_removed() {
    let values = "readers: {replicas: 2}";
    let mut live = Live::healthy(values);
    live.add("PersistentVolume", "of-others", json!({}));
    live.add("PersistentVolumeClaim", "earlier-rqlite-0", json!({ "status": {} }));
    let plan = live.plan(values);
    assert_eq!((plan.verdict, plan.objects, plan.consequences), (PlanVerdict::Safe, vec![], vec![]));
}

#[test]
fn pods_with_a_broken_sidecar_count_for_the_quorum() {
    for (containers_ready, expected) in [("False", Kind::PodsNotReady), ("True", Kind::NoQuorum)] {
        let mut live = Live::healthy("");
        for pod in ["rqlite-1", "rqlite-2"] {
            live.object("Pod", pod)["status"] = json!({
                "conditions": [{ "type": "Ready", "status": "False" }, { "type": "ContainersReady", "status": containers_ready }],
                "containerStatuses": [{ "name": "rqlite", "ready": true }],
            });
        }
        assert_eq!(live.concern("").kind, expected);
        // Two of three disks must never go together.
        let steps = live.plan("storage: {size: 5Gi}").steps;
        assert!(!steps.iter().flat_map(|step| &step.commands).any(|it| it.contains("pvc/data-rqlite-1")), "{steps:#?}");
    }
}

#[test]
fn a_pod_that_is_not_ready_is_named_with_its_reason() {
    let container = |mut status: Value| {
        status["name"] = status["name"].as_str().unwrap_or("rqlite").into();
        json!({ "containerStatuses": [status] })
    };
    let crashed = |last: Value| {
        container(
            json!({ "state": { "waiting": { "reason": "CrashLoopBackOff" } }, "lastState": { "terminated": last } }),
        )
    };
    let waiting =
        |message: &str| container(json!({ "state": { "waiting": { "reason": "ErrImagePull", "message": message } } }));
    let unscheduled =
        json!({ "type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/1\nnodes" });
    for (status, reason) in [
        (crashed(json!({ "reason": "OOMKilled" })), "CrashLoopBackOff, last terminated with OOMKilled"),
        (
            crashed(json!({ "reason": "Error", "exitCode": 2, "message": "a secret" })),
            "CrashLoopBackOff, last terminated with exit code 2",
        ),
        (json!({ "conditions": [unscheduled] }), "Unschedulable: 0/1 nodes"),
        (waiting("no such image"), "ErrImagePull: no such image"),
        (waiting("https://me:secret@proxy refused"), "ErrImagePull"),
        (waiting(&"ä".repeat(500)), &format!("ErrImagePull: {}…", "ä".repeat(160))),
        (container(json!({ "state": { "running": {} } })), "runs, but knows no leader or hasn't caught up"),
        (container(json!({ "name": "proxy", "state": { "running": {} } })), "container proxy: runs, but isn't ready"),
        (json!({ "reason": "Evicted" }), "Evicted"),
        (json!({ "phase": "Pending" }), "Pending"),
    ] {
        let mut live = Live::healthy("");
        live.object("Pod", "rqlite-1")["status"] = status;
        let Concern { kind, object, message, remedy, .. } = live.concern("");
        assert_eq!(message, format!("not Ready: rqlite-1 ({reason})"));
        assert_eq!((kind, &*object, remedy), (Kind::PodsNotReady, "StatefulSet/rqlite", repair(&["rqlite-1"])));
    }
}

#[test]
fn ready_pods_prove_no_leader_while_the_last_voter_of_an_ordered_formation_is_away() {
    for (values, is_noted) in [("formation: ordered", true), ("formation: parallel", false)] {
        let message = Live::healthy(values).without("Pod", "rqlite-2").concern(values).message;
        assert_eq!(message.contains("Ready without a leader"), is_noted, "{message}");
    }
}

#[test]
fn only_voters_count_for_the_quorum() {
    let values = "{replicas: 5, maxVoters: 3}";
    let live = Live::healthy(values).without("Pod", "rqlite-0").without("Pod", "rqlite-1");
    let concern = live.concern(values);
    assert_eq!(
        concern.message,
        "1 of 3 voters are Ready, but a quorum needs 2. Not Ready: rqlite-0, rqlite-1 (missing)"
    );
    assert_eq!((concern.kind, concern.remedy), (Kind::NoQuorum, repair(&["rqlite-0", "rqlite-1"])));
    assert_eq!(live.plan(values).verdict, PlanVerdict::Dangerous);
    let live = Live::healthy(values).without("Pod", "rqlite-0").without("Pod", "rqlite-3").without("Pod", "rqlite-4");
    assert_eq!(live.concern(values).kind, Kind::PodsNotReady);
}

#[test]
fn without_pods_the_status_of_the_set_counts() {
    for (ready, kind) in [(json!(3), None), (json!(2), Some(Kind::PodsNotReady)), (Value::Null, Some(Kind::NoQuorum))] {
        let mut live = Live::healthy("").without("Pod", "");
        live.object("StatefulSet", "rqlite")["status"]["readyReplicas"] = ready;
        let found = live.concerns("").pop().map(|concern| (concern.kind, concern.remedy));
        assert_eq!(found, kind.map(|kind| (kind, repair(&[]))));
        live.object("StatefulSet", "rqlite")["status"] = Value::Null;
        assert_eq!(live.concerns(""), []);
    }
}

#[test]
fn pods_that_are_not_wanted_are_not_missed() {
    let live = Live::healthy("replicas: 5").without("Pod", "rqlite-4");
    assert_eq!(live.concerns("replicas: 3"), []);
    assert_eq!(live.concern("replicas: 5").remedy, repair(&["rqlite-4"]));
    let mut stopped = Live::healthy("").without("Pod", "");
    let set = stopped.object("StatefulSet", "rqlite");
    (set["spec"]["replicas"], set["status"]) = (json!(0), json!({ "replicas": 0 }));
    assert_eq!(stopped.concerns(""), []);
}

#[test]
fn a_recovery_is_meant_for_a_cluster_without_a_quorum() {
    let recovery = "membership: {recovery: {survivor: 0, attempt: a}}";
    let broken = |values| Live::healthy(values).without("Pod", "rqlite-1").without("Pod", "rqlite-2");
    assert!(broken("").reports(recovery, Kind::Recovery) && !broken("").reports(recovery, Kind::NoQuorum));
    assert!(broken(recovery).reports(recovery, Kind::NoQuorum));
}

#[test]
fn a_stopped_update_is_reported_once() {
    let mut live = Live::healthy("");
    live.object("Pod", "rqlite-2")["status"] = json!({});
    live.object("StatefulSet", "rqlite")["status"] = json!({ "replicas": 3, "readyReplicas": 2, "updatedReplicas": 1, "currentRevision": "a", "updateRevision": "b" });
    let kinds = |values| (live.reports(values, Kind::UpdateStopped), live.reports(values, Kind::PodsNotReady));
    assert_eq!((kinds("podAnnotations: {a: b}"), kinds("")), ((true, false), (false, true)));
}

#[test]
fn small_claims_are_enlarged_unless_the_change_does_that() {
    let mut live = Live::healthy("");
    live.object("StorageClass", "standard")["allowVolumeExpansion"] = true.into();
    live.claim(0)["spec"]["resources"]["requests"]["storage"] = "5Gi".into();
    live.claim(1)["spec"]["resources"]["requests"]["storage"] = "11Gi".into();
    live.claim(1)["status"]["capacity"]["storage"] = "12Gi".into();
    let enlarge = Remedy::EnlargeClaims { claims: vec!["data-rqlite-0".to_owned()], size: "10Gi".to_owned() };
    assert_eq!(live.concern("").remedy, enlarge);
    assert_eq!(live.concerns("storage: {size: 20Gi}"), []);
    assert_eq!(live.concerns("storage: {size: 5Gi}"), []);
}

#[test]
fn other_differences_of_claims_are_reported() {
    let values = "storage: {storageClassName: standard}";
    for (parent, key, value, state) in [
        ("/status/capacity", "storage", json!("5Gi"), "5Gi of 10Gi"),
        ("/spec", "storageClassName", json!("slow"), "StorageClass slow instead of standard"),
        ("/spec", "accessModes", json!(["ReadWriteMany"]), "ReadWriteMany instead of ReadWriteOnce"),
        ("/status", "phase", json!("Lost"), "its volume is lost"),
        ("/metadata", "deletionTimestamp", json!("2026-01-01T00:00:00Z"), "being deleted"),
    ] {
        let mut live = Live::healthy(values);
        live.claim(2).pointer_mut(parent).unwrap()[key] = value;
        let Concern { kind, message, .. } = live.concern(values);
        assert!(kind == Kind::ClaimsDiffer && message.ends_with(&format!(": data-rqlite-2 ({state})")), "{message}");
    }
}

#[test]
fn a_new_class_must_exist_or_have_volumes() {
    let values = "storage: {storageClassName: fast}";
    let mut live = Live::healthy("");
    let Concern { kind, message, remedy, .. } = live.concern(values);
    assert!(kind == Kind::StorageClassUnfit && matches!(remedy, Remedy::Stop(_)));
    assert!(message.starts_with("there is no StorageClass fast") && message.ends_with(": standard"), "{message}");
    assert_eq!(Live::healthy("").without("StorageClass", "").concerns(values), []);
    assert_eq!(Live::healthy(values).concerns(values), []);
    assert!(Live::healthy(values).reports("{replicas: 5, storage: {storageClassName: fast}}", kind));
    live.add("PersistentVolume", "a", json!({ "spec": { "storageClassName": "fast" } }));
    assert_eq!(live.concerns(values), []);
}

#[test]
fn a_first_install_needs_a_class() {
    let mut live = Live(Vec::new());
    live.add("StorageClass", "slow", json!({}));
    assert!(live.concern("").message.starts_with("no StorageClass is named"));
    assert!(live.reports("storage: {storageClassName: slwo}", Kind::StorageClassUnfit));
    for values in ["storage: {storageClassName: slow}", "storage: {ephemeral: true}"] {
        assert_eq!(live.concerns(values), []);
    }
}

#[test]
fn claims_grow_only_in_a_class_that_allows_it() {
    let larger = "storage: {size: 20Gi}";
    for mut live in [Live::healthy(""), Live::healthy("").without("PersistentVolumeClaim", "")] {
        assert!(live.concern(larger).message.contains("standard doesn't have allowVolumeExpansion"));
        live.object("StorageClass", "standard")["allowVolumeExpansion"] = true.into();
        assert_eq!(live.concerns(larger), []);
    }
}

#[test]
fn a_partition_is_left_unless_a_manifest_has_it() {
    let held = "updateStrategy: {partition: 1}";
    let patched = |values| {
        let mut live = Live::healthy(values);
        live.object("StatefulSet", "rqlite")["spec"]["updateStrategy"]["rollingUpdate"] = json!({ "partition": 2 });
        live
    };
    let Concern { kind, remedy, .. } = patched("").concern("");
    assert_eq!((kind, remedy), (Kind::PartitionLeft, Remedy::RemovePartition));
    assert_eq!((patched("").concerns(held), patched(held).concerns("")), (vec![], vec![]));
}

fn kinds(plan: &Plan) -> Vec<Kind> {
    plan.consequences.iter().map(|consequence| consequence.id).collect()
}

fn deletes_disks(plan: &Plan) -> bool {
    plan.steps.iter().flat_map(|step| &step.commands).any(|command| command.contains("kubectl delete -n default pvc/"))
}

fn spell_out_claim_defaults(set: &mut Value) {
    let template = &mut set["spec"]["volumeClaimTemplates"][0];
    template["metadata"]["creationTimestamp"] = Value::Null;
    (template["spec"]["volumeMode"], template["spec"]["volumeName"]) = ("Filesystem".into(), "".into());
    template["status"] = json!({ "phase": "Pending" });
}

#[test]
fn defaults_in_the_last_applied_annotation_are_no_change() {
    let mut live = Live::healthy("");
    let set = live.object("StatefulSet", "rqlite");
    spell_out_claim_defaults(set);
    let pod = &mut set["spec"]["template"]["spec"];
    (pod["restartPolicy"], pod["schedulerName"]) = ("Always".into(), "default-scheduler".into());
    set["metadata"]["annotations"][crate::plan::LAST_APPLIED] = set.to_string().into();
    assert_eq!(live.plan("").objects, []);
    // The next apply removes the field, whatever value it has got since.
    live.object("StatefulSet", "rqlite")["spec"]["template"]["spec"]["schedulerName"] = "other".into();
    assert_eq!(live.plan("").objects[0].fields[0].path, "spec.template.spec.schedulerName");
}

#[test]
fn defaults_of_a_claim_template_are_no_change_on_either_side() {
    let (mut short, mut long) = (rendered(""), rendered(""));
    let position = short.iter().position(|object| object.kind == "StatefulSet").unwrap();
    let template = short[position].object["spec"]["volumeClaimTemplates"][0].as_object_mut().unwrap();
    template.retain(|key, _| key != "apiVersion" && key != "kind");
    spell_out_claim_defaults(&mut long[position].object);
    let between = |old: &[Manifest], new: &[Manifest]| crate::plan::plan(old, new, &Sources::default());
    assert_eq!([between(&short, &long).objects, between(&long, &short).objects], [[], []]);
    long[position].object["spec"]["volumeClaimTemplates"][0]["spec"]["volumeMode"] = "Block".into();
    assert!(deletes_disks(&between(&short, &long)));
}

#[test]
fn disks_that_fit_the_new_template_stay() {
    for (old, new, claim) in [
        ("{}", "{storageClassName: standard}", json!({})),
        ("{storageClassName: standard}", "{}", json!({})),
        ("{storageClassName: misspelt}", "{storageClassName: standard}", json!({ "storageClassName": "standard" })),
        ("{size: 20Gi}", "{size: 10Gi}", json!({ "resources": { "requests": { "storage": "10Gi" } } })),
        ("{accessModes: [ReadWriteMany]}", "{}", json!({ "accessModes": ["ReadWriteOnce"] })),
        ("{accessModes: [ReadWriteMany, ReadWriteOnce]}", "{accessModes: [ReadWriteOnce, ReadWriteMany]}", json!({})),
    ] {
        for replicas in [1, 3] {
            let values = |storage: &str| format!("{{replicas: {replicas}, storage: {storage}}}");
            let mut live = Live::healthy(&values(old));
            for ordinal in 0..replicas {
                live.claim(ordinal)["spec"].as_object_mut().unwrap().extend(claim.as_object().unwrap().clone());
            }
            let plan = live.plan(&values(new));
            assert_eq!(kinds(&plan), [Kind::ImmutableField], "{old} to {new}");
            assert!(!deletes_disks(&plan) && plan.restarts.is_empty(), "{old} to {new}: {plan:#?}");
        }
    }
}

#[test]
fn disks_that_differ_from_the_new_template_are_replaced() {
    let named = "storage: {storageClassName: standard}";
    let mut live = Live::healthy("");
    live.claim(1)["spec"]["storageClassName"] = "earlier-default".into();
    let plan = live.plan(named);
    assert!(deletes_disks(&plan) && plan.consequences[0].message.contains("except rqlite-0, rqlite-2"), "{plan:#?}");
    assert!(format!("{:?}", plan.steps).contains("do case $i in 0 | 2) continue ;; esac; kubectl"));
    // Neither does a pod that isn't Ready lose a disk that fits.
    live.object("Pod", "rqlite-2")["status"] = json!({ "phase": "Pending" });
    assert!(!format!("{:?}", live.plan(named).steps).contains("pvc/data-rqlite-2"));
    assert!(deletes_disks(&Live::healthy("").plan("storage: {size: 5Gi}")));
    // Nothing shows the class of claims that weren't read.
    assert!(deletes_disks(&Live::healthy("").without("PersistentVolumeClaim", "").plan(named)));
    // Of two default classes, the newer one counts.
    let mut live = Live::healthy(named);
    let annotations = json!({ "storageclass.kubernetes.io/is-default-class": "true" });
    let metadata = json!({ "annotations": annotations, "creationTimestamp": "2026-01-02T00:00:00Z" });
    live.add("StorageClass", "zonal", json!({ "metadata": metadata }));
    assert!(deletes_disks(&live.plan("")));
}
