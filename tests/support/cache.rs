//! Keeps results that several tests need, so that each is computed once.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock};

use serde_json::Value;

/// The results of one function, by the values that it got. Make it a `static`.
pub struct Cache<T>(Mutex<BTreeMap<String, Arc<OnceLock<T>>>>);

impl<T: Clone> Cache<T> {
    #[expect(clippy::new_without_default, reason = "a static needs a const function")]
    pub const fn new() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }

    /// Returns the result for some values. If another thread is computing it, this one waits.
    pub fn get(&self, values: &Value, compute: impl FnOnce() -> T) -> T {
        let result = Arc::clone(self.0.lock().unwrap().entry(values.to_string()).or_default());
        result.get_or_init(compute).clone()
    }
}
