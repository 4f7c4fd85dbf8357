//! Makes one pod the only member, with the data of the survivor.
//!
//! Containers are restarted and no pod is deleted, so this also works with `storage.ephemeral`.

use std::path::Path;
use std::time::Duration;

use rqchart_core::internal::plan::quoted;

use crate::act::backup::{keep, new_part};
use crate::act::save_disks::reachable_disks;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::change::ids::LOG_NOT_CHECKED;
use crate::judge::recovery::ends_in_transaction;
use crate::observe::content::Content;
use crate::observe::folder::Folder;
use crate::observe::observation::{Observation, SeenPod};

const SCRIPT: &str = include_str!("survivor.sh");
const SHORT: Duration = Duration::from_secs(30);
/// In this time, the start script of an empty pod asks all others.
const SURVEY: Duration = Duration::from_secs(3);

impl Release {
    pub(super) async fn survive(&self, survivor: &str, leader: &str, save_as: &Path) -> Result<()> {
        Box::pin(self.check_log(survivor, &save_as.with_extension("committed.sqlite"))).await?;
        // The survivor's log is merged into a snapshot, and the others get that in place of their own rows.
        let before = self.options.retry(|| self.observe_in_detail()).await?;
        self.save_disks(&before, &reachable_disks(&before.seen), save_as).await?;
        Box::pin(self.snapshot_with_foreign_keys(survivor)).await?;
        let broken: Vec<_> = before.seen.pods.iter().filter(|pod| pod.cannot_open_data()).collect();
        for pod in &broken {
            Box::pin(self.set_data_aside(&before, &pod.name)).await?;
        }
        self.note_repair(Some(leader)).await?;
        if survivor != leader {
            self.options.step(&format!("Copying the data of {survivor} to {leader}"));
            self.copy_data(survivor, leader).await?;
        }
        self.options.step(&format!("Restarting {leader} as the only member"));
        let task = if survivor == leader { "lead" } else { "lead-with-copy" };
        self.api.run(self.container_of(leader), SCRIPT, &[task], self.options.timeout).await?;
        let has_leader = || async {
            let seen = self.observe().await?.seen;
            let trouble = seen.pod(leader).map_or("missing", SeenPod::trouble);
            seen.leader().map(drop).ok_or_else(|| Error::failed(format!("{leader} doesn't lead: {trouble}")))
        };
        self.options.retry(has_leader).await?;
        for pod in broken.iter().filter(|pod| pod.claim.is_some()) {
            self.skip_back_off(&before.seen, &pod.name).await?;
        }
        Ok(())
    }

    /// Fails if a log ends inside a transaction, and then saves its committed rows in a file.
    ///
    /// The state of a pod shows only the entries that it has applied. After a restart without a leader, that is none since its snapshot.
    async fn check_log(&self, pod: &str, file: &Path) -> Result<()> {
        let state = self.options.retry(|| async { self.observe().await?.node(pod)?.state().await }).await?;
        if state.applied_index >= state.last_entry.1 {
            return Ok(());
        }
        let (container, limit) = (self.container_of(pod), self.options.timeout);
        match self.options.reconnect(|| self.api.run(container, SCRIPT, &["try"], limit)).await?.trim() {
            "open" => {}
            "no room" => {
                let risk = format!("{pod} has no room to check whether its log ends inside a transaction");
                return self.options.accept_risk(LOG_NOT_CHECKED, &risk);
            }
            _ => return Ok(()),
        }
        let part = new_part(file)?;
        let downloaded = Folder::new(&self.api, pod, container).download_database_in("trial", part.path()).await;
        _ = self.api.run(container, SCRIPT, &["forget-trial"], SHORT).await;
        downloaded?;
        Content::read(part.path(), &format!("the committed rows of {pod}"), self.has_extensions()).await?;
        keep(part, file)?;
        let arguments = format!("--from {} --start-over", quoted(&file.to_string_lossy()));
        Err(ends_in_transaction(pod, &self.commands().rqchart("restore", &arguments)))
    }

    /// Restarts the pods with data that aren't members, so that they join. Their liveness probe would do that a minute later.
    pub(super) async fn restart_outsiders(&self) -> Result<()> {
        if outsiders(&self.observe().await?.seen).is_empty() {
            return Ok(());
        }
        // An empty pod would vote for an outsider, so it waits until that has joined. It must have seen it to know that.
        let is_starting = |pod: &SeenPod| pod.may_vote && pod.node.is_some() && pod.state.is_none();
        let have_started = || async { self.observe().await?.seen.check_joined(is_starting) };
        _ = self.options.retry_for(super::SETTLING, have_started).await; // such a pod may be down for good
        tokio::time::sleep(SURVEY).await;
        for pod in outsiders(&self.observe().await?.seen) {
            self.options.step(&format!("Restarting {}, so that it joins", pod.name));
            // It may be restarting by itself.
            _ = self.api.run(self.container_of(&pod.name), SCRIPT, &["restart"], SHORT).await;
        }
        Ok(())
    }

    async fn copy_data(&self, from: &str, to: &str) -> Result<()> {
        let (from, to) = (self.container_of(from), self.container_of(to));
        let measured = self.api.run(from, SCRIPT, &["measure"], self.options.timeout).await?;
        let arguments: Vec<_> = ["receive"].into_iter().chain(measured.split_whitespace()).collect();
        let (mut writer, mut reader) = tokio::io::duplex(1 << 20);
        let mut nothing = tokio::io::sink();
        let send = self.api.receive(from, SCRIPT, &["send"], &mut writer);
        tokio::try_join!(send, self.api.pipe(to, SCRIPT, &arguments, &mut reader, &mut nothing)).map(drop)
    }
}

fn outsiders(seen: &Observation) -> Vec<&SeenPod> {
    let is_outside = |pod: &&SeenPod| seen.leader().is_some_and(|(_, leader)| leader.member(&pod.name).is_none());
    seen.pods.iter().filter(|pod| pod.has_data()).filter(is_outside).collect()
}
