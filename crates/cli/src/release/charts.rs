//! Chooses the chart of a release. Each chart is loaded and prepared once, however many releases have it.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, OnceLock, PoisonError};

use rqchart::internal::chart::{ChartReference, NamedChart, OciReference};
use rqchart::internal::resolve_path;
use rqchart::{Chart, Finding, Renderer};

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::boundary;
use crate::input::chart::{self, LoadError};
use crate::render::watchdog;
use crate::report;

/// A chart that is ready to render.
#[derive(Clone)]
pub(crate) struct LoadedChart {
    pub(crate) renderer: Renderer,
    /// Where it is from, with the digest if it was pulled. `None` for the built-in chart, and for that of a revision.
    pub(crate) source: Option<ChartReference>,
}

impl LoadedChart {
    pub(crate) fn built_in() -> Self {
        static RENDERER: LazyLock<Renderer> = LazyLock::new(Renderer::built_in);
        Self { renderer: RENDERER.clone(), source: None }
    }

    pub(crate) fn prepare(chart: Chart, source: Option<ChartReference>) -> Result<Self, Failure> {
        Ok(Self { renderer: watchdog::renderer(chart)?, source })
    }
}

/// A chart that is loaded by the first thread that needs it.
type Slot = Arc<OnceLock<Result<LoadedChart, LoadError>>>;

/// Returns the path to read in place of an absolute one.
pub(crate) type Redirect = Arc<dyn Fn(&Path) -> Result<PathBuf, LoadError> + Send + Sync>;

/// The charts of a run. Its clones share them.
#[derive(Clone, Default)]
pub(crate) struct Charts {
    loaded: Arc<Mutex<BTreeMap<ChartReference, Slot>>>,
    /// The charts about which a note has said that the flag overrides them.
    overridden: Arc<Mutex<BTreeSet<ChartReference>>>,
    /// The answer of the registry about each pin that was checked.
    checked: Arc<Mutex<BTreeMap<OciReference, Result<(), Failure>>>>,
    /// The pins that values have named.
    pins: Arc<Mutex<BTreeSet<OciReference>>>,
    /// Set for the old side of a review.
    pub(crate) redirect: Option<Redirect>,
}

impl Charts {
    /// Returns a clone whose [`pins`](Self::pins) are those of one release.
    pub(crate) fn for_one_release(&self) -> Self {
        Self { pins: Arc::default(), ..self.clone() }
    }

    /// Returns the addresses with a digest that values have named.
    pub(crate) fn pins(&self) -> BTreeSet<OciReference> {
        self.pins.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Fails unless the registry has a pinned chart at its address. The cache may have it from another one.
    pub(crate) fn check_pin(&self, pin: &OciReference, args: &ChartArgs) -> Result<(), Failure> {
        let mut checked = self.checked.lock().unwrap_or_else(PoisonError::into_inner);
        checked.entry(pin.clone()).or_insert_with(|| Ok(chart::check_pin(pin, args)?)).clone()
    }

    /// Whether `--chart` has overridden the key `chart` of some values.
    pub(crate) fn has_overridden(&self) -> bool {
        !self.overridden.lock().unwrap_or_else(PoisonError::into_inner).is_empty()
    }

    /// Returns the chart of `--chart`, or the built-in one.
    pub(crate) fn flagged(&self, args: &ChartArgs) -> Result<LoadedChart, Failure> {
        let Some(path) = &args.path else { return Ok(LoadedChart::built_in()) };
        Ok(self.load(&chart::parse(path)?, args)?)
    }

    /// Returns the chart that values name, unless `--chart` overrides it. A path is relative to `file`.
    ///
    /// The inner error is a mistake in the values.
    pub(crate) fn named(
        &self,
        named: &NamedChart,
        file: &Path,
        args: &ChartArgs,
    ) -> Result<Result<LoadedChart, Box<Finding>>, Failure> {
        if args.path.is_some() {
            if self.overridden.lock().unwrap_or_else(PoisonError::into_inner).insert(named.reference.clone()) {
                report::note(&format!("the chart on the command line overrides {} from {named}", named.reference));
            }
            return self.flagged(args).map(Ok);
        }
        match self.locate(&named.reference, file, args).and_then(|reference| self.load(&reference, args)) {
            Ok(chart) => {
                if let ChartReference::Registry(address) = &named.reference
                    && address.digest().is_some()
                {
                    self.pins.lock().unwrap_or_else(PoisonError::into_inner).insert(address.clone());
                }
                Ok(Ok(chart))
            }
            Err(LoadError::Mistake(text)) => {
                let (message, hint) =
                    text.split_once('\n').map_or((&*text, None), |(message, hint)| (message, Some(hint)));
                Ok(Err(NamedChart::mistake(message, hint).into()))
            }
            Err(LoadError::Failure(failure)) => Err(Failure::new(format!("{named}: {failure}"))),
        }
    }

    /// Adds a chart that was read already. A pipe can't be read twice.
    pub(crate) fn add(&self, path: &Path, chart: Chart) {
        let reference = ChartReference::Path(path.to_owned());
        self.slot(&reference)
            .get_or_init(|| LoadedChart::prepare(chart, Some(reference.clone())).map_err(LoadError::Failure));
    }

    /// Returns the reference that is the same for all files that name a chart, if these files may name it.
    fn locate(&self, reference: &ChartReference, file: &Path, args: &ChartArgs) -> Result<ChartReference, LoadError> {
        if let ChartReference::Registry(address) = reference {
            boundary::check_registry(address, args.is_plugin).map_err(LoadError::Mistake)?;
        }
        let ChartReference::Path(written) = reference else { return Ok(reference.clone()) };
        let mut path = resolve_path(written, file);
        if let Some(redirect) = &self.redirect {
            path = redirect(&path)?;
        }
        boundary::check_chart(&path).map_err(LoadError::Mistake)?;
        // Messages show the path.
        let short = env::current_dir().ok().and_then(|folder| path.strip_prefix(folder).ok().map(Path::to_owned));
        let path = short.filter(|short| short.components().next().is_some()).unwrap_or(path);
        if path.symlink_metadata().is_err() {
            let path = path.display();
            return Err(LoadError::Mistake(format!(
                "there is no folder or archive {path}\nwrite a path that is relative to the file with this line, or oci://HOST/PATH:VERSION"
            )));
        }
        Ok(ChartReference::Path(path))
    }

    fn load(&self, reference: &ChartReference, args: &ChartArgs) -> Result<LoadedChart, LoadError> {
        let load = || {
            let (chart, source) = chart::read(reference, args)?;
            LoadedChart::prepare(chart, Some(source)).map_err(LoadError::Failure)
        };
        self.slot(reference).get_or_init(load).clone()
    }

    fn slot(&self, reference: &ChartReference) -> Slot {
        let mut loaded = self.loaded.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(loaded.entry(reference.clone()).or_default())
    }
}
