//! Writes a plan as text: for a terminal, and as Markdown for a pull request.

use std::fmt;

use super::{Consequence, Fate, FieldChange, ObjectChange, Plan, PlanVerdict, Restart};

const NO_DIFFERENCES: &str = "\nNothing is different.\n";
const NO_OBJECTS: &str = "\nThe cluster has the new manifests already.\n";

/// Writes the text of [`plain`], as `rqchart plan` prints it.
impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&plain(self))
    }
}

/// Returns the plan as plain text.
pub fn plain(plan: &Plan) -> String {
    let mut text = format!("Verdict: {}\n{}", plan.verdict.in_words(), chart_line(plan));
    if plan.objects.is_empty() && plan.consequences.is_empty() {
        return text + NO_DIFFERENCES;
    }
    if !plan.consequences.is_empty() {
        text.push_str("\nWhat happens\n");
    }
    for consequence in consequences(plan) {
        text.push_str(&format!("  {} {}\n", consequence.verdict.in_words(), consequence_line(consequence)));
    }
    text + &objects_and_steps(plan, true)
}

/// Returns the plan for somebody who lets `rqchart apply` run it. It has no commands, and no verdict: that is about `kubectl apply`.
pub fn direct(plan: &Plan) -> String {
    let mut text = chart_line(plan);
    if plan.objects.is_empty() && plan.consequences.is_empty() && plan.steps.is_empty() {
        return text + NO_DIFFERENCES;
    }
    let (safe, others): (Vec<_>, Vec<_>) = consequences(plan).partition(|it| it.verdict == PlanVerdict::Safe);
    for (title, group) in
        [("What would happen without the steps, or needs your attention", others), ("What happens", safe)]
    {
        if !group.is_empty() {
            text.push_str(&format!("\n{title}\n"));
        }
        text.extend(group.into_iter().map(|consequence| format!("  {}\n", consequence_line(consequence))));
    }
    text + &objects_and_steps(plan, false)
}

fn chart_line(plan: &Plan) -> String {
    plan.chart.as_ref().map_or_else(String::new, |change| format!("Chart: {change}\n"))
}

fn consequence_line(Consequence { id, object, message, .. }: &Consequence) -> String {
    format!("[{id}] {}{message}", object.as_ref().map_or_else(String::new, |object| format!("{object}: ")))
}

fn objects_and_steps(plan: &Plan, with_commands: bool) -> String {
    let mut text = if plan.objects.is_empty() { NO_OBJECTS } else { "\nObjects\n" }.to_owned();
    for object in &plan.objects {
        text.push_str(&format!("  {} {}\n", sign(object.change), object_title(object, plan)));
        for field in &object.fields {
            text.push_str(&format!("      {}\n", field_change(field)));
        }
    }
    if !plan.restarts.is_empty() {
        text.push_str(&format!("\nRestarts{}\n", restart_order(plan)));
    }
    for restart in &plan.restarts {
        text.push_str(&format!("  {}{}\n", restart.pod, availability(restart)));
    }
    if !plan.steps.is_empty() {
        text.push_str("\nSteps\n");
    }
    for (index, step) in plan.steps.iter().enumerate() {
        text.push_str(&format!("  {}. {}\n", index + 1, step.text));
        for command in step.commands.iter().filter(|_| with_commands) {
            text.push_str(&format!("       {command}\n"));
        }
    }
    text
}

/// Returns the plan as Markdown.
pub fn markdown(plan: &Plan) -> String {
    let mut text = format!("### Plan: {}\n", plan.verdict.in_words());
    text.extend(plan.chart.iter().map(|change| format!("\nChart: {}\n", escaped(&change.to_string()))));
    if plan.objects.is_empty() && plan.consequences.is_empty() {
        return text + NO_DIFFERENCES;
    }
    if !plan.consequences.is_empty() {
        text.push_str("\n| verdict | consequence | object | explanation |\n| --- | --- | --- | --- |\n");
    }
    for consequence in consequences(plan) {
        let object = consequence.object.as_deref().map_or_else(String::new, inline_code);
        let (verdict, message) = (consequence.verdict.in_words(), escaped(&consequence.message));
        text.push_str(&format!("| {verdict} | `{}` | {object} | {message} |\n", consequence.id));
    }
    text.push_str(&markdown_objects(plan));
    if !plan.restarts.is_empty() {
        text.push_str(&format!("\n**Restarts**{}:\n\n", restart_order(plan)));
        for restart in &plan.restarts {
            text.push_str(&format!("1. {}{}\n", inline_code(&restart.pod), availability(restart)));
        }
    }
    if !plan.steps.is_empty() {
        text.push_str("\n**Steps**\n");
    }
    for (index, step) in plan.steps.iter().enumerate() {
        text.push_str(&format!("\n{}. {}\n", index + 1, escaped(&step.text)));
        if !step.commands.is_empty() {
            let commands: String = step.commands.iter().map(|command| format!("   {}", code_line(command))).collect();
            text.push_str(&format!("\n   ```sh\n{commands}   ```\n"));
        }
    }
    text
}

/// Returns the consequences with lost protection first: nothing fails for it, so it is easy to overlook.
pub fn consequences(plan: &Plan) -> impl Iterator<Item = &Consequence> {
    let (lost, others): (Vec<_>, Vec<_>) = plan.consequences.iter().partition(|it| it.id.is_lost_protection());
    lost.into_iter().chain(others)
}

fn markdown_objects(plan: &Plan) -> String {
    if plan.objects.is_empty() {
        return NO_OBJECTS.to_owned();
    }
    let mut text = format!("\n<details><summary>Objects: {}</summary>\n\n```diff\n", count_changes(plan));
    for object in &plan.objects {
        text.push_str(&code_line(&format!("{} {}", diff_sign(object.change), object_title(object, plan))));
        for field in &object.fields {
            text.push_str(&code_line(&format!("!     {}", field_change(field))));
        }
    }
    text + "```\n\n</details>\n"
}

fn sign(change: Fate) -> &'static str {
    match change {
        Fate::Added => "+",
        Fate::Changed => "~",
        Fate::Replaced => "±",
        Fate::Removed => "-",
    }
}

/// Returns a sign that Markdown highlights in a `diff` block.
fn diff_sign(change: Fate) -> &'static str {
    match change {
        Fate::Changed | Fate::Replaced => "!",
        Fate::Added | Fate::Removed => sign(change),
    }
}

fn object_title(object: &ObjectChange, plan: &Plan) -> String {
    let is_in_other_group =
        |it: &ObjectChange| (&it.name, &it.kind) == (&object.name, &object.kind) && it.group != object.group;
    let name = match &object.group {
        Some(group) if plan.objects.iter().any(is_in_other_group) => format!("{}.{group}/{}", object.kind, object.name),
        _ => object.reference(),
    };
    let namespace = object.namespace.as_ref().map_or_else(String::new, |namespace| format!(" in {namespace}"));
    let note = if object.change == Fate::Replaced { " (must be recreated)" } else { "" };
    format!("{name}{namespace}{note}")
}

fn field_change(field: &FieldChange) -> String {
    let FieldChange { path, from, to, refused, masked, .. } = field;
    let [from, to] = masked.as_ref().map_or([from, to], <[_; 2]>::each_ref);
    let change = match (from, to) {
        (None, None) => "changes (not shown)".to_owned(),
        (None, Some(to)) => format!("+ {to}"),
        (Some(from), None) => format!("- {from}"),
        (Some(from), Some(to)) => format!("{from} → {to}"),
    };
    format!("{path}: {change}{}", if *refused { " (Kubernetes refuses this change)" } else { "" })
}

fn restart_order(plan: &Plan) -> &'static str {
    let none_is_up = plan.restarts.iter().all(|restart| restart.standing.is_some_and(|standing| standing.up == 0));
    if none_is_up && plan.restarts.len() > 1 { ", all at once" } else { ", in this order" }
}

/// Returns how many voters are up while a pod restarts, and whether the cluster accepts writes.
fn availability(restart: &Restart) -> String {
    let Some(standing) = restart.standing else { return String::new() };
    let writes = if standing.writes { "writes continue" } else { "no writes" };
    let vote = if restart.votes { "" } else { ", has no vote" };
    format!("{vote}: {} of {} voters up, {writes}", standing.up, standing.voters)
}

fn count_changes(plan: &Plan) -> String {
    let words =
        [(Fate::Added, "added"), (Fate::Changed, "changed"), (Fate::Replaced, "recreated"), (Fate::Removed, "removed")];
    let counts = words.iter().filter_map(|(change, word)| {
        let count = plan.objects.iter().filter(|object| object.change == *change).count();
        (count > 0).then(|| format!("{count} {word}"))
    });
    counts.collect::<Vec<_>>().join(", ")
}

/// Escapes Markdown, because names can come from manifests of untrusted authors.
fn escaped(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '\n' | '\r' => escaped.push(' '),
            '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '#' | '@' => escaped.extend(['\\', c]),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '&' => escaped.push_str("&amp;"),
            c => escaped.push(c),
        }
    }
    escaped
}

fn inline_code(text: &str) -> String {
    let text = text.replace(['`', '\n', '\r'], "'").replace('|', "\\|");
    format!("`{text}`")
}

/// Returns a line for a code block. The text can't end the block.
fn code_line(text: &str) -> String {
    format!("{}\n", text.replace(['\n', '\r'], " ").replace("```", "'''"))
}
