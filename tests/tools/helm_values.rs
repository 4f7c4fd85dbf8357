//! Compares how Helm and [`rqchart::values::merge`] read the same values: `cargo test --workspace --test tools helm_values::`.
//!
//! Needs `helm` (`$HELM`). The cases are in `helm_values/cases.rs`. Some of them differ on purpose, each with its reason; the test
//! fails if they no longer do.

mod cases;

use std::path::{Path, PathBuf};
use std::process::Command;

use rqchart::internal::values::{Layer, merge, set_file_paths};
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use serde_json::Value;

/// One layer of values: a file with this text, or a flag with this argument.
#[derive(Debug, Clone, Copy)]
enum Arg {
    File(&'static str),
    SetJson(&'static str),
    Set(&'static str),
    SetString(&'static str),
    SetFile(&'static str),
    SetLiteral(&'static str),
}

/// The values that a program reads, or its error message.
type Reading = Result<Value, String>;

/// The files that cases read with `--set-file`.
const FILES: [(&str, &str); 3] = [("one.txt", "1\n"), ("two.txt", "päth: {x}\n"), ("with,comma.txt", "comma")];

const TEMPLATE: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: values}\nvalues: {{ toJson .Values }}\n";

/// A folder with a chart that prints its values, and with the cases' files.
struct HelmChart {
    helm: PathBuf,
    folder: tempfile::TempDir,
}

impl HelmChart {
    fn new(helm: &Path) -> std::io::Result<Self> {
        let folder = tempfile::tempdir()?;
        let write = |name: &str, text: &str| std::fs::write(folder.path().join(name), text);
        std::fs::create_dir_all(folder.path().join("chart/templates"))?;
        write("chart/Chart.yaml", "apiVersion: v2\nname: values\nversion: 1.0.0\n")?;
        write("chart/templates/values.yaml", TEMPLATE)?;
        for (name, text) in FILES {
            write(name, text)?;
        }
        Ok(Self { helm: helm.to_owned(), folder })
    }

    /// Reads a case with Helm.
    fn read(&self, case: &[Arg]) -> std::io::Result<Reading> {
        let mut command = Command::new(&self.helm);
        command.current_dir(self.folder.path()).args(["template", "chart"]);
        for (at, arg) in case.iter().enumerate() {
            let (flag, argument) = match *arg {
                Arg::File(text) => {
                    let name = format!("values-{at}.yaml");
                    std::fs::write(self.folder.path().join(&name), text)?;
                    command.args(["--values", &name]);
                    continue;
                }
                Arg::SetJson(argument) => ("--set-json", argument),
                Arg::Set(argument) => ("--set", argument),
                Arg::SetString(argument) => ("--set-string", argument),
                Arg::SetFile(argument) => ("--set-file", argument),
                Arg::SetLiteral(argument) => ("--set-literal", argument),
            };
            command.args([flag, argument]);
        }
        let output = command.output()?;
        if !output.status.success() {
            return Ok(Err(String::from_utf8_lossy(&output.stderr).into_owned()));
        }
        let text = String::from_utf8_lossy(&output.stdout);
        let json = text.lines().find_map(|line| line.strip_prefix("values: "));
        Ok(serde_json::from_str(json.unwrap_or("")).map_err(|error| format!("{error} in {text}")))
    }
}

/// Reads a case with rqchart.
fn read(case: &[Arg]) -> Reading {
    let names: Vec<_> = (0..case.len()).map(|at| format!("values-{at}.yaml")).collect();
    let contents: Vec<_> = case.iter().map(contents).collect();
    let layers: Vec<_> = case
        .iter()
        .enumerate()
        .map(|(at, arg)| match *arg {
            Arg::File(text) => Layer::File { name: &names[at], text: text.as_bytes() },
            Arg::SetJson(argument) => Layer::SetJson(argument),
            Arg::Set(argument) => Layer::Set(argument),
            Arg::SetString(argument) => Layer::SetString(argument),
            Arg::SetFile(argument) => Layer::SetFile { argument, contents: &contents[at] },
            Arg::SetLiteral(argument) => Layer::SetLiteral(argument),
        })
        .collect();
    let merged = merge(&layers);
    let errors: Vec<_> =
        merged.findings().iter().filter(|finding| finding.is_error()).map(ToString::to_string).collect();
    if errors.is_empty() { Ok(merged.values().clone()) } else { Err(errors.join("; ")) }
}

/// Returns the contents of the files that `--set-file` names.
fn contents(arg: &Arg) -> Vec<Vec<u8>> {
    let Arg::SetFile(argument) = arg else { return Vec::new() };
    let read = |path: String| FILES.iter().find(|(name, _)| *name == path).map(|(_, text)| text.as_bytes().to_vec());
    set_file_paths(argument).into_iter().map_while(read).collect()
}

/// Whether two values are equal. Helm reads numbers in files as floats, so 1 equals 1.0.
fn is_equal(a: &Value, b: &Value) -> bool {
    match (a, b) {
        (Value::Number(a), Value::Number(b)) => float_bits(a) == float_bits(b),
        (Value::Array(a), Value::Array(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| is_equal(a, b)),
        (Value::Object(a), Value::Object(b)) => {
            a.len() == b.len() && a.iter().all(|(key, a)| b.get(key).is_some_and(|b| is_equal(a, b)))
        }
        _ => a == b,
    }
}

/// Returns the bits of a number as a float. 0 and -0 are the same.
fn float_bits(number: &serde_json::Number) -> Option<u64> {
    number.as_f64().map(|number| (number + 0.0).to_bits())
}

/// Returns a message if a case does not differ as expected.
fn compare(chart: &HelmChart, case: &[Arg], differs: bool) -> std::io::Result<Option<String>> {
    let (theirs, ours) = (chart.read(case)?, read(case));
    let equal = match (&theirs, &ours) {
        (Ok(theirs), Ok(ours)) => is_equal(theirs, ours),
        (Err(_), Err(_)) => true,
        _ => false,
    };
    let expected = if differs { "differ" } else { "be equal" };
    Ok((equal == differs).then(|| format!("should {expected}: {case:?}\n  helm:    {theirs:?}\n  rqchart: {ours:?}")))
}

/// Compares cases, each with whether it should differ. Returns a message for each that fails.
fn compare_all(helm: &Path, cases: &[(&[Arg], bool)]) -> std::io::Result<Vec<String>> {
    let chart = HelmChart::new(helm)?;
    cases.iter().filter_map(|(case, differs)| compare(&chart, case, *differs).transpose()).collect()
}

#[test]
fn values_are_read_as_helm_reads_them() -> std::io::Result<()> {
    let Some(helm) = or_skip(programs::find("HELM", "helm")) else { return Ok(()) };
    let equal = cases::EQUAL.iter().map(|case| (*case, false));
    let different = cases::DIFFERENT.iter().flat_map(|(_, cases)| cases.iter().map(|case| (*case, true)));
    let all: Vec<_> = equal.chain(different).collect();
    let workers = std::thread::available_parallelism()?.get();
    let failures: Vec<Vec<String>> = std::thread::scope(|scope| {
        let parts = all.chunks(all.len().div_ceil(workers)).map(|part| scope.spawn(|| compare_all(&helm, part)));
        let parts: Vec<_> = parts.collect();
        parts.into_iter().map(|part| part.join().expect("a worker panicked")).collect::<Result<_, _>>()
    })?;
    let failures = failures.concat();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}
