//! Sorts pods into groups with equal content.

use super::Gap;

/// Pods with equal content.
#[derive(Debug, Clone)]
struct Group {
    pods: Vec<String>,
    /// How they differ from each earlier group.
    gaps: Vec<Gap>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Groups(Vec<Group>);

impl Groups {
    /// Returns one pod of each group.
    pub(crate) fn samples(&self) -> Vec<String> {
        self.0.iter().map(|group| group.pods[0].clone()).collect()
    }

    /// `gaps` says how the pod differs from each sample before the first that is equal.
    pub(crate) fn add(&mut self, pod: &str, gaps: Vec<Gap>) {
        match self.0.get_mut(gaps.len()) {
            Some(group) => group.pods.push(pod.to_owned()),
            None => self.0.push(Group { pods: vec![pod.to_owned()], gaps }),
        }
    }

    fn position(&self, pod: &str) -> Option<usize> {
        self.0.iter().position(|group| group.pods.iter().any(|member| member == pod))
    }

    /// Whether a pod was compared.
    pub(crate) fn contains(&self, pod: &str) -> bool {
        self.position(pod).is_some()
    }

    pub(crate) fn are_equal(&self, pod: &str, other: &str) -> bool {
        self.contains(pod) && self.position(pod) == self.position(other)
    }

    /// Whether two pods are equal, apart from values that each node computes for itself.
    pub(crate) fn agree(&self, pod: &str, other: &str) -> bool {
        self.are_equal(pod, other) || self.gap(pod, other).is_some_and(|gap| gap.is_explained)
    }

    /// Returns `None` if the pods are equal, or weren't compared.
    pub(crate) fn gap(&self, pod: &str, other: &str) -> Option<Gap> {
        let (own, other) = (self.position(pod)?, self.position(other)?);
        self.0[own].gaps.get(other).cloned().or_else(|| self.0[other].gaps.get(own).map(Gap::mirrored))
    }
}
