//! Finds the same object in two renderings.

use crate::Document;

/// What must be equal for two documents to be the same object, besides template and kind.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Match {
    /// The name.
    ByName,
    /// The name if there is such a document; otherwise the next one of the same template and kind counts.
    ByNameOrOrder,
}

/// Returns for each document the index of the same object among `others`. No index is returned twice.
pub(crate) fn pair(documents: &[Document], others: &[Document], by: Match) -> Vec<Option<usize>> {
    let mut partners = vec![None; documents.len()];
    let mut is_taken = vec![false; others.len()];
    let mut assign = |needs_name: bool| {
        for (document, partner) in documents.iter().zip(&mut partners).filter(|(_, partner)| partner.is_none()) {
            let is_same = |(at, other): (usize, &Document)| {
                !is_taken[at]
                    && other.template == document.template
                    && other.kind() == document.kind()
                    && (!needs_name || other.name() == document.name())
            };
            *partner = others.iter().enumerate().position(is_same);
            if let Some(at) = *partner {
                is_taken[at] = true;
            }
        }
    };
    assign(true);
    if by == Match::ByNameOrOrder {
        assign(false);
    }
    partners
}
