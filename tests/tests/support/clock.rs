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
        let faketime = need(Need::Program("faketime"));
        // It prints the path of its library for programs with threads.
        let asked = Command::new(faketime).args(["-m", "-f", "+0", "printenv", "LD_PRELOAD"]).output().unwrap();
        assert!(asked.status.success(), "faketime: {}", String::from_utf8_lossy(&asked.stderr));
        let library = String::from_utf8(asked.stdout).unwrap();
        let offset = then.as_second() - Timestamp::now().as_second();
        Self(vec![
            ("LD_PRELOAD", library.trim().to_owned()),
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
