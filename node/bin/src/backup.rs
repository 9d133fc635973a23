//! `comity-node backup`: signed and encrypted backups of a node that may be running.
//! It mainly uses `config`, `lifecycle`, `keys` and `host`.

mod contents;
mod create;
mod damage;
pub(crate) mod dump;
pub(crate) mod erasures_copy;
pub(crate) mod error;
pub(crate) mod files;
pub(crate) mod key;
pub(crate) mod manifest;
pub(crate) mod reader;
mod rehearsal;
mod rehearsal_error;
mod rehearsal_folder;
pub(crate) mod signers;
#[cfg(test)]
mod tests;
mod verify;
pub(crate) mod warning;
mod writer;

use std::io::Write as _;
use std::path::{Path, PathBuf};

use crate::config::Config;
use crate::config::config_file::ConfigFile;
use crate::host::node_user::NodeUser;
use error::BackupError;

#[derive(Debug, clap::Args)]
#[command(args_conflicts_with_subcommands = true, after_help = "Example:\n  comity-node backup")]
pub(crate) struct BackupArgs {
    #[command(flatten)]
    config: ConfigFile,
    /// Put a dump of PostgreSQL into the backup, which is the default
    #[arg(long)]
    pg_dump: bool,
    #[command(subcommand)]
    command: Option<BackupCommand>,
}

#[derive(Debug, clap::Subcommand)]
enum BackupCommand {
    /// Make the key that opens backups, and print the lines for node.toml
    ///
    /// If the key exists, it stays and the same lines are printed.
    #[command(after_help = "Example:\n  comity-node backup key --keys /media/safe")]
    Key {
        /// The keys folder, which is kept away from the node
        #[arg(long, value_name = "DIR")]
        keys: PathBuf,
    },
    /// Check that a backup is complete, opens with your key, and was signed by your node
    #[command(
        after_help = "Examples:\n  comity-node backup verify --keys /media/safe --rehearse\n  comity-node backup verify \
        comity-FR-20261227T031500Z.tar.age --keys /media/safe --genesis genesis.json"
    )]
    Verify(Box<verify::VerifyArgs>),
}

pub(crate) fn run(args: BackupArgs) -> Result<(), BackupError> {
    match args.command {
        None => back_up(&args.config.path),
        Some(BackupCommand::Key { keys }) => {
            let public_key = key::create_or_load(&keys)?;
            let path = keys.join(key::FILE);
            print(&format!("# {} opens the backups. Keep it, and a copy of it, away from the node.", path.display()));
            print(&format!("[backup]\npublic_keys = [\"{public_key}\"]"));
            Ok(())
        }
        Some(BackupCommand::Verify(args)) => verify::run(&args).map(|report| print(&report)),
    }
}

fn back_up(path: &Path) -> Result<(), BackupError> {
    let config = Config::load(path, std::env::vars())?;
    let failed = |source| BackupError::DataDir { path: config.data_dir.clone(), source };
    // Root would follow the links of the node's user, and leave files that the timer cannot delete.
    let user = NodeUser::owner_of(&config.data_dir).or_else(|error| match &config.backup {
        // Old backups must be deleted even if the data folder is lost.
        Some(backup) if error.kind() == std::io::ErrorKind::NotFound => {
            NodeUser::owner_of(&backup.dir).map_err(|_| error)
        }
        _ => Err(error),
    });
    let user = user.map_err(failed)?;
    user.run(|| create::back_up(path, &config, files::this_second(), &mut print)).map_err(failed)?
}

fn print(text: &str) {
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{text}");
}
