//! `comity pki person`: a person's own signing key.

use std::path::PathBuf;

use clap::Args;
use comity_core::KeyId;
use comity_core::members::roster::PersonName;
use comity_identity::SigningKeyFile;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use serde::Serialize;

use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct PersonOptions {
    /// The person's name, as in the certificate
    #[arg(long, value_name = "NAME")]
    name: PersonName,
    /// The file to write; it is made with mode 0600
    #[arg(short = 'O', long, value_name = "FILE")]
    out: PathBuf,
}

pub(super) fn run(session: &mut Session<'_>, options: &PersonOptions) -> Result<(), Failure> {
    let PersonOptions { name, out } = options;
    let key = SigningKeyFile::generate().map_err(Failure::error)?;
    key.save(out, false).map_err(Failure::error)?;
    let view = PersonView {
        name: name.to_string(),
        file: out.display().to_string(),
        key: key.verifying_key_hex(),
        keyid: KeyId::of(&key.verifying_key()).to_string(),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("{}: a signing key in {}", view.name, view.file));
        page.field("key", &view.key);
        page.field("id", &view.keyid);
        page.finish()
    })?;
    session.output.note(&format!(
        "next:  an administrator runs  comity member enroll {name} --role ROLE --key {0}, and your context names it:  signing_key \
         = \"{0}\"",
        view.file
    ));
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct PersonView {
    name: String,
    file: String,
    key: String,
    keyid: String,
}
