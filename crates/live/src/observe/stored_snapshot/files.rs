//! Reads the list that `folder.sh` prints, and finds the files of the newest snapshot.

use serde_json::Value;

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Listing {
    /// The databases and WALs, in the order in which they were stored.
    files: Vec<StoredFile>,
    /// The snapshots that have a description.
    described: Vec<Vec<u64>>,
    /// The first description of a snapshot that can't be parsed.
    broken_description: Option<String>,
    /// Whether a load has replaced the database since the newest snapshot.
    pub(super) is_outdated: bool,
    /// Whether the database file has changes that are waiting for the next snapshot.
    pub(super) has_staged_files: bool,
    pub(super) is_being_merged: bool,
    /// The CRC-32C that the database file had at the last snapshot.
    pub(super) database_checksum: Option<u32>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct StoredFile {
    pub(super) path: String,
    /// The content of the file with its checksum.
    sidecar: Value,
}

/// The files by their use for the newest snapshot.
pub(super) struct Parts<'a> {
    pub(super) superseded: &'a [StoredFile],
    pub(super) database: &'a StoredFile,
    pub(super) wals: &'a [StoredFile],
}

impl Listing {
    /// Returns `None` if the folder of the snapshots doesn't exist.
    pub(super) fn parse(output: &str) -> Option<Self> {
        let mut lines = output.lines().map(|line| line.split_once(' ').unwrap_or((line, "")));
        lines.next().filter(|(path, _)| *path == "wsnapshots")?;
        let mut listing = Self::default();
        for (path, text) in lines {
            let json: Value = serde_json::from_str(text).unwrap_or_default();
            match path {
                "clean_snapshot" => {
                    listing.database_checksum = json["crc32"].as_u64().and_then(|it| it.try_into().ok());
                }
                "wsnapshots/FULL_NEEDED" => listing.is_outdated = true,
                "wsnapshots/REAP_PLAN" => listing.is_being_merged = true,
                _ if path.starts_with("wal-staging/") => listing.has_staged_files = true,
                _ if path.ends_with(".json") && json.is_object() => listing.described.push(snapshot_of(path)),
                _ if path.ends_with(".json") => listing.broken_description = Some(path.to_owned()),
                _ => listing.files.push(StoredFile { path: path.to_owned(), sidecar: json }),
            }
        }
        listing.files.sort_by_key(|file| (file.snapshot(), !file.is_database(), file.path.clone()));
        Some(listing)
    }

    /// Whether it has the files of an earlier listing, and at most further WALs.
    pub(super) fn extends(&self, earlier: &Self) -> bool {
        let added = self.files.strip_prefix(earlier.files.as_slice());
        !self.is_being_merged && added.is_some_and(|added| !added.iter().any(StoredFile::is_database))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// An error completes a sentence that begins with the snapshot.
    pub(super) fn parts(&self) -> Result<Parts<'_>, String> {
        if let Some(path) = &self.broken_description {
            return Err(format!("is damaged: {path} is no JSON"));
        }
        let lacks_description = |file: &&StoredFile| !self.described.contains(&file.snapshot());
        if let Some(file) = self.files.iter().find(lacks_description) {
            return Err(format!("is damaged: the meta.json beside {} is missing", file.path));
        }
        let at = self.files.iter().rposition(StoredFile::is_database).ok_or("is damaged: its data.db is missing")?;
        Ok(Parts { superseded: &self.files[..at], database: &self.files[at], wals: &self.files[at + 1..] })
    }
}

impl StoredFile {
    fn snapshot(&self) -> Vec<u64> {
        snapshot_of(&self.path)
    }

    fn is_database(&self) -> bool {
        self.path.ends_with("/data.db")
    }

    /// Whether rqlited accepts a content with this CRC-32C.
    pub(super) fn accepts(&self, checksum: u32) -> bool {
        self.sidecar["disabled"] == true || self.sidecar["crc"] == format!("{checksum:08x}")
    }
}

/// Returns the term, the index and the time, which are the name of a file's folder.
fn snapshot_of(path: &str) -> Vec<u64> {
    let folder = path.split('/').nth(1).unwrap_or_default();
    folder.split('-').filter_map(|number| number.parse().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(files: &str) -> Result<String, String> {
        let with_description = |file: &str| {
            let folder = file.split('/').next().unwrap().replace("3-3-3", "other");
            format!("wsnapshots/{folder}/meta.json {{}}\nwsnapshots/{file}\n")
        };
        let lines: String = files.split(',').map(with_description).collect();
        let listing = Listing::parse(&format!("wsnapshots \n{lines}")).unwrap();
        let names = |files: &[StoredFile]| files.iter().map(|it| &it.path[11..]).collect::<Vec<_>>().join(" ");
        let Parts { superseded, database, wals } = listing.parts()?;
        Ok(format!("{} | {} | {}", names(superseded), &database.path[11..], names(wals)))
    }

    #[test]
    fn the_newest_database_and_the_later_wals_are_the_snapshot() {
        assert_eq!(
            parts("2-10-1/data.db,2-8-1/data.db,10-12-1/1.wal,2-10-1/data-0.wal,2-11-1/2.wal,2-9-1/1.wal").unwrap(),
            "2-8-1/data.db 2-9-1/1.wal | 2-10-1/data.db | 2-10-1/data-0.wal 2-11-1/2.wal 10-12-1/1.wal"
        );
        assert!(parts("2-9-1/1.wal").unwrap_err().contains("data.db is missing"));
        assert!(parts("2-9-1/meta.json {\"In,2-9-1/data.db").unwrap_err().contains("meta.json is no JSON"));
        assert!(parts("3-3-3/data.db").unwrap_err().contains("meta.json beside wsnapshots/3-3-3/data.db is missing"));
        assert_eq!(Listing::parse(""), None);
    }

    #[test]
    fn a_file_needs_its_checksum() {
        for (sidecar, expected) in [
            (r#"{"crc":"0000002a","type":"castagnoli"}"#, true),
            (r#"{"crc":"0000002b","type":"castagnoli"}"#, false),
            (r#"{"disabled":true}"#, true),
            ("", false),
        ] {
            let listing = Listing::parse(&format!("wsnapshots \nwsnapshots/1-1-1/data.db {sidecar}")).unwrap();
            assert_eq!(listing.files[0].accepts(42), expected, "{sidecar}");
        }
    }
}
