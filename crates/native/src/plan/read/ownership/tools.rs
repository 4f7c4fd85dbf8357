//! The rules for objects that Helm, Argo CD or Flux manages. An application can have another tool than its database.

use rqchart_core::internal::plan::GitOps;

use super::{OWNER, Ownership, Standing, is_same};
use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::owners::{gitops, has_helm_mark};
use crate::releases::roles::{ObjectRole, Roles};

impl Ownership {
    /// Lets the release take the desired objects of its application from another tool.
    #[must_use]
    pub fn with_take_over(self) -> Self {
        Self { takes_over: true, ..self }
    }

    /// Returns whether an object has the marks of Helm, Argo CD or Flux, and its manifests lack them. Some charts render such marks.
    pub fn has_tool(&self, object: &Manifest) -> bool {
        let manifests = || self.expected().filter(|it| is_same(it, object));
        let controller = gitops(object);
        has_helm_mark(object) && !manifests().any(has_helm_mark)
            || controller.is_some() && manifests().all(|it| gitops(it) != controller)
    }

    /// Returns whether the release takes an object of its application from another tool.
    pub fn takes(&self, object: &Manifest) -> bool {
        self.takes_over
            && self.has_tool(object)
            && self.desired.iter().any(|it| is_same(it, object))
            && !self.is_built_in(object)
    }

    /// Returns whether an object belongs to a tool that doesn't manage the database.
    pub fn belongs_to_tool(&self, object: &Manifest) -> bool {
        self.has_tool(object)
            && !self.takes(object)
            && !self.is_built_in(object)
            && self.database_objects().all(|own| tool(own) != tool(object))
    }

    /// Returns whether an object has marks or fields of rqchart, and no mark names another release.
    pub fn may_have_traces(&self, object: &Manifest) -> bool {
        match (object.annotation(OWNER), object.application_of()) {
            (Some(_), _) => self.has_mark(object),
            (None, Some(release)) => release == self.release,
            (None, None) => object.managed_fields().any(|entry| entry["manager"] == "rqchart"),
        }
    }

    pub(super) fn judge_by_tool(&self, object: &Manifest) -> Option<Standing> {
        if self.takes(object) {
            return Some(Standing::Own);
        }
        self.belongs_to_tool(object).then(|| Standing::Foreign(format!("it belongs to {}", tool_title(object))))
    }

    /// The Job that binds the PVC for backups is a part of the database, too, although `apply` never creates it.
    fn is_built_in(&self, object: &Manifest) -> bool {
        let built_in = self.built_in.get_or_init(|| {
            Roles::read(&self.desired).filter(ObjectRole::is_built_in).into_iter().map(Manifest::reference).collect()
        });
        object.is_binder() || built_in.iter().any(|it| object.is_named_by(it))
    }
}

/// Returns the controller and the Helm release whose marks an object has.
pub fn tool(object: &Manifest) -> (Option<GitOps>, Option<&str>) {
    (gitops(object), object.annotation("meta.helm.sh/release-name"))
}

/// Names the owner of an object that has the marks of a tool: "the Helm release shop".
pub fn tool_title(object: &Manifest) -> String {
    match tool(object) {
        (Some(GitOps::Flux { kind, name, .. }), _) => format!("the {kind} {name} of Flux"),
        (Some(GitOps::ArgoCd(Some(name))), _) => format!("the Application {name} of Argo CD"),
        (None, Some(release)) => format!("the Helm release {release}"),
        _ => "Argo CD".to_owned(),
    }
}
