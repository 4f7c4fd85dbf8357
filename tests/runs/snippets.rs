//! The Rust code of the user docs compiles. This file has a copy of each snippet, with the lines that the page leaves out.

#![expect(dead_code, reason = "the snippets are only compiled")]
#![expect(clippy::print_stdout, clippy::default_trait_access, reason = "they are as on their pages")]

use std::error::Error;

use rqchart::values::Layer;
use rqchart::{Chart, Renderer};
use rqchart_live::{ApplyOptions, Cluster, Desired, Options};

const PAGES: [&str; 4] = [
    include_str!("../../README.md"),
    include_str!("../../crates/native/README.md"),
    include_str!("../../crates/live/README.md"),
    include_str!("../../docs/shipping.md"),
];

#[test]
fn each_snippet_has_a_copy_here() {
    let without_indentation = |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    let copies = without_indentation(include_str!("snippets.rs"));
    for page in PAGES {
        let snippets: Vec<_> = page.split("```rust\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
        assert!(!snippets.is_empty(), "a page without snippets is listed");
        for snippet in snippets {
            assert!(copies.contains(&without_indentation(snippet)), "copy this snippet:\n{snippet}");
        }
    }
}

fn render() -> Result<(), Box<dyn Error>> {
    let manifests = rqchart::render("replicas: 5", &rqchart::Target::new("rqdb", "databases"))?;
    print!("{manifests}"); // for invalid values, the error lists all problems, with line and column
    Ok(())
}

fn main() -> Result<(), rqchart::Findings> {
    let manifests = rqchart::render("replicas: 5", &rqchart::Target::new("rqdb", "databases"))?;
    print!("{manifests}"); // YAML for `kubectl apply -f -`
    Ok(())
}

async fn back_up() -> Result<(), rqchart_live::Error> {
    let cluster = rqchart_live::Cluster::connect(Default::default()).await?;
    let content = cluster.release(Some("rqdb")).await?.back_up("rqdb.sqlite".as_ref()).await?;
    println!("{} rows", content.rows());
    Ok(())
}

async fn ship() -> Result<(), Box<dyn Error>> {
    let renderer = Renderer::new(Chart::load("examples/shop-chart")?)?;
    let cluster = Cluster::connect(Options::default()).await?;
    let desired = Desired::render(&renderer, &cluster.target("rqdb").await?, &[Layer::Set("custom.replicas=2")])?;
    cluster.deploy(&desired, &ApplyOptions::default()).await?;
    Ok(())
}
