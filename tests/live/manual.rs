//! Follows the recipes of the manual, with the commands and values as they are printed.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::credentials::AUTH_SECRET;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::store::S3;

use crate::certificates::while_writing;
use crate::release::Release;
use crate::stores::{serve, upload};

const APPLY: &str = "rqchart apply rqdb -f values.yaml -f page.yaml --yes";

fn write_values(release: &Release, block: &str) -> Outcome {
    Ok(fs::write(release.path("page.yaml"), block)?)
}

/// It uses the namespace `tutorial` and the local port 4001.
pub fn tutorial(release: &Release) -> Outcome {
    let page = include_str!("../../docs/tutorial.md");
    let mut script = "mkdir tutorial; cd tutorial; unset RQLITE_LOGIN\n".to_owned();
    let blocks = page.split("```").skip(1).step_by(2).filter_map(|block| block.split_once('\n'));
    let (shown, blocks): (Vec<_>, Vec<_>) = blocks.partition(|(language, _)| *language == "text");
    for (language, block) in blocks {
        let (start, end) = if language == "yaml" { ("cat >values.yaml <<'END'\n", "END\n") } else { ("", "") };
        script.extend([start, block, end]);
        // A person waits for the line "Forwarding from".
        if block.contains("port-forward") {
            script.push_str("trap 'kill $! || :' EXIT; until curl -s localhost:4001; do kill -0 $!; sleep 1; done\n");
        }
    }
    let output = release.expect(
        &script,
        0,
        &["401 Unauthorized", "and can be restored", "Restored", "is healthy", r#"[["fiona"],["sinead"]]"#],
    );
    release.ok("kubectl delete namespace tutorial --ignore-not-found")?;
    let output = output?;
    assert!(
        output.contains("Before it gets production data:\n  ! No HTTPS") && !output.contains("exit code 0"),
        "{output}"
    );
    assert_eq!(output.matches(r#"[[1,"fiona"]]"#).count(), 1, "{output}");
    // The table of `status` depends on the nodes.
    let is_of_status = |line: &&str| ["POD ", "% of ", " voters: any "].iter().any(|part| line.contains(part));
    for line in shown.iter().flat_map(|(_, block)| block.lines()).filter(|line| !is_of_status(line)) {
        assert!(output.lines().any(|real| is_shown_as(real, line)), "no line is like {line:?}:\n{output}");
    }
    Ok(())
}

/// Whether the manual shows a real line. `…` stands for any text, and digits may differ.
fn is_shown_as(real: &str, shown: &str) -> bool {
    let plain = |text: &str| text.replace(|c: char| c.is_ascii_digit(), "").split_whitespace().collect::<String>();
    let (real, shown) = (plain(real), plain(shown));
    shown.split('…').try_fold(real.as_str(), |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

pub fn rescue_a_single_node(release: &Release) -> Outcome {
    (0..12).try_for_each(|_| release.execute("INSERT INTO t VALUES (NULL, 0)"))?;
    release.ok("rqchart backup -o snapshot.sqlite")?;
    release.ok("kubectl exec rqdb-0 -c rqlite -- sh -c 'rm -r /rqlite/file/data/wsnapshots/*; kill -ABRT 1' || :")?;
    release.wait_for("rqchart status", 1, &["[data-damaged]"])?;
    release.answer_yes(&documented("repairs.md", "### Save an intact database, and load it", "sh")[0])?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1012])
}

pub fn recover_through_git(release: &Release) -> Outcome {
    release.ok("rqchart status --rows")?;
    release.lose_disks(&[0, 1])?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    release.expect("rqchart recover", 2, &["TERM", "LAST INDEX", "rqdb-2 has the newest log"])?;
    write_values(release, &documented("repairs.md", "### Recover through Git", "yaml")[0])?;
    release.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml -f page.yaml | kubectl apply -f -")?;
    release.ok("kubectl delete pod rqdb-2")?;
    release.wait_until_healthy()?;
    release.apply()?;
    release.expect("rqchart status --rows", 0, &["the loss of 1 of 3 voters"])?;
    release.expect_rows(&[1000])
}

/// rclone serves the bucket, so the values also get its address.
pub fn start_from_a_bucket(release: &Release) -> Outcome {
    serve(release, S3)?;
    release.ok("kubectl create secret generic rqdb-s3 --from-literal access-key-id=test-access --from-literal secret-access-key=test-secret
         rqchart backup -o copy.sqlite; gzip copy.sqlite; rqchart delete rqdb --delete-volumes --yes")?;
    upload(release, "copy.sqlite.gz", "rqlite-backups/rqdb/db.sqlite.gz")?;
    write_values(release, &documented("disaster-recovery.md", "## Start from the upload", "yaml")[0])?;
    // A restored cluster doesn't run initSql.
    let more = "--set restore.s3.endpoint=http://store:9000,restore.s3.forcePathStyle=true --set 'initSql.text=CREATE TABLE t (id)'";
    release.ok(&format!("{APPLY} {more}"))?;
    release.expect("kubectl logs rqdb-0", 0, &["node auto-restored successfully"])?;
    release.expect_rows(&[1000])
}

/// Turns on TLS with a CA of one's own, and replaces that CA.
pub fn replace_a_ca(release: &Release) -> Outcome {
    let section = |language| documented("certificates.md", "## With a CA of your own", language).remove(0);
    let issue = section("sh").replace("-n db", "-n $NAMESPACE").replace(".db", &format!(".{}", release.namespace));
    let new_ca = "openssl req -x509 -subj /CN=ca$$ -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout ca.key -out ca.crt";
    release.ok(&format!("{new_ca}\n{issue}"))?;
    write_values(release, &section("yaml"))?;
    release.ok(APPLY)?;

    let steps = documented("certificates.md", "## Replace the CA", "sh");
    let step = |index: usize| release.answer_yes(&steps[index].replace("-n db", "-n $NAMESPACE"));
    release.ok(&new_ca.replace("ca.", "new-ca."))?;
    require(!step(0)?.contains("[ca-replaced]"), || "both CAs are no mistake".to_owned())?;
    let sign = issue.split("kubectl").next().unwrap_or_default();
    release.ok(&sign.replace(" ca.", " new-ca."))?;
    step(1)?;
    let address = "$(kubectl get pod rqdb-$i -o jsonpath={.status.podIP}):4001";
    release.ok(&format!(
        "for i in 0 1 2; do openssl s_client -CAfile new-ca.crt -verify_return_error -connect {address}; done"
    ))?;
    step(2)?;
    release.expect("rqchart status --rows", 0, &["the loss of 1 of 3 voters"])?;
    release.expect("rqchart shell -c 'SELECT count(*) FROM t'", 0, &["1000"]).map(drop)
}

/// With these values, each of the pods' users has work to do.
pub const ALL_POD_USERS: &str = "{membership: {prune: true}, backup: {scheduled: {schedule: '0 0 29 2 *'}}}";

/// Returns the checksums of the passwords of the pods' users.
fn pod_passwords(release: &Release) -> Outcome<Vec<String>> {
    let read =
        |key| release.ok(&format!("kubectl get secret {AUTH_SECRET} -o jsonpath={{.data.{key}-password}} | cksum"));
    ["probe", "member", "backup"].into_iter().map(read).collect()
}

/// The client keeps its password all the time.
pub fn rotate_passwords(release: &Release) -> Outcome {
    release.ok("rqchart apply rqdb -f values.yaml --yes")?;
    release.expect(
        "rqchart users edit --new-password rqchart-probe --yes",
        2,
        &["--set paused=true", "--set paused=false"],
    )?;
    let recipes = documented("users.md", "## Change the passwords of the pods", "sh");
    while_writing(release, || {
        for (recipe, expected) in recipes.iter().zip([[false, true, true], [true; 3]]) {
            let before = pod_passwords(release)?;
            release.answer_yes(recipe)?;
            let changed: Vec<_> = before.iter().zip(pod_passwords(release)?).map(|(old, new)| *old != new).collect();
            require(changed == expected && recipe.lines().count() <= 3, || {
                format!("{recipe} has changed {changed:?}")
            })?;
            release.lose_disks(&[1])?;
            release.wait_for("rqchart status", 0, &["the loss of 1 of 3 voters"])?;
            release.expect("rqchart backup --job", 0, &["can be restored"])?;
        }
        Ok(())
    })?;
    release.expect(
        "kubectl exec deployment/rqdb-prune -- ls /etc/rqlite-auth | xargs echo has",
        0,
        &["has member-password probe-password\n"],
    )?;
    release.expect_rows(&[1000])
}

/// Follows the commands of the refusal.
pub fn rotate_passwords_without_claims(release: &Release) -> Outcome {
    release.ok("rqchart apply rqdb -f values.yaml --yes")?;
    let refusal = release.expect("rqchart users edit --new-password rqchart-member --yes", 2, &["keep a backup"])?;
    let commands: Vec<_> = refusal.lines().map(str::trim).filter(|line| line.starts_with("rqchart ")).collect();
    let before = pod_passwords(release)?;
    release.answer_yes(&commands.join("\n"))?;
    require(pod_passwords(release)?[1] != before[1], || "the password is the same".to_owned())?;
    release.ok("kubectl delete pod rqdb-1")?;
    release.wait_for("rqchart status", 0, &["the loss of 1 of 3 voters"])?;
    release.expect_rows(&[1000])
}
