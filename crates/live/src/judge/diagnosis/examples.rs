//! Clusters with damaged copies, for tests. A letter stands for each pod, and the first one that runs leads.
//!
//! | letter | pod |
//! | --- | --- |
//! | `I` | intact |
//! | `O` | intact, with other values |
//! | `E` | intact, and empty |
//! | `S` | like `I`, but its stored snapshot is damaged |
//! | `D` | damaged, also in its snapshot |
//! | `M` | the same, with more rows than `I` |
//! | `U`, `V` | unknown, with the rows of `I` and of `O` |
//! | `X` | can't open its data |
//! | `-` | down |
//! | `R` | damaged, but its snapshot is intact |
//! | `T` | like `I`, with other values that a default explains |
//! | `B` | has a new disk, and refuses the leader's snapshot |

use super::diagnose;
use crate::observe::copies::Copies;
use crate::observe::integrity::Integrity;
use crate::observe::observation::examples::healthy;
use crate::observe::observation::{Fault, Observation, Phase};
use crate::observe::rows::Gap;
use crate::observe::stored_snapshot::Snapshot;

/// Returns a name for the rows of a pod, and their number. `None` if it has none to compare.
fn rows(letter: char) -> Option<(char, u32)> {
    match letter {
        'I' | 'S' | 'U' => Some(('I', 10)),
        'O' | 'V' => Some(('O', 10)),
        'T' => Some(('T', 10)),
        'E' => Some(('E', 0)),
        'D' | 'R' => Some(('D', 9)),
        'M' => Some(('M', 11)),
        _ => None,
    }
}

fn gap(own: (char, u32), other: (char, u32)) -> Option<Gap> {
    let is_explained = matches!((own.0, other.0), ('I', 'T') | ('T', 'I'));
    (own != other).then(|| Gap {
        is_explained,
        has_more: own.1 > other.1,
        has_fewer: own.1 < other.1,
        ..Gap::default()
    })
}

fn observe(letters: &[char], readers: usize) -> Observation {
    let voters = letters.len() - readers;
    let mut seen = healthy(voters.try_into().unwrap(), readers.try_into().unwrap());
    let running: Vec<_> = (0..voters).filter(|at| rows(letters[*at]).is_some()).collect();
    let leader = seen.pods[0].state.as_ref().unwrap().members[running.first().copied().unwrap_or(0)].clone();
    for (at, letter) in letters.iter().enumerate() {
        seen = seen.with_state(&[at], |state| {
            (state.is_leader, state.leader) = (state.address == leader.address, Some(leader.clone()));
        });
        seen = match letter {
            'X' => {
                seen.with_down(&[at], Phase::Failing, "exited").with(&[at], |pod| pod.fault = Some(Fault::DamagedData))
            }
            '-' => seen.with_down(&[at], Phase::Pending, "Unschedulable"),
            'B' => seen.with_state(&[at], |state| state.members.clear()).with(&[at], |pod| pod.failed_snapshots = 3),
            _ => seen,
        };
    }
    if running.len() * 2 > voters { seen } else { seen.without_leader() }
}

/// Returns the cluster after the snapshots were checked that its diagnosis asks for. Letters behind a `+` are readers.
pub(crate) fn cluster(pattern: &str, replaced: Option<&str>) -> (Observation, Copies) {
    let letters: Vec<_> = pattern.chars().filter(|letter| *letter != '+').collect();
    let seen = observe(&letters, pattern.split_once('+').map_or(0, |(_, readers)| readers.len()));
    let letter_of = |pod: &str| letters[seen.pods.iter().position(|it| it.name == pod).unwrap()];
    let damaged = || Integrity::Damaged("is damaged".to_owned());
    let mut copies = Copies::unchecked(&seen);
    for (copy, letter) in copies.pods.iter_mut().zip(&letters) {
        let Some(own) = rows(*letter) else { continue };
        copy.database = match letter {
            'D' | 'M' | 'R' => damaged(),
            'U' | 'V' => Integrity::Unknown("it needs an extension".to_owned()),
            _ => Integrity::Intact,
        };
        if seen.leader().is_some() {
            let gaps = copies.groups.samples().into_iter().map_while(|other| gap(own, rows(letter_of(&other))?));
            copies.groups.add(&copy.pod, gaps.collect());
            copy.not_compared = None;
        }
    }
    while let Some(pod) = diagnose(&seen, &copies).unchecked_snapshot(replaced).map(str::to_owned) {
        let state = if "SDM".contains(letter_of(&pod)) { damaged() } else { Integrity::Intact };
        copies.pods.iter_mut().find(|copy| copy.pod == pod).unwrap().snapshot = Snapshot::Checked(state);
    }
    (seen, copies)
}
