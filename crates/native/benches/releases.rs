//! How long a program that keeps running needs for each of many different releases: merge, validate and render.
//!
//! Prints a line for each number of threads: that number, and milliseconds per release. `cargo xtask bench` shows them.

#![expect(clippy::disallowed_methods, clippy::print_stdout, reason = "it measures time and prints it")]

use std::hint::black_box;
use std::sync::atomic::{AtomicU32, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use rqchart::values::Layer;
use rqchart::{Chart, Input, Renderer, Target};

const RELEASES: u32 = 1000;
/// Machines are noisy. So the numbers of threads take turns, and the shortest round of each counts.
const ROUNDS: usize = 50;

fn main() {
    let renderer = Renderer::new(Chart::embedded()).expect("the chart is valid");
    let mut shortest = [(1, Duration::MAX), (2, Duration::MAX)];
    for _ in 0..ROUNDS {
        for (threads, time) in &mut shortest {
            *time = round(&renderer, *threads).min(*time);
        }
    }
    for (threads, time) in shortest {
        println!("{threads} {:.4}", (time / RELEASES).as_secs_f64() * 1e3);
    }
}

/// Renders all releases. Threads take them from one queue, as in a thread pool.
fn round(renderer: &Renderer, threads: usize) -> Duration {
    let (start, next) = (Instant::now(), AtomicU32::new(0));
    thread::scope(|scope| {
        for _ in 0..threads {
            scope.spawn(|| {
                while let number @ ..RELEASES = next.fetch_add(1, Ordering::Relaxed) {
                    render(renderer, number);
                }
            });
        }
    });
    start.elapsed()
}

fn render(renderer: &Renderer, number: u32) {
    let text = format!(
        "replicas: {}\nstorage:\n  size: {}Gi\n  storageClassName: fast\nresources:\n  requests:\n    memory: 512Mi\n\
        labels:\n  team: team-{number}\n",
        3 + number % 2 * 2,
        10 + number % 50
    );
    let values = renderer.merge(&[Layer::File { name: "values.yaml", text: text.as_bytes() }]);
    let target = Target { name: format!("rqdb-{number}"), ..Target::default() };
    let rendering = Input { renderer, target: &target, values: &values }
        .run(rqchart::Operation::Render)
        .expect("the chart renders");
    assert_ne!(black_box(rendering).documents.len(), 0);
}
