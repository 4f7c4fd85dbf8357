//! Says what to do about a Helm release that could delete objects which rqchart has taken over.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::quoted;

use crate::connect::commands::Commands;
use crate::connect::kubernetes::{reference, runs_rqlite};
use crate::observe::helm_records::LeftRecord;

impl LeftRecord {
    fn has_database(&self) -> bool {
        self.taken.iter().any(runs_rqlite)
    }

    /// Says what the record can do.
    pub(crate) fn risk(&self) -> String {
        let (name, part) = (&self.release.name, if self.has_database() { "database" } else { "application" });
        format!("Helm keeps its record of the release {name}, so helm uninstall {name} would delete the {part}")
    }

    /// Returns the command that deletes the record, or what comes first while Helm still uses it.
    pub(crate) fn advice(&self, commands: &Commands) -> String {
        let kubectl = |arguments: &str| commands.kubectl_in(Some(&self.release.namespace), arguments);
        if self.managed.is_empty() {
            return kubectl(&format!("delete secret -l {}", quoted(&format!("owner=helm,name={}", self.release.name))));
        }
        let managed = self.managed.iter().map(reference).collect::<Vec<_>>().join(", ");
        let next = if self.has_database() {
            // An upgrade deletes what its chart no longer has, unless the live object has this annotation.
            let name = |it: &Manifest| quoted(&format!("{}/{}", it.group_kind().resource(), it.name));
            let names: Vec<_> = Parts::read(&self.taken).database.into_iter().map(name).collect();
            let annotate = kubectl(&format!("annotate {} helm.sh/resource-policy=keep", names.join(" ")));
            format!("Before you run helm upgrade without the database, keep it from being deleted: {annotate}")
        } else {
            format!("When these are deleted or taken over, this says what to do: {}", commands.status())
        };
        format!("Keep the record, because Helm still manages {managed}. {next}")
    }
}
