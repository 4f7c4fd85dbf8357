//! Finds a change after which a cluster overwrites the backup of another one.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::plan::Hazard;

use crate::objects::Identity;
use crate::plan::read::Sides;
use crate::uploads::{self, AutomaticUpload, Destination};

/// Returns a hazard for each object that sends a cluster's uploads to a destination that another cluster has, before or after.
pub(super) fn find<'a>(sides: &'a Sides<'_>) -> HashMap<Identity<'a>, Hazard> {
    let [old, new] = sides.objects().map(uploads::automatic);
    let mut owners: HashMap<_, HashSet<_>> = HashMap::new();
    for (place, set) in old.iter().chain(&new).filter_map(|upload| Some((destination(upload)?, upload.set))) {
        owners.entry(place).or_default().insert(set);
    }
    let before: HashMap<_, _> = old.iter().map(|upload| (upload.set, destination(upload))).collect();
    let staying: HashSet<_> = new.iter().map(|upload| upload.set).collect();
    let replaces_unknown = old.iter().any(|upload| upload.config.is_none() && !staying.contains(&upload.set));
    let mut hazards = HashMap::new();
    for upload in &new {
        let Some((config, Some(place))) = &upload.config else { continue };
        match before.get(&upload.set) {
            Some(known) if *known == Some(place) => None,
            _ if owners[place].len() > 1 => hazards.insert(config.identity(None), Hazard::SharedBackup),
            None if replaces_unknown => hazards.insert(config.identity(None), Hazard::UnknownBackup),
            _ => None,
        };
    }
    hazards
}

fn destination<'u>(upload: &'u AutomaticUpload<'_>) -> Option<&'u Destination> {
    upload.config.as_ref()?.1.as_ref()
}
