//! Decides whether a node compresses its backup. That helps only if the link is slower than the node's CPU.

use std::time::Duration;

/// rqlited compresses about 60 MB/s with one core. A link counts as slow below a third of that.
const SLOW_BYTES_PER_SECOND: u128 = 20_000_000;
const ONE_CORE_MILLIS: u64 = 1000;
/// From this round trip on, a TCP window of 3 MB carries no more than one core compresses.
const FAR: Duration = Duration::from_millis(50);
const MIN_SAMPLE_TIME: Duration = Duration::from_millis(400);
/// A shorter sample would only measure the slow start of TCP.
const SAMPLE_ROUND_TRIPS: u32 = 20;
/// A download that ends within this time isn't worth a second start.
const MIN_REMAINING_SECONDS: u128 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Encoding {
    Plain,
    Gzip,
}

/// The way from a node to this machine.
#[derive(Clone, Copy)]
pub(crate) struct Link {
    round_trip: Duration,
    /// How much of one core the node may use.
    cpu_millis: u64,
}

impl Link {
    pub(super) fn new(round_trip: Duration, cpu_limit_millis: Option<u64>) -> Self {
        Self { round_trip, cpu_millis: cpu_limit_millis.unwrap_or(ONE_CORE_MILLIS).min(ONE_CORE_MILLIS) }
    }

    /// Returns the encoding to begin with. The start of a plain download shows whether gzip would help.
    pub(crate) fn first_encoding(self) -> Encoding {
        if self.round_trip >= FAR && self.cpu_millis == ONE_CORE_MILLIS { Encoding::Gzip } else { Encoding::Plain }
    }

    pub(super) fn sample_time(self) -> Duration {
        MIN_SAMPLE_TIME.max(SAMPLE_ROUND_TRIPS * self.round_trip)
    }

    /// `sample` is the part of `total` bytes that has arrived in the [sample's time](Self::sample_time).
    pub(super) fn gzip_helps(self, sample: u64, total: u64) -> bool {
        let rate = u128::from(sample) * 1000 / self.sample_time().as_millis();
        let slow_rate = SLOW_BYTES_PER_SECOND * u128::from(self.cpu_millis) / u128::from(ONE_CORE_MILLIS);
        rate < slow_rate && u128::from(total.saturating_sub(sample)) > rate * MIN_REMAINING_SECONDS
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gzip_needs_a_slow_link_and_enough_cpu() {
        for case @ (millis, megabytes_per_second, megabytes, cpu_limit, expected) in [
            (100, 5, 55, None, "at once"),
            (100, 5, 55, Some(500), "later"),
            (100, 5, 55, Some(100), "never"),
            (5, 5, 55, None, "later"),
            (5, 5, 10, None, "never"),
            (1, 30, 1000, Some(4000), "never"),
        ] {
            let link = Link::new(Duration::from_millis(millis), cpu_limit);
            let sample = u64::try_from(megabytes_per_second * link.sample_time().as_micros()).unwrap();
            let start = match link.first_encoding() {
                Encoding::Gzip => "at once",
                Encoding::Plain if link.gzip_helps(sample, megabytes * 1_000_000) => "later",
                Encoding::Plain => "never",
            };
            assert_eq!(start, expected, "{case:?}");
        }
    }
}
