//! Whole numbers with a range.

use std::borrow::Cow;
use std::fmt;
use std::ops::RangeInclusive;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{Deserialize, Deserializer, Error, Unexpected, Visitor};
use serde::{Serialize, Serializer};

/// Converts a float without a fraction to an integer.
pub(super) fn to_integer(number: f64) -> Option<i64> {
    #[expect(clippy::cast_possible_truncation, reason = "the next line compares the result with the original")]
    let integer = number as i64;
    #[expect(clippy::cast_precision_loss, clippy::float_cmp, reason = "a number with a fraction must differ")]
    (integer as f64 == number).then_some(integer)
}

/// A whole number from `MIN` to `MAX`.
///
/// `3.0` is accepted as 3, as in JSON Schema.
///
/// # Example
///
/// ```
/// use rqchart_core::settings::{Port, Values};
///
/// let mut values = Values::default();
/// values.replicas = 5.try_into()?;
/// assert_eq!(Port::try_from(0_u16).unwrap_err().to_string(), "0 is out of range: use a number from 1 to 65535");
/// # Ok::<(), rqchart_core::settings::RangeError>(())
/// ```
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Int<const MIN: i64, const MAX: i64>(i64);

/// A TCP port.
pub type Port = Int<1, 65535>;
/// A number of seconds, up to a day.
pub type Seconds = Int<0, 86400>;
/// A user or group ID. The Kubernetes API accepts no larger one.
pub type Id = Int<0, 2_147_483_647>;

impl<const MIN: i64, const MAX: i64> Int<MIN, MAX> {
    /// Creates a default value. A number outside of the range doesn't compile.
    pub(crate) const fn known<const N: i64>() -> Self {
        const { assert!(MIN <= N && N <= MAX) }
        Self(N)
    }

    /// Returns the number if it is in range.
    pub const fn new(number: i64) -> Option<Self> {
        if MIN <= number && number <= MAX { Some(Self(number)) } else { None }
    }

    /// Returns the number.
    pub const fn get(self) -> i64 {
        self.0
    }

    /// Returns the number as `u32`. It only compiles for types whose whole range fits.
    pub const fn count(self) -> u32 {
        const { assert!(MIN >= 0 && MAX <= u32::MAX as i64) }
        #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the assertion above")]
        {
            self.0 as u32
        }
    }
}

/// The error of converting a number to an [`Int`] whose range doesn't contain it.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct RangeError {
    /// The number.
    pub number: i128,
    /// The numbers that are allowed.
    pub range: RangeInclusive<i64>,
}

impl fmt::Display for RangeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} is out of range: use a number from {} to {}", self.number, self.range.start(), self.range.end())
    }
}

impl std::error::Error for RangeError {}

macro_rules! try_from {
    ($($integer:ty)*) => {$(
        impl<const MIN: i64, const MAX: i64> TryFrom<$integer> for Int<MIN, MAX> {
            type Error = RangeError;

            fn try_from(number: $integer) -> Result<Self, RangeError> {
                let number = i128::try_from(number).unwrap_or(i128::MAX); // all of these types fit
                i64::try_from(number).ok().and_then(Self::new).ok_or(RangeError { number, range: MIN..=MAX })
            }
        }
    )*};
}

try_from!(i8 i16 i32 i64 isize u8 u16 u32 u64 usize);

impl<const MAX: i64> Default for Int<0, MAX> {
    fn default() -> Self {
        Self(0)
    }
}

impl<const MIN: i64, const MAX: i64> fmt::Debug for Int<MIN, MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl<const MIN: i64, const MAX: i64> fmt::Display for Int<MIN, MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

impl<const MIN: i64, const MAX: i64> Serialize for Int<MIN, MAX> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_i64(self.0)
    }
}

impl<'de, const MIN: i64, const MAX: i64> Deserialize<'de> for Int<MIN, MAX> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(IntReader(MIN..=MAX)).map(Self)
    }
}

/// Reads a whole number in any range. It isn't generic, so that the compiler doesn't create a copy for each range.
struct IntReader(RangeInclusive<i64>);

impl Visitor<'_> for IntReader {
    type Value = i64;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a whole number from {} to {}", self.0.start(), self.0.end())
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<i64, E> {
        if self.0.contains(&number) { Ok(number) } else { Err(E::invalid_value(Unexpected::Signed(number), &self)) }
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<i64, E> {
        match i64::try_from(number) {
            Ok(number) => self.visit_i64(number),
            Err(_) => Err(E::invalid_value(Unexpected::Unsigned(number), &self)),
        }
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<i64, E> {
        match to_integer(number) {
            Some(integer) => self.visit_i64(integer),
            None => Err(E::invalid_value(Unexpected::Float(number), &self)),
        }
    }
}

impl<const MIN: i64, const MAX: i64> JsonSchema for Int<MIN, MAX> {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        format!("Int_{MIN}_{MAX}").into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "integer", "minimum": MIN, "maximum": MAX })
    }
}
