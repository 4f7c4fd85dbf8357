//! Checks the command line of rqlited in finished manifests.

use rqchart_core::diagnostic::Diagnostic;
use rqchart_core::rules::check_command_line;
use serde_json::Value;

use super::checker::Checker;
use crate::image::Image;
use crate::objects::{Manifest, list, rqlite_container, text};

impl Checker<'_> {
    /// Checks the arguments that the start script passes on to rqlited.
    pub(super) fn check_flags(&mut self, set: &Manifest) {
        let container = rqlite_container(&set.object);
        let words = list(container, "/command").chain(list(container, "/args")).filter_map(Value::as_str);
        let arguments: Vec<_> = words.skip_while(|word| *word != "/etc/rqlite/start.sh").skip(1).collect();
        for finding in
            check_command_line(&arguments, text(container, "/image").and_then(|image| Image::parse(image).version()))
        {
            let message = format!("{} {}: {}", set.kind, set.name, finding.message);
            self.findings.push(Diagnostic { path: set.path.clone(), message, ..finding });
        }
    }
}
