//! `comity-node status`, on a node's own machine.

use std::process::Command;
use std::time::{Duration, Instant};

use comity_cli::NODE_PROCESS;

use super::{PATIENCE, Setup, program};

impl Setup {
    pub(crate) fn local_status(&self, member: &str) -> String {
        let mut command = Command::new(program());
        command.args([NODE_PROCESS, "status", "--config"]).arg(self.federation.host(member).unwrap().config());
        String::from_utf8(command.output().unwrap().stdout).unwrap()
    }

    pub(crate) async fn until_local_status(&self, member: &str, says: &str) {
        let begin = Instant::now();
        while !self.local_status(member).contains(says) {
            assert!(begin.elapsed() < PATIENCE, "expected `{says}` in {}", self.local_status(member));
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    }
}
