//! Works on several things at a time.

use std::num::NonZero;
use std::sync::mpsc;
use std::thread;

/// How many results of each thread wait for those before them.
const MAX_WAITING: usize = 16;

/// Returns the results of some work on each item, in the order of the items.
pub(crate) fn map<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let mut results = Vec::with_capacity(items.len());
    in_order(
        items.len(),
        |index| work(&items[index]),
        |result| {
            results.push(result);
            true
        },
    );
    results
}

/// Runs `work` for the numbers below `count` on all processors. `collect` gets the results in order, until it returns false.
pub(crate) fn in_order<T: Send>(count: usize, work: impl Fn(usize) -> T + Sync, mut collect: impl FnMut(T) -> bool) {
    let threads = thread::available_parallelism().map_or(1, NonZero::get).min(count);
    thread::scope(|scope| {
        let start = |first: usize| {
            let (sender, receiver) = mpsc::sync_channel(MAX_WAITING);
            let work = &work;
            // Ends early when the receiver is gone.
            scope.spawn(move || (first..count).step_by(threads).all(|number| sender.send(work(number)).is_ok()));
            receiver
        };
        let results: Vec<_> = (0..threads).map(start).collect();
        // A thread that panicked sends nothing more; the scope passes its panic on.
        let mut in_turn = (0..count).map_while(|number| results[number % threads].recv().ok());
        in_turn.all(&mut collect);
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_in_order_until_somebody_stops() {
        for count in [1, 2, 3, 1000] {
            let mut results = Vec::new();
            in_order(
                count,
                |number| number * 2,
                |result| {
                    results.push(result);
                    results.len() < 500
                },
            );
            assert!(results.into_iter().eq((0..count.min(500)).map(|number| number * 2)), "{count}");
        }
    }
}
