//! Shows what was renewed, and what to hand to whom.

use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use super::renewal::{Renewal, Status};
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::members::pki::folder::FolderOptions;

pub(super) fn show(
    session: &mut Session<'_>,
    folder: &FolderOptions,
    renewals: &[Renewal],
    browsers: &[Renewal],
    dry_run: bool,
) -> Result<(), Failure> {
    let kept_up = renewals
        .iter()
        .chain(browsers.iter().filter(|it| it.status == Status::NotDue))
        .filter(|renewal| renewal.status <= Status::FormerAuthority);
    let first_due = kept_up.clone().filter_map(Renewal::due).min();
    let first_expiry = kept_up.map(Renewal::valid_until).min();
    let view = View {
        member: folder.member.to_string(),
        certificates: renewals.iter().map(CertificateView::of).collect(),
        browser_certificates: browsers.iter().map(CertificateView::of).collect(),
        first_expiry: first_expiry.map(|at| at.to_string()),
    };
    session.output.show(&view, |style| {
        if renewals.is_empty() && browsers.is_empty() {
            return format!("{}: no certificates of nodes or people", folder.path().display());
        }
        let row = |renewal: &Renewal, kind: &str| {
            vec![
                renewal.label() + kind,
                in_words(renewal.status).to_owned(),
                time_argument::local_core(renewal.valid_until()),
            ]
        };
        let rows = renewals.iter().map(|it| row(it, "")).chain(browsers.iter().map(|it| row(it, " (browser)")));
        table(style, &["CERTIFICATE", "STATUS", "VALID UNTIL"], rows.collect())
    })?;
    for note in renewals.iter().filter_map(|renewal| next_step(renewal, folder)) {
        session.output.note(&note);
    }
    let (has, typed) = (|status: Status| renewals.iter().any(|renewal| renewal.status == status), folder.typed());
    for due in browsers.iter().filter(|it| matches!(it.status, Status::Due | Status::FormerAuthority)) {
        let (role, name) = (due.certificate.id.role(), due.certificate.id.name());
        session.output.note(&format!(
            "{name} needs a new .p12 file:  comity pki issue{typed} --role {role} --name {name} --browser --force"
        ));
    }
    if has(Status::FormerAuthority) {
        session.output.note(&format!("next:  once the new authority is approved:  comity pki renew{typed} --all"));
    } else if has(Status::Due) && dry_run {
        session.output.note("next:  repeat this without --dry-run");
    } else if let Some((due, expiry)) = first_due.zip(first_expiry).filter(|_| !has(Status::Due)) {
        let [due, expiry] = [due, expiry].map(time_argument::local_core);
        session.output.note(&format!("next:  repeat this after {due}. The first certificate expires {expiry}"));
    }
    Ok(())
}

fn in_words(status: Status) -> &'static str {
    match status {
        Status::Renewed => "renewed",
        Status::Due => "due",
        Status::NotDue => "not due",
        Status::FormerAuthority => "of a former authority",
        Status::MaybeRevoked => "may be revoked",
        Status::Revoked => "revoked",
        Status::OtherAuthority => "of another authority",
    }
}

fn next_step(renewal: &Renewal, folder: &FolderOptions) -> Option<String> {
    let (label, id) = (renewal.label(), &renewal.certificate.id);
    let installed = renewal.places.iter().find(|place| place.is_installed);
    match (renewal.status, installed) {
        (Status::Renewed, Some(_)) => Some(format!("{label}: installed; the running node loads it within seconds")),
        (Status::Renewed, None) => {
            let files = hand_over(renewal).join(" and ");
            let secrecy = if renewal.has_key() { "the key is secret" } else { "it is not secret" };
            Some(if renewal.is_of_node() {
                format!("{label}: unless the node reads this folder, copy {files} over its own; {secrecy}")
            } else {
                format!("give {}: {files}; {secrecy}", id.name())
            })
        }
        (Status::Revoked, Some(place)) => Some(format!(
            "warning: {} is revoked. Once the machine is safe, run  comity pki issue{} --role node --name {} --force, and repeat this",
            place.file.path().display(),
            folder.typed(),
            id.name()
        )),
        (Status::OtherAuthority, Some(place)) => Some(format!(
            "warning: {} is of another authority, and was not renewed; check --keys",
            place.file.path().display()
        )),
        _ => None,
    }
}

/// The files that the holder needs after a renewal.
fn hand_over(renewal: &Renewal) -> Vec<String> {
    if renewal.status != Status::Renewed || renewal.places.iter().any(|place| place.is_installed) {
        return Vec::new();
    }
    let place = renewal.places.iter().rfind(|place| place.key.is_some()).or(renewal.places.last());
    let files = place.into_iter().flat_map(|place| std::iter::once(&place.file).chain(&place.key));
    files.map(|file| file.path().display().to_string()).collect()
}

#[derive(Debug, Serialize)]
struct View {
    member: String,
    certificates: Vec<CertificateView>,
    browser_certificates: Vec<CertificateView>,
    first_expiry: Option<String>,
}

#[derive(Debug, Serialize)]
struct CertificateView {
    id: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    dns_names: Vec<String>,
    status: Status,
    valid_until: String,
    new_key: bool,
    installed: bool,
    hand_over: Vec<String>,
}

impl CertificateView {
    fn of(renewal: &Renewal) -> Self {
        Self {
            id: renewal.certificate.id.to_string(),
            dns_names: renewal.certificate.dns_names.iter().map(ToString::to_string).collect(),
            status: renewal.status,
            valid_until: renewal.valid_until().to_string(),
            new_key: renewal.status == Status::Renewed && renewal.has_key(),
            installed: renewal.places.iter().any(|place| place.is_installed),
            hand_over: hand_over(renewal),
        }
    }
}
