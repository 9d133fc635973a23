//! A federation in one folder: for each member an authority, keys, people, and a node that runs as a process of its own.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use comity_core::members::genesis::{Genesis, GenesisDocument, RosterMember};
use comity_core::members::rule::Rules;
use comity_core::signatures::dsse::PublicKey;
use comity_core::{MemberId, Role, Tier, Timestamp};
use comity_identity::{Authority, PkiError, SigningKeyError, SigningKeyFile};
use comity_node::config::Config;

use crate::people;
use crate::ports::free_ports;
use crate::runner::StepError;

/// How to start a node: a program, and its arguments before `run --config FILE`.
#[derive(Debug, Clone)]
pub struct NodeProgram {
    pub program: PathBuf,
    pub arguments: Vec<String>,
}

/// The role and the name of a member's person.
pub type Person = (Role, &'static str);

/// The people of each member in the demonstration.
pub const PEOPLE: &[Person] = &[
    (Role::Operator, "desk-1"),
    (Role::Approver, "desk-2"),
    (Role::Policy, "legal-1"),
    // The same person in another role, to show that one person cannot approve their own request.
    (Role::Approver, "desk-1"),
    (Role::Auditor, "audit-1"),
    (Role::Admin, "ops-1"),
];

/// Why a federation could not be made or started.
#[derive(Debug, thiserror::Error)]
pub enum FederationError {
    /// A file or socket cannot be used.
    #[error("{what}: {source}")]
    Io {
        /// What was being done.
        what: String,
        source: io::Error,
    },
    #[error(transparent)]
    Pki(#[from] PkiError),
    #[error(transparent)]
    KeyFile(#[from] comity_identity::key_file::KeyFileError),
    #[error(transparent)]
    SigningKey(#[from] SigningKeyError),
    #[error("founding file: {0}")]
    Genesis(#[from] comity_core::Violations),
    #[error(transparent)]
    Config(#[from] comity_node::config::ConfigError),
    /// A node exited before it was ready.
    #[error("the node of {member} exited before it was ready; its log is {log}:\n{tail}")]
    Ended {
        member: MemberId,
        log: PathBuf,
        /// The last lines of its log.
        tail: String,
    },
    #[error("the people of {member} could not be cleared: {source}")]
    People { member: MemberId, source: Box<StepError> },
    /// A node did not serve in time.
    #[error("the node of {member} was not ready within {seconds} s; its log is {log}")]
    Slow { member: MemberId, seconds: u64, log: PathBuf },
}

pub(crate) fn io_error(what: impl Into<String>) -> impl FnOnce(io::Error) -> FederationError {
    let what = what.into();
    move |source| FederationError::Io { what, source }
}

/// The folder and the ports of one member or recipient.
#[derive(Debug, Clone)]
pub struct Host {
    pub member: MemberId,
    /// Whether it votes. Recipients do not.
    pub voting: bool,
    pub folder: PathBuf,
    /// The address at which its node listens for other nodes.
    pub peer: String,
    /// The address at which its node listens for people.
    pub operator: String,
    /// The address at which its node serves its health.
    pub health: String,
}

impl Host {
    /// The name of a person's context in the federation's contexts file.
    pub fn context(&self, role: Role, name: &str) -> String {
        format!("{}-{role}-{name}", self.member.to_lowercase())
    }

    /// The path of the node's configuration.
    pub fn config(&self) -> PathBuf {
        self.folder.join("node.toml")
    }

    /// The path of the file with the node's output.
    pub fn log(&self) -> PathBuf {
        self.folder.join("node.log")
    }
}

/// What a federation consists of.
#[derive(Debug, Clone)]
pub struct Plan {
    /// The name of the coalition.
    pub name: String,
    /// The members, all with a vote.
    pub members: Vec<MemberId>,
    /// The recipients, without a vote.
    pub recipients: Vec<MemberId>,
    pub rules: Rules,
    /// The version of the rules to start with.
    pub rules_version: u32,
    /// Settings for every node, as TOML sections. They replace the defaults.
    pub settings: String,
}

/// A federation in a folder.
#[derive(Debug)]
pub struct Federation {
    pub folder: PathBuf,
    pub genesis: Genesis,
    /// The members in the order of the plan, then the recipients.
    pub hosts: Vec<Host>,
    /// Those whose people are cleared to SECRET as soon as their node serves.
    pub to_clear: BTreeSet<MemberId>,
    nodes: Vec<Option<NodeProcess>>,
    programs: Vec<NodeProgram>,
}

#[derive(Debug)]
struct NodeProcess {
    child: Child,
}

impl Federation {
    /// Writes authorities, keys, people, genesis, configurations and contexts into an empty folder. Uses free ports of 127.0.0.1.
    ///
    /// # Errors
    /// A file cannot be written, or there is no free port.
    pub fn lay_out(folder: &Path, plan: &Plan, program: NodeProgram) -> Result<Self, FederationError> {
        let now = comity_system::now();
        let voting = plan.members.iter().map(|member| (*member, true));
        let parties: Vec<(MemberId, bool)> =
            voting.chain(plan.recipients.iter().map(|party| (*party, false))).collect();
        let ports = free_ports(parties.len() * 3).map_err(io_error("find free ports on 127.0.0.1"))?;
        let mut hosts = Vec::new();
        let mut roster = Vec::new();
        for ((member, voting), ports) in parties.into_iter().zip(ports.chunks(3)) {
            let address = |n: usize| format!("127.0.0.1:{}", ports.get(n).copied().unwrap_or_default());
            let host = Host {
                member,
                voting,
                folder: folder.join(member.to_lowercase()),
                peer: address(0),
                operator: address(1),
                health: address(2),
            };
            roster.push(lay_out_host(&host, now)?);
            hosts.push(host);
        }
        let document = GenesisDocument {
            format: Genesis::FORMAT.into(),
            name: plan.name.clone(),
            created: now,
            entry_prefix: "CW".into(),
            rules_version: plan.rules_version,
            rules: plan.rules,
            members: roster,
        };
        let bytes = comity_core::values::canonical::to_vec(&document);
        let genesis = Genesis::from_bytes(&bytes)?;
        write(&folder.join("genesis.json"), &bytes)?;
        for host in &hosts {
            write(&host.folder.join("genesis.json"), &bytes)?;
            write(&host.config(), config_text(host, &plan.settings).as_bytes())?;
        }
        write(&folder.join("contexts.toml"), contexts_text(&hosts).as_bytes())?;
        let mut federation = Self::of(folder, genesis, hosts, program);
        federation.to_clear = federation.hosts.iter().map(|host| host.member).collect();
        Ok(federation)
    }

    /// Opens a federation that is in a folder already, for example from `comity demo --keep`. Does not start its nodes.
    ///
    /// # Errors
    /// The genesis or a node's configuration cannot be read.
    pub fn open(folder: &Path, program: NodeProgram) -> Result<Self, FederationError> {
        let path = folder.join("genesis.json");
        let genesis = Genesis::from_bytes(&fs::read(&path).map_err(io_error(path.display().to_string()))?)?;
        let mut hosts = Vec::new();
        for row in genesis.members().values() {
            let folder = folder.join(row.member.to_lowercase());
            let config = Config::load(&folder.join("node.toml"), std::iter::empty())?;
            hosts.push(Host {
                member: row.member,
                voting: row.voting,
                folder,
                peer: config.peer.listen,
                operator: config.operator.listen,
                health: config.health.map(|health| health.listen).unwrap_or_default(),
            });
        }
        Ok(Self::of(folder, genesis, hosts, program))
    }

    fn of(folder: &Path, genesis: Genesis, hosts: Vec<Host>, program: NodeProgram) -> Self {
        let nodes = hosts.iter().map(|_| None).collect();
        let programs = vec![program; hosts.len()];
        Self { folder: folder.to_owned(), genesis, hosts, to_clear: BTreeSet::new(), nodes, programs }
    }

    /// Sets the program for the next start of one node, for example another version.
    pub fn set_program(&mut self, host: usize, program: NodeProgram) {
        if let Some(place) = self.programs.get_mut(host) {
            *place = program;
        }
    }

    /// The path of the contexts file, for `comity --config`.
    pub fn contexts(&self) -> PathBuf {
        self.folder.join("contexts.toml")
    }

    /// Finds a member or recipient.
    pub fn host(&self, member: &str) -> Option<&Host> {
        self.hosts.iter().find(|s| s.member.as_str() == member)
    }

    /// The members with a vote.
    pub fn voters(&self) -> impl Iterator<Item = &Host> {
        self.hosts.iter().filter(|host| host.voting)
    }

    /// Starts every node that is not running, and waits until all serve.
    ///
    /// # Errors
    /// A node ended, or did not serve in time.
    pub async fn start(&mut self, patience: Duration) -> Result<(), FederationError> {
        for n in 0..self.hosts.len() {
            self.spawn(n)?;
        }
        for n in 0..self.hosts.len() {
            self.wait_serving(n, patience).await?;
        }
        Ok(())
    }

    /// Starts one node, without waiting until it serves.
    ///
    /// # Errors
    /// The process cannot be started.
    pub fn spawn(&mut self, host: usize) -> Result<(), FederationError> {
        let (Some(place), Some(node), Some(program)) =
            (self.hosts.get(host), self.nodes.get_mut(host), self.programs.get(host))
        else {
            return Ok(());
        };
        if node.is_some() {
            return Ok(());
        }
        let log = fs::OpenOptions::new().create(true).append(true).open(place.log());
        let log = log.map_err(io_error(place.log().display().to_string()))?;
        let errors = log.try_clone().map_err(io_error("node.log"))?;
        let child = Command::new(&program.program)
            .args(&program.arguments)
            .args(["run", "--until-stdin-closes", "--config"])
            .arg(place.config())
            .env(comity_node::DEMONSTRATION_VARIABLE, "1")
            // The node ends when this pipe is closed. So no process stays behind, however its parent ends.
            .stdin(Stdio::piped())
            .stdout(log)
            .stderr(errors)
            .spawn()
            .map_err(io_error(format!("start the node of {}", place.member)))?;
        *node = Some(NodeProcess { child });
        Ok(())
    }

    /// Waits until one node says that it serves. The first time, its people then apply their table.
    ///
    /// # Errors
    /// It ended, or did not serve in time.
    pub async fn wait_serving(&mut self, host: usize, patience: Duration) -> Result<(), FederationError> {
        let begin = Instant::now();
        loop {
            let (Some(place), Some(Some(node))) = (self.hosts.get(host), self.nodes.get_mut(host)) else {
                return Ok(());
            };
            if node.child.try_wait().map_err(io_error("wait for a node"))?.is_some() {
                let text = fs::read_to_string(place.log()).unwrap_or_default();
                let lines: Vec<&str> = text.lines().collect();
                let tail = lines.get(lines.len().saturating_sub(8)..).unwrap_or_default().join("\n");
                let ended = FederationError::Ended { member: place.member, log: place.log(), tail };
                if let Some(node) = self.nodes.get_mut(host) {
                    *node = None;
                }
                return Err(ended);
            }
            if is_serving(&place.health).await {
                let member = place.member;
                if self.to_clear.remove(&member) {
                    let officer = place.context(Role::Policy, "legal-1");
                    let approver = place.context(Role::Approver, "desk-2");
                    let cleared = Box::pin(people::clear_to_secret(&self.folder, &officer, &approver)).await;
                    cleared.map_err(|error| FederationError::People { member, source: Box::new(error) })?;
                }
                return Ok(());
            }
            if begin.elapsed() > patience {
                return Err(FederationError::Slow {
                    member: place.member,
                    seconds: patience.as_secs(),
                    log: place.log(),
                });
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    }

    /// The process id of a node, while it runs.
    pub fn process_id(&self, host: usize) -> Option<u32> {
        self.nodes.get(host).and_then(|n| n.as_ref()).map(|n| n.child.id())
    }

    /// Kills one node at once, as `kill -9` does.
    pub fn kill(&mut self, host: usize) {
        if let Some(mut node) = self.nodes.get_mut(host).and_then(Option::take) {
            let _ = node.child.kill();
            let _ = node.child.wait();
        }
    }

    /// Asks one node to end, and waits for that. Kills it after the deadline.
    pub async fn stop(&mut self, host: usize, deadline: Duration) {
        if let Some(node) = self.nodes.get_mut(host).and_then(Option::take) {
            end(node, deadline).await;
        }
    }

    /// Asks all nodes to end, and waits for that.
    pub async fn shut_down(&mut self, deadline: Duration) {
        let mut nodes: Vec<NodeProcess> = self.nodes.iter_mut().filter_map(Option::take).collect();
        for node in &mut nodes {
            drop(node.child.stdin.take());
        }
        for node in nodes {
            end(node, deadline).await;
        }
    }
}

impl Drop for Federation {
    fn drop(&mut self) {
        for host in 0..self.nodes.len() {
            self.kill(host);
        }
    }
}

async fn end(mut node: NodeProcess, deadline: Duration) {
    drop(node.child.stdin.take());
    let begin = Instant::now();
    while begin.elapsed() < deadline {
        match node.child.try_wait() {
            Ok(None) => tokio::time::sleep(Duration::from_millis(20)).await,
            _ => return,
        }
    }
    let _ = node.child.kill();
    let _ = node.child.wait();
}

async fn is_serving(address: &str) -> bool {
    use tonic_health::pb::health_check_response::ServingStatus;
    use tonic_health::pb::health_client::HealthClient;
    let Ok(endpoint) = tonic::transport::Endpoint::from_shared(format!("http://{address}")) else { return false };
    let endpoint = endpoint.connect_timeout(Duration::from_secs(1)).timeout(Duration::from_secs(1));
    let Ok(channel) = endpoint.connect().await else { return false };
    let request = tonic_health::pb::HealthCheckRequest { service: String::new() };
    match HealthClient::new(channel).check(request).await {
        Ok(answer) => answer.into_inner().status == ServingStatus::Serving as i32,
        Err(_) => false,
    }
}

const DAY: Duration = Duration::from_secs(24 * 3600);

fn lay_out_host(host: &Host, now: Timestamp) -> Result<RosterMember, FederationError> {
    fs::create_dir_all(host.folder.join("policies")).map_err(io_error(host.folder.display().to_string()))?;
    let domain = format!("{}.comity.example", host.member.to_lowercase());
    let trust_domain = domain.parse().map_err(PkiError::from)?;
    let authority = Authority::create(host.member, &trust_domain, now, 730)?;
    authority.save(&host.folder, false)?;
    authority.issue(Role::Node, "node-1", now, DAY * 30)?.save(&host.folder, false)?;
    for (role, name) in PEOPLE {
        authority.issue(*role, name, now, DAY * 7)?.save(&host.folder, false)?;
    }
    let key = |name: &str| -> Result<PublicKey, FederationError> {
        let key = SigningKeyFile::generate()?;
        key.save(&host.folder.join(format!("signing-{name}.key")), false)?;
        Ok(PublicKey(key.verifying_key()))
    };
    Ok(RosterMember {
        member: host.member,
        trust_domain,
        roots_pem: vec![authority.certificate_pem().to_owned()],
        decision_key: key("decision")?,
        node_key: key("node")?,
        recovery_key: key("recovery")?,
        endpoint: host.peer.clone(),
        ceiling: Tier::Secret,
        voting: host.voting,
        implements: Default::default(),
        contact: None,
    })
}

fn config_text(host: &Host, settings: &str) -> String {
    format!(
        "member = \"{member}\"\ndata_dir = \"data\"\ngenesis = \"genesis.json\"\npolicy_dir = \"policies\"\n\n\
         [tls]\ncertificate = \"node-node-1.pem\"\nkey = \"node-node-1.key\"\n\n\
         [keys]\nnode = \"signing-node.key\"\ndecision = \"signing-decision.key\"\n\n\
         [peer]\nlisten = \"{peer}\"\n\n[operator]\nlisten = \"{operator}\"\n\n[health]\nlisten = \"{health}\"\n\n{settings}",
        member = host.member,
        peer = host.peer,
        operator = host.operator,
        health = host.health,
    )
}

fn contexts_text(hosts: &[Host]) -> String {
    let mut text = String::new();
    if let (Some(host), Some((role, name))) = (hosts.first(), PEOPLE.first()) {
        text.push_str(&format!("current = \"{}\"\n", host.context(*role, name)));
    }
    for host in hosts {
        for (role, name) in PEOPLE {
            let folder = host.member.to_lowercase();
            text.push_str(&format!(
                "\n[context.{context}]\nendpoint = \"{endpoint}\"\ncertificate = \"{folder}/{role}-{name}.pem\"\n\
                 key = \"{folder}/{role}-{name}.key\"\ngenesis = \"genesis.json\"\n",
                context = host.context(*role, name),
                endpoint = host.operator,
            ));
        }
    }
    text
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), FederationError> {
    fs::write(path, bytes).map_err(io_error(path.display().to_string()))
}
