//! Reads a chart's `.helmignore`.

use std::path::Path;

use glob::{MatchOptions, Pattern};

use super::files;
use crate::Error;
use crate::encoding::decode_lossy;

/// The patterns of a `.helmignore`.
#[derive(Debug)]
pub struct HelmIgnore {
    rules: Vec<Rule>,
    /// A warning for each line that isn't a pattern.
    pub warnings: Vec<String>,
}

impl HelmIgnore {
    /// Reads that of a chart's folder, if it has one.
    ///
    /// # Errors
    ///
    /// If the file can't be read.
    pub fn read(folder: &Path) -> Result<Self, Error> {
        let file = folder.join(".helmignore");
        let bytes = if file.is_file() { files::read(&file)? } else { Vec::new() };
        let mut warnings = Vec::new();
        Ok(Self { rules: parse(&decode_lossy(&bytes), &mut warnings), warnings })
    }

    /// Whether a path is ignored. That of a folder ends with `/`.
    pub fn contains(&self, path: &str) -> bool {
        is_ignored(&self.rules, path)
    }
}

#[derive(Debug)]
struct Rule {
    pattern: Pattern,
    is_exception: bool,
    is_for_folders: bool,
    /// Whether it matches the path from the chart's folder, and not only a name.
    has_path: bool,
}

fn parse(text: &str, warnings: &mut Vec<String>) -> Vec<Rule> {
    let rule = |line: &str| {
        let text = line.strip_prefix('!').unwrap_or(line).trim_end_matches('/');
        // Go, in which Helm is written, negates a class with `^`, and escapes with a backslash.
        let go_pattern = text.trim_start_matches('/').replace("[^", "[!");
        let (mut pattern, mut rest) = (String::new(), go_pattern.chars());
        while let Some(c) = rest.next() {
            let escaped = if c == '\\' { rest.next() } else { None };
            pattern.push_str(&escaped.map_or_else(|| c.to_string(), |c| Pattern::escape(&c.to_string())));
        }
        let warn =
            |error: &glob::PatternError| warnings.push(format!(".helmignore: {line} has no effect: {}", error.msg));
        Some(Rule {
            pattern: Pattern::new(&pattern).inspect_err(warn).ok()?,
            is_exception: line.starts_with('!'),
            is_for_folders: line.ends_with('/'),
            has_path: text.contains('/'),
        })
    };
    let lines = text.lines().map(str::trim);
    lines.filter(|line| !line.is_empty() && !line.starts_with('#')).filter_map(rule).collect()
}

/// The last rule that matches decides, for the file and for each of its folders.
fn is_ignored(rules: &[Rule], file: &str) -> bool {
    let options = MatchOptions { require_literal_separator: true, ..MatchOptions::new() };
    file.match_indices('/').map(|(end, _)| &file[..end]).chain([file]).any(|path| {
        let name = path.rsplit('/').next().unwrap_or(path);
        let mut rules = rules.iter().filter(|rule| !rule.is_for_folders || path != file);
        let last = rules.rfind(|rule| rule.pattern.matches_with(if rule.has_path { path } else { name }, options));
        last.is_some_and(|rule| !rule.is_exception)
    })
}
