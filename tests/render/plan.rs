//! Tests the plans between rendered manifests: verdicts, consequences and steps.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::plan::{plan, state, text};
use rqchart_core::internal::plan::{ConsequenceKind, Fate, Plan, PlanVerdict, SetRole, Sources};
use rqchart_tests::sample::{is_quick, sample};
use serde_json::Value;

use crate::effects::{self, Setting};
use crate::{golden, objects, plan_accounted, plan_edited, plan_stopped};

/// Returns the plan from old to new values, if both are valid.
fn between(old: &Value, new: &Value) -> Option<Plan> {
    Some(plan(&objects(old)?, &objects(new)?, &Sources::default()))
}

/// Settings with effect `data` whose change loses nothing, because voters have all rows of the readers.
const WITHOUT_LOSS: &[&str] = &["/readers/storage/retention/whenDeleted", "/readers/storage/retention/whenScaled"];

/// The consequences that mean a restart of pods.
const RESTARTS: &[ConsequenceKind] =
    &[ConsequenceKind::RollingRestart, ConsequenceKind::WritePause, ConsequenceKind::RestartByHand];

/// Returns old and new values that differ only in this setting, and in those that it requires.
pub(crate) fn examples(setting: &Setting) -> Vec<(Value, Value)> {
    let base = effects::base(&setting.pointer);
    let Some(base_objects) = objects(&base) else { return Vec::new() };
    let alone: Vec<_> = setting.candidates.iter().map(|value| (base.clone(), setting.alone(value))).collect();
    let changes_alone = alone.iter().any(|(_, with)| objects(with).is_some_and(|with| with != base_objects));
    let golden = if changes_alone { Vec::new() } else { effects::in_golden_cases(&setting.pointer) };
    let pairs = golden.into_iter().chain(effects::with_other_settings(&setting.pointer));
    alone.into_iter().chain(pairs.map(|(with, without)| (without, with))).collect()
}

/// Returns plans that change only this setting.
fn plans(setting: &Setting) -> Vec<Plan> {
    examples(setting).iter().filter_map(|(old, new)| between(old, new)).collect()
}

#[test]
fn plans_agree_with_the_effect_of_each_setting() {
    let (mut wrong, mut entries) = (Vec::new(), Vec::new());
    for setting in sample(effects::settings()) {
        let plans = plans(&setting);
        let any = |is: &dyn Fn(&Plan) -> bool| plans.iter().any(is);
        let replaces = |plan: &Plan| {
            plan.objects.iter().any(|object| object.kind == "StatefulSet" && object.change == Fate::Replaced)
        };
        let has_restart = |plan: &Plan| plan.consequences.iter().any(|found| RESTARTS.contains(&found.id));
        let restarts = |plan: &Plan| !plan.restarts.is_empty() || has_restart(plan);
        let Setting { pointer, effect, .. } = setting;
        if plans.iter().all(|plan| plan.objects.is_empty()) {
            wrong.push(format!("{pointer} has no example that changes anything: add one to with_others"));
            continue;
        }
        let is_right = match effect.as_str() {
            "none" => !any(&restarts) && !any(&replaces),
            "roll" => any(&restarts) && !any(&replaces),
            "immutable" => any(&|plan| plan.verdict > PlanVerdict::Safe),
            _ => any(&|plan| plan.verdict > PlanVerdict::Safe) || WITHOUT_LOSS.contains(&pointer.as_str()),
        };
        if !is_right {
            wrong.push(format!("{pointer} has effect {effect}, but its plans differ"));
        }
        let ids = plan_accounted::warnings(&plans);
        if ids.contains("unsupported-change") || ids.contains("new-error") {
            wrong.push(format!("{pointer} is a setting, but its change is called {ids}"));
        }
        entries.push(format!("{pointer}: {ids}"));
    }
    assert_eq!(wrong, [""; 0]);
    let listed: BTreeSet<_> = include_str!("settings.txt").lines().filter(|line| !line.starts_with('#')).collect();
    let missing: Vec<_> = entries.iter().map(String::as_str).filter(|entry| !listed.contains(entry)).collect();
    assert!(missing.is_empty(), "if these are right, write them into settings.txt:\n{}\n", missing.join("\n"));
    assert!(entries.len() == listed.len() || is_quick(), "settings.txt has a line too many");
}

#[test]
fn there_is_a_plan_between_any_two_cases() {
    let cases: Vec<_> = golden::cases().iter().filter_map(|case| objects(&case.values)).collect();
    for old in sample(&cases) {
        for new in &cases {
            let plan = plan(old, new, &Sources::default());
            let same = std::ptr::eq(old, new);
            assert_eq!(plan.objects.is_empty(), same || old == new);
            assert_eq!(plan.steps.is_empty(), plan.objects.is_empty());
            let worst = plan.consequences.iter().map(|found| found.verdict).max();
            assert_eq!(plan.verdict, worst.unwrap_or(PlanVerdict::Safe));
            let texts = [text::plain(&plan), text::markdown(&plan)];
            assert!(texts.iter().all(|text| text.contains(plan.verdict.in_words())));
            assert_eq!(texts[1].matches("```").count() % 2, 0, "{}", texts[1]);
        }
    }
}

#[test]
fn the_state_of_manifests_matches_the_topology() {
    for case in golden::cases() {
        let rendering = case.render();
        let Some(topology) = rendering.topology.filter(|_| !rendering.documents.is_empty()) else { continue };
        let state = state(&rqchart::internal::objects::parse(&rendering.documents).unwrap());
        assert_eq!(state.sets.len(), topology.sets().count(), "{}", case.name);
        for (read, set) in
            state.sets.iter().map(|read| (read, topology.sets().find(|set| set.name == read.name).unwrap()))
        {
            // Users may set these flags with extraArgs.
            let flag = |name| set.arguments.iter().any(|argument| argument.flag() == name);
            let is_voters = set.name == topology.voters.name;
            let role =
                if is_voters { SetRole::Voters { max_voters: topology.cluster.max_voters } } else { SetRole::Readers };
            assert_eq!(
                (read.role, read.replicas, &read.service),
                (role, set.replicas, &set.headless.name),
                "{}",
                case.name
            );
            if is_voters {
                assert_eq!(read.voting(), topology.cluster.voters, "{}", case.name);
                assert_eq!(read.grace.is_some(), topology.grace_millis.is_some_and(|grace| grace > 0), "{}", case.name);
                assert_eq!(read.prunes, topology.prune, "{}", case.name);
            }
            assert_eq!(read.selector, set.selector);
            assert_eq!(read.version, topology.rqlite_version, "{}", case.name);
            assert_eq!(read.container, topology.names.container);
            assert_eq!(read.authenticates, flag("auth"), "{}", case.name);
            assert_eq!(read.clients.tls, flag("http-cert"), "{}", case.name);
            assert_eq!(read.clients.mutual, topology.access.is_mutual, "{}", case.name);
            assert_eq!(read.nodes.tls, flag("node-cert"), "{}", case.name);
            let volumes: Vec<_> =
                set.storage.volumes(&topology.names.volume).filter(|volume| volume.is_claimed).collect();
            let claims: Vec<_> = volumes.iter().map(|volume| (volume.name, volume.size.as_ref())).collect();
            assert_eq!(
                read.claims.iter().map(|claim| (claim.name.as_str(), claim.size.as_ref())).collect::<Vec<_>>(),
                claims
            );
        }
    }
}

/// Old values, new values, and the verdict and consequences of the plan.
pub(crate) const CONSEQUENCES: &[(&str, &str, &str)] = &[
    ("{}", "replicas: 5", "safe: scale-out"),
    (
        "backup: {automatic: {s3: {bucket: b, path: p}}}",
        "backup: {automatic: {s3: {bucket: b, path: p}}}\nfullnameOverride: other",
        "dangerous: data-left-behind backup-overwritten",
    ),
    (
        "auth: {existingSecret: users}\ncdc: {endpoint: 'https://example.com'}",
        "auth: {existingSecret: users}\ncdc: {endpoint: 'https://example.com'}\nimage: {tag: 10.3.7}",
        "needs steps: cdc-permission version-change rolling-restart",
    ),
    ("replicas: 5", "replicas: 3", "safe: scale-in"),
    ("{}", "replicas: 1", "dangerous: scale-in-loses-quorum objects-removed"),
    ("replicas: 5", "replicas: 3\nrevision: a", "needs steps: scale-in-with-restart rolling-restart"),
    ("replicas: 5\nmembership: {grace: null}", "replicas: 3\nmembership: {grace: null}", "needs steps: members-stay"),
    (
        "{}",
        "replicas: 2\nstorage: {retention: {whenScaled: Delete}}",
        "needs steps: claims-deleted retention-deletes scale-in",
    ),
    ("storage: {retention: {whenScaled: Delete}}", "{}", "safe: retention-keeps"),
    (
        "replicas: 7\nmembership: {grace: null, readerGrace: 90s}",
        "membership: {grace: null, readerGrace: 90s}\nreplicas: 5",
        "safe: scale-in",
    ),
    (
        "readers: {replicas: 3}\nmembership: {grace: null, prune: true}",
        "membership: {grace: null, prune: true}",
        "needs steps: members-stay service-gone readers-gone objects-removed",
    ),
    ("replicas: 7", "replicas: 7\nmaxVoters: 7", "needs steps: role-change"),
    ("{}", "revision: a", "safe: rolling-restart"),
    ("replicas: 1", "replicas: 1\nrevision: a", "safe: write-pause"),
    ("{}", "revision: a\nupdateStrategy: {partition: 2}", "safe: partition-holds rolling-restart"),
    ("{}", "revision: a\nupdateStrategy: {type: OnDelete}", "needs steps: restart-by-hand"),
    ("{}", "image: {tag: 10.2.6}", "needs steps: downgrade rolling-restart"),
    ("image: {tag: 10.2.6}", "{}", "safe: version-change rolling-restart"),
    ("image: {tag: 9.4.5}", "{}", "needs steps: major-upgrade no-way-back rolling-restart"),
    (
        "image: {tag: 9.4.5}",
        "replicas: 5",
        "needs steps: major-upgrade no-way-back scale-with-upgrade scale-out rolling-restart",
    ),
    ("image: {tag: 8.43.4}", "image: {tag: 9.4.5}", "needs steps: major-upgrade rolling-restart"),
    ("image: {tag: 8.43.4}", "{}", "dangerous: upgrade-skips no-way-back rolling-restart"),
    ("{}", "image: {tag: 9.4.5}", "dangerous: downgrade-impossible"),
    ("image: {tag: 9.4.5}", "image: {tag: 10.0.1}", "dangerous: unsupported-version"),
    ("{}", "image: {tag: latest}", "needs steps: unknown-version rolling-restart"),
    // The digest decides which image runs.
    (
        "image: {tag: 9.4.5, digest: 'sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef'}",
        "image: {digest: 'sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef'}",
        "needs steps: digest-unchanged rolling-restart",
    ),
    ("{}", "storage: {size: 20Gi}", "needs steps: volume-expansion"),
    ("{}", "storage: {size: 5Gi}", "needs steps: volume-change"),
    ("{}", "storage: {storageClassName: fast}", "needs steps: volume-change"),
    ("replicas: 1", "replicas: 1\nstorage: {storageClassName: fast}", "needs steps: volume-change"),
    ("{}", "storage: {volumeAttributesClassName: fast}", "needs steps: volume-attributes"),
    ("{}", "storage: {labels: {a: b}}", "needs steps: immutable-field"),
    ("{}", "storage: {ephemeral: true}", "dangerous: becomes-ephemeral rolling-restart"),
    ("storage: {ephemeral: true}", "{}", "needs steps: disks-start-empty rolling-restart"),
    ("replicas: 1\nstorage: {ephemeral: true}", "replicas: 1", "dangerous: data-lost write-pause"),
    (
        "replicas: 1\nstorage: {ephemeral: true}",
        "replicas: 1\nstorage: {ephemeral: true}\nrevision: a",
        "dangerous: data-lost write-pause",
    ),
    (
        "storage: {ephemeral: true}",
        "storage: {ephemeral: true}\ntls: {node: {secretName: a, serverName: b}}",
        "dangerous: data-lost node-tls-change write-pause",
    ),
    ("paused: true", "paused: true\nrevision: a", "safe: changed-while-paused"),
    ("{}", "formation: parallel", "needs steps: immutable-field rolling-restart"),
    ("{}", "nameOverride: other", "needs steps: selector-change immutable-field write-pause"),
    ("{}", "fullnameOverride: other", "dangerous: data-left-behind"),
    ("{}", "services: {headless: {name: other}}", "dangerous: addresses-change"),
    ("{}", "tls: {node: {secretName: a, serverName: b}}", "needs steps: node-tls-change write-pause"),
    ("{}", "tls: {client: {secretName: a}}", "needs steps: client-tls-change rolling-restart"),
    (
        "tls: {node: {secretName: a, serverName: b}}",
        "tls: {node: {secretName: c, serverName: b}}",
        "needs steps: protection-removed ca-change write-pause",
    ),
    (
        "tls: {client: {secretName: a}}",
        "tls: {client: {secretName: b}}",
        "needs steps: protection-removed ca-change write-pause",
    ),
    ("tls: {node: {issuer: {name: a}}}", "tls: {node: {issuer: {name: b}}}", "needs steps: ca-change write-pause"),
    (
        "replicas: 1\ntls: {node: {issuer: {name: a}}}",
        "replicas: 1\ntls: {node: {issuer: {name: b}}}",
        "needs steps: unknown-effect",
    ),
    ("{}", "auth: {existingSecret: a}", "needs steps: exposed auth-change rolling-restart"),
    ("auth: {openTo: all}", "auth: {generate: true}", "needs steps: auth-change secrets-needed rolling-restart"),
    ("auth: {existingSecret: shop-users}", "auth: {generate: true}", "safe: "),
    ("auth: {openTo: all}", "{}", "needs steps: locked-out"),
    (
        "tls: {node: {secretName: a, mutual: false}}",
        "tls: {node: {secretName: a}}",
        "needs steps: mutual-node-tls rolling-restart",
    ),
    (
        "tls: {node: {secretName: a}}",
        "tls: {node: {secretName: a, mutual: false}}",
        "needs steps: node-tls-removed rolling-restart",
    ),
    ("{}", "services: {client: {clusterIP: 10.0.0.9}}", "needs steps: object-replaced"),
    ("{}", "services: {client: {name: other}}", "needs steps: service-gone objects-removed"),
    ("{}", "networkPolicy: {enabled: false}", "needs steps: network-policy-removed objects-removed"),
    (
        "backup: {scheduled: {schedule: '@daily'}}",
        "{}",
        "needs steps: scheduled-backups-removed scripts-change volume-left objects-removed",
    ),
    (
        "backup: {scheduled: {schedule: '@daily'}}",
        "backup: {scheduled: {schedule: '@daily', volume: {storageClassName: a}}}",
        "dangerous: volume-replaced",
    ),
    (
        "readers: {replicas: 3}",
        "readers: {autoscaling: {minReplicas: 2, maxReplicas: 4, targetCPUUtilizationPercentage: 70}}",
        "needs steps: autoscaler-takes-over",
    ),
    ("readers: {replicas: 3}", "readers: {replicas: 1, storage: {retention: {whenScaled: Delete}}}", "safe: scale-in"),
    ("readers: {replicas: 3}", "{}", "needs steps: service-gone readers-gone objects-removed"),
    (
        "readers: {replicas: 3}\nmembership: {grace: null}",
        "membership: {grace: null}",
        "needs steps: members-stay service-gone readers-gone objects-removed",
    ),
    // New members must be able to talk to the present ones.
    (
        "replicas: 1",
        "tls: {node: {secretName: a, serverName: b}}",
        "needs steps: node-tls-change scale-out write-pause",
    ),
    (
        "{}",
        "replicas: 5\ntls: {client: {secretName: a}}",
        "needs steps: join-with-change client-tls-change scale-out rolling-restart",
    ),
    (
        "auth: {existingSecret: a}",
        "replicas: 5",
        "needs steps: users-removed join-with-change locked-out scale-out rolling-restart",
    ),
    ("{}", "replicas: 5\nauth: {existingSecret: a}", "needs steps: exposed auth-change scale-out rolling-restart"),
    (
        "storage: {ephemeral: true}\nimage: {tag: 9.4.5}",
        "storage: {ephemeral: true}",
        "needs steps: major-upgrade no-way-back join-with-change",
    ),
    (
        "storage: {ephemeral: true}\nimage: {tag: 9.4.5}",
        "{}",
        "needs steps: major-upgrade no-way-back join-with-change",
    ),
    (
        "replicas: 5\nmembership: {grace: null}",
        "membership: {grace: null}\nrevision: a",
        "needs steps: scale-in-with-restart rolling-restart",
    ),
    ("{}", "membership: {recovery: {survivor: 1, attempt: x1}}", "needs steps: recovery"),
    (
        "membership: {recovery: {survivor: 1, attempt: x1}}",
        "tls: {node: {secretName: a, serverName: b}}\nmembership: {recovery: {survivor: 1, attempt: x1}}",
        "needs steps: node-tls-change write-pause",
    ),
    (
        "{}",
        "tls: {node: {secretName: a, serverName: b}}\nmembership: {recovery: {survivor: 0, attempt: x1}}",
        "dangerous: recovery-while-stopped node-tls-change write-pause",
    ),
    ("replicas: 5", "storage: {storageClassName: fast}", "needs steps: scale-in-with-restart volume-change"),
    ("{}", "services: {client: {port: 80}}", "needs steps: port-change"),
    ("{}", "rqlite: {foreignKeys: true}", "dangerous: rows-diverge rolling-restart"),
    ("extraArgs: [-fk]", "{}", "dangerous: rows-diverge rolling-restart"),
    ("extraArgs: [-fk]", "rqlite: {foreignKeys: true}", "safe: rolling-restart"),
    ("extraArgs: [-fk=false]", "{}", "safe: rolling-restart"),
    ("{}", "rqlite: {extensions: [{builtin: sqlean}]}", "needs steps: extension-added rolling-restart"),
    ("rqlite: {extensions: [{builtin: sqlean}]}", "{}", "dangerous: rows-diverge rolling-restart"),
    (
        "rqlite: {extensions: [{builtin: sqlean}, {configMap: {name: a, key: b.so}}]}",
        "rqlite: {extensions: [{configMap: {name: a, key: b.so}}, {builtin: sqlean}]}",
        "needs steps: unknown-effect rolling-restart",
    ),
    (
        "extraArgs: [-extensions-path=/opt/extensions/a/lib.so]",
        "extraArgs: [-extensions-path=/opt/extensions/b/lib.so]",
        "dangerous: rows-diverge extension-added rolling-restart",
    ),
    ("{}", "{podSecurityContext: {runAsUser: 5000}}", "needs steps: user-change rolling-restart"),
    ("{}", "{podSecurityContext: {runAsUser: 5000, fsGroup: 5000}}", "needs steps: unknown-effect rolling-restart"),
    (
        "{}",
        "{podSecurityContext: {runAsUser: 5000, fsGroupChangePolicy: Always}}",
        "needs steps: unknown-effect rolling-restart",
    ),
    (
        "{auth: {users: [{username: a, password: b, permissions: [all]}], memberPassword: c, probePassword: d}}",
        "{auth: {users: [{username: a, password: b, permissions: [all]}], memberPassword: c, probePassword: e}}",
        "safe: write-pause rolling-restart",
    ),
    (
        "{auth: {users: [{username: a, password: b, permissions: [all]}], memberPassword: c, probePassword: d}}",
        "{auth: {existingSecret: shop-auth}}",
        "needs steps: still-used rolling-restart",
    ),
];

pub(crate) fn read(text: &str) -> Vec<Manifest> {
    objects(&serde_yaml::from_str(text).unwrap()).unwrap_or_else(|| panic!("{text}"))
}

/// Returns the verdict and the names of all consequences.
pub(crate) fn summary(plan: &Plan) -> String {
    let ids: Vec<_> = plan.consequences.iter().map(|found| found.id.name()).collect();
    format!("{}: {}", plan.verdict.in_words(), ids.join(" "))
}

#[test]
fn each_change_has_its_consequences() {
    let mut wrong = Vec::new();
    for (old, new, expected) in CONSEQUENCES {
        let found = summary(&plan(&read(old), &read(new), &Sources::default()));
        if found != *expected {
            wrong.push(format!("({old:?}, {new:?}, {found:?}),"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_scale_in_says_when_members_are_removed() {
    for (membership, from, to, expected) in [
        ("{}", 7, 5, "after 5m (membership.grace)"),
        ("{readerGrace: 1h}", 7, 5, "after 1h (membership.readerGrace)"),
        ("{readerGrace: 1h}", 7, 4, "after 5m (membership.grace) or after 1h (membership.readerGrace)"),
        ("{grace: null, readerGrace: 1h}", 7, 5, "after 1h (membership.readerGrace)"),
    ] {
        let state = |pods: u32| read(&format!("replicas: {pods}\nmembership: {membership}"));
        let text_of_plan = text::plain(&plan(&state(from), &state(to), &Sources::default()));
        assert!(
            text_of_plan.contains(&format!("removes the deleted ones from the members {expected}.")),
            "{membership}: {text_of_plan}"
        );
    }
    let pool =
        |pods: u32| read(&format!("readers: {{replicas: {pods}}}\nmembership: {{grace: null, readerGrace: 90s}}"));
    let text_of_plan = text::plain(&plan(&pool(3), &pool(2), &Sources::default()));
    assert!(text_of_plan.contains("from the members after 90s (membership.readerGrace)"), "{text_of_plan}");
}

/// Returns a cluster whose last update has stopped, as `kubectl get` shows it.
fn with_stopped_update() -> Vec<Manifest> {
    let mut cluster = read("image: {tag: 10.2.99}");
    for object in cluster.iter_mut().filter(|object| object.kind == "StatefulSet") {
        object.object["status"] = serde_json::json!({
            "replicas": 3, "readyReplicas": 2, "updatedReplicas": 1, "currentRevision": "a", "updateRevision": "b",
        });
    }
    cluster
}

#[test]
fn the_pod_that_stops_an_update_is_deleted_after_the_correction() {
    let plan = plan(&with_stopped_update(), &read("{}"), &Sources::default());
    let commands: Vec<_> = plan.steps.iter().flat_map(|step| &step.commands).map(String::as_str).collect();
    let position = |start: &str| commands.iter().position(|command| command.starts_with(start));
    assert!(
        position("kubectl apply -f NEW").is_some_and(|at| Some(at) < position("kubectl delete -n default pod/shop-2 "))
    );
    // The broken pod must not fail the first check.
    assert!(position("kubectl wait -n default pod/shop-0 pod/shop-1 --for").is_some(), "{commands:#?}");
}

#[test]
fn each_kind_of_consequence_has_a_test() {
    let cluster = objects(&serde_json::json!({})).unwrap();
    let foreign: Vec<_> = cluster.iter().filter(|object| object.kind != "ConfigMap").cloned().collect();
    let mut stopped = cluster.clone();
    for object in stopped.iter_mut().filter(|object| object.kind == "StatefulSet") {
        object.object["spec"]["replicas"] = 0.into();
    }
    let between = |old: &[Manifest], new: &[Manifest]| summary(&plan(old, new, &Sources::default()));
    let whole = [
        (between(&[], &cluster), "safe: first-install"),
        (between(&cluster, &[]), "dangerous: cluster-removed service-gone objects-removed"),
        (between(&foreign, &cluster), "dangerous: unknown-cluster"),
        (
            between(&foreign, &objects(&serde_json::json!({ "fullnameOverride": "other" })).unwrap()),
            "dangerous: unknown-cluster",
        ),
        (between(&cluster, &stopped), "dangerous: new-error write-pause"),
        (between(&with_stopped_update(), &cluster), "needs steps: downgrade update-stopped rolling-restart"),
    ];
    for (found, expected) in &whole {
        assert_eq!(found, expected);
    }
    let tested = CONSEQUENCES.iter().map(|(_, _, summary)| *summary).chain(whole.map(|(_, expected)| expected));
    let accounted = plan_accounted::ids();
    let tested: Vec<&str> = tested
        .chain(plan_edited::summaries())
        .chain(plan_stopped::ids())
        .chain(crate::plan_application::expected_ids())
        .collect();
    let tested = tested.into_iter().chain(accounted.iter().map(String::as_str));
    let tested: BTreeSet<_> = tested.flat_map(|summary| summary.split(' ')).collect();
    let untested: Vec<_> =
        ConsequenceKind::ALL.iter().map(|kind| kind.name()).filter(|name| !tested.contains(name)).collect();
    // These need the status of a cluster. The unit tests of the modules `observed` and `owners` have them.
    // The tests of the CLI have hook-runs, unknown-strategy and the last five, and `plan_application` has only-labelled.
    assert_eq!(
        untested,
        [
            "pods-not-ready",
            "no-quorum",
            "claims-differ",
            "storage-class-unfit",
            "partition-left",
            "other-manager",
            "hook-runs",
            "unknown-strategy",
            "only-labelled",
            "application-removed",
            "resource-pruned",
            "generated-secret",
            "secret-looks-generated",
            "application-replaced"
        ]
    );
}
