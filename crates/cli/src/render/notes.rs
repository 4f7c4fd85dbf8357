//! The notes of `lint` about rendered manifests.

use rqchart::Rendered;
use rqchart::internal::pruning_notes;

pub(crate) fn find(rendered: &Rendered) -> Vec<String> {
    pruning_notes(rendered.documents.iter().map(|document| document.text.as_str()))
}
