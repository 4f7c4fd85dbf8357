//! The notes about rendered manifests.

use rqchart::Rendered;
use rqchart::internal::{generated_secrets, pruning_notes};

pub(crate) fn find(rendered: &Rendered) -> Vec<String> {
    let texts = rendered.documents.iter().map(|document| document.text.as_str());
    // Each release has a StatefulSet that names the kind in its claim template. Parsing it again would find nothing.
    let mut notes = pruning_notes(texts.filter(|text| !text.contains("\nkind: StatefulSet\n")));
    notes.extend(about_secrets(rendered));
    notes
}

/// Names the command for the generated Secrets, if the release has any.
pub(crate) fn about_secrets(rendered: &Rendered) -> Option<String> {
    generated_secrets::note(&generated_secrets::in_documents(rendered.topology.as_ref()?, &rendered.documents))
}
