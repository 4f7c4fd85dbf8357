//! Renders the built-in chart's templates.
//!
//! They use a small part of Tera's language, and this module knows only that part:
//!
//! | statement | meaning |
//! | --- | --- |
//! | `{{ path \| yaml }}`, also with `(indent=4, lead=false)` | write a value |
//! | `{% if path %}` or `{% if not path %}`, `{% else %}`, `{% endif %}` | test a value |
//! | `{% for name in path %}`, `{% endfor %}` | repeat for each entry of a list |
//! | `{% set name = path %}` | name a value, until the end of the loop's turn |
//! | a line `---` | begin another document |
//!
//! Tera itself renders edited charts ([`edited`](super::edited)). A test compares both.

use std::sync::LazyLock;

use super::context::Context;
use super::document::{self, Document};
use crate::chart::{self, Chart};
use crate::tree::{Kind, Tree, Value};
use crate::yaml_writer::{scalar, write_block, write_scalar, write_text};

static TEMPLATES: LazyLock<Vec<Template>> =
    LazyLock::new(|| chart::built_in_templates().map(|(path, text)| Template::parse(path, text)).collect());

/// The chart's scripts and dashboard, each with its YAML for the data of a ConfigMap. They never change, and they are most of
/// the rendered text.
static FILES: LazyLock<Vec<(&'static str, String)>> = LazyLock::new(|| {
    let block = |text: &'static str| (text, scalar(&text.into(), FILE_INDENT));
    chart::built_in_config_files().map(block).collect()
});
const FILE_INDENT: usize = 4;
/// The scripts, which are in every release, take a little less than this.
const SCRIPTS_LENGTH: usize = 1 << 15;
/// The context of most releases has fewer values than this.
const NODES: usize = 640;

struct Template {
    /// Its path without `.tera`, as in [`Document::template`].
    path: &'static str,
    /// The template is rendered only if this value is true.
    condition: Option<Path>,
    steps: Vec<Step>,
}

/// The keys that lead to a value.
type Path = Vec<&'static str>;

enum Step {
    Text(&'static str),
    NewDocument,
    Write { path: Path, indent: Option<usize>, lead: bool },
    If { path: Path, expected: bool, then: Vec<Step>, otherwise: Vec<Step> },
    For { name: &'static str, path: Path, body: Vec<Step> },
    Set { name: &'static str, path: Path },
}

/// Renders the templates whose condition is true, in the order in which Helm installs kinds.
pub(super) fn render(context: &Context<'_>) -> Vec<Document> {
    let tree = Tree::with_capacity(NODES, SCRIPTS_LENGTH, context)
        .expect("the context has only text, numbers, booleans, lists and maps");
    let mut run = Run {
        context: tree.root(),
        names: Vec::new(),
        output: String::with_capacity(SCRIPTS_LENGTH),
        documents: Vec::new(),
    };
    for template in TEMPLATES.iter() {
        if template.condition.as_ref().is_none_or(|path| run.is_true(path)) {
            run.run(&template.steps, template.path);
            run.finish_document(template.path);
            run.names.clear();
        }
    }
    document::sort(&mut run.documents);
    run.documents
}

impl Template {
    fn parse(path: &'static str, text: &'static str) -> Self {
        let mut rest = text;
        let (steps, end) = parse_steps(&mut rest);
        assert_eq!(end, "", "{path}: this statement ends nothing");
        let condition = Chart::condition(text).map(parse_path);
        Self { path: path.trim_end_matches(".tera"), condition, steps }
    }
}

fn parse_path(path: &'static str) -> Path {
    path.split('.').collect()
}

/// Parses steps up to the statement that ends the block, and returns that statement.
fn parse_steps(rest: &mut &'static str) -> (Vec<Step>, &'static str) {
    let mut steps = Vec::new();
    loop {
        let (text, statement) = next_statement(rest);
        for (index, text) in text.split("---\n").enumerate() {
            steps.extend((index > 0).then_some(Step::NewDocument));
            steps.extend((!text.is_empty()).then_some(Step::Text(text)));
        }
        let Some(statement) = statement else { return (steps, "") };
        let words: Vec<_> = statement.split(' ').collect();
        steps.push(match words[..] {
            ["when:", _] => continue,
            ["else" | "endif" | "endfor"] => return (steps, statement),
            ["if", path] => parse_if(rest, path, true),
            ["if", "not", path] => parse_if(rest, path, false),
            ["for", name, "in", path] => Step::For { name, path: parse_path(path), body: parse_steps(rest).0 },
            ["set", name, "=", path] => Step::Set { name, path: parse_path(path) },
            [path, "|", ..] => {
                let indent = statement.split_once("indent=").map(|(_, rest)| {
                    let digits = rest.split([',', ')']).next().unwrap_or_default();
                    digits.parse().expect("an indentation is a number")
                });
                Step::Write { path: parse_path(path), indent, lead: !statement.contains("lead=false") }
            }
            _ => panic!("the built-in templates don't know this statement: {statement}"),
        });
    }
}

fn parse_if(rest: &mut &'static str, path: &'static str, expected: bool) -> Step {
    let (then, end) = parse_steps(rest);
    let otherwise = if end == "else" { parse_steps(rest).0 } else { Vec::new() };
    Step::If { path: parse_path(path), expected, then, otherwise }
}

/// Takes the text up to the next statement, and that statement without its braces. A `-` at a brace removes the blanks beside it.
fn next_statement(rest: &mut &'static str) -> (&'static str, Option<&'static str>) {
    let is_start = |at: &usize| rest[at + 1..].starts_with(['{', '%', '#']);
    let Some(start) = rest.match_indices('{').map(|(at, _)| at).find(is_start) else {
        return (std::mem::take(rest), None);
    };
    let (text, after) = rest.split_at(start);
    let (statement, after) = after[2..].split_once('}').expect("each statement ends");
    let statement = statement.trim_end_matches(['%', '#']);
    let after = after.strip_prefix('}').unwrap_or(after);
    *rest = if statement.ends_with('-') { after.trim_start() } else { after };
    let text = if statement.starts_with('-') { text.trim_end() } else { text };
    (text, Some(statement.trim_matches(['-', ' '])))
}

/// Returns the prepared YAML of a text that is one of the chart's [`FILES`].
fn file_block(value: Value<'_>) -> Option<&'static str> {
    let Kind::Text(text) = value.kind() else { return None };
    FILES.iter().find(|(file, _)| *file == text).map(|(_, block)| block.as_str())
}

/// The state while templates are rendered.
struct Run<'t> {
    context: Value<'t>,
    /// The names from `for` and `set`. Later ones hide earlier ones.
    names: Vec<(&'static str, Value<'t>)>,
    /// The text of the current document.
    output: String,
    documents: Vec<Document>,
}

impl<'t> Run<'t> {
    fn run(&mut self, steps: &[Step], template: &'static str) {
        for step in steps {
            match step {
                Step::Text(text) => self.output.push_str(text),
                Step::NewDocument => self.finish_document(template),
                Step::Write { path, indent, lead } => self.write(path, *indent, *lead),
                Step::If { path, expected, then, otherwise } => {
                    self.run(if self.is_true(path) == *expected { then } else { otherwise }, template);
                }
                Step::For { name, path, body } => {
                    let outside = self.names.len();
                    for (_, entry) in self.value(path).children() {
                        self.names.push((name, entry));
                        self.run(body, template);
                        self.names.truncate(outside);
                    }
                }
                Step::Set { name, path } => self.names.push((name, self.value(path))),
            }
        }
    }

    fn find(&self, path: &Path) -> Option<Value<'t>> {
        let named = self.names.iter().rev().find(|(name, _)| *name == path[0]).map(|(_, value)| *value);
        let first = named.or_else(|| self.context.get(path[0]))?;
        path[1..].iter().try_fold(first, |value, key| value.get(key))
    }

    fn value(&self, path: &Path) -> Value<'t> {
        self.find(path).unwrap_or_else(|| panic!("a template uses a value that doesn't exist: {path:?}"))
    }

    fn is_true(&self, path: &Path) -> bool {
        self.find(path).is_some_and(Value::is_truthy)
    }

    /// Writes a value, as the filter `yaml` does.
    fn write(&mut self, path: &Path, indent: Option<usize>, lead: bool) {
        let value = self.value(path);
        match indent {
            Some(indent) if value.has_children() => {
                if lead {
                    self.output.truncate(self.output.trim_end_matches(' ').len());
                }
                write_block(&mut self.output, value, indent, lead);
            }
            Some(indent) => match file_block(value).filter(|_| indent == FILE_INDENT) {
                Some(block) => self.output.push_str(block),
                None => write_text(&mut self.output, value, indent),
            },
            None if value.has_children() => panic!("a map or list needs an indentation: {path:?}"),
            None => write_scalar(&mut self.output, value),
        }
    }

    fn finish_document(&mut self, template: &'static str) {
        let text = self.output.trim_matches(['\n', ' ']);
        if !text.is_empty() {
            self.documents.push(Document::from_template(template, [text, "\n"].concat()));
        }
        self.output.clear();
    }
}
