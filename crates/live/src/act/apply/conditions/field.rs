//! Checks one field of an object.

use rqchart_core::plan::ObjectRef;
use serde_json::Value;

use crate::act::apply::run::Run;
use crate::error::{Error, Result};

impl Run<'_> {
    pub(super) async fn check_field(&self, object: &ObjectRef, path: &str, value: &str) -> Result<()> {
        let found = self.kind_of(object).await?.get(&object.name).await?;
        let found = found.as_ref().and_then(|found| found.object.pointer(&pointer(path)));
        let text = found.map(|found| found.as_str().map_or_else(|| Value::to_string(found), str::to_owned));
        if text.as_deref() == Some(value) {
            return Ok(());
        }
        let (ObjectRef { kind, name, .. }, text) = (object, text.unwrap_or_else(|| "missing".to_owned()));
        Err(Error::failed(format!("{} of {kind}/{name} is {text}, and not {value}", path.trim_start_matches('.'))))
    }
}

/// Converts a JSONPath of keys to a JSON pointer.
fn pointer(path: &str) -> String {
    let escaped = path.replace('~', "~0").replace('/', "~1");
    escaped.split(r"\.").map(|part| part.replace('.', "/")).collect::<Vec<_>>().join(".")
}

#[cfg(test)]
mod tests {
    #[test]
    fn keys_can_have_dots_and_slashes() {
        assert_eq!(super::pointer(r".metadata.annotations.a\.io/b"), "/metadata/annotations/a.io~1b");
    }
}
