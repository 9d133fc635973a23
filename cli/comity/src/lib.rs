//! The program `comity`. It joins the commands, the demonstration and the node, and has no logic of its own.

#[cfg(not(feature = "full"))]
pub use comity_offline::main_with;

/// The whole program: runs a command or, as a child process of the demonstration, a node.
#[cfg(feature = "full")]
pub fn main_with(arguments: Vec<std::ffi::OsString>) -> std::process::ExitCode {
    if arguments.get(1).is_some_and(|first| first == comity_node::TOKEN_PROCESS) {
        return comity_node::main_with(arguments);
    }
    let mut rest = arguments.iter().cloned();
    let program = rest.next();
    if rest.next().is_some_and(|first| first == comity_cli::NODE_PROCESS) {
        return comity_node::main_with(program.into_iter().chain(rest));
    }
    comity_cli::main_with(arguments, comity_demo::demonstrate)
}
