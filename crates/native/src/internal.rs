//! Items that only the other crates of this workspace use. They can change in any release.
//!
//! A module with the name of one of the crate's modules has all its items, also the public ones.

pub use crate::application::APPLICATION_FOLDER;
pub use crate::connect::other_address::OtherAddress;
pub use crate::diff::lines::{Change as LineChange, changes as changed_lines};
pub use crate::encoding::{InvalidText, decode, decode_lossy, without_mark};
pub use crate::findings::mark_free_text;
#[cfg(feature = "load")]
pub use crate::load::{files, helmignore::HelmIgnore, load_checked, named::resolve as resolve_path};
pub use crate::objects::image::Image;
#[cfg(feature = "package")]
pub use crate::privacy::{Concealed, conceal, secret_paths};
pub use crate::releases::pruning::pruning_notes;
pub use crate::render::check::finished::reported_rules;
pub use crate::render::check::policies::has_port;
pub use crate::render::check::selectors::selected_databases;
pub use crate::render::{CHART_FILE, TemplateJob, bundle, check, context};
pub use crate::uploads::job_with_same_names;
pub use crate::uploads::objects::{BucketObject, Uploader, restored_object, upload_config_maps, uploaders};
pub use crate::values::comments::{KeyComments, key_comments};
pub use crate::values::secrets::{Search as SecretSearch, mask_secrets};
pub use rqchart_yaml::writer::{document as yaml_document, string as yaml_string};

pub mod ownership {
    pub use crate::plan::ownership::{OWNER, Ownership, REVISION_OF, Standing, is_same, tool, tool_title};
}

pub mod parts {
    pub use crate::objects::hook::Hook;
    pub use crate::objects::references::{reads_key, used_objects};
    pub use crate::objects::uses;
    pub use crate::plan::application::ApplicationChange;
    pub use crate::plan::application::passwords::{PasswordChange, secret_texts};
    pub use crate::releases::database_workloads::{database_workload, is_backup_job};
    pub use crate::releases::parts::{Parts, has_application_workload, take_hooks, take_old_hooks};
    pub use crate::releases::roles::{ObjectRole, Roles, has_hook_annotation, is_workload};
    pub use crate::render::check::hooks::{helm_findings, kubectl_warning};
}

pub mod views {
    pub use crate::objects::views::*;
}

#[cfg(feature = "package")]
pub mod link {
    pub use crate::link::*;
}

/// Exports private modules. After the `;` come public ones, with the items of their own `internal`.
macro_rules! modules {
    ($($private:ident),*; $($public:ident),*) => {
        $(pub mod $private { pub use crate::$private::*; })*
        $(pub mod $public { pub use crate::$public::{internal::*, *}; })*
    };
}

modules! {
    chart, connect, diff, export, functions, generated_secrets, import, input, objects, requirements, uploads, users;
    plan, values
}
