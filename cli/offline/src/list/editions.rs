//! Remembers which editions of a list this machine has verified, so that a mirror cannot go back to older data
//! files, which say less.
//!
//! Each is an empty file, `verified-editions/FEDERATION/edition-6-at-14` in the state folder. No file is ever changed, so
//! commands that run at the same time lose nothing.

use std::path::Path;
use std::{fs, io};

use comity_publish::VerifiedFolder;
use comity_system::file::write_whole;

use super::proven::verify_proof_alone;
use crate::exit::Exit;
use crate::failure::Failure;
use crate::session::Session;

/// Refuses a verified folder if a newer edition was verified at its position or before. Otherwise remembers it. If the
/// state folder cannot be used, this only warns, so that a machine without one can still verify.
pub(super) fn check_and_remember(
    session: &mut Session<'_>,
    dir: &Path,
    folder: &VerifiedFolder,
) -> Result<(), Failure> {
    let index = &folder.index;
    let found = VerifiedEdition { edition: index.edition_of_files(), position: index.size };
    let newer = session.state_folder().and_then(|state| {
        let memory = state.join("verified-editions").join(index.federation.to_string());
        found.remember_unless_older(&memory).map_err(|error| Failure::error(format!("{}: {error}", memory.display())))
    });
    match newer {
        Ok(None) => Ok(()),
        Ok(Some(newer)) => {
            let message = format!(
                "{}: NOT PROVEN: it has format {} and list version {}, and this machine has verified format {} of \
                 this list at version {}. Fetch the folder from a member that publishes the newer format, or verify \
                 only the entries",
                dir.display(),
                found.edition,
                found.position,
                newer.edition,
                newer.position
            );
            Err(Failure::new(Exit::VerificationFailed, message).next(verify_proof_alone(dir)))
        }
        Err(problem) => {
            session.output.note(&format!("warning: verified editions cannot be remembered: {problem}"));
            Ok(())
        }
    }
}

/// An edition of a list, verified at a position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct VerifiedEdition {
    edition: u32,
    position: u64,
}

impl VerifiedEdition {
    /// Returns a newer edition that was verified at this position or before. If there is none, remembers this one.
    fn remember_unless_older(self, memory: &Path) -> io::Result<Option<Self>> {
        let mut earlier = Self::all_in(memory)?;
        earlier.retain(|seen| seen.position <= self.position);
        match earlier.into_iter().max_by_key(|seen| seen.edition) {
            Some(seen) if seen.edition > self.edition => Ok(Some(seen)),
            Some(seen) if seen.edition == self.edition => Ok(None),
            _ => {
                write_whole(&memory.join(format!("edition-{}-at-{}", self.edition, self.position)), b"").map(|()| None)
            }
        }
    }

    fn all_in(memory: &Path) -> io::Result<Vec<Self>> {
        let files = match fs::read_dir(memory) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            files => files?.collect::<io::Result<_>>()?,
        };
        Ok(files.iter().filter_map(|file| Self::from_name(file.file_name().to_str()?)).collect())
    }

    fn from_name(name: &str) -> Option<Self> {
        let (edition, position) = name.strip_prefix("edition-")?.split_once("-at-")?;
        Some(Self { edition: edition.parse().ok()?, position: position.parse().ok()? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_edition_is_refused_from_the_first_position_of_a_newer_one() {
        let home = tempfile::tempdir().unwrap();
        let memory = home.path().join("memory");
        let refused_by = |edition, position| {
            let newer = VerifiedEdition { edition, position }.remember_unless_older(&memory).unwrap();
            newer.map(|seen| (seen.edition, seen.position))
        };
        assert_eq!([refused_by(5, 30), refused_by(6, 10), refused_by(6, 20)], [None; 3]);
        // Verifying position 20 did not make it forget position 10.
        assert_eq!([10, 15, 30].map(|position| refused_by(5, position)), [Some((6, 10)); 3]);
        assert_eq!([refused_by(5, 9), refused_by(1, 8), refused_by(1, 9)], [None, None, Some((5, 9))]);
        assert_eq!([refused_by(6, 4), refused_by(5, 4)], [None, Some((6, 4))]);
        // A later version may share the state folder.
        assert_eq!([refused_by(7, 40), refused_by(6, 39), refused_by(6, 40)], [None, None, Some((7, 40))]);
    }
}
