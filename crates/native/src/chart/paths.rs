//! What the path of a file means in a chart.

use std::borrow::Cow;

use super::{CUSTOM_SCHEMA, FOR_HELM};
use crate::encoding::decode;

/// The names of the template whose text `apply` prints at its end.
pub(super) const NOTES: [&str; 2] = ["templates/NOTES.txt", "templates/NOTES.txt.tera"];
/// The folder of the files that templates can read.
pub(crate) const FILES: &str = "files/";

/// The purpose of a file in a chart's folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// Rendering needs it, so it is an error if it can't be read.
    Source,
    /// The notes, or a file below `files/`.
    Data,
    /// It is only packed.
    Documentation,
    /// An operating system, an editor or another tool has left it.
    Litter,
    /// It gets a warning.
    Unknown,
}

/// Why a file isn't a part of its chart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unused {
    /// Its path has no meaning.
    Unknown,
    /// It is below `files/`, and no template reads any file.
    Unread,
    /// It isn't UTF-8.
    NotText,
    /// It is a link that can't be followed, or no regular file.
    Link,
}

impl Role {
    /// Returns the role of a file. Its path has `/` between folders.
    pub fn of(path: &str) -> Self {
        let (folder, rest) = path.split_once('/').unwrap_or(("", path));
        let has_ending = |endings: &[&str]| !rest.contains('/') && endings.iter().any(|end| rest.ends_with(end));
        match folder {
            _ if path.split('/').any(|name| matches!(name, "" | "." | "..")) || path.contains(['\0', '\\']) => {
                Self::Unknown
            }
            _ if path.split('/').any(is_litter) => Self::Litter,
            _ if NOTES.contains(&path) => Self::Data,
            _ if path == FOR_HELM => Self::Documentation,
            "" if matches!(path, "Chart.yaml" | "values.yaml" | CUSTOM_SCHEMA) => Self::Source,
            "" if matches!(path, "LICENSE" | "README.md" | "values.schema.json") => Self::Documentation,
            "templates" if rest.ends_with(".tera") || has_ending(&[".yaml", ".yml"]) => Self::Source,
            "scripts" if has_ending(&[".sh"]) => Self::Source,
            "dashboards" if has_ending(&[".json"]) => Self::Source,
            "examples" if has_ending(&[".yaml"]) => Self::Documentation,
            "files" => Self::Data,
            // Such as .helmignore, and the chart's own package.
            "" if path.ends_with(".tgz") => Self::Litter,
            _ if path.split('/').any(|name| name.starts_with('.')) => Self::Litter,
            _ => Self::Unknown,
        }
    }

    /// Returns the role of the most important file that a folder can have.
    pub fn of_folder(path: &str) -> Self {
        match path.split('/').next() {
            _ if path.split('/').any(is_litter) => Self::Litter,
            Some("files") => Self::Data,
            _ if path.split('/').any(|name| name.starts_with('.')) => Self::Litter,
            _ if matches!(path, "templates" | "scripts" | "dashboards") => Self::Source,
            Some("templates") => Self::Data,
            _ if path == "examples" => Self::Documentation,
            _ => Self::Unknown,
        }
    }

    /// Returns the text of such a file, unless it has invalid bytes. Data must be UTF-8, because it is never converted.
    /// Documentation may have any encoding.
    pub fn read(self, bytes: Vec<u8>) -> Option<String> {
        match self {
            Self::Source => decode(&bytes).ok().map(Cow::into_owned),
            Self::Documentation => Some(String::from_utf8_lossy(&bytes).into_owned()),
            _ => String::from_utf8(bytes).ok(),
        }
    }

    /// Whether the file belongs to a chart.
    pub fn is_kept(self) -> bool {
        !matches!(self, Self::Litter | Self::Unknown)
    }
}

fn is_litter(name: &str) -> bool {
    matches!(name, ".DS_Store" | "__MACOSX" | "Thumbs.db" | "desktop.ini" | ".git" | ".gitkeep" | ".gitignore")
        || ["._", ".#"].iter().any(|start| name.starts_with(start))
        || ["~", ".swp", ".swo"].iter().any(|end| name.ends_with(end))
        || name.starts_with('#') && name.ends_with('#')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_path_has_a_role() {
        for (role, paths) in [
            (Role::Source, "templates/a.yaml templates/web/db/a.yaml.tera templates/.a.tera scripts/a.sh"),
            (Role::Data, "templates/NOTES.txt files/.env files/sql/1.sql"),
            (
                Role::Litter,
                "templates/._a.tera templates/.#a.tera files/.DS_Store files/a~ .helmignore .github/a a-1.tgz",
            ),
            (
                Role::Unknown,
                "templates/web/a.yaml templates/_a.tpl NOTES.txt migrations/1.sql files/../a files//a /files/a",
            ),
        ] {
            paths.split(' ').for_each(|path| assert_eq!(Role::of(path), role, "{path}"));
        }
    }
}
