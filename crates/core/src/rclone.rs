//! The kinds of stores that rclone has, and their options. A newer rclone may know more.

const TABLE: &str = include_str!("rclone.txt");

/// The options with which rclone checks the key of an SFTP server.
pub(crate) const HOST_KEY_OPTIONS: [&str; 3] = ["known_hosts_file", "host_keys", "ssh"];

/// The folder in which the job's container has the keys of the store's Secret.
pub const SECRET_FOLDER: &str = "/etc/rqlite-remote";

/// A kind of store.
#[derive(Debug, Clone, Copy)]
pub struct Backend {
    names: &'static str,
    required: &'static str,
    secrets: &'static str,
}

impl Backend {
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        TABLE.lines().skip(1).filter_map(|line| {
            let mut columns = line.split(';');
            Some(Self { names: columns.next()?, required: columns.next()?, secrets: columns.next()? })
        })
    }

    /// Finds it by the value of `type`.
    pub fn find(name: &str) -> Option<Self> {
        Self::all().find(|backend| backend.names().any(|it| it == name))
    }

    pub(crate) fn names(self) -> impl Iterator<Item = &'static str> {
        self.names.split_whitespace()
    }

    /// Returns the required options that aren't set.
    pub fn missing(self, is_set: impl Fn(&str) -> bool) -> Vec<&'static str> {
        // With an external ssh command, SFTP ignores its other options.
        self.required.split_whitespace().filter(|option| !is_set(option) && !is_set("ssh")).collect()
    }

    /// Returns the options that contain passwords, keys or tokens.
    pub fn secrets(self) -> impl Iterator<Item = &'static str> {
        self.secrets.split_whitespace()
    }
}
