//! Decides which rows return, and in which order. It knows only how the rows refer to each other.

use petgraph::Direction;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use petgraph::visit::{EdgeRef as _, NodeFiltered};

use super::diff::RowId;

/// The work that could be done. An edge leads from a parent to a child that needs it.
pub(super) type Candidates = DiGraph<Candidate, Link>;

#[derive(Debug, Clone, Copy)]
pub(super) struct Candidate {
    /// The position of its table in the backup's schema.
    pub(super) table: usize,
    pub(super) row: RowId,
    pub(super) work: Work,
    /// Whether the user has asked for it.
    pub(super) is_selected: bool,
    pub(super) hold: Option<Hold>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Work {
    Insert,
    /// An interrupted run has inserted the row, so only its children are left.
    Done,
    /// The columns that the user has named get their old values.
    Reset,
    /// The columns of the foreign key at this position get their old values.
    Relink(usize),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Link {
    /// The foreign key has deleted or unlinked the child with its parent.
    Follows,
    /// The child only refers to its parent.
    Refers,
}

/// Why a candidate is left out. The numbers are positions of tables.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Hold {
    /// A row with another parent has its key.
    KeyTaken,
    /// The row with its key may be a newer one.
    MayBeNewer,
    ChangedParent(usize),
    MissingParent(usize),
    /// Even the backup lacks its parent.
    Orphan(usize),
    /// Its parent returns, but no foreign key has deleted it.
    NotSelected,
}

/// A row to insert.
#[derive(Debug, Clone, Copy)]
pub(super) struct Insertion {
    pub(super) table: usize,
    pub(super) row: RowId,
    /// Whether other rows return because this one does.
    pub(super) has_followers: bool,
    /// Whether a transaction may end after it. Rows that refer to each other in a circle need one transaction.
    pub(super) may_commit: bool,
}

#[derive(Debug, Default)]
pub(super) struct Choice {
    /// Parents come first.
    pub(super) insertions: Vec<Insertion>,
    /// By table and row.
    pub(super) updates: Vec<Candidate>,
    pub(super) left_out: Vec<(Candidate, Hold)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Unwanted,
    Returns,
    Held(Hold),
}

pub(super) fn choose(candidates: &Candidates) -> Choice {
    let mut fates = find_wanted(candidates);
    hold_back(candidates, &mut fates);
    let mut choice = Choice { insertions: order_insertions(candidates, &fates), ..Choice::default() };
    for node in candidates.node_indices() {
        let candidate = candidates[node];
        let mut parents = candidates.neighbors_directed(node, Direction::Incoming);
        match (fates[node.index()], candidate.work) {
            (Fate::Returns, Work::Reset | Work::Relink(_)) => choice.updates.push(candidate),
            (Fate::Held(hold), _) => choice.left_out.push((candidate, hold)),
            (Fate::Unwanted, Work::Insert) if parents.any(|parent| fates[parent.index()] == Fate::Returns) => {
                choice.left_out.push((candidate, Hold::NotSelected));
            }
            _ => {}
        }
    }
    choice.updates.sort_by_key(|update| (update.table, update.row));
    choice
}

/// The selected candidates are wanted, and all that follow them.
fn find_wanted(candidates: &Candidates) -> Vec<Fate> {
    let mut fates = vec![Fate::Unwanted; candidates.node_count()];
    let mut pending: Vec<_> = candidates.node_indices().filter(|node| candidates[*node].is_selected).collect();
    while let Some(node) = pending.pop() {
        if fates[node.index()] == Fate::Unwanted {
            fates[node.index()] = candidates[node].hold.map_or(Fate::Returns, Fate::Held);
            pending.extend(followers(candidates, node));
        }
    }
    fates
}

fn followers(candidates: &Candidates, parent: NodeIndex) -> impl Iterator<Item = NodeIndex> {
    candidates.edges(parent).filter(|edge| *edge.weight() == Link::Follows).map(|edge| edge.target())
}

/// A child returns only if all its parents do.
fn hold_back(candidates: &Candidates, fates: &mut [Fate]) {
    let mut pending: Vec<_> = candidates.node_indices().filter(|node| fates[node.index()] != Fate::Returns).collect();
    while let Some(parent) = pending.pop() {
        let Candidate { table, work, .. } = candidates[parent];
        let hold = if work == Work::Reset { Hold::ChangedParent(table) } else { Hold::MissingParent(table) };
        for child in candidates.neighbors(parent) {
            if fates[child.index()] == Fate::Returns {
                fates[child.index()] = Fate::Held(hold);
                pending.push(child);
            }
        }
    }
}

/// Sorts the rows by their number of ancestors. The rows of a table stay together where they can, because they share statements.
fn order_insertions(candidates: &Candidates, fates: &[Fate]) -> Vec<Insertion> {
    let returns = |node: NodeIndex| fates[node.index()] == Fate::Returns;
    let is_inserted = |node: NodeIndex| returns(node) && candidates[node].work == Work::Insert;
    // Each group is one row, or a circle. Children come before their parents.
    let mut groups = kosaraju_scc(&NodeFiltered::from_fn(candidates, is_inserted));
    let mut depths = vec![0_u32; candidates.node_count()];
    for group in groups.iter_mut().rev() {
        let parents = group.iter().flat_map(|node| candidates.neighbors_directed(*node, Direction::Incoming));
        let depth = parents.map(|parent| depths[parent.index()]).max().unwrap_or(0) + 1;
        for node in &*group {
            depths[node.index()] = depth;
        }
        group.sort();
    }
    groups.sort_by_key(|group| (depths[group[0].index()], candidates[group[0]].table, candidates[group[0]].row));
    let mut insertions = Vec::new();
    for group in groups {
        insertions.extend(group.iter().map(|node| Insertion {
            table: candidates[*node].table,
            row: candidates[*node].row,
            has_followers: followers(candidates, *node).any(returns),
            may_commit: Some(node) == group.last(),
        }));
    }
    insertions
}
