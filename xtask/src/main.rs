//! The tasks of developers and CI: `cargo xtask <task>`.

mod bench;
mod codegen;
mod command;
mod dist;
mod lint;
mod long_run;
mod publish;
mod setup;
mod test;
mod web;

use std::process::ExitCode;

const HELP: &str = "\
cargo xtask setup               install the programs that the tests need
cargo xtask test --quick        run the tests that need only Rust, with a sample of their cases
cargo xtask test --lints        run rustfmt, clippy and rustdoc
cargo xtask test                run setup and both of these with all cases, and test the page, an API server, Helm and a few drills, as CI does
    --api-server VERSION        run only the tests with an API server, of a version such as 1.29
    --strict                    fail if a test is skipped although setup installs what it needs
cargo xtask drills [NAME...]    run all drills as processes, for hours; or those with NAME in their names
    --kubernetes                run them on the cluster of $KUBECONFIG; see tests/README.md first
    --sample                    run each drill once for each formation, and a few with each other kind of release
    --strict                    fail if a drill is skipped for an unexpected reason
cargo xtask systems [NAME...]   compile for arm64, windows and macos; run the first two in QEMU and Wine
    --strict                    fail if one is skipped
cargo xtask codegen [--check]   write the generated files, or fail if one is not up to date
cargo xtask codegen kubernetes  write the table of the fields of Kubernetes' objects
cargo xtask codegen rclone FILE write the table of the stores that this program of rclone has
cargo xtask serve [--port N]    build the page if needed, then serve it on this machine
cargo xtask dev                 serve the page, and update it when its sources or those of its engine change
cargo xtask web                 build the page into web/dist; the next build of rqchart embeds it
cargo xtask dist                build the released program: target/dist/rqchart
cargo xtask dist TARGET...      write the release archives for these platforms, named as by `rustc`
cargo xtask dist finish         write the rest of a release: SBOM, container image, krew manifest, checksums
cargo xtask package [FLAG...]   run cargo package for the published crates, with the release profile in rqchart-cli
cargo xtask publish [FLAG...]   the same with cargo publish; --dry-run tries it
cargo xtask bench               measure the program, the library and the page, and print the figures beside their budgets
    --kubernetes                measure backup and restore on the cluster of $KUBECONFIG instead; needs curl and sqlite3
cargo xtask soak --minutes N    cause random faults in real clusters, and check what clients saw; --seed N chooses others
cargo xtask changes             plan and make generated changes on the cluster of $KUBECONFIG; see tests/README.md first
    --seed N --count N          which changes, and how many; --workers N makes that many at a time
    --sequences                 sequences of commands, on releases that have each pair of features
cargo xtask incidents           break nodes of that cluster, and follow the advice of status; see tests/README.md first
    --seed N --count N          which incidents, and how many; --only ROUND repeats a round
cargo xtask fuzz --seconds N    fuzz each parser for that long, or those that are named after it
";

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let result = match args.as_slice() {
        ["setup"] => setup::install(),
        ["test", options @ ..] => test::test(options),
        ["drills", options @ ..] => test::drills(options),
        ["systems", options @ ..] => test::systems::systems(options),
        ["codegen"] => codegen::write(),
        ["codegen", "--check"] => codegen::check(),
        ["codegen", "kubernetes"] => codegen::run(&["kubernetes"]),
        ["codegen", "rclone", program] => codegen::run(&["rclone", program]),
        ["serve"] => web::serve("8080"),
        ["serve", "--port", port] => web::serve(port),
        ["dev"] => web::develop(),
        ["dev", "engine"] => web::build_engine_quickly(), // the development server calls this
        ["web"] => web::build(),
        ["dist"] => dist::build_for_host(),
        ["dist", "finish"] => dist::finish(),
        ["dist", targets @ ..] if targets.iter().all(|target| !target.starts_with('-')) => dist::pack(targets),
        [verb @ ("package" | "publish"), options @ ..] => publish::run_cargo(verb, options),
        ["bench"] => bench::run_bench(),
        ["bench", "--kubernetes"] => bench::run_on_cluster(),
        ["soak", options @ ..] => long_run::soak(options),
        [test @ ("changes" | "incidents"), options @ ..] => long_run::on_cluster(test, options),
        ["fuzz", "--seconds", seconds, targets @ ..] => long_run::fuzz(seconds, targets),
        _ => Err(HELP.to_owned()),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("{}", message.trim_end());
            ExitCode::FAILURE
        }
    }
}
