//! The preflight checks that need requests. They ask the cluster whether it can take the steps that were decided.

mod admission;
mod certificates;
mod dry_run;
mod health;
mod hooks;
mod local_volumes;
mod names;
mod nodes;
mod quota;
mod rbac;
mod requirements;
mod room;
mod spread;
mod uploads;

use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::judge::change::ids::{HOOKS_NEED_DATABASE, UNHEALTHY};
use crate::judge::change::{Change, Desired, Obstacle};

pub(super) use health::check_members;
#[cfg(test)]
pub(super) use rbac::action_permissions;

/// The results of a check.
#[derive(Default)]
struct Report {
    obstacles: Vec<Obstacle>,
    warnings: Vec<String>,
    /// Dry runs that a quota has refused, with their messages. They become obstacles unless the quota is counted exactly.
    over_quota: Vec<(String, Error)>,
}

impl Report {
    fn add(&mut self, id: &'static str, message: String) {
        self.obstacles.push(Obstacle::new(id, message));
    }
}

impl Cluster {
    /// Adds the obstacles and warnings of a change.
    pub(super) async fn run_preflight_checks(&self, change: &mut Change) -> Result<()> {
        let changes_database = !change.kind.leaves_database();
        let found = tokio::try_join!(
            self.check_names(change),
            self.check_rbac(change),
            self.check_dry_run(change),
            self.check_admission(change),
            self.check_requirements(change),
            only_if(changes_database, Box::pin(self.check_certificates(change))),
            self.check_nodes(change),
            Box::pin(self.check_health(change)),
            only_if(changes_database, self.check_room(change)),
            only_if(changes_database, self.check_uploads(change)),
            Box::pin(self.check_hooks(change)),
        )?;
        for Report { obstacles, warnings, .. } in <[_; 11]>::from(found) {
            if obstacles.iter().any(|obstacle| obstacle.id == UNHEALTHY) {
                change.accept_unhealthy_cluster();
            }
            change.refuse(obstacles);
            change.warnings.extend(warnings);
        }
        if changes_database {
            Box::pin(self.add_way_without_database(change)).await;
        }
        Ok(())
    }

    /// Says in the last refusal of a rollback how it reaches the application by itself.
    async fn add_way_without_database(&self, change: &mut Change) {
        let Desired { release, objects, hooks, intent, .. } = &change.desired;
        let is_explained = change.obstacles.iter().any(|it| it.id == HOOKS_NEED_DATABASE);
        let number = intent.rollback_to().filter(|_| !is_explained && change.can_go_on_without_database());
        if let Some((number, last)) = number.zip(change.obstacles.last_mut()) {
            let way = self.way_without_database(release, number, objects, hooks).await;
            last.message = format!("{}\n  {way}", last.message);
        }
    }
}

async fn only_if(is_needed: bool, check: impl Future<Output = Result<Report>>) -> Result<Report> {
    if is_needed { check.await } else { Ok(Report::default()) }
}
