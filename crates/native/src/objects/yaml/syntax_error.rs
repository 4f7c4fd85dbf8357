//! Errors of the parser for manifests, in plain words and with hints.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_yaml::manifest_parser::SyntaxError;

use crate::values::yaml_text::ManifestFile;

const QUOTE_ALIAS: &str = "put text that begins with `*` or `&` in quotes";
const QUOTE_TAG: &str = "put text that begins with `!` in quotes";

/// Which place of an error shows the mistake.
enum Place {
    /// Where the parser has stopped.
    Stop,
    /// The start of the key or value. The parser notices these mistakes only later.
    Start,
}

/// Returns the finding about text that the parser refuses. Its location has no source yet.
pub(super) fn finding(text: &str, error: &SyntaxError) -> Box<Finding> {
    let (place, message, hint) = explain(error.problem);
    let position = match place {
        Place::Stop => error.position,
        Place::Start => error.start,
    };
    let location = ManifestFile::new("", text).character(position.line, position.column);
    let mut finding = Finding::error(Code::YamlSyntax, "", message).with_location(location);
    finding.hint = hint.map(str::to_owned);
    Box::new(finding)
}

/// Returns the place, the message and the hint for a message of libyaml.
fn explain(problem: &'static str) -> (Place, &'static str, Option<&'static str>) {
    let (place, message, hint) = match problem {
        "could not find expected ':'" => (Place::Start, "this key has no `:`", "write `key: value`"),
        "found unexpected end of stream" | "found unexpected document indicator" => {
            (Place::Start, "this quote is never closed", "close the quote")
        }
        "did not find expected ',' or ']'" | "did not find expected ',' or '}'" => {
            (Place::Start, "this bracket is never closed, or a comma in it is missing", "close the bracket")
        }
        "did not find expected node content" => {
            (Place::Stop, "a value is missing here", "close each bracket, and put text with brackets in quotes")
        }
        "did not find expected key"
        | "did not find expected '-' indicator"
        | "did not find expected <document start>" => (
            Place::Stop,
            "this text doesn't fit the mapping or list before it",
            "indent it as the line that it belongs to, or put the whole value in quotes",
        ),
        "mapping values are not allowed in this context" => (
            Place::Stop,
            "a value without quotes can't contain `: `",
            "put text that contains `: ` in quotes, or indent it as the line above",
        ),
        "block sequence entries are not allowed in this context" => {
            (Place::Stop, "a list can't begin here", "begin the list in a new line, or put the text in quotes")
        }
        "found character that cannot start any token" => (
            Place::Stop,
            "no key or value can begin with this character",
            "indent with spaces instead of tabs, and put text that begins with @, % or ` in quotes",
        ),
        "found unknown escape character" | "did not find expected hexdecimal number" => {
            (Place::Stop, "this backslash begins no valid escape", "write two backslashes, or use single quotes")
        }
        "control characters are not allowed" => (
            Place::Stop,
            "YAML can't contain this control character",
            "write an escape in double quotes, such as \\x1b",
        ),
        "did not find expected alphabetic or numeric character" => {
            (Place::Start, "this is no valid name of an anchor or alias", QUOTE_ALIAS)
        }
        "did not find expected whitespace or line break" | "found undefined tag handle" => {
            (Place::Start, "this is no valid tag", QUOTE_TAG)
        }
        "did not find expected comment or line break" => {
            (Place::Stop, "the line must end here", "put text that begins with `|` or `>` in quotes")
        }
        _ if problem.contains("tab character") => {
            (Place::Stop, "this line is indented with a tab", "indent with spaces")
        }
        _ => return (Place::Stop, problem, None),
    };
    (place, message, Some(hint))
}
