//! Valid inputs, from which the fuzzer begins. NULs separate the parts of an input.

use rqchart::Target;
use rqchart::internal::{chart, link, yaml_document};
use serde_json::json;

use crate::documents::DEFAULTS;

const YAML: &[&str] = &[
    "# note\na:\n  b: 1 # note\n  c: 'two'\nd:\n- e: \"é\\n\"\n  f:\n- [1.5, {g: ~}]\n",
    "a: &one\n  b: 1\nc:\n  <<: *one\n  d: !!str 0x1f\n",
    "\u{feff}a:\r\n  b: 1\r\n  c: |+\r\n    text\r\n\r\n  d: >-\r\n    more\r\n",
    "a: {\n  b: 1\n  , c: [\n  d: 2\n  ]}\n---\n? e\n: true\n...\n",
    "{\"a\": {\n\"b\": 1\n}, \"d\": [\"\\ud83d\\ude00\", -1e+3]}",
];

fn owned(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| (*text).to_owned()).collect()
}

pub(crate) fn yaml() -> Vec<String> {
    owned(YAML)
}

pub(crate) fn flags() -> Vec<String> {
    owned(&["a.b=1,c[0].d=null\0c[1]={x,y},e\\.f=a\\,b", "a=1\0b={\"c\":[1.5,\"\\u00e9\"]},d=2", "\0{\"a\":true}"])
}

pub(crate) fn edits() -> Vec<String> {
    let edits = ["/a/b\0\"no\"\0c", "/a\0{\"b\":[\"x\\ny\\n\"]}", "/d/0\0\0\x31", "/a/new\0null\0b"];
    YAML.iter().flat_map(|text| edits.map(|edit| format!("{text}\0{edit}"))).collect()
}

pub(crate) fn texts() -> Vec<String> {
    let texts = [
        ["q", "1.5Gi", "500m"],
        ["q", "9e18", "1"],
        ["d", "1h30m0.5s", "900ms"],
        ["c", "*/15 1-5,7 31 1-12/2 0", "Europe/Berlin"],
        ["c", "@daily", "UTC"],
        ["r", r"(?i)^(?P<a>b|\pL[[:alpha:]\x41-z]{2,3}?)\Q.\E$", "https://a:80/b"],
        ["i", "10.0.0.0/8", "10.1.0.0/16"],
        ["i", "fd00::/8", "fd00:1::/128"],
        ["f", "-raft-snap-int=10s", "10.2.7"],
    ];
    texts.map(|parts| parts.join("\0")).into()
}

/// Each top-level setting of the examples, and of a case that has all settings.
pub(crate) fn values() -> Vec<String> {
    let cases = [
        include_str!("../fixtures/golden/everything_is_set/values.yaml"),
        include_str!("../fixtures/golden/patches_and_objects_of_ones_own/values.yaml"),
    ];
    let mut seeds = Vec::new();
    for text in chart::examples().map(|(_, text)| text).chain(cases) {
        let values = rqchart::values::file("f", text.as_bytes()).into_values();
        seeds
            .extend(values.as_object().into_iter().flatten().map(|(key, value)| yaml_document(&json!({ key: value }))));
    }
    seeds
}

pub(crate) fn helm_values() -> Vec<String> {
    owned(&[
        "replicaCount: 3\npersistence: {size: 20Gi}\nreadonly: {replicaCount: 2}\nextraArgs: [-fk]\n",
        "config:\n  users: [{username: a, password: b, perms: [all]}]\n  tls: {client: {enabled: true, secretName: s}}\n",
        "image: {repository: a.b/c/d, tag: '9.0.0'}\nservice: {type: NodePort}\ningress: {enabled: true, hosts: [a.b]}\n",
    ])
}

pub(crate) fn manifests() -> Vec<String> {
    let mut seeds = owned(&[
        "kind: List\nitems:\n- &a {apiVersion: v1, kind: Secret, metadata: {name: a}, data: {b: !!binary YQ==}}\n",
    ]);
    for mut manifest in DEFAULTS.objects() {
        if let Some(files) = manifest.object.get_mut("data").and_then(|data| data.as_object_mut()) {
            files.retain(|name, _| name == "cluster.env");
        }
        seeds.extend([yaml_document(&manifest.object), manifest.object.to_string()]);
    }
    seeds
}

pub(crate) fn functions() -> Vec<String> {
    let cluster = json!({ "apiVersion": "rqchart.github.io/v1", "kind": "RqliteCluster", "metadata": { "name": "a" }, "spec": { "replicas": 4 } });
    let list = |items, config| json!({ "apiVersion": "config.kubernetes.io/v1", "kind": "ResourceList", "items": items, "functionConfig": config });
    [list(json!([]), cluster.clone()), list(json!([cluster]), json!(null)), cluster].iter().map(yaml_document).collect()
}

pub(crate) fn links() -> Vec<String> {
    let (target, values) = (Target::new("a", "b"), json!({ "replicas": 5, "auth": { "probePassword": "c" } }));
    let shared = link::share(&target, &values).expect("they are small").link;
    let json = link::unpacked(&target, &values).expect("they are small").json;
    vec![link::with_scenario(&shared, &json!({ "steps": [] })), format!("x#{}", shared.replace('=', "%3D")), json]
}

pub(crate) fn packages() -> Vec<String> {
    let chart = chart::embedded_file("Chart.yaml").expect("each chart has it");
    let files =
        ["templates/a.yaml.tera\0{#- when: cdc -#}\na: 1\n", "values.yaml\0replicas: 5\n", "scripts/a.sh\0true\n"];
    files.map(|file| format!("{chart}\0rqlite/{file}")).into()
}

pub(crate) fn scenarios() -> Vec<String> {
    let steps = [
        "freeze, which: leader, for: 9m",
        "cutOff, which: [rqlite-0, other], for: 1s",
        "powerCut, for: 3s",
        "drain, for: 1m",
        "scale, replicas: 7",
        "slowDns, for: 30s",
        "upgrade",
    ];
    steps
        .map(|step| {
            format!("name: a\nsteps:\n- {{at: 0s, what: {step}}}\n- {{at: 2s, what: loseDisk, which: rqlite-1}}\n")
        })
        .into()
}
