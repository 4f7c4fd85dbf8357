//! The JavaScript that connects the wasm file with the page.

use wasm_bindgen_cli_support::Bindgen;

/// Writes `engine.js`, its types and the processed wasm into `folder`.
///
/// The wasm-bindgen crate in the wasm and the one used here must have the same version: both come from `Cargo.lock`.
pub(super) fn write(wasm: &str, folder: &str) -> Result<(), String> {
    let mut bindgen = Bindgen::new();
    bindgen
        .input_path(wasm)
        .out_name("engine")
        .typescript(true)
        .remove_name_section(true)
        .remove_producers_section(true);
    let written = bindgen.web(true).and_then(|bindgen| bindgen.generate(folder));
    written.map_err(|error| format!("{wasm}: {error:?}"))
}
