//! Scripts that fail for real causes. They are planned from files, which know nothing of the cluster.

use libtest_mimic::Failed;

use crate::Test;
use crate::release::Release;
use crate::script::expect;

const WITH_USERS: &str = "{replicas: 1, auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: b, memberPassword: c}}";
const ALONE: &str = "{replicas: 1, storage: {ephemeral: true}}";
/// The steps for this change take a backup with kubectl, as a precaution.
const LESS_MEMORY: &str = "--set resources.limits.memory=512Mi";
/// kube-proxy ignores a Service with this label.
const WITHOUT_PROXY: &str = "{services: {client: {labels: {service.kubernetes.io/service-proxy-name: other}}}}";

/// The name, the old and the new values, and the test of each fault.
pub(crate) const FAULTS: &[((&str, &str, &str), Test)] = &[
    (("wrong-password", WITH_USERS, WITH_USERS), wrong_password),
    (("rows-after-the-backup", ALONE, ALONE), rows_after_the_backup),
    (("backup-cut-off", "{replicas: 1}", "{replicas: 1}"), backup_cut_off),
    (("claims-cannot-grow", "{}", "{storage: {size: 20Gi}}"), claims_cannot_grow),
    (("misspelt-class", "{}", "{storage: {storageClassName: standrad}}"), misspelt_class),
    (("values-break", "{}", "{formation: parallel}"), values_break),
    (("pod-does-not-start", "{}", "{resources: {requests: {memory: 4Mi}, limits: {memory: 4Mi}}}"), pod_does_not_start),
    (("service-gives-no-answer", "{}", WITHOUT_PROXY), service_gives_no_answer),
];

fn write_script(release: &Release, flags: &str) -> Result<(), Failed> {
    release.write("plan.sh", &release.plan_as(&format!("old.yaml new.yaml {flags}"), "script")?)
}

/// Checks that the cluster has the old manifests, its claims as they were, and its rows.
fn check_unchanged(release: &Release) -> Result<(), Failed> {
    let plan = release.plan_as("--from-cluster old.yaml", "text")?;
    if plan.contains("Nothing is different") { release.check("old.yaml", "10s") } else { Err(plan.into()) }
}

fn wrong_password(release: &Release) -> Result<(), Failed> {
    write_script(release, LESS_MEMORY)?;
    expect(release, "RQLITE_LOGIN=", 2, &["Set RQLITE_LOGIN"])?;
    expect(release, "RQLITE_LOGIN=drill:wrong", 1, &["401", "Nothing was changed"])?;
    release.check_rows("old.yaml")?;
    expect(release, "TIMEOUT=100", 0, &["Done."])?;
    release.check_rows("new.yaml")
}

/// The apply fails, somebody lets a client write, and the script is run again: it must not replace the data by the older backup.
fn rows_after_the_backup(release: &Release) -> Result<(), Failed> {
    write_script(release, "--set revision=a")?;
    let refuse = r#"[ "$1 $2" != 'apply -f' ] && exec kubectl "$@""#;
    expect(release, faulty_kubectl(release, refuse)?, 1, &["The checked backup is", "locked out"])?;
    release.shell(
        r#"kubectl patch service rqdb-client -n $NAMESPACE -p '{"spec": {"selector": {"rqchart/closed": null}}}'"#,
    )?;
    release.write_rows("old.yaml")?;
    expect(release, "", 1, &["clients have written since the backup"])?;
    check_unchanged(release)
}

/// kubectl loses the last byte of the backup, and exits with 0.
fn backup_cut_off(release: &Release) -> Result<(), Failed> {
    write_script(release, LESS_MEMORY)?;
    let cut = r#"case $* in */db/backup*) kubectl "$@" | head -c -1 ;; *) exec kubectl "$@" ;; esac"#;
    expect(release, faulty_kubectl(release, cut)?, 1, &["the backup is cut off", "Nothing was changed"])?;
    check_unchanged(release)
}

/// Returns the variable with which a script runs this line instead of kubectl.
fn faulty_kubectl(release: &Release, line: &str) -> Result<&'static str, Failed> {
    release.write("kubectl", &format!("#!/bin/sh\nPATH=${{PATH#*:}}\n{line}\n"))?;
    release.shell("mkdir faulty && chmod +x kubectl && mv kubectl faulty")?;
    Ok("PATH=$PWD/faulty:$PATH")
}

/// The default class of the cluster must not allow expansion.
fn claims_cannot_grow(release: &Release) -> Result<(), Failed> {
    write_script(release, "")?;
    expect(release, "", 1, &["Enlarge the existing claims", "forbidden"])?;
    check_unchanged(release)
}

fn misspelt_class(release: &Release) -> Result<(), Failed> {
    write_script(release, "")?;
    expect(release, "", 1, &["\"standrad\" not found", "Nothing was changed"])?;
    check_unchanged(release)?;
    // Without that check it costs one disk, and the plan back replaces that one first.
    expect(release, "TIMEOUT=30 FLAGS='--skip 2'", 1, &["rqdb-2 is not Ready"])?;
    go_back(release)
}

fn values_break(release: &Release) -> Result<(), Failed> {
    write_script(release, "")?;
    release.write("new.yaml", "formation: paralel")?;
    expect(release, "", 1, &["paralel", "Nothing was changed"])?;
    check_unchanged(release)
}

fn pod_does_not_start(release: &Release) -> Result<(), Failed> {
    write_script(release, "")?;
    expect(release, "TIMEOUT=30", 1, &["rqdb-2 is not Ready", "The checked backup is"])?;
    release.check_rows("old.yaml")?;
    release.shell("cp plan.sh first.sh")?;
    go_back(release)?;
    // Its progress says that the manifests are applied, which is no longer true.
    release.shell("cp first.sh plan.sh")?;
    expect(release, "", 2, &["Somebody has changed a StatefulSet"]).map(drop)
}

fn service_gives_no_answer(release: &Release) -> Result<(), Failed> {
    write_script(release, "")?;
    expect(release, "TIMEOUT=100", 1, &["rqdb-client gives no answer"])?;
    release.write("plan.sh", &release.plan_as("--from-cluster old.yaml", "script")?)?;
    expect(release, "TIMEOUT=100", 0, &["Check that Service/rqdb-client answers", "Done."])?;
    check_unchanged(release)
}

/// Follows the plan from the broken cluster to the old values.
fn go_back(release: &Release) -> Result<(), Failed> {
    release.write("plan.sh", &release.plan_as("--from-cluster old.yaml", "script")?)?;
    expect(release, "", 0, &["Done."])?;
    check_unchanged(release)
}
