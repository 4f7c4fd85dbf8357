//! Renders `templates/NOTES.txt`. It is text for people, so its values are written as they are, and a mistake in it is only a warning.

use rqchart_core::internal::diagnostic::{Code, Finding, printable};
use rqchart_core::internal::rules::elsewhere::UNUSED_FILE;

use super::helm;
use super::writing::rewrite::Rewriting;
use super::writing::{Pass, explain_error};
use crate::render::Job;
use crate::render::templates::Output;

/// The most bytes that the notes can have.
const MAX_NOTES: usize = 64 << 10;

/// Returns the text, unless it is empty.
pub(super) fn render(job: Job<'_>, rewriting: &Rewriting) -> Result<Option<String>, Box<Finding>> {
    let Some((name, text)) = job.renderer.chart.notes() else { return Ok(None) };
    let Ok(pass) = Pass::new(job, rewriting) else { return Ok(None) };
    let mut engine = job.renderer.templates.engine().clone();
    let template = (name.to_owned(), text.to_owned());
    let render = move || {
        let mut output = Output::default();
        let variables = pass.variables(&engine)?;
        engine.set_escape_fn(|text, output| output.write_all(text.as_bytes()));
        engine.add_raw_template(&template.0, &template.1)?;
        engine.render_to(&template.0, &variables, &mut output)?;
        Ok(String::from_utf8_lossy(&output.0).into_owned())
    };
    let explain = |error| explain_error(&error, job, rewriting);
    let (reason, mistake) = match job.renderer.templates.limited(render).and_then(|result| result.map_err(explain)) {
        Ok(notes) if notes.len() <= MAX_NOTES => {
            let lines: Vec<_> = notes
                .trim_end()
                .trim_start_matches('\n')
                .lines()
                .map(|it| printable(&it.replace('\t', "    ")))
                .collect();
            return Ok((!lines.is_empty()).then(|| lines.join("\n")));
        }
        Ok(_) => (format!("it has more than {} KiB", MAX_NOTES >> 10), None),
        Err(error) => match helm::mistakes(name, text).next() {
            Some(mistake) => ("it has the syntax of Helm".to_owned(), Some(mistake)),
            None => (error.to_string().lines().take(2).map(str::trim).collect::<Vec<_>>().join(" "), None),
        },
    };
    let mut warning = Finding::warning(Code::UnusedValue, "", format!("templates/{name} isn't printed: {reason}"));
    if let Some((part, hint)) = mistake {
        warning = warning.with_location(part.location()).with_hint(hint);
    }
    Err(Box::new(warning.with_rule(&UNUSED_FILE).without_values()))
}
