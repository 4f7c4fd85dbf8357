//! `cargo xtask web`: builds the page into `web/dist`, a folder that any static host can serve.
//!
//! 1. Cargo compiles the engine to wasm: three files of one crate, each with one feature.
//! 2. `codegen` writes the JavaScript glue of each file, and `about.json`, which the page shows before the engine runs.
//! 3. Vite bundles the page.
//! 4. The result is copied to `crates/cli/page`, where the next build of the program embeds it.
//!
//! `cargo xtask dev` starts Vite's development server instead. It builds the engine with the profile
//! `quick` whenever its sources change (`web/develop.ts`).

use std::fs;
use std::path::Path;
use std::thread;

use crate::codegen;
use crate::command::{command, root, run, run_command, target_dir};
use crate::setup::{WASM, has_target, install_wasm_target};

/// Where the page imports the engine from.
const ENGINE: &str = "web/src/engine/wasm";
/// What the page shows before the engine runs.
const ABOUT: &str = "web/src/engine/about.json";
/// What the program embeds.
const EMBEDDED: &str = "crates/cli/page";
const INSTALL_PACKAGES: &str = "npm --prefix web ci --no-audit --no-fund";

/// Builds the engine and the page.
pub(crate) fn build() -> Result<(), String> {
    build_engine()?;
    build_page()
}

/// Builds the engine and the page, unless the program already has a page to embed.
pub(crate) fn build_if_missing() -> Result<(), String> {
    if root().join(EMBEDDED).join("index.html").is_file() { Ok(()) } else { build() }
}

/// Compiles the engine and writes its glue.
///
/// The page loads the file `engine` at once, `ahead` for the first simulation or plan, and `archives` for the first download.
pub(crate) fn build_engine() -> Result<(), String> {
    install_wasm_target()?;
    // Two at a time: most of the work is one large crate, which keeps one core busy.
    thread::scope(|scope| {
        let ahead = scope.spawn(|| build_part("ahead"));
        let others = build_part("engine").and_then(|()| build_part("archives"));
        others.and(ahead.join().expect("it returns its errors"))
    })
}

/// Serves the page for development until the user presses Ctrl-C.
pub(crate) fn develop() -> Result<(), String> {
    install_wasm_target()?;
    run(INSTALL_PACKAGES)?;
    run("npm --prefix web run dev")
}

/// Compiles the engine for [`develop`], as quickly as possible: all three files have the same content.
pub(crate) fn build_engine_quickly() -> Result<(), String> {
    let wasm = compile("engine,ahead,archives", "quick")?;
    // `crate::codegen` compiles all tests, too, which takes longer in a fresh clone.
    let program = "cargo run --quiet -p codegen --";
    let codegen = |args: &[&str]| run_command(&format!("{program} {}", args.join(" ")), command(program).args(args));
    codegen(&["about", ABOUT])?;
    ["engine", "ahead", "archives"].into_iter().try_for_each(|name| codegen(&["glue", &wasm, ENGINE, name]))
}

/// Bundles the page. The engine must have been built.
pub(crate) fn build_page() -> Result<(), String> {
    codegen(&["about", ABOUT])?;
    run(INSTALL_PACKAGES)?;
    run("npm --prefix web run build")?;
    embed()
}

/// Compiles `rqchart-wasm` with the feature and the profile of one name, and writes the glue.
fn build_part(name: &str) -> Result<(), String> {
    codegen(&["glue", &compile(name, name)?, ENGINE, name])
}

/// Compiles `rqchart-wasm` and returns the path of the wasm file.
///
/// `rqchart_page` leaves out what only other programs need.
fn compile(features: &str, profile: &str) -> Result<String, String> {
    let build = format!(
        "build --quiet --config target.{WASM}.rustflags=['--cfg=rqchart_page'] --profile {profile} -p rqchart-wasm \
         --target {WASM} --no-default-features --features {features}"
    );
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
fn embed() -> Result<(), String> {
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
