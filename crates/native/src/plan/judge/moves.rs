//! Finds what a cluster of another chart has, and the release that replaces it lacks.

use rqchart_core::internal::flag_value;
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy, is_rqlite_image};
use rqchart_core::internal::rqlited::is_true;

use crate::Manifest;
use crate::objects::command_line::CommandLine;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::Sides;
use crate::releases::running::scripts_of;

/// A flag of rqlited, what it stands for, the setting that keeps it, and the consequence of its loss.
const FEATURES: [(&str, &str, &str, ConsequenceKind); 7] = [
    ("fk", "foreign keys are enforced", "rqlite.foreignKeys", ConsequenceKind::ProtectionRemoved),
    ("auth", "clients need a user", "auth", ConsequenceKind::UsersRemoved),
    ("http-cert", "clients use TLS", "tls.client", ConsequenceKind::ClientTlsRemoved),
    ("node-cert", "nodes use TLS", "tls.node", ConsequenceKind::NodeTlsRemoved),
    ("extensions-path", "SQLite has extensions", "rqlite.extensions", ConsequenceKind::ProtectionRemoved),
    ("cdc-config", "changes are sent to another system", "cdc", ConsequenceKind::ProtectionRemoved),
    ("auto-backup", "backups are uploaded", "backup.automatic", ConsequenceKind::AutomaticBackupsRemoved),
];

pub(super) fn concerns<'a>(sides: &'a Sides<'_>) -> Vec<(&'a Manifest, Concern)> {
    let [old, new] = sides.objects();
    let is_ours = |set: &&Manifest| set.is_kind("StatefulSet") && scripts_of(set).is_some();
    let is_replaced = |set: &&Manifest| {
        let container = set.as_set().rqlite_container();
        let stays = || new.iter().any(|other| other.is_kind(&set.kind) && other.name == set.name && !is_ours(&other));
        ["StatefulSet", "Deployment"].contains(&set.known_kind())
            && !container.runs_start_script()
            && is_rqlite_image(container.image())
            && !stays()
    };
    let Some(voters) = new.iter().find(is_ours).filter(|_| !old.iter().any(|set| is_ours(&set))) else {
        return Vec::new();
    };
    let is_on = |name: &str, value: Option<&str>| value.is_some_and(|value| name != "fk" || is_true(value));
    let replaced: Vec<_> =
        old.iter().filter(is_replaced).map(|set| (set, CommandLine::read(&set.object, old))).collect();
    let lost = FEATURES.iter().filter(|(name, ..)| {
        replaced.iter().any(|(_, line)| is_on(name, flag_value(&line.flags, name)))
            && !is_on(name, voters.as_set().rqlite_container().flag(name))
    });
    let concern = |&(_, meaning, setting, kind): &(&str, &str, &str, ConsequenceKind)| {
        let message = format!("in the old cluster {meaning}, but not in the new one. To keep that, set {setting}");
        (voters, Concern::new(kind, format!("StatefulSet/{}", voters.name), message, Remedy::None))
    };
    let deployments = replaced.iter().filter(|(set, line)| set.is_kind("Deployment") && line.starts > 0);
    lost.map(concern).chain(deployments.map(|(set, _)| (voters, copy_by_hand(set)))).collect()
}

/// The steps of a plan can back up only a StatefulSet. They would install an empty release, and delete the Deployment.
fn copy_by_hand(deployment: &Manifest) -> Concern {
    let message = "this Deployment runs rqlite, and the new release starts without its data".to_owned();
    let remedy = Remedy::Stop(format!("copy the rows as {MANUAL}/migrating.md#from-a-deployment shows"));
    Concern::new(ConsequenceKind::UnknownCluster, format!("Deployment/{}", deployment.name), message, remedy)
}

#[cfg(test)]
mod tests {
    use crate::plan::{ConsequenceKind, Sources, plan, text};
    use crate::{Target, objects, render};

    #[test]
    fn a_move_from_a_hand_written_set_copies_the_rows_and_names_what_is_dropped() {
        let old = "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: store}, spec: {serviceName: store, template: {spec: {containers: [
            {name: proxy, image: nginx}, {name: db, image: 'rqlite/rqlite:8.43.4', command: [sh, -c, 'rqlited -fk -auth /a.json /data']}]}}}}";
        let planned = |values| {
            let new = render(values, &Target::new("rqdb", "default")).unwrap().objects();
            plan(&objects::parse_text("old", old).unwrap(), &new, &Sources::default())
        };
        let text = text::plain(&planned(""));
        for part in [
            "foreign keys are enforced",
            "clients need a user",
            "Stop all clients",
            "store-0 -c db",
            "RQLITE_LOGIN",
            "Load the backup",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
        let kept = planned("{rqlite: {foreignKeys: true}, auth: {existingSecret: a}}");
        assert!(kept.consequences.iter().all(|it| !it.id.is_lost_protection()));
    }

    #[test]
    fn a_deployment_with_the_database_is_not_just_deleted() {
        let old =
            "{apiVersion: apps/v1, kind: Deployment, metadata: {name: store}, spec: {template: {spec: {containers: [
            {name: db, image: rqlite/rqlite, envFrom: [{configMapRef: {name: a}}]}]}}}}\n---\n\
            {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {ENABLE_FK: a}}";
        let new = render("", &Target::new("rqdb", "default")).unwrap().objects();
        let plan = plan(&objects::parse_text("old", old).unwrap(), &new, &Sources::default());
        assert_eq!(plan.consequences[0].id, ConsequenceKind::UnknownCluster);
        assert!(plan.steps[0].text.starts_with("Don't go on: copy the rows"), "{:?}", plan.steps);
        assert!(text::plain(&plan).contains("foreign keys are enforced"));
    }
}
