//! Deals the faults of each round from a seed. Each pass through the deck has every card once.

use rqchart_tests::simulated::acts::Random;

use Fate::{Lost, Returns};
use NodeFault::{Crowded, Cut, Deleted, Drained, Off};
use PodFault::{ClaimDeleted, DiskFilled, DiskLost, PodDeleted, TooManyRows, TwoDisksLost, TwoPodsDeleted};

/// A fault that all releases with a pod on the node share.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NodeFault {
    Off,
    /// Its network is unplugged, and its pods go on running.
    Cut,
    Drained,
    /// It is off, and its Node is deleted.
    Deleted,
    /// It gets a second voter.
    Crowded,
}

/// A person's knowledge about a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fate {
    Returns,
    Lost,
}

/// A fault of one release.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PodFault {
    PodDeleted,
    TwoPodsDeleted,
    /// The claim is deleted while its pod runs.
    ClaimDeleted,
    /// The claim and its pod are deleted.
    DiskLost,
    TwoDisksLost,
    /// A file takes all room on one disk.
    DiskFilled,
    /// The database fits on the disks, but its snapshots don't.
    TooManyRows,
}

impl PodFault {
    pub fn fills_disk(self) -> bool {
        matches!(self, DiskFilled | TooManyRows)
    }

    /// Replaces a fault that fills a disk, because a local volume has no size limit.
    pub fn for_local_volumes(self) -> Self {
        match self {
            DiskFilled => ClaimDeleted,
            TooManyRows => TwoDisksLost,
            other => other,
        }
    }
}

/// The faults of a round.
#[derive(Debug, Clone, Copy)]
pub struct Card {
    /// The fault of each node, and the fates that the seed chooses from.
    pub nodes: &'static [(NodeFault, &'static [Fate])],
    /// Whether the node must have pod 0 of an ordered release.
    pub hits_first_pod: bool,
    /// The seed chooses one of these for each release.
    pub pods: &'static [Option<PodFault>],
}

/// Faults for a release that has no pod on the round's nodes.
pub const SPARE: &[PodFault] = &[PodDeleted, TwoPodsDeleted, ClaimDeleted, DiskLost, TwoDisksLost];

const NONE: &[Option<PodFault>] = &[None];
const ANY: &[Option<PodFault>] = &[None, None, Some(PodDeleted), Some(ClaimDeleted), Some(DiskLost)];

pub const DECK: [Card; 13] = [
    Card { nodes: &[(Off, &[Lost])], hits_first_pod: true, pods: NONE },
    Card { nodes: &[(Off, &[Lost, Returns])], hits_first_pod: true, pods: &[Some(PodDeleted)] },
    Card { nodes: &[(Off, &[Lost, Returns])], hits_first_pod: false, pods: &[Some(DiskLost)] },
    Card { nodes: &[(Off, &[Lost]), (Off, &[Lost])], hits_first_pod: false, pods: NONE },
    Card { nodes: &[(Off, &[Lost]), (Off, &[Returns])], hits_first_pod: false, pods: NONE },
    Card { nodes: &[(Cut, &[Lost])], hits_first_pod: false, pods: NONE },
    Card { nodes: &[(Cut, &[Returns])], hits_first_pod: false, pods: ANY },
    Card { nodes: &[(Drained, &[Lost])], hits_first_pod: false, pods: NONE },
    Card { nodes: &[(Drained, &[Returns])], hits_first_pod: false, pods: ANY },
    Card { nodes: &[(Deleted, &[Lost])], hits_first_pod: false, pods: ANY },
    Card { nodes: &[(Crowded, &[Returns])], hits_first_pod: false, pods: NONE },
    Card { nodes: &[], hits_first_pod: false, pods: &[Some(DiskFilled)] },
    Card { nodes: &[], hits_first_pod: false, pods: &[Some(TooManyRows)] },
];

/// Returns the card of a round, and the random numbers for its other choices. The first round is 1.
pub fn deal(seed: u32, round: usize) -> (Card, Random) {
    let random = |stream: usize| Random((u64::from(seed) << 32) + stream as u64);
    let (pass, position) = ((round - 1) / DECK.len(), (round - 1) % DECK.len());
    let (mut deck, mut order) = (DECK, random(2 * pass));
    deck.sort_by_cached_key(|_| order.below(u32::MAX));
    (deck[position], random(2 * round + 1))
}
