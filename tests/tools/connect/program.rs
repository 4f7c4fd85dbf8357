//! Runs a snippet with the variables that the page gives to an application.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use rqchart::Manifest;
use rqchart::internal::connect;
use rqchart_tests::programs;
use serde_json::Value;
use tempfile::TempDir;

#[derive(Clone, Copy)]
pub struct Language {
    title: &'static str,
    tool: &'static str,
    file: &'static str,
    /// The edit that marks the transaction as not idempotent.
    pub not_idempotent: (&'static str, &'static str),
}

pub const PYTHON: Language =
    Language { title: "Python", tool: "python3", file: "client.py", not_idempotent: (", idempotent=True", "") };
pub const JAVASCRIPT: Language =
    Language { title: "JavaScript", tool: "node", file: "client.mjs", not_idempotent: (", { idempotent: true }", "") };
pub const GO: Language = Language {
    title: "Go",
    tool: "go",
    file: "client.go",
    not_idempotent: ("idempotent = true", "idempotent = false"),
};

impl Language {
    pub fn find(self) -> Result<PathBuf, String> {
        let tool = programs::find(&self.tool.to_uppercase(), self.tool)?;
        if self.tool == "python3" && !Command::new(&tool).args(["-c", "import requests"]).status().unwrap().success() {
            return Err("Python has no module requests".to_owned());
        }
        Ok(tool)
    }
}

pub struct Program {
    pub folder: TempDir,
    /// The variables of the snippet's first line, and the command.
    words: Vec<String>,
    /// The field `env` of the application's container.
    env: Vec<Value>,
}

impl Program {
    /// Saves the snippet with some edits. Go is compiled now, so that a run starts at once.
    pub fn new(language: Language, manifests: &[Manifest], edits: &[(&str, &str)]) -> Self {
        let mut snippets = connect::routes(manifests).remove(0).snippets.into_iter();
        let mut text = snippets.find(|snippet| snippet.title == language.title).unwrap().text;
        for (from, to) in edits {
            assert_eq!(text.matches(from).count(), 1, "{from} in {text}");
            text = text.replace(from, to);
        }
        let (folder, tool) = (TempDir::new().unwrap(), language.find().unwrap());
        fs::write(folder.path().join(language.file), &text).unwrap();
        let first_line = text.lines().next().unwrap();
        let mut words: Vec<_> = first_line.split(' ').filter(|word| word.contains('=')).map(str::to_owned).collect();
        if language.tool == "go" {
            assert!(Command::new(tool).args(["build", language.file]).current_dir(&folder).status().unwrap().success());
            words.push("./client".to_owned());
        } else {
            words.extend([tool.display().to_string(), language.file.to_owned()]);
        }
        let container: Value = serde_yaml::from_str(&connect::application(manifests, "app").unwrap().env).unwrap();
        Self { folder, words, env: container["env"].as_array().unwrap().clone() }
    }

    /// Runs it, and checks its exit code and output. `secret` has the keys that its variables refer to.
    #[track_caller]
    pub fn expect(&self, secret: &Value, code: i32, text: &str) {
        let mut command = Command::new("timeout");
        command.args(["120", "env"]).args(&self.words).current_dir(&self.folder).env("no_proxy", "*");
        for variable in &self.env {
            let key = variable["valueFrom"]["secretKeyRef"]["key"].as_str().unwrap_or("address");
            command.env(variable["name"].as_str().unwrap(), secret["stringData"][key].as_str().unwrap());
        }
        let output = command.output().unwrap();
        let (stdout, stderr) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
        let shown = if code == 0 { stdout.replace([' ', '\''], "") } else { stderr.to_lowercase() };
        assert!(output.status.code() == Some(code) && shown.contains(text), "{}: {stdout}{stderr}", output.status);
        assert!(!format!("{stdout}{stderr}").contains("s3cret"), "it prints the password: {stdout}{stderr}");
    }
}
