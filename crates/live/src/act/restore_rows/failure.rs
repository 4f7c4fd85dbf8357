//! Why the work on the local files has ended.

use std::io;

use crate::error::{Error, Obstacle};
use crate::observe::extensions::message_of;

pub(super) type Outcome<T> = Result<T, Failure>;

#[derive(Debug)]
pub(super) enum Failure {
    Sqlite(rusqlite::Error),
    Refused(Problems),
    Other(Error),
}

/// The reasons to write nothing. Each says what is wrong, and on further lines what to do.
#[derive(Debug, Default)]
pub(super) struct Problems {
    messages: Vec<String>,
    obstacles: Vec<Obstacle>,
}

impl Problems {
    pub(super) fn add(&mut self, message: String) {
        self.messages.push(message);
    }

    pub(super) fn extend(&mut self, messages: impl IntoIterator<Item = String>) {
        self.messages.extend(messages);
    }

    /// Adds a risk that `--allow` can accept.
    pub(super) fn add_obstacle(&mut self, id: &'static str, message: String) {
        let obstacle = Obstacle::new(id, message);
        self.messages.push(obstacle.to_string());
        self.obstacles.push(obstacle);
    }

    /// Fails if there is a problem.
    pub(super) fn check(self) -> Outcome<()> {
        if self.messages.is_empty() { Ok(()) } else { Err(Failure::Refused(self)) }
    }
}

impl Failure {
    pub(super) fn refused(message: String) -> Self {
        Self::Refused(Problems { messages: vec![message], obstacles: Vec::new() })
    }

    /// Names the table that an error of SQLite is about.
    pub(super) fn about(self, table: &str) -> Self {
        match self {
            Self::Sqlite(_) => Self::refused(format!("the table {table} can't be compared: {}", self.reason())),
            other => other,
        }
    }

    pub(super) fn reason(&self) -> String {
        match self {
            Self::Sqlite(error) => message_of(error),
            Self::Refused(problems) => problems.messages.join("\n"),
            Self::Other(error) => error.to_string(),
        }
    }
}

impl From<rusqlite::Error> for Failure {
    fn from(error: rusqlite::Error) -> Self {
        Self::Sqlite(error)
    }
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Other(Error::cannot("write a temporary file", error))
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self::Other(error)
    }
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        let reason = failure.reason();
        let error = match failure {
            Failure::Sqlite(_) => Self::refused(format!("cannot compare the rows on this machine: {reason}")),
            Failure::Refused(problems) => Self::refused(reason).with_obstacles(problems.obstacles),
            Failure::Other(error) => error,
        };
        error.and("Nothing was changed")
    }
}
