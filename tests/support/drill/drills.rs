//! The table of all drills.
//!
//! Each module below has the drills about one subject. Every drill ends with [`Stage::finish`], which checks what must always hold.

mod away;
pub(super) mod backup;
mod changes;
mod disk;
mod first;
mod readers;
mod scale;
mod snapshots;
mod upgrade;
mod whole;

use std::sync::Arc;
use std::time::Duration;

use super::cluster::{Cluster, Outcome};
use super::manifests::{Case, Formation};
use super::report::Report;
use super::stage::Stage;
use super::variant::Variant;
use crate::skip::When;

/// One drill.
#[derive(Debug, Clone, Copy)]
pub struct Drill {
    /// Its name, without the formation.
    pub name: &'static str,
    /// The number of voting pods at installation.
    pub replicas: u32,
    /// How long a member may be unreachable before the leader removes it.
    pub grace: Grace,
    /// Whether the chart's Deployment removes the members of pods beyond `replicas`.
    pub prune: bool,
    /// The image tag of an older rqlite to start with; `None` for the chart's own version.
    pub from: Option<&'static str>,
    /// The steps of the drill, including the final checks.
    pub run: fn(&mut Stage) -> Outcome,
}

/// How long a member may be unreachable before the leader removes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Grace {
    /// 5 min, the chart's default. Most drills are shorter, so no member is removed.
    Default,
    /// 20 s, for drills that wait for a removal. Twice the DNS cache is added, because a restarted pod must be found before.
    Short,
}

/// The drills that always run with TLS and users too. In one a new member joins, in the other a pod with an empty disk.
const SECURED_SAMPLE: &[&str] = &["leader_kill", "pvc_lost_0"];

/// The drills that always run with a pool of readers too.
const READERS_SAMPLE: &[&str] = &["pool_in", "reader_disk_lost"];

/// Drills about the pool of readers. They need a release that has one.
const READER_DRILLS: &[Drill] = &[
    Drill::new("pool_in", 3, readers::pool_in).with_short_grace(),
    Drill::new("pool_out", 3, readers::pool_out),
    Drill::new("pool_prune", 5, readers::pool_prune).with_prune(),
    Drill::new("pool_drain", 3, readers::pool_drain),
    Drill::new("reader_kill", 3, readers::reader_kill),
    Drill::new("voters_disks_lost", 3, readers::voters_disks_lost),
    Drill::new("reader_disk_lost", 3, readers::reader_disk_lost),
    Drill::new("reader_down_long", 3, readers::reader_down_long).with_short_grace(),
];

/// The drills that always run with TLS, users and readers. In one readers join, in the other a pod with an empty disk asks them.
const SECURED_READERS_SAMPLE: &[&str] = &["pool_in", "pvc_lost_0"];

/// The drill that always runs with continuous uploads too.
const BACKED_UP_SAMPLE: &[&str] = &["leader_kill"];

/// The drills that always run with a proxy and renamed objects too. In one a new member joins, in the other a pod with an empty disk.
const HOSTED_SAMPLE: &[&str] = &["scale_out_5", "pvc_lost_0"];

/// Drills for every kind of release.
pub const DRILLS: &[Drill] = &[
    Drill::new("initial", 3, first::initial),
    Drill::new("initial_7", 7, first::initial),
    Drill::new("grow_from_one", 1, first::grow_from_one),
    Drill::new("replication", 3, first::replication),
    Drill::new("join_rule", 5, away::join_rule),
    Drill::new("follower_kill", 3, away::follower_kill),
    Drill::new("leader_kill", 3, away::leader_kill),
    Drill::new("down_long", 3, away::down_long).with_short_grace(),
    Drill::new("frozen", 3, away::frozen).with_short_grace(),
    Drill::new("cut_off", 3, away::cut_off).with_short_grace(),
    Drill::new("two_down", 3, away::two_down),
    Drill::new("scale_out_5", 3, scale::scale_out_5),
    Drill::new("scale_out_7", 3, scale::scale_out_7),
    Drill::new("scale_in_3", 5, scale::scale_in_3).with_short_grace(),
    Drill::new("prune", 5, scale::prune).with_prune(),
    Drill::new("pvc_lost_0", 3, disk::pvc_lost_0),
    Drill::new("pvc_lost_0_cold", 3, disk::pvc_lost_0_cold),
    Drill::new("lagging_and_empty", 3, disk::lagging_and_empty),
    Drill::new("disk_lost_leader_silent", 3, disk::disk_lost_leader_silent),
    Drill::new("two_disks_lost", 3, disk::two_disks_lost),
    Drill::new("founders_disks_lost", 5, disk::founders_disks_lost),
    Drill::new("killed_while_loading", 3, snapshots::killed_while_loading),
    Drill::new("power_cut", 3, whole::power_cut),
    Drill::new("whole_restart", 3, whole::whole_restart),
    Drill::new("rolling_restart", 3, whole::rolling_restart),
    Drill::new("graceful_stop", 3, whole::graceful_stop),
    Drill::new("backup_and_restore", 3, backup::backup_and_restore),
    Drill::new("steps_of_a_plan", 3, backup::steps_of_a_plan),
    Drill::new("begins_with_a_backup", 3, backup::begins_with_a_backup),
    Drill::new("upgrade", 3, upgrade::upgrade).starting_with(upgrade::FIRST),
    Drill::new("drain", 3, whole::drain),
];

/// Changes that are applied as they are. They need a release without TLS and users.
const CHANGES: &[Drill] = &[
    Drill::new("change_three_to_five", 3, changes::change::<0>),
    Drill::new("change_five_to_three", 5, changes::change::<1>).with_short_grace(),
    Drill::new("change_three_to_one", 3, changes::change::<2>).with_short_grace(),
    Drill::new("change_five_to_two", 5, changes::change::<3>).with_short_grace(),
    Drill::new("change_revision", 3, changes::change::<4>),
    Drill::new("change_five_to_three_and_revision", 5, changes::change::<5>).with_short_grace(),
    Drill::new("change_max_voters", 7, changes::change::<6>),
    Drill::new("change_users", 3, changes::change::<7>),
    Drill::new("change_recovery", 3, changes::change::<8>),
];

impl Variant {
    /// Returns the drills for this kind of release, and whether each always runs. All drills of one kind take an hour.
    pub fn drills(self) -> impl Iterator<Item = (&'static Drill, When)> {
        let (own, sample): (&[Drill], Option<&[&str]>) = match self {
            Self::Plain => (CHANGES, None),
            Self::Secured => (&[], Some(SECURED_SAMPLE)),
            Self::Readers => (READER_DRILLS, Some(READERS_SAMPLE)),
            Self::SecuredReaders => (READER_DRILLS, Some(SECURED_READERS_SAMPLE)),
            Self::BackedUp => (&[], Some(BACKED_UP_SAMPLE)),
            Self::Hosted => (&[], Some(HOSTED_SAMPLE)),
        };
        let is_sample = move |drill: &Drill| sample.is_none_or(|sample| sample.contains(&drill.name));
        let is_possible = move |drill: &&Drill| match self {
            // The oldest version of rqlite can't upload to a folder.
            Self::BackedUp => drill.from.is_none(),
            // The backup would have to come through the proxy.
            Self::Hosted => drill.name != "begins_with_a_backup",
            Self::Plain | Self::Secured | Self::Readers | Self::SecuredReaders => true,
        };
        let drills = DRILLS.iter().chain(own).filter(is_possible);
        drills.map(move |drill| (drill, if is_sample(drill) { When::Always } else { When::OnRequest }))
    }
}

impl Drill {
    const fn new(name: &'static str, replicas: u32, run: fn(&mut Stage) -> Outcome) -> Self {
        Self { name, replicas, grace: Grace::Default, prune: false, from: None, run }
    }

    const fn with_short_grace(self) -> Self {
        Self { grace: Grace::Short, ..self }
    }

    const fn with_prune(self) -> Self {
        Self { prune: true, ..self }
    }

    const fn starting_with(self, tag: &'static str) -> Self {
        Self { from: Some(tag), ..self }
    }

    /// Runs the drill on an empty cluster. Returns a report also when the drill fails, unless the release never came up.
    pub fn perform(
        &self,
        (formation, variant): (Formation, Variant),
        dns_cache: Duration,
        cluster: Arc<dyn Cluster>,
    ) -> (Option<Report>, Outcome) {
        let case = Case::new(formation, variant);
        let grace = match self.grace {
            Grace::Default => case.grace,
            Grace::Short => Duration::from_secs(20) + 2 * dns_cache,
        };
        let case = Case { replicas: self.replicas, grace, prune: self.prune, rqlite: self.from, ..case };
        match Stage::open(case, dns_cache, cluster) {
            Err(failure) => (None, Err(failure)),
            Ok(mut stage) => {
                let outcome = (self.run)(&mut stage);
                (Some(stage.report), outcome)
            }
        }
    }
}
