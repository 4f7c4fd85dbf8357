//! Charts as `.tgz` archives. The same chart always gives the same bytes.
//!
//! [`unpack`] doesn't trust an archive: it limits the size while it reads, and takes only files that belong to a chart.

use std::collections::BTreeMap;
use std::io::{Read, Write};

use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use tar::{Archive, Builder, EntryType, Header};

use super::{FOR_HELM, Role, Unused, embedded_file};
use crate::{Chart, Error};

/// The most bytes that an archive may unpack to.
const MAX_BYTES: u64 = 8 << 20;

/// Returns the archive's file name, such as `rqlite-0.1.0.tgz`.
pub fn file_name(chart: &Chart) -> String {
    format!("{}-{}.tgz", chart.info().name, chart.info().version)
}

/// Packs a chart as a gzipped tar archive. Its files are in a folder with the chart's name.
///
/// Each archive has the file that makes Helm refuse to install it. Helm would install a chart without templates as an empty release.
///
/// # Panics
///
/// If a path has a character that tar forbids, which no file on a disk has.
pub fn pack(chart: &Chart) -> Vec<u8> {
    // Times, users and the like would make the archive depend on the machine.
    let mut archive = Builder::new(Vec::new());
    let for_helm = embedded_file(FOR_HELM).map(|text| (FOR_HELM, text));
    let files: BTreeMap<_, _> = for_helm.into_iter().chain(chart.files()).collect();
    for (path, text) in files {
        let mut header = Header::new_ustar();
        header.set_entry_type(EntryType::Regular);
        header.set_mode(0o644);
        header.set_mtime(0);
        header.set_uid(0);
        header.set_gid(0);
        header.set_size(text.len() as u64);
        let path = format!("{}/{path}", chart.info().name);
        archive
            .append_data(&mut header, path, text.as_bytes())
            .expect("writing to memory fails only for an invalid path");
    }
    gzip(&archive.into_inner().expect("writing to memory does not fail"))
}

/// Compresses bytes as gzip. The header has no file name, time or operating system.
fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes).expect("writing to memory does not fail");
    encoder.finish().expect("writing to memory does not fail")
}

/// Unpacks the archive of a chart.
///
/// # Errors
///
/// If the bytes aren't a gzipped tar archive, are damaged or too large, or contain no valid chart.
pub fn unpack(bytes: &[u8]) -> Result<Chart, Error> {
    let mut bounded = MultiGzDecoder::new(bytes).take(MAX_BYTES);
    let mut unused = Vec::new();
    let files = read_files(&mut bounded, &mut unused);
    if bounded.limit() == 0 {
        return Err(archive_error(format!("it unpacks to more than {MAX_BYTES} bytes")));
    }
    let chart = Chart::from_files(files?)?;
    unused.extend(chart.unused().map(|(path, reason)| (path.to_owned(), reason)));
    Ok(chart.with_unused(unused))
}

fn archive_error(reason: String) -> Error {
    Error::Chart { file: "archive".to_owned(), reason }
}

/// Reads the chart's files. The folder that contains them may have any name.
fn read_files(mut reader: impl Read, unused: &mut Vec<(String, Unused)>) -> Result<Vec<(String, String)>, Error> {
    let invalid = |error| archive_error(format!("it is not a gzipped tar archive: {error}"));
    let mut files = Vec::new();
    for entry in Archive::new(&mut reader).entries().map_err(invalid)? {
        let mut entry = entry.map_err(invalid)?;
        let full_path = entry.path().map_err(invalid)?.to_string_lossy().into_owned();
        let Some((_, path)) = full_path.split_once('/') else { continue };
        let path = path.trim_end_matches('/');
        let (entry_type, role) = (entry.header().entry_type(), Role::of(path));
        let is_link = entry_type != EntryType::Regular;
        let mut bytes = Vec::new();
        entry.read_to_end(&mut bytes).map_err(invalid)?;
        match role {
            _ if entry_type == EntryType::Directory && role != Role::Source || role == Role::Litter => {}
            // If a link were skipped, the release would lack objects.
            _ if is_link && (role == Role::Source || Role::of_folder(path) == Role::Source) => {
                return Err(archive_error(format!("{full_path} is a link or device, not a file")));
            }
            Role::Unknown => unused.push((path.to_owned(), Unused::Unknown)),
            _ if is_link => unused.push((path.to_owned(), Unused::Link)),
            _ => match role.read(bytes) {
                Some(text) => files.push((path.to_owned(), text)),
                None if role == Role::Source => return Err(archive_error(format!("{full_path} is not UTF-8 text"))),
                None => unused.push((path.to_owned(), Unused::NotText)),
            },
        }
    }
    // Reading to the end also checks gzip's checksum.
    let mut rest = Vec::new();
    reader.read_to_end(&mut rest).map_err(invalid)?;
    if rest.iter().any(|byte| *byte != 0) {
        return Err(archive_error("it has more data after the end of its tar archive".to_owned()));
    }
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_header_of_gzip_is_the_same_on_every_machine() {
        // RFC 1952: deflate, no flags, no time, best compression, unknown operating system.
        assert_eq!(pack(&Chart::embedded())[..10], [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 2, 255]);
    }

    #[test]
    fn packed_charts_can_be_unpacked() {
        let chart = Chart::embedded();
        let bytes = pack(&chart);
        assert_eq!(bytes, pack(&chart));
        let files = |chart: &Chart| chart.files().map(|(path, text)| format!("{path}\n{text}")).collect::<Vec<_>>();
        assert_eq!(files(&unpack(&bytes).unwrap()), files(&chart));
    }

    #[test]
    fn other_files_are_refused() {
        for bytes in [b"".as_slice(), b"not gzip", &pack(&Chart::embedded())[..200]] {
            assert!(matches!(unpack(bytes), Err(Error::Chart { .. })));
        }
    }

    #[test]
    fn damaged_archives_and_data_after_the_end_are_refused() {
        let whole = pack(&Chart::embedded());
        let checksum = whole.len() - 8;
        for at in [checksum, checksum + 4] {
            let mut damaged = whole.clone();
            damaged[at] ^= 1;
            assert!(unpack(&damaged).is_err(), "{at}");
        }
        assert!(unpack(&whole[..checksum]).is_err());
        assert!(unpack(&[whole.as_slice(), b"garbage"].concat()).is_err());
        assert!(unpack(&[whole.as_slice(), &gzip(b"more")].concat()).is_err());
        // tar may fill its last block with zeros.
        assert!(unpack(&[whole.as_slice(), &gzip(&[0; 512])].concat()).is_ok());
    }

    #[test]
    fn a_link_instead_of_a_file_is_refused() {
        let mut archive = Builder::new(Vec::new());
        let mut header = Header::new_ustar();
        header.set_entry_type(EntryType::Symlink);
        header.set_size(0);
        archive.append_link(&mut header, "rqlite/scripts/start.sh", "/etc/passwd").unwrap();
        let refused = unpack(&gzip(&archive.into_inner().unwrap())).unwrap_err().to_string();
        assert_eq!(refused, "the chart's archive: rqlite/scripts/start.sh is a link or device, not a file");
    }

    #[test]
    fn an_archive_that_unpacks_to_too_much_is_refused() {
        let huge = "#".repeat(usize::try_from(MAX_BYTES).unwrap());
        let chart = Chart::from_files(
            Chart::embedded()
                .files()
                .map(|(path, text)| (path.to_owned(), text.to_owned()))
                .chain([("values.yaml".to_owned(), huge)]),
        );
        assert!(unpack(&pack(&chart.unwrap())).is_err());
    }
}
