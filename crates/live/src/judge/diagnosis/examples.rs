//! Clusters with damaged disks, for tests. A letter stands for each pod, and the first one that runs leads.
//!
//! | letter | pod |
//! | --- | --- |
//! | `I` | intact |
//! | `O` | intact, with other values |
//! | `E` | intact, and empty |
//! | `S` | like `I`, but its stored snapshot is damaged |
//! | `D` | damaged, also in its snapshot |
//! | `M` | the same, with more rows than `I` |
//! | `R` | damaged, but its snapshot and its log are intact |
//! | `U`, `V` | unknown, with the rows of `I` and of `O` |
//! | `X` | can't open its log, and has an intact database file with the rows of `I` |
//! | `-` | down |
//! | `L` | like `R`, but its log is damaged, too |
//! | `N` | damaged in an index, also in its snapshot |
//! | `P` | the same, but in a page of that index |
//! | `A` | intact with more rows, and ahead of the leader |
//! | `T` | like `I`, with other values that a default explains |
//! | `B` | has a new disk, and refuses the leader's snapshot |
//! | `Y` | can't open its database, and has an intact snapshot and log |
//! | `Z` | can't open its data, and no source is intact |
//! | `K` | is scaled away, and has an intact database file with the rows of `I` |

use super::{Check, diagnose};
use crate::observe::content::Content;
use crate::observe::copies::{Copies, SeenCopy};
use crate::observe::integrity::Integrity;
use crate::observe::observation::examples::healthy;
use crate::observe::observation::{Fault, Observation, Phase};
use crate::observe::rows::Gap;
use crate::observe::stored_snapshot::Snapshot;

/// Returns a name for the rows of a pod, and their number. `None` if it has none to compare.
fn rows(letter: char) -> Option<(char, u64)> {
    match letter {
        'I' | 'S' | 'U' | 'N' | 'P' => Some(('I', 10)),
        'O' | 'V' => Some(('O', 10)),
        'T' => Some(('T', 10)),
        'E' => Some(('E', 0)),
        'D' | 'R' | 'L' => Some(('D', 9)),
        'M' | 'A' => Some(('M', 11)),
        _ => None,
    }
}

fn gap(own: (char, u64), other: (char, u64)) -> Option<Gap> {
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
            'X' | 'Y' | 'Z' => seen
                .with_down(&[at], Phase::Failing, "exited")
                .with(&[at], |pod| pod.fault = Some(Fault::CannotOpenData("panic".to_owned()))),
            '-' => seen.with_down(&[at], Phase::Pending, "Unschedulable"),
            'A' => seen.with(&[at], |pod| pod.is_ahead_of_leader = true),
            'B' => seen.with_state(&[at], |state| state.members.clear()).with(&[at], |pod| pod.failed_snapshots = 3),
            _ => seen,
        };
    }
    if running.len() * 2 > voters { seen } else { seen.without_leader() }
}

fn integrity(is_damaged: bool) -> Integrity {
    if is_damaged { Integrity::Damaged("is damaged".to_owned()) } else { Integrity::Intact }
}

fn download(copy: &mut SeenCopy, rows: u64) {
    (copy.is_downloaded, copy.content) = (true, Some(Content::with_rows(rows)));
}

fn run_check(copy: &mut SeenCopy, check: Check, letter: char) {
    match check {
        Check::Rows => download(copy, rows(letter).unwrap().1),
        Check::Log => copy.log = Some(integrity("LXZ".contains(letter))),
        Check::Snapshot => {
            (copy.snapshot, copy.snapshot_rows) = (Snapshot::Checked(integrity("SDMNPZ".contains(letter))), Some(5));
        }
        Check::Disk if "-B".contains(letter) => copy.is_downloaded = true,
        Check::Disk => {
            copy.database = integrity("YZ".contains(letter));
            download(copy, if copy.database.is_intact() { 10 } else { 3 });
            run_check(copy, Check::Snapshot, letter);
            run_check(copy, Check::Log, letter);
        }
    }
}

/// Returns the cluster after the checks that its diagnosis asks for. Letters behind a `+` are readers.
pub(crate) fn cluster(pattern: &str, replaced: Option<&str>) -> (Observation, Copies) {
    changed_cluster(pattern, replaced, |_| {})
}

pub(crate) fn changed_cluster(
    pattern: &str,
    replaced: Option<&str>,
    change: impl Fn(&mut Observation),
) -> (Observation, Copies) {
    let letters: Vec<_> = pattern.chars().filter(|letter| *letter != '+').collect();
    let wanted = letters.iter().take_while(|letter| **letter != 'K').count();
    let mut seen = observe(&letters[..wanted], pattern.split_once('+').map_or(0, |(_, readers)| readers.len()));
    seen.kept_claims = (wanted..letters.len()).map(|ordinal| format!("a-{ordinal}")).collect();
    change(&mut seen);
    let mut copies = Copies::unchecked(&seen);
    let names: Vec<_> = copies.pods.iter().map(|copy| copy.pod.clone()).collect();
    let letter_of = |pod: &str| letters[names.iter().position(|name| name == pod).unwrap()];
    for (copy, letter) in copies.pods.iter_mut().zip(&letters) {
        let Some(own) = rows(*letter) else { continue };
        copy.database = match letter {
            'U' | 'V' => Integrity::Unknown("it needs an extension".to_owned()),
            _ => integrity("DMRLNP".contains(*letter)),
        };
        if !copy.database.is_intact() {
            download(copy, own.1);
        }
        copy.index_damage.mismatches = (*letter == 'N').then(|| vec!["row 1 of t".to_owned()]);
        copy.index_damage.is_repairable_here = "NP".contains(*letter);
        if seen.leader().is_some() {
            let gaps = copies.groups.samples().into_iter().map_while(|other| gap(own, rows(letter_of(&other))?));
            copies.groups.add(&copy.pod, gaps.collect());
            copy.not_compared = None;
        }
    }
    while let Some((check, pod)) = diagnose(&seen, &copies).next_check(replaced).map(|(it, pod)| (it, pod.to_owned())) {
        run_check(copies.get_mut(&pod).unwrap(), check, letter_of(&pod));
    }
    (seen, copies)
}
