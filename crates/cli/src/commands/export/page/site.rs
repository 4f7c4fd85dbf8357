//! The files of an exported site: those of the page, with the chart's package, name and description.

use rqchart::Chart;
use rqchart::internal::chart::ChartDefaults;
use rqchart::internal::link;
use rqchart_core::internal::escape_html;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::page::HOSTED_CHART;

/// The file that tells the page about its site.
pub(super) const SITE_FILE: &str = "site.json";

/// The defaults of this many earlier versions are kept.
const MAX_EARLIER: usize = 10;

/// The content of [`SITE_FILE`].
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Site {
    /// `NAME@VERSION`. The page ignores the file if its chart is another one.
    chart: String,
    /// The value for the key `chart` of a visitor's values.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) package: Option<String>,
    /// The newest comes first.
    earlier: Vec<Version>,
}

/// The defaults of a version, with which the page says what has changed since a link was made.
#[derive(Serialize, Deserialize)]
struct Version {
    id: String,
    #[serde(flatten)]
    defaults: ChartDefaults,
}

impl Site {
    pub(super) fn new(chart: &Chart, package: Option<String>) -> Self {
        Self { chart: link::chart_id(chart), package, earlier: Vec::new() }
    }

    /// Reads the text of a [`SITE_FILE`]. A broken one says nothing.
    pub(super) fn parse(text: &str) -> Self {
        serde_json::from_str(text).unwrap_or_default()
    }

    /// Takes over the versions of the site that this one replaces: its chart, and its own earlier ones.
    pub(super) fn keep_earlier(&mut self, replaced: &Chart, site: Self) {
        let last = Version { id: link::chart_id(replaced), defaults: ChartDefaults::read(replaced) };
        let mut older = site.earlier;
        older.retain(|version| version.id != last.id);
        let versions = std::iter::once(last).chain(older);
        self.earlier = versions.filter(|version| version.id != self.chart).take(MAX_EARLIER).collect();
    }

    /// Returns all files, by path.
    pub(super) fn files(&self, page: &[(&str, &[u8])], chart: &Chart, archive: Vec<u8>) -> Vec<(String, Vec<u8>)> {
        let (name, description) = (&chart.info().name, chart.description());
        let mut files = vec![
            (HOSTED_CHART.to_owned(), archive),
            (SITE_FILE.to_owned(), serde_json::to_vec(self).expect("a site is plain data")),
        ];
        for (path, bytes) in page {
            let content = match *path {
                HOSTED_CHART | SITE_FILE => continue,
                "index.html" => index(&String::from_utf8_lossy(bytes), name, &description).into_bytes(),
                "manifest.webmanifest" => web_manifest(bytes, name, &description).into_bytes(),
                _ => bytes.to_vec(),
            };
            files.push(((*path).to_owned(), content));
        }
        files
    }
}

/// Search engines and previews of links read these texts without running the page.
fn index(html: &str, name: &str, description: &str) -> String {
    let parts = [("<title>", '<', name), ("<h1>", '<', name), (r#"name="description" content=""#, '"', description)];
    parts.into_iter().fold(html.to_owned(), |html, (start, end, text)| {
        let (before, rest) = html.split_once(start).expect("the page has these elements");
        let (_, after) = rest.split_once(end).expect("they are closed");
        let escaped = escape_html(text);
        format!("{before}{start}{escaped}{end}{after}")
    })
}

fn web_manifest(bytes: &[u8], name: &str, description: &str) -> String {
    let mut manifest: Value = serde_json::from_slice(bytes).expect("the page's manifest is JSON");
    for (key, text) in [("name", name), ("short_name", name), ("description", description)] {
        manifest[key] = text.into();
    }
    format!("{manifest:#}\n")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn shop(version: &str) -> Chart {
        let files = [
            ("Chart.yaml", format!("{{name: shop, version: {version}, extends: rqlite, description: '\"><b>&'}}")),
            ("values.yaml", format!("custom: {{tag: v{version}}}")),
        ];
        Chart::from_files(files.map(|(path, text)| (path.to_owned(), text))).unwrap()
    }

    #[test]
    fn the_description_stays_text() {
        let html = r#"<meta name="description" content="a" /><title>b</title><h1>c</h1>"#;
        let files = Site::default().files(&[("index.html", html.as_bytes())], &shop("1.0.0"), Vec::new());
        let expected =
            r#"<meta name="description" content="&quot;&gt;&lt;b&gt;&amp;" /><title>shop</title><h1>shop</h1>"#;
        assert_eq!(String::from_utf8_lossy(&files[2].1), expected);
    }

    #[test]
    fn each_earlier_version_is_kept_once() {
        let (mut text, mut last) = (String::new(), shop("1.0.0"));
        for version in ["1.1.0", "1.1.0", "1.0.0", "2.0.0"] {
            let mut site = Site::new(&shop(version), None);
            site.keep_earlier(&last, Site::parse(&text));
            (text, last) = (json!(site).to_string(), shop(version));
        }
        let earlier = &text.parse::<Value>().unwrap()["earlier"];
        let versions = earlier.as_array().unwrap().iter().map(|it| json!([it["id"], it["values"]["custom"]["tag"]]));
        assert_eq!(Value::from_iter(versions), json!([["shop@1.0.0", "v1.0.0"], ["shop@1.1.0", "v1.1.0"]]));
    }
}
