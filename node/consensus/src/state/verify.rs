//! Verifies many commands at once, on several threads. A signature takes about 50 us, so a large batch would delay everything else.

use std::num::NonZero;
use std::sync::LazyLock;

use crate::runtime::random;
use crate::types::{Command, Keys};

/// Up to this many commands are checked without another thread.
const INLINE_MAX: usize = 4;
/// Larger commands are checked on another thread, because their text is parsed too.
const INLINE_MAX_BYTES: usize = 16 * 1024;
/// Asked once, because each answer reads several files of the kernel.
pub(crate) static PROCESSORS: LazyLock<usize> =
    LazyLock::new(|| std::thread::available_parallelism().map_or(1, NonZero::get));

/// Checks the unchecked commands, on as many threads as there are processors. Each command remembers the result.
pub(crate) async fn all<'a>(keys: &Keys, commands: impl Iterator<Item = &'a Command>) {
    let mut open: Vec<Command> = commands.filter(|command| !command.is_checked()).cloned().collect();
    let bytes: usize = open.iter().map(Command::size_bytes).sum();
    let few = open.len() <= INLINE_MAX && bytes <= INLINE_MAX_BYTES;
    if few || random::is_seeded() {
        for command in &open {
            let _ = command.check(keys);
        }
        return;
    }
    let threads = *PROCESSORS;
    let share = open.len().div_ceil(threads).max(1);
    let mut tasks = Vec::with_capacity(threads);
    while !open.is_empty() {
        let part: Vec<Command> = open.drain(..share.min(open.len())).collect();
        let keys = keys.clone();
        tasks.push(tokio::task::spawn_blocking(move || {
            for command in &part {
                let _ = command.check(&keys);
            }
        }));
    }
    for task in tasks {
        // A task only fails after a panic. The command is then checked again where it is used, and panics there.
        let _ = task.await;
    }
}
