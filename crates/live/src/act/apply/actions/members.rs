//! Removes members from the Raft cluster.

use crate::act::apply::run::Run;
use crate::error::Result;
use crate::judge::quorum::check_removal;

impl Run<'_> {
    pub(super) async fn remove_members(&self, set: &str, members: &[String]) -> Result<()> {
        for member in members {
            let remove = || async {
                let current = self.observe(set).await?;
                let (leader, state) = current.leader()?;
                if state.member(member).is_some() {
                    check_removal(&current.seen, member)?;
                }
                // Also for one that is gone: that commits an earlier removal.
                leader.remove(member).await
            };
            self.cluster.options.retry(remove).await?;
        }
        Ok(())
    }
}
