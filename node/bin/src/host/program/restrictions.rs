//! Why a program may fail when the node starts it, although it works in a terminal: under `deploy/comity-node.service` it has fewer rights.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

/// The bits of a file's mode for `setuid` and `setgid`.
const OTHER_USER_OR_GROUP: u32 = 0o6000;

/// A hint for the message when this program failed. Empty if this process may give programs other rights than its own.
pub(super) fn hint(program: &Path) -> &'static str {
    // If it cannot be read, nothing is known.
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    hint_for(program, &status)
}

/// `status` is the text of `/proc/self/status`.
fn hint_for(program: &Path, status: &str) -> &'static str {
    let is_restricted = status.lines().any(|line| line.split_whitespace().eq(["NoNewPrivs:", "1"]));
    if !is_restricted {
        return "";
    }
    let mode = std::fs::metadata(program).map_or(0, |file| file.permissions().mode());
    if mode & OTHER_USER_OR_GROUP == 0 {
        "; under systemd the node's programs cannot change their user or group, do not see /home, and can write only in /tmp and the node's own \
         folder: deploy/README.md says which programs work"
    } else {
        "; it must change its user or group, and under systemd the node's programs cannot: deploy/README.md says which programs work"
    }
}

#[cfg(test)]
mod tests {
    use std::fs::{self, Permissions};

    use super::*;

    #[test]
    fn a_hint_is_given_only_if_rights_are_restricted() {
        let folder = tempfile::tempdir().unwrap();
        let program = folder.path().join("sendmail");
        fs::write(&program, "").unwrap();
        let (free, restricted) = ("Name:\tx\nNoNewPrivs:\t0\n", "Name:\tx\nNoNewPrivs:\t1\nSeccomp:\t2\n");
        assert_eq!((hint_for(&program, free), hint_for(&program, "")), ("", ""));
        assert!(hint_for(&program, restricted).contains("do not see /home"));
        assert!(hint_for(Path::new("/no/such/program"), restricted).contains("do not see /home"));
        fs::set_permissions(&program, Permissions::from_mode(0o2755)).unwrap();
        assert!(hint_for(&program, restricted).contains("must change its user or group"));
        assert_eq!(hint_for(&program, free), "");
    }
}
