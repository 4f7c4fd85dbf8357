//! `about.json`: what the page shows before its engine runs.

/// Writes the file.
pub(crate) fn write(file: &str) -> Result<(), String> {
    std::fs::write(file, rqchart_wasm::api::about()).map_err(|error| format!("{file}: {error}"))
}
