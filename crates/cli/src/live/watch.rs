//! Accompanies work that changes a release: shows the pods while it takes long, and releases its lock after Ctrl-C.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;
use std::time::Duration;

use rqchart_live::Cluster;
use tokio::time::{Instant, sleep, timeout};

use super::{SHOWN_MEGABYTES, question, until_interrupted};
use crate::failure::Failure;
use crate::report;

const INTERVAL: Duration = Duration::from_secs(2);
/// How long the revert after an interruption may take.
const ENDING: Duration = Duration::from_secs(60);

/// On a terminal, shows the time and the pods while a release is locked.
pub(super) async fn show_pods(cluster: &Cluster, is_wanted: bool) -> ! {
    if !is_wanted || !report::can_redraw() {
        std::future::pending::<()>().await;
    }
    let mut start = Instant::now();
    loop {
        sleep(INTERVAL).await;
        let Some(name) = cluster.locked_releases().pop() else {
            start = Instant::now();
            continue;
        };
        // A step may have deleted the StatefulSet, and the work itself reports failures.
        let states = async { cluster.release(Some(&name)).await?.pod_states().await }.await.unwrap_or_default();
        let is_free = !question::is_asking() && SHOWN_MEGABYTES.load(Ordering::Relaxed) == 0;
        if is_free && !cluster.locked_releases().is_empty() {
            report::show_pods(&lines(start.elapsed().as_secs(), states));
        }
    }
}

/// Returns the time, and a line for each state with its pods.
fn lines(seconds: u64, states: Vec<(String, Option<String>)>) -> Vec<String> {
    let mut pods: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (pod, state) in states {
        pods.entry(state).or_default().push(pod);
    }
    let line = |(state, pods): (Option<String>, Vec<String>)| {
        format!("  {}: {}", pods.join(", "), state.as_deref().unwrap_or("Ready"))
    };
    [format!("  {}:{:02} elapsed", seconds / 60, seconds % 60)].into_iter().chain(pods.into_iter().map(line)).collect()
}

/// Ends work that was interrupted: reverts an application that `--atomic` has waited for, releases its locks, deletes its temporary objects, and adds how to go on.
pub(super) async fn after_interruption(cluster: &Cluster, failure: &Failure) -> Failure {
    let mut lines = vec![failure.to_string()];
    for release in cluster.locked_releases() {
        // A second Ctrl-C ends this, too. The next command goes on from there.
        let ending = until_interrupted(timeout(ENDING, cluster.end_interrupted_wait(&release))).await;
        let application = match ending {
            Ok(Ok(Ok(result))) => result,
            Ok(Ok(Err(error))) => Some(format!("The application may stay as it is: {error}")),
            _ => Some("The application may be half reverted: rqchart rollback goes on".to_owned()),
        };
        let lock = match cluster.unlock(&release).await {
            Ok(()) => "Its lock is released".to_owned(),
            Err(error) => format!("The next run must wait for its lock ({error})"),
        };
        match application {
            Some(application) => lines.extend(application.lines().map(str::to_owned).chain([lock])),
            None => lines.push(format!("{release} may be half changed. {lock}: run the same command again to go on")),
        }
    }
    if let Err(error) = cluster.delete_temporary_objects().await {
        lines.push(format!(
            "A Job that reads the backups may be left ({error}). rqchart delete removes it with the release"
        ));
    }
    Failure::list(&lines)
}

#[cfg(test)]
mod tests {
    #[test]
    fn pods_with_the_same_state_share_a_line() {
        let states = [("a-0", None), ("a-1", Some("Pending")), ("a-2", None)];
        let states = states.map(|(pod, state)| (pod.to_owned(), state.map(str::to_owned)));
        assert_eq!(super::lines(65, states.into()), ["  1:05 elapsed", "  a-0, a-2: Ready", "  a-1: Pending"]);
    }
}
