//! Requests to a server that answers as each test says.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use http_body_util::BodyExt as _;
use hyper::{Method, Request, Response};
use k8s_openapi::api::batch::v1::Job;
use kube::client::Body;
use serde_json::{Value, json};

use crate::act::delete::Scope;
use crate::{Cluster, ErrorKind, Options, Progress};

/// `answer` gets the number, the method and the body of each request. It returns a status and an object, or `None` to hang.
pub(crate) fn cluster(
    options: Options,
    answer: impl Fn(usize, Method, Value) -> Option<(u16, Value)> + Send + Sync + 'static,
) -> Cluster {
    let (answer, count) = (Arc::new(answer), Arc::new(AtomicUsize::new(0)));
    let server = tower::service_fn(move |request: Request<Body>| {
        let (answer, number) = (Arc::clone(&answer), count.fetch_add(1, Ordering::Relaxed));
        async move {
            let (head, body) = request.into_parts();
            let body = serde_json::from_slice(&body.collect().await.unwrap().to_bytes()).unwrap_or_default();
            let Some((code, object)) = answer(number, head.method, body) else { return std::future::pending().await };
            let object = if code < 300 { object } else { json!({ "kind": "Status", "code": code, "message": "no" }) };
            let pause = if code == 429 { "7" } else { "" };
            Response::builder()
                .status(code)
                .header("retry-after", pause)
                .body(Body::from(object.to_string().into_bytes()))
        }
    });
    let server = crate::connect::retry_after::service(server);
    Cluster::from_client(kube::Client::new(server, "db"), options).unwrap()
}

#[tokio::test]
async fn a_refusal_is_not_repeated_and_names_its_cause_once() {
    let cluster = cluster(Options::default(), |number, _, _| Some((if number == 0 { 422 } else { 200 }, json!({}))));
    let error = cluster.history("a").await.unwrap_err();
    let cause = error.causes().find_map(<dyn std::error::Error>::downcast_ref);
    assert!(matches!(cause, Some(kube::Error::Api(status)) if status.code == 422), "{error:?}");
    assert!(std::error::Error::source(&error).is_none());
}

#[tokio::test(start_paused = true)]
async fn a_busy_server_is_asked_again_when_it_says_from_the_first_request_on() {
    for (refusals, expected) in [(3, (true, 21)), (100, (false, 56))] {
        let answer = move |number, _, _| Some((if number < refusals { 429 } else { 200 }, json!({ "items": [] })));
        let start = tokio::time::Instant::now();
        let result = cluster(Options::default(), answer).history("a").await;
        assert_eq!((result.is_ok(), start.elapsed().as_secs()), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_command_that_a_busy_server_has_not_run_is_sent_again() {
    let cluster = cluster(Options::default(), |number, _, _| Some((if number < 2 { 429 } else { 422 }, Value::Null)));
    let error = cluster.api.run(("a", "b"), "", &[], Duration::from_mins(1)).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Refused);
}

#[tokio::test]
async fn a_server_without_a_version_is_an_error() {
    let error = cluster(Options::default(), |_, _, _| Some((404, Value::Null))).version().await.unwrap_err();
    assert!(error.to_string().contains("has no /version"), "{error}");
}

#[tokio::test]
async fn a_lost_answer_creates_no_second_job() {
    let first = Mutex::new(Value::Null);
    let cluster = cluster(Options::default(), move |number, method, body| {
        let mut first = first.lock().unwrap();
        if number == 0 {
            *first = body;
            return Some((502, Value::Null));
        }
        assert!(method == Method::GET || body["metadata"]["name"].is_string() && body == *first);
        Some((if method == Method::GET { 200 } else { 409 }, first.clone()))
    });
    let job = cluster.api.create::<Job>(&json!({ "metadata": { "generateName": "a-" } })).await.unwrap();
    assert!(job.name.starts_with("a-"));
}

#[tokio::test]
async fn a_command_is_never_sent_twice() {
    let cluster = cluster(Options::default(), |number, _, _| Some((if number == 0 { 500 } else { 422 }, Value::Null)));
    assert!(cluster.api.run(("a", "b"), "", &[], Duration::from_mins(1)).await.unwrap_err().is_transport_error());
}

#[tokio::test]
async fn discovery_is_kept_but_a_missing_kind_is_asked_for_again() {
    let cluster = cluster(Options::default(), |number, _, _| {
        assert!(number < 2);
        let kinds = [json!({ "kind": "Old", "name": "olds" }), json!({ "kind": "New", "name": "news" })];
        Some((200, json!({ "resources": kinds[..=number] })))
    });
    for kind in ["Old", "Old", "New", "New"] {
        assert!(cluster.api.kind("example.com/v1", kind).await.unwrap().is_some(), "{kind}");
    }
}

#[tokio::test]
async fn the_deletion_of_a_pod_does_not_hide_why_it_has_waited() {
    let messages = ["3 Insufficient cpu", "skip schedule deleting pod: db/a"];
    let items = messages.map(|message| json!({ "reason": "FailedScheduling", "message": message }));
    let cluster = cluster(Options::default(), move |_, _, _| Some((200, json!({ "items": items }))));
    let events = cluster.api.events("").await.unwrap();
    assert_eq!(events.iter().map(|event| &event.object["message"]).collect::<Vec<_>>(), [messages[0]]);
}

/// Returns a server that stores one Lease. `fault` gets the number of a request, can edit the Lease, and says whether to answer.
fn with_lease(fault: impl Fn(usize, &mut Value) -> bool + Send + Sync + 'static) -> Cluster {
    let lease = Mutex::new(Value::Null);
    cluster(Options::default(), move |number, _, body| {
        let mut lease = lease.lock().unwrap();
        if body["spec"].is_object() {
            *lease = body;
        }
        fault(number, &mut lease).then(|| (if lease.is_null() { 404 } else { 200 }, lease.clone()))
    })
}

#[tokio::test]
async fn a_renewal_that_hangs_is_repeated() {
    let renewed = Arc::new(tokio::sync::Notify::new());
    let signal = Arc::clone(&renewed);
    let cluster = with_lease(move |number, _| {
        if number == 4 {
            signal.notify_one();
        }
        number != 2
    });
    let work = async {
        renewed.notified().await;
        Ok(())
    };
    assert_eq!(cluster.lock("a").hold(work).await, Ok(()));
}

#[tokio::test]
async fn work_ends_when_another_run_has_the_lease() {
    let cluster = with_lease(|number, lease| {
        if number == 2 {
            lease["spec"]["holderIdentity"] = json!("other");
        }
        true
    });
    assert_eq!(cluster.lock("a").hold::<()>(std::future::pending()).await.unwrap_err().kind(), ErrorKind::Conflict);
}

#[tokio::test]
async fn a_closure_is_told_the_progress() {
    let (sender, steps) = std::sync::mpsc::channel();
    let options = Options::default().with_progress(move |it| {
        sender.send(matches!(it, Progress::Step(text) if text.as_str() == "Stopping the pods")).unwrap();
    });
    cluster(options, |_, _, _| Some((404, Value::Null)))
        .remove("a", Scope { with_volumes: false, with_hooks: true })
        .await
        .unwrap();
    assert_eq!(steps.try_recv(), Ok(true));
}
