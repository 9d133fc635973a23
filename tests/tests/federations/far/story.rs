//! The demonstration with long distances, as a user runs it.

use std::process::{Command, Stdio};

use crate::support::{flat, program};

#[test]
#[ignore = "slow"]
fn the_demo_runs_over_long_distances() {
    let output =
        Command::new(program()).args(["demo", "--once", "--simulate-latency"]).stdin(Stdio::null()).output().unwrap();
    let told = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{told}");
    for words in ["235 ms between Ottawa and Canberra", "Germany's node pulled it", "The whole story took"] {
        assert!(flat(&told).contains(words), "{words} in:\n{told}");
    }
    eprintln!("{}", told.lines().last().unwrap_or_default());
}
