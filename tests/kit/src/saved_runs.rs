//! The nodes that runs of the exchange's model test have left behind, from before the table `share`.
//!
//! Each archive has the folders of FR, DE and CA, FR's last backup, the members' commands in `list.json`, the time in
//! `time`, and the model in `run.json`. `tests/saved-runs/README.md` says how they were made.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::need::{Need, need};

/// Each is named after what its store has.
pub const SAVED_RUNS: [&str; 5] = ["caps", "pauses", "lost-copies", "taken-back", "withdrawn"];

/// The path of a file in the folder of the saved runs.
pub fn saved_runs_file(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../saved-runs").join(name)
}

/// Unpacks one of [`SAVED_RUNS`] into an existing folder.
///
/// # Panics
/// `tar` or `zstd` is missing, or fails.
pub fn unpack_saved_run(name: &str, into: &Path) {
    need(Need::Program("zstd"));
    let archive = saved_runs_file(&format!("{name}.tar.zst"));
    let status =
        Command::new("tar").args(["-x", "--zstd", "--no-same-owner", "-f"]).arg(&archive).arg("-C").arg(into).status();
    assert!(status.is_ok_and(|status| status.success()), "{} cannot be unpacked", archive.display());
}
