//! Keys that lie on the disk although the node has sealed its keys, or has a token.

use std::path::PathBuf;

use comity_identity::SigningKeyFile;

use super::finding::Finding;
use super::installation::quoted;
use crate::config::Config;
use crate::sealed_keys::name_of;
use crate::signing_key_files::{plain_file, plain_secrets, token_key};

pub(super) fn check(config: &Config) -> Vec<Finding> {
    let sealed = config.sealed.names();
    let plain = plain_secrets(config);
    let mut findings = Vec::new();
    if !sealed.is_empty() {
        findings.push(match plain.first() {
            Some(path) => Finding::warning("keys", format!("{} is not sealed", path.display()), "comity-node seal"),
            None => Finding::ok("keys", format!("sealed as systemd credentials: {}", sealed.join(", "))),
        });
    }
    if token_key(config).is_some() {
        let all = plain.into_iter().chain(sealed.iter().filter_map(|name| plain_file(config, name)));
        findings.extend(all.filter_map(|path| second_decision_key(config, path)));
    }
    findings
}

fn second_decision_key(config: &Config, plain: PathBuf) -> Option<Finding> {
    let name = name_of(&plain);
    if plain != config.keys.decision && !name.starts_with("signing-decision-") {
        return None;
    }
    SigningKeyFile::load(&config.sealed.readable(&plain)).ok()?;
    let file = if plain.exists() { plain } else { config.sealed.file(&name) };
    let message = format!(
        "the decision key is in a token, and {} has another one. Unless a rotation to it waits, destroy it, and its \
         copy in the keys folder",
        file.display()
    );
    Some(Finding::warning("keys", message, format!("shred -u {}", quoted(&file))))
}
