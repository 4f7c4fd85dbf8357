//! The client that writes rows while a test breaks or changes a cluster, and remembers which were acknowledged.
//!
//! Each row has a new id and is sent once, whatever the answer. A row without an acknowledgement may or may not exist, so only
//! acknowledged rows must be there at the end. [`crate::drill::load`] sends rows to pods, and [`crate::workload::client`] to a Service.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

use crate::drill::Outcome;

/// Numbers rows, and remembers the acknowledged ones. Several threads can share it.
#[derive(Debug, Default)]
pub struct Writer {
    last_id: AtomicU64,
    /// The time of each acknowledgement, by id.
    acknowledged: Mutex<BTreeMap<u64, Instant>>,
    /// The rows whose deletion was acknowledged.
    deleted: Mutex<BTreeSet<u64>>,
}

impl Writer {
    /// Sends a row with a new id. `send` must return `Ok` only for an acknowledgement.
    pub fn write<T>(&self, send: impl FnOnce(u64) -> Outcome<T>) -> Outcome<T> {
        let id = self.last_id.fetch_add(1, Ordering::Relaxed) + 1;
        send(id).inspect(|_| self.acknowledge([id]))
    }

    /// Sends an update that gives a row a new id. So an update that is undone shows as a missing row.
    pub fn update<T>(&self, old: u64, send: impl FnOnce(u64) -> Outcome<T>) -> Outcome<T> {
        self.rows().remove(&old);
        self.write(send)
    }

    /// Sends the deletion of a row, which must stay away after an acknowledgement.
    pub fn delete(&self, id: u64, send: impl FnOnce() -> Outcome) -> Outcome {
        self.rows().remove(&id);
        send().inspect(|()| _ = self.deleted.lock().expect("no writer panics").insert(id))
    }

    pub fn deleted(&self) -> BTreeSet<u64> {
        self.deleted.lock().expect("no writer panics").clone()
    }

    /// Counts rows as acknowledged that were written in another way, such as by a restore.
    pub fn acknowledge(&self, ids: impl IntoIterator<Item = u64>) {
        self.rows().extend(ids.into_iter().map(|id| (id, Instant::now())));
    }

    /// Forgets the acknowledged rows that may be lost, and returns their number. Deletions may be lost then, too.
    pub fn forget(&self, may_be_lost: impl Fn(u64) -> bool) -> usize {
        self.deleted.lock().expect("no writer panics").clear();
        let mut rows = self.rows();
        let before = rows.len();
        rows.retain(|id, _| !may_be_lost(*id));
        before - rows.len()
    }

    pub fn acknowledged(&self) -> BTreeSet<u64> {
        self.rows().keys().copied().collect()
    }

    pub fn acknowledged_before(&self, moment: Instant) -> BTreeSet<u64> {
        self.rows().iter().filter(|(_, at)| **at < moment).map(|(id, _)| *id).collect()
    }

    /// Counts the rows acknowledged since this moment.
    pub fn count_since(&self, moment: Instant) -> usize {
        self.rows().values().filter(|at| **at >= moment).count()
    }

    /// Returns the longest time without an acknowledgement after this moment.
    pub fn longest_outage_since(&self, moment: Instant) -> Duration {
        let mut times: Vec<_> = self.rows().values().copied().filter(|at| *at >= moment).collect();
        times.extend([moment, Instant::now()]);
        times.sort();
        times.windows(2).map(|pair| pair[1] - pair[0]).max().unwrap_or_default()
    }

    fn rows(&self) -> MutexGuard<'_, BTreeMap<u64, Instant>> {
        self.acknowledged.lock().expect("no writer panics")
    }
}

/// Calls each client in a thread of its own while `work` runs: at once, and then once per `interval` or as soon as it has returned.
/// Returns when `work` and the last calls have ended.
pub fn repeat_during<T>(
    clients: impl IntoIterator<Item = impl FnMut() + Send>,
    interval: Duration,
    work: impl FnOnce() -> T,
) -> T {
    thread::scope(|scope| {
        let mut running = Vec::new(); // dropped when `work` ends, also by a panic
        for mut client in clients {
            let (sender, ended) = mpsc::channel::<()>();
            running.push(sender);
            scope.spawn(move || {
                let mut pause = Duration::ZERO;
                while ended.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                    let begin = Instant::now();
                    client();
                    pause = interval.saturating_sub(begin.elapsed());
                }
            });
        }
        work()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::Failure;

    #[test]
    fn a_row_without_an_answer_is_neither_expected_nor_sent_again() {
        let (writer, mut sent) = (Writer::default(), Vec::new());
        for answer in [Ok(()), Err(Failure::new("timeout")), Ok(())] {
            _ = writer.write(|id| {
                sent.push(id);
                answer
            });
        }
        assert_eq!((sent, writer.acknowledged()), (vec![1, 2, 3], BTreeSet::from([1, 3])));
        assert_eq!((writer.forget(|id| id > 1), writer.acknowledged()), (1, BTreeSet::from([1])));
    }

    #[test]
    fn clients_repeat_until_the_work_has_ended() {
        let (sender, calls) = mpsc::channel();
        let client = move || sender.send(()).unwrap();
        assert_eq!(repeat_during([client], Duration::ZERO, || calls.iter().take(3).count()), 3);
        calls.try_iter().for_each(drop);
        assert_eq!(calls.try_recv(), Err(mpsc::TryRecvError::Disconnected));
    }
}
