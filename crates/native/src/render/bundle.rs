//! Joins rendered documents for output: as one stream, as one file for each template, or as a zip archive.

#[cfg(feature = "package")]
use std::io::Write as _;

use rqchart_yaml::writer;

use crate::Document;

/// Returns all documents as one YAML stream, each after a comment that names its template.
pub fn stream(documents: &[&Document], chart_name: &str) -> String {
    let mut text = String::new();
    for document in documents {
        text.extend(["---\n# Source: ", chart_name, "/", &document.template, "\n", &document.text]);
    }
    text
}

/// Returns one file for each template, with the paths that `helm template --output-dir` uses.
pub fn files(documents: &[&Document], chart_name: &str) -> Vec<(String, String)> {
    let mut files: Vec<(String, Vec<&Document>)> = Vec::new();
    for document in documents {
        let path = format!("{chart_name}/{}", document.template);
        match files.iter_mut().find(|(known, _)| *known == path) {
            Some((_, documents)) => documents.push(document),
            None => files.push((path, vec![document])),
        }
    }
    files.into_iter().map(|(path, documents)| (path, stream(&documents, chart_name))).collect()
}

/// The file that lists the others of a folder for kustomize.
///
/// kustomize, Flux and Argo CD know it by three names. With this one, `kubectl apply -R -f` doesn't take it for an object.
pub const KUSTOMIZATION: &str = "Kustomization";

/// Returns the text of a [`KUSTOMIZATION`] that lists files and folders beside it, in the order of their names.
pub fn kustomization<'a>(resources: impl IntoIterator<Item = &'a str>) -> String {
    // rqchart replaces only files that begin like this, so another comment would make it leave those of earlier versions alone.
    let mut text = "# rqchart updates this list until somebody edits this file.\n\
        apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n"
        .to_owned();
    let mut resources: Vec<_> = resources.into_iter().collect();
    resources.sort_unstable();
    text.extend(resources.into_iter().map(|path| format!("  - {}\n", writer::string(path))));
    text
}

/// Packs files into a compressed zip archive. The same files give the same bytes.
///
/// It uses only the basic format (PKWARE's APPNOTE 6.3, sections 4.3.7, 4.3.12 and 4.3.16): no encryption, no 64-bit sizes,
/// names in UTF-8. Every file is dated 1980-01-01, the earliest date that zip has.
///
/// # Panics
///
/// When a file or the archive is larger than 4 GiB, or there are more than 65,535 files.
#[cfg(feature = "package")]
pub fn zip(files: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Vec<u8> {
    let mut archive = Vec::new();
    let mut directory = Vec::new();
    for (name, content) in files {
        let (name, content) = (name.as_ref(), content.as_ref());
        let offset = to_u32(archive.len());
        let mut deflated = flate2::write::DeflateEncoder::new(Vec::new(), flate2::Compression::best());
        deflated.write_all(content).expect("writing to memory does not fail");
        let deflated = deflated.finish().expect("writing to memory does not fail");
        let mut checksum = flate2::Crc::new();
        checksum.update(content);

        // The part that the file's header and its entry in the directory share.
        let mut entry = Vec::new();
        entry.extend(20_u16.to_le_bytes()); // needs version 2.0, for deflate
        entry.extend((1_u16 << 11).to_le_bytes()); // names are UTF-8
        entry.extend(8_u16.to_le_bytes()); // deflate
        entry.extend(0_u16.to_le_bytes()); // time: 00:00
        entry.extend((1_u16 << 5 | 1).to_le_bytes()); // date: 1980-01-01
        entry.extend(checksum.sum().to_le_bytes());
        entry.extend(to_u32(deflated.len()).to_le_bytes());
        entry.extend(to_u32(content.len()).to_le_bytes());
        entry.extend(to_u16(name.len()).to_le_bytes());
        entry.extend(0_u16.to_le_bytes()); // no extra fields

        archive.extend(b"PK\x03\x04");
        archive.extend(&entry);
        archive.extend(name.as_bytes());
        archive.extend(deflated);

        directory.extend(b"PK\x01\x02");
        directory.extend(20_u16.to_le_bytes()); // made by version 2.0
        directory.extend(entry);
        directory.extend([0; 2 + 2 + 2 + 4]); // no comment, disk 0, no attributes
        directory.extend(offset.to_le_bytes());
        directory.extend(name.as_bytes());
    }
    let (start, size, files) = (to_u32(archive.len()), to_u32(directory.len()), to_u16(files.len()));
    archive.extend(directory);
    archive.extend(b"PK\x05\x06");
    archive.extend([0; 2 + 2]); // one disk, number 0
    archive.extend(files.to_le_bytes());
    archive.extend(files.to_le_bytes());
    archive.extend(size.to_le_bytes());
    archive.extend(start.to_le_bytes());
    archive.extend(0_u16.to_le_bytes()); // no comment
    archive
}

#[cfg(feature = "package")]
fn to_u32(size: usize) -> u32 {
    u32::try_from(size).expect("at most 4 GiB")
}

#[cfg(feature = "package")]
fn to_u16(number: usize) -> u16 {
    u16::try_from(number).expect("at most 65,535")
}
