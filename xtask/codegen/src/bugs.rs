//! The table of rqlite's bugs in docs/rqlite-bugs.md.

use rqchart_core::internal::rqlited::{BUGS, Bug, Remedy};

pub(super) fn table() -> String {
    let mut table = String::from("| issue | fixed in | what happens | until then |\n| --- | --- | --- | --- |\n");
    for Bug { number, since, fixed, effect, remedy, .. } in BUGS {
        let fixed = fixed.map_or_else(|| "no fix is known".to_owned(), |fixed| fixed.to_string());
        let since = since.map_or_else(String::new, |since| format!(" Since {since}."));
        let remedy = match remedy {
            Remedy::Chart(text) => format!("**By the chart:** {text}"),
            Remedy::User(text) => (*text).to_owned(),
        };
        let issue = format!("[{number}](https://github.com/rqlite/rqlite/issues/{number})");
        table.push_str(&format!("| {issue} | {fixed} | {effect}{since} | {remedy} |\n"));
    }
    table
}
