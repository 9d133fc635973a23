//! The commands that need no node: `screen`, `list verify`, `list forget`, `dossier verify` and `intake`.
//!
//! Alone they are the small program, which also runs on Windows. The full program adds its commands to them, and uses
//! their [`output`], [`page`]s and [`failure`]s.

mod command_line;
pub mod dossier;
pub mod exit;
pub mod failure;
pub mod hints;
pub mod intake;
pub mod known_voters;
pub mod list;
pub mod local_time;
pub mod member_codes;
pub mod output;
pub mod page;
mod screen;
pub mod session;
pub mod spreadsheets;
pub mod subject_page;
mod verdicts;

use std::ffi::OsString;
use std::process::ExitCode;

pub use self::command_line::{EXIT_CODES, Noun, run};
use self::exit::Exit;
use self::output::Output;

/// The stack size of the main thread on Linux. The main thread on Windows has only an eighth of this.
const STACK_BYTES: usize = 8 << 20;

/// The entry point of the small program.
pub fn main_with(arguments: Vec<OsString>) -> ExitCode {
    let program = move || match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime.block_on(run(arguments, &mut Output::process())),
        Err(_) => Exit::Error,
    };
    match std::thread::Builder::new().stack_size(STACK_BYTES).spawn(program).map(|thread| thread.join()) {
        Ok(Ok(exit)) => exit.into(),
        Ok(Err(panic)) => std::panic::resume_unwind(panic),
        Err(_) => Exit::Error.into(),
    }
}
