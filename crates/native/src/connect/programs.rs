//! Short programs for applications. Each follows the five points of docs/applications.md.

use serde_json::json;
use tera::{Context, Tera};

use super::{Client, Snippet};

/// The language and template of each program, and whether it can send a client certificate.
const PROGRAMS: [(&str, &str, bool); 3] = [
    ("Python", include_str!("programs/client.py.tera"), true),
    ("JavaScript", include_str!("programs/client.mjs.tera"), false),
    ("Go", include_str!("programs/client.go.tera"), false),
];

impl Client<'_> {
    /// Returns the programs. They connect to `address`, unless the variable `RQLITE_URL` has another one.
    pub(super) fn programs(&self, address: &str) -> Vec<Snippet> {
        // A string of JSON is also one of these languages.
        let address = json!(address).to_string();
        let variables =
            json!({ "address": address, "users": self.has_users, "https": self.https, "mutual": self.is_mutual });
        let context = Context::from_serialize(&variables).expect("it is a map");
        let render = |template| Tera::one_off(template, &context, false).expect("the templates are tested");
        let usable = PROGRAMS.into_iter().filter(|(_, _, has_certificate)| *has_certificate || !self.is_mutual);
        usable.map(|(title, template, _)| Snippet { title, text: render(template) }).collect()
    }
}
