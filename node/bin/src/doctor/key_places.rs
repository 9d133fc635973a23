//! How well the sealed keys are sealed, and keys that lie on the disk although the node has sealed ones, or a token.

use std::path::PathBuf;

use comity_identity::SigningKeyFile;

use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::config::Config;
use crate::keys::sealed_keys::{HOST_KEY_RISK, TPM_LIBRARIES, has_tpm, name_of};
use crate::keys::signing_key_files::{plain_file, plain_secrets, token_key};

/// Only root can look into the credentials, so this is called before the rights of the node's user are taken.
pub(super) fn of_sealing(installation: &Installation<'_>) -> Option<Finding> {
    let sealed = &installation.config.sealed;
    let names = sealed.names();
    let all = format!("sealed as systemd credentials: {}", names.join(", "));
    if sealed.protection(names.first()?).is_none() && !rustix::process::geteuid().is_root() {
        return Some(Finding::ok("keys", format!("{all}. Only root can see whether they need a TPM")));
    }
    if let Some(error) = names.iter().find_map(|name| sealed.open(name).err()) {
        return Some(of_refusal(installation, &error));
    }
    let weak = sealed.with_host_key_alone().join(", ");
    Some(if weak.is_empty() {
        Finding::ok("keys", format!("{all}. They need this machine's TPM"))
    } else if has_tpm() {
        let message = format!("this machine has a TPM, but these are sealed without it: {weak}. {HOST_KEY_RISK}");
        let fix = format!("apt install {TPM_LIBRARIES} && comity-node seal && comity-node seal --new-store-key");
        Finding::warning("keys", message, fix)
    } else {
        Finding::ok("keys", format!("{all}. This machine has no TPM. {HOST_KEY_RISK}"))
    })
}

fn of_refusal(installation: &Installation<'_>, error: &std::io::Error) -> Finding {
    let refusal = format!("a sealed key does not open ({error})");
    if installation.config.store.key_file.exists() {
        let folder = quote(&installation.config.sealed.folder);
        let fix = format!(
            "mv {folder} {folder}.refused && rm /etc/systemd/system/comity-*.service.d/sealed-keys.conf && systemctl \
             daemon-reload"
        );
        return Finding::failed("keys", format!("{refusal}. The database key is back, so go on without sealing"), fix);
    }
    let message = format!(
        "{refusal}. First try to make the TPM work again: `apt install {TPM_LIBRARIES}`, or undo a change of the \
         firmware or of Secure Boot"
    );
    Finding::failed("keys", message, installation.restore_key())
}

pub(super) fn check(config: &Config) -> Vec<Finding> {
    let sealed = config.sealed.names();
    let plain = plain_secrets(config);
    let left_out = plain.first().filter(|_| !sealed.is_empty());
    let not_sealed = |path: &PathBuf| format!("{} is not sealed", path.display());
    let mut findings = Vec::from_iter(left_out.map(|it| Finding::warning("keys", not_sealed(it), "comity-node seal")));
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
    Some(Finding::warning("keys", message, format!("shred -u {}", quote(&file))))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use tempfile::TempDir;

    use super::*;
    use crate::config::tests::GOOD;
    use crate::doctor::finding::Verdict;

    /// A node that has these files, all empty.
    fn node_with(files: &[&str]) -> (TempDir, Config) {
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("sealed")).unwrap();
        fs::write(folder.path().join("node.toml"), GOOD).unwrap();
        for name in files {
            fs::write(folder.path().join(name), "").unwrap();
        }
        let config = Config::load(&folder.path().join("node.toml"), std::iter::empty()).unwrap();
        (folder, config)
    }

    fn installation(config: &Config) -> Installation<'_> {
        Installation { path: crate::config::config_file::DEFAULT_PATH.as_ref(), config, user: "comity".into() }
    }

    fn fix(finding: &Finding) -> String {
        serde_json::json!(finding)["fix"].as_str().unwrap().to_owned()
    }

    #[test]
    fn nothing_is_said_of_sealing_on_a_node_without_sealed_keys() {
        let (_folder, config) = node_with(&["store.key"]);
        assert!(of_sealing(&installation(&config)).is_none() && check(&config).is_empty());
    }

    #[test]
    fn a_sealed_key_that_does_not_open_leads_to_the_tpm_and_the_backup_until_the_stores_key_is_back() {
        let refusal = std::io::Error::other("no TPM");
        let (_folder, config) = node_with(&["sealed/store.key.cred"]);
        let lost = of_refusal(&installation(&config), &refusal);
        assert!(lost.verdict == Verdict::Failed && lost.message.contains("make the TPM work again"), "{lost:?}");
        assert!(fix(&lost).starts_with("comity-node restore BACKUP") && !fix(&lost).contains("mv "), "{lost:?}");

        let (_folder, config) = node_with(&["sealed/store.key.cred", "store.key"]);
        let back = of_refusal(&installation(&config), &refusal);
        assert!(back.verdict == Verdict::Failed && fix(&back).contains("/sealed.refused && rm "), "{back:?}");
    }

    #[test]
    fn a_credential_that_systemd_cannot_have_made_is_a_failure() {
        let (folder, config) = node_with(&[]);
        // It begins like a credential, so that every user gets as far as opening it.
        fs::write(folder.path().join("sealed/store.key.cred"), "Whxqht+dQJax1aZeCGLxmiAAAAABAAAA").unwrap();
        let finding = of_sealing(&installation(&config)).unwrap();
        assert!(finding.verdict == Verdict::Failed && finding.message.contains("does not open"), "{finding:?}");
    }

    #[test]
    fn a_plain_key_beside_sealed_ones_is_named() {
        let (_folder, config) = node_with(&["sealed/store.key.cred", "signing-node.key"]);
        let [finding] = &check(&config)[..] else { panic!() };
        assert!(finding.message.ends_with("signing-node.key is not sealed") && fix(finding) == "comity-node seal");
    }
}
