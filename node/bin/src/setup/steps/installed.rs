//! The node that is installed on this machine already.

use std::fs;

use comity_core::values::canonical::Hex32;

use crate::config::Config;
use crate::setup::error::{SetupError, at};
use crate::setup::layout::Layout;
use crate::setup::options::Options;
use crate::setup::settings::PreparedNode;
use crate::setup::{check, install, service};

/// Its configuration, if it is of the member and the federation that the options name.
pub(super) fn read(layout: &Layout, options: &Options) -> Result<Option<Config>, SetupError> {
    let path = layout.config();
    if !path.exists() {
        return if options.same_machine { Err(SetupError::NotInstalled { path }) } else { Ok(None) };
    }
    let config = check::load(&path)?;
    if let Some(given) = options.member.filter(|given| *given != config.member) {
        return Err(SetupError::Differs {
            path,
            setting: "the member",
            found: config.member.to_string(),
            given: given.to_string(),
        });
    }
    if let Some(given) = &options.federation {
        // The name is written in groups, and pasted with any dashes.
        let given = given.to_ascii_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
        let found = federation(layout, &config)?.to_string();
        if !found.starts_with(&given) {
            return Err(SetupError::Differs { path, setting: "the coalition", found, given });
        }
    }
    Ok(Some(config))
}

fn federation(layout: &Layout, config: &Config) -> Result<Hex32, SetupError> {
    let genesis = layout.as_node(|| fs::read(&config.genesis)).map_err(SetupError::User)?;
    Ok(Hex32(comity_core::sha256(&genesis.map_err(at(&config.genesis))?)))
}

/// Stops it and deletes its copy of the list. The node of `joined` gets its store and its settings.
pub(super) fn retire(
    layout: &Layout,
    old: &Config,
    joined: &Config,
    prepared: &mut PreparedNode,
) -> Result<(), SetupError> {
    let (path, found) = (layout.config(), federation(layout, old)?);
    let given = Hex32(comity_core::sha256(&fs::read(&joined.genesis).map_err(at(&joined.genesis))?));
    if found != given {
        return Err(SetupError::Differs {
            path,
            setting: "the coalition",
            found: found.to_string(),
            given: given.to_string(),
        });
    }
    // INVARIANT: a log of Raft is deleted only if the members no longer count its node.
    if joined.incarnation <= old.incarnation || prepared.needs_admission {
        return Err(SetupError::NotReplaced { incarnation: old.incarnation });
    }
    let text = fs::read_to_string(&path).map_err(at(&path))?;
    prepared.keep_settings(text.parse().map_err(|error| at(&path)(std::io::Error::other::<toml::de::Error>(error)))?);
    prepared.keep_store(old);
    if layout.is_system() {
        service::stop()?;
    }
    if service::status(old).is_some() {
        return Err(SetupError::StillRuns);
    }
    install::forget_list(layout, &old.data_dir)
}
