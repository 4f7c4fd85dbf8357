//! Reads the certificates in a pod. A kubelet brings a changed Secret late, and rqlited keeps the CA that it has started with.

use std::collections::BTreeMap;
use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::Value;

use super::x509::Bundle;
use super::{PodTls, Side};
use crate::connect::release::Release;
use crate::connect::sha256::checksum;
use crate::error::Error;
use crate::observe::scheduler::has_lost_its_kubelet;

/// start.sh writes the files in /tmp.
const READ_FILES: &str = r#"for file in /etc/hosts /tmp/started-with /tmp/started-with-*-ca.crt /etc/rqlite-tls/*/tls.crt /etc/rqlite-tls/*/ca.crt; do
  [ ! -f "$file" ] || { printf '\n==> %s\n' "$file" && cat "$file"; }
done"#;
const PATIENCE: Duration = Duration::from_secs(10);

/// What is known about the certificates in a pod.
#[derive(Debug, Clone, Default)]
pub(crate) struct InPod {
    /// The last change of the Secrets, if the pod was created before it.
    pub(crate) changed: Option<Timestamp>,
    /// When its container has started last.
    pub(crate) started: Option<Timestamp>,
    /// Whether its files differ from the Secrets. `None` if they weren't read.
    pub(crate) is_outdated: Option<bool>,
    pub(crate) started_ca: StartedCa,
    /// Its `/etc/hosts`, which has its full name. Empty if that wasn't read.
    pub(crate) hosts: String,
    /// Whether rqlited isn't its process 1.
    pub(crate) shares_processes: bool,
    /// Why its files couldn't be read, although they may differ.
    pub(crate) failure: Option<Error>,
}

/// The CA that a running rqlited trusts.
#[derive(Debug, Clone, Default)]
pub(crate) enum StartedCa {
    /// That of the Secret, as far as is known.
    #[default]
    Same,
    Other(Bundle),
    /// Another one. Older scripts keep only its checksum.
    Unknown,
}

impl Release {
    /// Fills in [`PodTls::in_pod`] for the sides of one pod.
    pub(super) async fn look_into(&self, pod: &Manifest, is_unreachable: bool, uses: &mut [PodTls]) {
        let status = pod.as_pod().container_status(&self.voters().container);
        let time = |value: &Value| value.as_str()?.parse::<Timestamp>().ok();
        let created = time(&pod.metadata()["creationTimestamp"]);
        let started = [("state", "running"), ("state", "terminated"), ("lastState", "terminated")]
            .into_iter()
            .find_map(|(when, state)| time(&status.json()[when][state]["startedAt"]));
        for tls in uses.iter_mut() {
            tls.in_pod = InPod {
                changed: tls.chain.written.max(tls.ca.written).filter(|written| Some(*written) >= created),
                started,
                shares_processes: pod.spec()["shareProcessNamespace"] == true,
                ..InPod::default()
            };
        }
        // A command in a pod is the most expensive request.
        let is_wanted = uses.iter().any(|tls| tls.in_pod.changed.is_some() || !pod.has_condition("Ready"));
        if !is_wanted || !status.is_running() || is_unreachable || has_lost_its_kubelet(pod) {
            return;
        }
        let output = self.api.run(self.container_of(&pod.name), READ_FILES, &[], PATIENCE).await;
        for tls in uses {
            match &output {
                Ok(output) => add_files(tls, output),
                Err(error) => tls.in_pod.failure = tls.in_pod.changed.map(|_| error.clone()),
            }
        }
    }
}

fn add_files(tls: &mut PodTls, output: &str) {
    let files: BTreeMap<_, _> = output.split("\n==> ").filter_map(|part| part.split_once('\n')).collect();
    let bundle = |path: String| files.get(&*path).map(|text| Bundle::parse(text.as_bytes()));
    let side = if tls.side == Side::Client { "client" } else { "node" };
    let [chain, ca] = ["tls.crt", "ca.crt"].map(|name| format!("/etc/rqlite-tls/{side}/{name}"));
    let mut record = files.get("/tmp/started-with").into_iter().flat_map(|text| text.lines());
    let sum = record.find_map(|line| line.strip_suffix(&ca)).map(str::trim);
    let in_pod = &mut tls.in_pod;
    if sum.is_some_and(|sum| sum != checksum(&tls.ca.bytes)) {
        in_pod.started_ca =
            bundle(format!("/tmp/started-with-{side}-ca.crt")).map_or(StartedCa::Unknown, StartedCa::Other);
    }
    in_pod.is_outdated =
        bundle(chain).zip(bundle(ca)).map(|(chain, ca)| chain != tls.chain.bundle || ca != tls.ca.bundle);
    files.get("/etc/hosts").copied().unwrap_or_default().clone_into(&mut in_pod.hosts);
}
