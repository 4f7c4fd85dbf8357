//! Links that leave out some values.

use rqchart::internal::link::{Sharing, Target};
use serde_json::{Value, json};

use crate::workdir::Workdir;

fn link(values: &Value, chosen: &[String]) -> String {
    let sharing = Sharing { chosen, ..Sharing::default() };
    sharing.share(&Target::default(), values).expect("the values fit a link").0.link
}

#[test]
fn commands_that_change_a_cluster_need_the_omitted_values() {
    let workdir = Workdir::new();
    workdir.write("old.yaml", "replicas: 3\n");
    workdir.write("env.yaml", "extraEnv: [{name: TZ, value: UTC}]\n");
    let values = json!({ "extraEnv": [{ "name": "TZ", "value": "UTC" }], "podAnnotations": { "note": "a" } });
    let link = link(&values, &[]);
    let missing = "[left-out]: the link leaves out some values; these are missing: extraEnv, podAnnotations.note\n";
    for command in ["apply", "install", "upgrade", "plan old.yaml"] {
        let run = workdir.run(&format!("rqchart {command} --from-link {link}"));
        assert!(run.failure(1).contains(&format!("error{missing}")), "{run}");
    }
    let run = workdir.run(&format!("rqchart template --from-link {link}"));
    assert!(run.code == 0 && run.to_string().contains(&format!("warning{missing}")), "{run}");
    let run = workdir.run(&format!("rqchart apply --from-link {link} -f env.yaml"));
    assert!(run.failure(1).contains("these are missing: podAnnotations.note\n"), "{run}");
    for flags in ["-f env.yaml --set podAnnotations.note=a", "--allow left-out"] {
        let run = workdir.run(&format!("rqchart plan old.yaml --from-link {link} {flags}"));
        assert!(run.code != 1 && !run.to_string().contains("[left-out]"), "{run}");
    }
}

#[test]
fn an_entry_that_has_moved_up_is_not_the_omitted_one() {
    let link = link(&json!({ "extraArgs": ["-a-password=b", "-fk"] }), &["/extraArgs".to_owned()]);
    let lint = |flags: &str| Workdir::new().run(&format!("rqchart lint --from-link {link} {flags}")).to_string();
    for flags in ["", "--set 'extraArgs[0]=-fk'"] {
        assert!(lint(flags).contains("these are missing: extraArgs (the whole list)\n"), "{flags}");
    }
    assert!(!lint("--set 'extraArgs={-fk}'").contains("left-out"));
}
