//! A script of `rqchart plan` belongs to the StatefulSets that it was planned for.

use serde_json::{Value, json};

use crate::plan::with_kubectl;
use crate::workdir::Workdir;

/// The file `state` has the UID and the generation of the StatefulSet. Each apply is noted in `applied`.
const KUBECTL: &str = r#"case "$*" in
  *'{.metadata.uid}'*) cat state ;;
  get*statefulsets*) cat list.json ;;
  *--dry-run*) [ ! -e meanwhile ] || cp meanwhile state ;;
  apply*) echo "own 8" >state; echo >>applied; [ ! -e fails ] ;;
esac"#;

/// Writes `plan.sh`, and returns the command that runs it. `live` has the values of the release that exists.
fn plan(workdir: &Workdir, live: Option<&str>, sides: &str) -> String {
    let mut list = json!({ "apiVersion": "v1", "kind": "List", "items": [] });
    if let Some(values) = live {
        let rendered = workdir.run(&format!("rqchart template rqdb -n db -o json {values}"));
        list = rendered.success().parse::<Value>().expect("the program prints a list");
        for object in list["items"].as_array_mut().expect("the program prints a list") {
            (object["metadata"]["uid"], object["metadata"]["generation"]) = ("own".into(), 7.into());
        }
    }
    workdir.write("list.json", list.to_string());
    let path = with_kubectl(workdir, KUBECTL);
    let script = workdir.run(&format!("{path}rqchart plan {sides} -r rqdb -n db -o script --fail-on never"));
    workdir.write("plan.sh", script.stdout());
    workdir.write("applied", "");
    format!("{path}sh plan.sh --yes")
}

fn assert_stops(workdir: &Workdir, command: &str, difference: &str) {
    let run = workdir.run(command);
    let message = format!("the StatefulSet rqdb in db {difference}");
    assert!(run.code == 2 && run.to_string().contains(&message) && workdir.read("applied").is_empty(), "{run}");
}

fn assert_done(workdir: &Workdir, command: &str) {
    let run = workdir.run(command);
    assert!(run.code == 0 && !workdir.read("applied").is_empty(), "{run}");
}

#[test]
fn a_first_install_stops_at_a_release_that_exists() {
    let workdir = Workdir::with_values("replicas: 1\n");
    let command = plan(&workdir, None, "--from-cluster values.yaml");
    workdir.write("state", "other 1\n");
    assert_stops(&workdir, &command, "exists");
    workdir.write("state", "");
    assert_done(&workdir, &command);
}

#[test]
fn a_change_stops_at_another_stateful_set() {
    for sides in ["--from-cluster values.yaml", "list.json values.yaml"] {
        let workdir = Workdir::with_values("revision: a\n");
        let command = plan(&workdir, Some(""), sides);
        for (state, difference) in [("", "doesn't exist"), ("other 7\n", "is another one"), ("own 9\n", "has changed")]
        {
            workdir.write("state", state);
            assert_stops(&workdir, &command, difference);
        }
        // Somebody changes it while the first steps run.
        workdir.write("state", "own 7\n");
        workdir.write("meanwhile", "own 9\n");
        assert_stops(&workdir, &command, "has changed");
    }
}

#[test]
fn a_second_run_goes_on_after_the_changes_of_the_first() {
    let workdir = Workdir::with_values("revision: a\n");
    let command = plan(&workdir, Some(""), "--from-cluster values.yaml");
    workdir.write("state", "own 7\n");
    workdir.write("fails", "");
    assert_eq!((workdir.run(&command).code, workdir.read("state").as_str()), (1, "own 8\n"));
    assert_done(&workdir, &format!("rm fails; : >applied; {command}"));
    assert!(workdir.run(&command).to_string().contains("has finished before"));
}

#[test]
fn an_autoscaler_may_change_its_stateful_set() {
    let values = "--set readers.autoscaling.maxReplicas=4,readers.autoscaling.targetCPUUtilizationPercentage=80";
    let workdir = Workdir::with_values("revision: a\n");
    plan(&workdir, Some(values), &format!("--from-cluster values.yaml {values}"));
    let script = workdir.read("plan.sh");
    assert!(script.contains("expect_set db rqdb own 7\n") && script.contains("db rqdb-readers own ''\n"), "{script}");
}

#[test]
fn a_script_from_values_runs_in_any_cluster() {
    let workdir = Workdir::with_values("{}\n");
    let command = plan(&workdir, None, "values.yaml values.yaml --set revision=a");
    workdir.write("state", "other 1\n");
    assert_done(&workdir, &command);
}

#[test]
fn only_a_plan_for_people_takes_a_precaution_with_rqchart() {
    let workdir = Workdir::with_values("{}");
    for (format, is_for_people) in [("text", true), ("markdown", true), ("script", false), ("json", false)] {
        let change = "values.yaml values.yaml --set priorityClassName=a -r rqdb -n db --context prod";
        let run = workdir.run(&format!("rqchart plan {change} -o {format}"));
        let commands = ["rqchart backup rqdb -n db -o rqdb.sqlite --context prod", "/db/backup"];
        assert_eq!(commands.map(|it| run.stdout().contains(it)), [is_for_people, !is_for_people], "{run}");
    }
}
