//! Derives the values of a release that this chart has rendered.

use rqchart_core::diagnostic::Findings;
use rqchart_core::internal::LARGE_STACKS;
use rqchart_core::internal::opt_outs::AUTO_VACUUM;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology::{AUTO_OPTIMIZE, flag_name};
use rqchart_core::plan::{Fate, ObjectChange};
use serde_json::{Value, json};

use super::draft::{Draft, Source, except};
use super::{Imported, access, backups, monitoring, network, patches, pause, pods, shorten};
use crate::objects::views::{ObjectExt as _, items};
use crate::releases::cluster_env::ClusterEnv;
use crate::releases::roles::Roles;
use crate::{Manifest, Target, plan};

const CHART_LABELS: [&str; 5] = [
    "app.kubernetes.io/name",
    "app.kubernetes.io/instance",
    "app.kubernetes.io/version",
    "app.kubernetes.io/managed-by",
    "helm.sh/chart",
];

/// All settings together render fewer flags.
const MAX_TYPED_FLAGS: usize = 64;

/// `read` are the objects as they were read, and `plain` the same without what a server has added.
pub(super) fn convert(
    read: &[Manifest],
    plain: &[Manifest],
    voters: &Manifest,
    env: &ClusterEnv<'_>,
    namespace: &str,
) -> Result<Imported, Findings> {
    let instance = voters.as_set().selector().match_labels().get("app.kubernetes.io/instance");
    let target = Target::new(instance.and_then(Value::as_str).unwrap_or(&voters.name), namespace);
    let is_alone = plain
        .iter()
        .filter(|object| object.is_kind("StatefulSet") && plan::scripts_of(object).is_some())
        .all(|set| set.release() == voters.release());
    let belongs = |object: &&Manifest| {
        let is_observation = object.is_live() && ["Pod", "StorageClass"].contains(&object.known_kind());
        // The binder follows from the CronJob.
        !is_observation
            && !object.is_binder()
            && (object.release() == voters.release() || is_alone && !voters_in(read, voters).is_live())
    };
    let (mut read, plain): (Vec<_>, Vec<_>) =
        (read.iter().filter(belongs).cloned().collect(), plain.iter().filter(belongs).cloned().collect());
    let source = Source { objects: &plain, voters, roles: &Roles::read(&plain) };
    let (mut draft, base) = propose(source, env, &target)?;
    // The default of the readiness probe depends on the startup probe.
    pods::read_probe(&mut draft, source, &base, "startupProbe");
    let base = draft.render_valid(&target)?.objects();
    for name in ["livenessProbe", "readinessProbe"] {
        pods::read_probe(&mut draft, source, &base, name);
    }
    add_extras(&mut draft, source, &base, !voters_in(&read, voters).is_live());
    let rendered = draft.render_valid(&target)?.objects();
    // Without its Secret of users, the release has the same pods.
    let has_users =
        source.find("Secret", "-auth").is_some() || source.pod().annotation("rqchart/auth-checksum").is_some();
    read.retain(|it| !has_users || !it.is_kind("Secret") || draft.0["auth"]["existingSecret"] != it.name);
    if plan::was_applied(voters_in(&read, voters)) {
        // The server's defaults are among the values so far. A plan knows which fields were applied.
        let before = plan::differences(&read, &rendered);
        shorten::shorten(&mut draft, true, |draft| {
            draft.render(&target).is_ok_and(|it| plan::differences(&read, &it.objects()) == before)
        });
    } else {
        let before = draft.render(&target)?.documents;
        shorten::shorten(&mut draft, false, |draft| draft.render(&target).is_ok_and(|it| it.documents == before));
    }
    patches::add(&mut draft, &read, &target)?;
    let differences = plan::differences(&read, &draft.render(&target)?.objects()).iter().flat_map(describe).collect();
    let about_users = has_users.then(|| {
        let name = format!("{}-auth", voters.name);
        // Helm deletes by its stored manifests, whatever the labels are.
        let for_helm = format!(" && kubectl annotate secret {name} -n {namespace} helm.sh/resource-policy=keep");
        let for_helm = if plan::has_helm_mark(voters_in(&read, voters)) { &*for_helm } else { "" };
        format!(
            "The passwords stay in Secret/{name}, and the annotation rqchart/auth-checksum keeps the pods from restarting. So that no tool \
             deletes that Secret: kubectl label secret {name} -n {namespace} app.kubernetes.io/instance- app.kubernetes.io/managed-by-\
             {for_helm}"
        )
    });
    let notes = about_users.into_iter().chain(pause::notes(source)).collect();
    Ok(Imported { values: draft.0, target, is_own: true, differences, notes })
}

fn voters_in<'a>(objects: &'a [Manifest], voters: &'a Manifest) -> &'a Manifest {
    objects.iter().find(|object| object.kind == voters.kind && object.name == voters.name).unwrap_or(voters)
}

/// Returns the typed settings, and what they render.
fn propose(source: Source<'_>, env: &ClusterEnv<'_>, target: &Target) -> Result<(Draft, Vec<Manifest>), Findings> {
    let arguments: Vec<_> = source.container().args().map(str::to_owned).collect();
    // Settings render their flags in a fixed order. From the first flag that is out of order on, all are extraArgs.
    let mut typed = arguments.len().min(MAX_TYPED_FLAGS);
    loop {
        let mut draft = read_settings(source, env, &arguments[..typed]);
        let base = draft.render_valid(target)?.objects();
        let mut rendered: Vec<_> = voters_in(&base, source.voters).as_set().rqlite_container().args().collect();
        // An older rqchart hasn't set this default.
        rendered.retain(|it| flag_name(it) != AUTO_OPTIMIZE || source.container().flag(AUTO_OPTIMIZE).is_some());
        let same = rendered.iter().zip(&arguments).take_while(|(one, other)| one == other).count();
        if same == rendered.len() || same >= typed {
            draft.set("extraArgs", &arguments[same..]);
            AUTO_VACUUM.add_if_it_matters(&mut draft.0, &[]);
            return Ok((draft, base));
        }
        typed -= 1;
    }
}

fn read_init_sql(draft: &mut Draft, source: Source<'_>) {
    let volume = source.volume("init-sql");
    let (config_map, secret) = (&volume["configMap"], &volume["secret"]);
    let scripts = source.find("ConfigMap", "-scripts");
    draft.set("initSql.text", scripts.map(|files| files.object["data"]["init.sql"].clone()));
    draft.set("initSql.configMapName", config_map["name"].clone());
    draft.set("initSql.secretName", secret["secretName"].clone());
    draft.set("initSql.key", config_map["items"][0]["key"].as_str().or(secret["items"][0]["key"].as_str()));
}

fn read_settings(source: Source<'_>, env: &ClusterEnv<'_>, arguments: &[String]) -> Draft {
    let (mut draft, voters) = (Draft::new(), source.voters.as_set());
    draft.copy("", voters.spec(), "replicas");
    draft.set("maxVoters", env.max_voters);
    draft.set("formation", (!voters.is_ordered()).then_some("parallel"));
    draft.set("membership.prune", source.find("Deployment", "-prune").is_some());
    let recovery = env.recovery.as_ref().map(|it| json!({ "survivor": it.survivor, "attempt": it.attempt }));
    draft.set("membership.recovery", recovery);
    draft.set("nameOverride", voters.selector().match_labels().get("app.kubernetes.io/name").cloned());
    draft.set("fullnameOverride", source.voters.name.as_str());
    // These settings reach all objects. What only the StatefulSet has becomes a patch for it, so that no other object needs one.
    let other = source.find("ConfigMap", "-scripts").unwrap_or(source.voters);
    let is_own = |field: &str, key: &str| other.object["metadata"][field].get(key).is_none();
    let metadata = voters.metadata();
    draft.set("labels", except(&metadata["labels"], |key| CHART_LABELS.contains(&key) || is_own("labels", key)));
    draft.set("annotations", except(&metadata["annotations"], |key| is_own("annotations", key)));
    read_init_sql(&mut draft, source);
    draft.set("clusterDomain", cluster_domain(source));
    pods::read(&mut draft, source);
    access::read(&mut draft, source, arguments);
    backups::read(&mut draft, source);
    network::read(&mut draft, source);
    monitoring::read(&mut draft, source);
    pause::read(&mut draft, source, env);
    access::read_opt_outs(&mut draft, source);
    let name = &source.pod().spec()["serviceAccountName"];
    let is_own = |it: &&Manifest| it.is_kind("ServiceAccount") && *name == it.name && it.release().is_some();
    let account = source.objects.iter().find(is_own);
    draft.set("serviceAccount", json!({ "create": account.is_some(), "name": name, "automountToken": source.pod().spec()["automountServiceAccountToken"] }));
    if let Some(account) = account {
        draft.set_metadata("serviceAccount", account, source.voters);
    }
    let mut volumes: Vec<_> =
        source.objects.iter().filter(|it| it.is_kind("PersistentVolume") && it.release().is_some()).collect();
    volumes.sort_by_key(|volume| (volume.name.len(), &volume.name));
    if let Some(first) = volumes.iter().find(|it| it.name.ends_with('0')) {
        let nodes: Vec<_> = volumes.iter().filter_map(|volume| volume.pinned_node()).collect();
        let prefixes =
            [Some(first.name.as_str()), first.text("/spec/hostPath/path")].map(|text| text?.strip_suffix('0'));
        draft.set(
            "storage.localVolumes",
            json!({ "namePrefix": prefixes[0], "pathPrefix": prefixes[1], "nodes": nodes }),
        );
    }
    draft
}

/// Pods find their domain by themselves, so only certificates and the exporter's file have it.
fn cluster_domain(source: Source<'_>) -> Option<&str> {
    let certificates = ["-client-tls", "-node-tls"]
        .into_iter()
        .filter_map(|ending| source.find("Certificate", ending)?.text("/spec/dnsNames/0"));
    let exporter = source
        .find("ConfigMap", "-metrics")
        .and_then(|map| map.text("/data/config.yml")?.lines().find(|line| line.contains("server_name")));
    let name = certificates.chain(exporter).next()?.trim_end_matches('"');
    Some(name.split_once(&format!(".{}.svc.", source.voters.namespace.as_deref()?))?.1)
}

/// Adds the entries and objects that the typed settings don't render. In a cluster, an object with the label may be the application's.
fn add_extras(draft: &mut Draft, source: Source<'_>, base: &[Manifest], with_objects: bool) {
    let rendered = Source { objects: base, voters: voters_in(base, source.voters), roles: &Roles::read(base) };
    for (setting, is_of_pod, field, key) in [
        ("extraEnv", false, "env", "name"),
        ("extraVolumeMounts", false, "volumeMounts", "mountPath"),
        ("extraVolumes", true, "volumes", "name"),
        ("extraContainers", true, "containers", "name"),
        ("extraInitContainers", true, "initContainers", "name"),
    ] {
        let [actual, own] =
            [source, rendered].map(|it| if is_of_pod { it.pod().spec() } else { it.container().json() });
        let is_extra = |(index, entry): &(usize, &Value)| {
            // `extraEnv` can replace this variable. Then it has another place or another value.
            let replaces_default = entry[key] == LARGE_STACKS.0 && own[field][*index] != **entry;
            replaces_default || items(&own[field]).all(|known| known[key] != entry[key])
        };
        let extra = items(&actual[field]).enumerate().filter(is_extra).map(|(_, entry)| entry.clone());
        draft.set(setting, extra.collect::<Value>());
    }
    let is_extra = |object: &&Manifest| {
        let has_secrets =
            object.is_kind("Secret") && (object.object["data"].is_object() || object.object["stringData"].is_object());
        with_objects && !has_secrets && base.iter().all(|own| (&own.kind, &own.name) != (&object.kind, &object.name))
    };
    let extras = source.objects.iter().filter(is_extra).map(|object| object.object.clone());
    draft.set("extraObjects", extras.collect::<Value>());
}

fn describe(change: &ObjectChange) -> Vec<String> {
    let object = change.reference();
    match change.change {
        Fate::Added => vec![format!("{object} is rendered, but isn't among the manifests")],
        Fate::Removed => vec![format!("{object} isn't rendered")],
        Fate::Changed | Fate::Replaced => {
            change.fields.iter().map(|field| format!("{object}: {} differs", field.path)).collect()
        }
    }
}
