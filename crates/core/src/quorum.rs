//! How many voters a Raft cluster needs, and how many it can lose.

/// Returns how many voters must agree on a write.
///
/// ```
/// # use rqchart_core::internal::quorum::majority;
/// assert_eq!(majority(3), 2);
/// assert_eq!(majority(4), 3);
/// ```
#[doc(alias = "quorum")]
pub const fn majority(voters: u32) -> u32 {
    voters / 2 + 1
}

/// Returns how many voters may fail while the cluster still accepts writes.
///
/// Four voters tolerate no more failures than three. Non-voters don't count.
///
/// ```
/// # use rqchart_core::internal::quorum::tolerated_losses;
/// assert_eq!(tolerated_losses(3), 1);
/// assert_eq!(tolerated_losses(4), 1);
/// assert_eq!(tolerated_losses(1), 0);
/// ```
pub const fn tolerated_losses(voters: u32) -> u32 {
    voters.saturating_sub(1) / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn majorities_overlap_and_remain_after_the_tolerated_losses() {
        for voters in 1..=1000 {
            assert!(2 * majority(voters) > voters && majority(voters) <= voters, "{voters}");
            assert_eq!(voters - tolerated_losses(voters), majority(voters));
            assert_eq!(tolerated_losses(2 * voters), tolerated_losses(2 * voters - 1), "an even number gains nothing");
        }
    }
}
