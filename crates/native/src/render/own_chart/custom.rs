//! Visits the chart's own values.

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::pointer;
use serde_json::Value;

/// Calls a function for each value below `custom`, with its JSON pointer. A null in a list is left out, because it stays there.
pub(super) fn visit(custom: &Value, visitor: &mut dyn FnMut(&str, &Value)) {
    visit_below(custom, &pointer("", CUSTOM), visitor);
}

fn visit_below(parent: &Value, path: &str, visitor: &mut dyn FnMut(&str, &Value)) {
    let fields = parent.as_object().into_iter().flatten().map(|(key, value)| (pointer(path, key), value));
    let items = parent.as_array().into_iter().flatten().enumerate().filter(|(_, item)| !item.is_null());
    for (path, value) in fields.chain(items.map(|(index, item)| (format!("{path}/{index}"), item))) {
        visitor(&path, value);
        visit_below(value, &path, visitor);
    }
}
