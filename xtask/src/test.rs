//! `cargo xtask test` and `cargo xtask drills`: which checks and tests each of the three tiers runs.
//!
//! `tests/README.md` describes the tiers. [`session`] runs the commands, and [`summary`] counts their results.

mod session;
mod summary;
pub(crate) mod systems;
mod times;

use std::env;
use std::io::{self, IsTerminal as _};

use crate::command::{exists, run, target_dir};
use crate::setup::{self, tools};
use crate::{lint, web};
use session::Session;

const CARGO_TEST: &str = "cargo test --workspace --no-fail-fast";
/// The same with optimized code, for the default tier and its tests with another API server.
const OPTIMIZED_TEST: &str = "cargo test --workspace --no-fail-fast --profile ci";

/// Selects the example operator. With `--examples`, dependencies have the features that they have for the tests, as far as possible.
const OPERATOR: &str = "--workspace --features rqchart-examples/operator --bin operator --examples --quiet";

/// The drills of the default tier. Together they have both formations, TLS and users, and every kind of pod that starts.
const DRILLS: [&str; 4] =
    ["ordered::power_cut", "ordered::backup_and_restore", "parallel::pvc_lost_0", "parallel::secured::leader_kill"];

/// Runs `cargo xtask test` with its options.
///
/// # Errors
/// When a check or test failed.
pub(crate) fn test(options: &[&str]) -> Result<(), String> {
    let mut options = options.to_vec();
    let mut session = Session::new(take_flag(&mut options, "--strict"));
    match options[..] {
        [] => default_tier(&mut session),
        ["--quick"] => quick_tier(&mut session),
        ["--lints"] => lints(&mut session),
        ["--api-server", version] => api_server(&mut session, version)?,
        _ => return Err("usage: cargo xtask test [--quick | --lints | --api-server VERSION] [--strict]".to_owned()),
    }
    session.finish()
}

/// Runs `cargo xtask drills` with its options.
///
/// # Errors
/// When a drill failed, or none could run.
pub(crate) fn drills(options: &[&str]) -> Result<(), String> {
    let mut filters = options.to_vec();
    let mut session = Session::new(take_flag(&mut filters, "--strict"));
    let on_kubernetes = take_flag(&mut filters, "--kubernetes");
    let ignored = if take_flag(&mut filters, "--sample") { "" } else { "--include-ignored " };
    if filters.iter().any(|filter| filter.starts_with('-')) {
        return Err("usage: cargo xtask drills [--kubernetes] [--sample] [--strict] [PART OF A NAME...]".to_owned());
    }
    if !on_kubernetes {
        print_failure(setup::install_for_drills());
    }
    let tests =
        if on_kubernetes { "--test kubernetes --test steps --test live" } else { "--test drills --test simulator" };
    let operator = target_dir().join("debug/operator");
    let mut programs = Vec::new();
    if on_kubernetes && (filters.is_empty() || filters.iter().any(|filter| "live::open::operator".contains(filter))) {
        let is_built = session.check("the operator is built", || run(&format!("cargo build {OPERATOR}")));
        programs.extend(is_built.then_some(("RQCHART_OPERATOR", operator.as_os_str())));
    }
    // The harness of these tests takes one filter at most.
    for filter in if filters.is_empty() { &[""][..] } else { &filters } {
        session.cargo_test(&format!("{CARGO_TEST} {tests} -- {ignored}{filter}"), &programs);
    }
    if on_kubernetes && filters.is_empty() && !ignored.is_empty() {
        session.cargo_test(&format!("{CARGO_TEST} --test tools -- --ignored gitops"), &[]);
    }
    session.finish()
}

/// Removes a flag from the options, and returns whether it was there.
fn take_flag(options: &mut Vec<&str>, flag: &str) -> bool {
    let was_there = options.contains(&flag);
    options.retain(|option| *option != flag);
    was_there
}

/// Prints why something wasn't installed. The tests that need it are skipped.
fn print_failure(installation: Result<(), String>) {
    if let Err(message) = installation {
        eprintln!("{message}");
    }
}

fn quick_tier(session: &mut Session) {
    session.cargo_test(CARGO_TEST, &[("RQCHART_QUICK", "1".as_ref())]);
    session.leave_out_skipped();
}

fn lints(session: &mut Session) {
    session.check("the code is formatted", lint::format);
    session.check("clippy finds nothing", lint::clippy);
    if session.check("the libraries' docs have no warnings", lint::docs) {
        session.check("the libraries have their accepted public paths", lint::public_paths::check);
    }
}

/// Runs the command of the quick tier with all cases and programs, and the lints, the page's tests and some drills.
fn default_tier(session: &mut Session) {
    // A question would get lost in the compiler's output.
    let may_ask = io::stdin().is_terminal();
    if may_ask {
        print_failure(setup::install());
    }
    let mut has_page = false;
    // The CLI embeds the page, so only the libraries are compiled before the page is there.
    session.side_by_side(
        |session| {
            lints(session);
            // With `--examples`, dependencies have the features that they have for the tests.
            session.check("the libraries compile", || run("cargo build --workspace --lib --examples --profile ci"));
        },
        |session| {
            if !may_ask {
                print_failure(setup::install());
            }
            has_page = build_page(session);
        },
    );
    // Only now, because clippy reads the files of the embedded page.
    has_page = has_page && session.check("the page is embedded", web::embed);
    if !session.check("the tests compile", || run(&format!("{OPTIMIZED_TEST} --no-run"))) {
        return;
    }
    session.side_by_side(
        |session| _ = session.cargo_test(OPTIMIZED_TEST, &[]),
        |session| {
            if has_page {
                test_page(session);
            }
        },
    );
    // Last, because rqlite's elections fail on a machine that is too busy.
    let (first, second) = DRILLS.split_at(DRILLS.len() / 2);
    session.side_by_side(|session| run_drills(session, first), |session| run_drills(session, second));
}

fn run_drills(session: &mut Session, names: &[&str]) {
    for name in names {
        if session.cargo_test(&format!("{OPTIMIZED_TEST} --test drills -- --exact {name}"), &[]) == 0 {
            session.check(name, || Err("there is no such drill".to_owned()));
        }
    }
}

/// Runs only the tests that need an API server, with one version of Kubernetes. Their names have the word `server`.
fn api_server(session: &mut Session, version: &str) -> Result<(), String> {
    if env::var_os("RQCHART_CLUSTER_TESTS").is_some() {
        return Err("unset RQCHART_CLUSTER_TESTS: with it, the tests use your cluster".to_owned());
    }
    let folder = tools::install_kubernetes(version)?;
    print_failure(tools::install());
    let (server, kubectl) = (folder.join("kube-apiserver"), folder.join("kubectl"));
    let programs = [("KUBE_APISERVER", server.as_os_str()), ("KUBECTL", kubectl.as_os_str())];
    session.cargo_test(&format!("{OPTIMIZED_TEST} --test render --test tools -- server:: api_server"), &programs);
    Ok(())
}

/// Returns whether the page was built.
fn build_page(session: &mut Session) -> bool {
    if !session.check("the page's engine is built", web::build_engine) {
        return false;
    }
    if !exists("node") || !exists("npm") {
        session.skip("page test", "node or npm is not on PATH");
        return false;
    }
    session.check("the page is built", web::build_page)
}

/// Compares the page's engine with the program, and tests the page in a browser.
fn test_page(session: &mut Session) {
    session.check("the engine is within its size limit", || run("node tests/wasm/sizes.mjs"));
    session.check("the page's types fit", || run("npm --prefix web run check"));
    let rqchart = target_dir().join("ci/rqchart");
    let compare = |test: &str| run(&format!("node tests/wasm/{test}.mjs {}", rqchart.display()));
    session.check("the engine gives the same bytes as the program", || compare("same_bytes"));
    session.check("it simulates and plans as the program does", || compare("ahead"));
    session.node_test("npm --prefix web test", &[("RQCHART", rqchart.as_os_str())]);
}
