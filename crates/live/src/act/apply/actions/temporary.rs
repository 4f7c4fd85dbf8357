//! Starts the temporary Deployment that serves while another one is replaced.

use std::slice;

use rqchart_core::plan::ObjectRef;

use crate::act::apply::run::Run;
use crate::connect::activity::only_waiting;
use crate::connect::sent_object::for_server;
use crate::error::{Error, Result};

impl Run<'_> {
    pub(super) async fn start_temporary(&mut self, deployment: &ObjectRef, temporary: &ObjectRef) -> Result<()> {
        // A revert can start a copy with the same name as the run before it.
        let copy = self.journal.temporary().into_iter().rfind(|copy| copy.is_named_by(temporary));
        let copy = copy.ok_or_else(|| Error::refused(format!("the revision lacks {temporary}")))?;
        let (guard, sent) = (self.guard_with_neighbours().await?, for_server(&copy));
        let applied = self.cluster.options.retry(|| self.apply_object(&self.cluster.api, &guard, &copy, &sent)).await;
        applied.map_err(|error| error.after(&temporary.to_string()))?;

        let Err(failure) = only_waiting(self.cluster.wait_for_workloads(slice::from_ref(&copy), &self.objects())).await
        else {
            return Ok(());
        };
        if failure.error.is_transport_error() {
            return Err(*failure.error);
        }
        self.unready = vec![deployment.clone()];
        self.delete(slice::from_ref(temporary)).await?;
        Err(failure.error.and(&format!("{temporary} is deleted again, and the old pods of {deployment} go on")))
    }
}
