//! The steps that change only the keys folder.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use comity_core::Tier;
use comity_core::members::genesis::RosterMember;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::{Setup, repeated};
use crate::setup::error::{SetupError, at};
use crate::setup::settings::PreparedNode;
use crate::setup::{ask, contexts, report};

/// The part of `comity member replace-node -o json` that is needed here.
#[derive(Deserialize)]
struct ReplaceNodeOutput {
    file: String,
    says: String,
    submitted: bool,
}

impl Setup {
    /// Makes a founder's keys, unless they exist.
    pub(crate) fn found(&self) -> Result<(), SetupError> {
        self.ensure_keys_folder()?;
        let path = self.member_file();
        if !path.exists() {
            let init = self.comity("pki", "init").new_member(&self.options).option("--endpoint", self.endpoint()?);
            let init = init.option("--ceiling", self.ceiling()?);
            init.flag("--encrypt", self.encrypts()?).run::<IgnoredAny>()?;
        }
        repeated::ensure_same_row(&self.member_folder(), &self.options, self.options.endpoint.as_ref())?;
        repeated::ensure_encrypted(&self.member_folder(), &self.options)?;
        report::keys_made(&self.layout, &contexts::row(&self.member_folder())?, &self.keys, &path);
        report::warn_of_keys_on_own_disk(&self.layout, &self.keys);
        Ok(())
    }

    /// Signs the replacement of the member's node. Returns `None` until the invitation shows that another member has submitted it.
    pub(crate) fn replace(&self, invitation: &Path) -> Result<Option<PreparedNode>, SetupError> {
        self.ensure_keys_folder()?;
        let (options, accepted, folder) = (&self.options, self.replacing_file(), self.member_folder());
        repeated::ensure_same_row(&folder, options, None)?;
        if !accepted.exists() {
            if options.recovery_key.is_none() && !self.keys.is_dir() {
                return Err(SetupError::NoKeys { path: folder.join("signing-recovery.key") });
            }
            let is_answered = options.not_stolen || options.same_machine || folder.join("replacement").exists();
            // A guess would leave a thief with the decision key.
            let question = "May somebody else have the old machine or its disk?";
            let is_stolen =
                options.stolen || (!is_answered && ask::yes_or_no(question, "--stolen or --not-stolen", None)?);
            DirBuilder::new().recursive(true).mode(0o700).create(&folder).map_err(at(&folder))?;
            if let Some(key) = self.token_key.as_ref().filter(|key| !folder.join(key.file_name()).exists()) {
                key.save(&folder.join(key.file_name()))?;
            }
            let replace =
                self.comity("member", "replace-node").flag("--new-keys", is_stolen).flag("--encrypt", options.encrypt);
            let replace =
                replace.option("--recovery-key", &options.recovery_key).option("--endpoint", &options.endpoint);
            let replace = replace.option("--compared", options.compared.iter().map(ToString::to_string));
            let replace = replace.option("--token", &options.token).flag("--allow-older", options.allow_older);
            let replacement: ReplaceNodeOutput =
                replace.option("--federation", &options.federation).file(invitation).run()?;
            if !replacement.submitted {
                report::replacement_signed(self.member, &replacement.file, &replacement.says);
                return Ok(None);
            }
            self.layout.create()?;
            fs::File::create(&accepted).and_then(|file| file.sync_all()).map_err(at(&accepted))?;
        }
        self.prepare(invitation, false).map(Some)
    }

    /// INVARIANT: a member with a token never gets a decision key in a file without asking for it.
    pub(crate) fn ensure_file_key_is_wanted(&self) -> Result<(), SetupError> {
        match (self.options.token.as_deref(), &self.token_key) {
            (Some("none"), _) | (None, None) => Ok(()),
            _ => Err(SetupError::NoToken),
        }
    }

    pub(super) fn member_folder(&self) -> PathBuf {
        self.keys.join(self.member.to_lowercase())
    }

    pub(super) fn member_file(&self) -> PathBuf {
        self.member_folder().join("member.json")
    }

    fn has_keys(&self) -> bool {
        self.member_file().exists() || self.member_folder().join("replacement").exists()
    }

    pub(super) fn ensure_keys_folder(&self) -> Result<(), SetupError> {
        let keys = self.keys.clone();
        if self.layout.contains(&self.member_folder())? {
            return Err(SetupError::KeysOnNode { keys });
        }
        if ["member.json", "ca.pem", "signing-decision.key"].iter().any(|name| keys.join(name).exists()) {
            return Err(SetupError::MemberFolder { keys, member: self.member });
        }
        Ok(())
    }

    /// `None` if the keys folder has it.
    pub(super) fn endpoint(&self) -> Result<Option<String>, SetupError> {
        if self.options.endpoint.is_some() || self.has_keys() {
            return Ok(self.options.endpoint.clone());
        }
        ask::value("Where other members reach this node, such as node.fr.example:7443", "--endpoint HOST:PORT", None)
            .map(Some)
    }

    /// The ceiling of a new member. `None` if the keys folder has it.
    pub(super) fn ceiling(&self) -> Result<Option<String>, SetupError> {
        if self.options.ceiling.is_some() || self.has_keys() {
            return Ok(self.options.ceiling.map(|ceiling| ceiling.to_string()));
        }
        let default = RosterMember::DEFAULT_CEILING.to_string();
        let ceiling: Tier = ask::value(RosterMember::CEILING_QUESTION, "--ceiling TIER", Some(&default))?;
        Ok(Some(ceiling.to_string()))
    }

    /// Whether a new member's keys get a passphrase that the person types.
    pub(super) fn encrypts(&self) -> Result<bool, SetupError> {
        if self.options.encrypt || self.options.passphrase_file.is_some() || self.has_keys() {
            return Ok(self.options.encrypt);
        }
        ask::is_yes("Encrypt the authority's key and the recovery key with a passphrase?", "--encrypt")
    }
}
