//! Measures how time and memory of the program grow with its input: at 1, 10 and 100 times a usual size.

use std::fs;
use std::path::Path;

use super::timing::shortest_times;
use crate::command::{command, output, target_dir};

const SCALES: [usize; 3] = [1, 10, 100];
const ROUNDS: usize = 5;

/// What is measured, and its arguments. `@` stands for the folder with the input.
const CASES: [(&str, &str); 8] = [
    ("template, 60 lines of values", "template a -f @/values.yaml"),
    ("lint, the same", "lint a -f @/values.yaml"),
    ("plan, the same", "plan @/values.yaml @/changed.yaml --fail-on never"),
    ("template, the example chart with 60 values", "template a --chart examples/shop-chart -f @/custom.yaml"),
    ("lint, manifests of 3 releases", "lint @/manifests.yaml"),
    ("plan, the same", "plan @/manifests.yaml @/manifests.yaml"),
    ("--output-dir, 3 unchanged releases", "template --fleet @/fleet --output-dir @/out"),
    ("simulate, 10 steps", "simulate a -s @/scenario.yaml"),
];

/// Prints the table.
pub(super) fn print(program: &Path) -> Result<(), String> {
    let program = program.display().to_string();
    let folders = SCALES.iter().map(|scale| write_input(&program, *scale)).collect::<Result<Vec<_>, _>>()?;
    println!(
        "\n| usual input | ms | time at 10 x | time at 100 x | MB at 1, 10, 100 x |\n| --- | --- | --- | --- | --- |"
    );
    for (name, arguments) in CASES {
        let lines: Vec<_> =
            folders.iter().map(|folder| format!("{program} {}", arguments.replace('@', folder))).collect();
        let times = shortest_times(&lines, ROUNDS)?;
        let [ten, hundred] = [1, 2].map(|index| times[index].div_duration_f64(times[0]));
        let memory: Vec<_> =
            lines.iter().map(|line| megabytes(line).map_or("?".to_owned(), |it| it.to_string())).collect();
        println!(
            "| {name} | {:.1} | {ten:.1} x | {hundred:.0} x | {} |",
            times[0].as_secs_f64() * 1e3,
            memory.join(", ")
        );
    }
    Ok(())
}

/// Returns the peak memory of a command, if GNU time is installed.
fn megabytes(line: &str) -> Option<u64> {
    let report = command(&format!("time -f %M {line}")).output().ok()?.stderr;
    Some(String::from_utf8_lossy(&report).lines().last()?.parse::<u64>().ok()?.div_ceil(1000))
}

/// Writes the input of all cases, and returns its folder.
fn write_input(program: &str, scale: usize) -> Result<String, String> {
    let folder = target_dir().join(format!("growth/{scale}")).display().to_string();
    let describe = |error| format!("{folder}: {error}");
    let write = |name: &str, text: &str| fs::write(format!("{folder}/{name}"), text).map_err(describe);
    let lines = |count, line: &str| (0..count * scale).map(|n| line.replace('@', &n.to_string())).collect::<String>();
    fs::create_dir_all(format!("{folder}/fleet/db")).map_err(describe)?;
    let values = format!(
        "podAnnotations:\n{}extraEnv:\n{}extraObjects:\n{}",
        lines(27, "  note-@: old\n"),
        lines(27, "- {name: NOTE_@, value: old}\n"),
        lines(3, "- {apiVersion: v1, kind: ConfigMap, metadata: {name: note-@}, data: {note: old}}\n"),
    );
    write("values.yaml", &values)?;
    write("custom.yaml", &format!("custom:\n  command:\n{}", lines(60, "  - --note=@\n")))?;
    write("changed.yaml", &values.replace("old", "new"))?;
    write("scenario.yaml", &format!("name: a\nsteps:\n{}", lines(10, "- {at: @m, what: kill, which: a-1}\n")))?;
    (0..3 * scale).try_for_each(|number| write(&format!("fleet/db/r{number}.yaml"), "replicas: 3\n"))?;
    write("manifests.yaml", &output(&mut command(&format!("{program} template --fleet {folder}/fleet")))?)?;
    Ok(folder)
}
