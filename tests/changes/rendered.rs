//! Renders a state of a release into files.

use std::fs;
use std::path::{Path, PathBuf};

use rqchart::Manifest;
use rqchart::internal::objects;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::workload::client::Client;
use rqchart_tests::workload::namespace::Namespace;
use rqchart_tests::workload::program::Program;

use crate::generator::{RELEASE, State, excluded, objects_of};

/// A state of a release, as files.
pub struct Rendered {
    pub manifests: Vec<Manifest>,
    pub values: serde_json::Value,
    /// The file with the manifests.
    pub file: PathBuf,
    /// The file for `rqchart plan`: values, or manifests if they were edited.
    pub source: PathBuf,
}

impl Rendered {
    /// Renders a state into files whose names start with `name`.
    pub fn new(program: &Program, folder: &Path, name: &str, state: &State, namespace: &str) -> Outcome<Self> {
        let (values, output) = (format!("{name}-values.json"), format!("{name}-rendered.yaml"));
        fs::write(folder.join(&values), state.values.to_string())?;
        if program.run(folder, &["rqchart", "template", RELEASE, "-n", namespace, "-f", &values], &output)? != 0 {
            return Err(Failure::new(format!("{values} doesn't render")));
        }
        let manifests = objects::parse_text(&output, &fs::read_to_string(folder.join(&output))?);
        let mut manifests = manifests.map_err(|findings| Failure::new(&findings[0].message))?;
        state.edit.iter().for_each(|edit| edit.apply(&mut manifests));
        if let Some(field) = excluded::object(&manifests) {
            return Err(Failure::new(format!("{field} must not be applied")));
        }
        let file = folder.join(format!("{name}.json"));
        fs::write(&file, format!("{:#}", objects_of(&manifests)))?;
        let source = if state.edit.is_some() { file.clone() } else { folder.join(values) };
        Ok(Self { manifests, values: state.values.clone(), file, source })
    }

    pub fn client<'a>(&self, namespace: &'a Namespace) -> Outcome<Client<'a>> {
        Client::new(namespace, &self.values, &self.manifests)
    }
}
