//! The files in a member's folder, and the option that names the folder.

use std::path::Path;

/// Signs deciding commands.
pub(crate) const DECISION_KEY_FILE: &str = "signing-decision.key";

/// Signs what the node says.
pub(crate) const NODE_KEY_FILE: &str = "signing-node.key";

/// Revokes the other two.
pub(crate) const RECOVERY_KEY_FILE: &str = "signing-recovery.key";

/// The member's row for a genesis.
pub(crate) const MEMBER_FILE: &str = "member.json";

/// `--dir DIR` where it is not the default.
pub(super) fn in_folder(dir: &Path) -> String {
    if dir == Path::new("pki") { String::new() } else { format!(" --dir {}", dir.display()) }
}
