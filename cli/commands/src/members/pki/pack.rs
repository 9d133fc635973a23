//! `comity pki pack`: a `.p12` file for a browser, from a certificate and the key that its holder made.

use std::path::PathBuf;

use clap::Args;
use comity_core::Role;
use comity_identity::{Credentials, key_file};
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use serde::Serialize;

use super::browser;
use super::passphrase::new_text;
use crate::connection::session::Session;
use crate::input::time_argument;

#[derive(Debug, Clone, Args)]
pub(crate) struct PackOptions {
    /// Your certificate, PEM
    certificate: PathBuf,
    /// Its private key, from `comity pki request` [default: the .key file beside the certificate]
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// A file, mode 0600, whose first line is the password of the .p12 file [default: you are asked]
    #[arg(long, value_name = "FILE")]
    p12_password_file: Option<PathBuf>,
}

pub(super) fn run(session: &mut Session<'_>, options: &PackOptions) -> Result<(), Failure> {
    let PackOptions { certificate, key, p12_password_file } = options;
    let key = key.clone().unwrap_or_else(|| certificate.with_extension("key"));
    // This checks that the key is the certificate's.
    let holder = Credentials::load(certificate, &key).map_err(Failure::error)?;
    if holder.id().role() == Role::Node {
        return Err(Failure::error(format!("{}: a browser needs a person's certificate", certificate.display())));
    }
    if holder.not_after() < comity_system::now() {
        let message =
            format!("{}: it expired at {}", certificate.display(), time_argument::local_core(holder.not_after()));
        return Err(Failure::error(message).next("ask your administrator for the renewed certificate"));
    }
    let chain_pem = key_file::read_public(certificate).map_err(Failure::error)?;
    let key_pem = key_file::read_private(&key).map_err(Failure::error)?;
    let password = new_text(session, p12_password_file.as_deref(), "--p12-password-file")?;
    let file = key.with_extension("p12");
    let packed = browser::pack(holder.id(), &chain_pem, &key_pem, &password)?;
    key_file::write_private(&file, &packed, true).map_err(Failure::error)?;
    let valid_until = holder.not_after().to_string();
    let view = View { id: holder.id().to_string(), file: file.display().to_string(), valid_until };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&view.id);
        page.field("file", &view.file);
        page.field("valid until", time_argument::local_core(holder.not_after()));
        page.finish()
    })?;
    session.output.note("next:  import it into your browser. Keep the key: the renewed certificate is packed with it");
    Ok(())
}

#[derive(Debug, Serialize)]
struct View {
    id: String,
    file: String,
    valid_until: String,
}
