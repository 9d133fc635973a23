//! Refuses the options of a repeated setup that differ from what an earlier run has written, so that none is ignored.

use std::path::Path;

use comity_identity::key_file::read_public;
use comity_identity::{passphrase, pki};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use crate::config::Config;
use crate::setup::contexts;
use crate::setup::error::SetupError;
use crate::setup::options::Options;

/// An option, its value in a file, and the given one.
type ComparedOption = (&'static str, String, Option<String>);

fn first_difference(all: impl IntoIterator<Item = ComparedOption>) -> Option<(&'static str, String, String)> {
    all.into_iter().find_map(|(setting, found, given)| Some((setting, found.clone(), given.filter(|it| *it != found)?)))
}

/// Compares the `member.json` in a folder, if there is one. `endpoint` is `None` where it can still be changed.
pub(super) fn ensure_same_row(folder: &Path, options: &Options, endpoint: Option<&String>) -> Result<(), SetupError> {
    let path = folder.join("member.json");
    if !path.exists() {
        return Ok(());
    }
    let row = contexts::row(folder)?;
    let roots = certificates(row.roots_pem.join("\n").as_bytes());
    for file in &options.pki_root {
        if !certificates(&read_public(file)?).iter().all(|root| roots.contains(root)) {
            let (found, given) = ("certificate".to_owned(), file.display().to_string());
            return Err(SetupError::OtherRow { path, setting: "another root", found, given });
        }
    }
    let difference = first_difference([
        ("the endpoint", row.endpoint, endpoint.cloned()),
        ("the trust domain", row.trust_domain.to_string(), options.trust_domain.as_ref().map(ToString::to_string)),
        ("the ceiling", row.ceiling.to_string(), options.ceiling.map(|ceiling| ceiling.to_string())),
        ("voting", row.voting.to_string(), options.recipient.then(|| false.to_string())),
    ]);
    difference.map_or(Ok(()), |(setting, found, given)| Err(SetupError::OtherRow { path, setting, found, given }))
}

fn certificates(pem: &[u8]) -> Vec<CertificateDer<'static>> {
    CertificateDer::pem_slice_iter(pem).map_while(Result::ok).collect()
}

/// If a passphrase is asked for, the keys in this folder must have one.
pub(super) fn ensure_encrypted(folder: &Path, options: &Options) -> Result<(), SetupError> {
    let keys =
        [pki::AUTHORITY_KEY_FILE, "signing-recovery.key"].map(|name| passphrase::is_encrypted(&folder.join(name)).ok());
    let are_plain = keys.contains(&Some(false)) && !keys.contains(&Some(true));
    if are_plain && (options.encrypt || options.passphrase_file.is_some()) {
        return Err(SetupError::NotEncrypted { folder: folder.to_owned() });
    }
    Ok(())
}

/// A repeated setup issues no certificate again that is still valid.
pub(super) fn ensure_same_days(folder: &Path, options: &Options) -> Result<(), SetupError> {
    let issued = read_public(&folder.join("admin-ops-1.pem")).ok().and_then(|pem| pki::CertificateInfo::from_pem(&pem));
    let Some((issued, given)) = issued.zip(options.days) else { return Ok(()) };
    let found = issued.lifetime().as_secs() / pki::days(1).as_secs();
    if found == u64::from(given) || issued.not_after < comity_system::now() {
        return Ok(());
    }
    Err(SetupError::OtherDays { folder: folder.to_owned(), found })
}

fn has_same_console(config: &Config, options: &Options) -> Result<bool, SetupError> {
    let Some(given) = &options.console else { return Ok(true) };
    let Some(console) = &config.console else { return Ok(false) };
    if let Some(certificate) = &options.console_certificate
        && read_public(certificate)? != read_public(&console.certificate)?
    {
        return Ok(false);
    }
    let has_port = given.port.is_none_or(|port| console.listen.ends_with(&format!(":{port}")));
    Ok(has_port && console.dns_names().contains(&given.host))
}

/// Compares an installed node's settings. The error has no values, because a URL may have a password.
pub(super) fn ensure_same_settings(path: &Path, config: &Config, options: &Options) -> Result<(), SetupError> {
    if let Some(given) = &options.certificate
        && read_public(given)? != read_public(&config.tls.certificate)?
    {
        return Err(SetupError::OtherSetting { path: path.to_owned(), setting: "tls.certificate" });
    }
    if !has_same_console(config, options)? {
        return Err(SetupError::OtherSetting {
            path: path.to_owned(),
            setting: "[console] (docs/how-to/serve-console.md)",
        });
    }
    let file = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_owned()).display().to_string();
    let (store, health) = (&config.store, config.health.as_ref().map(|health| health.listen.clone()));
    let difference = first_difference([
        ("store.url", store.url.clone().unwrap_or_default(), options.store_url.clone()),
        (
            "store.password_file",
            store.password_file.as_deref().map(file).unwrap_or_default(),
            options.store_password_file.as_deref().map(file),
        ),
        ("peer.listen", config.peer.listen.clone(), options.listen.map(|it| it.to_string())),
        ("operator.listen", config.operator.listen.clone(), options.operator_listen.map(|it| it.to_string())),
        ("health.listen", health.unwrap_or_default(), options.health_listen.map(|it| it.to_string())),
    ]);
    difference.map_or(Ok(()), |(setting, ..)| Err(SetupError::OtherSetting { path: path.to_owned(), setting }))
}
