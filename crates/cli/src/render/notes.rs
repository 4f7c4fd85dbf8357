//! The notes of `lint` about rendered manifests.

use rqchart::Rendered;
use rqchart::internal::pruning_notes;

pub(crate) fn find(rendered: &Rendered) -> Vec<String> {
    let texts = rendered.documents.iter().map(|document| document.text.as_str());
    // Each release has a StatefulSet that names the kind in its claim template. Parsing it again would find nothing.
    pruning_notes(texts.filter(|text| !text.contains("\nkind: StatefulSet\n")))
}
