//! Adapts the hints of the CLI to the page, whose visitor passes no flags and edits no file of a chart.

/// Advice for which the page has its own way.
const REPLACEMENTS: [(&str, &str); 2] = [
    ("--kube-version", "“K8s version”"),
    ("add that file, or name the chart with the key `chart` or with --chart", "import the chart's package"),
];
const FOR_THE_CLI: [&str; 6] = ["--set", "--chart", "--api-versions", "with --namespace", "--allow", "`rqchart show"];
const FOR_THE_AUTHOR: [&str; 2] = ["in the template", "custom.schema.json"];

/// Cuts a hint before its first advice that a visitor can't follow. `None` if nothing is left.
///
/// A finding in a file of the chart keeps its advice for the author, who can use the page, too.
pub(super) fn for_page(hint: &str, is_in_chart: bool) -> Option<String> {
    if let Some((advice, own)) = REPLACEMENTS.iter().find(|(advice, _)| hint.contains(advice)) {
        return Some(hint.replace(advice, own));
    }
    let unusable = FOR_THE_CLI.iter().chain(FOR_THE_AUTHOR.iter().filter(|_| !is_in_chart));
    let Some(start) = unusable.filter_map(|words| hint.find(words)).min() else { return Some(hint.to_owned()) };
    let end = [", or ", ", and ", ". "].iter().filter_map(|separator| hint[..start].rfind(separator)).max()?;
    Some(hint[..end].to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hint_keeps_the_advice_that_works_on_the_page() {
        for (hint, expected) in [
            ("write 1 or more", Some("write 1 or more")),
            ("`rqchart explain custom.host --chart CHART` describes it", None),
            ("put it in quotes, or use --set-string", Some("put it in quotes")),
            ("for the key a, write it in quotes, and in --set as a", Some("for the key a, write it in quotes")),
            ("remove it, or set --kube-version to 1.34", Some("remove it, or set “K8s version” to 1.34")),
            ("write the text itself, or add | tpl in the template. With tpl, write", Some("write the text itself")),
            (
                "write {}, or delete it. To pass null, give it a type in custom.schema.json",
                Some("write {}, or delete it"),
            ),
        ] {
            assert_eq!(for_page(hint, false).as_deref(), expected);
        }
        assert_eq!(for_page("add | tpl in the template", true).as_deref(), Some("add | tpl in the template"));
    }
}
