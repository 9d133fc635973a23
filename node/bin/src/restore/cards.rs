//! Installs the roots, intermediates and revocation lists of the smart cards on a new machine.

use std::fs::File;
use std::io::ErrorKind;
use std::path::Path;

use toml::{Table, Value};

use super::error::{RestoreError, at};
use super::report;
use super::unpacked::{self, UnpackedBackup};
use crate::backup::manifest::{card_file, is_plain_name};
use crate::config::Console;
use crate::setup::Setup;

/// No file that the setup writes beside `node.toml` has one of these.
const ENDINGS: [&str; 5] = [".pem", ".der", ".crt", ".cer", ".crl"];

/// Puts the files that `config`, the backup's `node.toml`, names beside the new one, and names them in `settings`.
pub(super) fn install(
    setup: &Setup,
    files: &UnpackedBackup,
    config: &str,
    settings: &mut Table,
) -> Result<(), RestoreError> {
    let (Some(old), Some(Value::Table(console))) = (console_in(config), settings.get_mut("console")) else {
        return Ok(());
    };
    for (setting, paths) in old.card_settings().into_iter().filter(|(_, paths)| !paths.is_empty()) {
        let mut names = Vec::new();
        for (index, old_path) in paths.iter().enumerate() {
            let name = kept_name(old_path).map_or_else(|| format!("{setting}-{index}"), str::to_owned);
            let path = setup.layout.etc().join(&name);
            let source = files.path(&card_file(setting, index));
            match setup.layout.as_node(|| File::open(&source)).flatten() {
                Err(error) if error.kind() == ErrorKind::NotFound => report::card_file_missing(old_path, &path),
                opened => {
                    unpacked::write(&path, opened.map_err(at(&source))?)?;
                    setup.layout.share(&path).map_err(at(&path))?;
                    report::card_file(old_path, &path);
                }
            }
            names.push(name);
        }
        console.insert(setting.to_owned(), names.into());
    }
    if !old.card_revocation_lists.is_empty() {
        report::card_lists();
    }
    Ok(())
}

fn console_in(config: &str) -> Option<Console> {
    config.parse::<Table>().ok()?.remove("console")?.try_into().ok()
}

/// INVARIANT: root writes to no other folder that a backup names.
fn kept_name(path: &Path) -> Option<&str> {
    path.to_str().filter(|name| is_plain_name(name) && ENDINGS.iter().any(|ending| name.ends_with(ending)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_chooses_no_folder_and_no_file_of_the_setup() {
        assert_eq!(kept_name(Path::new("cards.crl")), Some("cards.crl"));
        for path in ["/etc/ssl/ca.pem", "../ca.pem", "genesis.json", "node.toml"] {
            assert_eq!(kept_name(Path::new(path)), None);
        }
    }
}
