//! Reads users, certificates, extensions and change data capture: the settings that consist of flags and volumes.

use rqchart_core::internal::topology::flag_name;
use rqchart_core::internal::{Generated, flag_value, opt_outs};
use serde_json::{Value, json};

use super::draft::{Draft, Source, remove};
use crate::generated_secrets;
use crate::import::{extension, flags};
use crate::objects::list;

/// `arguments` are those that settings have rendered, without `extraArgs`.
pub(super) fn read(draft: &mut Draft, source: Source<'_>, arguments: &[String]) {
    let flag = |name: &str| flag_value(arguments, name);
    let secret = |volume: &str| source.volume(volume)["secret"]["secretName"].clone();
    for (path, value) in arguments.iter().filter_map(|argument| flags::tuning(argument)) {
        draft.set(&path, value);
    }
    draft.put("membership.grace", flag("raft-reap-node-timeout").into());
    draft.set("membership.readerGrace", flag("raft-reap-read-only-node-timeout"));
    draft.set("services.perPod.advertise", flag("http-adv-addr"));
    if flag("auth").is_some() {
        draft.set("auth.existingSecret", secret("auth"));
    }
    let sides = [("client", "http"), ("node", "node")].into_iter();
    for (side, prefix) in sides.filter(|(_, prefix)| flag(&format!("{prefix}-cert")).is_some()) {
        read_certificate(draft, source, side);
        draft.set(&format!("tls.{side}.mutual"), flag(&format!("{prefix}-verify-client")).is_some());
        draft.set(&format!("tls.{side}.commonName"), flag(&format!("{prefix}-verify-common-name")));
    }
    draft.set("tls.node.serverName", flag("node-verify-server-name").filter(|_| flag("node-cert").is_some()));
    for generated in generated_secrets::for_set(source.voters, source.objects) {
        read_generated(draft, generated.content);
    }
    if let Some(paths) = flag("extensions-path") {
        let read = |(index, path)| mounted_extension(source, index, path).unwrap_or_else(|| extension(path));
        draft.set("rqlite.extensions", paths.split(',').enumerate().map(read).collect::<Value>());
    }
    for (name, setting, volume) in
        [("otlp-ca-cert", "caSecretName", "otlp-ca"), ("otlp-cert", "secretName", "otlp-tls")]
    {
        draft.set(&format!("metrics.otlp.{setting}"), flag(name).map(|_| secret(volume)));
    }
    if arguments.iter().any(|argument| flag_name(argument) == "cdc-config") {
        read_cdc(draft, source);
    }
}

/// Says who gets in without a password, and accepts the risks that the release has. The other settings must be read first.
pub(super) fn read_opt_outs(draft: &mut Draft, source: Source<'_>) {
    let objects: Vec<_> = source.objects.iter().map(|manifest| &manifest.object).collect();
    opt_outs::add_all(&mut draft.0, &objects);
    if draft.get("auth.openTo").is_null() && *draft.get("networkPolicy.clients") == json!([{ "podSelector": {} }]) {
        remove(&mut draft.0, "/networkPolicy/clients");
        draft.set("auth.openTo", "namespace");
    }
}

/// Replaces the settings that name a generated Secret by the one that asks for it.
fn read_generated(draft: &mut Draft, content: Generated) {
    let replaced: &[_] = match content {
        Generated::Users => &["/auth/existingSecret"],
        Generated::NodeCertificate => &["/tls/node/secretName", "/tls/node/serverName"],
    };
    for path in replaced {
        remove(&mut draft.0, path);
    }
    draft.set(content.setting(), true);
}

fn read_certificate(draft: &mut Draft, source: Source<'_>, side: &str) {
    let (volume, group) = (source.volume(&format!("{side}-tls")), format!("tls.{side}"));
    let projected = |index: usize| volume["projected"]["sources"][index]["secret"]["name"].clone();
    draft.set(&format!("{group}.caSecretName"), projected(1));
    let Some(certificate) = source.find("Certificate", &format!("-{side}-tls")) else {
        draft.set(&format!("{group}.secretName"), volume["secret"]["secretName"].clone());
        return draft.set(&format!("{group}.secretName"), projected(0));
    };
    let (spec, issuer) = (&certificate.object["spec"], format!("{group}.issuer"));
    draft.copy(&issuer, &spec["issuerRef"], "name kind group");
    draft.copy(&issuer, spec, "duration renewBefore");
    // `shorten` removes those that the chart adds anyway.
    draft.set(&format!("{issuer}.extraDnsNames"), spec["dnsNames"].clone());
    draft.set(&format!("{issuer}.extraIpAddresses"), spec["ipAddresses"].clone());
}

fn mounted_extension(source: Source<'_>, index: usize, path: &str) -> Option<Value> {
    let (volume, file) =
        (source.volume(&format!("extension-{index}")), path.strip_prefix(&format!("/etc/rqlite-extensions/{index}"))?);
    if let Some(item) = list(volume, "/configMap/items").next() {
        return Some(json!({ "configMap": { "name": volume["configMap"]["name"], "key": item["key"] } }));
    }
    let image = volume.get("image")?;
    Some(json!({ "image": { "reference": image["reference"], "path": file, "pullPolicy": image["pullPolicy"] } }))
}

fn read_cdc(draft: &mut Draft, source: Source<'_>) {
    let (file, secret) = (source.file("-cdc", "cdc.json"), |volume: &str| &source.volume(volume)["secret"]);
    for (setting, key) in [
        ("endpoint", "endpoint"),
        ("serviceId", "service_id"),
        ("rowIdsOnly", "row_ids_only"),
        ("tableFilter", "table_filter"),
        ("maxBatchSize", "max_batch_size"),
        ("transmitMaxRetries", "transmit_max_retries"),
    ] {
        draft.set(&format!("cdc.{setting}"), file[key].clone());
    }
    for (setting, key) in [
        ("maxBatchDelay", "max_batch_delay"),
        ("highWatermarkInterval", "high_watermark_interval"),
        ("transmitTimeout", "transmit_timeout"),
        ("minBackoff", "transmit_min_backoff"),
        ("maxBackoff", "transmit_max_backoff"),
    ] {
        let duration = file[key].as_u64().map(|nanos| super::monitoring::duration(nanos / 1_000_000));
        draft.set(&format!("cdc.{setting}"), duration);
    }
    draft.set("cdc.retryPolicy", (file["transmit_retry_policy"] == 1).then_some("exponential"));
    draft.set("cdc.endpointSecret.name", secret("cdc-endpoint")["secretName"].clone());
    draft.set("cdc.endpointSecret.key", secret("cdc-endpoint")["items"][0]["key"].clone());
    draft.set("cdc.tls.caSecretName", secret("cdc-ca")["secretName"].clone());
    draft.set("cdc.tls.secretName", secret("cdc-tls")["secretName"].clone());
    draft.set("cdc.tls.serverName", file["tls"]["server_name"].clone());
    draft.set("cdc.tls.insecureSkipVerify", file["tls"]["insecure_skip_verify"].clone());
}
