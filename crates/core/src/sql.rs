//! Reads SQL without SQLite: where its statements end, and which parts give each node another result.

mod depth;
mod hazards;
mod pragma;
mod split;
mod tokens;
mod volatile;

pub use depth::too_deep;
pub use hazards::{Hazard, created, hazards, summarize, written_table};
pub use pragma::Pragma;
pub use split::{Statement, is_complete, statements};
pub use tokens::{Token, begins_with, has_word, tokens};
pub use volatile::{Call, Form, Volatile, calls};
