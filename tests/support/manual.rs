//! Reads the examples of the manual, so that tests run exactly what users copy.

use std::fs;

/// Returns the code blocks of a language below a heading of a page in `docs/`.
pub fn documented(page: &str, heading: &str, language: &str) -> Vec<String> {
    let text = read(page);
    let (_, rest) = text.split_once(heading).unwrap_or_else(|| panic!("{page} has no {heading:?}"));
    blocks(rest.split("\n## ").next().unwrap(), language)
}

/// Returns all YAML blocks of a page.
pub fn all_yaml(page: &str) -> Vec<String> {
    blocks(&read(page), "yaml")
}

/// Returns the first YAML block of a page that contains a text.
pub fn yaml_with(page: &str, text: &str) -> String {
    let found = all_yaml(page).into_iter().find(|block| block.contains(text));
    found.unwrap_or_else(|| panic!("{page} has no YAML with {text:?}"))
}

fn read(page: &str) -> String {
    fs::read_to_string(format!("{}/../docs/{page}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

fn blocks(text: &str, language: &str) -> Vec<String> {
    let start = format!("```{language}\n");
    text.split(&start).skip(1).map(|block| block.split("```").next().unwrap().to_owned()).collect()
}
