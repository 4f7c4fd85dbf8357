//! Moves an application from Helm to rqchart and back at random points, as docs/manifests.md says. Then Helm alone plays the same commands.

use std::collections::BTreeSet;
use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::workload::checks::require;

use super::{Command, Fault, Played, is_expected, play, prepare};
use crate::release::Release;

/// The sequences of each test.
const SEQUENCES: u64 = 3;
/// Each version has a ConfigMap that no other one has.
const OWN_CONFIG_MAPS: &str = "kubectl get configmaps -o name | sed -n 's,^configmap/only-,,p'";

#[derive(Debug, Clone, Copy, PartialEq)]
enum Tool {
    Helm,
    Rqchart,
}

/// The result of a command, and the versions whose own ConfigMap exists after it.
struct Step {
    played: Played,
    output: String,
    config_maps: BTreeSet<String>,
}

fn sequence(seed: u64) -> Vec<(Tool, Command)> {
    let mut random = Random(seed);
    let mut tool = *random.choose(&[Tool::Helm, Tool::Helm, Tool::Rqchart]);
    let mut commands = vec![(tool, Command::plain("install", 1))];
    for version in 2..6 {
        let (last_tool, last) = commands[commands.len() - 1];
        let has_succeeded = last.fault == Fault::None;
        // Only an application that works goes back to Helm.
        if random.below(3) > 0 && (tool == Tool::Helm || has_succeeded) {
            tool = if tool == Tool::Helm { Tool::Rqchart } else { Tool::Helm };
        }
        let upgrade = Command::plain("upgrade", version);
        let before_last = commands.iter().rev().nth(1).map(|(_, it)| *it).filter(|it| it.fault == Fault::None);
        let stays_with_rqchart = (last_tool, tool) == (Tool::Rqchart, Tool::Rqchart);
        let command = match (random.below(5), before_last) {
            (0..=2, Some(target)) if stays_with_rqchart && has_succeeded && last.verb == "upgrade" => {
                Command::plain("rollback", target.version)
            }
            // After a failure of its own, rqchart has another rule for going back.
            (0, _) if has_succeeded || last_tool == Tool::Helm => {
                Command { fault: Fault::Workload, flag: "--atomic", ..upgrade }
            }
            (1, _) => Command { fault: Fault::Hook(random.choose::<&str>(&["pre", "post"]), Some("false")), ..upgrade },
            _ => Command { flag: "--wait", ..upgrade },
        };
        commands.push((tool, command));
    }
    commands
}

fn play_step(release: &Release, command: Command, line: &str) -> Outcome<Step> {
    let config_map = format!("{{apiVersion: v1, kind: ConfigMap, metadata: {{name: only-{}}}}}", command.version);
    fs::write(release.path("chart/templates/only.yaml"), config_map)?;
    let (played, output) = play(release, command, line)?;
    Ok(Step { played, output, config_maps: release.ok(OWN_CONFIG_MAPS)?.lines().map(str::to_owned).collect() })
}

/// Plays each command with its tool. Also returns the ConfigMaps that take-overs have left.
fn play_with_both(
    release: &Release,
    helm: &str,
    commands: &[(Tool, Command)],
) -> Outcome<(Vec<Step>, BTreeSet<String>)> {
    let (mut steps, mut left) = (Vec::<Step>::new(), BTreeSet::new());
    let mut last_tool = None;
    for &(tool, command) in commands {
        if (last_tool, tool) == (Some(Tool::Rqchart), Tool::Helm) {
            release
                .ok(&format!("{helm} upgrade --install shop ./chart --take-ownership --force-conflicts --no-hooks"))?;
            release.expect("rqchart apply rqdb --reuse-values --yes", 3, &["Helm manages"])?;
            release.ok("rqchart apply rqdb -f values.yaml --yes")?;
        }
        let takes_over = (last_tool, tool) == (Some(Tool::Helm), Tool::Rqchart);
        let line = match (tool, command.verb) {
            (Tool::Helm, verb) => format!("{helm} {verb} shop ./chart"),
            (Tool::Rqchart, "rollback") => "rqchart rollback rqdb --application --yes".to_owned(),
            (Tool::Rqchart, _) => format!(
                "{helm} template shop ./chart | rqchart apply rqdb -f values.yaml -f - --yes {}",
                if takes_over { "--take-over" } else { "" }
            ),
        };
        let step = play_step(release, command, &line)?;
        if let Some(before) = steps.last().filter(|_| takes_over) {
            require(before.config_maps.is_subset(&step.config_maps), || {
                format!("the take-over has deleted: {}", step.output)
            })?;
            left.extend(before.config_maps.clone());
        }
        steps.push(step);
        last_tool = Some(tool);
    }
    // The database goes, and the application only if rqchart has it.
    release.ok("rqchart delete rqdb --yes --delete-volumes --ignore-not-found")?;
    let stays = !release.ok("kubectl get deployment web --ignore-not-found")?.is_empty();
    require(stays == (last_tool == Some(Tool::Helm)), || {
        format!("after {last_tool:?}, the application stays: {stays}")
    })?;
    Ok((steps, left))
}

fn clean_up(release: &Release) -> Outcome {
    release.ok("kubectl delete secrets -l owner=helm; kubectl delete deployments,jobs,configmaps --all").map(drop)
}

fn compare(release: &Release, helm: &str, seed: u64) -> Outcome {
    let commands = sequence(seed);
    let (steps, left) = play_with_both(release, helm, &commands)?;
    clean_up(release)?;
    let mut revisions = Vec::new();
    // rqchart creates new ConfigMaps before the hooks. If these fail, the next success deletes them.
    let mut early = BTreeSet::new();
    for (&(tool, command), own) in commands.iter().zip(steps) {
        let target = revisions.iter().rfind(|(version, _)| *version == command.version);
        let argument =
            target.filter(|_| command.verb == "rollback").map_or("./chart", |(_, number): &(_, String)| number);
        let mut expected = play_step(release, command, &format!("{helm} {} shop {argument}", command.verb))?;
        let number = release.ok(&format!("{helm} status shop | sed -n 's/^REVISION: //p'"))?;
        revisions.push((command.version, number.trim().to_owned()));

        expected.played.hooks.retain(|hook| tool == Tool::Helm || is_expected(command, hook));
        let has_own_objects = command.fault != Fault::None || own.config_maps.contains(&command.version.to_string());
        match (tool, command.fault) {
            (Tool::Rqchart, Fault::Hook("pre", _)) => _ = early.insert(command.version.to_string()),
            (_, Fault::None) => early.clear(),
            _ => {}
        }
        let has_no_others =
            own.config_maps.iter().all(|it| [&expected.config_maps, &left, &early].iter().any(|set| set.contains(it)));
        println!("seed {seed}: {tool:?} {command:?}: {:?}", own.played);
        require(own.played == expected.played && has_own_objects && has_no_others, || {
            let describe = |it: &Step| format!("{:?} {:?}\n{}", it.played, it.config_maps, it.output);
            format!("seed {seed}, {tool:?} {command:?}\nboth: {}\nHelm alone: {}", describe(&own), describe(&expected))
        })?;
    }
    clean_up(release)
}

pub fn sequences(release: &Release, part: u64) -> Outcome {
    let helm = prepare(release)?;
    (1..=SEQUENCES).try_for_each(|number| compare(release, &helm, part * SEQUENCES + number))
}
