//! Changes of a release that has only its disks: during a pause, and after `rqchart delete`.

use rqchart_tests::drill::Outcome;

use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f values.yaml --yes --timeout 4m";
const UNCHANGED: &str = "Nothing was changed";

/// The release has one voter, and `whenDeleted: Delete`.
pub fn changes_during_a_pause(release: &Release) -> Outcome {
    let paused = format!("{APPLY} --set paused=true");
    release.ok(&paused)?;
    for (setting, id) in [
        ("storage.retention.whenDeleted=Retain", "needs-running-pods"),
        ("storage.ephemeral=true", "needs-running-pods"),
        ("services.headless.name=other", "addresses-change"),
        ("image.tag=10.2.6", "--allow no-backup"),
    ] {
        release.expect(&format!("{paused} --set {setting}"), 1, &[id, "resume first", UNCHANGED])?;
    }
    // The StatefulSet is replaced, although it owns the only claim.
    release.ok(&format!("{paused} --set formation=parallel,labels.a=b"))?;
    release.ok(&format!("{APPLY} --set replicas=3"))?;
    release.expect_rows(&[1000])?;

    // Kubernetes changes the owners of claims before it stops their pods.
    release.ok(&format!("{paused} --set replicas=3,storage.retention.whenDeleted=Retain"))?;
    release.ok("kubectl delete statefulset rqdb --cascade=foreground")?;
    release.expect(&format!("{APPLY} --set replicas=3"), 0, &["unknown-claims"])?;
    release.expect_rows(&[1000])
}

pub fn install_after_a_deletion(release: &Release) -> Outcome {
    release.ok("rqchart delete rqdb --yes")?;
    for (setting, id) in [
        ("replicas=1", "scale-in-loses-quorum"),
        ("services.headless.name=other", "addresses-change"),
        ("storage.ephemeral=true", "data-lost"),
        ("rqlite.foreignKeys=true", "rows-diverge"),
    ] {
        release.expect(&format!("{APPLY} --set {setting}"), 1, &[id, "as it was (3 replicas", UNCHANGED])?;
        let plan = format!("rqchart plan --from-cluster values.yaml -r rqdb -n $NAMESPACE --set {setting}");
        release.expect(&plan, 4, &[id])?;
    }
    release.expect(&format!("{APPLY} --set replicas=2"), 0, &["claims-reused"])?;
    release.expect_rows(&[1000])?;
    release.expect("kubectl get pvc -o yaml | grep rqchart/deleted-release", 1, &[]).map(drop)
}

pub fn install_on_claims_without_a_note(release: &Release) -> Outcome {
    release.ok("kubectl delete statefulset rqdb --cascade=foreground")?;
    for (setting, advice) in [("replicas=1", "with 3 replicas"), ("services.headless.name=other", "headless Service")] {
        release.expect(&format!("{APPLY} --set {setting}"), 2, &["unknown-claims", "can't elect a leader", advice])?;
        release.ok("rqchart delete rqdb --yes")?;
    }
    release.ok(APPLY)?;
    release.expect_rows(&[1000])
}
