//! Rendered documents: how a template's output becomes [`Document`]s, and their order.

use rqchart_core::internal::kinds;

/// One rendered Kubernetes object, as YAML text.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Document {
    /// The template that made it, without `.tera`: `templates/statefulset.yaml`. For an entry of `extraObjects` it is
    /// `extraObjects/0.yaml`, and for an [`Application`](crate::Application) it begins with `application/`.
    pub template: String,
    /// JSON pointer to the values that wrote the object: an entry of `extraObjects`, or the last of `patches` that
    /// changed it. Empty if it is what a template made.
    pub path: String,
    /// The YAML, without a `---` line, ending with one line break.
    pub text: String,
}

impl Document {
    pub(crate) fn from_template(template: &str, text: String) -> Self {
        Self { template: template.to_owned(), path: String::new(), text }
    }

    /// Returns the object's kind. Empty if an edited chart doesn't write it as `kind: Service`.
    pub fn kind(&self) -> &str {
        self.text.lines().find_map(|line| line.strip_prefix("kind: ")).map_or("", unquoted)
    }

    /// Returns the object's name. Empty if an edited chart writes `metadata` neither as a block nor in one line.
    pub fn name(&self) -> &str {
        self.metadata_field("name: ")
    }

    /// Returns the object's namespace. Empty if it has none.
    pub fn namespace(&self) -> &str {
        self.metadata_field("namespace: ")
    }

    fn metadata_field(&self, prefix: &str) -> &str {
        let mut lines = self.text.lines().skip_while(|line| !line.starts_with("metadata:"));
        let rest = lines.next().map_or("", |line| line["metadata:".len()..].trim());
        if let Some(fields) = rest.strip_prefix('{') {
            let mut depth = 0;
            let is_end = |c| {
                depth += i32::from(c == '{') - i32::from(c == '}');
                c == ',' && depth == 0 || depth < 0
            };
            return fields.split(is_end).find_map(|field| field.trim().strip_prefix(prefix)).map_or("", unquoted);
        }
        let mut fields =
            lines.filter(|line| !line.trim().is_empty()).take_while(|line| line.starts_with(' ')).peekable();
        let indent = fields.peek().map_or(0, |line| line.len() - line.trim_start_matches(' ').len());
        fields.find_map(|line| line.get(indent..)?.strip_prefix(prefix)).map_or("", unquoted)
    }
}

fn unquoted(text: &str) -> &str {
    text.strip_prefix('"').and_then(|text| text.strip_suffix('"')).unwrap_or(text)
}

/// Sorts documents into the order in which Helm installs their kinds. Documents of one kind keep their order.
pub(crate) fn sort(documents: &mut [Document]) {
    documents.sort_by_cached_key(|document| kinds::install_rank(document.kind()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_found_in_each_usual_layout() {
        for metadata in [
            "\n  labels:\n    name: x\n  name: a\n  namespace: \"b\"",
            "\n    name: a\n\n    namespace: b",
            " { labels: { x: y, name: x }, name: a, namespace: \"b\" }",
        ] {
            let document =
                Document::from_template("", format!("kind: Service\nmetadata:{metadata}\nspec:\n  name: x\n"));
            assert_eq!((document.name(), document.namespace()), ("a", "b"), "{metadata}");
        }
    }
}
