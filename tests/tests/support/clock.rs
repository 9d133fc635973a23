//! Runs processes with a clock that starts at a time in the past, when the old certificates were valid.

use std::ffi::OsStr;
use std::path::Path;
use std::process::Command;

use comity_cli::NODE_PROCESS;
use comity_demo::federation::NodeProgram;
use comity_testkit::{Need, need};
use jiff::Timestamp;

/// The environment variables for libfaketime.
pub struct Clock(Vec<(&'static str, String)>);

impl Clock {
    /// A clock that shows this time now.
    pub fn at(then: Timestamp) -> Self {
        let offset = then.as_second() - Timestamp::now().as_second();
        Self(vec![
            ("LD_PRELOAD", library()),
            // The same offset for every process, so that their clocks agree.
            ("FAKETIME", format!("{offset:+}")),
            // Timers use the monotonic clock, which need not change.
            ("FAKETIME_DONT_FAKE_MONOTONIC", "1".to_owned()),
            ("NO_FAKE_STAT", "1".to_owned()),
        ])
    }

    /// Today's node with this clock. `env` replaces itself by the node, so there is only one process to end.
    pub fn node(&self, program: &Path) -> NodeProgram {
        let mut arguments: Vec<String> = self.0.iter().map(|(name, value)| format!("{name}={value}")).collect();
        arguments.extend([program.display().to_string(), NODE_PROCESS.to_owned()]);
        NodeProgram { program: "env".into(), arguments }
    }

    pub fn variables(&self) -> impl Iterator<Item = (impl AsRef<OsStr>, impl AsRef<OsStr>)> {
        self.0.iter().map(|(name, value)| (name, value))
    }
}

/// The path of libfaketime for programs with threads.
///
/// The program `faketime` is never run. A killed node leaves a semaphore that is named after its process id, and
/// `faketime` fails whenever it gets that id again. The library works all the same.
fn library() -> String {
    let faketime = Path::new(&need(Need::Program("faketime"))).canonicalize().unwrap();
    let prefix = faketime.ancestors().nth(2).unwrap();
    // The dynamic linker expands `$LIB`. If it finds no library there, it only warns, and the clock stays real.
    let library = format!("{}/$LIB/faketime/libfaketimeMT.so.1", prefix.display());
    let loaded = Command::new("true").env("LD_PRELOAD", &library).output().unwrap();
    assert!(loaded.stderr.is_empty(), "libfaketime: {}", String::from_utf8_lossy(&loaded.stderr));
    library
}
