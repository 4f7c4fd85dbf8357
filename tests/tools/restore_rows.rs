//! `restore-rows` without Kubernetes: on a SQLite file that answers as rqlited does, and on real rqlited.

mod cases;
mod database;
mod oracle;
mod scenario;
