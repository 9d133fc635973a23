//! The authority in a member's folder that issues only the console's certificate.

use std::path::Path;

use comity_identity::pki::{CONSOLE_AUTHORITY_FILE, is_console_authority_for};
use comity_identity::{Authority, DnsName, key_file};
use comity_offline::failure::Failure;
use comity_system::now;

use super::folder::remove;

/// One that ends sooner is replaced, because no certificate can outlive it.
const LEFT_MIN_S: i64 = 366 * 86_400;

/// Its certificate. `None` if the folder has none.
pub(crate) fn certificate(folder: &Path) -> Option<String> {
    String::from_utf8(key_file::read_public(&folder.join(CONSOLE_AUTHORITY_FILE)).ok()?).ok()
}

/// Opens it, or makes a new one if there is none for these names. `member` is the member's own authority.
pub(crate) fn open_or_create(member: &Authority, folder: &Path, names: &[DnsName]) -> Result<Authority, Failure> {
    if certificate(folder).is_some_and(|pem| is_console_authority_for(&pem, names)) {
        let existing = member.load_for_console(folder).map_err(Failure::error)?;
        if existing.not_after().as_seconds() - now().as_seconds() > LEFT_MIN_S {
            return Ok(existing);
        }
    }
    let new = member.create_for_console(names, now()).map_err(Failure::error)?;
    // An interruption must not leave the old certificate beside the new key.
    delete(folder)?;
    new.save_files(&folder.join(CONSOLE_AUTHORITY_FILE), true).map_err(Failure::error)?;
    Ok(new)
}

/// Deletes it, so that the next certificate for the console gets a new one.
pub(crate) fn delete(folder: &Path) -> Result<(), Failure> {
    let certificate = folder.join(CONSOLE_AUTHORITY_FILE);
    remove(&certificate)?;
    remove(&certificate.with_extension("key"))
}
