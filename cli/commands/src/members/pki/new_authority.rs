//! `comity pki new-authority`: replaces a certificate authority that expires, or whose key is lost or stolen. The
//! member's signing keys stay.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_core::members::genesis::RosterMember;
use comity_identity::{Authority, key_file, passphrase, pki};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use comity_system::now;
use comity_system::roster_files::read_row;
use serde::Serialize;

use super::folder::{BROWSER_FOLDER, FolderOptions, MEMBER_FILE, in_folder};
use super::passphrase::PassphraseOptions;
use crate::connection::session::Session;
use crate::input::time_argument;

#[derive(Debug, Clone, Args)]
pub(crate) struct NewAuthorityOptions {
    #[command(flatten)]
    folder: FolderOptions,
    /// Ask for a passphrase, and encrypt the new key with it [default: if the former key is encrypted]
    #[arg(long)]
    encrypt: bool,
    #[command(flatten)]
    passphrase: PassphraseOptions,
}

pub(super) fn run(session: &mut Session<'_>, options: &NewAuthorityOptions) -> Result<(), Failure> {
    let (member, dir, folder) = (options.folder.member, &options.folder.dir, options.folder.path());
    let path = folder.join(MEMBER_FILE);
    if !path.exists() {
        let message = format!("{}: no such file: it lists the authority and keys of {member}", path.display());
        return Err(Failure::error(message).next(format!(
            "comity pki new-authority --member {member} --dir DIR, where DIR/{} contains it; if all keys are lost: comity pki init \
             --member {member} --dir ANOTHER",
            member.to_lowercase()
        )));
    }
    let mut row = read_row(&path)?;
    if row.member != member {
        return Err(Failure::new(Exit::Conflict, format!("{}: belongs to {}", path.display(), row.member))
            .next(format!("comity pki new-authority --member {}{}", row.member, in_folder(dir))));
    }
    let authority = Authority::create(member, &row.trust_domain, now(), pki::AUTHORITY_VALID_DAYS);
    let was_encrypted = passphrase::is_encrypted(&folder.join(pki::AUTHORITY_KEY_FILE)).unwrap_or(false);
    let passphrase = options.passphrase.for_new_keys(session, options.encrypt || was_encrypted)?;
    let authority = authority.map_err(Failure::error)?.with_passphrase(passphrase);
    let former = set_aside(&folder)?;
    authority.save(&folder, true).map_err(Failure::error)?;
    // The newest first. During the change this member's people accept either root.
    row.roots_pem.insert(0, authority.certificate_pem().to_owned());
    row.roots_pem.truncate(RosterMember::MAX_ROOTS);
    let mut json = serde_json::to_vec_pretty(&row)
        .map_err(|e| Failure::error(format!("{MEMBER_FILE} cannot be written as JSON: {e}")))?;
    json.push(b'\n');
    pki::write_public(&path, &json, true).map_err(Failure::error)?;

    let certificate = folder.join(pki::AUTHORITY_CERTIFICATE_FILE);
    let view = View {
        member: member.to_string(),
        trust_domain: row.trust_domain.to_string(),
        certificate: certificate.display().to_string(),
        former: former.as_ref().map(|former| former.display().to_string()),
        member_file: path.display().to_string(),
        valid_until: authority.not_after().to_string(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: new authority in {}; the signing keys are kept", view.member, folder.display()));
        page.field("trust domain", &view.trust_domain);
        page.field(
            "authority",
            format!("{}, valid until {}", view.certificate, time_argument::local_core(authority.not_after())),
        );
        page.fields("the former one", &view.former);
        page.finish()
    })?;
    let former = view.former.map(|former| format!(" --root {former}")).unwrap_or_default();
    if folder.join(BROWSER_FOLDER).exists() {
        session.output.note(&format!(
            "if browsers trust this authority for the console, give them {} before you renew. Everybody also needs \
             a new .p12 file before the former authority is removed",
            view.certificate
        ));
    }
    session.output.note(&format!(
        "a daily import and a feed for a SIEM need {} and their renewed certificates, as people do",
        view.member_file
    ));
    session.output.note(&format!(
        "next:  comity member rotate-keys --root {}{former}\n       and once that is approved:  comity pki renew --member {member}{} --all",
        view.certificate,
        in_folder(dir)
    ));
    Ok(())
}

/// Renames the former authority's files to unused names, such as ca-former.pem or ca-former-2.pem. Returns the
/// certificate's new path.
fn set_aside(folder: &Path) -> Result<Option<PathBuf>, Failure> {
    let (certificate, key) = (folder.join(pki::AUTHORITY_CERTIFICATE_FILE), folder.join(pki::AUTHORITY_KEY_FILE));
    if !certificate.exists() {
        return Ok(None);
    }
    let pem = key_file::read_public(&certificate).map_err(Failure::error)?;
    let names = std::iter::once("ca-former".to_owned()).chain((2..).map(|n: u32| format!("ca-former-{n}")));
    let mut places = names.map(|name| [folder.join(format!("{name}.pem")), folder.join(format!("{name}.key"))]);
    let free = places.find(|[certificate, key]| !certificate.exists() && !key.exists());
    let [former, former_key] = free.ok_or_else(|| Failure::error("too many former authorities in this folder"))?;
    pki::write_public(&former, &pem, false).map_err(Failure::error)?;
    if key.exists() {
        let failed = |e| Failure::error(format!("{}: cannot be written: {e}", former_key.display()));
        fs::rename(&key, &former_key).map_err(failed)?;
    }
    Ok(Some(former))
}

#[derive(Debug, Clone, Serialize)]
struct View {
    member: String,
    trust_domain: String,
    certificate: String,
    former: Option<String>,
    member_file: String,
    valid_until: String,
}
