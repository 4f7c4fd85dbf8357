//! One change for each kind of steps. `steps/` makes them with the printed commands, and `changes/` with `rqchart apply`.

/// The name, the old values and the new values of each change.
pub const CHANGES: &[(&str, &str, &str)] = &[
    ("scale-in", "{replicas: 5}", "{replicas: 1}"),
    ("scale-in-and-restart", "{replicas: 5}", "{revision: a}"),
    ("claim-labels", "{}", "{storage: {labels: {a: b}}}"),
    ("formation", "{}", "{formation: parallel}"),
    ("selector", "{}", "{nameOverride: other}"),
    ("on-delete", "{}", "{revision: a, updateStrategy: {type: OnDelete}}"),
    ("storage-class", "{}", "{storage: {storageClassName: standard}}"),
    ("claims", "{storage: {ephemeral: true}}", "{}"),
    ("service", "{}", "{services: {client: {clusterIP: 10.96.77.7}}}"),
    ("other-name", "{}", "{fullnameOverride: other, nameOverride: other}"),
    (
        "users",
        "{}",
        "{auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: b, memberPassword: c}}",
    ),
    (
        "password-and-scale-out",
        "{auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: b, memberPassword: c}}",
        "{replicas: 5, auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: b, memberPassword: d}}",
    ),
    (
        "own-passwords",
        "{auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: b, memberPassword: c}}",
        "{auth: {users: [{username: drill, password: drill, permissions: [all]}], probePassword: d, memberPassword: e}}",
    ),
    ("replaced-with-readers", "{readers: {replicas: 1}}", "{readers: {replicas: 1}, storage: {labels: {a: b}}}"),
    ("ephemeral", "{storage: {ephemeral: true}}", "{storage: {ephemeral: true}, revision: a}"),
    ("foreign-keys", "{storage: {ephemeral: true}}", "{storage: {ephemeral: true}, rqlite: {foreignKeys: true}}"),
    ("user", "{}", "{podSecurityContext: {runAsUser: 5000, fsGroupChangePolicy: Always}}"),
    ("image", "{image: {tag: 10.2.6}}", "{}"),
    ("stopped-update", "{}", "{revision: a}"),
    ("node-tls", "{}", "{tls: {node: {secretName: tls-one}}}"),
    ("another-ca", "{tls: {node: {secretName: tls-one}}}", "{tls: {node: {secretName: tls-two}}}"),
    ("unknown-effect", "{}", "{dnsConfig: {options: [{name: ndots, value: '2'}]}}"),
    ("votes", "{replicas: 4, maxVoters: 3}", "{replicas: 4}"),
    ("readers-gone", "{readers: {replicas: 1}}", "{}"),
    (
        "two-ephemeral",
        "{replicas: 2, storage: {ephemeral: true}}",
        "{replicas: 2, storage: {ephemeral: true}, revision: a}",
    ),
    ("helm", "{}", "{replicas: 2, formation: parallel}"),
];
