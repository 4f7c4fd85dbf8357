//! `RqliteCluster` objects that name their chart.

use super::{shown, with_charts};

fn object(namespace: &str, chart: &str) -> String {
    format!(
        "---\napiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: {{name: a, namespace: {namespace}}}\nspec: {{chart: {chart}}}\n"
    )
}

#[test]
fn functions_read_charts_only_in_the_working_directory() {
    let workdir = with_charts();
    workdir.write("both.yaml", object("x", "charts/shop") + &object("w", "charts/blog") + &object("z", "null"));
    let item = object("x", "charts/shop").replace("---\n", "").replace('\n', "\n  ");
    workdir.write("list.yaml", format!("apiVersion: config.kubernetes.io/v1\nkind: ResourceList\nitems:\n- {item}"));
    workdir.write("app/up.yaml", object("x", "../charts/shop"));
    workdir.write("app/linked.yaml", object("x", "link/shop"));
    workdir.run("ln -s ../charts app/link").success();
    assert_eq!(shown(&workdir, "rqchart fn < list.yaml"), "x has shop 1.0.0");
    for command in ["fn", "post-render"] {
        assert_eq!(shown(&workdir, &format!("rqchart {command} < both.yaml")), "x has shop 1.0.0, w has blog 2.0.0");
        for file in ["up", "linked"] {
            let run = workdir.run(&format!("cd app; rqchart {command} < {file}.yaml"));
            assert!(
                run.code == 1 && run.to_string().contains("spec.chart: the path leads out of the working directory"),
                "{run}"
            );
        }
    }
    // Here the file is known.
    workdir.run("rqchart lint app/up.yaml --strict").success();
    workdir.write("app/blog.yaml", object("x", "../charts/blog"));
    assert!(workdir.run("rqchart plan app/up.yaml app/blog.yaml").stdout().contains("shop 1.0.0 → blog 2.0.0"));
}

#[test]
fn the_plugin_reads_charts_only_in_the_repository() {
    let workdir = with_charts();
    workdir.run("mkdir repo; mv charts/shop repo; ln -s ../charts repo/link").success();
    let line = |variables: &str| {
        format!("cd repo/apps/a; ARGOCD_APP_SOURCE_PATH=./apps/a/ {variables} rqchart argocd generate")
    };
    workdir.write("repo/apps/a/a.yaml", object("x", "../../shop"));
    assert_eq!(shown(&workdir, &line("")), "x has shop 1.0.0");
    let outside = workdir.path("charts/blog").display().to_string();
    for (chart, variables, reason) in [
        ("../../../charts/blog", "", "leads out of the repository"),
        ("../../link/blog", "", "leads out of the repository"),
        (&outside, "", "leads out of the repository"),
        ("../../../charts/blog", "ARGOCD_APP_SOURCE_PATH=x/../apps/a", "leads out of the repository"),
        ("../../shop", r#"ARGOCD_APP_PARAMETERS='[{"name":"chart","string":"../../shop"}]'"#, "a parameter can't name"),
        (
            "oci://127.0.0.1:1/a/b:1.0.0",
            "ARGOCD_ENV_RQCHART_REGISTRIES=127.0.0.1:1",
            "add 127.0.0.1:1/a to RQCHART_REGISTRIES",
        ),
    ] {
        workdir.write("repo/apps/a/a.yaml", object("x", chart));
        let run = workdir.run(&line(variables));
        assert!(run.failure(1).contains(reason), "{run}");
    }
    assert!(workdir.run(&line("RQCHART_REGISTRIES=127.0.0.1:1/a")).failure(2).contains("a.yaml:5: cannot pull"));
}
