//! Derives the values of a release that this chart has rendered.

use rqchart_core::diagnostic::Findings;
use rqchart_core::plan::{Fate, ObjectChange};
use serde_json::{Value, json};

use super::draft::{Draft, Source, except};
use super::{Imported, access, backups, monitoring, network, patches, pause, pods, shorten};
use crate::objects::{list, rqlite_container};
use crate::render::cluster_env::ClusterEnv;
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
    let selector = &voters.object["spec"]["selector"]["matchLabels"];
    let target = Target::new(selector["app.kubernetes.io/instance"].as_str().unwrap_or(&voters.name), namespace);
    let is_alone = plain
        .iter()
        .filter(|object| object.kind == "StatefulSet" && plan::scripts_of(object).is_some())
        .all(|set| set.release() == voters.release());
    let belongs = |object: &&Manifest| {
        let is_observation = plan::is_live(object) && ["Pod", "StorageClass"].contains(&object.kind.as_str());
        // The binder follows from the CronJob.
        !is_observation
            && !object.is_binder()
            && (object.release() == voters.release() || is_alone && !plan::is_live(voters_in(read, voters)))
    };
    let (read, plain): (Vec<_>, Vec<_>) =
        (read.iter().filter(belongs).cloned().collect(), plain.iter().filter(belongs).cloned().collect());
    let source = Source { objects: &plain, voters };
    let (mut draft, base) = propose(source, env, &target)?;
    pods::read_probes(&mut draft, source, &base);
    add_extras(&mut draft, source, &base, !plan::is_live(voters_in(&read, voters)));
    let rendered = draft.render_valid(&target)?.objects();
    // Without its Secret of users, the release has the same pods.
    let users = source
        .find("Secret", "-auth")
        .or(voters.object.pointer("/spec/template/metadata/annotations/rqchart~1auth-checksum").map(|_| voters));
    let read: Vec<_> = read
        .into_iter()
        .filter(|it| {
            users.is_none() || it.kind != "Secret" || Some(&*it.name) != draft.0["auth"]["existingSecret"].as_str()
        })
        .collect();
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
    let about_users = users.map(|_| {
        let name = format!("{}-auth", voters.name);
        format!(
            "The passwords stay in Secret/{name}, and the annotation rqchart/auth-checksum keeps the pods from restarting. So that no tool \
             deletes that Secret: kubectl label secret {name} -n {namespace} app.kubernetes.io/instance- app.kubernetes.io/managed-by-"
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
    let arguments: Vec<_> = list(source.container(), "/args").filter_map(Value::as_str).map(str::to_owned).collect();
    // Settings render their flags in a fixed order. From the first flag that is out of order on, all are extraArgs.
    let mut typed = arguments.len().min(MAX_TYPED_FLAGS);
    loop {
        let mut draft = read_settings(source, env, &arguments[..typed]);
        let base = draft.render_valid(target)?.objects();
        let rendered = &rqlite_container(&voters_in(&base, source.voters).object)["args"];
        let same = list(rendered, "").zip(&arguments).take_while(|(one, other)| one == other).count();
        if same == list(rendered, "").count() || same >= typed {
            draft.set("extraArgs", &arguments[same..]);
            return Ok((draft, base));
        }
        typed -= 1;
    }
}

fn read_init_sql(draft: &mut Draft, source: Source<'_>) {
    let volume = source.volume("init-sql");
    let (config_map, secret) = (&volume["configMap"], &volume["secret"]);
    draft.set(
        "initSql.text",
        source.find("ConfigMap", "-scripts").map(|files| files.object["data"]["init.sql"].clone()),
    );
    draft.set("initSql.configMapName", config_map["name"].clone());
    draft.set("initSql.secretName", secret["secretName"].clone());
    draft.set("initSql.key", config_map["items"][0]["key"].as_str().or(secret["items"][0]["key"].as_str()));
}

fn read_settings(source: Source<'_>, env: &ClusterEnv<'_>, arguments: &[String]) -> Draft {
    let (mut draft, voters) = (Draft::new(), &source.voters.object);
    draft.copy("", &voters["spec"], "replicas");
    draft.set("maxVoters", env.max_voters);
    draft.set("formation", (voters["spec"]["podManagementPolicy"] == "Parallel").then_some("parallel"));
    draft.set("membership.prune", source.find("Deployment", "-prune").is_some());
    draft.set(
        "membership.recovery",
        env.recovery.as_ref().map(|it| json!({ "survivor": it.survivor, "attempt": it.attempt })),
    );
    draft.set("nameOverride", voters["spec"]["selector"]["matchLabels"]["app.kubernetes.io/name"].clone());
    draft.set("fullnameOverride", source.voters.name.as_str());
    draft.set("labels", except(&voters["metadata"]["labels"], |key| CHART_LABELS.contains(&key)));
    draft.copy("", &voters["metadata"], "annotations");
    read_init_sql(&mut draft, source);
    draft.set("clusterDomain", cluster_domain(source));
    pods::read(&mut draft, source);
    access::read(&mut draft, source, arguments);
    backups::read(&mut draft, source);
    network::read(&mut draft, source);
    monitoring::read(&mut draft, source);
    pause::read(&mut draft, source, env);
    let name = &source.pod()["serviceAccountName"];
    let is_own = |it: &&Manifest| it.kind == "ServiceAccount" && *name == it.name && it.release().is_some();
    let account = source.objects.iter().find(is_own);
    draft.set("serviceAccount", json!({ "create": account.is_some(), "name": name, "automountToken": source.pod()["automountServiceAccountToken"] }));
    if let Some(account) = account {
        draft.set_metadata("serviceAccount", account, source.voters);
    }
    if let Some(first) = source
        .objects
        .iter()
        .find(|it| it.kind == "PersistentVolume" && it.release().is_some() && it.name.ends_with('0'))
    {
        let prefixes =
            [Some(first.name.as_str()), first.text("/spec/hostPath/path")].map(|text| text?.strip_suffix('0'));
        draft.set("storage.localVolumes", json!({ "namePrefix": prefixes[0], "pathPrefix": prefixes[1] }));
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
    let rendered = Source { objects: base, voters: voters_in(base, source.voters) };
    for (setting, is_of_pod, field, key) in [
        ("extraEnv", false, "env", "name"),
        ("extraVolumeMounts", false, "volumeMounts", "mountPath"),
        ("extraVolumes", true, "volumes", "name"),
        ("extraContainers", true, "containers", "name"),
        ("extraInitContainers", true, "initContainers", "name"),
    ] {
        let [given, own] =
            [source, rendered].map(|source| if is_of_pod { &source.pod()[field] } else { &source.container()[field] });
        let extra = list(given, "").filter(|entry| list(own, "").all(|known| known[key] != entry[key]));
        draft.set(setting, extra.cloned().collect::<Value>());
    }
    let is_extra = |object: &&Manifest| {
        let has_secrets =
            object.kind == "Secret" && (object.object["data"].is_object() || object.object["stringData"].is_object());
        with_objects && !has_secrets && base.iter().all(|own| (&own.kind, &own.name) != (&object.kind, &object.name))
    };
    draft.set(
        "extraObjects",
        source.objects.iter().filter(is_extra).map(|object| object.object.clone()).collect::<Value>(),
    );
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
