//! The key `chart`, with which values name their chart. Nothing here loads that chart.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::rules::elsewhere::CHART_REFERENCE;
use rqchart_core::internal::{CHART_KEY, split_scheme};
use serde_json::Value;

use super::oci::OciReference;
use crate::values;
use crate::values::secrets::has_login;
use crate::values::{Layer, Merged};

const POINTER: &str = "/chart";
const EXAMPLES: &str =
    "write a path such as ../charts/shop, or oci://HOST/PATH:VERSION. For the built-in chart, write null";

/// Where a chart is: the value of the key `chart`, or of `--chart`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum ChartReference {
    /// A folder or an archive.
    Path(PathBuf),
    /// A version in an OCI registry.
    Registry(OciReference),
}

impl ChartReference {
    /// The error never repeats the text, which may have a password.
    fn parse(text: &str) -> Result<Self, Box<Finding>> {
        let result = match split_scheme(text) {
            _ if text.trim().is_empty() => Err(("the chart's name is empty", EXAMPLES)),
            (None, _) if has_login(text) => Err((
                "the address has a login, and lacks oci://",
                "write oci://HOST/PATH:VERSION, and run `helm registry login HOST`",
            )),
            (None, _) => Ok(Self::Path(text.into())),
            (Some("oci"), _) if has_login(text) => {
                Err(("the address has a login", "remove it, and run `helm registry login HOST`"))
            }
            (Some("oci"), address) => OciReference::parse(address).map(Self::Registry),
            (Some(_), _) => Err((
                "rqchart pulls charts only from OCI registries",
                "write oci://HOST/PATH:VERSION, or download the archive and write its path",
            )),
        };
        result.map_err(|(message, hint)| mistake(message, hint).into())
    }

    /// Reads the value of the key. Null means the built-in chart.
    fn read(value: &Value) -> Result<Option<Self>, Box<Finding>> {
        match value {
            Value::Null => Ok(None),
            Value::String(text) => Self::parse(text).map(Some),
            _ => Err(mistake("this is not text", EXAMPLES).into()),
        }
    }
}

impl FromStr for ChartReference {
    type Err = crate::Findings;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::parse(text).map_err(|finding| [*finding].into_iter().collect())
    }
}

impl fmt::Display for ChartReference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Path(path) => path.display().fmt(f),
            Self::Registry(address) => address.fmt(f),
        }
    }
}

/// The chart that values name, and where they name it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NamedChart {
    /// The chart as it was written. A path is relative to the file.
    pub reference: ChartReference,
    /// The name of the layer with the key: a file, or a flag such as `--set`.
    pub source: String,
    /// The key's line in it.
    pub line: usize,
}

impl NamedChart {
    /// Returns the chart that the last layer with the key names. `None` means the built-in chart.
    ///
    /// # Errors
    ///
    /// If the value is neither a path nor a valid address. The finding has no location, because its line may have secrets.
    pub fn find(values: &Merged<'_>) -> Result<Option<Self>, Box<Finding>> {
        let reference = ChartReference::read(&values.values()[CHART_KEY])?;
        let location = values.locate(POINTER);
        Ok(reference.zip(location).map(|(reference, at)| Self { reference, source: at.source, line: at.line }))
    }

    /// Does the same for layers. It doesn't parse them if none can have the key.
    ///
    /// # Errors
    ///
    /// If the key has an invalid value.
    pub fn find_in(layers: &[Layer<'_>]) -> Result<Option<Self>, Box<Finding>> {
        // An escape can spell the key, too.
        let may_have_key = |layer: &Layer<'_>| layer.text().contains(CHART_KEY) || layer.text().contains('\\');
        if layers.iter().any(may_have_key) { Self::find(&values::merge(layers)) } else { Ok(None) }
    }

    /// Returns the error for a chart that can't be loaded.
    pub fn mistake(message: &str, hint: Option<&str>) -> Finding {
        let mut error = Finding::error(Code::InvalidValue, POINTER, message).with_rule(&CHART_REFERENCE);
        error.hint = hint.map(str::to_owned);
        error
    }

    /// Returns an error if the values of a chart name a chart themselves.
    pub fn refuse_in_chart(values: &Merged<'_>) -> Option<Finding> {
        values.values().get(CHART_KEY).filter(|value| !value.is_null())?;
        let hint = "remove this line. It belongs into the values file of a release";
        Some(crate::findings::locate(mistake("a chart's own values can't name a chart", hint), values))
    }
}

/// Writes `prod/shop.yaml:2`.
impl fmt::Display for NamedChart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.source, self.line)
    }
}

pub(crate) fn mistake(message: &str, hint: &str) -> Finding {
    NamedChart::mistake(message, Some(hint))
}

/// Warns of a key without a value, which a failed substitution or an edit may have left.
pub(crate) fn check_empty(values: &Merged<'_>) -> Option<Finding> {
    values.values().get(CHART_KEY).filter(|value| value.is_null())?;
    let at = values.locate_key(POINTER)?;
    let (_, text) = values.texts().find(|(name, _)| *name == at.source)?;
    let mut rest = text.lines().skip(at.line.saturating_sub(1));
    let (_, value) = rest.next()?.split_once(CHART_KEY)?.1.split_once(':')?;
    let mut lines = [value].into_iter().chain(rest).map(str::trim);
    let next = lines.find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or_default();
    let is_explicit = ["null", "Null", "NULL", "~"].iter().any(|word| next.starts_with(word));
    let warning =
        Finding::warning(Code::InvalidValue, POINTER, "the key has no value, so the release gets the built-in chart");
    (!is_explicit).then(|| warning.with_hint(EXAMPLES).with_rule(&CHART_REFERENCE))
}

/// Checks the value of the key for a renderer. A chart that the caller has loaded overrides it, as `--chart` does.
pub(crate) fn check(value: &Value, is_built_in: bool) -> Option<Finding> {
    match ChartReference::read(value) {
        Err(finding) => Some(*finding),
        Ok(Some(_)) if is_built_in => Some(mistake(
            "the values are for this chart, so the built-in one can't render them",
            "load the chart first. In the configurator, open its package. In Rust, call Chart::load_for",
        )),
        Ok(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DIGEST: &str = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    #[test]
    fn an_address_is_written_as_it_was_read() {
        for text in [
            "oci://a.example.com/charts/shop:1.1.0".to_owned(),
            "oci://localhost:5000/shop:v1.0.0-rc.1+build.7".to_owned(),
            format!("oci://[::1]:5000/a/b_c/d-e:1.0@{DIGEST}"),
            format!("oci://[::1]/shop@{DIGEST}"),
        ] {
            let reference: ChartReference = text.parse().unwrap();
            assert!(matches!(reference, ChartReference::Registry(_)) && reference.to_string() == text, "{text}");
        }
        assert_eq!("oci://A/b:1.0.0_7".parse::<ChartReference>().unwrap().to_string(), "oci://a/b:1.0.0+7");
    }

    #[test]
    fn a_mistake_has_its_reason_and_never_the_text() {
        for (text, reason) in [
            ("", "is empty"),
            ("oci://host", "has no path"),
            ("oci:///shop:1.0.0", "no valid host"),
            ("oci://host:http/shop:1.0.0", "no valid host"),
            ("oci://host?a/shop:1.0.0", "no valid host"),
            ("oci://host/charts/../other:1.0.0", "path is invalid"),
            ("oci://host/Shop:1.0.0", "path is invalid"),
            ("oci://host/shop", "has no version"),
            ("oci://host/shop:latest", "isn't exact"),
            ("oci://host/shop:1.x", "isn't exact"),
            ("oci://host/shop:^1.0.0", "isn't exact"),
            ("oci://host/shop:1.0.0-a/../b", "isn't exact"),
            ("oci://host/shop:1.0.0@sha256:abc", "digest is invalid"),
            ("oci://ci:hunter22@host/shop:1.0.0", "has a login"),
            ("oci://ci:a/hunter22@host/shop:1.0.0", "has a login"),
            ("ci:hunter22@host/shop:1.0.0", "lacks oci://"),
            ("https://ci:hunter22@host/shop.tgz", "only from OCI registries"),
        ] {
            let message = text.parse::<ChartReference>().unwrap_err().to_string();
            assert!(message.contains(reason) && !message.contains("hunter22"), "{text}: {message}");
        }
    }

    #[test]
    fn the_last_layer_with_the_key_names_the_chart() {
        let file = |name, text: &'static str| Layer::File { name, text: text.as_bytes() };
        let found =
            |layers: &[Layer<'_>]| NamedChart::find_in(layers).unwrap().map(|it| format!("{it} {}", it.reference));
        let shared = file("values.yaml", "chart: a");
        assert_eq!(found(&[shared, file("shop.yaml", "replicas: 1")]).unwrap(), "values.yaml:1 a");
        assert_eq!(found(&[shared, file("shop.yaml", "\nchart: b")]).unwrap(), "shop.yaml:2 b");
        assert_eq!(found(&[Layer::Set("chart=c"), shared]).unwrap(), "--set:1 c");
        assert_eq!(found(&[file("shop.yaml", r#""\x63hart": d"#)]).unwrap(), "shop.yaml:1 d");
        assert_eq!(found(&[shared, file("shop.yaml", "chart: null")]), None);
    }

    #[test]
    fn the_built_in_chart_refuses_values_that_name_another() {
        let render = |values: &str| crate::render(values, &crate::Target::default()).map(|it| it.to_string());
        assert!(render("chart: ../shop").unwrap_err().to_string().starts_with("values.yaml:1:8: error[invalid-value]"));
        assert_eq!(render("chart: null").unwrap(), render("{}").unwrap());
    }
}
