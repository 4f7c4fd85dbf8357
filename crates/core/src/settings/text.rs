//! Text values that must have a certain form.
//!
//! A [`Form`] states the rules once. Both deserialising and the JSON Schema use them, so they accept the same values.

use std::borrow::Cow;
use std::fmt;
use std::marker::PhantomData;
use std::str::FromStr;

use regex_lite::Regex;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};
use serde::{Serialize, Serializer};

use super::int::to_integer;
use crate::diagnostic::{Code, Finding, Findings};

/// The largest integer that is converted to text. Every JSON parser reads integers up to here exactly.
const MAX_INTEGER: u64 = (1 << 53) - 1;

/// Formats a fraction with at most nine decimals, the precision of Kubernetes quantities.
fn decimal(number: f64) -> String {
    format!("{number:.9}").trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// What a text must look like, for example a DNS label.
pub trait Form: 'static {
    /// The name in messages and in the schema: "a DNS label".
    const WHAT: &'static str;
    /// An anchored regular expression. It uses only syntax that ECMA 262 and Rust read alike (ASCII classes).
    const PATTERN: &'static str;
    /// A second regular expression that must match too. One pattern alone can't limit both the characters and the length of a
    /// part. schemars supports only one pattern, so `schema::generate` adds this one to the schema later.
    const ALSO: Option<&'static str> = None;
    /// The maximum number of characters.
    const MAX: usize;
    /// A valid text, for messages and documentation.
    const EXAMPLE: &'static str;
    /// Whether a YAML integer is accepted and converted to text: `cpu: 1`.
    const INTEGER: bool = false;
    /// Whether any YAML number is accepted and converted to text: `cpu: 0.5`.
    const NUMBER: bool = false;
    /// Whether the text is a secret. Programs must never show it.
    const SECRET: bool = false;

    /// Returns the compiled patterns. They are compiled only once.
    fn regexes() -> &'static [Regex];

    /// Whether a text matches the patterns.
    fn matches(text: &str) -> bool {
        Self::regexes().iter().all(|regex| regex.is_match(text))
    }
}

/// Text of a certain form. It can only be created from text that has this form.
pub struct Text<F: Form>(Cow<'static, str>, PhantomData<fn() -> F>);

impl<F: Form> Text<F> {
    /// Creates a default value. Only debug builds check that the text has the form.
    pub(crate) fn known(text: &'static str) -> Self {
        debug_assert!(Self::fits(text), "the default {text:?} is not {}", F::WHAT);
        Self(Cow::Borrowed(text), PhantomData)
    }

    /// Returns the text if it has the form.
    pub fn new(text: impl Into<String>) -> Option<Self> {
        let text = text.into();
        Self::fits(&text).then_some(Self(Cow::Owned(text), PhantomData))
    }

    /// Returns the text.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    fn fits(text: &str) -> bool {
        // Patterns are ASCII, so text that matches has as many characters as bytes.
        text.len() <= F::MAX && F::matches(text)
    }
}

impl<F: Form> Clone for Text<F> {
    fn clone(&self) -> Self {
        Self(self.0.clone(), PhantomData)
    }
}

impl<F: Form> PartialEq for Text<F> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<F: Form> Eq for Text<F> {}

impl<F: Form> PartialOrd for Text<F> {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl<F: Form> Ord for Text<F> {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.0.cmp(&other.0)
    }
}

/// Parses text, with a finding that says what form it must have.
///
/// ```
/// # use rqchart_core::settings::Quantity;
/// assert_eq!("20Gi".parse::<Quantity>().unwrap().as_str(), "20Gi");
/// let error = "20 GB".parse::<Quantity>().unwrap_err();
/// assert_eq!(error.to_string(), r#"error[invalid-value]: "20 GB" is not a quantity (write one such as 10Gi)"#);
/// ```
impl<F: Form> FromStr for Text<F> {
    type Err = Findings;

    fn from_str(text: &str) -> Result<Self, Findings> {
        Self::new(text).ok_or_else(|| {
            let quoted = if F::SECRET { "this".to_owned() } else { format!("{text:?}") };
            let finding = Finding::error(Code::InvalidValue, "", format!("{quoted} is not {}", F::WHAT));
            finding.with_hint(format!("write one such as {}", F::EXAMPLE)).into()
        })
    }
}

/// Hides secrets, because `{:?}` is for logs.
impl<F: Form> fmt::Debug for Text<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if F::SECRET { f.write_str("<secret>") } else { fmt::Debug::fmt(&self.0, f) }
    }
}

impl<F: Form> fmt::Display for Text<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl<F: Form> Serialize for Text<F> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl<'de, F: Form> Deserialize<'de> for Text<F> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let reader = TextReader {
            what: F::WHAT,
            example: F::EXAMPLE,
            integer: F::INTEGER || F::NUMBER,
            number: F::NUMBER,
            fits: Self::fits,
        };
        Ok(Self(Cow::Owned(deserializer.deserialize_any(reader)?), PhantomData))
    }
}

/// Reads text of any form. It isn't generic, so that the compiler doesn't create a copy for each form.
struct TextReader {
    what: &'static str,
    example: &'static str,
    integer: bool,
    number: bool,
    fits: fn(&str) -> bool,
}

impl Visitor<'_> for TextReader {
    type Value = String;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} such as {:?}", self.what, self.example)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<String, E> {
        if (self.fits)(text) { Ok(text.to_owned()) } else { Err(E::invalid_value(Unexpected::Str(text), &self)) }
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<String, E> {
        if self.integer && number <= MAX_INTEGER {
            self.visit_str(&number.to_string())
        } else {
            Err(E::invalid_type(Unexpected::Unsigned(number), &self))
        }
    }

    // JSON Schema accepts 3.0 as an integer, so this must too.
    fn visit_f64<E: Error>(self, number: f64) -> Result<String, E> {
        match to_integer(number) {
            Some(integer) => self.visit_i64(integer),
            None if self.number && number > 0.0 && number.fract() > 0.0 => self.visit_str(&decimal(number)),
            None => Err(E::invalid_type(Unexpected::Float(number), &self)),
        }
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<String, E> {
        match u64::try_from(number) {
            Ok(number) => self.visit_u64(number),
            Err(_) => Err(E::invalid_type(Unexpected::Signed(number), &self)),
        }
    }
}

impl<F: Form> JsonSchema for Text<F> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        F::WHAT.into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let mut schema = json_schema!({
            "type": "string", "pattern": F::PATTERN, "maxLength": F::MAX, "examples": [F::EXAMPLE],
            "x-form": F::WHAT,
        });
        if F::SECRET {
            schema.insert("writeOnly".into(), true.into());
        }
        if F::INTEGER || F::NUMBER {
            let number = if F::NUMBER { "number" } else { "integer" };
            schema.insert("type".into(), serde_json::json!(["string", number]));
            schema.insert("minimum".into(), 0.into());
            schema.insert("maximum".into(), MAX_INTEGER.into());
        }
        schema
    }
}
