//! Reaches the backups of `backup.scheduled` through a Job that only waits.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use k8s_openapi::api::batch::v1::Job;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::ownership::OWNER;
use rqchart::internal::views::{ObjectExt as _, PodView, items};
use serde_json::{Value, json};

use super::{Jobs, ScheduledCopy, is_meant, new_job};
use crate::connect::guard::Owned;
use crate::error::{Error, Result};

const COPIES: &str = include_str!("copies.sh");
/// How far the clock of this machine may be behind.
const CLOCK_ERROR: Duration = Duration::from_hours(1);

/// A pod that can reach the backups.
pub(crate) struct Store<'a> {
    jobs: &'a Jobs<'a>,
    pod: String,
    container: String,
}

/// The backups in a store, also those of other releases.
pub(crate) struct Listing {
    /// How the names of the release's own backups begin.
    own: String,
    copies: Vec<ScheduledCopy>,
}

impl Jobs<'_> {
    /// Does some work with a pod like those of a CronJob.
    pub(crate) async fn with_store<'s, T, F: Future<Output = Result<T>>>(
        &'s self,
        cron_job: &Manifest,
        work: impl FnOnce(Store<'s>) -> F,
    ) -> Result<T> {
        let (mut job, container) = helper_job(cron_job, self.options.helper_seconds());
        job["metadata"]["annotations"][OWNER] = json!(self.commands.release); // a twin has the same labels
        let job = Owned::create_temporary(self.api, self.api.all::<Job>(), &job).await?;
        let name = job.object.name.clone();
        self.options.step(&format!("Waiting for the pod of Job/{name}, which reads the backups"));
        let running = self.options.retry(|| async {
            match self.pods_of(&name).await?.pop().filter(|pod| pod.phase() == Some("Running")) {
                Some(pod) => Ok(pod.name),
                None => Err(Error::failed(format!("Job/{name} hasn't started: {}", self.explain(&name).await?))),
            }
        });
        let result = async { work(Store { jobs: self, pod: running.await?, container }).await }.await;
        let deleted = Owned::delete_temporary(self.api, |it| it.uid() == job.object.uid()).await;
        result.and_then(|result| deleted.map(|()| result))
    }

    /// Keeps a CronJob from deleting the backups that have its release's name now.
    pub(crate) async fn protect_backups(&self, cron_job: &Manifest) -> Result<()> {
        let protect = |store| async move {
            let Some(newest) = Store::list(&store).await?.own().pop() else { return Ok(()) };
            store.run(&["keep", &newest.name]).await.map(drop)
        };
        self.with_store(cron_job, protect).await
    }
}

impl Store<'_> {
    async fn run(&self, arguments: &[&str]) -> Result<String> {
        let Jobs { api, options, .. } = self.jobs;
        let attempt = || async {
            let mut output = Vec::new();
            api.receive((&self.pod, &self.container), COPIES, arguments, &mut output).await?;
            Ok(String::from_utf8_lossy(&output).into_owned())
        };
        options.reconnect(attempt).await
    }

    pub(crate) async fn list(&self) -> Result<Listing> {
        let text = self.run(&["list"]).await?;
        let mut lines = text.lines();
        let own = lines.next().unwrap_or_default().to_owned();
        let marked = |mark: &str| text.lines().filter_map(|line| line.strip_prefix(mark)).collect::<BTreeSet<_>>();
        let (held, incomplete) = (marked("held;"), marked("incomplete;"));
        let copy = |line: &str| {
            let (bytes, name) = line.split_once(';')?;
            Some(ScheduledCopy {
                name: name.to_owned(),
                bytes: bytes.trim().parse().ok()?,
                is_held: held.contains(name),
                is_incomplete: incomplete.contains(name),
            })
        };
        let mut copies: Vec<_> = lines.filter_map(copy).collect();
        let count = sort(&mut copies, Timestamp::now());
        for ScheduledCopy { name, .. } in copies[..count].iter().filter(|copy| copy.owner() == own) {
            let warning = format!("{name} has a date in the future, so it counts as the oldest. Check the clocks");
            self.jobs.options.warn(&warning);
        }
        Ok(Listing { own, copies })
    }

    pub(super) async fn let_go(&self, name: &str) -> Result<()> {
        let held: Vec<_> = self.list().await?.own().into_iter().filter(|it| it.is_held).map(|it| it.name).collect();
        if !held.iter().any(|held| held == name) {
            let held = if held.is_empty() { "none".to_owned() } else { held.join(", ") };
            return Err(Error::refused(format!("{name} isn't a held backup of this release. Held backups: {held}")));
        }
        self.run(&["let-go", name]).await.map(drop)
    }

    pub(crate) async fn download(&self, name: &str, path: &Path) -> Result<()> {
        let (Jobs { api, options, .. }, arguments) = (self.jobs, ["read", name]);
        options.step(&format!("Downloading {name}"));
        options.reconnect(|| api.download((&self.pod, &self.container), COPIES, &arguments, path)).await
    }
}

impl Listing {
    /// Returns the release's backups, the oldest first.
    pub(super) fn own(self) -> Vec<ScheduledCopy> {
        self.copies.into_iter().filter(|copy| copy.owner() == self.own).collect()
    }

    /// Returns the other releases that have backups here.
    pub(super) fn other_releases(&self) -> Vec<&str> {
        let owners: BTreeSet<_> = self.copies.iter().map(ScheduledCopy::owner).collect();
        owners.into_iter().filter(|owner| *owner != self.own).collect()
    }

    /// Returns the backup with a name, or all backups of a release, the oldest first. `None` is the release itself. There is at least one.
    pub(crate) fn candidates(&self, wanted: Option<&str>) -> Result<Vec<ScheduledCopy>> {
        let wanted = wanted.unwrap_or(&self.own);
        let is_wanted = |copy: &&ScheduledCopy| is_meant(&copy.name, wanted);
        let found: Vec<_> = self.copies.iter().filter(is_wanted).cloned().collect();
        if !found.is_empty() {
            return Ok(found);
        }
        let mut newest: Vec<_> = self.copies.iter().rev().collect();
        newest.sort_by_key(|copy| copy.owner());
        newest.dedup_by_key(|copy| copy.owner());
        let names: String = newest.iter().map(|copy| format!("\n  {}", copy.name)).collect();
        let others = if names.is_empty() { "It is empty" } else { "These are the newest backups of each release:" };
        Err(Error::refused(format!("the store has no such backup, and none of a release {wanted}. {others}{names}")))
    }
}

/// Sorts backups by age. Those from the future come first, as in the scripts that delete old ones. Returns their number.
fn sort(copies: &mut [ScheduledCopy], now: Timestamp) -> usize {
    let limit = (now + CLOCK_ERROR).strftime("%Y%m%dT%H%M%SZ").to_string();
    copies.sort_by(|one, other| one.time().cmp(other.time()));
    let count = copies.iter().filter(|copy| *copy.time() > *limit).count();
    copies.rotate_right(count);
    count
}

/// Whether a Job comes from [`helper_job`].
pub(crate) fn is_reader(job: &Manifest) -> bool {
    let pod = PodView::template_of(job);
    pod.backups_volume().exists() && pod.containers().all(|container| container.command().next() == Some("sleep"))
}

/// Returns a Job whose only container waits, and its name. It is the one that stores the backups.
fn helper_job(cron_job: &Manifest, seconds: u64) -> (Value, String) {
    let mut job = new_job(cron_job, "read");
    job["metadata"]["labels"] = PodView::template_of(cron_job).labels().clone().into(); // `delete` finds it by them
    let spec = &mut job["spec"];
    (spec["backoffLimit"], spec["ttlSecondsAfterFinished"]) = (json!(0), json!(0));
    spec["activeDeadlineSeconds"] = json!(seconds);
    let pod = &mut spec["template"]["spec"];
    let mut container = pod["containers"][0].take();
    (container["command"], container["args"]) = (json!(["sleep", seconds.to_string()]), Value::Null);
    // A release that isn't installed yet has no certificates, and this pod needs no password.
    let is_needed = |entry: &&Value| !["auth", "client-tls", "node-tls"].iter().any(|name| entry["name"] == *name);
    container["volumeMounts"] = items(&container["volumeMounts"]).filter(is_needed).cloned().collect();
    pod["volumes"] = items(&pod["volumes"]).filter(is_needed).cloned().collect();
    let name = container["name"].as_str().unwrap_or_default().to_owned();
    (pod["containers"], pod["initContainers"]) = (json!([container]), Value::Null);
    pod["terminationGracePeriodSeconds"] = json!(1);
    (job, name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listing(names: &[&str]) -> Listing {
        let copy =
            |name: &&str| ScheduledCopy { name: (*name).to_owned(), bytes: 1, is_held: false, is_incomplete: false };
        let mut copies: Vec<_> = names.iter().map(copy).collect();
        sort(&mut copies, "2026-01-02T00:00:00Z".parse().unwrap());
        Listing { own: "a-b.db".to_owned(), copies }
    }

    #[test]
    fn the_latest_backup_is_neither_from_the_future_nor_of_another_release() {
        let names = [
            "a-b.db-20260102T000500Z.sqlite.gz.bin",
            "a-b.db-20990101T000000Z.sqlite.gz",
            "a-b.db-20260101T000000Z.sqlite.gz",
            "a-b.db-2-20260102T000600Z.sqlite.gz",
        ];
        let choose = |wanted| {
            listing(&names).candidates(wanted).map(|mut copies| copies.pop().unwrap().name).map_err(|it| it.to_string())
        };
        assert_eq!(
            [choose(None), choose(Some(names[1])), choose(Some("a-b.db-2"))],
            [0, 1, 3].map(|at| Ok(names[at].to_owned()))
        );
        assert!(choose(Some("a-b")).unwrap_err().ends_with(&format!("each release:\n  {}\n  {}", names[0], names[3])));
        assert_eq!(listing(&names).own().len(), 3);
        assert_eq!(listing(&names).other_releases(), ["a-b.db-2"]);
    }

    #[test]
    fn a_release_is_found_with_its_namespace_although_names_on_a_volume_have_none() {
        let volume = listing(&["old-20260101T000000Z.sqlite"]);
        let is_found = |wanted| volume.candidates(Some(wanted)).is_ok();
        assert_eq!(
            ["old", "old.db", "other.db", "old.db-20250101T000000Z.sqlite.gz"].map(is_found),
            [true, true, false, false]
        );
    }
}
