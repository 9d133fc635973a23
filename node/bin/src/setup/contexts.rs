//! Corrects the node's address in the people's contexts. An earlier run may have had another, and a backup is read after they are written.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use comity_core::members::genesis::RosterMember;
use comity_identity::key_file;
use comity_identity::pki::OPERATOR_ENDPOINT_FILE;

use super::error::{SetupError, at};
use super::options::DEFAULT_OPERATOR_LISTEN;

/// Puts the address of `listen` into the contexts in a member's folder of keys. On the same machine it replaces only the default one.
pub(super) fn correct(folder: &Path, listen: &str, is_new_machine: bool) -> Result<(), SetupError> {
    let Ok(listen) = listen.parse::<SocketAddr>() else { return Ok(()) };
    let line = |address: &str| format!("endpoint = \"{address}\"");
    let address = match row(folder)?.endpoint.rsplit_once(':') {
        Some((host, _)) if listen.ip().is_unspecified() => format!("{host}:{}", listen.port()),
        _ => listen.to_string(),
    };
    key_file::write_public(&folder.join(OPERATOR_ENDPOINT_FILE), format!("{address}\n").as_bytes(), true)?;
    let right = line(&address);
    for person in fs::read_dir(folder.join("people")).into_iter().flatten().flatten() {
        let path = person.path().join("contexts.toml");
        let text = fs::read_to_string(&path).unwrap_or_default();
        let found = text.lines().find(|found| found.starts_with("endpoint = "));
        if let Some(old) =
            found.filter(|old| *old != right && (is_new_machine || *old == line(DEFAULT_OPERATOR_LISTEN)))
        {
            key_file::write_public(&path, text.replace(old, &right).as_bytes(), true)?;
        }
    }
    Ok(())
}

/// The `member.json` in a member's folder of keys.
pub(super) fn row(folder: &Path) -> Result<RosterMember, SetupError> {
    let path = folder.join("member.json");
    serde_json::from_slice(&key_file::read_public(&path)?).map_err(|error| at(&path)(error.into()))
}
