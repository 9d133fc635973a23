//! Runs the federation of a released version with today's nodes, at the time when it was stopped.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use comity_core::Role;
use comity_demo::federation::{Federation, Host};
use comity_testkit::{Need, need, wait_until};
use jiff::Timestamp;
use serde_json::Value;

use crate::released::Release;
use crate::support::clock::Clock;
use crate::support::{PATIENCE, program};

pub struct Kept {
    federation: Federation,
    clock: Clock,
    _ports: Vec<TcpListener>,
    _folder: tempfile::TempDir,
}

impl Kept {
    /// Starts its nodes.
    pub async fn start(release: &Release) -> Self {
        let mut kept = Self::spawn_after(release, |_, _| {}).await;
        kept.federation.start(PATIENCE).await.unwrap();
        kept.until_together().await;
        kept.federation.hosts.iter().for_each(|host| kept.clear_people(host));
        kept
    }

    /// Starts its nodes after a change to its folder, and does not wait until they serve.
    pub async fn spawn_after(release: &Release, change: impl FnOnce(&Path, &Clock)) -> Self {
        let (folder, root) = unpack(release);
        let clock = Clock::at(last_change(&root));
        let program = clock.node(&program());
        let mut federation = Federation::open(&root, program).unwrap();
        let ports = take_ports(&federation.hosts).await;
        change(&root, &clock);
        (0..federation.hosts.len()).for_each(|host| federation.spawn(host).unwrap());
        Self { federation, clock, _ports: ports, _folder: folder }
    }

    /// Applies a table of people, as the changelog says. No kept member has one.
    pub fn clear_people(&self, host: &Host) {
        std::fs::write(self.federation.folder.join("people.yaml"), "default: {tier: secret}\n").unwrap();
        let asked = self.ask(&host.context(Role::Policy, "legal-1"), "policy people --apply people.yaml").unwrap();
        for step in ["show", "yes"] {
            let approve = format!("approve {step} {}", asked["id"].as_str().unwrap());
            self.ask(&host.context(Role::Approver, "desk-2"), &approve).unwrap();
        }
    }

    pub fn host(&self, member: &str) -> &Host {
        self.federation.host(member).unwrap()
    }

    /// The answer to a command as JSON, or its error.
    pub fn ask(&self, context: &str, arguments: &str) -> Result<Value, String> {
        let mut command = Command::new(program());
        command.envs(self.clock.variables()).current_dir(&self.federation.folder).stdin(Stdio::null());
        // As options, these would be part of the commands that answers suggest.
        command.env("COMITY_CONFIG", self.federation.contexts());
        command.env("COMITY_STATE", self.federation.folder.join("state"));
        command.args(["--context", context, "-o", "json"]).args(arguments.split(' '));
        let output = command.output().unwrap();
        if !output.status.success() {
            return Err(String::from_utf8_lossy(&output.stderr).into_owned());
        }
        serde_json::from_slice(&output.stdout).map_err(|e| e.to_string())
    }

    /// The text of a file in the federation's folder, in which commands run.
    pub fn read(&self, file: &str) -> String {
        std::fs::read_to_string(self.federation.folder.join(file)).unwrap()
    }

    /// Waits until every member's node answers its people and everything is agreed.
    async fn until_together(&self) {
        for host in &self.federation.hosts {
            let context = host.context(Role::Operator, "desk-1");
            wait_until(&format!("agreement at {}", host.member), async || {
                let status = self.ask(&context, "list status")?;
                if status["publications"] == status["agreed_publications"] { Ok(()) } else { Err(status.to_string()) }
            })
            .await;
        }
    }
}

/// A temporary folder, and in it the folder of the release's federation.
pub fn unpack(release: &Release) -> (tempfile::TempDir, PathBuf) {
    need(Need::Program("zstd"));
    let folder = tempfile::tempdir().unwrap();
    let archive = release.folder.join("federation.tar.zst");
    let unpacked = Command::new("tar").args(["-x", "--zstd", "-f"]).arg(archive).arg("-C").arg(folder.path()).status();
    assert!(unpacked.unwrap().success(), "the coalition of {} cannot be unpacked", release.name);
    let root = folder.path().join("federation");
    (folder, root)
}

/// When a file in this folder was last written: the nodes stopped then.
pub fn last_change(path: &Path) -> Timestamp {
    if !path.is_dir() {
        return path.metadata().unwrap().modified().unwrap().try_into().unwrap();
    }
    path.read_dir().unwrap().map(|entry| last_change(&entry.unwrap().path())).max().unwrap_or(Timestamp::MIN)
}

/// Waits for the nodes' ports, which are in the genesis and so cannot change. The result keeps other runs of this test waiting: it has the
/// same ports on another loopback address.
async fn take_ports(hosts: &[Host]) -> Vec<TcpListener> {
    let mut turns = Vec::new();
    for address in hosts.iter().flat_map(|host| [&host.peer, &host.operator, &host.health]) {
        let port = address.rsplit(':').next().unwrap();
        turns.push(listen(&format!("127.0.0.2:{port}")).await);
        // Close it at once, because the node needs the port.
        drop(listen(address).await);
    }
    turns
}

async fn listen(address: &str) -> TcpListener {
    wait_until(&format!("{address}, which the kept coalition needs"), async || TcpListener::bind(address)).await
}
