//! `rqchart secrets`, and the texts that name it.

use serde::Deserialize as _;
use serde_json::Value;

use crate::workdir::Workdir;

const COMMAND: &str = "rqchart secrets a -n db --set auth.generate=true,tls.node.generate=true -o -";

fn production() -> Workdir {
    let workdir = Workdir::new();
    workdir.run("rqchart show examples production > values.yaml").success();
    workdir
}

fn read(text: &str) -> Vec<Value> {
    serde_yaml::Deserializer::from_str(text).map(|document| Value::deserialize(document).expect("it is YAML")).collect()
}

#[test]
fn it_writes_the_secrets_that_the_manifests_use_once() {
    let workdir = production();
    let write = "rqchart secrets a -n db -f values.yaml -o secrets.yaml";
    assert_eq!(workdir.run(&format!("{write} && stat -c %a secrets.yaml")).success(), "600\n");
    assert!(workdir.run(write).failure(2).contains("exists already"));
    let manifests = workdir.run("rqchart template a -n db -f values.yaml").stdout().to_owned();
    assert!(!manifests.contains("\nkind: Secret\n"));

    let (first, second) = (read(&workdir.read("secrets.yaml")), read(workdir.run(COMMAND).success()));
    for ((one, other), key) in first.iter().zip(&second).zip(["user.admin.password", "tls.key"]) {
        assert!(manifests.contains(&format!("secretName: {}\n", one["metadata"]["name"].as_str().unwrap())));
        assert_eq!(one["metadata"], other["metadata"]);
        assert!(one["stringData"][key].is_string() && one["stringData"][key] != other["stringData"][key]);
    }
    assert_eq!([first.len(), second.len()], [2, 2]);
    assert_eq!(first[0]["stringData"]["address"], "http://a-client.db.svc:4001");
    assert!(workdir.run("rqchart secrets a -o -").failure(2).contains("set auth.generate"));
}

#[test]
fn the_notes_and_the_plan_name_it() {
    let workdir = production();
    workdir.write("old.yaml", "auth: { openTo: all }");
    for line in [
        "rqchart template a -n db -f values.yaml",
        "rqchart lint a -n db -f values.yaml",
        "rqchart plan old.yaml values.yaml -r a -n db",
        "rqchart export helm a -n db -f values.yaml -d chart 2>/dev/null && cat chart/templates/NOTES.txt",
    ] {
        let run = workdir.run(line);
        assert!(run.to_string().contains(COMMAND), "{run}");
    }
    let unchanged = workdir.run("rqchart plan values.yaml -f values.yaml --set replicas=5 -r a -n db");
    assert!(unchanged.to_string().contains("[scale-out]") && !unchanged.to_string().contains("secrets"), "{unchanged}");
}
