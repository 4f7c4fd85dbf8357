//! Links to the manual.

/// The address of the manual's folder. An installed CLI doesn't have its pages.
pub const MANUAL: &str = concat!(env!("CARGO_PKG_REPOSITORY"), "/blob/main/docs");

/// Replaces each `docs/PAGE` in a text by the result of `link` for `PAGE`, which may have an anchor.
pub fn with_links(text: &str, link: impl Fn(&str) -> String) -> String {
    let replace = |word: &str| match word.strip_prefix("docs/") {
        Some(rest) => {
            let page = rest.trim_end_matches(['.', ',']);
            link(page) + &rest[page.len()..]
        }
        None => word.to_owned(),
    };
    text.split(' ').map(replace).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_ends_before_the_full_stop() {
        assert_eq!(with_links("See docs/a.md#b. Or docs/c.md", |page| format!("<{page}>")), "See <a.md#b>. Or <c.md>");
    }
}
