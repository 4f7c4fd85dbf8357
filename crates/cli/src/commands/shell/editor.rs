//! Reads what a person types.

use std::io::{self, Write as _};

use crate::failure::Failure;

pub(super) enum Typed {
    /// One line, or several that were pasted.
    Text(String),
    /// Ctrl-C.
    Cancel,
    End,
}

pub(super) struct Editor(io::Stdin);

impl Editor {
    pub(super) fn new() -> Result<Self, Failure> {
        Ok(Self(io::stdin()))
    }

    pub(super) fn read(&mut self, prompt: &str) -> Typed {
        _ = write!(io::stderr(), "{prompt}");
        let mut line = String::new();
        match self.0.read_line(&mut line) {
            Ok(0) | Err(_) => Typed::End,
            Ok(4096..) => {
                crate::report::warning("the terminal has cut the line, so it doesn't run. Use -f");
                Typed::Cancel
            }
            Ok(_) => Typed::Text(line.trim_end_matches('\n').to_owned()),
        }
    }
}

/// Asks whether to run SQL despite its warnings.
pub(super) fn confirm() -> bool {
    let answer = Editor::new().map(|mut editor| editor.read("Type yes to run it: "));
    matches!(answer, Ok(Typed::Text(text)) if ["y", "yes"].contains(&text.trim()))
}
