//! The Helm hooks among rendered documents.

use rqchart::internal::objects;
use rqchart::internal::parts::{kubectl_warning, take_hooks};
use rqchart::{Document, Manifest};

use crate::report;

/// Parses the documents only if one may be a hook, because that takes longer than rendering them.
fn parse(documents: &[Document]) -> Vec<Manifest> {
    let has_hook = documents.iter().any(|document| document.text.contains("helm.sh/hook"));
    if has_hook { objects::parse(documents).unwrap_or_default() } else { Vec::new() }
}

pub(crate) fn leave_out(documents: &mut Vec<Document>) {
    let all = parse(documents);
    let hooks = take_hooks(&mut all.clone());
    let mut is_hook = all.iter().map(|object| hooks.contains(object));
    documents.retain(|_| is_hook.next() != Some(true));
}

pub(crate) fn warn(documents: &[Document]) {
    kubectl_warning(&parse(documents)).inspect(|warning| report::note(warning));
}
