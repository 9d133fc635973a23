//! The program that the tests run: the `comity` command, which can also run as a node.

use std::process::ExitCode;

fn main() -> ExitCode {
    comity::main_with(std::env::args_os().collect())
}
