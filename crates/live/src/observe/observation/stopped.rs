//! Refuses operations that need pods, if a release is paused or scaled to zero.

use super::{Observation, SeenSet};
use crate::connect::kubernetes::ordinal;
use crate::error::{Error, Result};

impl Observation {
    /// Fails if the voters' StatefulSet asks for no pod. The error says how to start them, and ends any retries.
    pub(crate) fn check_not_stopped(&self) -> Result<()> {
        if self.is_stopped() { Err(self.stopped_error()) } else { Ok(()) }
    }

    pub(crate) fn is_stopped(&self) -> bool {
        self.sets[0].replicas == 0
    }

    pub(crate) fn stopped_error(&self) -> Error {
        let (release, voters) = (&self.commands.release, &self.sets[0]);
        if voters.is_paused {
            let resume = self.commands.rqchart("apply", "--reuse-values --set paused=false");
            Error::refused(format!(
                "{release} is paused. To resume it, set paused to false in its values, or run: {resume}"
            ))
        } else {
            let (set, scale) = (&voters.name, self.scale_up_command(voters));
            Error::refused(format!("{release} is stopped: StatefulSet/{set} has 0 replicas. This starts it: {scale}"))
        }
    }

    /// Returns the command that starts a pod for each disk of a StatefulSet.
    pub(crate) fn scale_up_command(&self, set: &SeenSet) -> String {
        let stopping = self.pods.iter().map(|pod| &pod.name);
        let last = self.kept_claims.iter().chain(stopping).filter_map(|pod| ordinal(&set.name, pod)).max();
        let replicas = last.map_or_else(|| "NUMBER".to_owned(), |last| last.saturating_add(1).to_string());
        self.commands.kubectl(&format!("scale statefulset/{} --replicas={replicas}", set.name))
    }
}

#[cfg(test)]
mod tests {
    use crate::error::ErrorKind;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn a_release_without_replicas_says_how_to_start_it() {
        let mut seen = healthy(3, 0).without_leader();
        assert_eq!(seen.check_not_stopped(), Ok(()));
        (seen.sets[0].replicas, seen.kept_claims) = (0, vec!["a-0".to_owned()]);
        seen.pods.remove(0);
        let error = seen.check_not_stopped().unwrap_err();
        assert!(error.kind() == ErrorKind::Refused && error.to_string().contains("--replicas=3"), "{error}");
        seen.sets[0].is_paused = true;
        let error = seen.check_not_stopped().unwrap_err().to_string();
        assert!(error.contains("is paused") && error.contains("paused=false"), "{error}");
    }
}
