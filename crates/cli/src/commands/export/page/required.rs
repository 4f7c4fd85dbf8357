//! Tells the author of a chart how the page learns which values a visitor must set.

use rqchart::{Chart, Error, Input, Operation, Target};

use crate::render::watchdog;
use crate::report;

const ADVICE: &str = "a template throws with the chart's own values, so the page has to guess which field a visitor must fill in. \
                      Mark that value in custom.schema.json: list it under \"required\", and give it \"minLength\": 1";

/// Prints a note if a template throws with the chart's own values.
pub(super) fn advise(chart: &Chart) {
    let rendered = watchdog::renderer(chart.clone()).and_then(|renderer| {
        Input { renderer: &renderer, target: &Target::default(), values: &renderer.merge(&[]) }.run(Operation::Render)
    });
    // The report quotes the line of the template.
    if matches!(rendered, Err(Error::Template { reason }) if reason.contains("throw(")) {
        report::note(ADVICE);
    }
}
