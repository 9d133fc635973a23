//! Checks the state of the store that goes into a backup, and the archives that it names.

use std::fs::File;
use std::io;
use std::path::Path;

use comity_core::values::canonical::Hex32;
use comity_identity::root_cause;
use comity_store::Snapshot;

use super::manifest::{Damage, HashingReader};

/// With `may_be_elsewhere`, a missing archive is no damage.
pub(super) fn find(snapshot: &mut Snapshot, archive_folder: &Path, may_be_elsewhere: bool) -> Vec<Damage> {
    let archives = snapshot.archives();
    let problem = snapshot.first_damage().unwrap_or_else(|error| Some(root_cause(&error)));
    let problem = problem.or_else(|| archives.as_ref().err().map(|error| root_cause(error)));
    let database = problem.map(|problem| Damage::Database { problem });
    database.into_iter().chain(of_archives(&archives.unwrap_or_default(), archive_folder, may_be_elsewhere)).collect()
}

fn of_archives(named: &[(String, Hex32)], folder: &Path, may_be_elsewhere: bool) -> Option<Damage> {
    let mut damaged = named.iter().filter(|(name, digest)| match sha256(&folder.join(name)) {
        Ok(found) => found != *digest,
        Err(error) => !may_be_elsewhere || error.kind() != io::ErrorKind::NotFound,
    });
    let first = folder.join(&damaged.next()?.0).display().to_string();
    Some(Damage::Archives { count: 1 + damaged.count(), first })
}

fn sha256(path: &Path) -> io::Result<Hex32> {
    let mut file = HashingReader::new(File::open(path)?);
    io::copy(&mut file, &mut io::sink())?;
    Ok(file.sha256())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_archive_is_damage_and_a_missing_one_unless_it_is_kept_elsewhere() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name| folder.path().join(name);
        std::fs::write(at("whole"), "leaves").unwrap();
        std::fs::write(at("changed"), "loaves").unwrap();
        let named =
            ["whole", "missing", "changed"].map(|name| (name.to_owned(), Hex32(comity_core::sha256(b"leaves"))));
        let damage = |count, first| Some(Damage::Archives { count, first: at(first).display().to_string() });
        assert_eq!(of_archives(&named, folder.path(), false), damage(2, "missing"));
        assert_eq!(of_archives(&named, folder.path(), true), damage(1, "changed"));
        assert_eq!(of_archives(&named[..2], folder.path(), true), None);
    }
}
