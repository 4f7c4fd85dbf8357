//! One round: all releases get their faults, are repaired side by side, and see the nodes return.

use std::path::PathBuf;
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::kubernetes::api::Api;
use rqchart_tests::threads::in_parallel;
use rqchart_tests::workload::checks::{eventually, require};
use rqchart_tests::workload::client::write_during;
use rqchart_tests::workload::program::Program;

use crate::deck::{self, Fate};
use crate::incident::Incident;
use crate::nodes::{self, Victim};
use crate::person::Person;
use crate::placement;
use crate::release::Release;
use crate::report::Report;

/// The settings and tools that all rounds share.
pub struct Run {
    pub api: Api,
    pub program: Program,
    pub folder: PathBuf,
    pub report: Report,
    pub seed: u32,
    pub releases: usize,
    /// Extra values for all releases, as YAML.
    pub values: String,
}

impl Run {
    /// Installs the missing releases, plays a round, and keeps the releases that are as good as new.
    pub fn round(&self, round: usize, releases: &mut Vec<Release>) -> Outcome {
        let missing = (1..=self.releases).filter(|number| releases.iter().all(|release| release.number != *number));
        for release in in_parallel(missing, |number| Release::install(self, round, number)) {
            releases.push(release?);
        }
        releases.sort_by_key(|release| release.number);

        let (card, mut random) = deck::deal(self.seed, round);
        let victims = placement::choose(self.api, card, releases, &mut random)?;
        victims.iter().try_for_each(|victim| placement::arrange(self.api, victim, releases))?;
        let incidents = releases.iter().map(|release| Incident::new(release, &victims, card, &mut random));
        let mut people = incidents.map(|incident| Person::new(self, round, incident?)).collect::<Outcome<Vec<_>>>()?;
        self.play(releases, &victims, &mut people)?;

        let reusable = people.into_iter().map(|person| person.incident).filter(|incident| !incident.fills_disk());
        let reusable: Vec<_> = reusable.map(|incident| incident.release.number).collect();
        releases.retain(|release| reusable.contains(&release.number));
        Ok(())
    }

    fn play(&self, releases: &[Release], victims: &[Victim], people: &mut Vec<Person<'_>>) -> Outcome {
        while_writing(releases, || {
            sleep(Duration::from_secs(1)); // so that the faults fall between writes
            in_parallel(victims, Victim::strike).into_iter().collect::<Outcome>()?;
            step(people, Person::wait_until_noticed);
            step(people, |person| person.incident.strike());
            step(people, Person::follow_advice);
            Ok(())
        })?;
        step(people, Person::check_data);

        let has_lost_nodes = victims.iter().any(|victim| victim.is_dead() && victim.fate == Fate::Lost);
        while_writing(releases, || {
            in_parallel(victims, Victim::restore).into_iter().collect::<Outcome>()?;
            if has_lost_nodes {
                step(people, |person| person.incident.watch_leaders());
            }
            victims.iter().try_for_each(|victim| {
                eventually(nodes::LIMIT, || {
                    require(victim.is_ready(self.api)?, || format!("{} isn't Ready", victim.node))
                })
            })
        })?;
        if has_lost_nodes {
            step(people, |person| {
                let result = person.check_healthy().and_then(|()| person.check_data());
                result.map_err(|failure| failure.context("after the node had returned"))
            });
        }
        for person in people {
            person.report(&Ok(()));
        }
        Ok(())
    }
}

/// Makes a step for all incidents at once. An incident that fails is reported and removed.
fn step<'a>(people: &mut Vec<Person<'a>>, work: impl Fn(&mut Person<'a>) -> Outcome + Sync) {
    let passed = in_parallel(people.drain(..), |mut person| {
        let result = work(&mut person);
        if result.is_err() {
            person.report(&result);
        }
        result.is_ok().then_some(person)
    });
    people.extend(passed.into_iter().flatten());
}

/// Runs `work` while a client writes to each release.
fn while_writing(releases: &[Release], work: impl FnOnce() -> Outcome) -> Outcome {
    let Some((first, rest)) = releases.split_first() else { return work() };
    write_during(&first.writer, &[&first.client()], || while_writing(rest, work))
}
