//! Reads automatic backups, the restore, and the scheduled job.

use serde_json::{Value, json};

use super::draft::{Draft, Source, filled};
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView};

pub(super) fn read(draft: &mut Draft, source: Source<'_>) {
    let (upload, restore) = (source.file("-backup", "backup.json"), source.file("-backup", "restore.json"));
    draft.copy("backup.automatic", &upload, "interval vacuum timestamp");
    draft.set("backup.automatic.compress", upload["no_compress"].as_bool().map(|is_plain| !is_plain));
    draft.copy("restore", &restore, "timeout");
    draft.set("restore.continueOnFailure", restore["continue_on_failure"].clone());
    read_place(draft, source, "backup.automatic", &upload, "backup");
    read_place(draft, source, "restore", &restore, "restore");
    if let Some(job) = source.find("CronJob", "-backup") {
        read_job(draft, source, job);
    }
}

fn read_place(draft: &mut Draft, source: Source<'_>, group: &str, file: &Value, purpose: &str) {
    let Some(kind) = file["type"].as_str().filter(|kind| ["s3", "gcs", "file"].contains(kind)) else { return };
    let (group, store) = (format!("{group}.{kind}"), &file["sub"]);
    for (setting, key) in
        [("endpoint", "endpoint"), ("projectId", "project_id"), ("forcePathStyle", "force_path_style")]
    {
        draft.set(&format!("{group}.{setting}"), filled(&store[key]));
    }
    draft.copy(&group, store, "bucket path region name dir");
    read_keys(draft, &group, source.container(), &format!("RQCHART_{}_", purpose.to_uppercase()));
    if let Some((_, key)) = store["credentials_path"].as_str().and_then(|path| path.rsplit_once('/')) {
        let name = &source.volume(&format!("{purpose}-key"))["secret"]["secretName"];
        draft.set(&format!("{group}.credentialsSecret"), json!({ "name": name, "key": key }));
    }
}

fn read_keys(draft: &mut Draft, group: &str, container: ContainerView<'_>, prefix: &str) {
    let [id, key] = ["ACCESS_KEY_ID", "SECRET_ACCESS_KEY"]
        .map(|name| container.variable(&format!("{prefix}{name}")).secret_key_ref());
    if id.is_object() {
        let secret = json!({ "name": id["name"], "accessKeyIdKey": id["key"], "secretAccessKeyKey": key["key"] });
        draft.set(&format!("{group}.credentialsSecret"), secret);
    }
}

fn read_job(draft: &mut Draft, source: Source<'_>, job: &Manifest) {
    const GROUP: &str = "backup.scheduled";
    let pod = PodView::template_of(job);
    let copier = pod.init_containers().chain(pod.containers()).next().unwrap_or(ContainerView(&Value::Null));
    let variable = |container: ContainerView<'_>, name: &str| container.variable(name).value().map(str::to_owned);
    draft.copy(GROUP, job.spec(), "schedule timeZone suspend startingDeadlineSeconds");
    draft.copy(GROUP, job.spec(), "successfulJobsHistoryLimit failedJobsHistoryLimit");
    draft.copy(GROUP, &job.spec()["jobTemplate"]["spec"], "activeDeadlineSeconds");
    draft.set("backup.scheduled.keep", variable(copier, "KEEP").and_then(|keep| keep.parse::<u64>().ok()));
    draft.set_whole("backup.scheduled.resources", &copier.json()["resources"]);
    if let Some(claim) = source.find("PersistentVolumeClaim", "-backup").map(|claim| &claim.object["spec"]) {
        draft.copy("backup.scheduled.volume", claim, "storageClassName accessModes");
        draft.set("backup.scheduled.volume.size", claim["resources"]["requests"]["storage"].clone());
    } else {
        let claim = &pod.volume("backups").json()["persistentVolumeClaim"]["claimName"];
        draft.set("backup.scheduled.volume.existingClaim", claim.clone());
    }
    let uploader = pod.container("upload");
    let Some(place) = variable(uploader, "FOLDER") else { return };
    let key = uploader.variable("ENCRYPTION_KEY").secret_key_ref();
    let encryption = json!({ "secretName": key["name"], "key": key["key"] });
    draft.copy("backup.scheduled.encryption", &encryption, "secretName key");
    if let Some(path) = place.strip_prefix("store:") {
        return read_remote(draft, uploader, path, pod.volume("remote").json());
    }
    let place = place.trim_start_matches(":s3:");
    let (bucket, folder) = place.split_once('/').map_or((place, None), |(bucket, folder)| (bucket, Some(folder)));
    let store = json!({
        "bucket": bucket,
        "folder": folder,
        "region": variable(uploader, "RCLONE_S3_REGION"),
        "endpoint": variable(uploader, "RCLONE_S3_ENDPOINT"),
        "forcePathStyle": variable(uploader, "RCLONE_S3_FORCE_PATH_STYLE").is_some_and(|text| text == "true"),
    });
    draft.copy("backup.scheduled.s3", &store, "bucket folder region endpoint forcePathStyle");
    read_keys(draft, "backup.scheduled.s3", uploader, "RCLONE_S3_");
    draft.set_image("backup.scheduled.s3.image", uploader);
}

fn read_remote(draft: &mut Draft, uploader: ContainerView<'_>, path: &str, volume: &Value) {
    let options = uploader.env().filter_map(|variable| {
        let name = variable["name"].as_str()?.strip_prefix("RCLONE_CONFIG_STORE_")?;
        Some((name.to_ascii_lowercase(), variable["value"].as_str().unwrap_or_default().replace("$$", "$").into()))
    });
    let mut options: serde_json::Map<_, _> = options.collect();
    let (kind, path) = (options.shift_remove("type"), path.replace("$$", "$"));
    let remote =
        json!({ "type": kind, "path": path, "options": options, "secretName": volume["secret"]["secretName"] });
    draft.copy("backup.scheduled.remote", &remote, "type path options secretName");
    draft.set_image("backup.scheduled.remote.image", uploader);
}
