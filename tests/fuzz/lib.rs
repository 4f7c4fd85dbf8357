//! Fuzz targets: functions that take any input, and panic if rqchart panics or contradicts itself.
//!
//! `cargo xtask fuzz` runs them for a long time, guided by coverage. The test below runs each on some changes of its seeds.

mod documents;
mod seeds;
mod values;

/// A function to fuzz, and inputs to begin with.
pub struct FuzzTarget {
    /// Its name for `cargo xtask fuzz`.
    pub name: &'static str,
    /// Returns valid inputs.
    pub seeds: fn() -> Vec<String>,
    check: fn(&[u8], [&str; 4]),
}

/// All targets.
pub const TARGETS: &[FuzzTarget] = &[
    FuzzTarget { name: "yaml", seeds: seeds::yaml, check: values::yaml },
    FuzzTarget { name: "set", seeds: seeds::flags, check: values::set },
    FuzzTarget { name: "edit", seeds: seeds::edits, check: values::edit },
    FuzzTarget { name: "texts", seeds: seeds::texts, check: values::texts },
    FuzzTarget { name: "render", seeds: seeds::values, check: values::render },
    FuzzTarget { name: "import", seeds: seeds::helm_values, check: values::import },
    FuzzTarget { name: "manifests", seeds: seeds::manifests, check: documents::manifests },
    FuzzTarget { name: "function", seeds: seeds::functions, check: documents::function },
    FuzzTarget { name: "link", seeds: seeds::links, check: documents::link },
    FuzzTarget { name: "package", seeds: seeds::packages, check: documents::package },
    FuzzTarget { name: "scenario", seeds: seeds::scenarios, check: documents::scenario },
];

impl FuzzTarget {
    /// Checks one input. The target gets it as bytes, and as up to four texts between NULs.
    pub fn run(&self, bytes: &[u8]) {
        let text = String::from_utf8_lossy(bytes);
        let mut parts = text.splitn(4, '\0');
        (self.check)(bytes, std::array::from_fn(|_| parts.next().unwrap_or_default()));
    }
}

#[cfg(test)]
#[path = "../support/sample.rs"]
#[expect(unreachable_pub, dead_code, reason = "the file also belongs to a library")]
mod sample;

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::sample::{Index, select};

    use super::TARGETS;
    use super::sample::sample_size;

    #[test]
    fn each_target_passes_its_seeds_and_changes_of_them() {
        for target in TARGETS {
            let seeds = (target.seeds)();
            for seed in &seeds {
                target.run(seed.as_bytes());
            }
            let byte = prop_oneof![select(&b" \n\r\t-:,.=[]{}&*!|>#'\"\\09"[..]), any::<u8>()];
            let change = (any::<Index>(), 0..4_usize, prop::collection::vec(byte, 0..3));
            let config = ProptestConfig::with_cases(sample_size(ProptestConfig::default().cases));
            proptest!(config, |(seed in select(seeds), changes in prop::collection::vec(change, 1..4))| {
                let mut bytes = seed.into_bytes();
                for (start, length, new) in changes {
                    let start = start.index(bytes.len() + 1);
                    bytes.splice(start..bytes.len().min(start + length), new);
                }
                target.run(&bytes);
            });
        }
    }
}
