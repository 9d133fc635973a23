//! What was revoked while a node was down or lost is only in the keys folder. A setup or a restore hands it over.

use std::io::{self, Write as _};
use std::path::Path;

use comity_identity::revocation::folder;

use crate::config::Config;
use crate::host::node_user::NodeUser;

/// For a node that is stopped. It warns unless that has all of the folder's revocations afterwards.
pub(crate) fn adopt_revocations(keys: &Path, config: &Config) {
    if !adopt_all(keys, config).is_ok_and(|has_all| has_all) {
        let _ = writeln!(
            io::stderr(),
            "warning: the node may accept certificates that {} has revoked: run  comity-node doctor  while that is \
             mounted",
            keys.display()
        );
    }
}

fn adopt_all(keys: &Path, config: &Config) -> io::Result<bool> {
    let mut has_all = true;
    for (_, list) in folder::beside_keys(&keys.join(config.member.to_lowercase()), config.member)? {
        has_all &= NodeUser::owner_of(&config.data_dir)?.run(|| folder::adopt(&config.data_dir, &list))??;
    }
    Ok(has_all)
}
