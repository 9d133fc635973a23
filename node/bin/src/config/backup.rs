//! `[backup]`: where backups go, and who can read them.

use std::path::PathBuf;

use serde::Deserialize;

use super::error::Problem;

const PUBLIC_KEYS_MAX: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Backup {
    /// Post-quantum keys of age, as `age1pq1…`. The private half of any one of them opens a backup.
    pub public_keys: Vec<String>,
    #[serde(default = "default_dir")]
    pub dir: PathBuf,
    /// The node warns if the newest backup is older.
    #[serde(default = "default_warn_after_days")]
    pub warn_after_days: u32,
    /// Archives of the access log were moved away, so a missing one is no damage.
    #[serde(default)]
    pub archives_elsewhere: bool,
}

impl Backup {
    /// The valid keys. After [`Self::check`] these are all.
    pub(crate) fn parsed_keys(&self) -> Vec<age::pq::Recipient> {
        self.public_keys.iter().filter_map(|key| key.parse().ok()).collect()
    }

    /// `backup_days` is that of `[store]`.
    pub(super) fn check(&self, backup_days: u32) -> Result<(), Problem> {
        // The message does not repeat the value, which may be a private key.
        if !(1..=PUBLIC_KEYS_MAX).contains(&self.public_keys.len()) || self.parsed_keys().len() < self.public_keys.len()
        {
            let problem = format!(
                "expected 1 to {PUBLIC_KEYS_MAX} public keys that begin with age1pq1, as `comity-node backup key` prints one"
            );
            return Err(("backup.public_keys", problem));
        }
        if !(1..=366).contains(&self.warn_after_days) {
            return Err(("backup.warn_after_days", "expected 1 to 366".into()));
        }
        if backup_days == 0 {
            return Err((
                "store.backup_days",
                "0 tells partners that there are no backups: raise it, or remove [backup]".into(),
            ));
        }
        Ok(())
    }
}

fn default_dir() -> PathBuf {
    "/var/backups/comity".into()
}

fn default_warn_after_days() -> u32 {
    2
}
