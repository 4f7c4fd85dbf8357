//! Reads what a person types.

use rustyline::error::ReadlineError;
use rustyline::{Cmd, Config, DefaultEditor, KeyEvent};

use crate::failure::Failure;
use crate::report;

/// Where Linux cuts a line that isn't edited here, as with `TERM=dumb`.
const CUT_LENGTH: usize = 4095;

pub(super) enum Typed {
    /// One line, or several that were pasted.
    Text(String),
    /// Ctrl-C.
    Cancel,
    End,
}

/// Its history is only in memory, because SQL can contain secrets.
pub(super) struct Editor(DefaultEditor);

impl Editor {
    pub(super) fn new() -> Result<Self, Failure> {
        let editor = DefaultEditor::with_config(Config::builder().auto_add_history(true).build());
        let mut editor = editor.map_err(|error| Failure::new(format!("cannot use the terminal: {error}")))?;
        // Nothing is completed, and a pasted tab is a part of the SQL.
        editor.bind_sequence(KeyEvent::from('\t'), Cmd::Insert(1, "\t".to_owned()));
        Ok(Self(editor))
    }

    pub(super) fn read(&mut self, prompt: &str) -> Typed {
        match self.0.readline(prompt) {
            Ok(text) if text.len() == CUT_LENGTH && !text.ends_with(';') => {
                report::warning("the terminal may have cut the line, so its statement doesn't run. Use -f");
                Typed::Cancel
            }
            Ok(text) => Typed::Text(text),
            Err(ReadlineError::Interrupted) => Typed::Cancel,
            Err(ReadlineError::Eof) => Typed::End,
            Err(error) => {
                report::warning(&format!("cannot read from the terminal: {error}"));
                Typed::End
            }
        }
    }
}

/// Asks whether to run SQL despite its warnings.
pub(super) fn confirm() -> bool {
    let answer = Editor::new().map(|mut editor| editor.read("Type yes to run it: "));
    matches!(answer, Ok(Typed::Text(text)) if ["y", "yes"].contains(&text.trim()))
}
