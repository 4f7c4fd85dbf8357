//! `rqchart simulate`: scenarios on the command line.

use std::collections::BTreeSet;

use insta::assert_snapshot;
use serde_json::Value;

use crate::workdir::Workdir;

#[test]
fn every_scenario_is_played_on_the_default_cluster() {
    let run = Workdir::new().run("rqchart simulate rqdb --set auth.existingSecret=users");
    assert_snapshot!(run.success(), @r"
    scenario                  verdict             no writes  cause
    initial                   held                   12.8 s
    leader-kill               held                    1.7 s
    leader-restart            held                    0.1 s
    down-long                 held                    1.7 s*
    cut-off                   held                    1.7 s*
    node-lost                 held                    1.7 s*
    zone-lost                 held                    1.7 s*
    follower-kill             held                    0.0 s
    frozen                    held                    0.0 s
    two-down                  held         until it returns
    scale-out-5               held                    0.0 s
    scale-out-7               held                    0.0 s
    whole-restart             held          until scaled up
    power-cut                 held                    8.6 s
    rolling-restart           held                    0.1 s
    drain                     held                    0.1 s
    slow-dns                  held                    0.1 s
    disk-lost                 held                    1.7 s
    disk-lost-cold            held          until scaled up
    lagging-and-empty         held                    8.6 s
    lagging-and-empty-leader  held                    8.6 s
    majority-lost             held           until repaired
    recovery                  held          until recovered

    * Some requests also fail for about 50 s: a Service sends them to a dead or cut-off node until Kubernetes notices.

    What to do in majority-lost, recovery:
      Run `rqchart recover rqdb --namespace default`. It shows what may be lost, and asks first.

    What to do in whole-restart, disk-lost-cold:
      Scale the StatefulSet up again.

    What to do in two-down:
      Start or reconnect the machine. If it is gone for good, run `rqchart recover rqdb --namespace default --lost-node NODE`. If the only copy was on its local disk, restore a backup.

    node-gone (not counted for the exit code): The node of pod 0 never returns. Then pod 1 is deleted.
      stuck: there is no leader: rqdb-1 was not created, because the ordered formation waits for rqdb-0, whose node is gone
    ");
}

#[test]
fn failures_that_two_voters_do_not_survive_have_a_cause() {
    let run = Workdir::new().run("rqchart simulate rqdb --set replicas=2 -s disk-lost -s leader-kill");
    assert_eq!(run.code, 1, "{run}");
    assert_snapshot!(run.stdout(), @r"
    scenario     verdict           no writes  cause
    disk-lost    stuck        until repaired  there is no leader: 2 of 2 voters are needed, but only 1 can vote; rqdb-0 has an empty disk, so it can't vote before it has joined a leader
    leader-kill  held                  3.6 s

    What to do in disk-lost:
      Run `rqchart recover rqdb --namespace default`. It shows what may be lost, and asks first.
    ");
}

#[test]
fn each_format_says_what_a_node_that_is_gone_does() {
    for format in ["table", "timeline", "json", "svg"] {
        let run = Workdir::new().run(&format!("rqchart simulate rqdb --preset three-nodes -s node-gone -o {format}"));
        assert_eq!(run.code, 1, "{run}");
        for part in ["degraded", "stuck in Terminating", "until Kubernetes notices"] {
            assert!(run.stdout().contains(part), "{run}");
        }
    }
}

#[test]
fn the_list_separates_the_longest_name_from_its_text() {
    let run = Workdir::new().run("rqchart simulate --list --set auth.existingSecret=users");
    assert!(run.success().contains("\nlagging-and-empty-leader  A follower"));
}

#[test]
fn a_timeline_lists_the_events() {
    let run = Workdir::new().run("rqchart simulate rqdb --set auth.existingSecret=users -s disk-lost -o timeline");
    assert_snapshot!(run.success(), @"
    disk-lost: held (longest time without writes: 1.7 s, acknowledged rows: 186)
          time  leader  writes  ready
         0.0 s  -       -           2  > rqdb-0  loseDisk
         0.0 s  -       -           2    rqdb-0  its volume is lost
         0.2 s  -       -           2    rqdb-0  created
         1.6 s  rqdb-1  -           2    rqdb-1  becomes the leader in term 3
         1.7 s  rqdb-1  -           2    rqdb-0  starts without data
         2.7 s  rqdb-1  yes         2    rqdb-0  removed from the members, so that it can join with an empty disk
         2.9 s  rqdb-1  yes         2    rqdb-0  joins as a voter
         5.0 s  rqdb-1  yes         3    rqdb-0  Ready
    ");
}

#[test]
fn a_scenario_from_a_file_is_played() {
    let workdir = Workdir::new();
    workdir.write(
        "mine.yaml",
        "name: mine\nlongestOutage: 5s\nsteps:\n  - { at: 0s, what: cutOff, which: leader, for: 1m }\n",
    );
    let run = workdir.run("rqchart simulate rqdb --set auth.existingSecret=users -s mine.yaml -o json");
    let report: Value = serde_json::from_str(run.success()).expect("it is JSON");
    let trace = &report["traces"][0];
    assert_eq!((&trace["verdict"], &trace["lost"], &trace["foundings"]), (&"held".into(), &0.into(), &1.into()));
    assert!(trace["states"].as_array().is_some_and(|states| states.iter().any(|state| state["leader"] == "rqdb-1")));
}

#[test]
fn the_scenario_of_a_link_is_played() {
    let of = |scenario: &str| Workdir::new().run(&format!("rqchart simulate --from-link v=1,p={scenario}"));
    let run = of("eyJuYW1lIjoibWluZSIsInN0ZXBzIjpbeyJhdCI6IjBzIiwid2hhdCI6ImtpbGwiLCJ3aGljaCI6WyJsZWFkZXIiXX1dfQ");
    assert_snapshot!(run.stdout(), @"
    scenario  verdict      no writes  cause
    mine      held             1.7 s
    ");
    assert_snapshot!(of("eyJuYW1lIjoibWluZSIsInN0ZXBzIjpbeyJhdCI6IjBzIiwid2hhdCI6ImtpbGwiLCJ3aGljaCI6WyJycWRiLTc3Il19XX0"), @r#"
    $ rqchart simulate --from-link v=1,p=eyJuYW1lIjoibWluZSIsInN0ZXBzIjpbeyJhdCI6IjBzIiwid2hhdCI6ImtpbGwiLCJ3aGljaCI6WyJycWRiLTc3Il19XX0
    ! --from-link:1:58: error[dangling-reference]: steps[0].which: there is no pod, StatefulSet, node or zone "rqdb-77"
    !  1 | {"name":"mine","steps":[{"at":"0s","what":"kill","which":["rqdb-77"]}]}
    !    |                                                          ^
    !   hint: name a pod, or use one of leader, follower, other
    exit 1
    "#);
    assert_snapshot!(of("eyJuYW1lIjoibWluZSIsInN0ZXBzIjpbeyJhdCI6IjBzIiwid2hhdCI6ImtpbGwiLCJ3aGljaCI6WyJsZWFkZXIiXX1"), @"
    $ rqchart simulate --from-link v=1,p=eyJuYW1lIjoibWluZSIsInN0ZXBzIjpbeyJhdCI6IjBzIiwid2hhdCI6ImtpbGwiLCJ3aGljaCI6WyJsZWFkZXIiXX1
    ! error[invalid-link]: the link is incomplete or was changed
    !   hint: copy the whole link again
    exit 1
    ");
}

#[test]
fn mistakes_in_a_scenario_have_their_line() {
    let workdir = Workdir::new();
    workdir.write(
        "mine.yaml",
        "name: mine
steps:
  - { at: -5s, what: kill, which: rqdb-7 }
  - { at: 5, what: kil }
  - { at: 5s, what: loseDisk, which: [rqdb-9, leader] }
  - { at: 5s, what: scale, replicas: 4 }
  - { at: 5s, what: scale, replicas: 50, for: 4s }
  - { at: 6s, what: upgrade, whch: rqdb-0 }
  - { at: 7s, what: kill }
",
    );
    let line = "rqchart simulate rqdb --set auth.existingSecret=users -s mine.yaml";
    assert_snapshot!(workdir.run(line).failure(1), @r#"
    mine.yaml:3:11: error[out-of-range]: steps[0].at: a time can't be negative
     3 |   - { at: -5s, what: kill, which: rqdb-7 }
       |           ^^^
      hint: times are counted from the scenario's beginning, such as 90s
    mine.yaml:4:11: error[wrong-type]: steps[1].at: 5 has no unit
     4 |   - { at: 5, what: kil }
       |           ^
      hint: 5s for seconds
    mine.yaml:4:20: error[invalid-value]: steps[1].what: unknown value "kil"
     4 |   - { at: 5, what: kil }
       |                    ^^^
      hint: did you mean "kill"?
    mine.yaml:5:38: error[dangling-reference]: steps[2].which: there is no pod, StatefulSet, node or zone "rqdb-9"
     5 |   - { at: 5s, what: loseDisk, which: [rqdb-9, leader] }
       |                                      ^
      hint: did you mean "rqdb-2"?
    mine.yaml:7:5: error[contradiction]: steps[4]: it contradicts step 3, which affects the same pods at the same time
     7 |   - { at: 5s, what: scale, replicas: 50, for: 4s }
       |     ^^
    mine.yaml:7:38: error[out-of-range]: steps[4].replicas: at most 9 pods of rqdb are simulated
     7 |   - { at: 5s, what: scale, replicas: 50, for: 4s }
       |                                      ^^
      hint: use a smaller number
    mine.yaml:7:47: error[unused-value]: steps[4].for: scale doesn't last for a time
     7 |   - { at: 5s, what: scale, replicas: 50, for: 4s }
       |                                               ^^
      hint: remove it
    mine.yaml:8:30: error[unknown-key]: steps[5].whch: unknown key
     8 |   - { at: 6s, what: upgrade, whch: rqdb-0 }
       |                              ^^^^
      hint: did you mean "which"?
    mine.yaml:9:5: error[missing-key]: steps[6].which: kill needs the name of a pod
     9 |   - { at: 7s, what: kill }
       |     ^^
      hint: write it like `which: leader`
    "#);
}

#[test]
fn a_scenario_cannot_control_the_terminal() {
    let workdir = Workdir::new();
    workdir.write("mine.yaml", "name: \"a\\e[31m\"\nabout: \"b\\nc\"\nsteps: [{ at: 0s, what: upgrade }]\n");
    assert_snapshot!(workdir.run("rqchart simulate --set auth.existingSecret=users -s mine.yaml").failure(1), @r#"
    mine.yaml:1:7: error[invalid-value]: name: control characters aren't allowed
     1 | name: "a\e[31m"
       |       ^^^^^^^^^
      hint: write it on one line
    mine.yaml:2:8: error[invalid-value]: about: control characters aren't allowed
     2 | about: "b\nc"
       |        ^^^^^^
      hint: write it on one line
    "#);
}

#[test]
fn an_unknown_scenario_is_an_error() {
    assert_snapshot!(Workdir::new().run("rqchart simulate --set auth.existingSecret=users -s disk-los").failure(2), @r#"error: there is no scenario "disk-los"; there are initial, leader-kill, leader-restart, down-long, cut-off, node-lost, zone-lost, follower-kill, frozen, two-down, scale-out-5, scale-out-7, whole-restart, power-cut, rolling-restart, drain, slow-dns, disk-lost, disk-lost-cold, lagging-and-empty, lagging-and-empty-leader, majority-lost, recovery, node-gone"#);
}

#[test]
fn too_many_steps_are_one_finding() {
    let workdir = Workdir::new();
    let steps = "  - { at: 5s, what: upgrade }\n".repeat(20_000);
    workdir.write("mine.yaml", format!("name: mine\nsteps:\n{steps}"));
    let run = workdir.run("rqchart simulate --set auth.existingSecret=users -s mine.yaml");
    assert_snapshot!(run.failure(1), @"
    mine.yaml:3:3: error[out-of-range]: steps: 20000 steps are too many (limit: 1000)
     3 |   - { at: 5s, what: upgrade }
       |   ^
    ");
}

#[test]
fn a_search_shows_the_worst_faults() {
    let workdir = Workdir::new();
    let one = workdir.run("rqchart simulate rqdb --set auth.existingSecret=users --faults 1");
    assert_snapshot!(one.success(), @"
    17 combinations of up to 1 faults
            17  held
    ");
    let two = workdir.run("rqchart simulate rqdb --set replicas=2 --faults 1 -o json");
    let report: Value = serde_json::from_str(two.stdout()).expect("it is JSON");
    assert_eq!((two.code, &report["worst"][0]["verdict"]), (1, &"stuck".into()), "{two}");
    let kind = |found: &Value| (found["scenario"]["steps"][0]["what"].to_string(), found["verdict"].to_string());
    let worst = report["worst"].as_array().expect("a list");
    let kinds: BTreeSet<_> = worst.iter().map(kind).collect();
    assert_eq!(kinds.len(), worst.len(), "one of each kind: {two}");
    let alike: u64 = worst.iter().filter_map(|found| found["alike"].as_u64()).sum();
    let held = report["verdicts"].as_array().expect("a list").iter().find(|counted| counted[0] == "held");
    assert_eq!(held.and_then(|held| held[1].as_u64()).map(|held| held + alike), report["runs"].as_u64(), "{two}");
}

#[test]
fn lint_reports_single_faults_that_harm_the_cluster() {
    let run = Workdir::new()
        .run("rqchart lint rqdb --set auth.existingSecret=users,antiAffinity.host=none,podDisruptionBudget=null");
    assert_snapshot!(run.to_string(), @"
    $ rqchart lint rqdb --set auth.existingSecret=users,antiAffinity.host=none,podDisruptionBudget=null
    ! --set:1:70: warning[single-fault]: podDisruptionBudget: a single fault stops all writes for too long: scenario drain
    !  1 | auth.existingSecret=users,antiAffinity.host=none,podDisruptionBudget=null
    !    |                                                                      ^^^^
    !   hint: play it with these values: rqchart simulate --scenario drain --output timeline
    ");
    assert_snapshot!(Workdir::new().run("rqchart lint rqdb --set auth.existingSecret=users,replicas=2").to_string(), @"
    $ rqchart lint rqdb --set auth.existingSecret=users,replicas=2
    ! --set:1:36: warning[even-voters]: replicas: 2 voters survive the loss of 0, the same as 1
    !  1 | auth.existingSecret=users,replicas=2
    !    |                                    ^
    !   hint: use 1 or 3
    ! --set:1:36: warning[single-fault]: replicas: a single fault leaves the cluster without a leader: scenario disk-lost and 5 others
    !  1 | auth.existingSecret=users,replicas=2
    !    |                                    ^
    !   hint: play it with these values: rqchart simulate --scenario disk-lost --output timeline
    ");
}

#[test]
fn a_picture_is_well_formed_and_shows_one_scenario() {
    let workdir = Workdir::new();
    workdir.write("mine.yaml", "name: <mine> & \"yours\"\nsteps:\n  - { at: 1s, what: kill, which: leader }\n");
    let run = workdir.run("rqchart simulate rqdb --set auth.existingSecret=users -s mine.yaml -o svg");
    let svg = run.success();
    assert!(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"), "{svg}");
    assert!(svg.contains("&lt;mine&gt; &amp; &quot;yours&quot;: held") && !svg.contains("<mine>"), "{svg}");
    assert!(svg.contains("1.0 s rqdb-0: kill") && svg.matches("<text").count() > 8, "{svg}");
    let all = workdir.run("rqchart simulate rqdb --set auth.existingSecret=users -o svg");
    assert_snapshot!(all.failure(2), @"error: a picture shows one scenario: name it with --scenario");
}
