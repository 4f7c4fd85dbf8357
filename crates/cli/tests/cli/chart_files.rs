//! The files and the texts of a chart of your own: nothing is dropped or changed in silence.

use insta::assert_snapshot;
use serde_json::Value;

use crate::extending_charts::shop;
use crate::workdir::Workdir;

const HEAD: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: web, namespace: {{ namespace | yaml }} }\n";
const ANY_VALUES: (&str, &str) = ("custom.schema.json", "{}");
const LINT: &str = "rqchart lint --chart shop";

/// Returns the object `web` of a kind.
fn rendered(workdir: &Workdir, flags: &str, kind: &str) -> Value {
    let run = workdir.run(&format!("rqchart template {flags}"));
    let mut objects =
        run.success().split("\n---\n").map(|text| serde_yaml::from_str::<Value>(text).expect("it is JSON"));
    objects.find(|it| it["metadata"]["name"] == "web" && it["kind"] == kind).unwrap_or_default()
}

/// Returns a Deployment with the lines of its container, and those of its pod.
fn deployment(container: &str, pod: &str) -> String {
    format!(
        "apiVersion: apps/v1
kind: Deployment
metadata: {{ name: web, namespace: {{{{ namespace | yaml }}}} }}
spec:
  selector:
    matchLabels: {{{{ chart.selector | yaml(indent=6) }}}}
  template:
    metadata:
      labels: {{{{ chart.selector | yaml(indent=8) }}}}
      annotations:
        checksum/config: {{{{ config_checksum() }}}}
    spec:
      {pod}
      containers:
        - name: web
          {}\n",
        container.replace('\n', "\n          ")
    )
}

#[test]
fn each_file_is_used_or_named() {
    let workdir = shop(&[
        ("templates/web/config.yaml.tera", &format!("# MIT\n---\n{HEAD}data: {{% include \"web/_data.tera\" %}}")),
        ("templates/web/_data.tera", "{ a: b }"),
        ("templates/web/plain.yaml", HEAD),
        ("templates/_helpers.tpl", ""),
        ("templates/_idle.tera", ""),
        ("templates/NOTES.txt", "Open {{ .Release.Name }}"),
        ("templates/.#app.yaml.tera", "{{"),
        ("migrations/1.sql", ""),
        ("files/a.txt", ""),
        ("ci/values.yaml", ""),
        (".helmignore", "ci/"),
    ]);
    workdir.write("shop/templates/._app.yaml.tera", b"\0\xb0");
    workdir.write("README.md", "outside");
    workdir.run("ln -s ../README.md shop/README.md").success();
    assert_snapshot!(workdir.session(&[LINT, "rqchart package --chart shop 2>&1 | grep -c unused-file", "tar -tzf shop-0.1.0.tgz"]), @r#"
    $ rqchart lint --chart shop
    ! the chart's templates/NOTES.txt:1:6: warning[unused-value]: templates/NOTES.txt isn't printed: it has the syntax of Helm
    !  1 | Open {{ .Release.Name }}
    !    |      ^^^^^^^^^^^^^^^^^^^
    !   hint: write {{ release }}
    !   rule: unused-file
    ! warning[unused-value]: nothing uses these files of the chart: templates/web/plain.yaml
    !   hint: give each template the ending .tera
    !   rule: unused-file
    ! warning[unused-value]: nothing uses these files of the chart: templates/_idle.tera
    !   hint: include them in a template, or delete them
    !   rule: unused-file
    ! warning[unused-value]: nothing uses these files of the chart: migrations/
    !   hint: move them into files/, where templates can read them, or list them in .helmignore
    !   rule: unused-file
    ! warning[unused-value]: nothing uses these files of the chart: files/
    !   hint: read them in a template, with file(path="NAME") or files(folder="NAME")
    !   rule: unused-file
    ! warning[unused-value]: nothing uses these files of the chart: templates/_helpers.tpl
    !   hint: set its names and labels in _shared.tera. Write each other part into a file _NAME.tera, and include that
    !   rule: unused-file
    ! warning[unused-value]: these links are skipped, because they lead to no file in the chart: README.md
    !   hint: copy the files into the chart
    !   rule: unused-file
    $ rqchart package --chart shop 2>&1 | grep -c unused-file
    7
    $ tar -tzf shop-0.1.0.tgz
    shop/Chart.yaml
    shop/custom.schema.json
    shop/templates/NOTES.txt
    shop/templates/_idle.tera
    shop/templates/_shared.tera
    shop/templates/app-config.yaml.tera
    shop/templates/web/_data.tera
    shop/templates/web/config.yaml.tera
    shop/templates/zz-for-helm.txt
    shop/values.yaml
    "#);
    for chart in ["shop --strict", "shop-0.1.0.tgz"] {
        assert_eq!(rendered(&workdir, &format!("--chart {chart}"), "ConfigMap")["data"]["a"], "b");
    }
    let copies = "rqchart template --chart shop --output-dir out && rqchart export helm a --chart shop -d helm";
    workdir.run(&format!("{copies} && grep -rq 'a: b' out && grep -rq 'a: b' helm/manifests")).success();
}

#[test]
fn a_condition_works_or_gets_a_warning() {
    for (header, is_rendered) in [
        ("{# MIT #}\n# MIT\n{#when: custom.a#}", false),
        ("{# when: not custom.a #}", true),
        ("# when: custom.a", true),
    ] {
        let workdir = shop(&[ANY_VALUES, ("templates/a.yaml.tera", &format!("{header}\n{HEAD}"))]);
        assert_eq!(!rendered(&workdir, "--chart shop", "ConfigMap").is_null(), is_rendered, "{header}");
        assert_eq!(workdir.run(LINT).to_string().contains("unused-condition"), is_rendered, "{header}");
    }
}

#[test]
fn quotes_in_the_middle_of_a_value_are_reported() {
    let container = "image: {{ custom.name | yaml }}:{{ custom.tag | default(value='v1') | yaml }}
workingDir: \"/srv/{{ custom.name | yaml }}\"
resources: { limits: { memory: {{ custom.size | yaml }}Mi } }
args: [{{ custom.tag | yaml }}, {{ custom.name | yaml }}]
command:
  - |
    echo {{ custom.tag | yaml }}";
    let workdir = shop(&[
        ANY_VALUES,
        ("values.yaml", "custom: {greeting: hello, name: shop, tag: latest, size: 64}"),
        ("templates/_container.tera", container),
        (
            "templates/a.yaml.tera",
            &deployment("{% filter indent(width=10) %}{% include '_container.tera' %}{% endfilter %}", ""),
        ),
    ]);
    let template = "rqchart template --chart shop --strict --set custom.tag=1.4.0";
    assert_snapshot!(workdir.session(&[LINT, template]), @r#"
    $ rqchart lint --chart shop
    ! the chart's templates/_container.tera:1:8: warning[invalid-manifest]: for other values, the filter `yaml` adds quotes here, which become a part of the text
    !  1 | image: {{ custom.name | yaml }}:{{ custom.tag | default(value='v1') | yaml }}
    !    |        ^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: remove the filter
    !   rule: quotes-in-text
    ! the chart's templates/_container.tera:1:33: warning[invalid-manifest]: for other values, the filter `yaml` adds quotes here, which become a part of the text
    !  1 | image: {{ custom.name | yaml }}:{{ custom.tag | default(value='v1') | yaml }}
    !    |                                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: remove the filter
    !   rule: quotes-in-text
    ! the chart's templates/_container.tera:2:19: warning[invalid-manifest]: for other values, the filter `yaml` adds quotes here, which become a part of the text
    !  2 | workingDir: "/srv/{{ custom.name | yaml }}"
    !    |                   ^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: remove the filter
    !   rule: quotes-in-text
    $ rqchart template --chart shop --strict --set custom.tag=1.4.0
    ! the chart's templates/_container.tera:1:33: error[invalid-manifest]: the filter `yaml` adds quotes here, which become a part of the text
    !  1 | image: {{ custom.name | yaml }}:{{ custom.tag | default(value='v1') | yaml }}
    !    |                                 ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: remove the filter
    exit 1
    "#);
    workdir.write("shop/templates/_container.tera", container.replace(" | yaml", ""));
    let deployment = rendered(&workdir, "--chart shop --set custom.tag=1.4.0", "Deployment");
    assert_eq!(deployment["spec"]["template"]["spec"]["containers"][0]["image"], "shop:1.4.0");
}

#[test]
fn templates_read_files_and_have_the_functions_of_helm() {
    let data = "data:
  {{ files(folder='sql') | yaml(indent=2, lead=false) }}
  one: {{ file(path='a.txt') | yaml(indent=4) }}
  sum: {{ 'a' | sha256sum | yaml }}
  base64: {{ 'ä?' | b64enc | yaml }}
  json: {{ {'b': [1], 'a': none} | toJson | yaml }}
  block: |
    a=, \n    b
  last: a";
    let workdir = shop(&[
        ("templates/a.yaml.tera", &format!("{HEAD}{data}")),
        ("files/a.txt", "{{ a }} \n\tb"),
        ("files/sql/2.sql", "two"),
        ("files/sql/1.sql", "one"),
    ]);
    workdir.run("rqchart package --chart shop").success();
    for chart in ["shop", "shop-0.1.0.tgz"] {
        assert_eq!(
            rendered(&workdir, &format!("--chart {chart}"), "ConfigMap")["data"].to_string(),
            r#"{"1.sql":"one","2.sql":"two","one":"{{ a }} \n\tb","sum":"ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb","base64":"w6Q/","json":"{\"a\":null,\"b\":[1]}","block":"a=, \nb\n","last":"a"}"#
        );
    }
}

#[test]
fn no_file_outside_of_the_chart_can_be_read() {
    let workdir = shop(&[("files/a", "")]);
    workdir.write("outside/key", "hidden");
    workdir.run("ln -s ../../outside/key shop/files/key; ln -s ../../outside shop/files/all").success();
    for call in [
        "file(path='key')",
        "file(path='all/key')",
        "file(path='../../outside/key')",
        "files(folder='all')",
        "file(path='../values.yaml')",
    ] {
        workdir.write("shop/templates/a.yaml.tera", format!("{HEAD}data: {{{{ {call} | yaml(indent=2) }}}}"));
        assert!(workdir.run("rqchart template --chart shop").failure(2).contains("the chart has no files/"), "{call}");
    }
    workdir.run("ln -s . shop/files/loop").success();
    assert!(workdir.run(LINT).failure(2).contains("levels of folders"));
    workdir.run("rm shop/files/loop; head -c 5000000 /dev/zero >shop/files/a").success();
    assert!(workdir.run(LINT).failure(2).contains("more than 4 MiB"));
    workdir.run("rm shop/templates/a.yaml.tera; rqchart template --chart shop").success();
}

#[test]
fn the_checksum_follows_only_what_the_pods_use() {
    let workdir = shop(&[
        ANY_VALUES,
        ("templates/a.yaml.tera", &deployment("image: a\nenvFrom: [{ configMapRef: { name: rqlite-app } }]", "")),
        ("templates/b.yaml.tera", &format!("{HEAD}data: {{ a: {{{{ custom.other | default(value='') | yaml }}}} }}")),
    ]);
    let [first, other, used] = ["", "--set custom.other=b", "--set custom.greeting=b"].map(|flags| {
        rendered(&workdir, &format!("--chart shop {flags}"), "Deployment")["spec"]["template"]["metadata"].to_string()
    });
    assert!(first == other && first != used && first.contains("sha256-"), "{first} {other} {used}");
}

#[test]
fn a_function_of_helm_gets_a_hint() {
    for (expression, hint) in [
        ("custom.greeting | quote", "text stays text"),
        ("randAlphaNum 16 | b64enc", "the same values must give the same manifests"),
        ("randAlphaNum(length=16) | yaml", "Create a Secret once"),
        (r#"lookup "v1" "Secret" .Release.Namespace "a""#, "rendering reads no cluster"),
        (".Values.name | trunc 63 | quote", "truncate(length=63"),
        (r#".Files.Get "a""#, "file(path="),
        ("custom.greeting | unheard", "charts.md#filters-and-functions"),
    ] {
        let workdir = shop(&[("templates/a.yaml.tera", &format!("{HEAD}data:\n  a: {{{{ {expression} }}}}"))]);
        let run = workdir.run(LINT);
        assert!(run.failure(2).contains(hint), "{run}");
    }
}

#[test]
fn references_and_fields_are_checked() {
    let container = "image: a
envFrom: [{ configMapRef: { name: misspelled } }, { secretRef: { name: extra, optional: true } }]
env: [{ name: A, valueFrom: { configMapKeyRef: { name: rqlite-app, key: GREETINGS } } }]";
    let secret = HEAD.replace("ConfigMap", "Secret").replace("web", "Bad_Name");
    let workdir = shop(&[
        ("templates/a.yaml.tera", &deployment(container, "").replace("  selector:", "  replica: 2\n  selector:")),
        ("templates/b.yaml.tera", &format!("{HEAD}data: {{ DEBUG: false }}\n---\n{secret}data: {{ a: my password }}")),
    ]);
    let policy = r#"--set-json 'networkPolicy.clients=[{"podSelector":{"matchLabels":{"app":"reports"}}}]'"#;
    assert_snapshot!(workdir.session(&[&format!("{LINT} {policy}")]), @r#"
    $ rqchart lint --chart shop --set-json 'networkPolicy.clients=[{"podSelector":{"matchLabels":{"app":"reports"}}}]'
    ! --set-json:1:23: warning[blocked-port]: networkPolicy.clients: the pods of Deployment web can't reach the database
    !  1 | networkPolicy.clients=[{"podSelector":{"matchLabels":{"app":"reports"}}}]
    !    |                       ^
    !   hint: add this entry: {"podSelector":{"matchLabels":{"app.kubernetes.io/component":"application","app.kubernetes.io/instance":"rqlite","app.kubernetes.io/name":"shop"}}}
    ! the chart's templates/b.yaml.tera:4:1: warning[kubernetes-field]: ConfigMap web: data.DEBUG: expected text, got true or false
    !  4 | data: { DEBUG: false }
    !    | ^^^^^^^^^^^^^^^^^^^^^^
    !   hint: put it in quotes
    ! the chart's templates/b.yaml.tera:8:1: warning[kubernetes-field]: Secret Bad_Name: metadata.name: Kubernetes refuses this name
    !  8 | metadata: { name: Bad_Name, namespace: {{ namespace | yaml }} }
    !    | ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: write at most 253 lowercase letters, digits, - and ., with a letter or digit at both ends of each part
    ! the chart's templates/b.yaml.tera:9:1: warning[kubernetes-field]: Secret Bad_Name: data.a: Kubernetes refuses this value
    !  9 | data: { a: my password }
    !    | ^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: write base64, as the filter b64enc does. A Secret has stringData for plain text
    ! the chart's templates/a.yaml.tera:5:3: warning[kubernetes-field]: Deployment web: spec.replica: Kubernetes has no field "replica" here
    !  5 |   replica: 2
    !    |   ^^^^^^^^^^
    !   hint: did you mean "replicas"?
    ! warning[dangling-reference]: Deployment web: needs a ConfigMap "misspelled" that is not rendered (templates/a.yaml)
    !   hint: correct the name. If somebody else creates it, take its name from a value
    ! warning[dangling-reference]: Deployment web: needs the key "GREETINGS", which the ConfigMap "rqlite-app" doesn't have (templates/a.yaml)
    !   hint: correct the key
    "#);
    let output = workdir.run(&format!("{LINT} {policy}")).to_string();
    let entry = output.split_once("add this entry: ").unwrap().1.lines().next().unwrap();
    let run = workdir.run(&format!("{LINT} --set-json 'networkPolicy.clients=[{entry}]'"));
    assert!(!run.to_string().contains("can't reach"), "{run}");
}

#[test]
fn ordinary_objects_pass() {
    let set = deployment("image: a", "volumes: [{ name: a, secret: { secretName: a, optional: true } }]");
    let set = set.replace("Deployment", "StatefulSet").replace("  selector:", "  serviceName: web\n  selector:");
    let service = HEAD.replace("ConfigMap", "Service")
        + "spec:\n  ports: [{ port: 80 }]\n  selector: {{ chart.selector | yaml(indent=4) }}";
    let elsewhere = HEAD.replace("{{ namespace | yaml }}", "monitoring");
    let workdir = shop(&[("templates/a.yaml.tera", &[set, service, elsewhere].join("\n---\n"))]);
    assert_eq!(workdir.run(&format!("{LINT} --strict")).code, 0, "{}", workdir.run(LINT));
}

#[test]
fn a_package_shows_its_parts_and_needs_a_version_for_helm() {
    let workdir = shop(&[("README.md", "# The shop\n")]);
    assert_snapshot!(workdir.session(&[
        "rqchart package --chart shop --version nightly",
        "rqchart show readme --chart shop-nightly.tgz",
        "rqchart show chart shop-nightly.tgz | grep version",
        "rqchart show values ./shop | tail -1",
    ]), @"
    $ rqchart package --chart shop --version nightly
    ./shop-nightly.tgz
    ! warning: Helm refuses the version nightly, or doesn't find it in a registry: write a semantic version, such as 1.4.0 or 1.4.0-rc.1
    $ rqchart show readme --chart shop-nightly.tgz
    # The shop
    $ rqchart show chart shop-nightly.tgz | grep version
    version: nightly
    $ rqchart show values ./shop | tail -1
      greeting: hello
    ! note: the chart also takes the settings of the database. Without --chart, this command lists them
    ");
}

#[test]
fn a_host_port_of_zero_is_none() {
    let workdir = shop(&[
        ANY_VALUES,
        ("templates/app-web.yaml.tera", &deployment("ports: [{ containerPort: 80, hostPort: 0 }]", "")),
    ]);
    let run = workdir.run(LINT);
    assert!(run.code == 0 && !run.to_string().contains("hostPort"), "{run}");
}

#[test]
fn the_version_of_an_application_is_traced_to_its_file() {
    let run = shop(&[("Chart.yaml", "{ name: shop, version: 1.0.0, extends: rqlite, appVersion: 2.44.0 }")]).run(LINT);
    assert!(run.to_string().contains("appVersion in Chart.yaml is the version of rqlite"), "{run}");
}

#[test]
fn a_value_hides_no_part_of_the_name_of_a_template() {
    let workdir = shop(&[("templates/web.yaml.tera", &format!("{HEAD}data:{{}}\nmore: a\n"))]);
    let run = workdir.run(&format!("{LINT} --set custom.greeting=/"));
    assert!(run.failure(1).contains("]: templates/web.yaml: "), "{run}");
}

#[test]
fn a_script_of_the_application_is_none_of_the_database() {
    let head = HEAD.replace("web", "web-scripts");
    let workdir =
        shop(&[("templates/web.yaml.tera", &format!("{head}data:\n  run.sh: {{{{ custom.greeting | yaml }}}}\n"))]);
    let run =
        workdir.run("rqchart template --chart shop > old.yaml; rqchart plan old.yaml shop --set custom.greeting=b");
    assert!(run.stdout().contains("data[run.sh]") && !run.stdout().contains("scripts-change"), "{run}");
}
