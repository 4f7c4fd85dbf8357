//! File paths inside containers.

/// Splits a path into its folders, after resolving `.`, `..` and repeated slashes.
///
/// ```
/// # use rqchart_core::internal::topology::path_segments;
/// assert_eq!(path_segments("/etc//rqlite/./"), ["etc", "rqlite"]);
/// assert_eq!(path_segments("/../tmp/../etc/rqlite"), ["etc", "rqlite"]);
/// ```
pub fn path_segments(path: &str) -> Vec<&str> {
    let mut segments = Vec::new();
    for segment in path.split('/') {
        match segment {
            "" | "." => {}
            ".." => _ = segments.pop(),
            _ => segments.push(segment),
        }
    }
    segments
}

/// Whether a path contains `..`, which Kubernetes rejects anywhere in it.
pub(crate) fn contains_parent(path: &str) -> bool {
    path.split('/').any(|segment| segment == "..")
}

/// Whether a path that should be relative to a folder is absolute or contains `..`.
pub(crate) fn may_leave_folder(path: &str) -> bool {
    path.starts_with('/') || contains_parent(path)
}

/// Whether a path is a folder or something inside it.
///
/// ```
/// # use rqchart_core::internal::topology::lies_in;
/// assert!(lies_in("/rqlite/file//data/raft", "/rqlite/file/data"));
/// assert!(!lies_in("/rqlite/file/data/../backups", "/rqlite/file/data"));
/// ```
pub fn lies_in(path: &str, folder: &str) -> bool {
    path_segments(path).starts_with(&path_segments(folder))
}
