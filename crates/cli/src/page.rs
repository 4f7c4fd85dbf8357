//! The files of the web configurator, which the build embeds.

use crate::failure::Failure;

/// By path. Empty if `cargo xtask web` didn't run before the build.
const FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/page.rs"));

/// The file in which the page looks for its chart.
pub(crate) const HOSTED_CHART: &str = "chart.tgz";

const NO_PAGE: &str = concat!(
    "this rqchart was built without the configurator's page. To get the page, clone ",
    env!("CARGO_PKG_REPOSITORY"),
    " and run there:\n",
    "  to build and serve it:   cargo xtask serve\n",
    "  to embed it in rqchart:  cargo xtask web && cargo install --locked --path crates/cli",
);

/// Returns the paths and contents of the files.
pub(crate) fn files() -> Result<Vec<(&'static str, &'static [u8])>, Failure> {
    if FILES.is_empty() { Err(Failure::new(NO_PAGE)) } else { Ok(FILES.to_vec()) }
}
