//! Finds a chart's own values that are written as in Helm, without the key `custom`.

use rqchart_core::internal::diagnostic::{Code, Correction, Finding, dotted};
use rqchart_core::internal::schema::Reference;
use rqchart_core::internal::{CUSTOM, CustomSchema};
use serde_json::Value;

/// Gives such unknown keys the correction that moves them. A setting with a similar name would change the database instead.
pub(super) fn correct(mistakes: &mut [Finding], values: &Value, schema: &CustomSchema) {
    let declared = schema.paths();
    for mistake in mistakes.iter_mut().filter(|mistake| mistake.code == Code::UnknownKey) {
        let place = format!("/{CUSTOM}{}", mistake.path);
        if values.pointer(&place).is_none() && !declared.contains(&dotted(&place)) {
            continue;
        }
        let settings = Reference::built_in().known_as(&mistake.dotted_path()).join(", ");
        let mut hint = format!("did you mean {:?}? The chart's own values are below `{CUSTOM}:`", dotted(&place));
        if !settings.is_empty() {
            hint.push_str(&format!(". For the database, use {settings}"));
        }
        mistake.hint = Some(hint);
        mistake.correction = Some(Correction::Move(place));
        mistake.notes_mut().quotes_no_value = true;
    }
}
