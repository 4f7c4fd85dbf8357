//! One release of three voters in its own namespace, with its client and its own faults.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::{fmt, fs, process};

use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::http::RQLITE_PORT;
use rqchart_tests::workload::checks::{self, ROLLOUT, SETTLING, eventually, require};
use rqchart_tests::workload::client::Client;
use rqchart_tests::workload::namespace::{Namespace, text};
use rqchart_tests::writer::Writer;

use crate::deck::PodFault;
use crate::log::Log;
use crate::nodes::Victim;
use crate::round::Run;

/// The name of every release.
pub const RELEASE: &str = "incident";
/// The size of each volume.
const MEBIBYTES: u32 = 384;

pub struct Release {
    /// Its number in the run, from 1. It decides the formation and the storage class.
    pub number: usize,
    pub is_ordered: bool,
    pub is_zonal: bool,
    pub namespace: Namespace,
    pub writer: Writer,
}

#[derive(Clone)]
pub struct Pod {
    pub name: String,
    pub node: String,
    pub address: Option<SocketAddr>,
}

impl Pod {
    pub fn is_on<'a>(&self, victims: impl IntoIterator<Item = &'a Victim>) -> bool {
        victims.into_iter().any(|victim| victim.node == self.node)
    }

    pub fn claim(&self) -> String {
        format!("data-{}", self.name)
    }
}

impl Release {
    pub fn install(run: &Run, round: usize, number: usize) -> Outcome<Self> {
        let name = format!("incidents-{}-{round}-{number}", process::id());
        let release = Self {
            number,
            is_ordered: matches!(number % 4, 1 | 3),
            is_zonal: matches!(number % 4, 2 | 3),
            namespace: Namespace::create(name.clone())?,
            writer: Writer::default(),
        };
        let log = Log::create(run, &format!("{round}.{number}-install"))?;
        fs::write(log.folder.join("values.yaml"), &run.values)?;
        let (formation, class) = (release.formation(), if release.is_zonal { "zonal" } else { "standard" });
        let values =
            format!("replicas=3,formation={formation},storage.storageClassName={class},storage.size={MEBIBYTES}Mi");
        let output = log.run(&format!(
            "rqchart apply {RELEASE} -n {name} -f values.yaml --set {values} --yes --allow no-password"
        ))?;
        require(output.code == 0, || format!("{release} wasn't installed:\n{}{}", output.stdout, output.stderr))?;
        eventually(SETTLING, || release.client().create_table(&release.writer))?;
        release.wait_until_whole()?;
        Ok(release)
    }

    fn formation(&self) -> &'static str {
        if self.is_ordered { "ordered" } else { "parallel" }
    }

    pub fn client(&self) -> Client<'_> {
        Client::plain(&self.namespace, format!("{RELEASE}-client"))
    }

    /// Returns the pods, by ordinal.
    pub fn pods(&self) -> Outcome<Vec<Pod>> {
        let pods = checks::nodes(&self.namespace)?.into_iter().map(|pod| Pod {
            name: text(&pod, "/metadata/name").to_owned(),
            node: text(&pod, "/spec/nodeName").to_owned(),
            address: text(&pod, "/status/podIP").parse().ok().map(|address| SocketAddr::new(address, RQLITE_PORT)),
        });
        Ok(pods.collect())
    }

    /// Returns the uids of the claims that aren't being deleted, by name.
    pub fn claims(&self) -> Outcome<BTreeMap<String, String>> {
        let claims = self.namespace.list("persistentvolumeclaims")?;
        let kept = claims.iter().filter(|claim| claim["metadata"]["deletionTimestamp"].is_null());
        Ok(kept.map(|claim| (text(claim, "/metadata/name").into(), text(claim, "/metadata/uid").into())).collect())
    }

    /// Whether a claim asks for another size than at first.
    pub fn has_grown(&self) -> Outcome<bool> {
        let claims = self.namespace.list("persistentvolumeclaims")?;
        Ok(claims.iter().any(|claim| text(claim, "/spec/resources/requests/storage") != format!("{MEBIBYTES}Mi")))
    }

    /// Waits until all pods are Ready and have every acknowledged row.
    pub fn wait_until_whole(&self) -> Outcome {
        eventually(ROLLOUT, || checks::pods_are_ready(&self.namespace))?;
        checks::database_is_whole(&self.client(), &self.writer)
    }

    /// Causes a fault of these pods.
    pub fn strike(&self, fault: PodFault, pods: &[Pod]) -> Outcome {
        let delete = |kind: &str, flag: &str, name: fn(&Pod) -> String| {
            let names: Vec<_> = pods.iter().map(name).collect();
            let arguments: Vec<_> =
                ["delete", kind, flag].into_iter().chain(names.iter().map(String::as_str)).collect();
            self.namespace.kubectl(&arguments).map(drop)
        };
        let delete_claims = || delete("pvc", "--wait=false", Pod::claim);
        let delete_pods = || delete("pod", "--now", |pod| pod.name.clone());
        match fault {
            PodFault::PodDeleted | PodFault::TwoPodsDeleted => delete_pods(),
            PodFault::ClaimDeleted => delete_claims(),
            PodFault::DiskLost | PodFault::TwoDisksLost => delete_claims().and_then(|()| delete_pods()),
            PodFault::DiskFilled => self.fill_disk(&pods[0]),
            PodFault::TooManyRows => self.add_large_rows(),
        }
    }

    fn fill_disk(&self, pod: &Pod) -> Outcome {
        let fill = format!("dd if=/dev/zero of=/rqlite/file/filler bs=1M count={MEBIBYTES}");
        let result = self.namespace.kubectl(&["exec", &pod.name, "-c", "rqlite", "--", "sh", "-c", &fill]);
        let message = result.err().map_or_default(|failure| failure.to_string());
        // The container may end before dd does.
        let is_full = message.contains("No space left") || message.contains("exit code 137");
        require(is_full, || format!("the disk of {} didn't become full: {message}", pod.name))
    }

    /// Writes 150 MB into another table.
    fn add_large_rows(&self) -> Outcome {
        let client = self.client();
        let service = client.service()?;
        client.execute(service, "CREATE TABLE large (content)")?;
        // Writes fail once disks are full.
        let results = (0..30).map(|_| client.execute(service, "INSERT INTO large VALUES (zeroblob(5000000))"));
        require(results.flatten().count() >= 10, || "less than 50 MB were written".to_owned())
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.formation(), if self.is_zonal { "zonal" } else { "local" })
    }
}
