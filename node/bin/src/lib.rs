//! The node as a program: configuration, wiring, run. `comity-node` is a thin main over this library; `comity demo` and the tests
//! start the same code as children of their own executables.
//!
//! Wires everything below it and holds no rule of its own.
#![allow(missing_docs, reason = "a comment that would only repeat the name or the error's message is left out")]

mod backup;
pub mod config;
mod console;
mod doctor;
mod host;
mod keys;
mod lifecycle;
mod members;
pub mod monitoring;
mod restore;
mod retention;
mod setup;

use crate::host::node_user::NodeUser;

use std::ffi::OsString;
use std::process::ExitCode;
use std::time::Duration;

use clap::{CommandFactory as _, Parser, Subcommand};
use comity_identity::revocation::RevocationStore;
use comity_identity::with_causes;
use comity_store::{OpenError, StoreError};
use config::Config;
use config::config_file::ConfigFile;
use tokio_util::sync::CancellationToken;

/// For each program that has a node in it. SQLite and a token's module keep the allocator of the C library.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

pub use crate::backup::warning::DEMONSTRATION_VARIABLE;
pub use comity_identity::token::TOKEN_PROCESS;
pub use console::console_files::ConsoleFileError;
pub use keys::signing_keys::UnfitKey;
pub use lifecycle::materials::{DnsMaterials, Materials};
pub use lifecycle::open::{OpenedNode, open};
pub use lifecycle::start_error::StartError;
pub use lifecycle::whole_databases::HalfCopied;
pub use monitoring::local_status::ask::AskError;
pub use monitoring::metrics::tls::MetricsTlsError;

/// The node of a member of a sanctions coalition.
#[derive(Debug, Parser)]
#[command(name = "comity-node", version, arg_required_else_help = true)]
struct CommandLine {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Set up the node on this machine, and start it
    ///
    /// Root runs this to found or join a coalition, or to replace a lost node. On a terminal it asks for what no option
    /// gives. If it is repeated, it continues where it stopped, or changes nothing.
    Setup(Box<setup::Args>),
    /// Run the node until it is stopped
    Run {
        #[command(flatten)]
        config: ConfigFile,
        /// Also stop when standard input is closed, so that the node stops when the program that started it exits
        #[arg(long)]
        until_stdin_closes: bool,
        /// For the systemd unit: begin with `config check`, and exit with 78 if no further start can succeed
        #[arg(long, hide = true)]
        as_service: bool,
    },
    /// Show the status of the node on this machine, without a certificate
    ///
    /// The node's administrator runs this, as root or as the node's own user, when `comity node status` gets no answer:
    /// for example because the node's certificate has expired or its disk is full.
    Status {
        #[command(flatten)]
        config: ConfigFile,
        /// Write it as one JSON document
        #[arg(long)]
        json: bool,
    },
    /// Write an encrypted backup while the node runs, and delete those older than store.backup_days
    ///
    /// It goes into backup.dir. Started by root, it runs as the owner of data_dir.
    Backup(backup::BackupArgs),
    /// Restore a backup: on an empty machine as this member's next node, or into the node that has lost its database
    ///
    /// It verifies the whole backup first. The node then serves once two people have declared the loss.
    Restore(Box<restore::Args>),
    /// Switch key pinning off, if nobody who could change the pinned keys can sign in
    ///
    /// Root runs this, whether or not the node runs. The access log records it, and everybody is warned until an
    /// auditor confirms it.
    #[command(after_long_help = "Example:\n  comity-node unpin")]
    Unpin {
        #[command(flatten)]
        config: ConfigFile,
    },
    /// Seal the database key and the signing keys as systemd credentials, and delete their files
    ///
    /// Root runs this on an installed node, which it restarts. systemd seals with the machine's TPM, if it has one.
    Seal(keys::seal::Args),
    /// Fetch a new certificate now, with the command in [renewal]
    ///
    /// The node does this by itself when half of its certificate's lifetime has passed. Started by root, it runs as the node's user.
    #[command(after_long_help = "Example:\n  runuser -u comity -- comity-node renew")]
    Renew(keys::renewal::command::RenewOptions),
    /// Check the node on this machine, running or not, and say what fixes each problem
    ///
    /// It checks configuration, permissions, keys, certificates, disk, database, each partner, clock, quorum and backups, and repairs
    /// nothing. Run it as root or as the node's user. The exit code is 1 if a check failed; warnings do not change it.
    #[command(after_long_help = "Examples:\n  comity-node doctor\n  comity-node doctor --json")]
    Doctor(doctor::Args),
    /// Print the firewall rules that the member list needs
    ///
    /// Partners are expected to connect from the addresses of their endpoints. Nothing is changed.
    #[command(
        after_long_help = "Examples:\n  comity-node firewall\n  comity-node firewall --nftables --from DE=192.0.2.0/24"
    )]
    Firewall(members::firewall::Args),
    /// Notifications that tell people that something waits for them
    #[command(subcommand)]
    Notify(NotifyCommand),
    /// Check the configuration without running the node
    #[command(subcommand)]
    Config(ConfigCommand),
    #[command(flatten)]
    Packaging(host::packaging::PackagingCommand),
}

#[derive(Debug, Subcommand)]
enum NotifyCommand {
    /// Send a person a test message, in the same way as the node's notifications
    Test {
        #[command(flatten)]
        config: ConfigFile,
        /// One of the people under [[notify.people]], such as desk-2 or approver/desk-2
        #[arg(long, value_name = "PERSON")]
        to: String,
    },
}

#[derive(Debug, Subcommand)]
enum ConfigCommand {
    /// Check the configuration and every file that it names: founding file, certificate, keys
    Check {
        #[command(flatten)]
        config: ConfigFile,
    },
}

/// Every command with its arguments and options, as clap describes them.
pub fn command_line() -> clap::Command {
    CommandLine::command()
}

/// Runs the program with a command line, on a runtime of its own.
pub fn main_with(arguments: impl IntoIterator<Item = OsString>) -> ExitCode {
    let arguments = Vec::from_iter(arguments);
    if arguments.get(1).is_some_and(|first| first == TOKEN_PROCESS) {
        return comity_identity::token::serve();
    }
    let line = match CommandLine::try_parse_from(&arguments) {
        Ok(line) => line,
        Err(error) => {
            let code = if error.use_stderr() { 2 } else { 0 };
            // A closed output is not an error.
            let _ = error.print();
            return ExitCode::from(code);
        }
    };
    if !matches!(line.command, Command::Seal(_) | Command::Run { .. }) {
        match keys::seal::run_with_credentials(&named_configuration(&arguments)) {
            Ok(Some(code)) => return code,
            Ok(None) => {}
            Err(error) => print_line(&mut std::io::stderr(), &format!("warning: the sealed keys do not open: {error}")),
        }
    }
    match line.command {
        Command::Seal(args) => exit_code(keys::seal::run(&args)),
        Command::Config(ConfigCommand::Check { config }) => exit_code(check_as_node(&config.path)),
        Command::Run { config, until_stdin_closes, as_service: false } => {
            exit_code(start(&config.path, until_stdin_closes))
        }
        Command::Run { config, until_stdin_closes, as_service: true } => run_service(&config.path, until_stdin_closes),
        Command::Status { config, json } => exit_code(status(&config.path, json)),
        Command::Backup(args) => exit_code(backup::run(args)),
        Command::Unpin { config } => exit_code(keys::pins::unpin(&config)),
        Command::Renew(options) => exit_code(keys::renewal::command::run(options)),
        Command::Doctor(args) => exit_code(doctor::run(args)),
        Command::Firewall(args) => exit_code(members::firewall::run(args)),
        Command::Notify(NotifyCommand::Test { config, to }) => exit_code(notify_test(&config.path, &to)),
        Command::Restore(args) => exit_code(restore::run(*args)),
        Command::Setup(args) => exit_code(setup::run(*args)),
        Command::Packaging(command) => exit_code(host::packaging::run(command, command_line())),
    }
}

/// The value of `--config`, in whichever subcommand it is.
fn named_configuration(arguments: &[OsString]) -> std::path::PathBuf {
    let matches = command_line().try_get_matches_from(arguments).unwrap_or_default();
    let levels = std::iter::successors(Some(&matches), |level| level.subcommand().map(|(_, below)| below));
    let named = levels.filter_map(|level| level.try_get_one::<std::path::PathBuf>("config").ok()?).last();
    named.cloned().unwrap_or_else(|| config::config_file::DEFAULT_PATH.into())
}

/// Prints the error, if there is one.
fn exit_code(result: Result<(), impl std::error::Error + 'static>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            print_line(&mut std::io::stderr(), &format!("error: {}", with_causes(&error)));
            ExitCode::FAILURE
        }
    }
}

/// systemd restarts the node after every failure but one that needs a person. It cannot be told that of a command
/// before the node, so the check runs in this process.
fn run_service(path: &std::path::Path, until_stdin_closes: bool) -> ExitCode {
    let checked = check(path);
    let is_unfit = checked.is_err();
    let result = checked.and_then(|()| start(path, until_stdin_closes));
    let needs_person = is_unfit || result.as_ref().is_err_and(StartError::needs_person);
    let code = exit_code(result);
    if needs_person { ExitCode::from(lifecycle::service_manager::NEEDS_PERSON) } else { code }
}

fn load(config: &std::path::Path) -> Result<Config, StartError> {
    Ok(Config::load(config, std::env::vars())?)
}

/// Root can read files that the node's user cannot.
fn check_as_node(path: &std::path::Path) -> Result<(), StartError> {
    let data_dir = load(path)?.data_dir;
    let user = NodeUser::owner_of(&data_dir).unwrap_or_else(|_| NodeUser::nearest_owner(&data_dir));
    let checked = user.run(|| check(path)).map_err(StartError::Runtime)?;
    if checked.is_err() && user.uid != 0 && rustix::process::geteuid().is_root() {
        print_line(&mut std::io::stderr(), &format!("the files were read as user {}, who owns data_dir", user.uid));
    }
    checked
}

fn check(path: &std::path::Path) -> Result<(), StartError> {
    let config = load(path)?;
    let materials = Materials::load(&config)?;
    materials.ensure_fit_last(&config)?;
    lifecycle::materials::store_location(&config)?;
    if let Some((key, problem)) = config.unfit(materials.own.voting) {
        return Err(config::ConfigError::Value { path: path.to_owned(), key, problem }.into());
    }
    ensure_notifies(path, &config)?;
    if let Some(Err(problem)) =
        config.renewal.as_ref().map(|renewal| host::program::ensure_executable(&renewal.program()))
    {
        return Err(config::ConfigError::Value { path: path.to_owned(), key: "renewal.command", problem }.into());
    }
    monitoring::metrics::tls::of_config(&config)?;
    let console = console::console_files::ConsoleFiles::load(&config)?;
    let dns = match (&materials.dns, &config.operator.dns) {
        (Some(DnsMaterials { refused: Some(refused), .. }), Some(files)) => {
            return Err(StartError::DnsCertificate { path: files.certificate.clone(), source: refused.clone() });
        }
        (Some(DnsMaterials { credentials, .. }), _) => {
            let credentials = credentials.load();
            Some(format!("{}, until {}", credentials.names().join(", "), credentials.valid_until(&materials.trust)))
        }
        _ => None,
    };
    if console.is_some() {
        RevocationStore::open(&config.data_dir, materials.trust.clone())
            .map_err(|source| StartError::DataDir { path: config.data_dir.join("revocations"), source })?;
    }
    let (mut out, credentials) = (std::io::stdout(), materials.credentials.load());
    print_line(&mut out, &format!("{}: ok", path.display()));
    for (what, value) in [
        ("member", materials.own.member.to_string()),
        ("coalition", materials.genesis.federation().to_string()),
        ("certificate", format!("{}, until {}", credentials.id(), credentials.valid_until(&materials.trust))),
        ("peer port", config.peer.listen.clone()),
        ("operator port", config.operator.listen.clone()),
        ("policies", config.policy_dir.display().to_string()),
    ] {
        print_line(&mut out, &format!("  {what:<14} {value}"));
    }
    if let Some(console) = console {
        print_line(&mut out, &format!("  {:<14} {}", "console", console.summary()));
        // No error, because the service runs this check before each start.
        for warning in console.warning(&materials.trust, config.member).into_iter().chain(console.card_warning()) {
            print_line(&mut std::io::stderr(), &format!("warning: {warning}"));
        }
    }
    if let Some(dns) = dns {
        print_line(&mut out, &format!("  {:<14} {dns}", "DNS names"));
    }
    for note in config::postgres_notes::of(&config) {
        print_line(&mut std::io::stderr(), &format!("note: {note}"));
    }
    Ok(())
}

/// Checks that the program in `[notify]` can be started on this machine.
fn ensure_notifies(path: &std::path::Path, config: &Config) -> Result<(), StartError> {
    let checked = config.notify.as_ref().map_or(Ok(()), monitoring::notify::Notify::check_program);
    checked.map_err(|(key, problem)| config::ConfigError::Value { path: path.to_owned(), key, problem }.into())
}

fn notify_test(path: &std::path::Path, to: &str) -> Result<(), StartError> {
    let config = load(path)?;
    ensure_notifies(path, &config)?;
    let settings =
        config.notify.as_ref().ok_or_else(|| monitoring::notify::TestError::Nobody { path: path.to_owned() })?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(StartError::Runtime)?;
    let sent = runtime.block_on(monitoring::notify::test(settings, to))?;
    print_line(&mut std::io::stdout(), &sent);
    Ok(())
}

fn status(path: &std::path::Path, json: bool) -> Result<(), StartError> {
    let config = load(path)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(StartError::Runtime)?;
    let status = match runtime.block_on(monitoring::local_status::ask::ask(&config)) {
        Ok(status) => status,
        Err(error @ AskError::NotRunning { .. }) => {
            // Report why it cannot start, if that can be found out.
            Materials::load(&config)
                .and_then(|materials| materials.ensure_fit_last(&config))
                .map_err(|why| StartError::NotRunning { data_dir: config.data_dir.clone(), why: Box::new(why) })?;
            return Err(error.into());
        }
        Err(error) => return Err(error.into()),
    };
    let mut out = std::io::stdout();
    if json {
        print_line(&mut out, &String::from_utf8_lossy(&comity_core::values::canonical::to_vec(&status)));
    } else {
        status.lines().iter().for_each(|line| print_line(&mut out, line));
    }
    Ok(())
}

/// Cedar reads policies by recursion, and takes several times as much of the stack where it is not optimised.
const STACK_BYTES: usize = 16 * 1024 * 1024;

/// How long to wait for running tasks after the node failed.
const AFTER_FAILURE: Duration = Duration::from_secs(1);

/// How long a node that has stopped following the list serves on before it starts again. The pause doubles while the
/// cause keeps coming back, because each start ends all connections.
const RESTART_PAUSE_MIN: Duration = Duration::from_secs(1);
const RESTART_PAUSE_MAX: Duration = Duration::from_secs(600);

fn start(path: &std::path::Path, until_stdin_closes: bool) -> Result<(), StartError> {
    let config = load(path)?;
    let _summaries = monitoring::logging::start(&config.log).map_err(StartError::Runtime)?;
    if let Some((key, problem)) = config.unfit(true) {
        tracing::warn!("{}: {key}: {problem}", path.display());
    }
    // It outlives the node's own runtime, so that no signal is missed while the node starts again.
    let signals = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
    let (signals, stop) = (signals.map_err(StartError::Runtime)?, CancellationToken::new());
    let asked = stop.clone();
    signals.spawn(async move {
        lifecycle::shutdown::requested(until_stdin_closes).await;
        asked.cancel();
    });
    let mut pause = RESTART_PAUSE_MIN;
    let result = loop {
        let began = std::time::Instant::now();
        match run_on_new_runtime(&config, pause, &stop) {
            Err(error) if starts_again(&error) && stop.is_cancelled() => break Ok(()),
            Err(error) if starts_again(&error) => tracing::info!(cause = %error, "starting again"),
            result => break result,
        }
        let has_worked = began.elapsed() > pause + RESTART_PAUSE_MAX;
        pause = if has_worked { RESTART_PAUSE_MIN } else { (pause * 2).min(RESTART_PAUSE_MAX) };
    };
    signals.shutdown_background();
    result
}

/// Whether the node must forget what it has in memory: its store was rolled back, or its log could not be written.
fn starts_again(error: &StartError) -> bool {
    matches!(error, StartError::Store(OpenError::Store(StoreError::WentBack)) | StartError::ListStopped { .. })
}

/// INVARIANT: no task and nothing that the node had in memory is left afterwards.
fn run_on_new_runtime(config: &Config, restart_pause: Duration, stop: &CancellationToken) -> Result<(), StartError> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_stack_size(STACK_BYTES).build();
    let runtime = runtime.map_err(StartError::Runtime)?;
    let deadline = Duration::from_millis(config.shutdown_deadline_ms);
    let result = runtime.block_on(lifecycle::run::run(config.clone(), restart_pause, stop.cancelled()));
    // After a failed start, nothing needs an orderly shutdown.
    runtime.shutdown_timeout(if result.as_ref().err().is_none_or(starts_again) { deadline } else { AFTER_FAILURE });
    result
}

fn print_line(to: &mut impl std::io::Write, text: &str) {
    // A closed output is not an error.
    let _ = writeln!(to, "{text}");
}
