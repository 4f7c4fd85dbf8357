//! Generated files are what `cargo xtask codegen` would write today. `imports` checks the order of modules, and `links` the manual.

mod imports;
mod links;

use std::process::Command;

#[test]
fn generated_files_are_up_to_date() {
    let output = Command::new(env!("CARGO_BIN_EXE_codegen")).arg("--check").output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}
