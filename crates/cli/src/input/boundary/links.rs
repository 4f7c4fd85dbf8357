//! Follows the symbolic links of a path one by one, as the kernel does.

use std::fs;
use std::path::{self, Component, Path, PathBuf};

/// More than any system follows.
const MAX_LINKS: usize = 256;

/// The way to a file. No path here has a link among its folders.
#[derive(Default)]
pub(super) struct Route {
    pub(super) links: Vec<PathBuf>,
    /// It needn't exist.
    pub(super) end: PathBuf,
}

/// Returns `None` for a path that can't be opened: an empty one, or one with a loop.
pub(super) fn follow(path: &Path) -> Option<Route> {
    let mut route = Route::default();
    route.walk(&path::absolute(path).ok()?)?;
    // On Windows, that is another form. Where case doesn't count, it has the spelling of the disk.
    route.end = fs::canonicalize(&route.end).unwrap_or(route.end);
    Some(route)
}

impl Route {
    fn walk(&mut self, path: &Path) -> Option<()> {
        for component in path.components() {
            match component {
                Component::CurDir => {}
                Component::ParentDir => _ = self.end.pop(),
                Component::Normal(name) => self.enter(name.as_ref())?,
                start => self.end.push(start),
            }
        }
        Some(())
    }

    fn enter(&mut self, name: &Path) -> Option<()> {
        let Ok(target) = fs::read_link(self.end.join(name)) else {
            self.end.push(name);
            return Some(());
        };
        self.links.push(fs::canonicalize(&self.end).ok()?.join(name));
        if self.links.len() > MAX_LINKS { None } else { self.walk(&target) }
    }
}
