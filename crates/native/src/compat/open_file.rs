//! A values file that is being edited.

use serde_json::Value;

use crate::values::{Merged, Refusal, edit, file};

/// A file's name, and the values of the text that was read last.
#[derive(Debug, Clone)]
pub struct OpenFile {
    name: String,
    values: Merged<'static>,
}

impl OpenFile {
    /// Opens an empty file. `name` is its name in findings.
    pub fn new(name: &str) -> Self {
        Self { name: name.to_owned(), values: file(name, b"") }
    }

    /// Returns the same as [`file()`].
    pub fn read(&mut self, text: &str) -> &Merged<'static> {
        self.values = file(&self.name, text.as_bytes()).into_owned();
        &self.values
    }

    /// Returns the same as [`edit()`].
    ///
    /// # Errors
    ///
    /// As for [`edit()`].
    pub fn edit(&mut self, text: &str, path: &str, value: Option<&Value>) -> Result<String, Refusal> {
        edit(text, path, value)
    }
}
