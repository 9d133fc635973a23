//! The `comity` command.

use std::process::ExitCode;

fn main() -> ExitCode {
    comity::main_with(std::env::args_os().collect())
}
