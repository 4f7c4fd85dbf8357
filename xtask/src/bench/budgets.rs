//! Measures the program and the library against their budgets.
//!
//! Helm renders the chart in `$HELM_CHART`, such as the official one for rqlite. Without that variable it renders the
//! chart of `rqchart export helm`, whose manifests are finished, so that Helm has the least work.

use std::path::Path;
use std::{env, fs};

use super::timing::shortest_times;
use crate::command::{command, exists, output, target_dir};

/// The most time for `template` of the released program, as a multiple of the time of `cat` for its output.
const MAX_TIMES_CAT: f64 = 2.5;
/// The most time for `template` of a plain release build, as a share of the time of `helm template`.
const MAX_SHARE_OF_HELM: f64 = 0.1;
/// The most time for one release in a long-running program.
const MAX_RELEASE_MILLISECONDS: f64 = 0.4;
/// The most time for a fleet with ten charts, as a multiple of the time with one.
const MAX_TIMES_ONE_CHART: f64 = 1.5;

/// The most time for `backup` and for `restore`, as multiples of a download with curl and a check with sqlite3.
const MAX_TIMES_CURL: [(&str, f64); 2] = [("backup", 1.2), ("restore", 8.0)];

const HEADER: &str = "\n| what | figure | budget | result | times |\n| --- | --- | --- | --- | --- |";
const ROUNDS: usize = 300;

/// Prints the table. The arguments are the program of `cargo xtask dist` and that of `cargo build --release`.
pub(super) fn print(dist: &Path, release: &Path) -> Result<(), String> {
    let folder = target_dir().join("bench");
    fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let rows =
        [against_cat(dist, &folder)?, against_helm(release, &folder)?, one_release()?, many_charts(release, &folder)?];
    println!("{HEADER}\n{}", rows.join("\n"));
    Ok(())
}

/// Prints the table for the cluster of `$KUBECONFIG`.
pub(super) fn print_copies(release: &Path) -> Result<(), String> {
    let report = output(command("bash xtask/src/bench/copies.sh").arg(release))?;
    let times: Vec<f64> = report.lines().filter_map(|line| line.parse().ok()).collect();
    let [reference, backup, restore] = times[..] else {
        return Err(format!("copies.sh gave no three times:\n{report}"));
    };
    println!("{HEADER}");
    for ((name, budget), time) in MAX_TIMES_CURL.into_iter().zip([backup, restore]) {
        let name = format!("`{name}` of a release build / curl and sqlite3");
        println!("{}", row(&name, time / reference, budget, &format!("{time} ms / {reference} ms")));
    }
    Ok(())
}

fn against_cat(program: &Path, folder: &Path) -> Result<String, String> {
    let (template, manifests) = (template(program), folder.join("manifests.yaml"));
    let text = output(&mut command(&template))?;
    fs::write(&manifests, text).map_err(|error| format!("{}: {error}", manifests.display()))?;
    compare(
        "`template` of the dist build / `cat`",
        &[template, format!("cat {}", manifests.display())],
        MAX_TIMES_CAT,
        ROUNDS,
    )
}

fn against_helm(program: &Path, folder: &Path) -> Result<String, String> {
    let name = "`template` of a release build / `helm template`";
    let Some(helm) = find_helm() else {
        return Ok(format!("| {name} | | {MAX_SHARE_OF_HELM} | not measured: there is no helm; set HELM | |"));
    };
    let (chart, chart_name) = match env::var("HELM_CHART") {
        Ok(chart) => (chart.clone(), chart),
        Err(_) => (export_chart(program, folder)?, "the exported chart".to_owned()),
    };
    let lines = [template(program), format!("{helm} template rqdb {chart}")];
    compare(&format!("{name} of {chart_name}"), &lines, MAX_SHARE_OF_HELM, ROUNDS)
}

/// Returns `$HELM`, the program that `cargo xtask setup` installed, or the one on PATH.
fn find_helm() -> Option<String> {
    let installed = target_dir().join("tools/bin/helm");
    let installed = installed.is_file().then(|| installed.display().to_string());
    env::var("HELM").ok().or(installed).or_else(|| exists("helm").then(|| "helm".to_owned()))
}

/// Writes the release as a Helm chart, and returns the chart's folder.
fn export_chart(program: &Path, folder: &Path) -> Result<String, String> {
    let chart = folder.join("helm").display().to_string();
    output(&mut command(&format!("{} export helm rqdb --destination {chart}", program.display())))?;
    Ok(chart)
}

/// Runs the library's benchmark, which prints lines with a number of threads and the milliseconds for each release.
fn one_release() -> Result<String, String> {
    let report = output(&mut command("cargo bench --quiet -p rqchart --bench releases"))?;
    let times: Vec<_> = report.lines().filter_map(|line| line.split_once(' ')).collect();
    let single = times.iter().find(|(threads, _)| *threads == "1").and_then(|(_, time)| time.parse().ok());
    let single = single.ok_or_else(|| format!("the benchmark `releases` gave no time for one thread:\n{report}"))?;
    let times: Vec<_> = times.iter().map(|(threads, time)| format!("threads: {threads}, {time} ms")).collect();
    Ok(row("one release in a long-running program, ms", single, MAX_RELEASE_MILLISECONDS, &times.join("; ")))
}

/// Renders 1,000 releases that name ten versions of the example chart, and as many that name one.
fn many_charts(program: &Path, folder: &Path) -> Result<String, String> {
    let (program, folder) = (program.display(), folder.display());
    for version in 0..10 {
        output(&mut command(&format!("{program} package examples/shop-chart --version 1.{version}.0 -d {folder}")))?;
    }
    let write_fleet = |charts: usize| {
        let fleet = format!("{folder}/fleet-{charts}");
        let write = |number: usize| {
            let text = format!("chart: ../shop-1.{}.0.tgz\n", number % charts);
            fs::write(format!("{fleet}/shop.n{number}.yaml"), text)
        };
        let written = fs::create_dir_all(&fleet).and_then(|()| (0..1000).try_for_each(write));
        written.map(|()| format!("{program} template --fleet {fleet}")).map_err(|error| format!("{fleet}: {error}"))
    };
    compare("1,000 releases with ten charts / with one", &[write_fleet(10)?, write_fleet(1)?], MAX_TIMES_ONE_CHART, 5)
}

fn template(program: &Path) -> String {
    format!("{} template rqdb", program.display())
}

/// Returns the row with the time of the first command, divided by that of the second.
fn compare(name: &str, lines: &[String; 2], budget: f64, rounds: usize) -> Result<String, String> {
    let times = shortest_times(lines, rounds)?;
    let [own, other] = [0, 1].map(|index| times[index].as_secs_f64() * 1e3);
    Ok(row(name, own / other, budget, &format!("{own:.2} ms / {other:.2} ms")))
}

fn row(name: &str, figure: f64, budget: f64, times: &str) -> String {
    let result = if figure <= budget { "within" } else { "OVER" };
    format!("| {name} | {figure:.3} | {budget} | {result} | {times} |")
}
