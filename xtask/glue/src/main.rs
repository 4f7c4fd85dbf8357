//! `glue WASM FOLDER` writes `engine.js`, its types and the processed wasm. `cargo xtask web` runs it.
//!
//! The wasm-bindgen crate in the wasm and the one used here must have the same version: both come from `Cargo.lock`.

use wasm_bindgen_cli_support::Bindgen;

fn main() -> Result<(), Box<dyn std::error::Error>> {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let [wasm, folder] = &args[..] else { return Err("usage: glue WASM FOLDER".into()) };
    let mut bindgen = Bindgen::new();
    bindgen
        .input_path(wasm)
        .out_name("engine")
        .typescript(true)
        .remove_name_section(true)
        .remove_producers_section(true);
    Ok(bindgen.web(true)?.generate(folder)?)
}
