//! The charts of a run. Each is loaded and prepared once, however many releases have it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use rqchart::{Chart, Renderer};

use crate::failure::Failure;
use crate::input::chart;
use crate::render::watchdog;

/// A chart that is loaded by the first thread that needs it.
type Slot = Arc<OnceLock<Result<Renderer, Failure>>>;

/// Its clones share their charts.
#[derive(Clone, Default)]
pub(crate) struct Charts {
    loaded: Arc<Mutex<BTreeMap<Option<PathBuf>, Slot>>>,
}

impl Charts {
    /// Returns the chart of `--chart`, or the built-in one.
    pub(crate) fn get(&self, flag: Option<&Path>) -> Result<Renderer, Failure> {
        self.slot(flag).get_or_init(|| Ok(watchdog::renderer(chart::load(flag)?)?)).clone()
    }

    /// Adds a chart that was read already. A pipe can't be read twice.
    pub(crate) fn add(&self, path: &Path, chart: Chart) {
        self.slot(Some(path)).get_or_init(|| Ok(watchdog::renderer(chart)?));
    }

    fn slot(&self, path: Option<&Path>) -> Slot {
        let mut loaded = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(loaded.entry(path.map(Path::to_owned)).or_default())
    }
}
