//! The command line of `comity-node restore`.

use std::path::PathBuf;

use crate::config::config_file::ConfigFile;
use crate::setup::Options;

const EXAMPLES: &str = "Examples:
  comity-node restore comity-FR-20261227T031500Z.tar.age --keys /media/safe --invitation invite.json \\
    --federation 5d1e-77a0-c3b9-e2f4-861e-83c2-14c3-f466
  comity-node restore comity-FR-20261227T031500Z.tar.age --keys /media/safe --store-only";

#[derive(Debug, clap::Args)]
#[command(after_long_help = EXAMPLES)]
pub(crate) struct Args {
    /// A file that `comity-node backup` wrote
    #[arg(value_name = "BACKUP")]
    pub(super) backup: PathBuf,
    /// For an empty machine: an invitation that another member made today. Run the command again with a new one once that member has
    /// submitted the replacement of your node
    #[arg(long, value_name = "INVITE", required_unless_present = "store_only", conflicts_with = "config")]
    pub(super) invitation: Option<PathBuf>,
    /// The members have adopted the keys in the keys folder for your next node, so the recovery key signs nothing
    #[arg(long, conflicts_with_all = ["stolen", "not_stolen", "recovery_key"])]
    pub(super) by_ballot: bool,
    /// The node is installed here and stopped: restore only its national database, or only the database key if just
    /// that is lost
    #[arg(long, conflicts_with_all = ["invitation", "by_ballot", "member", "federation", "endpoint", "stolen", "not_stolen", "token", "root", "console", "days"])]
    pub(super) store_only: bool,
    /// A copy of the lost data folder's file `erasures`, which names what was destroyed, withdrawn or erased since the
    /// backup; may be repeated
    #[arg(long, value_name = "FILE")]
    pub(super) erasures: Vec<PathBuf>,
    /// A copy of the lost data folder's file `pins`, which has the pinned keys; may be repeated, and the newest counts
    #[arg(long, value_name = "FILE")]
    pub(super) pins: Vec<PathBuf>,
    /// With PostgreSQL: the database is in place, restored with the server's own tools or never lost
    #[arg(long)]
    pub(super) database_restored: bool,
    /// With PostgreSQL: only write the dump that the backup has, for pg_restore
    #[arg(long, conflicts_with = "database_restored", value_name = "FILE")]
    pub(super) dump_to: Option<PathBuf>,
    /// With PostgreSQL: go on although the database is empty or half loaded. The records that it lacks are lost
    #[arg(long, requires = "database_restored")]
    pub(super) incomplete_ok: bool,
    /// Restore the backup although it has found corruption in the database or its archives
    #[arg(long)]
    pub(super) damaged_ok: bool,
    #[command(flatten)]
    pub(super) config: ConfigFile,
    #[command(flatten)]
    pub(super) setup: Options,
}
