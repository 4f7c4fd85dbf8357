//! Sends each read of a stage only once, however many checks need its answer.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use hyper::Method;
use hyper::header::{ACCEPT, HeaderValue};
use serde_json::Value;
use tokio::sync::OnceCell;

use super::Api;
use super::calls::Request;
use crate::error::Result;

/// The URL of a request that changes nothing, the format that it asks for, and its body.
type Read = (String, Option<HeaderValue>, Vec<u8>);
type Answer = Arc<OnceCell<Result<Option<Value>>>>;

#[derive(Default)]
pub(super) struct Stage(Mutex<BTreeMap<Read, Answer>>);

impl Api {
    /// Returns a handle that reads each object and list once. Inside a stage, it returns that stage.
    ///
    /// A stage gathers the facts for one decision. It sees no later change, so drop it before a write, a wait or a question.
    pub(crate) fn stage(&self) -> Self {
        Self { stage: Some(self.stage.clone().unwrap_or_default()), ..self.clone() }
    }

    /// Returns a handle that asks the server each time.
    pub(crate) fn without_stage(&self) -> Self {
        Self { stage: None, ..self.clone() }
    }

    pub(super) fn has_answer(&self, request: &Request) -> bool {
        self.shared_answer(request).is_some_and(|answer| answer.initialized())
    }

    /// Returns the place for the answer to a request, if a stage sends it, and it changes nothing.
    pub(super) fn shared_answer(&self, request: &Request) -> Option<Answer> {
        let is_dry_run = request.uri().query().is_some_and(|query| query.split('&').any(|it| it == "dryRun=All"));
        let is_review = request.uri().path().ends_with("/selfsubjectaccessreviews");
        if request.method() != Method::GET && !is_dry_run && !is_review {
            return None;
        }
        let mut answers = self.stage.as_ref()?.0.lock().expect("no holder panics");
        let read = (request.uri().to_string(), request.headers().get(ACCEPT).cloned(), request.body().clone());
        Some(Arc::clone(answers.entry(read).or_default()))
    }
}
