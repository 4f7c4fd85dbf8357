//! Makes mistakes with certificates while a client writes, and follows the first advice of `status`.

use std::fs;
use std::time::Duration;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::credentials::Credentials;
use rqchart_tests::workload::checks::{database_is_whole, eventually, require};
use rqchart_tests::workload::client::write_during;
use rqchart_tests::workload::namespace::certificate;
use rqchart_tests::writer::Writer;
use serde_json::{Value, json};

use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f values.yaml --yes";
const RESTART: &str = "rqchart apply rqdb --reuse-values --set revision=again";
/// A crash-looping container waits up to five minutes.
const LIMIT: Duration = Duration::from_mins(8);

/// Does some work while a client writes, and then checks that each node has each acknowledged row.
pub fn while_writing(release: &Release, work: impl FnOnce() -> Outcome) -> Outcome {
    let (mut client, writer) = (release.client()?, Writer::default());
    (client.table, client.timeout) = ("written".to_owned(), Duration::from_secs(5));
    eventually(LIMIT, || client.create_table(&writer))?;
    write_during(&writer, &[&client], work)?;
    require(writer.acknowledged().len() > 1, || "no row was written meanwhile".to_owned())?;
    database_is_whole(&client, &writer)
}

/// Returns the advice for the first problem, which must be an error with this id and text.
fn first_error(release: &Release, id: &str, part: &str) -> Outcome<String> {
    let status = release.status()?;
    let first = status.first(part)?;
    let is_expected = first.id == id && first.is_error && !status.is_healthy && status.may_fail != Some(1);
    require(is_expected, || format!("{id} isn't first: {status:#?}")).map(|()| first.next.clone())
}

/// Waits until all pods work and have the Secret. `status` must run all the time.
fn wait_until_settled(release: &Release) -> Outcome {
    eventually(LIMIT, || {
        let (code, screen) = release.run("rqchart status");
        let blames_quorum = screen.contains("error[certificate-pending]") && screen.contains("[quorum-lost]");
        // Only certificates for clients make running pods look silent. Without them, the quorum is really lost while all pods restart.
        if code == 2 || blames_quorum && release.is_secured() {
            return Ok(require(false, || screen));
        }
        require(code == 0 && !screen.contains("[certificate-") && !screen.contains("[ca-"), || screen).map(Ok)
    })?
}

/// Checks the first error, and runs its command with a good certificate in the files that it names.
fn replace_as_advised(release: &Release, id: &str, part: &str) -> Outcome {
    let advice = first_error(release, id, part)?;
    let good = release.namespace.credentials.issue(&certificate("tls"), false)?;
    for key in ["tls.crt", "tls.key"] {
        fs::write(release.path(key), good["stringData"][key].as_str().unwrap_or_default())?;
    }
    release.follow(line_after(&advice, "and run: ")?).map(drop)
}

/// Issues a certificate of the release's CA with one other field.
fn issue_with(release: &Release, field: &str, value: Value) -> Outcome {
    let mut wanted = certificate("tls");
    wanted["spec"][field] = value;
    release.namespace.send("replace", &[release.namespace.credentials.issue(&wanted, false)?])
}

/// Both mistakes stay until they have stopped all pods.
pub fn wrong_name_and_expiry(release: &Release) -> Outcome {
    let name = format!("lacks the name *.rqdb-headless.{}.svc.cluster.local", release.namespace);
    release.ok(APPLY)?;
    release.expect(
        "rqchart apply third -f values.yaml --yes",
        1,
        &["[certificate-invalid]", "*.third-headless.", "Nothing was changed"],
    )?;
    while_writing(release, || {
        issue_with(release, "dnsNames", json!(["*.rqdb-headless.elsewhere.svc.cluster.local", "rqdb-client"]))?;
        first_error(release, "certificate-invalid", &name)?;
        release.expect(&format!("{RESTART} --yes"), 1, &["[certificate-invalid]", &name])?;
        release.ok("kubectl wait pod/rqdb-0 pod/rqdb-1 pod/rqdb-2 --for=condition=Ready=false --timeout=5m")?;
        replace_as_advised(release, "certificate-invalid", &name)?;
        wait_until_settled(release)?;

        release.issue_certificate(true)?;
        release.expect(&format!("{RESTART} --yes"), 1, &["[certificate-invalid]", "expired on 2020-01-02"])?;
        release.wait_for("rqchart status", 1, &["no pod answers"])?;
        replace_as_advised(release, "certificate-expired", "expired on 2020-01-02")?;
        wait_until_settled(release)
    })?;
    release.expect_rows(&[1000])
}

/// The preflight checks only warn of these.
pub fn lesser_flaws(release: &Release) -> Outcome {
    let warn_and_repair = |part: &str| {
        let output = release.run(&format!("{RESTART} --dry-run")).1;
        require(output.contains(part) && !output.contains("[certificate-invalid]"), || output.clone())?;
        replace_as_advised(release, "certificate-invalid", part)?;
        wait_until_settled(release)
    };
    release.ok(APPLY)?;
    while_writing(release, || {
        issue_with(release, "usages", json!(["server auth"]))?;
        release.expect(&format!("{RESTART} --dry-run"), 1, &["[certificate-invalid]"])?;
        replace_as_advised(release, "certificate-invalid", "lacks the usage clientAuth")?;
        wait_until_settled(release)?;
        issue_with(release, "dnsNames", json!(["*.rqdb-headless.default.svc.example.org", "rqdb-client"]))?;
        warn_and_repair("svc.cluster.local, by which the pods call each other")?;
        let mut foreign = Credentials::make(&release.namespace.name)?.issue(&certificate("tls"), false)?;
        foreign["stringData"]["ca.crt"] = release.namespace.credentials.identity().authority.clone().into();
        release.namespace.send("replace", &[foreign])?;
        warn_and_repair("isn't signed by a CA in ca.crt")
    })
}

/// Replaces the CA and the certificate at once, and then again by the CA that the client trusts.
pub fn replaced_ca(release: &Release) -> Outcome {
    let own = &release.namespace.credentials;
    if release.is_secured() {
        release.ok(APPLY)?;
    } else {
        release.namespace.send("create", &[own.issue(&certificate("tls"), false)?])?;
        release.ok(&format!("rqchart delete rqdb --delete-volumes --yes; {APPLY} --set tls.node.secretName=tls"))?;
    }
    let other = Credentials::make(&release.namespace.name)?;
    let replace = |credentials: &Credentials| {
        release.namespace.send("replace", &[credentials.issue(&certificate("tls"), false)?])?;
        first_error(release, "ca-replaced", "refuse new connections: rqdb-0, rqdb-1, rqdb-2")?;
        release.expect(&format!("{RESTART} --yes"), 1, &["must restart together", "Nothing was changed"])?;
        // With ephemeral storage, the advice is to wait for the kubelets first.
        let command = eventually(LIMIT, || {
            let next = first_error(release, "ca-replaced", "")?;
            require(!next.contains("wait a minute"), || next.clone()).map(|()| next)
        })?;
        release.follow(&command)?;
        wait_until_settled(release)
    };
    while_writing(release, || {
        replace(&other)?;
        if release.is_secured() {
            return replace(own);
        }
        // Only a new connection shows that the pods trust each other.
        release.ok("kubectl delete pod rqdb-2")?;
        wait_until_settled(release)
    })
}
