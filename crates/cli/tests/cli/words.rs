//! Commands that print information: `explain`, `schema`, `show`, `completion`, `man`, `--help`.

use insta::assert_snapshot;
use serde_json::Value;

use crate::sample::sample;
use crate::workdir::Workdir;

#[test]
fn a_setting_is_explained() {
    assert_snapshot!(Workdir::new().session(&[
        "rqchart explain storage.size",
        "rqchart explain formation",
        "rqchart explain membership",
    ]), @r#"
    $ rqchart explain storage.size
    storage.size

    Size of each volume. Use eight times the size of the database, for its snapshots, the Raft log and repairs. To resize the volumes of a running cluster, use `rqchart apply`.

    type      a quantity
    default   "10Gi"
    example   "10Gi"
    unit      bytes
    changing  Kubernetes refuses to change it in an existing StatefulSet: a plan shows the steps
    $ rqchart explain formation
    formation

    The order in which pods start.

    type      one of the words below
    default   "ordered"
    changing  Kubernetes refuses to change it in an existing StatefulSet: a plan shows the steps

    One of
      ordered            One after the other: each waits until the one before is Ready (OrderedReady).
      parallel           All at once (Parallel), so a pod that is stuck doesn't hold up the others.
    $ rqchart explain membership
    membership

    How members whose pods are gone leave the cluster.

    type      object
    changing  restarts the pods, one after the other

    Settings in it
      grace                          How long a member may be away before the leader removes it.
      readerGrace                    Like grace, for members without a vote: readers, and pods beyond maxVoters.
      prune                          After a scale-in, removes the members of deleted pods within about ten seconds.
      recovery                       Disaster recovery: rebuilds the cluster from the data of one pod, after a majority of the voters' disks is lost for good.
    "#);
}

#[test]
fn a_setting_is_found_by_the_path_that_findings_print() {
    let workdir = Workdir::new();
    for path in [r#"labels["a.b/c"]"#, r#"nodeSelector["a\"]["]"#, r#"podAnnotations[""]"#] {
        let run = workdir.run(&format!("rqchart explain '{path}'"));
        assert!(run.success().starts_with(&format!("{path}\n")), "{run}");
    }
}

#[test]
fn a_finding_is_explained_by_its_code() {
    assert_snapshot!(Workdir::new().session(&["rqchart explain even-voters"]), @r"
    $ rqchart explain even-voters
    even-voters

    An even number of voters survives no more failures than one voter fewer: 4 survive the loss of one, as 3 do. The extra voter is only one more node that can fail.
    Use an odd number.

    Reported as warning for these values
      replicas: 4
    ");
}

#[test]
fn words_are_searched() {
    assert_snapshot!(Workdir::new().session(&[
        "rqchart explain memory",
        "rqchart explain backup s3 bucket",
        "rqchart explain volume-change",
        "rqchart explain workload identity",
    ]), @r"
    $ rqchart explain memory
    resources.requests.memory                              Memory in bytes.
    resources.limits.memory                                Memory in bytes.
    readers.resources.requests.memory                      Memory in bytes.
    readers.resources.limits.memory                        Memory in bytes.
    metrics.exporter.resources.requests.memory             Memory in bytes.
    metrics.exporter.resources.limits.memory               Memory in bytes.
    backup.scheduled.resources.requests.memory             Memory in bytes.
    backup.scheduled.resources.limits.memory               Memory in bytes.
    rqlite.profiles.memory                                 A file for a memory profile, written when rqlited stops.
    readers.autoscaling.targetMemoryUtilizationPercentage  Target for the average memory usage of rqlite, in percent of its request.
    out-of-memory                                          Pods were OOMKilled.
    resources                                              CPU and memory of each rqlite container.
    readers.resources                                      CPU and memory of each reader's rqlite container.
    resources.limits                                       What the container may use at most.
    readers.resources.limits                               What the container may use at most.
    metrics.exporter.resources                             CPU and memory of the exporter.
    backup.scheduled.resources                             CPU, memory and local disk of the job.
    metrics.exporter.resources.limits                      What the container may use at most.
    backup.scheduled.resources.limits                      What the container may use at most.
    yaml-limit                                             A values file is nested more than 100 levels deep, has more than a million values, or has more than 1,000 findings.
    2 more: add a word to see fewer
    $ rqchart explain backup s3 bucket
    backup.automatic.s3.bucket          The bucket.
    backup.scheduled.s3.bucket          The bucket.
    backup.automatic.s3                 Uploads to a bucket of Amazon S3 or a compatible store.
    backup.scheduled.s3                 Keeps backups in a bucket of Amazon S3 or a compatible store, not on a volume.
    restore.s3                          Loads a backup from a bucket of Amazon S3 or a compatible store.
    backup.automatic.s3.path            The object's name in the bucket, such as `rqdb/db.sqlite.gz`.
    backup.automatic.s3.region          The bucket's region.
    backup.automatic.s3.forcePathStyle  Puts the bucket's name into the path of the URL instead of the host name.
    backup.scheduled.s3.folder          The folder in the bucket, such as `rqlite`.
    backup.scheduled.s3.region          The bucket's region.
    backup.scheduled.s3.forcePathStyle  Puts the bucket's name into the path of the URL instead of the host name.
    backup.scheduled                    A CronJob that downloads a backup, checks that it can be restored, and keeps the newest ones in an S3 bucket, in another store or on a volume.
    $ rqchart explain volume-change
    volume-change

    Volumes get another StorageClass, another access mode or a smaller size. Existing PVCs can't be changed like that, so the steps delete the disks one after the other.

    Reported by `rqchart plan`, with the verdict: needs steps.
    $ rqchart explain workload identity
    serviceAccount.annotations              Its annotations, for example for a cloud's workload identity, such as IRSA on EKS.
    restore.s3.credentialsSecret            A Secret with the access keys.
    restore.gcs.credentialsSecret           A Secret with the key file of a service account.
    backup.automatic.s3.credentialsSecret   A Secret with the access keys.
    backup.automatic.gcs.credentialsSecret  A Secret with the key file of a service account.
    backup.scheduled.s3.credentialsSecret   A Secret with the access keys.
    ");
}

#[test]
fn unknown_names_get_a_hint() {
    assert_snapshot!(Workdir::new().session(&[
        "rqchart explain xyzzy",
        "rqchart explain replicsa",
        "rqchart explain storage.sise",
        "rqchart explain replicas.x",
        "rqchart explain '' | head -3",
        "rqchart explain",
    ]), @r#"
    $ rqchart explain xyzzy
    ! error: nothing is known about "xyzzy"; `rqchart show values` lists all settings
    exit 2
    $ rqchart explain replicsa
    ! error: nothing is known about "replicsa"; did you mean "replicas"?
    exit 2
    $ rqchart explain storage.sise
    ! error: there is no setting "storage.sise"; there are size, storageClassName, accessModes, retention, ephemeral, labels, annotations, volumeAttributesClassName, selector, dataSourceRef, localVolumes
    exit 2
    $ rqchart explain replicas.x
    ! error: nothing is known about "replicas.x"; `rqchart show values` lists all settings
    exit 2
    $ rqchart explain '' | head -3
    values

    Values of the rqlite chart.
    $ rqchart explain
    ! error: the following required arguments were not provided:
    !   <PATH|ID|WORDS>...
    ! 
    ! Usage: rqchart explain <PATH|ID|WORDS>...
    ! 
    ! For more information, try '--help'.
    exit 2
    "#);
}

#[test]
fn schemas_are_json_in_their_dialect() {
    let workdir = Workdir::new();
    for (flag, dialect) in [("", "2020-12"), ("--draft07", "draft-07")] {
        let schema: Value = serde_json::from_str(workdir.run(&format!("rqchart schema {flag}")).success()).unwrap();
        assert!(schema["$schema"].as_str().unwrap().contains(dialect), "{schema}");
        assert!(schema["properties"]["replicas"].is_object());
    }
}

#[test]
fn show_prints_files_of_the_chart() {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart").success();
    for (part, file) in [("values", "values.yaml"), ("chart", "Chart.yaml"), ("readme", "README.md")] {
        assert!(
            workdir.run(&format!("rqchart show {part}")).success() == workdir.read(&format!("chart/{file}")),
            "{part}"
        );
    }
    let example = workdir.run("rqchart show examples seed");
    assert_eq!(example.success(), workdir.read("chart/examples/seed.yaml"));
    assert_eq!(workdir.run("rqchart show examples seed.yaml").success(), example.success());
    let unchanged = workdir.run("rqchart show values | rqchart template rqdb -f -");
    assert!(unchanged.success() == workdir.run("rqchart template rqdb").success(), "the defaults change something");
}

#[test]
fn every_example_is_listed_and_renders() {
    let workdir = Workdir::new();
    let list = workdir.run("rqchart show examples");
    assert_snapshot!(list, @r"
    $ rqchart show examples
    azure-backup            Encrypted nightly backups in Azure Blob Storage
    development             One small pod for development on kind, minikube or k3s, not for data that you need to keep
    gitops                  For Argo CD and Flux: reproducible manifests, and users in a Secret that you create yourself
    gke-autopilot           For GKE Autopilot, which limits local disks to their requests
    many-readers            Three voters for writes and an autoscaled pool of two to ten read-only pods
    monitoring              Metrics, alerts and a dashboard, for kube-prometheus-stack with release `prometheus` in namespace `monitoring`
    openshift               For OpenShift, which chooses the user and groups of the pods itself (restricted-v2)
    production              Three voters on three Linux nodes, with passwords, mutual TLS between the pods and nightly backups
    s3-backup               A nightly backup in an S3 bucket, which keeps the last 14, and an upload every 15 minutes
    seed                    A StatefulSet `rqdb` with the headless Service `rqlite`, written out so that you can adapt it
    seed-local-volumes      Like `seed`, with PersistentVolumes pv0, pv1, … in /tmp/pv0, /tmp/pv1, … on the node, one for each replica
    single-node             One replica with a volume, for tools and tests that can be down for a while
    three-nodes             Three voters on three Linux nodes, which keep working when any one node fails
    three-zones             Five voters in three zones, which keep working when any one zone fails
    users-and-tls           Users from a Secret, and mutual TLS for clients and nodes with certificates from cert-manager
    ");
    for name in sample(list.success().lines().filter_map(|line| line.split_whitespace().next())) {
        let run = workdir.run(&format!("rqchart show examples {name} | rqchart template rqdb -f -"));
        assert!(run.code == 0 && run.stdout().contains("kind: StatefulSet"), "{run}");
        let preset = workdir.run(&format!("rqchart template rqdb --preset {name}"));
        let expected = if name == "production" { (2, "") } else { (0, run.stdout()) };
        assert_eq!((preset.code, preset.stdout()), expected, "{name}");
    }
    workdir.write("values.yaml", "replicas: 4\n");
    assert_snapshot!(workdir.session(&["rqchart lint --preset three-zones -f values.yaml", "rqchart lint --preset a"]), @r#"
    $ rqchart lint --preset three-zones -f values.yaml
    ! values.yaml:1:11: warning[even-voters]: replicas: 4 voters survive the loss of 1, the same as 3
    !  1 | replicas: 4
    !    |           ^
    !   note: replaces --preset three-zones:3:11
    !   hint: use 3 or 5
    $ rqchart lint --preset a
    ! error: there is no example "a"; there are azure-backup, development, gitops, gke-autopilot, many-readers, monitoring, openshift, s3-backup, seed, seed-local-volumes, single-node, three-nodes, three-zones, users-and-tls
    exit 2
    "#);
    assert_snapshot!(workdir.session(&["rqchart show examples nonsense"]), @r#"
    $ rqchart show examples nonsense
    ! error: there is no example "nonsense"; there are azure-backup, development, gitops, gke-autopilot, many-readers, monitoring, openshift, production, s3-backup, seed, seed-local-volumes, single-node, three-nodes, three-zones, users-and-tls
    exit 2
    "#);
}

#[test]
fn completion_scripts_are_valid_for_their_shells() {
    let workdir = Workdir::new();
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let script = workdir.run(&format!("rqchart completion {shell}"));
        assert!(script.success().contains("output-dir"), "{shell}");
    }
    assert_eq!(workdir.run("rqchart completion bash > script && bash -n script").success(), "");
    assert_snapshot!(workdir.session(&["rqchart completion tcsh"]), @"
    $ rqchart completion tcsh
    ! error: invalid value 'tcsh' for '<SHELL>'
    !   [possible values: bash, elvish, fish, powershell, zsh]
    ! 
    !   tip: a similar value exists: 'zsh'
    ! 
    ! For more information, try '--help'.
    exit 2
    ");
}

#[test]
fn the_manual_page_is_roff() {
    let workdir = Workdir::new();
    let page = workdir.run("rqchart man");
    assert!(page.success().contains(".TH rqchart 1") && page.success().contains("Exit codes"), "{}", page.success());
}

#[test]
fn help_and_version_go_to_standard_output() {
    let workdir = Workdir::new();
    assert_snapshot!(workdir.session(&["rqchart --help", "rqchart template -h", "rqchart --version"]), @r#"
    $ rqchart --help
    Runs rqlite on Kubernetes: checks values, and installs and changes a release safely with `rqchart apply`

    Usage: rqchart <COMMAND>

    Install and change:
      apply         Install or change a release: run the preflight checks, and then the safe steps
      plan          Show what a change does to a running cluster, and the safe steps
      list          List the releases
      history       List the revisions of a release
      get           Print a part of a revision: its values or its manifests
      rollback      Return to the manifests of an earlier revision; the rows stay as they are
      delete        Delete a release, and keep its volumes

    Watch, back up and repair:
      status        Show whether a running cluster is healthy, who leads, and what is wrong
      logs          Print the logs of all pods of a release, sorted by time
      shell         Open rqlite's shell in a running cluster
      backup        Save a checked backup of a running database, or run or list its scheduled backups
      restore       Replace the data of a running cluster with a backup
      restore-rows  Compare a backup with the running database, and bring lost rows back; newer rows stay
      recover       Repair a cluster that has lost its quorum or a Kubernetes node, or rebuild or move one pod

    Write values:
      serve         Serve the web configurator on this machine
      explain       Explain a setting (`storage.size`) or an id (`even-voters`), or search for words (`memory`)
      show          Print a part of the chart
      schema        Print the JSON Schema of values
      import        Make values from what you have: manifests, a running cluster, or values of the official Helm chart
      users         Make a Secret with users and passwords, for auth.existingSecret, or edit its users

    Check values:
      lint          Check values or finished manifests, and print errors and warnings
      review        Plan the changes of all releases since a git commit, as Markdown for a pull request
      simulate      Simulate failures and operations on the cluster that the values describe
      test          Test values on your cluster: install a temporary release, cause failures, and scale it

    Render for other tools:
      template      Render the manifests of a release to standard output
      secrets       Write the Secrets of auth.generate and tls.node.generate, for kubectl, Helm or GitOps
      export        Write a release as a Helm chart, or a chart as a web configurator
      fn            Render clusters inside kustomize or kpt, as a KRM function
      post-render   Render clusters inside Helm, as a post-renderer
      argocd        Render clusters inside Argo CD, as a config management plugin

    Edit the chart:
      create        Write a chart of your own for --chart: a copy, or with --extend one that has only your changes
      package       Write the chart as a reproducible archive

    Set up:
      completion    Print a completion script for a shell

    Options:
      -h, --help     Print help
      -V, --version  Print version

    As in Helm, install, upgrade, uninstall, version and help work too.

    Exit codes: 0 success, 1 errors found (with --strict also warnings), 2 could not run.
    For apply: 1 refused by a check, 2 also a failed step, 3 another tool manages the release.
    For plan and review: 3 needs steps, 4 dangerous.
    $ rqchart template -h
    Render the manifests of a release to standard output

    Usage: rqchart template [OPTIONS] [RELEASE]

    Options:
      -s, --show-only <TEMPLATE>  Print only the manifests of this template, such as templates/statefulset.yaml
          --output-dir <DIR>      Write one file for each template and a Kustomization into this folder, and remove obsolete files
          --fleet <FOLDER>        Render many releases: each YAML file below this folder describes one, with the values.yaml of its folders
          --no-hooks              Leave out the Helm hooks, which kubectl would run at once
      -o, --output <OUTPUT>       Output format [default: yaml] [possible values: yaml, json]
          --strict                Treat warnings as errors
          --allow <ID>            Leave out warnings with this code or rule, such as even-voters. Errors can't be left out
          --show-values           Show the values of variables, arguments, options and URL queries, although they may contain passwords
      -h, --help                  Print help (see more with '--help')
      -V, --version               Print version

    Release:
      -n, --namespace <NAMESPACE>   Namespace of the objects [default: default]
          --kube-version <VERSION>  Version of Kubernetes to render for, such as 1.34
      -a, --api-versions <VERSION>  API versions that the cluster offers, such as gateway.networking.k8s.io/v1 or .../v1/HTTPRoute. Without it, no API is reported as missing, and templates see only the built-in ones
      [RELEASE]                     Name of the release and prefix of its objects [default: rqlite]

    Chart:
          --chart <PATH>            Folder, archive or oci://HOST/PATH:VERSION of a chart to use instead of the built-in one
          --plain-http              Pull with HTTP instead of HTTPS. A registry on loopback doesn't need this
          --ca-file <FILE>          Also trust this certificate authority for registries
          --registry-config <FILE>  File with the logins of registries [default: Helm's, and then Docker's]

    Values:
          --preset <EXAMPLE>        Start with the values of an example (see rqchart show examples)
          --from-link <LINK>        Start with the values and the release of a link from the web configurator
      -f, --values <FILE>           File with values or with the application's manifests, or - for standard input; later values win
          --set <KEY=VALUE>         Set values: replicas=5,image.tag=10.2.7
          --set-string <KEY=TEXT>   Set values as text, also if they look like numbers or booleans
          --set-json <KEY=JSON>     Set values as JSON: tolerations=[{"key":"db"}], or a whole object
          --set-file <KEY=FILE>     Set values to the content of files
          --set-literal <KEY=TEXT>  Set one value to this exact text; commas and backslashes have no special meaning
    $ rqchart --version
    rqchart 0.1.0
    "#);
    assert_eq!(workdir.run("rqchart lint --version").success(), "rqchart-lint 0.1.0\n");
}

#[test]
fn without_a_command_the_help_is_an_error() {
    let workdir = Workdir::new();
    let run = workdir.run("rqchart 2>&1 >/dev/null");
    assert_eq!((run.code, run.stdout()), (2, workdir.run("rqchart --help").stdout()));
}

#[test]
fn invalid_arguments_are_refused() {
    assert_snapshot!(Workdir::new().session(&[
        "rqchart templat",
        "rqchart template a b",
        "rqchart template --sett replicas=3",
        "rqchart template --set",
        "rqchart template -o xml",
    ]), @r"
    $ rqchart templat
    ! error: unrecognized subcommand 'templat'
    ! 
    !   tip: some similar subcommands exist: 'explain', 'template'
    ! 
    ! Usage: rqchart <COMMAND>
    ! 
    ! For more information, try '--help'.
    exit 2
    $ rqchart template a b
    ! error: unexpected argument 'b' found
    ! 
    ! Usage: rqchart template [OPTIONS] [RELEASE]
    ! 
    ! For more information, try '--help'.
    exit 2
    $ rqchart template --sett replicas=3
    ! error: unexpected argument '--sett' found
    ! 
    !   tip: a similar argument exists: '--set'
    ! 
    ! Usage: rqchart template --set <KEY=VALUE> [RELEASE]
    ! 
    ! For more information, try '--help'.
    exit 2
    $ rqchart template --set
    ! error: a value is required for '--set <KEY=VALUE>' but none was supplied
    ! 
    ! For more information, try '--help'.
    exit 2
    $ rqchart template -o xml
    ! error: invalid value 'xml' for '--output <OUTPUT>'
    !   [possible values: yaml, json]
    ! 
    !   tip: a similar value exists: 'yaml'
    ! 
    ! For more information, try '--help'.
    exit 2
    ");
}

#[test]
fn shells_complete_presets_and_scenarios() {
    let workdir = Workdir::new();
    workdir.write(
        "bash.sh",
        r#"
        . ./script
        complete_last() {
            COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)) COMPREPLY=()
            _rqchart rqchart "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}"
            echo "${COMPREPLY[*]}"
        }
        complete_last rqchart template --preset s3
        complete_last rqchart simulate --scenario leader-"#,
    );
    workdir.write(
        "fish.fish",
        "source script
        complete -C 'rqchart template --preset s3' | cut -f 1
        complete -C 'rqchart simulate --scenario leader-' | cut -f 1 | string join ' '
        complete -C 'rqchart simulate --scenario fish'",
    );
    for (shell, expected) in [
        ("bash", "s3-backup\nleader-kill leader-restart\n"),
        ("fish", "s3-backup\nleader-kill leader-restart\nfish.fish\n"),
        ("zsh", ""),
    ] {
        workdir.run(&format!("rqchart completion {shell} > script")).success();
        if workdir.run(&format!("command -v {shell}")).code == 0 {
            let script = if shell == "zsh" { "-n script".to_owned() } else { format!("{shell}.*") };
            assert_eq!(workdir.run(&format!("HOME=$PWD {shell} {script}")).success(), expected, "{shell}");
        }
    }
    assert!(workdir.read("script").contains(":NAME|FILE:{compadd "), "zsh completes files, too");
}

#[test]
fn the_reference_of_the_commands_is_up_to_date() {
    let run = Workdir::new().run("rqchart man --markdown");
    let is_up_to_date = run.success() == include_str!("../../../../docs/commands.md");
    assert!(is_up_to_date || cfg!(not(feature = "live")), "run `cargo xtask codegen`");
}
