//! Compares the database of each node with the backup that was loaded.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Seek as _, SeekFrom};
use std::path::Path;

use twox_hash::XxHash3_128;

use super::Restore;
use super::source::temporary;
use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::error::{Error, Result};
use crate::observe::content::{Content, HEADER_BYTES};
use crate::observe::gather::LiveObservation;

impl Release {
    pub(super) async fn check_nodes(&self, current: &LiveObservation, restore: &Restore) -> Result<()> {
        let index = current.leader()?.1.database_index;
        let mut wrong = Vec::new();
        for (pod, _) in current.seen.in_contact() {
            self.options.step(&format!("Comparing {} with the backup", pod.name));
            let node = current.node(&pod.name)?;
            let tables = self.options.retry(|| async {
                let state = node.state().await?;
                if state.database_index.max(state.snapshot_index) < index {
                    return Err(Error::failed(format!("{} hasn't caught up", pod.name)));
                }
                self.different_tables(node, &state, restore).await
            });
            let tables = tables.await?;
            wrong.extend((!tables.is_empty()).then(|| format!("{} in {tables:?}", pod.name)));
        }
        if wrong.is_empty() {
            return Ok(());
        }
        let rows = current.seen.commands.rqchart("status", "--rows");
        let message = format!("the backup was loaded, but these pods differ from it: {}", wrong.join("; "));
        Err(Error::failed(message)
            .and(&format!("If clients are writing, that is expected. This compares the pods with each other: {rows}")))
    }

    /// A node usually has the same pages as the backup, which is already checked. Only other files are read row by row.
    async fn different_tables(&self, node: &Node, state: &NodeState, restore: &Restore) -> Result<Vec<String>> {
        let file = temporary()?;
        self.download(node, state, false, file.path()).await?;
        if hash_pages(file.path()).await? == restore.pages {
            return Ok(Vec::new());
        }
        Ok(Content::read(file.path(), &format!("the backup of {}", node.pod)).await?.differences(&restore.content))
    }
}

/// Returns the hash of a SQLite file without its header, where rqlited changes the journal mode.
pub(super) async fn hash_pages(path: &Path) -> Result<u128> {
    let owned = path.to_owned();
    let hash = tokio::task::spawn_blocking(move || read_pages(&owned)).await.expect("it returns its errors");
    hash.map_err(|error| Error::file("read", path, error))
}

fn read_pages(path: &Path) -> io::Result<u128> {
    let (mut file, mut hash) = (BufReader::with_capacity(1 << 18, File::open(path)?), XxHash3_128::new());
    file.seek(SeekFrom::Start(HEADER_BYTES as u64))?;
    while let count @ 1.. = file.fill_buf()?.len() {
        hash.write(file.buffer());
        file.consume(count);
    }
    Ok(hash.finish_128())
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "these tests write files")]
mod tests {
    use super::*;

    #[test]
    fn each_byte_after_the_header_counts() {
        let with_change = |at: usize| {
            let (file, mut bytes) = (temporary().unwrap(), vec![0; 300_000]);
            bytes[at] = 1;
            std::fs::write(&file, bytes).unwrap();
            read_pages(file.path()).unwrap()
        };
        assert_eq!([99, 100, 299_999].map(|at| with_change(at) == with_change(18)), [true, false, false]);
    }
}
