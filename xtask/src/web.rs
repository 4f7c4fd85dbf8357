//! `cargo xtask web`: builds the page into `web/dist`, a folder that any static host can serve.
//!
//! 1. Cargo compiles the engine to wasm.
//! 2. `glue` writes the JavaScript around it, and the engine writes `about.json`, which the page shows before the engine runs.
//! 3. Vite bundles the page.
//! 4. The result is copied to `crates/cli/page`, where the next build of the program embeds it.
//!
//! `cargo xtask serve` does the same, then serves the folder. `cargo xtask dev` starts Vite's development server instead. It
//! builds the engine with the profile `quick` whenever its sources change (`web/develop.ts`).

use std::fs;
use std::path::Path;

use crate::command::{command, exists, root, run, run_command, target_dir};
use crate::setup::{WASM, has_target, install_wasm_target};

/// Where the page imports the engine from.
const ENGINE: &str = "web/src/engine/wasm";
/// What the program embeds.
const EMBEDDED: &str = "crates/cli/page";

/// Builds the engine and the page.
pub(crate) fn build() -> Result<(), String> {
    install_packages()?; // first, because compiling takes minutes and is useless without npm
    build_engine()?;
    build_page()?;
    embed()
}

/// Builds the engine and the page, unless the program already has a page to embed.
pub(crate) fn build_if_missing() -> Result<(), String> {
    if root().join(EMBEDDED).join("index.html").is_file() { Ok(()) } else { build() }
}

/// Builds whatever is missing or outdated, then serves the page on the loopback address until the user presses Ctrl-C.
pub(crate) fn serve(port: &str) -> Result<(), String> {
    build()?;
    run(&format!("npm --prefix web run serve -- --port {port}"))
}

/// Serves the page for development until the user presses Ctrl-C.
pub(crate) fn develop() -> Result<(), String> {
    install_packages()?;
    run("npm --prefix web run dev")
}

/// Compiles the engine and writes its glue.
pub(crate) fn build_engine() -> Result<(), String> {
    write_glue(&compile("engine")?)
}

/// Compiles the engine for [`develop`], as quickly as possible.
pub(crate) fn build_engine_quickly() -> Result<(), String> {
    write_glue(&compile("quick")?)?;
    write_about()
}

/// Runs the program of `xtask/glue`.
fn write_glue(wasm: &str) -> Result<(), String> {
    // In a folder of its own, it doesn't wait for other builds.
    let line = "cargo run --quiet -p glue --features bindgen --target-dir";
    run_command(line, command(line).arg(target_dir().join("glue")).args(["--", wasm, ENGINE]))
}

/// Runs the engine in Node.js. A native program for this would compile the libraries a second time.
fn write_about() -> Result<(), String> {
    run("node web/about.mjs")
}

/// Bundles the page. The engine must have been built.
pub(crate) fn build_page() -> Result<(), String> {
    write_about()?;
    install_packages()?;
    run("npm --prefix web run build")
}

/// Installs the page's npm packages, unless that was done after the last change of their list.
fn install_packages() -> Result<(), String> {
    if !exists("npm") {
        return Err("npm is not on PATH: install Node.js with npm to build the page".to_owned());
    }
    let modified = |path| fs::metadata(root().join(path)).and_then(|file| file.modified()).ok();
    // npm writes the first file at the end of an installation.
    if modified("web/node_modules/.package-lock.json") > modified("web/package-lock.json") {
        return Ok(());
    }
    run("npm --prefix web ci --no-audit --no-fund")
}

/// Compiles `rqchart-wasm` and returns the path of the wasm file.
fn compile(profile: &str) -> Result<String, String> {
    install_wasm_target()?;
    let build = format!("build --profile {profile} -p rqchart-wasm --target {WASM}");
    if has_target(WASM) {
        run(&format!("cargo {build}"))?;
    } else {
        // Debian's compiler brings the sources of the standard library instead.
        let line = format!("/usr/bin/cargo {build} -Zbuild-std=std,panic_abort");
        let mut cargo = command(&line);
        cargo.env("RUSTC", "/usr/bin/rustc").env("RUSTC_BOOTSTRAP", "1");
        cargo.env("CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_LINKER", "wasm-ld-19");
        run_command(&line, &mut cargo)?;
    }
    Ok(target_dir().join(WASM).join(profile).join("rqchart_wasm.wasm").display().to_string())
}

/// Copies the page to where the next build of the program embeds it.
pub(crate) fn embed() -> Result<(), String> {
    let embedded = root().join(EMBEDDED);
    for entry in fs::read_dir(&embedded).map_err(|error| format!("{EMBEDDED}: {error}"))?.flatten() {
        let path = entry.path();
        let removed = match path.is_dir() {
            true => fs::remove_dir_all(&path),
            false if entry.file_name() == ".gitignore" => Ok(()),
            false => fs::remove_file(&path),
        };
        removed.map_err(|error| format!("{}: {error}", path.display()))?;
    }
    copy(&root().join("web/dist"), &embedded)
}

/// Copies a folder with everything in it.
fn copy(from: &Path, to: &Path) -> Result<(), String> {
    let describe = |error: std::io::Error| format!("{}: {error}", from.display());
    fs::create_dir_all(to).map_err(describe)?;
    for entry in fs::read_dir(from).map_err(describe)? {
        let entry = entry.map_err(describe)?;
        let (path, target) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            copy(&path, &target)?;
        } else {
            fs::copy(&path, &target).map_err(describe)?;
        }
    }
    Ok(())
}
