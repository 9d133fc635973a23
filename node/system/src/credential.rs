//! systemd credentials: read-only files in memory, which a service gets at its start. See systemd.exec(5).

use std::path::Path;

/// The variable that names their folder.
pub const FOLDER_VARIABLE: &str = "CREDENTIALS_DIRECTORY";

/// Whether a file is one, and so cannot be replaced.
pub fn is_credential(path: &Path) -> bool {
    let own = std::env::var_os(FOLDER_VARIABLE).filter(|folder| !folder.is_empty());
    path.starts_with("/run/credentials") || own.is_some_and(|folder| path.parent() == Some(Path::new(&folder)))
}

/// Whether a secret with this mode is open to others than its user. From version 254 on, systemd gives the user access
/// to a credential with an ACL, whose mask looks like the group's right to read.
pub fn is_exposed(path: &Path, mode: u32) -> bool {
    mode & 0o077 != 0 && !(mode & 0o777 == 0o440 && is_credential(path))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_credential_may_have_mode_440() {
        let exposed = |path: &str| [0o400, 0o440, 0o444].map(|mode| is_exposed(Path::new(path), mode));
        assert_eq!(exposed("/run/credentials/comity-node.service/store.key"), [false, false, true]);
        assert_eq!(exposed("/var/lib/comity/keys/store.key"), [false, true, true]);
    }
}
