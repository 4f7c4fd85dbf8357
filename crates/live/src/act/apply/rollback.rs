//! Finds the revision that a rollback returns to.

use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::judge::change::Desired;
use crate::observe::revision::{Revision, last_success, rollback_target};

impl Cluster {
    /// Returns the state of an earlier revision, for a rollback. Without a number, that is the last success before the newest one,
    /// or the target of a rollback that hasn't succeeded yet.
    ///
    /// # Errors
    /// If there is no such revision, or it was copied from another namespace.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(cluster: rqchart_live::Cluster) -> Result<(), rqchart_live::Error> {
    /// let earlier = cluster.earlier_state("rqdb", None).await?;
    /// cluster.deploy(&earlier, &rqchart_live::ApplyOptions::default()).await?;
    /// # Ok(())
    /// # }
    /// ```
    pub async fn earlier_state(&self, release: &str, number: Option<u32>) -> Result<Desired> {
        let history = self.own_history(release).await?;
        let Some(revision) = choose(&history, number) else {
            let wanted =
                number.map_or_else(|| "earlier revision that has succeeded".to_owned(), |it| format!("revision {it}"));
            let list = self.commands(release).rqchart("history", "");
            return Err(Error::refused(format!("{release} has no {wanted}. This lists them: {list}")));
        };
        if let Some(origin) = &revision.copied_from {
            let (number, commands) = (revision.number, self.commands(release));
            let (get, apply) = (
                commands.rqchart("get values", &format!("--revision {number}")),
                commands.rqchart(
                    "apply",
                    if revision.chart.is_some() { "-f old.yaml --chart CHART" } else { "-f old.yaml" },
                ),
            );
            return Err(Error::refused(format!(
                "revision {number} was copied from the namespace {origin}, and its manifests are for that one. \
                 This applies its values here: {get} >old.yaml && {apply}"
            )));
        }
        Ok(Desired::for_rollback(release, revision))
    }
}

fn choose(history: &[Revision], number: Option<u32>) -> Option<&Revision> {
    let (_, earlier) = history.split_last()?;
    match number.or_else(|| rollback_target(history)) {
        Some(number) => history.iter().find(|revision| revision.number == number),
        None => last_success(earlier),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::revision::RevisionStatus::{Failed, Succeeded, Unfinished};
    use crate::observe::revision::{Journal, examples};

    #[test]
    fn a_rollback_never_chooses_a_failure_by_itself() {
        let chosen = |history: &[Revision], number| choose(history, number).map(|revision| revision.number);
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), None), Some(1));
        assert_eq!(chosen(&examples(&[Succeeded, Succeeded, Failed]), None), Some(2));
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), Some(2)), Some(2));
        assert_eq!([None, Some(2)].map(|number| chosen(&examples(&[Succeeded]), number)), [None, None]);
        let mut history = examples(&[Succeeded, Succeeded, Unfinished]);
        history[2].journal = Some(Journal { rollback_to: Some(1), ..Journal::default() });
        assert_eq!(chosen(&history, None), Some(1));
    }
}
