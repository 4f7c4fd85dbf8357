//! Collects the logs of all containers in a namespace, and keeps them when the pods are gone.
//!
//! Each container's log is streamed from its first line. Lines have the kubelet's timestamps and each is kept once, so a stream can be
//! started again at any time.

use std::collections::{BTreeMap, BTreeSet};
use std::io::BufRead as _;
use std::sync::{Arc, Mutex};
use std::thread::{self, JoinHandle};

use serde_json::Value;

use crate::drill::cluster::Log;

use super::api::Api;

/// How often a stream is started again after it broke or was silent.
const MAX_ATTEMPTS: u32 = 20;

#[derive(Debug, Default)]
struct Lines {
    seen: BTreeSet<String>,
    text: String,
}

impl Lines {
    fn add(&mut self, line: String) {
        if !self.seen.contains(&line) {
            self.text.extend([line.as_str(), "\n"]);
            self.seen.insert(line);
        }
    }
}

type Texts = Arc<Mutex<BTreeMap<String, Lines>>>;

/// All logs of a namespace.
#[derive(Debug)]
pub(super) struct Logs {
    api: Api,
    texts: Texts,
    followed: Mutex<BTreeSet<String>>,
    threads: Mutex<Vec<JoinHandle<()>>>,
}

impl Logs {
    pub(super) fn new(api: Api) -> Self {
        Self { api, texts: Texts::default(), followed: Mutex::default(), threads: Mutex::default() }
    }

    /// Starts to stream the logs of this pod's new containers.
    pub(super) fn follow_pod(&self, pod: &Value) {
        let text = |field: &str| pod["metadata"][field].as_str().unwrap_or_default();
        for status in pod["status"]["containerStatuses"].as_array().into_iter().flatten() {
            let Some(id) = status["containerID"].as_str() else { continue };
            if !self.followed.lock().expect("no thread panics while it holds the lock").insert(id.to_owned()) {
                continue;
            }
            let path = format!(
                "/api/v1/namespaces/{}/pods/{}/log?follow=true&timestamps=true&container={}",
                text("namespace"),
                text("name"),
                status["name"].as_str().unwrap_or_default()
            );
            // With the uid, because the next pod has the same name.
            let name = format!("{}-{}", text("name"), text("uid").split('-').next().unwrap_or_default());
            let (api, texts) = (self.api, Arc::clone(&self.texts));
            let thread = thread::spawn(move || follow(api, &path, &name, &texts));
            self.threads.lock().expect("no thread panics while it holds the lock").push(thread);
        }
    }

    /// Returns all logs so far.
    pub(super) fn all(&self) -> Vec<Log> {
        let texts = self.texts.lock().expect("no thread panics while it holds the lock");
        texts.iter().map(|(name, lines)| Log { name: name.clone(), text: lines.text.clone() }).collect()
    }

    /// Waits until all streams have ended. The proxy must have ended before.
    pub(super) fn join(&self) {
        for thread in self.threads.lock().expect("no thread panics while it holds the lock").drain(..) {
            let _ = thread.join();
        }
    }
}

fn follow(api: Api, path: &str, name: &str, texts: &Texts) {
    for _ in 0..MAX_ATTEMPTS {
        let Ok(stream) = api.stream(path) else { return };
        let mut whole = true;
        for line in stream.lines() {
            match line {
                Ok(line) => texts
                    .lock()
                    .expect("no thread panics while it holds the lock")
                    .entry(name.to_owned())
                    .or_default()
                    .add(line),
                Err(_) => whole = false, // too long silent, or not text: start again
            }
            if !whole {
                break;
            }
        }
        if whole {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_lines_are_kept_once() {
        let mut lines = Lines::default();
        for line in ["1 a", "2 b", "1 a", "2 b", "3 a"] {
            lines.add(line.to_owned());
        }
        assert_eq!(lines.text, "1 a\n2 b\n3 a\n");
    }
}
