//! Corrects the people's contexts if the node takes over its port for them from a backup, which is read after they are written.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use comity_core::genesis::RosterMember;
use comity_identity::key_file;

use super::error::{SetupError, at};
use super::options::DEFAULT_OPERATOR_LISTEN;

/// Replaces the default address in the contexts in a member's folder of keys by that of `listen`.
pub(super) fn correct(folder: &Path, listen: &str) -> Result<(), SetupError> {
    let Some(listen) = listen.parse::<SocketAddr>().ok().filter(|_| listen != DEFAULT_OPERATOR_LISTEN) else {
        return Ok(());
    };
    let line = |address: &str| format!("endpoint = \"{address}\"");
    for person in fs::read_dir(folder.join("people")).into_iter().flatten().flatten() {
        let path = person.path().join("contexts.toml");
        let Some(text) = fs::read_to_string(&path).ok().filter(|text| text.contains(&line(DEFAULT_OPERATOR_LISTEN)))
        else {
            continue;
        };
        let address = match row(folder)?.endpoint.rsplit_once(':') {
            Some((host, _)) if listen.ip().is_unspecified() => format!("{host}:{}", listen.port()),
            _ => listen.to_string(),
        };
        key_file::write_public(&path, text.replace(&line(DEFAULT_OPERATOR_LISTEN), &line(&address)).as_bytes(), true)?;
    }
    Ok(())
}

/// The `member.json` in a member's folder of keys.
pub(super) fn row(folder: &Path) -> Result<RosterMember, SetupError> {
    let path = folder.join("member.json");
    serde_json::from_slice(&key_file::read_public(&path)?).map_err(|error| at(&path)(error.into()))
}
