//! The project's benchmarks: `cargo run --release -p comity-tests --bin bench -- list-commit`.

use std::process::ExitCode;

fn main() -> ExitCode {
    let mut arguments: Vec<_> = std::env::args_os().collect();
    // Benchmarks start this executable again as a node.
    if arguments.get(1).is_some_and(|first| first == comity_cli::NODE_PROCESS) {
        return comity::main_with(arguments);
    }
    // And as the console.
    if arguments.get(1).is_some_and(|first| first == comity_tests::bench::COMMAND) {
        arguments.remove(1);
        return comity::main_with(arguments);
    }
    comity_tests::bench::main_with(arguments)
}
