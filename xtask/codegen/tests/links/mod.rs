//! Links into the manual lead somewhere: those of its pages, of today's code, and of released messages.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

/// Returns the files with an extension below a folder.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let expand = |path: PathBuf| {
        if path.is_dir() {
            files(&path, extension)
        } else {
            Vec::from_iter(path.extension().is_some_and(|it| it == extension).then_some(path))
        }
    };
    paths.flat_map(expand).collect()
}

/// Returns the text of a page without its code blocks.
fn prose(page: &Path) -> String {
    fs::read_to_string(page).unwrap_or_default().split("```").step_by(2).collect()
}

/// Returns the anchors of a page. Those of headings are named as on GitHub.
fn anchors(page: &Path) -> BTreeSet<String> {
    let text = prose(page);
    let name = |heading: &str| {
        let kept = heading.trim_start_matches('#').trim().chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
        kept.collect::<String>().to_lowercase().replace(' ', "-")
    };
    let explicit = text.split("<a id=\"").skip(1).filter_map(|rest| rest.split('"').next()).map(str::to_owned);
    text.lines().filter(|line| line.starts_with('#')).map(name).chain(explicit).collect()
}

/// Whether a link in a file has a target.
fn resolves(file: &Path, link: &str) -> bool {
    let (path, anchor) = link.split_once('#').unwrap_or((link, ""));
    let target = if path.is_empty() { file.to_owned() } else { file.with_file_name(path) };
    target.exists() && (anchor.is_empty() || anchors(&target).contains(anchor))
}

#[test]
fn each_link_of_a_page_has_a_target() {
    let others = ["README.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md", "tests/README.md"];
    let mut pages = files(&Path::new(ROOT).join("docs"), "md");
    pages.extend(others.map(|name| Path::new(ROOT).join(name)));
    let (mut count, mut broken) = (0, Vec::new());
    for page in pages {
        let text = prose(&page);
        let links = text.split("](").skip(1).filter_map(|rest| rest.split(')').next());
        for link in links.filter(|link| !link.contains("://")) {
            count += 1;
            broken.extend((!resolves(&page, link)).then(|| format!("{}: {link}", page.display())));
        }
    }
    assert!(count > 500 && broken.is_empty(), "of {count} links: {broken:#?}");
}

#[test]
fn each_link_of_a_message_has_a_target() {
    let released = include_str!("released.txt").lines().filter(|line| !line.starts_with('#'));
    let mut links: BTreeSet<_> = released.map(str::to_owned).collect();
    for file in files(&Path::new(ROOT).join("crates"), "rs") {
        let text = fs::read_to_string(file).unwrap();
        let code = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        let is_part = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-.#".contains(c);
        let found = ["docs/", "{MANUAL}/"].into_iter().flat_map(|start| code.split(start).skip(1));
        let found = found.filter_map(|rest| rest.split(|c| !is_part(c)).next()).filter(|link| link.contains(".md"));
        links.extend(found.map(|link| link.trim_end_matches('.').to_owned()));
    }
    links.retain(|link| !resolves(&Path::new(ROOT).join("docs/codes.md"), link));
    assert_eq!(links, BTreeSet::new());
}
