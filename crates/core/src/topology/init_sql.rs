//! The volume with the SQL for the first start. SQL that is written in the values goes into the ConfigMap of the scripts instead.

use serde_json::json;

use super::Mount;
use crate::settings::Values;

/// The volume is optional, because only a new cluster needs it: the object may be deleted later.
pub(super) fn mount(values: &Values) -> Option<Mount> {
    let settings = &values.init_sql;
    let items = json!([{ "key": settings.key, "path": "init.sql" }]);
    let source = match (&settings.config_map_name, &settings.secret_name) {
        (Some(name), _) => json!({ "configMap": { "name": name, "items": items, "optional": true } }),
        (None, Some(name)) => json!({ "secret": { "secretName": name, "items": items, "optional": true } }),
        (None, None) => return None,
    };
    Some(Mount::for_rqlited("init-sql", "/etc/rqlite-init", source))
}
