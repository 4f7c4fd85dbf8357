//! Tables, sizes and results of comparisons, for reading. Text from a cluster can't control the terminal.

use rqchart::internal::Image;
pub(crate) use rqchart_core::internal::capacity::size_text as size;
use rqchart_core::internal::diagnostic::printable;
use rqchart_live::{Comparison, Content, Difference, TableDifference, Timestamp};

use crate::report::Width;

/// Returns rows with aligned columns.
pub(crate) fn table<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    table_without(&[], head, rows)
}

/// Returns a [`table`] that lacks the columns with some titles.
pub(crate) fn table_without<const N: usize>(
    titles: &[&str],
    head: [&str; N],
    rows: impl Iterator<Item = [String; N]>,
) -> String {
    let rows: Vec<_> =
        [head.map(str::to_owned)].into_iter().chain(rows.map(|row| row.map(|cell| printable(&cell)))).collect();
    let widths: [usize; N] =
        std::array::from_fn(|column| rows.iter().map(|row| row[column].chars().count()).max().unwrap_or(0));
    let line = |row: &[String; N]| {
        let columns = (0..N).filter(|at| !titles.contains(&head[*at]));
        let cells: String = columns.map(|at| format!("{:1$}  ", row[at], widths[at])).collect();
        format!("{}\n", cells.trim_end())
    };
    rows.iter().map(line).collect()
}

/// How much a table of releases or revisions says in a cell.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    Full,
    /// For a terminal that is too narrow.
    Short,
}

impl Detail {
    /// Returns the full table if it fits, and the short one otherwise.
    pub(crate) fn fitting(width: Width, table: impl Fn(Self) -> String) -> String {
        let full = table(Self::Full);
        if width.fits(&full) { full } else { width.wrap(&table(Self::Short)) }
    }

    /// The short form has no year and no seconds.
    pub(crate) fn time(self, time: Timestamp) -> String {
        time.strftime(if self == Self::Full { "%FT%TZ" } else { "%b %d %H:%MZ" }).to_string()
    }

    /// The short form is the tag, or else the start of the digest.
    pub(crate) fn image(self, image: &str) -> String {
        let Image { repository, tag, digest } = Image::parse(image);
        let untagged = || digest.or(repository.rsplit('/').next()).unwrap_or_default().chars().take(14).collect();
        if self == Self::Full { image.to_owned() } else { tag.map_or_else(untagged, str::to_owned) }
    }
}

/// Returns a number with its noun: `1 row`, `2 rows`.
pub(crate) fn count(number: u64, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Returns the text of a cell, or a dash if its value is unknown.
pub(crate) fn cell(value: Option<impl ToString>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| value.to_string())
}

pub(crate) fn content(content: &Content) -> String {
    let (tables, rows) = (count(content.tables.len() as u64, "table"), count(content.rows(), "row"));
    format!("{}, {tables}, {rows}", size(content.bytes))
}

/// Returns the details of a comparison, without its [problem](Comparison::problem).
pub(crate) fn comparison(rows: &Comparison) -> String {
    let equal = rows.equal.join(", ");
    let mut lines = Vec::new();
    let is_intact = rows.problem.is_none();
    match rows.equal.len() {
        1 if rows.different.is_empty() && rows.not_compared.is_empty() => {
            lines.push(format!("{equal} is the only node.{}", if is_intact { " Its database is intact." } else { "" }));
        }
        2.. => lines.push(format!(
            "{equal} have the same rows.{}",
            if is_intact { " Their databases are intact." } else { "" }
        )),
        _ => {}
    }
    for Difference { pod, tables, .. } in rows.different.iter().filter(|it| !it.tables.is_empty()) {
        lines.push(format!("error[rows-differ]: {pod} differs from {equal}"));
        for table in tables {
            lines.push(format!("  table {:?}: {}", table.name, describe(table)));
            lines.extend(table.cause.iter().map(|cause| format!("    because of {cause}")));
        }
        if tables.iter().all(|table| table.cause.is_some()) && rows.problem.is_none() {
            lines.push(
                "  next: let each write pass the value, because a new disk would differ again: see rqchart explain rows-differ".to_owned(),
            );
        }
    }
    lines.extend(
        rows.not_compared.iter().map(|it| format!("error[not-compared]: {} wasn't compared: {}", it.pod, it.reason)),
    );
    lines.iter().map(|line| printable(line) + "\n").collect()
}

fn describe(table: &TableDifference) -> String {
    match (table.rows, table.expected_rows) {
        (None, _) => "is missing".to_owned(),
        (_, None) => "exists only there".to_owned(),
        (Some(rows), Some(expected)) if rows == expected => format!("{} with other values", count(rows, "row")),
        (Some(rows), Some(expected)) => format!("{} instead of {expected}", count(rows, "row")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_have_at_least_two_digits() {
        assert_eq!(
            [1, 999, 1000, 1_560_000, 250_000_000].map(size),
            ["1 byte", "999 bytes", "1.0 kB", "1.5 MB", "250 MB"]
        );
    }

    #[test]
    fn a_narrow_terminal_gets_short_cells() {
        let images =
            ["registry:5000/rqlite/rqlite:10.2.7", "rqlite:9.4.5@sha256:0123456789ab", "a/b@sha256:0123456789ab"];
        let show = |detail: Detail| {
            table(
                ["TIME", "IMAGE"],
                images.into_iter().map(|it| [detail.time(Timestamp::UNIX_EPOCH), detail.image(it)]),
            )
        };
        assert_eq!(
            Detail::fitting(Width(Some(40)), show),
            "TIME           IMAGE\nJan 01 00:00Z  10.2.7\nJan 01 00:00Z  9.4.5\nJan 01 00:00Z  sha256:0123456\n"
        );
        for width in [None, Some(80)] {
            assert!(Detail::fitting(Width(width), show).contains(&format!("1970-01-01T00:00:00Z  {}", images[0])));
        }
    }

    #[test]
    fn cells_stay_in_their_row() {
        let text = table(["A", "B"], [["x\n\x1b[2J".to_owned(), "y".to_owned()]].into_iter());
        assert!(text.lines().count() == 2 && !text.contains('\x1b'), "{text:?}");
    }
}
