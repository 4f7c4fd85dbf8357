//! Drills: real `rqlited` processes run a rendered release while a drill kills pods, cuts networks or removes disks.
//!
//! - [`drills`] has the table of drills, and one module for each subject.
//! - A drill acts and waits through its [`stage::Stage`], which also has a client that writes all the time.
//! - [`Cluster`] is the interface to the place where the release runs: [`netns`] (plain processes) or [`kubernetes`].
//!
//! A drill may only use what a user of Kubernetes sees: rows, members, leaders, readiness. It must not depend on the kind of
//! cluster, nor on how the chart reaches its goal.

pub mod checks;
pub mod cluster;
pub mod credentials;
pub mod disk_full;
pub mod drills;
pub mod failed_restore;
pub mod history;
pub mod http;
pub mod isolation;
pub mod kubernetes;
pub mod load;
pub mod manifests;
pub mod netns;
pub mod report;
pub mod rqlite;
pub mod stage;
pub mod store;
pub mod tls;
pub mod trial;
pub mod variant;
pub mod watch;

pub use cluster::{Cluster, Failure, Outcome};
