//! Why the API server has refused a request.
//!
//! Kubernetes gives most causes the same code and reason, so only its message tells them apart. No other module reads that message.
//! It also has the names of objects, so each text that is looked for has a character that no name has.

use kube::core::Status;

use crate::error::Error;

/// A cause of a refusal. Several can fit one answer.
#[derive(Clone, Copy)]
pub(crate) enum Refusal<'a> {
    /// No RBAC rule allows the request. Admission controllers answer with the same code.
    MissingPermission,
    /// The object's name, address or port is in use. The server finds that only in a valid object.
    Taken,
    /// The namespace or the kind of a new object doesn't exist.
    NoPlace,
    /// The ServiceAccount of a pod doesn't exist yet.
    MissingAccount,
    /// A Role or a binding would grant permissions that the user lacks.
    Escalation,
    /// Any quota is used up.
    Quota,
    /// The quota with this name is used up, and not its limit for one StorageClass.
    GeneralQuota(&'a str),
    /// The status of a quota, a ServiceAccount, a PriorityClass or a RuntimeClass doesn't exist yet.
    MissingObject,
    /// A quota demands requests or limits.
    MissingResources,
    /// No security context constraint of OpenShift admits the pod.
    SecurityContext,
    /// An applied object has unknown fields, or wrong types.
    InvalidApply,
    /// A webhook has refused or failed.
    Webhook,
    /// The server can't reach a kubelet.
    NoKubelet,
}

impl Refusal<'_> {
    /// Returns whether it fits an answer of the server.
    pub(crate) fn fits(self, status: &Status) -> bool {
        let says = |text: &str| status.message.contains(text);
        match self {
            Self::MissingPermission => says("\" cannot "),
            Self::Taken => status.reason == "AlreadyExists" || says("is already allocated"),
            Self::NoPlace => status.code == 404,
            Self::MissingAccount => says("looking up service account"),
            Self::Escalation => says("attempting to grant RBAC permissions"),
            Self::Quota => says("exceeded quota"),
            Self::GeneralQuota(name) => says(&format!("exceeded quota: {name},")) && !says(".storageclass."),
            Self::MissingObject => [
                "status unknown for quota",
                "looking up service account",
                "no PriorityClass",
                "pod rejected: RuntimeClass",
            ]
            .into_iter()
            .any(says),
            Self::MissingResources => says("must specify"),
            Self::SecurityContext => says("security context constraint"),
            Self::InvalidApply => says("typed patch object"),
            Self::Webhook => says("admission webhook") || says("calling webhook"),
            Self::NoKubelet => says("error dialing") || says("dial tcp"),
        }
    }

    /// Returns whether it has caused an error of this crate.
    pub(crate) fn has_caused(self, error: &Error) -> bool {
        let cause = error.causes().next().and_then(|cause| cause.downcast_ref::<kube::Error>());
        matches!(cause, Some(kube::Error::Api(status)) if self.fits(status))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_answer_of_the_server_counts() {
        let error = |reason: &str| {
            let status = Status { reason: reason.to_owned(), ..Status::default() };
            Error::refused("already: exceeded quota").with_source(kube::Error::Api(status.boxed())).after("a")
        };
        assert!(Refusal::Taken.has_caused(&error("AlreadyExists")));
        assert!(!Refusal::Taken.has_caused(&error("Invalid")) && !Refusal::Quota.has_caused(&error("Invalid")));
    }
}
