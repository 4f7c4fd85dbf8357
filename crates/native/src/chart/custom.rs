//! The schema of a chart's own values.

use rqchart_core::internal::{CUSTOM, CustomSchema, schema};
use serde_json::Value;

use super::{CUSTOM_SCHEMA, Chart, embedded_file};
use crate::{Error, values};

impl Chart {
    /// Returns the JSON Schema of all values that the chart takes: the settings, and its own values below `custom`.
    ///
    /// # Errors
    ///
    /// If its [`CUSTOM_SCHEMA`] can't be read.
    pub fn values_schema(&self) -> Result<Value, Error> {
        self.add_custom(schema::document().clone(), false)
    }

    /// Returns the schema of its own values alone, without their defaults. Null if it has none.
    #[cfg(feature = "package")]
    pub(crate) fn own_schema(&self) -> Result<Value, Error> {
        Ok(self.custom_schema()?.map_or_default(|schema| schema.with_defaults(&Value::Null, false)))
    }

    pub(crate) fn custom_schema(&self) -> Result<Option<CustomSchema>, Error> {
        let schema = self.file(CUSTOM_SCHEMA).map(CustomSchema::parse).transpose();
        schema.map_err(|reason| Error::Chart { file: CUSTOM_SCHEMA.to_owned(), reason })
    }

    fn add_custom(&self, mut schema: Value, is_partial: bool) -> Result<Value, Error> {
        if let Some(custom) = self.custom_schema()? {
            schema["properties"][CUSTOM] = custom.with_defaults(&self.own_defaults()[CUSTOM], is_partial);
        }
        Ok(schema)
    }

    /// Returns the same in draft 7, for editors. It accepts a file that leaves required keys to another one.
    ///
    /// # Errors
    ///
    /// If the chart's own schema is invalid.
    #[doc(hidden)]
    pub fn editor_schema(&self) -> Result<Value, Error> {
        let schema = embedded_file("values.schema.json").and_then(|text| text.parse().ok());
        self.add_custom(schema.expect("the built-in chart has a schema"), true)
    }

    /// Parses [its own values](Chart::own_values).
    #[doc(hidden)]
    pub fn own_defaults(&self) -> Value {
        values::file("", self.own_values().unwrap_or_default().as_bytes()).into_values()
    }
}
