//! The program as users run it: a command line in, output and exit code out.
//!
//! Each test has its own folder ([`workdir::Workdir`]). Snapshots show whole sessions, so that a changed message is seen in its
//! context. Accept changes with `cargo insta test -p rqchart-cli --review`.

#![expect(clippy::disallowed_methods, reason = "these tests write the files that the program reads")]

mod access;
mod application;
mod broken_charts;
mod chart_files;
mod charts;
mod codes;
mod custom_values;
mod data_filters;
mod empty_keys;
mod export;
mod expressions;
mod extending_charts;
mod findings;
mod flags;
mod fleet;
mod free_text;
mod functions;
mod helm_habits;
mod helm_values;
mod hints;
mod hooks;
mod import;
mod interrupted;
mod kubeconfig;
mod limits;
mod links;
mod lint;
mod named_charts;
mod output_dir;
mod pipeline;
mod plan;
mod plan_observed;
mod plan_script;
mod released_charts;
mod review;
#[path = "../../../../tests/support/sample.rs"]
#[expect(unreachable_pub, reason = "the file also belongs to a library")]
mod sample;
#[cfg(feature = "live")]
mod secrets;
mod shared_backups;
mod silent_mistakes;
mod simulate;
mod streams;
mod template;
mod template_mistakes;
mod template_variables;
mod terminal;
mod users;
mod values_files;
mod words;
mod workdir;
