//! Links: a release and its values as a short text, for an address of the page or a flag.
//!
//! A link looks like `v=1,s=…,p=…`. Its parts are:
//!
//! - `v`: the version of the format.
//! - `running`: optionally, says that the release runs already. It comes first, so that a link that was cut off keeps it.
//! - `c`: optionally, the chart of your own that the values are for, as `NAME@VERSION`.
//! - `s`: the [`State`] without its defaults: JSON, compressed (deflate), as base64url.
//! - `p`: optionally, a scenario to simulate: JSON as base64url.
//!
//! No character has a meaning in a shell, which could cut the link there. Chat programs and mail clients may write `%3D` and `%2C`
//! for `=` and `,`.
//!
//! Links are kept in histories and logs. So a link has only the values that are known to be no secret, and the free texts that its
//! sender has chosen. It lists the other values.
//!
//! [`open`] doesn't trust a link: it limits its length, its size when decompressed, and its nesting. The values are validated
//! later, like any others.

mod compact;
mod texts;

use std::io::{Read, Write};

use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use rqchart_core::internal::diagnostic::{Code, Finding, dotted, is_within};
use rqchart_core::internal::schema::Reference;
use rqchart_core::internal::{CHART_KEY, CUSTOM, remove_chart_key};
use rqchart_core::release::KubeVersion;
use rqchart_yaml::writer;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::Chart;

pub use crate::target::Target;
pub use texts::FreeText;

/// The most characters of a link.
const MAX_LINK: usize = 256 << 10;
/// The most bytes of a state, as JSON.
const MAX_JSON: u64 = 1 << 20;
/// The most omitted values that a message names.
const MAX_NAMED: usize = 20;
/// The most characters of a name in the release.
const MAX_NAME: usize = 317;
/// The most API versions in the release.
const MAX_API_VERSIONS: usize = 1_000;

// The parts of a link.
const STATE: &str = "s=";
const CHART: &str = "c=";
const SCENARIO: &str = "p=";
const RUNNING: &str = "running";

/// The content of a link.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct State {
    /// The release that the values are for.
    #[serde(skip_serializing_if = "is_default")]
    pub release: Target,
    /// The values that differ from the defaults.
    #[serde(skip_serializing_if = "Map::is_empty")]
    pub values: Map<String, Value>,
    /// The values that were left out, as JSON pointers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub omitted: Vec<String>,
}

fn is_default(target: &Target) -> bool {
    *target == Target::default()
}

/// Whether the names of a release have a plausible length and number.
fn is_bounded(target: &Target) -> bool {
    let Target { name, namespace, kube_version, api_versions } = target;
    let names = [name, namespace].into_iter().chain(kube_version).chain(api_versions);
    api_versions.len() <= MAX_API_VERSIONS && names.into_iter().all(|name| name.len() <= MAX_NAME)
}

impl State {
    /// Returns the values as the text of a values file, in the order of the documentation.
    pub fn text(&self) -> String {
        if self.values.is_empty() {
            return String::new();
        }
        let root = Reference::built_in().root();
        writer::document(&compact::in_schema_order(Some(root), &Value::Object(self.values.clone())))
    }

    /// Returns a warning that names the omitted values which are still missing.
    ///
    /// `is_given` says whether the user has set the value at a JSON pointer, beside the link.
    pub fn finding(&self, is_given: impl Fn(&str) -> bool) -> Option<Finding> {
        let values = Value::Object(self.values.clone());
        let mut missing: Vec<String> = Vec::new();
        for path in &self.omitted {
            let parents = path.match_indices('/').map(|(end, _)| &path[..end]);
            let lists: Vec<_> = parents.filter(|parent| values.pointer(parent).is_some_and(Value::is_array)).collect();
            // The next entry has moved into the place of an omitted one, so only a new list can have both.
            let whole_list = lists.last().filter(|list| path.rfind('/') == Some(list.len()));
            if !(lists.iter().any(|list| is_given(list)) || whole_list.is_none() && is_given(path)) {
                missing
                    .push(whole_list.map_or_else(|| dotted(path), |list| format!("{} (the whole list)", dotted(list))));
            }
        }
        missing.dedup();
        let more = match missing.len().saturating_sub(MAX_NAMED) {
            0 => String::new(),
            more => format!(" and {more} more"),
        };
        missing.truncate(MAX_NAMED);
        let message = format!("the link leaves out some values; these are missing: {}{more}", missing.join(", "));
        let hint = "ask its sender, and add them with -f FILE or --set. To go on without them, add --allow left-out";
        (!missing.is_empty()).then(|| Finding::warning(Code::LeftOut, "", message).with_hint(hint))
    }
}

/// A link, and the values that it doesn't contain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Shared {
    /// The link. An address can contain it without escapes.
    pub link: String,
    /// The values that were left out, as JSON pointers.
    pub omitted: Vec<String>,
}

/// Makes a link without free texts. Equal releases and values give equal links, whatever the order of their keys.
///
/// # Errors
///
/// If the values are too large for a link.
pub fn share(release: &Target, values: &Value) -> Result<Shared, Box<Finding>> {
    compress(unpacked(release, values)?)
}

/// What the page knows about a link, besides its release and its values.
#[derive(Debug, Clone, Copy, Default)]
pub struct Sharing<'a> {
    /// A chart of your own, which the link names.
    pub chart: Option<&'a Chart>,
    /// The free texts that the user has chosen, as JSON pointers.
    pub chosen: &'a [String],
    /// The values that an earlier link has left out, and that nobody has entered since.
    pub missing: &'a [String],
}

impl Sharing<'_> {
    /// Makes a link. Also returns the texts that the user can choose from.
    ///
    /// # Errors
    ///
    /// If the values are too large for a link.
    pub fn share(self, release: &Target, values: &Value) -> Result<(Shared, Vec<FreeText>), Box<Finding>> {
        let (unpacked, texts) = self.unpacked(release, values)?;
        let mut shared = compress(unpacked)?;
        if let Some(chart) = self.chart {
            shared.link.insert_str("v=1".len(), &format!(",{CHART}{}", chart_id(chart)));
        }
        Ok((shared, texts))
    }

    fn unpacked(self, release: &Target, values: &Value) -> Result<(Unpacked, Vec<FreeText>), Box<Finding>> {
        let mut values = values.clone();
        if self.chart.is_some() {
            remove_chart_key(&mut values);
        }
        refuse_chart(&values[CHART_KEY])?;
        let (texts, mut omitted) = texts::remove_private(&mut values, self.chart, self.chosen);
        for path in self.missing {
            if !omitted.iter().any(|other| is_within(path, other)) {
                omitted.push(path.clone());
            }
        }
        // With a chart, a default of rqchart stays, because it may override a value of that chart.
        if self.chart.is_none() {
            values = compact::without_defaults(values, Reference::built_in());
        }
        Ok((state_of(release, values, omitted)?, texts))
    }
}

/// Returns how a link names a chart.
pub fn chart_id(chart: &Chart) -> String {
    format!("{}@{}", chart.info().name, chart.info().version)
}

/// Returns the chart of your own that a link is for, as `NAME@VERSION`.
///
/// # Errors
///
/// A finding `invalid-link`.
pub fn chart(link: &str) -> Result<Option<String>, Box<Finding>> {
    let is_name =
        |id: &str| id.len() <= MAX_NAME && id.chars().all(|c| c.is_ascii_alphanumeric() || "@-_.+".contains(c));
    find_part(link, CHART)?.map(|id| if is_name(&id) && id.contains('@') { Ok(id) } else { Err(damaged()) }).transpose()
}

fn compress(Unpacked { json, omitted }: Unpacked) -> Result<Shared, Box<Finding>> {
    let mut encoder = DeflateEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(json.as_bytes()).expect("writing to memory does not fail");
    let deflated = encoder.finish().expect("writing to memory does not fail");
    Ok(Shared { link: packed(&json, &deflated)?, omitted })
}

/// The state of a link before compression, and the values that it doesn't contain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Unpacked {
    /// The state, as JSON.
    pub json: String,
    /// The values that were left out, as JSON pointers.
    pub omitted: Vec<String>,
}

/// Returns the JSON that [`share`] compresses, for callers that compress it themselves.
///
/// [`packed`] makes the link of it.
///
/// # Errors
///
/// If the values are too large for a link.
pub fn unpacked(release: &Target, values: &Value) -> Result<Unpacked, Box<Finding>> {
    Ok(Sharing::default().unpacked(release, values)?.0)
}

fn state_of(release: &Target, mut values: Value, omitted: Vec<String>) -> Result<Unpacked, Box<Finding>> {
    // A template may write a chart's own values in their order.
    let custom = values.get_mut(CUSTOM).map(Value::take);
    values.sort_all_objects();
    if let Some(custom) = custom {
        values[CUSTOM] = custom;
    }
    let mut release = release.clone();
    let KubeVersion { major, minor } = KubeVersion::DEFAULT;
    release.kube_version = release.kube_version.filter(|version| *version != format!("{major}.{minor}"));
    let values = values.as_object().cloned().unwrap_or_default();
    let state = State { release, values, omitted: omitted.clone() };
    let json = serde_json::to_string(&state).expect("a state is plain data");
    if json.len() as u64 > MAX_JSON { Err(too_large()) } else { Ok(Unpacked { json, omitted }) }
}

/// Makes the link of a state, given as JSON and as that JSON compressed (raw deflate).
///
/// # Errors
///
/// If the link would be too long.
pub fn packed(json: &str, deflated: &[u8]) -> Result<String, Box<Finding>> {
    let link = if json == "{}" { "v=1".to_owned() } else { format!("v=1,{STATE}{}", BASE64.encode(deflated)) };
    if link.len() > MAX_LINK { Err(too_large()) } else { Ok(link) }
}

fn too_large() -> Box<Finding> {
    error("the values are too large for a link", "share the values file instead")
}

/// Adds to a link that its release runs already. The page then offers no commands for a first install.
pub fn mark_running(link: &str) -> String {
    let link = decoded(link);
    let mut parts: Vec<_> = link.split(',').filter(|part| *part != RUNNING).collect();
    parts.insert(parts.len().min(1), RUNNING);
    parts.join(",")
}

/// Returns whether a link says that its release runs already.
pub fn is_running(link: &str) -> bool {
    matches!(find_part(link, RUNNING), Ok(Some(_)))
}

/// Adds a scenario to a link. It replaces the one that the link has.
pub fn with_scenario(link: &str, scenario: &Value) -> String {
    let link = decoded(link);
    let other_parts: Vec<_> = link.split(',').filter(|part| !part.starts_with(SCENARIO)).collect();
    format!("{},{SCENARIO}{}", other_parts.join(","), BASE64.encode(scenario.to_string()))
}

/// Returns the scenario of a link, if it has one. Only its syntax is checked.
///
/// # Errors
///
/// A finding `invalid-link`.
pub fn scenario(link: &str) -> Result<Option<Value>, Box<Finding>> {
    let Some(text) = find_part(link, SCENARIO)? else { return Ok(None) };
    let json = BASE64.decode(text).ok().and_then(|json| serde_json::from_slice(&json).ok());
    json.map(Some).ok_or_else(damaged)
}

/// Reads a link, or an address that ends with `#` and a link.
///
/// # Errors
///
/// A finding `invalid-link`, if the link is incomplete, changed, too long or of another version.
pub fn open(link: &str) -> Result<State, Box<Finding>> {
    let Some(text) = find_part(link, STATE)? else { return Ok(State::default()) };
    let deflated = BASE64.decode(text).map_err(|_| damaged())?;
    let mut json = Vec::new();
    DeflateDecoder::new(&deflated[..]).take(MAX_JSON + 1).read_to_end(&mut json).map_err(|_| damaged())?;
    if json.len() as u64 > MAX_JSON {
        return Err(invalid(&format!("the link contains more than {MAX_JSON} bytes")));
    }
    // serde_json refuses text that is nested more than 128 levels deep. It would accept a list as a struct.
    let state: Value = serde_json::from_slice(&json).map_err(|_| damaged())?;
    if !(state.is_object() && state.get("release").is_none_or(Value::is_object)) {
        return Err(damaged());
    }
    let state: State = serde_json::from_value(state).map_err(|_| damaged())?;
    state.values.get(CHART_KEY).map_or(Ok(()), refuse_chart)?;
    if is_bounded(&state.release) { Ok(state) } else { Err(invalid("the names in the link are too long")) }
}

/// Checks a link's version and the names of its parts, and returns the part with a prefix.
fn find_part(link: &str, prefix: &str) -> Result<Option<String>, Box<Finding>> {
    let link = link.trim();
    let link = decoded(link.split_once('#').map_or(link, |(_, link)| link));
    if link.len() > MAX_LINK {
        return Err(invalid(&format!("the link has more than {MAX_LINK} characters")));
    }
    let mut parts = link.split(',');
    match parts.next().and_then(|part| part.strip_prefix("v=")) {
        Some("1") => {}
        Some(version) if version.len() < 9 && version.parse::<u32>().is_ok() => {
            let message = format!("the link has version {version}, which this rqchart cannot read");
            return Err(error(message, "use a newer version of rqchart"));
        }
        _ => return Err(invalid("a link begins with `v=1`")),
    }
    // An incomplete prefix is an error. If it were ignored, the rest of the link would mean the defaults.
    let parts: Vec<_> = parts.collect();
    if parts
        .iter()
        .any(|part| *part != RUNNING && ![CHART, STATE, SCENARIO].iter().any(|known| part.starts_with(known)))
    {
        return Err(damaged());
    }
    Ok(parts.iter().find_map(|part| part.strip_prefix(prefix)).map(str::to_owned))
}

/// Returns a link with its `=` and `,`, which other programs may have percent-encoded. No link contains a `%` itself.
fn decoded(link: &str) -> String {
    let codes = [("%3D", "="), ("%3d", "="), ("%2C", ","), ("%2c", ",")];
    codes.into_iter().fold(link.to_owned(), |link, (code, character)| link.replace(code, character))
}

/// Whoever opens a link can't see that it would choose files on their machine, or a stranger's registry.
fn refuse_chart(named: &Value) -> Result<(), Box<Finding>> {
    if named.is_null() {
        return Ok(());
    }
    Err(error("a link can't have the key `chart`", "open the chart's package in the configurator, and share its link"))
}

fn damaged() -> Box<Finding> {
    invalid("the link is incomplete or was changed")
}

fn invalid(message: &str) -> Box<Finding> {
    error(message, "copy the whole link again")
}

fn error(message: impl Into<String>, hint: &str) -> Box<Finding> {
    Box::new(Finding::error(Code::InvalidLink, "", message).with_hint(hint))
}

#[cfg(test)]
mod tests;
