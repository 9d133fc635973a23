//! Runs independent tasks in parallel, on all processors.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

/// Runs the work for all pieces in parallel, and returns the results in the order of the pieces.
///
/// # Errors
/// The error of the first piece that failed.
pub fn map_in_parallel<I: Sync, T: Send, E: Send>(
    pieces: &[I],
    work: impl Fn(&I) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    on_threads(processors(), pieces, work)
}

/// One in a browser, where no thread can be started.
fn processors() -> usize {
    thread::available_parallelism().map_or(1, usize::from)
}

/// Runs two tasks, at the same time if there are processors for both.
pub fn both<A, B: Send>(first: impl FnOnce() -> A, second: impl FnOnce() -> B + Send) -> (A, B) {
    if processors() == 1 {
        return (first(), second());
    }
    thread::scope(|scope| {
        let second = scope.spawn(second);
        (first(), second.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })
}

/// The same with a given number of threads, for work that waits for the disk.
pub fn on_threads<I: Sync, T: Send, E: Send>(
    threads: usize,
    pieces: &[I],
    work: impl Fn(&I) -> Result<T, E> + Sync,
) -> Result<Vec<T>, E> {
    if threads <= 1 {
        return pieces.iter().map(work).collect();
    }
    let next = AtomicUsize::new(0);
    let worker = || {
        let mut done = Vec::new();
        loop {
            let number = next.fetch_add(1, Ordering::Relaxed);
            match pieces.get(number) {
                Some(piece) => done.push((number, work(piece))),
                None => return done,
            }
        }
    };
    let workers = threads.min(pieces.len());
    let mut done = thread::scope(|scope| {
        let running: Vec<_> = (0..workers).map(|_| scope.spawn(worker)).collect();
        let joined = running.into_iter().map(|worker| worker.join().unwrap_or_else(|p| std::panic::resume_unwind(p)));
        joined.flatten().collect::<Vec<_>>()
    });
    done.sort_by_key(|(number, _)| *number);
    done.into_iter().map(|(_, result)| result).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_keep_their_order_and_the_first_error_is_returned() {
        let pieces: Vec<u32> = (0..1_000).collect();
        assert_eq!(map_in_parallel(&pieces, |n| Ok::<_, ()>(n * 2)), Ok(pieces.iter().map(|n| n * 2).collect()));
        assert_eq!(map_in_parallel(&pieces, |n| if n % 100 == 99 { Err(*n) } else { Ok(()) }), Err(99));
        assert_eq!(map_in_parallel(&[], |_: &u32| Err::<(), _>(())), Ok(vec![]));
    }
}
