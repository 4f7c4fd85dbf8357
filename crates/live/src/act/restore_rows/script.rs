//! Keeps the statements in a temporary file, and cuts them into transactions.

use std::fs::File;
use std::io::{self, BufWriter, Read as _, Seek as _, SeekFrom, Write as _};
use std::ops::Range;
use std::sync::{Arc, Mutex};

use rqchart_core::internal::capacity::size_text;

use super::failure::{Failure, Outcome};
use super::frame::{DEFER_FOREIGN_KEYS, Frame};
use super::journal;
use crate::act::sql::counted_bytes;

/// The size of each of several transactions. Writes of clients wait for one, and much larger ones delay Raft's heartbeats.
const PART_BYTES: u64 = 4 << 20;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    /// It inserts so many rows.
    Insert(u64),
    /// It updates one row, or none if a client has changed that.
    Update,
    /// It writes to the journal, which a single transaction doesn't need.
    Note,
    Frame,
}

#[derive(Debug, Clone, Copy)]
struct Entry {
    offset: u64,
    bytes: usize,
    role: Role,
    /// Whether a transaction may end after it.
    may_commit: bool,
}

/// The statements so far.
pub(super) struct Spool {
    file: BufWriter<File>,
    entries: Vec<Entry>,
}

/// All statements of a restore.
#[derive(Debug)]
pub(super) struct Script {
    /// It has no name, so nothing is left of it after a kill.
    file: Arc<Mutex<File>>,
    entries: Vec<Entry>,
    frame: Frame,
    parts: Vec<Range<usize>>,
}

/// Returns how many bytes of rows one statement should have.
pub(super) fn statement_bytes(largest_transaction: u64) -> usize {
    usize::try_from(part_bytes(largest_transaction) / 16).expect("a part is small")
}

fn part_bytes(largest_transaction: u64) -> u64 {
    PART_BYTES.min(largest_transaction / 2)
}

impl Entry {
    fn cost(&self) -> u64 {
        counted_bytes(self.bytes)
    }

    fn read(&self, file: &Mutex<File>) -> io::Result<String> {
        let (mut file, mut bytes) = (file.lock().expect("no holder panics"), vec![0; self.bytes]);
        file.seek(SeekFrom::Start(self.offset))?;
        file.read_exact(&mut bytes)?;
        String::from_utf8(bytes).map_err(io::Error::other)
    }
}

impl Spool {
    pub(super) fn new() -> io::Result<Self> {
        Ok(Self { file: BufWriter::new(tempfile::tempfile()?), entries: Vec::new() })
    }

    pub(super) fn push(&mut self, text: &str, role: Role) -> io::Result<()> {
        let offset = self.entries.last().map_or(0, |last| last.offset + last.bytes as u64);
        self.entries.push(Entry { offset, bytes: text.len(), role, may_commit: false });
        self.file.write_all(text.as_bytes())
    }

    /// Says that a transaction may end here.
    pub(super) fn allow_commit(&mut self) {
        if let Some(last) = self.entries.last_mut() {
            last.may_commit = true;
        }
    }

    /// Makes one transaction if that has at most `limit` bytes, and otherwise many small ones.
    pub(super) fn finish(self, frame: Frame, limit: u64) -> Outcome<Script> {
        let file = Arc::new(Mutex::new(self.file.into_inner().map_err(io::IntoInnerError::into_error)?));
        let is_empty = self.entries.is_empty() && frame.setup.is_empty() && frame.finish.is_empty();
        let parts = Vec::from_iter((!is_empty).then_some(0..self.entries.len()));
        let mut script = Script { file, entries: self.entries, frame, parts };
        if script.bytes() > limit {
            script.parts = cut(&script.entries, part_bytes(limit));
        }
        match (0..script.parts()).map(|part| script.bytes_of(part)).max() {
            Some(bytes) if bytes > limit => Err(Failure::refused(format!(
                "a row, or rows that refer to each other in a circle, need a transaction of {}, and the pods' memory allows {}. \
                 Raise resources.limits.memory to 16 times that size",
                size_text(bytes),
                size_text(limit)
            ))),
            _ => Ok(script),
        }
    }
}

fn cut(entries: &[Entry], part_bytes: u64) -> Vec<Range<usize>> {
    let (mut parts, mut start, mut bytes) = (Vec::new(), 0, 0);
    let mut end = 0;
    for group in entries.split_inclusive(|entry| entry.may_commit) {
        let cost: u64 = group.iter().map(Entry::cost).sum();
        if bytes > 0 && bytes + cost > part_bytes {
            parts.push(start..end);
            (start, bytes) = (end, 0);
        }
        bytes += cost;
        end += group.len();
    }
    parts.push(start..end);
    parts
}

impl Script {
    /// Returns the number of its transactions.
    pub(super) fn parts(&self) -> usize {
        self.parts.len()
    }

    pub(super) fn bytes(&self) -> u64 {
        (0..self.parts()).map(|part| self.bytes_of(part)).sum()
    }

    /// Returns the size of a transaction, as `shell` counts it.
    pub(super) fn bytes_of(&self, part: usize) -> u64 {
        let frame = [self.before(part), self.after(part)].concat();
        let frame: u64 = frame.iter().map(|text| counted_bytes(text.len())).sum();
        frame + self.sent_entries(part).map(Entry::cost).sum::<u64>()
    }

    fn has_journal(&self) -> bool {
        self.parts.len() > 1
    }

    fn sent_entries(&self, part: usize) -> impl Iterator<Item = &Entry> {
        self.entries[self.parts[part].clone()].iter().filter(|entry| entry.role != Role::Note || self.has_journal())
    }

    fn before(&self, part: usize) -> Vec<String> {
        let mut texts = vec![DEFER_FOREIGN_KEYS.to_owned()];
        if self.has_journal() {
            texts.push(journal::create());
            texts.extend(self.frame.notes.iter().filter(|_| part == 0).cloned());
        }
        if part == 0 {
            texts.extend_from_slice(&self.frame.setup);
        }
        texts.extend_from_slice(&self.frame.opening);
        texts
    }

    fn after(&self, part: usize) -> Vec<String> {
        let mut texts = self.frame.closing.clone();
        if part + 1 == self.parts.len() {
            texts.extend_from_slice(&self.frame.finish);
            texts.extend(self.has_journal().then(journal::remove));
        }
        texts
    }

    /// Returns the role of each statement of a transaction.
    pub(super) fn roles(&self, part: usize) -> Vec<Role> {
        let [before, after] = [self.before(part), self.after(part)].map(|texts| vec![Role::Frame; texts.len()]);
        before.into_iter().chain(self.sent_entries(part).map(|entry| entry.role)).chain(after).collect()
    }

    /// Returns the statements of a transaction, without BEGIN and COMMIT. It reads each when it is needed.
    pub(super) fn texts(&self, part: usize) -> impl Iterator<Item = io::Result<String>> + use<> {
        let file = Arc::clone(&self.file);
        let entries: Vec<_> = self.sent_entries(part).copied().collect();
        let rows = entries.into_iter().map(move |entry| entry.read(&file));
        self.before(part).into_iter().map(Ok).chain(rows).chain(self.after(part).into_iter().map(Ok))
    }
}
