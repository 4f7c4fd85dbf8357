//! `docs/codes.md`: the reference of all ids.

use rqchart_core::internal::diagnostic::{Example, Input, Rule};
use rqchart_core::internal::ids::{Id, IdKind};
use rqchart_core::internal::{manual, rules};

use crate::ids;

const HEAD: &str = "\
# Ids: what they mean, and what to do

Messages have an id in brackets, such as `error[unknown-key]`. This page lists all ids: of [findings](#findings), [rules](#rules),
[consequences](#consequences), [problems](#problems) and [obstacles](#obstacles). `rqchart explain ID` prints the same text. The ids
are stable, so scripts can rely on them.

<!-- Generated from crates/cli/src/ids.rs by `cargo xtask codegen`. -->
";

/// The heading and the introduction of each section.
const SECTIONS: [(IdKind, &str, &str); 5] = [
    (
        IdKind::Finding,
        "Findings",
        "Findings are about values and manifests. An *error* stops rendering. A *warning* doesn't, unless you use `--strict`, and\n\
         `--allow ID` leaves it out. YAML examples are values files: try them with `rqchart lint -f values.yaml`.",
    ),
    (
        IdKind::Rule,
        "Rules",
        "Several rules can report the same finding. `--allow RULE` leaves out the warnings of one rule only. A warning names its rule where\n\
         that matters, and `-o json` always has it.\n\n| rule | finds | as |\n| --- | --- | --- |",
    ),
    (
        IdKind::Consequence,
        "Consequences",
        "A [plan](plan.md) lists what a change does. Its steps deal with each consequence.",
    ),
    (IdKind::Problem, "Problems", "[`status`](status.md) reports what is wrong with a running release."),
    (
        IdKind::Obstacle,
        "Obstacles",
        "[`apply`](apply.md) refuses a change for these reasons, and for some consequences.",
    ),
];

pub(super) fn page() -> String {
    let mut text = String::from(HEAD);
    for (kind, heading, introduction) in SECTIONS {
        text.push_str(&format!("\n## {heading}\n\n{introduction}\n"));
        if kind == IdKind::Rule {
            text.extend(rules::all().map(row));
        } else {
            text.extend(ids::all().filter(|id| id.kind == kind).map(|id| entry(&id)));
        }
    }
    text
}

fn row(rule: &Rule) -> String {
    let codes: Vec<_> = rule.codes.iter().map(|code| format!("[{code}](#{code})")).collect();
    format!("| `{}` | {} | {} |\n", rule.id, rule.summary, codes.join(", "))
}

fn entry(id: &Id) -> String {
    let other = ids::other_name(id.name).map(|name| format!("[{name}](#{name}) is the same state."));
    let advice = if id.advice.is_empty() { String::new() } else { format!("**Fix:** {}", id.advice) };
    let mut text = format!("\n### {}\n", id.name);
    for paragraph in [id.meaning, &advice, format!("{} {}", id.reported, other.unwrap_or_default()).trim()] {
        if !paragraph.is_empty() {
            text.push_str(&format!("\n{}\n", manual::with_links(paragraph, |page| format!("[{page}]({page})"))));
        }
    }
    for Example { severity, input } in id.examples {
        let (language, example) = match input {
            Input::Values(values) => ("yaml", values.trim_end()),
            Input::Command(line) => ("sh", *line),
        };
        text.push_str(&format!("\nAs {severity}:\n\n```{language}\n{example}\n```\n"));
    }
    text
}
