//! Makes the first pod the only member for a while. rqlited takes a backup of any size only then.
//!
//! The other pods must not run meanwhile: one that joined during the upload would never get the backup.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::internal::views::ObjectExt as _;
use serde_json::json;

use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::observation::{
    Observation, REPLICAS_BEFORE_RESTORE, SCALED_IN_FROM, has_begun_load, replicas_before_restore,
};

impl Release {
    /// Removes all other members, and scales their pods away. The StatefulSets remember their sizes.
    pub(super) async fn leave_one_member(&self) -> Result<()> {
        let first = &format!("{}-0", self.voters().name);
        self.options.step(&format!("Making {first} the only member"));
        // This shows a missing RBAC permission before any member is removed.
        self.patch_set(&self.voters().name, &json!({})).await?;
        let current = self.options.retry(|| async {
            loop {
                let current = self.observe().await?;
                let (leader, _) = current.leader()?;
                let Some(member) = next_removal(&current.seen, first)? else { return Ok(current) };
                leader.remove(&member).await?;
            }
        });
        // A removed pod restarts by itself after half a minute, and joins again. So until here, an interruption does no harm.
        for (index, set) in current.await?.seen.sets.iter().enumerate() {
            let annotations = json!({ SCALED_IN_FROM: set.usual_replicas().to_string() });
            let replicas = u32::from(index == 0);
            let patch = json!({ "metadata": { "annotations": annotations }, "spec": { "replicas": replicas } });
            self.patch_set(&set.name, &patch).await?;
        }
        let is_alone = || async {
            let current = self.observe().await?;
            if current.seen.pods.iter().any(|pod| pod.is_wanted && pod.name != *first) {
                return Err(Error::refused(
                    "somebody has scaled the cluster out again: pause Argo CD or Flux, and try again",
                ));
            }
            let (leader, state) = current.leader()?;
            if let Some(member) = state.members.iter().find(|member| member.id != *first) {
                leader.remove(&member.id).await?;
                return Err(Error::failed(format!("{} has joined again", member.id)));
            }
            let other = current.seen.pods.get(1);
            other.map_or(Ok(()), |pod| Err(Error::failed(format!("{} hasn't stopped", pod.name))))
        };
        self.options.retry(is_alone).await
    }

    /// Records that the data is about to be replaced or deleted. The restore can't be given up afterwards.
    pub(super) async fn record_load(&self, seen: &Observation) -> Result<()> {
        for set in seen.sets.iter().filter(|set| !set.has_begun_load) {
            let annotations =
                json!({ REPLICAS_BEFORE_RESTORE: set.usual_replicas().to_string(), SCALED_IN_FROM: null });
            let patch = json!({ "metadata": { "annotations": annotations } });
            self.options.reconnect(|| self.patch_set(&set.name, &patch)).await?;
        }
        Ok(())
    }

    /// Gives the StatefulSets the sizes that they remember, if any, and removes the annotations of the restore.
    pub(in crate::act) async fn scale_back(&self) -> Result<()> {
        // The voters come last, so that their annotation stays until all is done.
        for set in self.sets.iter().rev() {
            let found = self.options.retry(|| self.api.get::<StatefulSet>(&set.name)).await?;
            let Some(found) = found.filter(|it| has_begun_load(it) || it.annotation(SCALED_IN_FROM).is_some()) else {
                continue;
            };
            let annotations = json!({ REPLICAS_BEFORE_RESTORE: null, SCALED_IN_FROM: null });
            let mut patch = json!({ "metadata": { "annotations": annotations } });
            if let Some(replicas) = replicas_before_restore(&found).filter(|it| *it != found.as_set().replicas()) {
                self.options.step(&format!("Scaling {} back to {replicas}", set.name));
                patch["spec"]["replicas"] = replicas.into();
            }
            self.options.retry(|| self.patch_set(&set.name, &patch)).await?;
        }
        Ok(())
    }
}

/// Returns the member to remove next. Those that are away come first, so the quorum holds, and the leader comes last.
fn next_removal(seen: &Observation, first: &str) -> Result<Option<String>> {
    let (leader, state) = seen.leader().expect("the caller has found one");
    if !seen.is_in_contact(first) || !state.member(first).is_some_and(|member| member.votes) {
        return Err(Error::failed(format!("{first} must be a voter that follows the leader")));
    }
    let others = state.members.iter().filter(|member| member.id != first);
    let next = others.min_by_key(|member| (seen.is_in_contact(&member.id), member.id == leader.name, member.votes));
    Ok(next.map(|it| it.id.clone()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::Phase;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn removals_keep_the_quorum_and_the_first_pod() {
        let next = |seen: &Observation, first| next_removal(seen, first).map_err(|error| error.to_string());
        assert_eq!(next(&healthy(3, 0).with_down(&[2], Phase::Failing, ""), "a-0"), Ok(Some("a-2".to_owned())));
        assert_eq!(next(&healthy(3, 0), "a-1"), Ok(Some("a-2".to_owned())));
        assert_eq!(next(&healthy(2, 0), "a-1"), Ok(Some("a-0".to_owned())));
        assert_eq!(next(&healthy(1, 0), "a-0"), Ok(None));
        assert!(next(&healthy(3, 0).with_down(&[1], Phase::Failing, ""), "a-1").is_err());
    }
}
