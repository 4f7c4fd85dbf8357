use super::examples::{changed_cluster, cluster};
use super::remedy::Choice;
use super::*;
use crate::judge::comparison::Comparison;
use crate::judge::status::Status;

/// The states whose combinations are all tested. `examples` explains the letters.
const STATES: &str = "IOESDMRUVX-";
/// The pods whose database SQLite calls intact.
const INTACT: &str = "IOES";

/// Returns each combination for one, three and five voters. Of five, only the first pod has a position that matters, and
/// none is `R`.
fn combinations() -> Vec<String> {
    let extend = |patterns: Vec<String>, is_sorted: bool| -> Vec<String> {
        let longer = |pattern: &String| {
            let last = pattern.chars().skip(1).last().filter(|_| is_sorted);
            let letters = STATES.chars().skip_while(move |letter| last.is_some_and(|last| *letter != last));
            letters.map(|letter| format!("{pattern}{letter}")).collect::<Vec<_>>()
        };
        patterns.iter().flat_map(longer).collect()
    };
    let of_size = |size: usize| (0..size).fold(vec![String::new()], |patterns, _| extend(patterns, size == 5));
    [1, 3, 5].into_iter().flat_map(of_size).filter(|pattern| pattern.len() < 5 || !pattern.contains('R')).collect()
}

fn letter(pattern: &str, pod: &str) -> char {
    pattern.chars().nth(pod[2..].parse().unwrap()).unwrap()
}

fn count(pattern: &str, letters: &str) -> usize {
    pattern.chars().filter(|letter| letters.contains(*letter)).count()
}

#[test]
fn there_are_all_combinations() {
    assert_eq!(combinations().len(), 11 + 1331 + 10 * 715);
}

#[test]
fn no_disk_is_deleted_unless_an_intact_copy_stays_and_can_fill_it() {
    for pattern in combinations() {
        for pod in (0..pattern.len()).map(|ordinal| format!("a-{ordinal}")) {
            let (seen, copies) = cluster(&pattern, Some(&pod));
            let Ok(source) = diagnose(&seen, &copies).check_deletion(&pod) else { continue };
            let (victim, kept) = (letter(&pattern, &pod), letter(&pattern, source));
            assert!(source != pod && "IOE".contains(kept), "{pattern}: {pod} from {source}");
            let same_rows = match kept {
                'I' => "ISU",
                'O' => "OV",
                _ => "E",
            };
            let has_majority =
                (count(&pattern, same_rows) - usize::from(same_rows.contains(victim))) * 2 > pattern.len();
            // Without a majority, only damaged copies with no more rows are outranked.
            let outranked = if kept == 'E' { "X-" } else { "DRX-" };
            let outranks_all = count(&pattern, same_rows) + count(&pattern, outranked) == pattern.len();
            assert!(has_majority || outranks_all && outranked.contains(victim), "{pattern}: {pod} from {source}");
        }
    }
}

#[test]
fn no_advised_command_deletes_the_last_intact_copy() {
    for pattern in combinations() {
        let (seen, copies) = cluster(&pattern, None);
        let diagnosis = diagnose(&seen, &copies);
        let next = diagnosis.next().unwrap_or_default();
        if let Some((_, pod)) = next.split_once("--rebuild ") {
            assert!(
                diagnosis.check_deletion(pod).is_ok() && diagnosis.damaged_with_more_rows().is_none(),
                "{pattern}: {next}"
            );
        } else if next.contains(" && ") {
            let origin = letter(&pattern, diagnosis.sources()[0].pod);
            assert!(INTACT.contains(origin) || pattern == "X", "{pattern}: {next}");
        } else if next.contains(" restore ") {
            assert_eq!(count(&pattern, "DM"), pattern.len(), "{pattern}: {next}");
        } else {
            let keeps_disks = [" backup ", " status ", " recover "].iter().any(|command| next.contains(command));
            assert!(next.is_empty() || keeps_disks, "{pattern}: {next}");
        }
        assert!(!diagnosis.message().unwrap_or_default().contains("rqchart "), "{pattern}: a choice is no command");
    }
}

#[test]
fn damage_is_never_healthy_and_each_diagnosis_has_a_next_command() {
    for pattern in combinations() {
        let (seen, copies) = cluster(&pattern, None);
        let rows = Comparison::new(&diagnose(&seen, &copies));
        let mut status = Status { is_healthy: true, may_fail: seen.margin(), ..Status::default() };
        status.add_comparison(&rows);
        let kinds_of_rows = ["ISU", "OV", "E"].iter().filter(|letters| count(&pattern, letters) > 0).count();
        let has_trouble = count(&pattern, "DMRX") > 0 || kinds_of_rows > 1 && seen.leader().is_some();
        assert_eq!(status.is_healthy, !has_trouble, "{pattern}");
        assert!(status.problems.iter().all(|problem| problem.next.starts_with("rqchart ")), "{pattern}");
        let spare = (count(&pattern, "IOESUV")).saturating_sub(pattern.len() / 2 + 1);
        assert!(status.may_fail <= Some(spare), "{pattern}");
        // Programs from before `problem` see the damage, too.
        assert!(rows.equal.iter().all(|pod| !"DMRX".contains(letter(&pattern, pod))), "{pattern}");
        assert_eq!(rows.equal.len() + rows.different.len() + rows.not_compared.len(), pattern.len(), "{pattern}");
    }
}

#[test]
fn the_rebuilds_come_to_an_end() {
    for start in combinations() {
        let mut pattern = start.clone();
        for round in 0.. {
            let (seen, copies) = cluster(&pattern, None);
            let diagnosis = diagnose(&seen, &copies);
            let Remedy::Rebuild(pod) = diagnosis.remedy else { break };
            let (at, source) =
                (pod[2..].parse::<usize>().unwrap(), letter(&pattern, diagnosis.donor_for(pod).unwrap()));
            pattern.replace_range(at..=at, &source.to_string());
            assert!(round < start.len(), "{start} never ends");
        }
        // With one intact pod and nothing but outranked ones, a quorum is enough to repair all.
        let has_quorum = count(&start, "ID") * 2 > start.len();
        if start.contains('I') && count(&start, "IDX") == start.len() && has_quorum {
            assert_eq!(pattern, "I".repeat(start.len()), "{start}");
        }
    }
}

#[test]
fn each_kind_of_damage_has_its_step() {
    for (pattern, expected) in [
        ("III", "None"),
        ("IIT", "None"),
        ("II-", "None"),
        ("IID", "Rebuild a-2 from a-0"),
        ("IIO", "Rebuild a-2 from a-0"),
        ("OII", "Rebuild a-0 from a-1"),
        ("ITD", "Rebuild a-2 from a-0"),
        ("DDI", "Rebuild a-0 from a-2"),
        ("DIX", "Rebuild a-2 from a-1"),
        ("SIO", "Rebuild a-2 from a-1"),
        ("IID--", "Wait"),
        ("IIDD-", "Rebuild a-2 from a-0"),
        ("III+D", "Rebuild r-0 from a-0"),
        ("OII+OO", "Rebuild a-0 from a-1"),
        ("SIB", "Lead"),
        ("DIB", "Lead"),
        ("DDD+I", "Reload"),
        ("ID", "Reload"),
        ("R", r#"Repair(StartFromSnapshot, "a-0")"#),
        ("Y", r#"Repair(StartFromSnapshot, "a-0")"#),
        ("RRI", r#"Repair(StartFromSnapshot, "a-0")"#),
        ("IYX", r#"Repair(StartFromSnapshot, "a-1")"#),
        ("IIR", "Rebuild a-2 from a-0"),
        ("IIA", "Rebuild a-2 from a-0"),
        ("L", "StartOver"),
        ("N", r#"Repair(Reindex, "a-0")"#),
        ("DND", r#"Repair(Reindex, "a-1")"#),
        ("NNI", "Rebuild a-0 from a-2"),
        ("P", "Reload"),
        ("Z", "Restore"),
        ("ZZZ", "StartOver"),
        ("XXZ", "StartOver"),
        ("EXX", "StartOver"),
        ("SXX", "StartOver"),
        ("IX-", "Wait"),
        ("DKK", "Decide(FewerRows)"),
        ("ZKK", "StartOver"),
        ("X", "Reload"),
        ("D", "Restore"),
        ("DDM", "Restore"),
        ("RDM", r#"Repair(StartFromSnapshot, "a-0")"#),
        ("DDE", "Decide(FewerRows)"),
        ("EED", "Decide(FewerRows)"),
        ("IIM", "Decide(FewerRows)"),
        ("IOD", "Decide(NoMajority)"),
        ("IOE", "Decide(NoMajority)"),
        ("IXX", r#"Recover(Some("a-0"))"#),
        ("DDX", "StartOver"),
        ("SSO", "StartOver"),
        ("SSB", "StartOver"),
        ("UUU", "Verify"),
        ("VVI", "Verify"),
        ("DI-", "Wait"),
        ("DD-", "Wait"),
    ] {
        let (seen, copies) = cluster(pattern, None);
        let diagnosis = diagnose(&seen, &copies);
        let remedy = match &diagnosis.remedy {
            Remedy::Rebuild(pod) => format!("Rebuild {pod} from {}", diagnosis.check_deletion(pod).unwrap()),
            Remedy::Wait(_) => "Wait".to_owned(),
            remedy => format!("{remedy:?}"),
        };
        assert_eq!(remedy, expected, "{pattern}");
    }
}

#[test]
fn a_pod_is_not_rebuilt_twice_for_other_rows() {
    for (pattern, expected) in
        [("IOI", Remedy::Decide(Choice::DiffersAgain)), ("IDI", Remedy::Rebuild("a-1")), ("III", Remedy::None)]
    {
        let (mut seen, copies) = cluster(pattern, None);
        seen.sets[0].differs_again = Some("a-1".to_owned());
        assert_eq!(diagnose(&seen, &copies).remedy, expected, "{pattern}");
    }
}

#[test]
fn a_repair_that_has_failed_is_not_advised_again() {
    for (pattern, entry, expected) in [
        ("R", "restart/a-0", Remedy::Decide(Choice::FewerRows)),
        ("RRI", "restart/a-0", Remedy::Repair(InPlace::StartFromSnapshot, "a-1")),
        ("Y", "restart/a-0", Remedy::Reload),
        ("N", "reindex/a-0", Remedy::Reload),
    ] {
        let (seen, copies) =
            changed_cluster(pattern, None, |seen| _ = seen.sets[0].failed_repairs.insert(entry.to_owned()));
        assert_eq!(diagnose(&seen, &copies).remedy, expected, "{pattern}");
    }
}

#[test]
fn a_restore_is_given_up_if_it_has_scaled_the_best_disks_away() {
    for (pattern, has_begun_load, is_given_up) in
        [("DKK", false, true), ("ZKK", false, true), ("XKK", false, true), ("RKK", false, false), ("DKK", true, false)]
    {
        let (seen, copies) = changed_cluster(pattern, None, |seen| {
            (seen.sets[0].replicas_before_restore, seen.sets[0].has_begun_load) = (Some(3), has_begun_load);
        });
        assert_eq!(diagnose(&seen, &copies).remedy == Remedy::GiveRestoreUp, is_given_up, "{pattern}");
    }
}

#[test]
fn only_a_disk_whose_rows_are_in_an_intact_majority_is_redundant() {
    for pattern in combinations() {
        let (seen, copies) = cluster(&pattern, None);
        let diagnosis = diagnose(&seen, &copies);
        for pod in seen.pods.iter().filter(|pod| diagnosis.is_redundant(&pod.name)) {
            let same_rows =
                ["ISU", "OV", "E"].into_iter().find(|letters| letters.contains(letter(&pattern, &pod.name)));
            assert!(same_rows.is_some_and(|letters| count(&pattern, letters) * 2 > pattern.len()), "{pattern}");
        }
    }
}

#[test]
fn healthy_pods_and_disks_that_are_scaled_away_are_not_downloaded_without_a_reason() {
    for pattern in ["III", "IKK", "II-"] {
        let (_, copies) = cluster(pattern, None);
        assert!(copies.pods.iter().all(|copy| !copy.is_downloaded && copy.log.is_none()), "{pattern}");
    }
}
