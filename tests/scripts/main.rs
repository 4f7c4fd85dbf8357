//! Tests the pods' scripts one by one: `cargo test --workspace --test scripts [FILTER]`.
//!
//! Needs busybox. [`pod`] explains what is real in these tests and what is replaced. `$RQCHART_SCRIPTS` names another folder of scripts,
//! to see that a test can fail. The drills test all scripts together in a real cluster.

mod alive;
mod ask;
mod backup;
mod catch_up;
mod empty_disk;
mod hold_uploads;
mod owner;
mod pod;
mod prune;
mod ready;
mod restore;
mod rotate;
mod secured;
mod snapshots;
mod space;
mod stacks;
mod start;
mod text;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Completion, Trial};
use pod::Image;
use rqchart_tests::programs;

/// The name and the body of a test.
type Test = (&'static str, Box<dyn FnOnce() -> Completion + Send>);

/// Makes tests of functions, with their names.
macro_rules! tests {
    ($($function:ident),* $(,)?) => {
        vec![$((stringify!($function), crate::test($function))),*]
    };
}
pub(crate) use tests;

fn test(body: impl FnOnce() + Send + 'static) -> Box<dyn FnOnce() -> Completion + Send> {
    Box::new(move || {
        body();
        Completion::Completed
    })
}

fn main() -> ExitCode {
    let arguments = Arguments::from_args();
    // All programs are written before the first test starts: a file that is open for writing cannot be run.
    let image = programs::busybox().map(|busybox| Image::build(&busybox));
    let modules = [
        ("alive", alive::tests()),
        ("ask", ask::tests()),
        ("backup", backup::tests()),
        ("catch_up", catch_up::tests()),
        ("empty_disk", empty_disk::tests()),
        ("hold_uploads", hold_uploads::tests()),
        ("owner", owner::tests()),
        ("prune", prune::tests()),
        ("ready", ready::tests()),
        ("restore", restore::tests()),
        ("rotate", rotate::tests()),
        ("secured", secured::tests()),
        ("snapshots", snapshots::tests()),
        ("space", space::tests()),
        ("stacks", stacks::tests()),
        ("start", start::tests()),
        ("text", text::tests()),
    ];
    let mut trials = Vec::new();
    for (module, tests) in modules {
        for (name, body) in tests {
            let missing = image.as_ref().err().cloned();
            trials.push(Trial::ignorable_test(format!("{module}::{name}"), move || {
                Ok(missing.map_or_else(body, Completion::ignored_with))
            }));
        }
    }
    libtest_mimic::run(&arguments, trials).exit_code()
}
