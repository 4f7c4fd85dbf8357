//! Says what a take-over does to the other tool, and refuses one while Helm is at work. It deletes none of that tool's objects.

use rqchart::Manifest;
use rqchart::internal::ownership::tool_title;
use rqchart::internal::plan::inventory::{delete_arguments, is_database};
use rqchart::internal::views::PodView;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{is_rqlite_image, quoted};

use super::Obstacle;
use super::facts::Facts;
use super::ids::HELM_PENDING;
use crate::connect::commands::Commands;
use crate::observe::helm_records::{HelmRecord, LeftRecord, release_of};

pub(super) fn check_pending(Facts { take_over, .. }: &Facts) -> Vec<Obstacle> {
    let is_newest = |record: &&HelmRecord| {
        take_over.records.iter().all(|other| other.release != record.release || other.number <= record.number)
    };
    let obstacle = |HelmRecord { release, number, status, .. }: &HelmRecord| {
        let message = format!(
            "revision {number} of the Helm release {} is {status}, so Helm may still change its objects. Wait until Helm has ended",
            release.name
        );
        Obstacle::new(HELM_PENDING, message)
    };
    take_over.records.iter().filter(|it| it.is_pending()).filter(is_newest).map(obstacle).collect()
}

pub(super) fn warnings(Facts { take_over, commands, .. }: &Facts) -> Vec<String> {
    let mut titles: Vec<_> = take_over.taken.iter().map(tool_title).collect();
    titles.sort();
    titles.dedup();
    let about_marks =
        |title| format!("this removes the marks of {title}. If that still exists, it can change or delete the objects");
    let mut warnings: Vec<_> = titles.iter().map(about_marks).collect();
    warnings.extend(take_over.left.iter().map(|object| about_left_object(object, commands)));
    for release in take_over.helm_releases() {
        let is_of_release = |object: &&Manifest| release_of(object).as_ref() == Some(&release);
        let [taken, managed] =
            [&take_over.taken, &take_over.left].map(|objects| objects.iter().filter(is_of_release).cloned().collect());
        let record = LeftRecord { release, taken, managed };
        let lead = if record.managed.is_empty() { "After this change, delete only that record: " } else { "" };
        warnings.push(format!("{}. {lead}{}", record.risk(), record.advice(commands)));
    }
    warnings
}

fn about_left_object(object: &Manifest, commands: &Commands) -> String {
    let kubectl = |arguments: &str| commands.kubectl_in(object.namespace.as_deref(), arguments);
    let delete = kubectl(&delete_arguments(object));
    let stays = format!("{} stays, because the new manifests lack it", object.reference());
    if !is_rqlite(object) {
        return format!("{stays}. If nobody needs it: {delete}");
    }
    let workload = quoted(&format!("{}/{}", object.group_kind().resource(), object.name));
    let save = kubectl(&format!("exec {workload}"));
    let restore = commands.rqchart("restore", "--from old.sqlite");
    format!(
        "{stays}. It runs rqlite, and this run copies none of its rows. To copy them, stop its clients, and run: {save} -- sh -c \
         'wget -qO- http://127.0.0.1:4001/db/backup && sleep 3' > old.sqlite && {restore}\nWith users or TLS, follow \
         docs/migrating.md. Only then delete it: {delete}"
    )
}

pub(super) fn is_rqlite(object: &Manifest) -> bool {
    let mut containers = object.pod_template().into_iter().flat_map(|pod| PodView(pod).containers());
    is_database(object) || containers.any(|container| is_rqlite_image(container.image()))
}
