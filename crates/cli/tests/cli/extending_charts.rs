//! Charts that extend the built-in one.

use insta::assert_snapshot;
use rqchart::internal::chart;

use crate::sample::sample;
use crate::workdir::Workdir;

const EXAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/shop-chart");

/// Returns a folder with the chart `shop` of `create --extend`, and with more files in that.
pub(crate) fn shop(files: &[(&str, &str)]) -> Workdir {
    let workdir = Workdir::new();
    workdir.run("rqchart create shop --extend").success();
    for (path, text) in files {
        workdir.write(&format!("shop/{path}"), text);
    }
    workdir
}

#[test]
fn a_chart_without_files_renders_the_objects_of_the_built_in_one() {
    let workdir = Workdir::new();
    workdir.write("shop/Chart.yaml", "{name: shop, version: 7.0.0, extends: rqlite}");
    workdir.run("rqchart package --chart shop").success();
    for (preset, _) in sample(chart::presets()) {
        let built_in = workdir.run(&format!("rqchart template rqdb --preset {preset}"));
        let expected = built_in.stdout().replace("# Source: rqlite/", "# Source: shop/");
        for chart in ["shop", "shop-7.0.0.tgz"] {
            let run = workdir.run(&format!("rqchart template rqdb --preset {preset} --chart {chart}"));
            assert!(run.code == 0 && run.stdout() == expected, "{preset}, {chart}");
        }
    }
    assert_eq!(workdir.run("tar -tzf shop-7.0.0.tgz").success(), "shop/Chart.yaml\nshop/templates/zz-for-helm.txt\n");
}

#[test]
fn files_add_replace_and_remove() {
    let workdir = shop(&[
        ("templates/networkpolicy.yaml.tera", ""),
        ("scripts/space.sh", "# mine\n"),
        ("values.yaml", "{replicas: 5, custom: {greeting: hi}}"),
    ]);
    let run = workdir.run("rqchart template rqdb --chart shop");
    let has = |text| run.success().contains(text);
    assert!(["GREETING: hi", "replicas: 5", "# mine", "start.sh"].into_iter().all(has) && !has("kind: NetworkPolicy"));
    assert!(
        run.success().find("name: rqdb-scripts") < run.success().find("name: rqdb-app"),
        "the database isn't first"
    );
    workdir.write("shop/Chart.yaml", "{name: shop, version: 1.0.0, extends: nginx}");
    assert_snapshot!(workdir.session(&["rqchart lint --chart shop"]), @r#"
    $ rqchart lint --chart shop
    ! error: shop is not a chart: Chart.yaml: it can't extend "nginx", only the built-in chart: write `extends: rqlite`
    exit 2
    "#);
}

#[test]
fn each_command_with_a_chart_takes_the_example() {
    let workdir = Workdir::new();
    let cluster = "{apiVersion: rqchart.github.io/v1, kind: RqliteCluster, metadata: {name: a, namespace: b}, spec: {custom: {replicas: 7}}}";
    workdir.write("cluster.yaml", cluster);
    workdir.write("fleet/b/a.yaml", "custom: {replicas: 7}");
    workdir
        .write("list.yaml", format!("{{apiVersion: config.kubernetes.io/v1, kind: ResourceList, items: [{cluster}]}}"));
    workdir.run(&format!("rqchart package --chart {EXAMPLE}")).success();
    for command in [
        "template a -f fleet/b/a.yaml CHART",
        "template --fleet fleet CHART",
        "post-render CHART <cluster.yaml",
        "fn CHART <list.yaml",
        "export helm a -f fleet/b/a.yaml -d out CHART && cat out/manifests/*",
    ] {
        let run = workdir.run(&format!("rqchart {}", command.replace("CHART", "--chart shop-1.0.0.tgz")));
        assert!(run.code == 0 && run.stdout().replace('"', "").contains("replicas: 7"), "{run}");
    }
    for command in ["lint --strict", "simulate"] {
        assert_eq!(workdir.run(&format!("rqchart {command} --chart shop-1.0.0.tgz")).code, 0, "{command}");
    }
    assert_snapshot!(workdir.session(&[
        "rqchart plan shop-1.0.0.tgz shop-1.0.0.tgz --set custom.replicas=2,custom.image=shop:2 | sed '/^Steps/,$d'",
    ]), @"
    $ rqchart plan shop-1.0.0.tgz shop-1.0.0.tgz --set custom.replicas=2,custom.image=shop:2 | sed '/^Steps/,$d'
    Verdict: safe

    What happens
      safe [hook-runs] Job/rqlite-migration: it runs as a pre-upgrade hook

    Objects
      ~ Deployment/rqlite-app in default
          spec.replicas: 1 → 2
          spec.template.spec.containers[app].image: rqlite/rqlite:10.2.7 → shop:2
      ~ Job/rqlite-migration in default
          spec.template.spec.containers[migration].image: rqlite/rqlite:10.2.7 → shop:2
    ");
}

#[test]
fn dependencies_get_a_warning() {
    let workdir = shop(&[("charts/redis/Chart.yaml", "name: redis")]);
    let folder = workdir.session(&[
        "tar -czf shop.tgz shop && rqchart lint --chart shop.tgz",
        "rqchart template --chart shop >/dev/null",
    ]);
    workdir.run("printf 'dependencies:\\n  - name: redis\\n' >>shop/Chart.yaml").success();
    assert_snapshot!(folder + &workdir.session(&["rqchart package --chart shop"]), @"
    $ tar -czf shop.tgz shop && rqchart lint --chart shop.tgz
    ! warning[unused-value]: rqchart ignores the chart's folder charts/, and installs no other charts
    !   hint: keep the dependencies in a Helm chart, and let Helm render it: `helm template RELEASE CHART -n NAMESPACE --dry-run=server --take-ownership --skip-tests | rqchart apply DATABASE -n NAMESPACE -f db.yaml -f -`. Or export this chart for an umbrella chart: see https://github.com/rqchart/rqchart/blob/main/docs/helm.md#flux-and-umbrella-charts
    !   rule: chart-dependencies
    $ rqchart template --chart shop >/dev/null
    ! warning[unused-value]: rqchart ignores the chart's folder charts/, and installs no other charts
    !   hint: keep the dependencies in a Helm chart, and let Helm render it: `helm template RELEASE CHART -n NAMESPACE --dry-run=server --take-ownership --skip-tests | rqchart apply DATABASE -n NAMESPACE -f db.yaml -f -`. Or export this chart for an umbrella chart: see https://github.com/rqchart/rqchart/blob/main/docs/helm.md#flux-and-umbrella-charts
    !   rule: chart-dependencies
    $ rqchart package --chart shop
    ./shop-0.1.0.tgz
    ! the chart's Chart.yaml:5:1: warning[unused-value]: rqchart ignores the chart's dependencies, and installs no other charts
    !  5 | dependencies:
    !    | ^^^^^^^^^^^^
    !   hint: keep the dependencies in a Helm chart, and let Helm render it: `helm template RELEASE CHART -n NAMESPACE --dry-run=server --take-ownership --skip-tests | rqchart apply DATABASE -n NAMESPACE -f db.yaml -f -`. Or export this chart for an umbrella chart: see https://github.com/rqchart/rqchart/blob/main/docs/helm.md#flux-and-umbrella-charts
    !   rule: chart-dependencies
    ");
}

#[test]
fn the_commands_of_the_manual_work() {
    let workdir = Workdir::new();
    let blocks = include_str!("../../../../docs/charts.md").split("```").skip(1).step_by(2);
    for (language, text) in blocks.map(|block| block.split_once('\n').unwrap()) {
        if language == "sh" {
            let run = workdir.run(&format!("set -e\n{text}"));
            assert_eq!(run.code, 0, "{run}");
        } else {
            workdir.write(text.split_whitespace().nth(1).unwrap(), text); // a comment names the file
        }
    }
}
