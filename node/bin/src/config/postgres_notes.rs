//! What `comity-node config check` notes of a store in PostgreSQL. Neither note keeps the node from starting.

use std::process::Command;

use comity_store::StoreLocation;

use crate::config::Config;

pub(crate) fn of(config: &Config) -> Vec<&'static str> {
    let Some(url) = &config.store.url else { return Vec::new() };
    let mut notes = Vec::new();
    if config.backup.is_some() && !has_pg_dump() {
        notes.push("pg_dump is missing, so no backup can be made: install the postgresql-client of your server");
    }
    if StoreLocation::is_verified_by_default(url) {
        notes.push(
            "store.url has no sslmode, so it is verify-full: the server needs a certificate for the host in the URL, \
             of X.509 version 3, with a subjectAltName and without the CA flag, from an authority in sslrootcert or \
             of the system",
        );
    }
    notes
}

fn has_pg_dump() -> bool {
    Command::new("pg_dump").arg("--version").output().is_ok_and(|output| output.status.success())
}
