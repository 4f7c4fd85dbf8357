//! `template --fleet`: many releases, each described by a values file.

use insta::assert_snapshot;

use crate::workdir::Workdir;

/// Writes a fleet of three releases.
fn fleet() -> Workdir {
    let workdir = Workdir::new();
    for (path, text) in [
        ("fleet/values.yaml", "replicas: 5\nlabels: { team: storage }\n"),
        ("fleet/eu/values.yaml", "replicas: 3\n"),
        ("fleet/eu/shop.yaml", "storage: { size: 20Gi }\n"),
        ("fleet/eu/orders.yaml", "storage: { size: 30Gi }\n"),
        ("fleet/stock.warehouse.yml", "{}\n"),
        ("fleet/README.md", "not a release"),
        ("fleet/.hidden/a.yaml", "not a release"),
    ] {
        workdir.write(path, text);
    }
    workdir
}

/// The releases of [`fleet`] in order: path, and arguments that render the same.
const RELEASES: [(&str, &str); 3] = [
    ("eu/orders", "orders -n eu -f fleet/values.yaml -f fleet/eu/values.yaml -f fleet/eu/orders.yaml"),
    ("eu/shop", "shop -n eu -f fleet/values.yaml -f fleet/eu/values.yaml -f fleet/eu/shop.yaml"),
    ("stock.warehouse", "stock -n warehouse -f fleet/values.yaml -f fleet/stock.warehouse.yml"),
];

#[test]
fn releases_are_rendered_as_if_each_were_alone() {
    let workdir = fleet();
    for flags in ["", "--set resources.requests.cpu=1 --preset gitops", "-o json"] {
        let alone =
            RELEASES.map(|(_, args)| workdir.run(&format!("rqchart template {args} {flags}")).success().to_owned());
        let together = workdir.run(&format!("rqchart template --fleet fleet {flags}"));
        assert!(together.success() == alone.concat(), "{flags}");
    }
    workdir.run("rqchart template --fleet fleet --output-dir out").success();
    for (path, args) in RELEASES {
        workdir.run(&format!("rqchart template {args} --output-dir alone/{path}")).success();
        assert!(workdir.files(&format!("out/{path}")) == workdir.files(&format!("alone/{path}/rqlite")), "{path}");
    }
    let list = workdir.read("out/Kustomization");
    assert!(list.ends_with("resources:\n  - eu/orders\n  - eu/shop\n  - stock.warehouse\n"), "{list}");
}

#[test]
fn all_mistakes_are_reported_and_nothing_is_written() {
    let workdir = fleet();
    workdir.run("rqchart template --fleet fleet --output-dir out").success();
    let before = workdir.files("out");
    workdir.write("fleet/values.yaml", "replicas: 4\n");
    workdir.write("fleet/us/shop.eu.yaml", "replicas: 0\n");
    workdir.write("fleet/us/Stock.yaml", "replica: 3\n");
    assert_snapshot!(workdir.session(&[
        "rqchart template --fleet fleet --output-dir out",
        "rqchart template --fleet fleet 2>&1 | tail -1",
    ]), @r#"
    $ rqchart template --fleet fleet --output-dir out
    ! fleet/values.yaml:1:11: warning[even-voters]: replicas: 4 voters survive the loss of 1, the same as 3
    !  1 | replicas: 4
    !    |           ^
    !   hint: use 3 or 5
    ! fleet/us/Stock.yaml:1:1: error[unknown-key]: replica: there is no setting "replica" here
    !  1 | replica: 3
    !    | ^^^^^^^
    !   hint: did you mean "replicas"?
    ! fleet/us/Stock.yaml: error[invalid-name]: the release name "Stock" is not a DNS label that starts with a letter
    !   hint: use at most 63 lower-case letters, digits and dashes
    ! fleet/us/shop.eu.yaml: error[name-clash]: fleet/eu/shop.yaml describes the release shop in namespace eu, too
    !   hint: rename a file, or write the namespace into its name: shop.NAMESPACE.yaml
    ! fleet/us/shop.eu.yaml:1:11: error[out-of-range]: replicas: 0 is out of range
    !  1 | replicas: 0
    !    |           ^
    !   note: replaces fleet/values.yaml:1:11
    !   hint: write a number from 1 to 999
    ! note: 2 of 5 releases have errors, so out has not changed
    exit 1
    $ rqchart template --fleet fleet 2>&1 | tail -1
    note: 2 of 5 releases have errors, so nothing was printed
    "#);
    assert_eq!(workdir.files("out"), before);
}

#[test]
fn a_finding_of_many_releases_is_counted() {
    let workdir = Workdir::new();
    for number in 0..20 {
        workdir.write(&format!("fleet/shop-{number}.yaml"), "replicas: 4\n");
    }
    let run = workdir.run("rqchart template --fleet fleet --output-dir out").to_string();
    assert!(run.contains("note: 15 more places have: warning[even-voters]"), "{run}");
    assert_eq!(run.matches("fleet/shop-").count(), 5, "{run}");
    workdir.run("rqchart template --fleet fleet --strict").failure(1);
    assert!(
        workdir
            .run("rqchart lint --fleet fleet --strict")
            .failure(1)
            .ends_with("20 of 20 releases have errors or warnings\n")
    );
}

#[test]
fn files_of_former_releases_are_removed() {
    let workdir = fleet();
    let template = "rqchart template --fleet fleet --output-dir out";
    workdir
        .run(&format!("{template} && touch out/eu/shop/mine && rm fleet/eu/shop.yaml fleet/stock.warehouse.yml"))
        .success();
    workdir.write("fleet/new.yaml", "{}");
    let old = "find out -type f | xargs touch -d 2020-01-01";
    assert_snapshot!(workdir.session(&[
        &format!("{old}; {template}"),
        "find out -type f -newermt 2021-01-01 -path '*/orders/*' ; find out -maxdepth 2 -type d | sort; ls out/eu/shop",
        // Another fleet must not remove the releases of this one.
        "mkdir other && cp fleet/new.yaml other/another.yaml; rqchart template --fleet other --output-dir out",
        // An edited list says nothing about former releases.
        "sed -i '$a namePrefix: eu-' out/Kustomization; rm fleet/new.yaml",
        template,
        "ls out",
    ]), @"
    $ find out -type f | xargs touch -d 2020-01-01; rqchart template --fleet fleet --output-dir out
    ! note: removed from out, because the fleet no longer has them: eu/shop, stock.warehouse
    $ find out -type f -newermt 2021-01-01 -path '*/orders/*' ; find out -maxdepth 2 -type d | sort; ls out/eu/shop
    out
    out/eu
    out/eu/orders
    out/eu/shop
    out/new
    out/new/templates
    mine
    $ mkdir other && cp fleet/new.yaml other/another.yaml; rqchart template --fleet other --output-dir out
    ! error: out has the releases of another fleet: eu/orders, new; write to another folder, or remove out first
    exit 2
    $ sed -i '$a namePrefix: eu-' out/Kustomization; rm fleet/new.yaml
    $ rqchart template --fleet fleet --output-dir out
    ! note: out/Kustomization stays as it is, because somebody wrote or edited it; remove from its resources: new
    $ ls out
    Kustomization
    eu
    new
    ");
}

#[test]
fn folders_without_releases_are_refused() {
    let workdir = fleet();
    workdir.write("empty/values.yaml", "{}");
    workdir.run("mkdir link && ln -s ../fleet link/fleet").success();
    assert_snapshot!(workdir.session(&[
        "rqchart template --fleet empty",
        "rqchart template --fleet missing",
        "rqchart template --fleet fleet/values.yaml",
        "rqchart template --fleet link",
        "rqchart template --fleet fleet --output-dir fleet/out; ls fleet",
        "rqchart template --fleet fleet --kube-version new",
        "rqchart template rqdb --fleet fleet 2>&1 | head -1",
    ]), @r#"
    $ rqchart template --fleet empty
    ! error: empty has no releases: describe each in a file such as empty/NAMESPACE/NAME.yaml
    exit 2
    $ rqchart template --fleet missing
    ! error: cannot read missing: No such file or directory
    exit 2
    $ rqchart template --fleet fleet/values.yaml
    ! error: cannot read fleet/values.yaml: Not a directory
    exit 2
    $ rqchart template --fleet link
    ! error: link/fleet is a link to a folder, which --fleet doesn't follow
    exit 2
    $ rqchart template --fleet fleet --output-dir fleet/out; ls fleet
    README.md
    eu
    stock.warehouse.yml
    values.yaml
    ! error: fleet/out is inside of fleet, so the manifests would be read as values
    $ rqchart template --fleet fleet --kube-version new
    ! error: "new" is not a version of Kubernetes; write one such as 1.34
    exit 2
    $ rqchart template rqdb --fleet fleet 2>&1 | head -1
    error: the argument '[RELEASE]' cannot be used with '--fleet <FOLDER>'
    "#);
}

#[test]
fn lint_reports_a_fleet_in_every_format() {
    let workdir = fleet();
    workdir.write("fleet/values.yaml", "replicas: 4");
    let run = workdir.run("rqchart lint --fleet fleet -o github");
    let report = run.success();
    assert!(report.starts_with("::warning title=even-voters,file=fleet/values.yaml,line=1,"), "{report}");
    assert_eq!(workdir.run("rqchart lint --fleet fleet --strict --allow even-voters 2>&1").success(), "");
}
