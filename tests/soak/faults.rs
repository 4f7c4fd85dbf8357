//! The faults of a soak. A cluster of three voters must survive each without a person.

use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::drill::cluster::Delete;
use rqchart_tests::drill::netns::Netns;
use rqchart_tests::drill::stage::Stage;
use rqchart_tests::drill::{Cluster, Outcome};

use crate::clock;
use crate::snapshots::Moment;

/// A fault of one pod, unless its description says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    Kill,
    Restart,
    LoseDisk,
    FillDisk,
    CutNetwork,
    /// The next pod is killed while this one has no network, so there is no quorum.
    CutNetworkAndKill,
    /// The processes stop. For them, all clocks jump forward.
    Freeze,
    /// All pods stop at once.
    PowerCut,
    /// The same, and this pod comes back with an empty disk.
    PowerCutAndLoseDisk,
    /// The wall clock is wrong by so many seconds. It stays wrong during later faults, until the pod is replaced.
    SetClock(i64),
    /// A node is killed while it handles a snapshot, and the leader changes right afterwards.
    KillAt(Moment),
}

impl Fault {
    pub const CLOCK_JUMPS: [Self; 4] =
        [Self::SetClock(-86_400), Self::SetClock(-30), Self::SetClock(30), Self::SetClock(86_400)];
    pub const OTHERS: [Self; 9] = [
        Self::Kill,
        Self::Restart,
        Self::LoseDisk,
        Self::FillDisk,
        Self::CutNetwork,
        Self::CutNetworkAndKill,
        Self::Freeze,
        Self::PowerCut,
        Self::PowerCutAndLoseDisk,
    ];

    /// Causes the fault. One that lasts is ended after `duration`. Returns false if the moment for it didn't come.
    pub fn cause(self, cluster: &Netns, stage: &Stage, pod: u32, duration: Duration) -> Outcome<bool> {
        let lasting = |set: &dyn Fn(bool) -> Outcome| {
            set(true)?;
            sleep(duration);
            set(false)
        };
        let caused = match self {
            Self::KillAt(moment) => return moment.kill(cluster, stage, pod),
            Self::Kill => cluster.delete_pod(pod, Delete::Now),
            Self::Restart => cluster.delete_pod(pod, Delete::Gracefully),
            Self::LoseDisk => cluster.lose_disk(pod),
            Self::FillDisk => lasting(&|full| cluster.set_disk_full(pod, full)),
            Self::CutNetwork => lasting(&|cut| cluster.cut_off(pod, cut)),
            Self::CutNetworkAndKill => lasting(&|cut| {
                cluster.cut_off(pod, cut)?;
                if cut { cluster.delete_pod((pod + 1) % 3, Delete::Now) } else { Ok(()) }
            }),
            Self::Freeze => lasting(&|frozen| cluster.freeze(pod, frozen)),
            Self::SetClock(seconds) => clock::set_offset(cluster, pod, seconds),
            Self::PowerCut | Self::PowerCutAndLoseDisk => {
                cluster.power_off()?;
                if self == Self::PowerCutAndLoseDisk {
                    cluster.lose_disk(pod)?;
                }
                sleep(Duration::from_secs(1));
                cluster.power_on()
            }
        };
        caused.map(|()| true)
    }
}
