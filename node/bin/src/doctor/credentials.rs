//! Checks the files that the configuration names, as the start does: genesis, certificate with its chain, and signing keys.

use std::path::Path;

use comity_core::messages::warning::WARNED_DAYS;
use comity_core::signatures::dsse::PublicKey;
use comity_core::{KeyId, counted};
use comity_identity::revocation::RevocationStore;
use comity_identity::{ChainError, RefusedCertificate, with_causes};
use comity_system::now;

use super::finding::Finding;
use super::installation::{Installation, READ_LOG, SET_CLOCK, quote};
use crate::lifecycle::materials::Materials;
use crate::lifecycle::start_error::StartError;

const DAY_S: i64 = 86_400;

/// Also returns the files, if they could be loaded. Without `has_access`, a failure is probably one that was reported already.
pub(super) fn check(installation: &Installation<'_>, has_access: bool) -> (Option<Materials>, Vec<Finding>) {
    let config = installation.config;
    let mut findings = settings(installation);
    let materials = match Materials::load(config) {
        Ok(materials) => materials,
        Err(_) if !has_access => {
            findings.extend(
                ["certificate", "keys"].map(|check| Finding::skipped(check, "the permissions must be right first")),
            );
            return (None, findings);
        }
        Err(error) => return (None, std::iter::once(refusal_finding(installation, &error)).chain(findings).collect()),
    };
    if let Some((key, problem)) = config.unfit(materials.own.voting) {
        findings.push(Finding::failed("configuration", format!("{key}: {problem}"), installation.edit()));
    }
    if findings.is_empty() {
        let message = format!("node of {} in coalition {}", config.member, materials.genesis.federation());
        findings.push(Finding::ok("configuration", message));
    }
    // With the stored revocation lists, a revoked certificate is refused here as by the node.
    if let Err(error) = RevocationStore::open(&config.data_dir, materials.trust.clone()) {
        findings.push(Finding::failed(
            "certificate",
            format!("the revocation lists cannot be read: {error}"),
            READ_LOG,
        ));
    }
    findings.push(certificate(installation, &materials));
    findings.extend(authority(&materials));
    if let Some(refused) = materials.dns.as_ref().and_then(|dns| dns.refused.as_ref()) {
        findings.push(Finding::failed(
            "certificate",
            format!("operator.dns.certificate: {refused}"),
            installation.renew_with_authority(),
        ));
    }
    findings.push(match materials.ensure_fit_last(config) {
        // The chain is checked after the keys, and was reported above.
        Ok(()) | Err(StartError::Chain { .. } | StartError::WrongAuthority { .. }) => {
            Finding::ok("keys", "the signing keys are those of the member list")
        }
        Err(error) => refusal_finding(installation, &error),
    });
    (Some(materials), findings)
}

/// The problems of settings that need no roster.
fn settings(installation: &Installation<'_>) -> Vec<Finding> {
    let config = installation.config;
    let notify = config
        .notify
        .as_ref()
        .and_then(|notify| notify.check_program().err())
        .map(|(key, problem)| format!("{key}: {problem}"));
    let renewal =
        config.renewal.as_ref().and_then(|renewal| crate::host::program::ensure_executable(&renewal.program()).err());
    let renewal = renewal.map(|problem| format!("renewal.command: {problem}"));
    let metrics = crate::monitoring::metrics::tls::of_config(config).err().map(|error| with_causes(&error));
    [notify, renewal, metrics]
        .into_iter()
        .flatten()
        .map(|problem| Finding::failed("configuration", problem, installation.edit()))
        .collect()
}

fn refusal_finding(installation: &Installation<'_>, error: &StartError) -> Finding {
    let (config, message) = (installation.config, with_causes(error));
    match error {
        StartError::Credentials(_)
        | StartError::WrongCertificate { .. }
        | StartError::WrongAuthority { .. }
        | StartError::Chain { .. } => Finding::failed("certificate", message, installation.reissue()),
        StartError::CertificateEnded { .. } => Finding::failed("certificate", message, installation.renew()),
        StartError::SigningKey(_) | StartError::UnfitKey(_) if !config.sealed.names().is_empty() => {
            let message = format!("{message}. The keys are sealed: only root can open them while the node is down");
            Finding::failed("keys", message, "less /usr/share/doc/comity/docs/how-to/seal-keys.md")
        }
        StartError::SigningKey(_) | StartError::UnfitKey(_) => {
            let row = crate::keys::signing_key_files::last_row(config);
            let node = install_key(installation, "node", row.as_ref().map(|row| row.node_key), &config.keys.node);
            let decision =
                install_key(installation, "decision", row.map(|row| row.decision_key), &config.keys.decision);
            let fix = format!("{node} && {decision}");
            Finding::failed("keys", message, fix)
        }
        _ => Finding::failed("configuration", message, installation.edit()),
    }
}

/// The command that copies a signing key from the keys folder, where a rotation has named it after its id.
fn install_key(installation: &Installation<'_>, purpose: &str, wanted: Option<PublicKey>, to: &Path) -> String {
    let from = format!("KEYS_FOLDER/{}/signing-{purpose}", installation.config.member.to_lowercase());
    // The keys folder may have an older key than the node.
    let install =
        |id: &str| format!("install --backup=numbered -m 600 -o {} {from}{id}.key {}", installation.user, quote(to));
    match wanted {
        Some(key) => format!("{{ {} 2>/dev/null || {}; }}", install(&format!("-{}", KeyId::of(&key.0))), install("")),
        None => install(""),
    }
}

fn certificate(installation: &Installation<'_>, materials: &Materials) -> Finding {
    let (credentials, now) = (materials.credentials.load(), now());
    if let Err(error) = credentials.verify(&materials.trust, materials.own.member, now) {
        let fix = match error {
            ChainError::Refused(RefusedCertificate::NotYetValid { .. }) => SET_CLOCK.to_owned(),
            _ => installation.reissue(),
        };
        return Finding::failed("certificate", format!("partners refuse it: {}", with_causes(&error)), fix);
    }
    let until = credentials.valid_until(&materials.trust);
    match warned_days(until) {
        Some(days) => Finding::warning(
            "certificate",
            format!("it or its chain expires in {days}, at {until}"),
            installation.renew(),
        ),
        None => Finding::ok("certificate", format!("{}, with a valid chain until {until}", credentials.id())),
    }
}

fn authority(materials: &Materials) -> Option<Finding> {
    let member = materials.own.member;
    let until = materials.trust.load().ends().get(&member).copied()?;
    let message = format!(
        "the authority expires in {}, at {until}: make a new one, and tell the members with `comity member rotate-keys`",
        warned_days(until)?
    );
    Some(Finding::warning(
        "certificate",
        message,
        format!("comity pki new-authority --member {member} --keys KEYS_FOLDER"),
    ))
}

/// The days that are left, if they are few.
pub(super) fn warned_days(until: comity_core::Timestamp) -> Option<String> {
    let left_s = until.as_seconds() - now().as_seconds();
    WARNED_DAYS.iter().any(|days| left_s <= i64::from(*days) * DAY_S).then(|| counted(left_s.max(0) / DAY_S, "day"))
}
