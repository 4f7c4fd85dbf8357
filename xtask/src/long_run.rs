//! `cargo xtask soak`, `changes`, `incidents` and `fuzz`: tests that run for as long as a developer wants.

use crate::command::{command, output, run, run_command, target_dir};

/// The flags with which rustc counts coverage for libFuzzer. They need no nightly compiler.
const COVERAGE: &str = "-Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-level=3 \
    -Cllvm-args=-sanitizer-coverage-inline-8bit-counters -Cllvm-args=-sanitizer-coverage-pc-table \
    -Cllvm-args=-sanitizer-coverage-trace-compares";

/// Causes random faults in real clusters.
pub(crate) fn soak(options: &[&str]) -> Result<(), String> {
    let line = "cargo test --workspace --test soak -- --include-ignored";
    let mut cargo = command(line);
    cargo.env("RQCHART_MINUTES", "60");
    for option in options.chunks(2) {
        match option {
            ["--minutes", number] => cargo.env("RQCHART_MINUTES", parse(number)?.to_string()),
            ["--seed", number] => cargo.env("RQCHART_SEED", parse(number)?.to_string()),
            _ => return Err("usage: cargo xtask soak [--minutes N] [--seed N]".to_owned()),
        };
    }
    run_command(line, &mut cargo)
}

/// Makes generated changes or incidents on a real cluster. The test program checks the options.
pub(crate) fn on_cluster(test: &str, options: &[&str]) -> Result<(), String> {
    run(&format!("cargo test --workspace --test {test} -- {}", options.join(" ")))
}

/// Fuzzes the named targets, or all. Each run continues with the inputs that earlier ones have found.
pub(crate) fn fuzz(seconds: &str, targets: &[&str]) -> Result<(), String> {
    let seconds = parse(seconds)?.max(1); // libFuzzer takes 0 for no limit
    // With `--target`, build scripts are compiled without the flags.
    let host = output(&mut command("rustc --print host-tuple"))?;
    let line = format!("cargo build -p rqchart-fuzz --features libfuzzer --profile fuzz --target {}", host.trim());
    run_command(&line, command(&line).env("RUSTFLAGS", COVERAGE))?;
    let program = target_dir().join(host.trim()).join("fuzz/fuzz").display().to_string();
    let all = output(&mut command(&program))?;
    let all: Vec<_> = all.lines().collect();
    if let Some(unknown) = targets.iter().find(|target| !all.contains(target)) {
        return Err(format!("there is no target {unknown:?}; there are {}", all.join(", ")));
    }
    let run_target = |target: &&str| {
        let corpus = target_dir().join("corpus").join(target).display().to_string();
        std::fs::create_dir_all(&corpus).map_err(|error| format!("{corpus}: {error}"))?;
        let line = format!(
            "{program} -max_total_time={seconds} -timeout=20 -verbosity=0 -print_funcs=0 -print_final_stats=1 -artifact_prefix={corpus}- {corpus}"
        );
        let mut fuzzer = command(&line);
        run_command(
            &format!("RQCHART_FUZZ={target} {line}"),
            fuzzer.env("RQCHART_FUZZ", target).env("RQCHART_CORPUS", corpus),
        )
    };
    let targets = if targets.is_empty() { &all } else { targets };
    let failures: Vec<_> = targets.iter().map(run_target).filter_map(Result::err).collect();
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n")) }
}

fn parse(number: &str) -> Result<u64, String> {
    number.parse().map_err(|_| format!("{number:?} is not a whole number"))
}
