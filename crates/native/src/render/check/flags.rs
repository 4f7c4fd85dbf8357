//! Checks the command line of rqlited in finished manifests.

use rqchart_core::internal::rules::check_command_line;

use super::checker::{Checker, ObjectFinding};
use crate::objects::Manifest;
use crate::objects::image::Image;
use crate::objects::views::ObjectExt as _;

impl Checker<'_> {
    /// Checks the arguments that the start script passes on to rqlited.
    pub(super) fn check_flags(&mut self, set: &Manifest) {
        let container = set.as_set().rqlite_container();
        let words = container.command().chain(container.args());
        let arguments: Vec<_> = words.skip_while(|word| *word != "/etc/rqlite/start.sh").skip(1).collect();
        for finding in check_command_line(&arguments, Image::parse(container.image()).version()) {
            self.findings.push(ObjectFinding::new(set, finding));
        }
    }
}
