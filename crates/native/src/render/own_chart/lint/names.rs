//! Finds misspelled names and nulls that become empty text, as in `"https://" ~ custom.hots`.

use std::collections::BTreeMap;

use rqchart_core::internal::diagnostic::{closest, printable};
use rqchart_core::internal::rules::elsewhere::MISSING_VALUE;
use rqchart_core::internal::{CUSTOM, CustomSchema};

use super::Remark;
use crate::render::Job;
use crate::render::own_chart::custom;
use crate::render::own_chart::writing::Missing;
use crate::render::own_chart::writing::rewrite::Rewriting;

pub(super) fn check(
    missing: &BTreeMap<usize, Missing>,
    job: Job<'_>,
    rewriting: &Rewriting,
    schema: Option<&CustomSchema>,
) -> Vec<Remark> {
    if missing.is_empty() {
        return Vec::new();
    }
    let declared = Declared::new(job, schema);
    let remark = |(site, missing): (&usize, &Missing)| {
        let part = rewriting.part(*site, &job.renderer.chart);
        let path = rewriting.sites[*site].path.as_deref();
        let is_expression = part.text().starts_with("{{");
        let is_intended = match path {
            Some(_) if is_expression => part.is_whole_value(),
            Some(path) => declared.contains(path),
            None => missing.is_null || part.text().contains('?'),
        };
        if is_intended {
            return None;
        }
        let state = if missing.is_null { "null" } else { "not defined" };
        let message = format!("`{}` is {state}, so it leaves a gap here", printable(path.unwrap_or(part.text())));
        let similar = missing.similar.clone().or_else(|| declared.similar(path?));
        let hint = Missing { similar, ..*missing }.hint();
        Some(Remark::warning(*site, &MISSING_VALUE, &message, &hint))
    };
    missing.iter().filter_map(remark).collect()
}

/// The paths of the chart's own values that may be missing: those in its schema, and those that are set to null.
struct Declared(Vec<String>);

impl Declared {
    fn new(job: Job<'_>, schema: Option<&CustomSchema>) -> Self {
        let mut paths = schema.map_or_default(CustomSchema::paths);
        custom::visit(&job.values[CUSTOM], &mut |pointer, value| {
            paths.extend(value.is_null().then(|| pointer[1..].replace('/', ".")));
        });
        Self(paths)
    }

    /// A variable of `for` or `set` can stand for any of them, so only its last key is compared.
    fn contains(&self, path: &str) -> bool {
        match path.split_once('.') {
            Some((CUSTOM, _)) => self.0.iter().any(|known| known == path),
            Some(("chart" | "database" | "names" | "ports", _)) | None => false,
            _ => self.0.iter().any(|known| known.rsplit('.').next() == path.rsplit('.').next()),
        }
    }

    fn similar(&self, path: &str) -> Option<String> {
        let (parent, key) = path.rsplit_once('.')?;
        let siblings = self.0.iter().filter_map(|known| known.strip_prefix(parent)?.strip_prefix('.'));
        let similar = closest(key, siblings).filter(|similar| *similar != key)?;
        Some(format!("{parent}.{similar}"))
    }
}
