//! The valid part of invalid values, so that rules can report their findings beside those of the schema.

use serde_json::Value;

use super::validator::VALUES;
use super::{mistakes, read_if_valid};
use crate::diagnostic::{Finding, is_within, pointer_keys};
use crate::settings::Values;

/// Values without their mistakes.
#[derive(Debug, Clone)]
pub struct PartlyValid {
    /// The values. Settings with a mistake have their defaults.
    pub values: Values,
    /// The JSON pointers of what was removed.
    removed: Vec<String>,
}

/// Removing one mistake can reveal another: a mapping that now lacks a required key.
const MAX_ROUNDS: usize = 4;

impl PartlyValid {
    /// Returns the valid part of values, or `None` if there is none.
    pub fn new(values: &Value) -> Option<Self> {
        let (mut rest, mut removed) = (values.clone(), Vec::new());
        for _ in 0..MAX_ROUNDS {
            if let Some(values) = read_if_valid(&rest) {
                return Some(Self { values, removed });
            }
            let paths: Vec<_> = mistakes::find(VALUES, &rest).iter().map(|it| outside_lists(&it.path)).collect();
            for path in paths {
                remove(&mut rest, &path)?;
                removed.push(path);
            }
        }
        None
    }

    /// Whether a finding about these values also holds for the user's. It may not, if it is about a group that has lost
    /// something.
    pub fn supports(&self, finding: &Finding) -> bool {
        !self.removed.iter().any(|removed| {
            let group = removed.rsplit_once('/').map(|(group, _)| group).filter(|group| !group.is_empty());
            let group = group.unwrap_or(removed);
            is_within(&finding.path, group) || is_within(group, &finding.path)
        })
    }
}

/// Returns the JSON pointer of what must go with a mistake. Without one entry, a list would give the others another number, so the
/// whole list goes.
fn outside_lists(path: &str) -> String {
    let is_number = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let end = path.match_indices('/').find(|(start, _)| is_number(path[start + 1..].split('/').next().unwrap_or("")));
    path[..end.map_or(path.len(), |(start, _)| start)].to_owned()
}

/// Removes the value at a JSON pointer, if it is still there. Returns `None` if nothing would be left.
fn remove(values: &mut Value, path: &str) -> Option<()> {
    let (group, _) = path.rsplit_once('/')?;
    if let Some(Value::Object(group)) = values.pointer_mut(group) {
        group.shift_remove(&pointer_keys(path).last()?);
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::diagnostic::Code;

    #[test]
    fn settings_without_mistakes_stay() {
        let values = json!({
            "replicas": 5, "replica": 3, "labels": { "a/b/c": "d" }, "storage": { "siz": "1Gi", "size": "2Gi" },
            "tls": { "client": { "secretName": 5 } }, "extraArgs": ["-fk", 7], "backup": { "automatic": { "s3": { "bucket": "b" } } },
        });
        let part = PartlyValid::new(&values).unwrap();
        assert_eq!((part.values.replicas.get(), part.values.storage.size.as_str()), (5, "2Gi"));
        assert!(part.values.extra_args.is_empty() && part.values.backup.automatic.s3.is_none());
        assert!(PartlyValid::new(&json!([3])).is_none());
    }

    #[test]
    fn findings_about_a_group_with_a_mistake_are_not_supported() {
        let part = PartlyValid::new(&json!({ "replica": 3, "tls": { "client": { "secretNam": "a" } } })).unwrap();
        let supports = |path: &str| part.supports(&Finding::error(Code::MissingKey, path, ""));
        assert!(supports("/replicas") && supports("/tls/node"));
        assert!(
            !supports("/tls/client") && !supports("/tls/client/issuer") && !supports("/tls") && !supports("/replica")
        );
    }
}
