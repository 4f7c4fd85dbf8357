//! The key `chart`, with which a release names its chart. `tests/tools/registries.rs` has charts in registries.

mod habits;
mod pull_requests;
mod tools;

use crate::workdir::Workdir;

const TEMPLATE: &str = "apiVersion: v1
kind: ConfigMap
metadata: { name: web, namespace: {{ namespace }}, labels: {{ chart.labels }} }
data: { shown: \"{{ namespace }} has {{ chart.name }} {{ chart.version }}\" }
";

fn write_chart(workdir: &Workdir, folder: &str, name: &str, version: &str) {
    workdir.write(&format!("{folder}/Chart.yaml"), format!("name: {name}\nversion: {version}\nextends: rqlite\n"));
    workdir.write(&format!("{folder}/templates/app/{name}.yaml.tera"), TEMPLATE);
}

/// Returns a folder with the charts `charts/shop` 1.0.0 and `charts/blog` 2.0.0.
fn with_charts() -> Workdir {
    let workdir = Workdir::new();
    write_chart(&workdir, "charts/shop", "shop", "1.0.0");
    write_chart(&workdir, "charts/blog", "blog", "2.0.0");
    workdir
}

/// Returns which chart each namespace has in the output of a command.
#[track_caller]
fn shown(workdir: &Workdir, line: &str) -> String {
    let run = workdir.run(line);
    assert_eq!(run.code, 0, "{run}");
    let texts = run.stdout().split("shown: \"").skip(1).filter_map(|rest| rest.split('"').next());
    texts.collect::<Vec<_>>().join(", ")
}

#[test]
fn a_path_is_relative_to_its_file_and_changes_no_byte() {
    let workdir = with_charts();
    workdir.write("db/prod/shop.yaml", "\u{feff}chart: ../../charts/shop\r\nreplicas: 5\r\n");
    workdir.write("db/packed.yaml", "{chart: ../shop-1.0.0.tgz, replicas: 5}");
    workdir.run("rqchart package --chart charts/shop && ln -s db/prod/shop.yaml link.yaml").success();
    let expected = workdir.run("rqchart template shop --chart charts/shop --set replicas=5");
    for line in [
        "rqchart template shop -f db/prod/shop.yaml",
        "cd db/prod && rqchart template shop -f shop.yaml",
        "rqchart template shop -f db/packed.yaml",
        "rqchart template shop -f link.yaml",
        "rqchart template shop --set chart=charts/shop,replicas=5",
        "cd db/prod && cat shop.yaml | rqchart template shop -f /dev/stdin",
    ] {
        assert!(workdir.run(line).success() == expected.success(), "{line}");
    }
    workdir
        .run("rqchart lint db/prod/shop.yaml --strict && rqchart export helm shop -f db/prod/shop.yaml -d out")
        .success();
    assert!(workdir.read("out/Chart.yaml").contains("name: shop"));
}

#[test]
fn later_sources_win_and_the_flag_wins_with_a_note() {
    let workdir = with_charts();
    workdir.write("shop.yaml", "chart: charts/shop");
    workdir.write("blog.yaml", "chart: charts/blog");
    workdir.write("lost.yaml", "chart: oci://127.0.0.1:1/lost:1.0.0");
    assert_eq!(shown(&workdir, "rqchart template -f lost.yaml,shop.yaml,blog.yaml"), "default has blog 2.0.0");
    assert_eq!(shown(&workdir, "rqchart template -f shop.yaml --set chart=null"), "");
    let line = "rqchart template -f lost.yaml --chart charts/blog --strict";
    assert_eq!(shown(&workdir, line), "default has blog 2.0.0");
    assert!(workdir.run(line).to_string().contains("overrides oci://127.0.0.1:1/lost:1.0.0 from lost.yaml:1"));
}

#[test]
fn mistakes_have_their_line_and_no_password() {
    let workdir = with_charts();
    workdir.write("db/missing.yaml", "replicas: 3\nchart: charts/shop\n");
    workdir.write("db/login.yaml", "chart: oci://ci:a/hunter22@127.0.0.1:1/shop:1.0.0\n");
    workdir.write("db/range.yaml", "chart: oci://127.0.0.1:1/shop:1.x\n");
    workdir.write("db/helmfile.yaml", "chart: {name: shop}\n");
    workdir.write("db/own.yaml", "chart: ../charts/blog\n");
    workdir.write("charts/blog/values.yaml", "chart: ../shop\n");
    insta::assert_snapshot!(workdir.session(&[
        "rqchart lint db/*.yaml",
        "rqchart package --chart charts/shop -f db/own.yaml",
        "rqchart template --chart https://ci:hunter22@127.0.0.1:1/shop.tgz",
        "rqchart template -f https://ci:hunter22@127.0.0.1:1/values.yaml",
    ]));
    // This flag has a warning of its own about the same key.
    workdir.run("rqchart template --set 'chart= missing'").failure(1);
}

#[test]
fn a_link_neither_has_nor_takes_the_key() {
    use rqchart::internal::link;
    use rqchart::{Chart, Target};

    let values = serde_json::json!({ "chart": "charts/shop", "replicas": 5 });
    assert!(link::share(&Target::default(), &values).is_err());
    let sharing = link::Sharing { chart: Some(&Chart::embedded()), ..link::Sharing::default() };
    let (shared, _) = sharing.share(&Target::default(), &values).unwrap();
    assert_eq!(link::open(&shared.link).unwrap().text(), "replicas: 5\n");
    // Deflate's form for data that isn't compressed.
    let json = r#"{"values":{"chart":"charts/shop"}}"#;
    let length = u8::try_from(json.len()).unwrap();
    let made_up = link::packed(json, &[&[1, length, 0, !length, 255], json.as_bytes()].concat()).unwrap();
    let run = with_charts().run(&format!("rqchart template --from-link {made_up}"));
    assert!(run.failure(1).contains("a link can't have the key `chart`"));
}

#[test]
fn each_release_of_a_fleet_has_its_chart_also_after_a_change() {
    let workdir = with_charts();
    write_chart(&workdir, "db/charts/shop", "shop", "1.1.0");
    workdir.write("db/values.yaml", "chart: ../charts/shop");
    workdir.write("db/prod/shop.yaml", "");
    workdir.write("db/staging/shop.yaml", "chart: ../charts/shop");
    workdir.write("db/tools/wiki.yaml", "chart: null");
    assert_eq!(shown(&workdir, "rqchart template --fleet db"), "prod has shop 1.0.0, staging has shop 1.1.0");

    workdir.run("rqchart template --fleet db --output-dir deploy").success();
    workdir.write("db/values.yaml", "chart: ../charts/blog");
    workdir.run("rm db/staging/shop.yaml; rqchart template --fleet db --output-dir fresh").success();
    assert_eq!(workdir.run("rqchart template --fleet db --output-dir deploy").code, 0);
    assert_eq!(workdir.listing("deploy"), workdir.listing("fresh"));
    assert_eq!(workdir.files("deploy"), workdir.files("fresh"));
}

#[test]
fn a_plan_names_both_charts() {
    let workdir = with_charts();
    write_chart(&workdir, "edited", "shop", "1.0.0");
    workdir.write("edited/values.yaml", "replicas: 5");
    workdir.run("rqchart package --chart charts/shop").success();
    for (old, new, expected) in [
        ("charts/shop", "charts/blog", Some("shop 1.0.0 → blog 2.0.0")),
        ("charts/shop", "null", Some("shop 1.0.0 → the built-in chart")),
        ("charts/shop", "edited", Some("shop 1.0.0, with the same version but other content")),
        ("charts/shop", "shop-1.0.0.tgz", None),
        ("null", "null", None),
    ] {
        workdir.write("old.yaml", format!("chart: {old}"));
        workdir.write("new.yaml", format!("chart: {new}"));
        for format in ["text", "markdown"] {
            let run = workdir.run(&format!("rqchart plan old.yaml new.yaml --fail-on never -o {format}"));
            assert_eq!(run.success().lines().find_map(|line| line.strip_prefix("Chart: ")), expected, "{run}");
        }
        let run = workdir.run("rqchart plan old.yaml new.yaml --fail-on never -o json");
        assert_eq!(run.success().contains(r#""from": "shop 1.0.0""#), expected.is_some(), "{run}");
    }
}

#[test]
fn the_library_loads_the_same_chart() {
    use rqchart::values::{Layer, merge};
    use rqchart::{Chart, Input, Operation, Renderer, Target};

    let workdir = with_charts();
    workdir.write("db/shop.yaml", "chart: ../charts/shop");
    let name = workdir.path("db/shop.yaml").display().to_string();
    let layers = [Layer::File { name: &name, text: &workdir.bytes("db/shop.yaml") }];
    let renderer = Renderer::new(Chart::load_for(&merge(&layers)).unwrap()).unwrap();
    let input = Input { renderer: &renderer, target: &Target::default(), values: &renderer.merge(&layers) };
    let manifests = input.run(Operation::Render).unwrap().into_manifests().unwrap();
    assert_eq!(manifests.to_string(), workdir.run("rqchart template -f db/shop.yaml").success());
}

#[test]
fn schemas_and_explain_know_the_key() {
    let workdir = Workdir::new();
    workdir.run("rqchart create shop --extend").success();
    for flags in ["", "--draft07", "--chart shop", "--chart shop --draft07"] {
        let schema: serde_json::Value = workdir.run(&format!("rqchart schema {flags}")).success().parse().unwrap();
        assert_eq!(schema["properties"]["chart"]["type"][0], "string", "{flags}");
    }
    assert!(workdir.run("rqchart explain chart").success().contains("The chart of this release"));
}
