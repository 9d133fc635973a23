//! Checks the files of `[console]`.

use comity_identity::pki::CertificateInfo;
use comity_identity::with_causes;
use comity_system::now;

use super::cards;
use super::credentials::warned_days;
use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::console::console_files::ConsoleFiles;
use crate::lifecycle::materials::Materials;

const CHECK: &str = "console";

pub(super) fn check(installation: &Installation<'_>, materials: Option<&Materials>) -> Vec<Finding> {
    let files = match ConsoleFiles::load(installation.config) {
        Ok(Some(files)) => files,
        Ok(None) => return Vec::new(),
        Err(error) => return vec![Finding::failed(CHECK, with_causes(&error), installation.edit())],
    };
    let install = |mode, file, path| format!("install -m {mode} -o {} {file} {}", installation.user, quote(path));
    let settings = &files.settings;
    let replace = format!(
        "{} && {}",
        install(600, "NEW_KEY", &settings.key),
        install(644, "NEW_CERTIFICATE", &settings.certificate)
    );
    let is_own = std::fs::read(&settings.certificate).is_ok_and(|pem| CertificateInfo::from_pem(&pem).is_some());
    let renew = if is_own { installation.renew_with_authority() } else { replace.clone() };
    let until = files.certificate.load().not_after();
    let refused = materials.and_then(|materials| files.warning(&materials.trust, installation.config.member));
    let certificate = match warned_days(until) {
        _ if until < now() => {
            Finding::failed(CHECK, format!("its certificate expired at {until}, so browsers refuse it"), renew)
        }
        _ if let Some(refused) = refused => Finding::failed(CHECK, refused.to_string(), replace),
        Some(days) => Finding::warning(CHECK, format!("its certificate expires in {days}, at {until}"), renew),
        None => Finding::ok(CHECK, files.summary()),
    };
    std::iter::once(certificate).chain(cards::check(installation, &files)).collect()
}
