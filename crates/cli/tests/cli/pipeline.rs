//! A check of a repository passes nothing unread, and accepts what Kubernetes accepts.

use crate::workdir::Workdir;
use rqchart::internal::chart;

#[test]
fn a_folder_that_is_taken_for_a_release_fails_a_strict_check() {
    let workdir = Workdir::new();
    workdir.write("teams/eu/shop.yml", "replicas: some\n");
    assert_eq!(workdir.run("rqchart lint teams").code, 0);
    let run = workdir.run("rqchart lint teams --strict");
    let command = run.failure(1).lines().find_map(|line| line.strip_prefix("  hint: run ")).unwrap();
    assert!(workdir.run(command).failure(1).contains("error[wrong-type]: replicas"));
    workdir.run("rqchart lint teams --strict --set replicas=3").success();
    assert_eq!(workdir.run("rqchart template --output-dir rqdb && rqchart lint rqdb --strict").code, 0);
}

#[test]
fn presets_with_several_voters_pass_a_strict_check() {
    for (name, _) in chart::presets() {
        let run = Workdir::new().run(&format!("rqchart lint --strict --preset {name}"));
        assert_eq!(run.code, i32::from(["development", "single-node"].contains(&name)), "{run}");
    }
}

#[test]
fn hints_name_what_works() {
    let workdir = Workdir::new();
    let job = "backup.scheduled.schedule=@daily,backup.scheduled.s3.bucket=abc";
    for (values, hint) in [
        ("image.registry=docker.io/rqlite", "set registry to docker.io"),
        ("image.registry=a.example/rqlite/rqlite:10", "set registry to a.example"),
        ("image.registry=https://a.example/Hub/", "set registry to a.example and repository to hub/rqlite/rqlite"),
        ("image.registry=", "leave the key out to get the default"),
        (
            "backup.scheduled.s3.image.registry=a.example/b",
            "set registry to a.example and repository to b/rclone/rclone",
        ),
        ("backup.size=1Gi", r#"did you mean "backup.scheduled.volume.size"? In YAML, indent `size:` below `volume:`"#),
        (
            "backup.schedule=@daily",
            r#"did you mean "backup.scheduled.schedule"? In YAML, indent `schedule:` below `scheduled:`"#,
        ),
        ("backup.retention=3", "the settings here are automatic, suspendAutomatic, scheduled"),
        ("tls.secretName=a", r#"did you mean "tls.client.secretName" or "tls.node.secretName"?"#),
        (
            &format!("global.imageRegistry=a.example,metrics.exporter.enabled=true,{job}"),
            "set image.registry, metrics.exporter.image.registry, backup.scheduled.s3.image.registry",
        ),
        (
            "global.storageClass=fast,backup.scheduled.schedule=@daily",
            "set storage.storageClassName, backup.scheduled.volume.storageClassName",
        ),
    ] {
        let run = workdir.run(&format!("rqchart lint --strict --set {values}"));
        assert!(run.failure(1).contains(&format!("  hint: {hint}\n")), "{run}");
    }
    workdir.run("rqchart lint --set global.storageClass=a,storage.storageClassName=b,global.imageRegistry=").success();
    assert!(
        workdir.run("rqchart lint --chart oci://127.0.0.1:1/db").failure(2).contains("write oci://HOST/PATH:VERSION")
    );
}

#[test]
fn templates_get_a_warning_unless_another_program_reads_them() {
    for (values, is_reported) in [
        ("backup: {automatic: {s3: {bucket: abc, path: '{{ name }}.gz'}}}", true),
        ("extraEnv: [{name: A, value: '{{ .Release.Name }}'}]", true),
        ("extraEnv: [{name: FORMAT, value: '{{ .Level }}'}]", false),
        ("podAnnotations: {a: '{{ .Values.a }}'}", false),
    ] {
        let run = Workdir::with_values(values).run("rqchart lint values.yaml");
        assert_eq!((run.code, run.to_string().contains("rule: helm-template")), (0, is_reported), "{run}");
    }
}

#[test]
fn an_empty_class_reaches_each_claim_or_is_an_error() {
    let workdir = Workdir::new();
    workdir.run("rqchart create old && sed -i 's/_name is string/_name/' old/templates/*.tera").success();
    for values in [
        "storage.storageClassName=",
        "storage.storageClassName=fast,readers.replicas=1,readers.storage.storageClassName=",
        "backup.scheduled.schedule=@daily,backup.scheduled.volume.storageClassName=",
    ] {
        let run = workdir.run(&format!("rqchart template --set {values}"));
        assert_eq!(run.success().matches("storageClassName: \"\"").count(), 1, "{values}");
        let run = workdir.run(&format!("rqchart template --set {values} --chart old"));
        assert!(run.failure(1).contains("drops an empty StorageClass"), "{run}");
    }
    workdir.run("rqchart template --set auth.existingSecret=").failure(1);
}

#[test]
fn texts_that_kubernetes_accepts_are_rendered() {
    let workdir = Workdir::with_values(
        "extraEnv: [{name: 'Log:Level', value: a}]\ndnsConfig: {searches: [corp.example.]}\nresources: {requests: {memory: .5Gi}}\n\
         extraVolumes: [{name: a, emptyDir: {}}]\nextraVolumeMounts: [{name: a, mountPath: /mnt/a+b c}]\n",
    );
    let lint = |flags: &str| workdir.run(&format!("rqchart lint values.yaml {flags}"));
    for schedule in ["5 4 * * ?", "5  4 ?/2 * 01", "@every 6h"] {
        lint(&format!("--set 'backup.scheduled.schedule={schedule}'")).success();
    }
    assert!(lint("--set 'backup.scheduled.schedule=0 0 30 2 ?'").failure(1).contains("never runs"));
    assert!(lint("--kube-version 1.31").failure(1).contains("before version 1.32"));
}

#[test]
fn a_package_lacks_what_helmignore_names() {
    let workdir = Workdir::new();
    workdir.run("rqchart create c && cd c/examples && touch a.key.yaml b.key.yaml x1.yaml xa.yaml").success();
    workdir.write(
        "c/.helmignore",
        "\u{feff}*.key.yaml\r\n# a comment\r\n!b.*\r\nexamples/x[^a].yaml\r\n/xa.yaml\r\n*.sh\r\n",
    );
    let pack = || workdir.run("rqchart package --chart c && tar tf *.tgz").stdout().to_owned();
    let listing = pack();
    let has = ["a.key", "x1.yaml", "b.key", "xa.yaml", "start.sh", "LICENSE"].map(|name| listing.contains(name));
    assert_eq!(has, [false, false, true, true, true, true], "{listing}");
    workdir.run("echo examples/ > c/.helmignore && mv c/LICENSE . && ln -s ../LICENSE c/").success();
    assert_eq!(["examples", "LICENSE", "Chart.yaml"].map(|name| pack().contains(name)), [false, false, true]);
}

#[test]
fn an_export_keeps_its_name_out_of_the_manifests() {
    let workdir = Workdir::new();
    for flags in ["-d a", "-d b --chart-name shop-db", "-d b"] {
        workdir.run(&format!("rqchart export helm shop {flags}")).success();
    }
    assert!(workdir.read("b/Chart.yaml").contains("\nname: shop-db\n"));
    assert_eq!(workdir.files("a/manifests"), workdir.files("b/manifests"));
    workdir.run("rqchart export helm shop -d c --chart-name ../a").failure(2);
}
