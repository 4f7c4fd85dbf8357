//! Plays the same random commands with rqchart and with Helm. The results may differ only as docs/shipping.md says.

pub mod moves;

use std::collections::BTreeMap;
use std::fs;

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::programs;
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::release::Release;
use crate::shipping::hook;

/// The sequences of each test.
const SEQUENCES: u64 = 5;
const EVENTS: [&str; 7] =
    ["pre-install", "post-install", "pre-upgrade", "post-upgrade", "pre-rollback", "post-rollback", "pre-delete"];
const JOBS: &str = r#"kubectl get jobs --sort-by .metadata.creationTimestamp -o jsonpath='{range .items[*]}{.metadata.uid} {.metadata.name} {.metadata.labels.version}{"\n"}{end}'"#;
const OBJECTS: &str = "kubectl get deployment/web configmap/web --ignore-not-found -o jsonpath='{..labels.version} {..data.version} {..command}'";

#[derive(Debug, Clone, Copy, PartialEq)]
enum Fault {
    None,
    /// The Deployment doesn't become ready.
    Workload,
    /// The hook with a prefix runs a script. Without one, its container can't start.
    Hook(&'static str, Option<&'static str>),
}

const BROKEN_COMMAND: &str = "missing";
const HANGS: Option<&str> = Some("sleep 45");

#[derive(Debug, Clone, Copy)]
struct Command {
    verb: &'static str,
    version: u32,
    flag: &'static str,
    fault: Fault,
    /// The fault of the command that it repeats.
    after: Option<Fault>,
    /// Whether the release has this version already.
    is_unchanged: bool,
}

impl Command {
    fn plain(verb: &'static str, version: u32) -> Self {
        Self { verb, version, flag: "", fault: Fault::None, after: None, is_unchanged: false }
    }
}

#[derive(Debug, PartialEq)]
struct Played {
    has_succeeded: bool,
    hooks: Vec<String>,
    objects: String,
}

fn sequence(seed: u64) -> Vec<Command> {
    let mut random = Random(seed);
    let plain = Command::plain;
    let mut commands = vec![plain("install", 1)];
    // The version that a rollback returns to, and that of the last success.
    let mut target = None;
    let mut success = 1;
    let mut is_rolling_back = false;
    for version in 2..5 {
        let last = commands[commands.len() - 1];
        let fault = Fault::Hook(
            random.choose::<&str>(&["pre", "post"]),
            *random.choose(&[Some("false"), Some("false"), HANGS, None]),
        );
        let fault = *random.choose(&[fault, fault, Fault::None]);
        let command = match (random.below(7), target) {
            (0 | 1, _) if matches!(last.fault, Fault::Hook(..)) => {
                Command { fault: Fault::None, after: Some(last.fault), ..last }
            }
            (2 | 3, Some(target)) if target == success && last.fault == Fault::None => {
                Command { is_unchanged: true, ..plain("rollback", target) }
            }
            (2 | 3, Some(target)) if !is_rolling_back => Command { fault, ..plain("rollback", target) },
            (4, _) => Command {
                fault: Fault::Workload,
                flag: random.choose::<&str>(&["--wait", "--atomic"]),
                ..plain("upgrade", version)
            },
            (5, _) => {
                Command { fault: Fault::Hook("post", Some("false")), flag: "--atomic", ..plain("upgrade", version) }
            }
            _ => Command { fault, flag: random.choose::<&str>(&["", "--wait"]), ..plain("upgrade", version) },
        };
        target = Some(success);
        is_rolling_back |= command.verb == "rollback";
        if command.fault == Fault::None {
            success = command.version;
            is_rolling_back = false;
        }
        commands.push(command);
    }
    commands.push(plain("uninstall", 0));
    commands
}

/// Returns a Deployment, a ConfigMap and a hook for each event. The ConfigMap `faults` has the scripts of the hooks.
fn objects(command: Command) -> Vec<Value> {
    let version = command.version.to_string();
    let job = |event: &str| {
        let mut job = hook(event, event, "0");
        job["metadata"]["labels"] = json!({ "version": version });
        job["spec"]["backoffLimit"] = 0.into();
        let pod = &mut job["spec"]["template"]["spec"];
        pod["terminationGracePeriodSeconds"] = 1.into();
        pod["containers"][0]["command"] = json!(["sh", "-c", "$SCRIPT"]);
        pod["containers"][0]["env"] =
            json!([{ "name": "SCRIPT", "valueFrom": { "configMapKeyRef": { "name": "faults", "key": event } } }]);
        job
    };
    let mut pod = hook("", "", "")["spec"]["template"].clone();
    pod["metadata"] = json!({ "labels": { "app": "web", "version": version } });
    pod["spec"]["restartPolicy"] = "Always".into();
    pod["spec"]["terminationGracePeriodSeconds"] = 1.into();
    pod["spec"]["containers"][0]["command"] =
        json!([if command.fault == Fault::Workload { BROKEN_COMMAND } else { "sleep" }, "9000"]);
    let spec = json!({ "replicas": 1, "selector": { "matchLabels": { "app": "web" } }, "template": pod });
    let metadata = json!({ "name": "web" });
    let mut objects = Vec::from(EVENTS.map(job));
    objects.push(json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec }));
    objects
        .push(json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": { "version": version } }));
    objects
}

fn play(release: &Release, command: Command, line: &str) -> Outcome<(Played, String)> {
    let objects = objects(command);
    fs::write(release.path("app.yaml"), json!({ "extraObjects": objects }).to_string())?;
    let documents: Vec<_> = objects.iter().map(|it| serde_yaml::to_string(it).unwrap()).collect();
    fs::write(release.path("chart/templates/app.yaml"), documents.join("---\n"))?;
    let script = |event: &str| match command.fault {
        Fault::Hook(time, script) if event == format!("{time}-{}", command.verb) => script,
        _ => Some("true"),
    };
    let keys: Vec<_> =
        EVENTS.iter().filter_map(|event| Some(format!("--from-literal '{event}={}'", script(event)?))).collect();
    release.ok(&format!(
        "kubectl create configmap faults {} --dry-run=client -o yaml | kubectl apply -f -",
        keys.join(" ")
    ))?;

    let times_out = !matches!(command.fault, Fault::None | Fault::Hook(_, Some("false")));
    let before = release.ok(JOBS)?;
    let (code, output) =
        release.run(&format!("{line} {} --timeout {}s", command.flag, if times_out { 35 } else { 180 }));
    let after = release.ok(JOBS)?;
    let hooks =
        after.lines().filter(|job| !before.contains(job)).filter_map(|job| Some(job.split_once(' ')?.1.to_owned()));
    Ok((Played { has_succeeded: code == 0, hooks: hooks.collect(), objects: release.ok(OBJECTS)? }, output))
}

/// Whether rqchart has left the Job of a hook that Helm has left. Each exception is a row of the table of differences.
fn is_expected(command: Command, hook: &str) -> bool {
    let is_in_revert = command.verb == "upgrade" && hook.contains("rollback");
    let is_removed =
        command.verb == "uninstall" || matches!(command.fault, Fault::Hook(time, None) if hook.starts_with(time));
    let has_succeeded_before = match command.after {
        _ if command.flag == "--atomic" => false,
        Some(Fault::Hook("post", HANGS)) => true,
        Some(Fault::Hook("post", _) | Fault::Hook("pre", HANGS)) => hook.starts_with("pre"),
        _ => false,
    };
    !(is_in_revert || is_removed || has_succeeded_before || command.is_unchanged)
}

fn compare(release: &Release, helm: &str, seed: u64) -> Outcome {
    let commands = sequence(seed);
    let mut own = Vec::new();
    for &command in &commands {
        // The preflight checks would find the hook that can't start.
        let flags = match command.verb {
            "rollback" => "--allow missing-object",
            "uninstall" => "--delete-volumes",
            _ => "-f values.yaml -f app.yaml --allow missing-object",
        };
        own.push(play(release, command, &format!("rqchart {} rqdb --yes {flags}", command.verb))?);
    }
    let mut revisions = BTreeMap::<u32, String>::new();
    // The objects of the last version that has worked, and whether Helm has gone back further.
    let mut working = String::new();
    let mut is_helm_behind = false;
    for (&command, (own, own_output)) in commands.iter().zip(own) {
        let argument = match command.verb {
            "rollback" => &revisions[&command.version], // its default can be a failure
            "uninstall" => "",
            _ => "./chart",
        };
        // Otherwise Helm refuses each upgrade after the failed hook of a rollback.
        release.ok("kubectl delete secrets -l owner=helm,status=pending-rollback")?;
        let (mut expected, output) = play(release, command, &format!("{helm} {} rqdb {argument}", command.verb))?;
        if expected.has_succeeded && command.verb != "uninstall" {
            let number = release.ok(&format!("{helm} status rqdb | sed -n 's/^REVISION: //p'"))?;
            revisions.insert(command.version, number.trim().to_owned());
        }
        expected.hooks.retain(|hook| is_expected(command, hook));
        if command.flag == "--atomic" && !expected.has_succeeded {
            is_helm_behind = expected.objects != working;
        } else if !matches!(command.fault, Fault::Hook("pre", _)) {
            is_helm_behind = false;
        }
        if is_helm_behind {
            expected.objects.clone_from(&working);
        }
        if !own.objects.contains(BROKEN_COMMAND) {
            working.clone_from(&own.objects);
        }
        println!("seed {seed}: {command:?}: {own:?}");
        require(own == expected && own.has_succeeded == (command.fault == Fault::None), || {
            format!("seed {seed}, {command:?}\nrqchart: {own:?}\n{own_output}\nHelm: {expected:?}\n{output}")
        })?;
    }
    release.ok("kubectl delete jobs --all").map(drop)
}

/// Leaves an empty namespace and the folder `chart`. Returns the path of Helm.
fn prepare(release: &Release) -> Outcome<String> {
    let helm = programs::find("HELM", "helm").map_err(Failure::new)?.display().to_string();
    release.ok("rqchart delete rqdb --yes --delete-volumes; mkdir -p chart/templates")?;
    fs::write(release.path("chart/Chart.yaml"), "{apiVersion: v2, name: shop, version: 1.0.0}")?;
    Ok(helm)
}

pub fn sequences(release: &Release, part: u64) -> Outcome {
    let helm = prepare(release)?;
    (1..=SEQUENCES).try_for_each(|number| compare(release, &helm, part * SEQUENCES + number))
}
