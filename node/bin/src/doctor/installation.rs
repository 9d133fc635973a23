//! The node that is examined, and the commands that several checks suggest for it.

use std::path::Path;

use crate::config::Config;
use crate::config::config_file::DEFAULT_PATH;
pub(super) use crate::host::shell::quote;

#[derive(Debug)]
pub(super) struct Installation<'a> {
    /// The file of `config`.
    pub(super) path: &'a Path,
    pub(super) config: &'a Config,
    /// The name or number of the node's user, as whom the checks run.
    pub(super) user: String,
}

impl Installation<'_> {
    /// A command of `comity-node` for this node.
    pub(super) fn command(&self, words: &str) -> String {
        format!("comity-node {words}{}", self.option("--config"))
    }

    pub(super) fn restore_key(&self) -> String {
        let restore = self.command("restore BACKUP --keys KEYS_FOLDER --store-only");
        format!("{restore}   # backups have the database key, and the database stays")
    }

    pub(super) fn edit(&self) -> String {
        format!("editor {}", quote(self.path))
    }

    /// The command that gives the node a new certificate.
    pub(super) fn renew(&self) -> String {
        if self.config.renewal.is_none() {
            return self.renew_with_authority();
        }
        // It refuses to run as root, who would leave a key that the node cannot read.
        let renew = self.command("renew");
        match self.user.parse::<u32>() {
            Ok(0) => renew,
            Ok(uid) => format!("runuser -u \"$(id -nu {uid})\" -- {renew}"),
            Err(_) => format!("runuser -u {} -- {renew}", self.user),
        }
    }

    /// The command that also renews the certificate with DNS names.
    pub(super) fn renew_with_authority(&self) -> String {
        format!("comity pki renew --member {} --keys KEYS_FOLDER{}", self.config.member, self.option("--node-config"))
    }

    /// The same if the present certificate is not one that can be renewed.
    pub(super) fn reissue(&self) -> String {
        let Config { member, incarnation, tls, renewal, .. } = self.config;
        if renewal.is_some() {
            return self.renew();
        }
        let issued = format!("KEYS_FOLDER/{}/node-node-{incarnation}", member.to_lowercase());
        format!(
            "comity pki issue --member {member} --keys KEYS_FOLDER --role node --name node-{incarnation} --force && \
             install -m 600 -o {user} {issued}.key {} && install -m 644 -o {user} {issued}.pem {}",
            quote(&tls.key),
            quote(&tls.certificate),
            user = self.user,
        )
    }

    /// Empty for the default path.
    pub(super) fn option(&self, name: &str) -> String {
        if self.path == Path::new(DEFAULT_PATH) { String::new() } else { format!(" {name} {}", quote(self.path)) }
    }
}

pub(super) const SET_CLOCK: &str = "timedatectl set-ntp true";
pub(super) const READ_LOG: &str = "journalctl -u comity-node -n 50";
pub(super) const RESTORE: &str = "comity-node restore --help";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_renewal_command_is_run_as_the_nodes_user() {
        let text = format!("{}\n[renewal]\ncommand = ['/bin/true']\n", crate::config::tests::GOOD);
        let config: Config = toml::from_str(&text).unwrap();
        let fix =
            |user: &str| Installation { path: Path::new(DEFAULT_PATH), config: &config, user: user.into() }.renew();
        assert_eq!([fix("comity"), fix("0")], ["runuser -u comity -- comity-node renew", "comity-node renew"]);
    }

    #[test]
    fn a_file_name_cannot_add_a_command_to_a_fix() {
        assert_eq!(quote(Path::new("/data/national.db-wal")), "/data/national.db-wal");
        assert_eq!(quote(Path::new("/data/a'; b")), r"'/data/a'\''; b'");
    }
}
