//! Finds a member's decision key in a folder, and makes the next one in the same kind of place.

use std::path::Path;

use comity_core::KeyId;
use comity_core::signatures::dsse::PublicKey;
use comity_identity::SigningKeyFile;
use comity_identity::decision_key::{DecisionKey, KeyPlace};
use comity_identity::token::TokenKey;
use comity_offline::failure::Failure;

use crate::members::pki::DECISION_KEY_FILE;

pub(super) const SAY_WHERE: &str = "say where the new decision key is made: --token URI, or --token none for a file";

/// Looks under the file names that `comity pki init` and `comity member rotate-keys` use.
pub(super) fn find(folder: &Path, wanted: PublicKey) -> Result<Option<DecisionKey>, Failure> {
    for name in [DECISION_KEY_FILE.to_owned(), format!("signing-decision-{}.key", KeyId::of(&wanted.0))] {
        let path = folder.join(name);
        if path.exists() {
            let key = DecisionKey::load(&path).map_err(Failure::error)?;
            if PublicKey(key.verifying_key()) == wanted {
                return Ok(Some(key));
            }
        }
    }
    Ok(None)
}

/// Where the key after `present` belongs if nobody says so.
///
/// INVARIANT: if the folder knows of a token, only a present key in a file leads to another file.
pub(super) fn usual_place(folder: &Path, present: PublicKey) -> Result<KeyPlace, Failure> {
    if let Ok(Some(key)) = find(folder, present) {
        return Ok(key.place());
    }
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten();
    let mut keys = files.filter(|file| file.file_name().to_string_lossy().starts_with("signing-decision"));
    match keys.find(|file| matches!(DecisionKey::load(&file.path()), Ok(DecisionKey::Token(_)))) {
        None => Ok(KeyPlace::File),
        Some(file) => {
            Err(Failure::usage(format!("{} names a key in a token; nothing was written", file.path().display()))
                .next(SAY_WHERE))
        }
    }
}

pub(super) fn generate(place: &KeyPlace) -> Result<DecisionKey, Failure> {
    match place {
        KeyPlace::File => SigningKeyFile::generate().map(DecisionKey::File).map_err(Failure::error),
        KeyPlace::Token(uri) => TokenKey::generate(uri).map(DecisionKey::Token).map_err(|error| {
            Failure::error(format!("no key was made in {uri}: {error}"))
                .next("repeat this on the machine with the token, or name another one with --token URI")
        }),
    }
}
