//! `apply`, `restore` and `recover`, each with a failure in the middle. The API server is real, and the pods are mocks.

use std::fs;
use std::time::Duration;

use rqchart_tests::api_server::ApiServer;
use rqchart_tests::proxy::Proxy;
use rqchart_tests::skip::or_skip;
use tempfile::TempDir;

const NODE: &str = "{apiVersion: v1, kind: Node, metadata: {name: worker, labels: {kubernetes.io/os: linux}},
    status: {conditions: [{type: Ready, status: 'True'}], allocatable: {cpu: 8, memory: 32Gi, ephemeral-storage: 100Gi, pods: 99}}}";

struct Release {
    proxy: Proxy,
    server: ApiServer,
    folder: TempDir,
}

impl Release {
    fn expect(&self, arguments: &str, code: i32, texts: &[&str]) {
        let mut command = self.server.client(rqchart_tests::programs::rqchart_folder().join("rqchart"));
        command.args(arguments.split(' ')).env("KUBECONFIG", self.proxy.kubeconfig()).current_dir(&self.folder);
        let output = command.output().unwrap();
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        assert!(output.status.code() == Some(code) && texts.iter().all(|it| text.contains(it)), "{arguments}\n{text}");
    }

    /// Writes a SQLite file, and returns its bytes.
    fn database(&self, name: &str, bytes: u32) -> Vec<u8> {
        let path = self.folder.path().join(name);
        let sql = format!("CREATE TABLE t AS SELECT zeroblob({bytes}) AS content");
        rusqlite::Connection::open(&path).unwrap().execute_batch(&sql).unwrap();
        fs::read(path).unwrap()
    }

    fn expect_members(&self, count: usize, database: &[u8]) {
        let pods = self.proxy.pods();
        let with_data: Vec<_> = pods.members.iter().map(|pod| pods.disks[pod] == database).collect();
        assert_eq!((with_data, pods.has_lost_quorum), (vec![true; count], false));
    }
}

/// One test, because an API server takes long to start.
#[test]
fn operations_that_fail_in_the_middle_lose_nothing_and_can_be_finished() {
    let Some(server) = or_skip(ApiServer::start_local()) else { return };
    server.kubectl("create -f -", &format!("---\n{NODE}")).unwrap();
    server.kubectl("taint node worker node.kubernetes.io/not-ready-", "").unwrap();
    server.kubectl("create serviceaccount default", "").unwrap();
    let release = Release { proxy: server.proxy("default"), server, folder: tempfile::tempdir().unwrap() };
    let (old, new) = (release.database("old.sqlite", 1), release.database("new.sqlite", 5 << 20));
    release.proxy.rules().has_mock_pods = true;
    release.proxy.pods().disks.insert("rqdb-0".to_owned(), old.clone());
    release.expect(
        "apply rqdb --yes --set auth.openTo=namespace,resources.limits.memory=128Mi,resources.requests.memory=128Mi",
        0,
        &[],
    );

    // The pods aren't to blame if the API server stalls while they are asked.
    release.proxy.rules().stall = Some(Duration::from_secs(15));
    release.expect("status", 0, &["is healthy"]);

    release.expect(
        "apply rqdb --yes --reuse-values --set image.tag=missing --timeout 30",
        2,
        &["ImagePullBackOff", "is back in its last"],
    );
    release.expect("history -o json", 0, &[r#""status": "reverted""#]);
    release.expect_members(3, &old);

    // With this memory limit, the backup is too large for the Raft log.
    release.proxy.pods().failing = Some("/boot");
    release.expect(
        "restore --from new.sqlite --yes --save-as saved.sqlite",
        2,
        &["Run this again", "The earlier data is in"],
    );
    release.expect_members(1, &old);
    release.proxy.pods().failing = None;
    release.expect("restore --from new.sqlite --yes", 0, &["back to 3"]);
    release.expect_members(3, &new);

    release.proxy.pods().disks.retain(|pod, _| pod == "rqdb-0");
    release.proxy.pods().failing = Some("lead");
    release.expect("recover --yes", 2, &["Saving the data of rqdb-0", "a command in rqdb-0 has failed"]);
    release.proxy.pods().failing = None;
    release.expect("recover --yes", 0, &[]);
    release.expect_members(3, &new);

    release.expect("apply rqdb --yes --reuse-values --set replicas=1", 0, &[]);
    release.expect_members(1, &new);
}
