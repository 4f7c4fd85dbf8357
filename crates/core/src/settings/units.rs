//! Conversion of quantities and durations to numbers.

use super::{Duration, Quantity};
use crate::rqlited::parse_millis;

impl Quantity {
    /// Returns the amount in thousandths of a byte or core, rounded up as by Kubernetes. No quantity that the schema accepts overflows.
    ///
    /// ```
    /// # use rqchart_core::settings::Quantity;
    /// assert!(Quantity::new("1Gi").unwrap().millis() > Quantity::new("1G").unwrap().millis());
    /// assert_eq!(Quantity::new("500m").unwrap().millis(), 500);
    /// ```
    pub fn millis(&self) -> u128 {
        let text = self.as_str();
        let unit = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
        let (number, unit) = text.split_at(unit);
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let power = |prefixes: &str| prefixes.find(&unit[..1]).map_or(0, |index| u32::try_from(index).unwrap_or(0) + 1);
        let scale: u128 = match unit {
            "m" => 1,
            "" => 1_000,
            "k" | "M" | "G" | "T" | "P" | "E" => 1_000 * 1000_u128.pow(power("kMGTPE")),
            _ if unit.ends_with('i') => 1_000 * 1024_u128.pow(power("KMGTPE")),
            exponent => 1_000_u128.saturating_mul(10_u128.saturating_pow(exponent[1..].parse().unwrap_or(0))),
        };
        let whole = whole.parse::<u128>().unwrap_or(0).saturating_mul(scale);
        if fraction.is_empty() {
            return whole;
        }
        let digits = u32::try_from(fraction.len()).unwrap_or(0);
        let fraction =
            fraction.parse::<u128>().unwrap_or(0).saturating_mul(scale).div_ceil(10_u128.saturating_pow(digits));
        whole.saturating_add(fraction)
    }

    /// Returns a size in whole bytes, and at most `u64::MAX`.
    pub fn bytes(&self) -> u64 {
        u64::try_from(self.millis() / 1000).unwrap_or(u64::MAX)
    }
}

impl Duration {
    /// Creates a duration from seconds. The maximum is 99,999 hours.
    ///
    /// ```
    /// # use rqchart_core::settings::Duration;
    /// assert_eq!(Duration::seconds(90).to_string(), "90s");
    /// assert_eq!(Duration::seconds(2_592_000).as_millis(), 2_592_000_000);
    /// ```
    pub fn seconds(seconds: u32) -> Self {
        // The form allows six digits for seconds and five for hours, because Go's durations end at 2,562,047 hours.
        let text = match seconds {
            0..1_000_000 => format!("{seconds}s"),
            _ => format!("{}h{}s", (seconds / 3600).min(99_999), seconds % 3600),
        };
        Self::new(text).expect("whole hours and seconds are a duration")
    }

    /// Returns the duration in milliseconds.
    ///
    /// ```
    /// # use rqchart_core::settings::Duration;
    /// assert_eq!(Duration::new("1m30s").unwrap().as_millis(), 90_000);
    /// assert_eq!(Duration::new("0.5s").unwrap().as_millis(), 500);
    /// ```
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "at most five groups of 99999 h")]
    pub fn as_millis(&self) -> u64 {
        parse_millis(self.as_str()).expect("Go accepts each duration of a setting") as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quantities_compare_across_units() {
        let millis = |text: &str| Quantity::new(text).unwrap().millis();
        assert_eq!(millis("1.5Ki"), 1_536_000);
        assert_eq!(millis("1e3"), millis("1k"));
        assert_eq!(["0.5", ".5", "0500.m"].map(millis), [500; 3]);
        assert_eq!(millis("0.1234"), 124);
        assert!(millis("1Ei") > millis("999Pi"));
    }
}
