//! Checks that a Service leads to pods that answer.

use std::time::Duration;

use k8s_openapi::api::core::v1::Service;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::cluster::Cluster;
use crate::error::Result;

/// Any status counts, so this needs no user. A server with TLS answers a plain request, too, with the status 400.
const ASK_TEN_TIMES: &str = r#". /etc/rqlite/env.sh
for _ in 1 2 3 4 5 6 7 8 9 10; do
  within 2 wget -S -O /dev/null "http://$1:$2/" 2>&1 | grep -q HTTP/1 || { echo "the Service $1 gives no answer" >&2; exit 1; }
done"#;
/// How long Kubernetes may take to route a Service.
const ROUTING_TIMEOUT: Duration = Duration::from_mins(1);

/// Sends requests from a container of a pod.
pub(crate) async fn service_answers(cluster: &Cluster, from: (&str, &str), name: &str) -> Result<()> {
    let ask = || async {
        let port = cluster.api.require::<Service>(name).await?.spec()["ports"][0]["port"].to_string();
        cluster.api.run(from, ASK_TEN_TIMES, &[name, &port], ROUTING_TIMEOUT / 2).await.map(drop)
    };
    cluster.options.retry_for(ROUTING_TIMEOUT, ask).await
}
