//! Finds values whose variables, such as `{{ release }}`, reach the manifests as text, because no `tpl` fills them in.
//!
//! The templates are rendered again, with another number of spaces after the braces in each such value. `tpl` ignores these spaces.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::rules::elsewhere::HELM_TEMPLATE;

use super::{MAX_FINDINGS, entries};
use crate::render::Job;
use crate::render::own_chart::writing::names::Names;
use crate::render::own_chart::writing::rewrite::Rewriting;
use crate::render::own_chart::{custom, variables, writing};

/// More spaces than anybody writes after `{{`.
const MIN_SPACES: usize = 8;

pub(super) fn check(job: Job<'_>, rewriting: &Rewriting) -> Vec<Finding> {
    let mut with_tags = Vec::new();
    custom::visit(job.custom, &mut |path, value| {
        with_tags
            .extend(value.as_str().filter(|text| text.contains("{{")).map(|text| (path.to_owned(), text.to_owned())));
    });
    let Some(context) = with_tags.first().and_then(|_| variables::build(job).ok()) else { return Vec::new() };
    let known = tera::Value::from(variables::for_tpl(&|name| context.get(name).cloned()));
    let mut arguments = Vec::new();
    for (name, text) in job.renderer.chart.own_templates() {
        arguments.extend(Names::of(name, text).tpl_arguments);
    }
    let is_known = |name: &str| {
        let root = name.split('.').next().unwrap_or_default();
        root == CUSTOM || arguments.contains(&root) || known.get_from_path(name).is_some()
    };
    let mut marked = job.custom.clone();
    let mut suspects = Vec::new();
    for (path, text) in &with_tags {
        let Some((at, name)) = find_variable(path, text, &is_known).filter(|_| suspects.len() < MAX_FINDINGS) else {
            continue;
        };
        let Some(value) = marked.pointer_mut(&path[1 + CUSTOM.len()..]) else { continue };
        let mark = format!("{{{{{}{name}", " ".repeat(MIN_SPACES + suspects.len()));
        *value = [&text[..at], &mark, &text[at + "{{".len()..].trim_start()[name.len()..]].concat().into();
        suspects.push((path, mark));
    }
    if suspects.is_empty() {
        return Vec::new();
    }
    let mut output = String::new();
    for document in writing::render(Job { custom: &marked, ..job }, rewriting).unwrap_or_default() {
        output.push_str(&document.text);
        for entry in entries::read(&document) {
            output.push_str(&entry.text);
        }
    }
    suspects.iter().filter(|(_, mark)| output.contains(mark)).map(|(path, _)| warning(path)).collect()
}

/// Returns the offset of the first tag with a known variable, and that variable. `None` if the text is a template for another
/// program: it has other variables too, or it is a legend of Grafana, whose labels have the same names.
fn find_variable<'t>(path: &str, text: &'t str, is_known: &dyn Fn(&str) -> bool) -> Option<(usize, &'t str)> {
    let (mut first, mut rest) = (None, text);
    while let Some((_, tag)) = rest.split_once("{{")
        && let Some((content, after)) = tag.split_once("}}")
    {
        let name = content.trim();
        if name.starts_with(char::is_alphabetic) && name.chars().all(|c| c.is_alphanumeric() || "._".contains(c)) {
            (is_known(name) && content != "namespace").then_some(())?;
            first.get_or_insert((text.len() - tag.len() - "{{".len(), name));
        }
        rest = after;
    }
    first.filter(|_| !path.contains("legend") && !text.contains("legendFormat"))
}

fn warning(path: &str) -> Finding {
    let message = "the variable in this value stays text, because a template writes the value without the filter tpl";
    let hint = r#"write the text itself, or add | tpl in the template. With tpl, write {{ "{{" }} for braces that another program reads"#;
    Finding::warning(Code::InvalidValue, path, message).with_hint(hint).with_rule(&HELM_TEMPLATE)
}
