//! `rqchart import`.

use insta::assert_snapshot;

use crate::workdir::Workdir;

#[test]
fn converted_values_pass_lint() {
    let workdir = Workdir::new();
    workdir.write("a.yaml", "replicaCount: 3\nimage: {tag: 9.1.3}\n");
    workdir.write("b.yaml", "config: {users: [{username: ada, password: secret, perms: [all]}]}\n");
    assert_snapshot!(workdir.session(&[
        "rqchart import helm a.yaml -f b.yaml",
        "rqchart import helm a.yaml b.yaml > new.yaml && rqchart lint -f new.yaml",
        "rqchart import helm --secrets a.yaml",
    ]).replace(&rqchart::Chart::embedded().info().app_version, "@VERSION@"), @r"
    $ rqchart import helm a.yaml -f b.yaml
    # Values for rqchart, converted from those of the official Helm chart. They are for a new release, which gets the rows
    # of the old one. The steps are in https://github.com/rqchart/rqchart/blob/main/docs/migrating.md
    #
    # The texts of these Secrets are in the old values. Create them first:
    #   rqlite-users: your users, and new passwords for those of the pods.
    # rqchart import helm a.yaml b.yaml --secrets | kubectl create -n NAMESPACE -f -
    #
    # Not carried over, the most important first:
    #   image.tag = 9.1.3: the new release runs rqlite @VERSION@, a jump from major version 9 to 10. Test your clients with it
    #   service.port isn't set: clients use the port 80 of the old Service, and must use 4001 of the new one

    replicas: 3

    formation: parallel

    # No limit for memory and ephemeral-storage, as before. rqchart's defaults have one.
    resources:
      limits:
        memory: null
        ephemeral-storage: null

    rqlite:
      foreignKeys: true

    auth:
      existingSecret: rqlite-users
    $ rqchart import helm a.yaml b.yaml > new.yaml && rqchart lint -f new.yaml
    $ rqchart import helm --secrets a.yaml
    ! warning: these values need no Secrets
    ");
    // The pods' own passwords are new each time.
    let secrets = || workdir.run("rqchart import helm --secrets b.yaml").success().to_owned();
    assert!(secrets().contains("secret") && secrets() != secrets());
}

#[test]
fn all_files_are_judged_together() {
    let workdir = Workdir::new();
    workdir.write("empty.yaml", "\n");
    workdir.write("typo.yaml", "replicaCuont: 3\nservice: {port: http}\n");
    workdir.write("type.yaml", "image: rqlite\n");
    assert_snapshot!(workdir.session(&[
        "rqchart import helm empty.yaml missing.yaml typo.yaml",
        "rqchart import helm -f typo.yaml,type.yaml",
        "echo '[' | rqchart import helm -",
    ]), @r#"
    $ rqchart import helm empty.yaml missing.yaml typo.yaml
    ! error: empty.yaml is empty; for the chart's defaults write `{}`
    !        cannot read missing.yaml: No such file or directory
    exit 2
    $ rqchart import helm -f typo.yaml,type.yaml
    ! typo.yaml:1:1: warning[unknown-key]: replicaCuont: the official chart has no key "replicaCuont" here
    !  1 | replicaCuont: 3
    !    | ^^^^^^^^^^^^
    !   hint: did you mean "replicaCount"?
    ! type.yaml:1:8: error[wrong-type]: image: expected a mapping, got text
    !  1 | image: rqlite
    !    |        ^^^^^^
    exit 1
    $ echo '[' | rqchart import helm -
    ! <stdin>:2:1: error[yaml-syntax]: while parsing a node, did not find expected node content
    !  2 |
    !    | ^
    exit 1
    "#);
}
