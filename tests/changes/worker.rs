//! Takes pairs of changes from the queue. A worker keeps its release for as long as that returns to its base.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Mutex;
use std::time::Instant;

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::{self, ROLLOUT, SETTLING, eventually};
use rqchart_tests::workload::namespace::Namespace;
use rqchart_tests::workload::program::Program;
use rqchart_tests::writer::Writer;

use crate::attempt::{Attempt, Way};
use crate::generator::Pair;
use crate::rendered::Rendered;
use crate::report::{Ending, Entry, Report};

/// What all workers share.
pub struct Run {
    pub program: Program,
    pub folder: PathBuf,
    pub queue: Mutex<Vec<Pair>>,
    pub report: Report,
    pub way: Way,
}

/// A base that runs in the cluster.
struct Release {
    base_name: &'static str,
    namespace: Namespace,
    writer: Writer,
    /// The pods and claims after the installation.
    installed: BTreeSet<String>,
}

impl Run {
    pub fn work(&self) {
        let mut kept: Option<Release> = None;
        while let Some(pair) = self.next(kept.as_ref().map(|release| release.base_name)) {
            let release = kept.take().filter(|release| release.base_name == pair.base_name);
            match self.there_and_back(&pair, release) {
                Ok(release) => kept = release,
                Err(failure) => self.report.add_error(pair.number, &pair, &failure),
            }
        }
    }

    /// Returns the next pair with this base, or else the next of all.
    fn next(&self, base_name: Option<&str>) -> Option<Pair> {
        let mut queue = self.queue.lock().unwrap();
        let index = queue.iter().position(|pair| Some(pair.base_name) == base_name).unwrap_or_default();
        (!queue.is_empty()).then(|| queue.remove(index))
    }

    /// Makes both changes of a pair. Returns the release if it is as good as new.
    fn there_and_back(&self, pair: &Pair, release: Option<Release>) -> Outcome<Option<Release>> {
        let folder = self.folder.join(pair.number.to_string());
        fs::create_dir_all(&folder)?;
        let release = release.map_or_else(|| self.install(pair, &folder), Ok)?;
        let base = Rendered::new(&self.program, &folder, "base", &pair.base, &release.namespace.name)?;
        let changed = Rendered::new(&self.program, &folder, "changed", &pair.changed, &release.namespace.name)?;
        if pair.base_name == "stopped-update" {
            release.namespace.kubectl(&["set", "image", "statefulset/rqdb", "rqlite=localhost/none"])?;
            release.namespace.kubectl(&[
                "wait",
                "statefulset/rqdb",
                "--for=jsonpath={.status.updatedReplicas}=1",
                "--timeout=2m",
            ])?;
        }
        let there = self.change(&release, pair, pair.number, (&base, &changed))?;
        let kept_its_pods = release.namespace.pods_and_claims()? == release.installed;
        let (last, is_at_base) = match there {
            _ if pair.is_listed => (there, false),
            Ending::Applied | Ending::Finished | Ending::Stopped => {
                let back = self.change(&release, pair, pair.number + 1, (&changed, &base))?;
                (back, matches!(back, Ending::Applied | Ending::Finished))
            }
            _ => (there, matches!(there, Ending::Invalid | Ending::Refused | Ending::Reverted)),
        };
        if [there, last].iter().all(|ending| matches!(ending, Ending::Applied | Ending::Finished)) {
            fs::remove_dir_all(&folder)?;
        }
        Ok((is_at_base && kept_its_pods).then_some(release))
    }

    fn install(&self, pair: &Pair, folder: &Path) -> Outcome<Release> {
        let namespace = Namespace::create(format!("changes-{}-{}", std::process::id(), pair.number))?;
        let base = Rendered::new(&self.program, folder, "base", &pair.base, &namespace.name)?;
        namespace.apply(&base.file)?;
        eventually(ROLLOUT, || checks::pods_are_ready(&namespace))?;
        let (client, writer) = (base.client(&namespace)?, Writer::default());
        eventually(SETTLING, || client.create_table(&writer))?;
        checks::database_is_whole(&client, &writer)?;
        Ok(Release { base_name: pair.base_name, installed: namespace.pods_and_claims()?, namespace, writer })
    }

    fn change(&self, release: &Release, pair: &Pair, number: u32, states: (&Rendered, &Rendered)) -> Outcome<Ending> {
        let folder = self.folder.join(format!("{}/{number}", pair.number));
        fs::create_dir(&folder)?;
        let (namespace, start, rows) = (&release.namespace, Instant::now(), release.writer.acknowledged().len());
        let attempt = Attempt { program: &self.program, namespace, folder: &folder, old: states.0, new: states.1 };
        let (plan, ending, reason) = attempt.run(&release.writer, self.way)?;
        let rows = release.writer.acknowledged().len() - rows;
        self.report.add(&Entry { number, pair, plan: &plan, ending, reason, time: start.elapsed(), rows });
        if ending.is_fault() {
            save_state(&self.program, namespace, &folder)?;
        }
        Ok(ending)
    }
}

/// Writes the objects, events and logs of a namespace into a folder.
pub fn save_state(program: &Program, namespace: &Namespace, folder: &Path) -> Outcome {
    let save = |file, arguments: &str| {
        let command = ["kubectl", "-n", &namespace.name].into_iter().chain(arguments.split(' '));
        program.run(folder, &command.collect::<Vec<_>>(), file).map(drop)
    };
    save("objects.yaml", "get all,persistentvolumeclaims -o yaml")?;
    save("events", "events")?;
    save("logs", "logs -l statefulset.kubernetes.io/pod-name --all-containers --prefix --tail=200 --ignore-errors")
}
