//! The files in a member's folder, and the option that names the folder.

use std::path::Path;

/// The key that signs the member's decisions.
pub(crate) const DECISION_KEY_FILE: &str = "signing-decision.key";

/// The key that signs the node's own messages.
pub(crate) const NODE_KEY_FILE: &str = "signing-node.key";

/// The key that can revoke the other two.
pub(crate) const RECOVERY_KEY_FILE: &str = "signing-recovery.key";

/// The member's row for a genesis.
pub(crate) const MEMBER_FILE: &str = "member.json";

/// `--dir DIR`, or nothing for the default folder.
pub(super) fn in_folder(dir: &Path) -> String {
    if dir == Path::new("pki") { String::new() } else { format!(" --dir {}", dir.display()) }
}
