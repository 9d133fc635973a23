//! `comity-node doctor`: checks a node and its surroundings, whether it runs or not, and says what fixes each problem.
//! It repairs nothing.
//! It mainly uses `lifecycle`, `monitoring`, `host` and `config`.

mod backup;
mod bootstrap;
mod cards;
mod console;
mod credentials;
mod database;
mod disk;
mod federation;
mod finding;
mod installation;
mod jobs;
mod key_places;
mod partners;
mod permissions;
mod revocations;
mod running;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use comity_core::counted;
use comity_identity::with_causes;

use crate::config::Config;
use crate::config::config_file::ConfigFile;
use crate::host::node_user::NodeUser;
use crate::monitoring::local_status::Standing;
use crate::monitoring::local_status::ask::{AskError, ask};
use finding::{Finding, Report, Verdict};
use installation::{Installation, quote};
use revocations::FolderLists;

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    #[command(flatten)]
    config: ConfigFile,
    /// Write the findings as one JSON document
    #[arg(long)]
    json: bool,
    /// The keys folder, whose revocation lists must be in force [default: keys.folder of the configuration]
    #[arg(long, value_name = "DIR")]
    keys: Option<PathBuf>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum DoctorError {
    #[error("{} failed: begin with the first", counted(.0, "check"))]
    Failed(usize),
    #[error("the checks cannot be run: {0}")]
    Start(#[from] std::io::Error),
}

pub(crate) fn run(args: Args) -> Result<(), DoctorError> {
    let path = args.config.path;
    let findings = match Config::load(&path, std::env::vars()) {
        Ok(config) => examine_as_node(&path, &config, args.keys.as_deref())?,
        Err(error) => {
            let fix = match std::fs::File::open(&path).map_err(|error| error.kind()) {
                Err(std::io::ErrorKind::NotFound) => "comity-node setup".to_owned(),
                Err(std::io::ErrorKind::PermissionDenied) => {
                    format!("sudo comity-node doctor --config {}", quote(&path))
                }
                Ok(_) | Err(_) => format!("editor {}", quote(&path)),
            };
            vec![Finding::failed("configuration", with_causes(&error), fix)]
        }
    };
    let report = Report::of(findings);
    let text = if args.json {
        String::from_utf8_lossy(&comity_core::values::canonical::to_vec(&report)).into_owned()
    } else {
        report.to_string()
    };
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{text}");
    match report.count(Verdict::Failed) {
        0 => Ok(()),
        failed => Err(DoctorError::Failed(failed)),
    }
}

fn examine_as_node(path: &Path, config: &Config, keys: Option<&Path>) -> std::io::Result<Vec<Finding>> {
    let user = NodeUser::nearest_owner(&config.data_dir);
    let is_packaged = NodeUser::named("comity").is_ok_and(|packaged| packaged.uid == user.uid);
    let installation =
        Installation { path, config, user: if is_packaged { "comity".to_owned() } else { user.uid.to_string() } };
    // The folder that shows whose node it is may not exist yet.
    if ![0, user.uid].contains(&rustix::process::geteuid().as_raw()) && config.data_dir.try_exists().unwrap_or(true) {
        let message = format!("only root and user {} can examine this node", installation.user);
        return Ok(vec![Finding::failed("permissions", message, format!("sudo {}", installation.command("doctor")))]);
    }
    let lists = FolderLists::read(&installation, keys);
    let sealing = key_places::of_sealing(&installation);
    let (mut findings, is_serving) = user.run(|| -> std::io::Result<_> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let examined = examine(&installation, lists.as_ref(), sealing, &runtime);
        // A lookup of a name may still be waiting.
        runtime.shutdown_background();
        Ok(examined)
    })??;
    findings.extend(jobs::check(&installation, is_serving));
    Ok(findings)
}

/// Causes come before what follows from them. Also returns whether the node serves.
fn examine(
    installation: &Installation<'_>,
    lists: Option<&FolderLists>,
    sealing: Option<Finding>,
    runtime: &tokio::runtime::Runtime,
) -> (Vec<Finding>, bool) {
    let mut findings = permissions::check(installation);
    let has_access = findings.iter().all(|finding| finding.verdict != Verdict::Failed);
    findings.extend(sealing);
    let (materials, of_files) = credentials::check(installation, has_access);
    findings.extend(of_files);
    findings.extend(lists.zip(materials.as_ref()).map(|(lists, materials)| lists.check(installation, materials)));
    findings.extend(materials.as_ref().and_then(|materials| bootstrap::check(installation, materials)));
    findings.extend(materials.as_ref().and_then(|materials| revocations::overdue(installation, materials)));
    findings.extend(console::check(installation, materials.as_ref()));
    findings.extend(permissions::stray_keys(installation));
    findings.extend(key_places::check(installation.config));
    findings.extend(disk::check(installation));
    let status = runtime.block_on(ask(installation.config));
    let is_down = matches!(status, Err(AskError::NotRunning { .. }));
    match has_access {
        true => findings.extend(database::check(installation, is_down, runtime)),
        false => findings.push(Finding::skipped("database", "the permissions must be right first")),
    }
    findings.extend(running::check(installation, &status));
    match &materials {
        Some(materials) => {
            let partners = runtime.block_on(partners::try_all(materials));
            findings.extend(partners.iter().map(|partner| partner.finding(installation)));
            findings.push(federation::clock(&partners));
            findings.extend(materials.own.voting.then(|| federation::quorum(&partners, status.as_ref().ok())));
        }
        None => {
            let skipped = |check| Finding::skipped(check, "it needs a valid certificate and the member list");
            findings.extend(["partner", "clock", "quorum"].map(skipped));
        }
    }
    findings.extend(backup::check(installation));
    (findings, status.is_ok_and(|status| status.standing == Standing::Serving))
}
