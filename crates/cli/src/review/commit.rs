//! The files of a git commit, in a temporary folder. Only those that a review asks for are written.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{MAIN_SEPARATOR, Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::{env, fs};

use rqchart::internal::files::normalized;
use rqchart_core::internal::plan::quoted;
use tempfile::TempDir;

use super::git::{self, git, run};
use super::patterns::Selection;
use crate::failure::Failure;
use crate::input::boundary::{self, Contents};
use crate::input::files::relative_path;

/// A checkout of the commit that the work tree is compared with.
pub(crate) struct Checkout {
    temporary: TempDir,
    /// The top folder of the work tree.
    root: PathBuf,
    /// The current folder, below `root`.
    prefix: PathBuf,
    base: git::Base,
    /// The repository, and its submodules.
    trees: Vec<Tree>,
    /// The submodules whose old commit this clone doesn't have.
    missing_submodules: Vec<PathBuf>,
    /// The object id of each file that git tracks, but that a sparse checkout leaves out.
    sparse: BTreeMap<PathBuf, String>,
    progress: Mutex<Progress>,
}

/// All paths here are below the top folder.
struct Tree {
    folder: PathBuf,
    commit: String,
    files: BTreeMap<PathBuf, Blob>,
}

struct Blob {
    id: String,
    is_link: bool,
}

#[derive(Default)]
struct Progress {
    written: BTreeSet<PathBuf>,
    /// The files that both sides lack, because they are outside of the sparse checkout and haven't changed.
    skipped: BTreeSet<PathBuf>,
}

/// What the commit has in place of a file or folder of the work tree.
pub(super) enum OldVersion {
    /// Its path in the checkout.
    At(PathBuf),
    /// The commit doesn't have it, but git sees it as renamed from this path in the checkout.
    Renamed(PathBuf),
    /// Git tracks it, and the commit doesn't have it.
    Absent,
    /// Git doesn't track it.
    Untracked,
}

impl Checkout {
    /// Lists the files of a commit of the repository that contains the current folder. The repository stays as it is.
    ///
    /// From now on, no path in the values can leave its side.
    pub(crate) fn new(commit: &str) -> Result<Self, Failure> {
        let current = Path::new(".");
        let root = PathBuf::from(run(git(current).args(["rev-parse", "--show-toplevel"]))?.trim_end());
        let prefix = PathBuf::from(run(git(current).args(["rev-parse", "--show-prefix"]))?.trim_end());
        let (base, sparse) = (git::base(&root, commit)?, outside_of_sparse_checkout(&root)?);
        let temporary = tempfile::tempdir().map_err(|error| Failure::io("write to", &env::temp_dir(), &error))?;
        let (trees, missing_submodules, progress) = Default::default();
        let mut checkout = Self { temporary, root, prefix, base, trees, missing_submodules, sparse, progress };
        checkout.list_files(Path::new(""), &checkout.base.id.clone())?;
        let folder = checkout.folder();
        fs::create_dir_all(&folder).map_err(|error| Failure::io("create", &folder, &error))?;
        boundary::set("the repository", &[(&checkout.root, Contents::WorkTree), (&checkout.top(), Contents::Commit)]);
        Ok(checkout)
    }

    fn list_files(&mut self, folder: &Path, commit: &str) -> Result<(), Failure> {
        let mut files = BTreeMap::new();
        for entry in run(git(&self.root.join(folder)).args(["ls-tree", "-r", "-z", commit]))?.split('\0') {
            let Some((about, path)) = entry.split_once('\t') else { continue };
            let (id, path) = (about.rsplit(' ').next().unwrap_or_default(), folder.join(path));
            if !about.starts_with("160000") {
                files.insert(path, Blob { id: id.to_owned(), is_link: about.starts_with("120000") });
            } else if !self.root.join(&path).join(".git").exists() || self.list_files(&path, id).is_err() {
                self.missing_submodules.push(path);
            }
        }
        self.trees.push(Tree { folder: folder.to_owned(), commit: commit.to_owned(), files });
        Ok(())
    }

    /// Writes the files and folders that a path or pattern of the work tree matches in the commit.
    pub(super) fn write(&self, pattern: &Path) -> Result<(), Failure> {
        self.below_root(pattern).map_or(Ok(()), |pattern| self.write_below_root(&pattern))
    }

    fn write_below_root(&self, pattern: &Path) -> Result<(), Failure> {
        let selection = Selection::new(pattern);
        for (path, id) in self.sparse.iter().filter(|(path, _)| selection.contains(path)) {
            if !self.trees.iter().any(|tree| tree.files.get(path).is_some_and(|old| old.id == *id)) {
                let folder = quoted(&path.parent().unwrap_or(path).to_string_lossy());
                return Err(Failure::new(format!(
                    "{} has changed, but is outside of the sparse checkout: run `git sparse-checkout add {folder}`",
                    path.display()
                )));
            }
            self.progress().skipped.insert(path.clone());
        }
        for tree in &self.trees {
            let is_wanted = |(path, blob): &(&PathBuf, &Blob)| {
                (selection.contains(path) || blob.is_link && selection.leads_through(path))
                    && !self.sparse.contains_key(*path)
                    && self.progress().written.insert((*path).clone())
            };
            let wanted: Vec<_> = tree.files.iter().filter(is_wanted).collect();
            if !wanted.is_empty() {
                self.check_out(tree, wanted.iter().map(|(path, _)| path.as_path()))?;
            }
            for (link, _) in wanted.iter().filter(|(_, blob)| blob.is_link) {
                let target = fs::read_link(self.top().join(link))
                    .ok()
                    .map(|to| self.root.join(link).with_file_name("").join(to));
                target.iter().try_for_each(|target| self.write(target))?;
            }
        }
        Ok(())
    }

    /// `git archive` would leave out the files that are marked `export-ignore`.
    fn check_out<'p>(&self, tree: &Tree, paths: impl Iterator<Item = &'p Path>) -> Result<(), Failure> {
        let [index, list] = ["index", "paths"].map(|name| self.temporary.path().join(name));
        let name = |path: &Path| {
            path.strip_prefix(&tree.folder).unwrap_or(path).to_string_lossy().replace(MAIN_SEPARATOR, "/") + "\0"
        };
        let input = fs::write(&list, paths.map(name).collect::<String>()).and_then(|()| fs::File::open(&list));
        let input = input.map_err(|error| Failure::io("write", &list, &error))?;
        let with_index = || {
            let mut command = git(&self.root.join(&tree.folder));
            command.env("GIT_INDEX_FILE", &index).args(["-c", "core.sparseCheckout=false", "-c", "index.sparse=false"]);
            command
        };
        run(with_index().args(["read-tree", &tree.commit]))?;
        let target = format!("--prefix={}/", self.top().join(&tree.folder).display());
        run(with_index().args(["checkout-index", &target, "-z", "--stdin"]).stdin(input))?;
        fs::remove_file(&index).map_err(|error| Failure::io("remove", &index, &error))
    }

    fn progress(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the files that neither side has, because they are outside of the sparse checkout.
    pub(crate) fn skipped(&self) -> BTreeSet<PathBuf> {
        self.progress().skipped.clone()
    }

    /// Whether the commit has changes that the work tree's branch hasn't merged.
    pub(crate) fn is_ahead(&self) -> bool {
        self.base.is_ahead
    }

    fn top(&self) -> PathBuf {
        self.temporary.path().join("old")
    }

    /// Returns the work tree's counterpart of an absolute path without links. A path outside of the checkout stays as it is.
    pub(super) fn in_work_tree(&self, path: &Path) -> PathBuf {
        let below = fs::canonicalize(self.top()).ok().and_then(|top| path.strip_prefix(top).ok());
        below.map_or_else(|| path.to_owned(), |below| self.root.join(below))
    }

    /// Returns the checkout's counterpart of the current folder.
    pub(super) fn folder(&self) -> PathBuf {
        self.top().join(&self.prefix)
    }

    /// Returns a path or pattern relative to the current folder, in its shortest form. `None` if it leaves the repository.
    pub(super) fn relative(&self, path: &Path) -> Option<PathBuf> {
        Some(relative_path(&self.below_root(path)?, &self.prefix))
    }

    fn below_root(&self, path: &Path) -> Option<PathBuf> {
        let absolute = normalized(&self.root.join(&self.prefix).join(path));
        let below = |path: &Path| Some(path.strip_prefix(&self.root).ok()?.to_owned());
        below(&absolute).or_else(|| below(&fs::canonicalize(path).ok()?))
    }

    /// Returns an error if a path of the work tree lies in a submodule whose old files are unknown.
    pub(super) fn check_submodules(&self, path: &Path) -> Result<(), Failure> {
        let path = self.below_root(path).unwrap_or_default();
        let Some(submodule) = self.missing_submodules.iter().find(|it| path.starts_with(it)) else { return Ok(()) };
        Err(Failure::new(format!(
            "this clone lacks the old commit of the submodule {}: check out the submodule with its whole history",
            submodule.display()
        )))
    }

    /// Finds the old version of a file or a chart's folder, also if it was renamed since.
    pub(super) fn old_version(&self, path: &Path) -> Result<OldVersion, Failure> {
        self.check_submodules(path)?;
        let Some(path) = self.below_root(path) else { return Ok(OldVersion::Untracked) };
        self.write_below_root(&path)?;
        if self.top().join(&path).exists() {
            return Ok(OldVersion::At(self.top().join(&path)));
        }
        if run(git(&self.root).args(["ls-files", "--recurse-submodules", "--"]).arg(&path))?.is_empty() {
            return Ok(OldVersion::Untracked);
        }
        let renames = renames(&self.root, &self.base.id)?;
        let renamed_chart = || renames.get(&path.join("Chart.yaml"))?.parent();
        let Some(old) = renames.get(&path).map(PathBuf::as_path).or_else(renamed_chart) else {
            return Ok(OldVersion::Absent);
        };
        self.write_below_root(old)?;
        Ok(OldVersion::Renamed(self.top().join(old)))
    }
}

/// Returns the old path of each file that git sees as renamed, by its new path.
fn renames(root: &Path, commit: &str) -> Result<BTreeMap<PathBuf, PathBuf>, Failure> {
    // The index is enough, and needs no filter.
    let arguments = ["diff", "--cached", "-z", "--name-status", "--find-renames", "--diff-filter=R", commit, "--"];
    let list = run(git(root).args(arguments))?;
    let fields: Vec<_> = list.split_terminator('\0').collect();
    Ok(fields.as_chunks::<3>().0.iter().map(|rename| (rename[2].into(), rename[1].into())).collect())
}

fn outside_of_sparse_checkout(root: &Path) -> Result<BTreeMap<PathBuf, String>, Failure> {
    let list = run(git(root).args(["ls-files", "-t", "--stage", "-z"]))?;
    let entries = list.split('\0').filter_map(|entry| entry.strip_prefix("S ")?.split_once('\t'));
    let absent = entries.filter(|(_, path)| root.join(path).symlink_metadata().is_err());
    Ok(absent.filter_map(|(about, path)| Some((path.into(), about.split(' ').nth(1)?.to_owned()))).collect())
}
