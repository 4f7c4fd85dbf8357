//! Installs or changes a release in the cluster of the current context, as `rqchart apply --yes` does.
//!
//!     cargo run -p rqchart-examples --bin apply -- rqdb values.yaml [examples/shop-chart]

use rqchart::{Chart, Renderer, values::Layer};
use rqchart_live::{ApplyOptions, Cluster, Desired, Options};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let arguments: Vec<_> = std::env::args().collect();
    let [_, name, file, chart @ ..] = &arguments[..] else { return Err("usage: apply RELEASE FILE [CHART]".into()) };
    let chart = chart.first().map_or(Ok(Chart::embedded()), Chart::load)?;
    let values = [Layer::File { name: file, text: &std::fs::read(file)? }];

    let cluster = Cluster::connect(Options::default()).await?;
    let target = cluster.target_for(name, &chart).await?;
    let desired = Desired::render(&Renderer::new(chart)?, &target, &values)?;
    desired.warnings().iter().for_each(|warning| eprintln!("{warning}"));

    // This finishes an interrupted run first. It makes no new change if a preflight check fails.
    let revision = cluster.deploy(&desired, &ApplyOptions::default()).await?;
    println!("{name} has revision {}", revision.number);
    Ok(())
}
