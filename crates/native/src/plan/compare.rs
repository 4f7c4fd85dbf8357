//! Stage 2: finds the objects and fields that differ.

pub(super) mod amounts;
mod display;
pub(super) mod fields;
pub(super) mod generated;
mod immutable;
pub(super) mod readers;

use std::collections::{HashMap, HashSet};
use std::slice::from_ref;

use rqchart_core::plan::Fate;

use super::read::{Sides, normalize, sets};
use crate::Manifest;
use crate::objects::{Identity, by_identity};
use crate::releases::roles::Roles;
use crate::releases::scope::Scope;
use fields::{Changed, changed_objects};

pub(super) struct Changes<'a> {
    pub(super) sides: &'a Sides<'a>,
    pub(super) objects: Vec<Changed<'a>>,
    pub(super) scope: Scope<'a>,
    /// The old objects that stay although the new ones lack them. They aren't among `objects`.
    pub(super) only_labelled: Vec<&'a Manifest>,
    /// Those of the old and the new objects.
    pub(super) roles: [Roles<'a>; 2],
}

pub(super) fn run<'a>(sides: &'a mut Sides<'_>) -> Changes<'a> {
    reveal_lost_fields(sides);
    let roles = sides.objects().map(Roles::read);
    let mut objects = changed_objects(&roles, sides.version);
    let is_removed = |it: &Changed<'_>, among: &HashSet<Identity<'_>>| {
        it.change.change == Fate::Removed && among.contains(&it.manifest.identity(None))
    };
    objects.retain(|it| !is_removed(it, &sides.protected.unowned));
    let only_labelled =
        objects.extract_if(.., |it| is_removed(it, &sides.protected.only_labelled)).map(|it| it.manifest).collect();
    let scope = if objects.is_empty() { Scope::default() } else { Scope::read(sides.objects()) };
    Changes { sides, objects, scope, only_labelled, roles }
}

/// An update keeps the fields of others. A replaced StatefulSet lacks them, so they are differences, and its pods restart.
fn reveal_lost_fields(sides: &mut Sides<'_>) {
    let live: HashMap<_, _> = sides.cluster.objects.iter().map(|object| (object.identity(None), *object)).collect();
    let (new, mut is_changed) = (by_identity(&sides.new.objects), false);
    for set in sides.old.objects.iter_mut().filter(|it| it.is_kind("StatefulSet")) {
        let live = live.get(&set.identity(None)).copied();
        let Some((live, new)) = live.zip(new.get(&set.identity(None)).copied()) else { continue };
        if changed_objects(&[from_ref(set), from_ref(new)].map(Roles::read), sides.version)
            .iter()
            .any(|it| it.change.change == Fate::Replaced)
        {
            normalize::restore_fields_of_others(set, live);
            is_changed = true;
        }
    }
    if is_changed {
        sides.old.state = sets::read(&sides.old.objects);
    }
}
