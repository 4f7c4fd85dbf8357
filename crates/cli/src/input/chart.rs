//! Loads the chart of a folder or an archive, or the built-in one.

use std::path::Path;

use rqchart::Chart;

use crate::failure::Failure;

/// Loads the chart at a path. Without a path: the built-in chart.
pub(crate) fn load(path: Option<&Path>) -> Result<Chart, Failure> {
    let Some(path) = path else { return Ok(Chart::embedded()) };
    if path.to_string_lossy().contains("://") && !path.exists() {
        let command = format!("helm pull {}", rqchart_core::plan::quoted(&path.to_string_lossy()));
        return Err(Failure::new(format!(
            "rqchart downloads nothing: run `{command}`, and give its archive to --chart"
        )));
    }
    Ok(Chart::load(path)?)
}

pub(crate) fn unpack(path: &Path, bytes: &[u8]) -> Result<Chart, Failure> {
    rqchart::archive::unpack(bytes).map_err(|error| Failure::chart(path, &error))
}

/// Helm and Flux need a semantic version.
pub(crate) fn parse_version(text: &str) -> Result<String, &'static str> {
    let (rest, build) = text.split_once('+').unwrap_or((text, "0"));
    let (numbers, pre_release) = rest.split_once('-').unwrap_or((rest, "0"));
    let numbers: Vec<_> = numbers.split('.').collect();
    let is_number = |part: &str| part.parse::<u64>().is_ok_and(|number| number.to_string() == part);
    let is_word = |part: &str| !part.is_empty() && part.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    let is_valid = numbers.len() == 3
        && numbers.into_iter().all(is_number)
        && pre_release
            .split('.')
            .all(|part| is_number(part) || is_word(part) && part.contains(|c: char| !c.is_ascii_digit()))
        && build.split('.').all(is_word);
    if is_valid { Ok(text.to_owned()) } else { Err("write a semantic version, such as 1.4.0 or 1.4.0-rc.1") }
}
