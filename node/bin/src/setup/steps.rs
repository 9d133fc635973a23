//! The steps of a setup, which `comity-node restore` uses too.

mod installed;
mod keys;
mod repeated;

use std::fs;
use std::path::{Path, PathBuf};

use comity_core::{MemberId, SpiffeId};
use comity_identity::decision_key::DecisionKey;
use comity_identity::revocation::{RevocationList, folder};
use serde::Deserialize;

use super::comity::Comity;
use super::error::{SetupError, at};
use super::install::{self, WorkFolder};
use super::layout::{Layout, resolve_path};
use super::options::{DEFAULT_OPERATOR_LISTEN, Options};
use super::settings::{PreparedNode, own_console};
use super::{ask, check, contexts, report, service};
use crate::backup;
use crate::config::Config;
use crate::keys::folder_revocations::adopt_revocations;
use crate::keys::signing_key_files::token_key;
use crate::monitoring::local_status::Standing;

#[derive(Debug)]
pub(crate) struct Setup {
    pub(crate) layout: Layout,
    /// The keys folder. It is empty if an installed node is only started.
    pub(crate) keys: PathBuf,
    /// Those of a backup. The keys folder may be older.
    pub(crate) revocation_lists: Vec<RevocationList>,
    /// The decision key of the node that is replaced, if that was in a token. The keys folder may not know.
    pub(crate) token_key: Option<DecisionKey>,
    member: MemberId,
    options: Options,
    /// The configuration that was here before.
    installed: Option<Config>,
}

/// The part of `comity member join -o json` that is needed here.
#[derive(Deserialize)]
struct JoinOutput {
    config: PathBuf,
    in_roster: bool,
    issued: Vec<SpiffeId>,
}

impl Setup {
    /// Asks for the member and the keys folder. Nothing is written.
    pub(crate) fn new(mut options: Options) -> Result<Self, SetupError> {
        let layout = Layout::new(options.root.as_deref())?;
        let installed = installed::read(&layout, &options)?;
        if options.same_machine && options.console.is_none() {
            options.console = own_console(&fs::read_to_string(layout.config()).map_err(at(&layout.config()))?);
        }
        let member = options.member.or(installed.as_ref().map(|config| config.member));
        let member = member.map_or_else(|| ask::value("This member's code, such as FR", "--member CODE", None), Ok)?;
        let keys = match &options.keys {
            Some(keys) => resolve_path(keys)?,
            None if installed.is_some() && !options.same_machine => PathBuf::new(),
            None => resolve_path(&ask::value::<PathBuf>(
                "The folder for the keys, on a removable disk",
                "--keys DIR",
                None,
            )?)?,
        };
        let token_key = installed.as_ref().and_then(token_key).map(|(_, key)| key);
        Ok(Self { layout, keys, revocation_lists: Vec::new(), token_key, member, options, installed })
    }

    pub(super) fn ask_for_console(&mut self) -> Result<(), SetupError> {
        const FLAG: &str = "--console NAME";
        if self.options.console.is_none() && ask::is_yes("Will your people work in a browser?", FLAG)? {
            self.options.console = Some(ask::value("The name that they type, such as comity.fr.example", FLAG, None)?);
        }
        Ok(())
    }

    /// Sets up a founder's node.
    pub(super) fn begin(&self, genesis: &Path) -> Result<PreparedNode, SetupError> {
        if !self.member_file().exists() {
            return Err(SetupError::NoKeys { path: self.member_file() });
        }
        self.ensure_keys_fit()?;
        self.prepare(genesis, true)
    }

    /// Sets up the node of a new member, or of one whose new keys the members have adopted.
    pub(crate) fn join(&self, invitation: &Path) -> Result<PreparedNode, SetupError> {
        self.ensure_keys_fit()?;
        self.prepare(invitation, false)
    }

    fn ensure_keys_fit(&self) -> Result<(), SetupError> {
        repeated::ensure_same_row(&self.member_folder(), &self.options, None)?;
        repeated::ensure_same_days(&self.member_folder(), &self.options)?;
        repeated::ensure_encrypted(&self.member_folder(), &self.options)
    }

    /// To be called if the installed node stays as it is.
    pub(crate) fn ensure_installed_fits(&self) -> Result<(), SetupError> {
        let Some(config) = self.installed.as_ref().filter(|_| !self.options.same_machine) else { return Ok(()) };
        repeated::ensure_same_row(&self.layout.etc(), &self.options, self.options.endpoint.as_ref())?;
        // A replacement encrypts only the keys that it makes.
        if self.options.keys.is_some() && config.incarnation == 1 {
            repeated::ensure_same_days(&self.member_folder(), &self.options)?;
            repeated::ensure_encrypted(&self.member_folder(), &self.options)?;
        }
        repeated::ensure_same_settings(&self.layout.config(), config, &self.options)
    }

    fn prepare(&self, file: &Path, is_genesis: bool) -> Result<PreparedNode, SetupError> {
        self.ensure_keys_folder()?;
        let options = &self.options;
        let endpoint = self.endpoint()?;
        let ceiling = self.ceiling()?;
        let encrypt = self.encrypts()?;
        let operator = match (options.operator_listen, &self.installed) {
            (Some(address), _) => address.to_string(),
            (None, Some(old)) => old.operator.listen.clone(),
            (None, None) => {
                let question = "Where the node listens for your people; 0.0.0.0:7444 if they work on other machines";
                ask::value::<std::net::SocketAddr>(question, "--operator-listen", Some(DEFAULT_OPERATOR_LISTEN))?
                    .to_string()
            }
        };
        self.layout.create()?;
        let work = WorkFolder::create(&self.layout)?;
        let data_dir = self.installed.as_ref().map_or_else(|| self.layout.data(), |old| old.data_dir.clone());
        let of_node = self.layout.as_node(|| folder::of_member(&data_dir, self.member)).map_err(SetupError::User)?;
        for list in self.revocation_lists.iter().chain(&of_node.map_err(at(&data_dir))?) {
            folder::write(&work.0.join("data").join(folder::NAME), list)?;
        }
        let join =
            self.comity("member", "join").new_member(options).flag("--founder", is_genesis).flag("--encrypt", encrypt);
        let join = join.option("--endpoint", endpoint).option("--operator-listen", [operator]);
        let join = join.option("--ceiling", ceiling).flag("--allow-older", options.allow_older);
        let join = join.option("--compared", options.compared.iter().map(ToString::to_string));
        let join = join.option("--console", options.console.iter().map(ToString::to_string));
        let join = join.option("--days", options.days.iter().map(ToString::to_string));
        let joined: JoinOutput =
            join.option("--federation", &options.federation).option("--dir", [&work.0]).file(file).run()?;
        report::print_issued(&joined.issued);
        let config = check::load(&joined.config)?;
        if options.certificate.is_none() && !config.tls.certificate.exists() {
            return Err(SetupError::NoCertificate);
        }
        let lacks_console_certificate = config.console.as_ref().is_some_and(|console| !console.certificate.exists());
        if lacks_console_certificate && options.console_certificate.is_none() {
            return Err(SetupError::NoConsoleCertificate);
        }
        let backup_key = backup::key::create_or_load(&self.keys)?;
        let mut prepared = PreparedNode::new(&self.layout, options, &config, &backup_key, !joined.in_roster);
        prepared.set_keys_folder(&self.keys);
        if let Some(old) = &self.installed {
            installed::retire(&self.layout, old, &config, &mut prepared)?;
        }
        install::files(&self.layout, options, &config)?;
        Ok(prepared)
    }

    /// Checks the node's files, writes `node.toml`, starts the node, and says what comes next.
    pub(crate) fn finish(&self, prepared: PreparedNode) -> Result<(), SetupError> {
        install::config(&self.layout, &prepared.text(), |path| check::would_start(&self.layout, path))?;
        self.end_replacing()?;
        let config = check::load(&self.layout.config())?;
        adopt_revocations(&self.keys, &config);
        contexts::correct(&self.member_folder(), &config.operator.listen, self.installed.is_none())?;
        report::print_installed(&self.layout, &config, &contexts::row(&self.member_folder())?, &self.keys);
        let started = self.start_units(&config);
        report::first_steps(&self.layout, &config, &self.member_folder(), prepared.needs_admission);
        report::warn_of_keys_on_own_disk(&self.layout, &self.keys);
        started
    }

    /// Starts the node that is installed, unless it runs.
    pub(crate) fn start(&self) -> Result<(), SetupError> {
        self.end_replacing()?;
        let config = check::load(&self.layout.config())?;
        if !self.layout.is_system() && service::status(&config).is_none() {
            report::next(&report::run_by_hand(&self.layout));
        }
        self.start_units(&config)
    }

    fn start_units(&self, config: &Config) -> Result<(), SetupError> {
        if !self.layout.is_system() {
            return Ok(());
        }
        let status = service::start(config)?;
        let standing = status.as_ref().map_or(Standing::Starting, |status| status.standing);
        if standing == Standing::ConsensusRolledBack {
            return Err(SetupError::RolledBack);
        }
        // A backup of a store that is behind would be newer than the one that it came from, and have less.
        let is_whole = standing == Standing::Serving || (standing == Standing::Waiting && config.incarnation == 1);
        if is_whole && config.backup.is_some() && matches!(backup::files::last_backup(config), Ok(None)) {
            service::back_up();
        }
        report::status(status.as_ref());
        Ok(())
    }

    /// A command of `comity` for this member and its keys.
    fn comity(&self, noun: &str, verb: &str) -> Comity {
        let command = Comity::new(noun, verb).option("--member", [self.member.as_str()]).option("--keys", [&self.keys]);
        command.option("--passphrase-file", &self.options.passphrase_file)
    }

    /// This file exists from when the members have accepted a replacement until `node.toml` is written. Then no second one is signed.
    fn replacing_file(&self) -> PathBuf {
        self.layout.etc().join("replacement-accepted")
    }

    fn end_replacing(&self) -> Result<(), SetupError> {
        let path = self.replacing_file();
        if path.exists() { fs::remove_file(&path).map_err(at(&path)) } else { Ok(()) }
    }

    /// Whether `node.toml` existed before this run.
    pub(crate) fn is_installed(&self) -> bool {
        self.installed.is_some()
    }

    /// Only a node that is stopped or was rolled back is replaced. So a setup that has succeeded does nothing when it is repeated.
    pub(super) fn may_replace_installed(&self) -> bool {
        let works =
            |config| service::status(config).is_some_and(|status| status.standing != Standing::ConsensusRolledBack);
        self.options.same_machine && !self.installed.as_ref().is_some_and(works)
    }
}
