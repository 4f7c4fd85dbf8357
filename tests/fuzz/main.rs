//! Runs the target `$RQCHART_FUZZ` under libFuzzer, after writing its seeds to the folder `$RQCHART_CORPUS`. Without a target it prints
//! the names of all. `cargo xtask fuzz` builds and starts it.

#![no_main]
#![expect(
    clippy::disallowed_methods,
    clippy::print_stdout,
    clippy::exit,
    reason = "libFuzzer has the arguments and `main`"
)]

use std::sync::LazyLock;
use std::{env, fs, process};

use rqchart_fuzz::{FuzzTarget, TARGETS};

static TARGET: LazyLock<&FuzzTarget> = LazyLock::new(|| {
    let Ok(name) = env::var("RQCHART_FUZZ") else {
        TARGETS.iter().for_each(|target| println!("{}", target.name));
        process::exit(0);
    };
    let target = TARGETS.iter().find(|target| target.name == name).expect("$RQCHART_FUZZ names a target");
    if let Ok(corpus) = env::var("RQCHART_CORPUS") {
        for (number, seed) in (target.seeds)().iter().enumerate() {
            fs::write(format!("{corpus}/seed-{number}"), seed).expect("$RQCHART_CORPUS can be written");
        }
    }
    target
});

libfuzzer_sys::fuzz_target!(init: LazyLock::force(&TARGET), |bytes: &[u8]| TARGET.run(bytes));
