//! Finds out, as the node's user, whether the node would start.

use std::net::TcpListener;
use std::path::Path;

use super::error::SetupError;
use super::layout::Layout;
use crate::config::Config;
use crate::lifecycle::materials::Materials;
use crate::lifecycle::start_error::StartError;

/// Reads a configuration as the unit does: without this shell's variables.
pub(super) fn load(path: &Path) -> Result<Config, SetupError> {
    Ok(Config::load(path, std::iter::empty())?)
}

pub(super) fn would_start(layout: &Layout, path: &Path) -> Result<(), SetupError> {
    let check = || {
        let config = load(path)?;
        files(&config).map_err(|error| SetupError::Unfit(Box::new(error)))?;
        // With --root, the node may run on another network, such as a container's.
        if layout.is_system() { ports(&config) } else { Ok(()) }
    };
    layout.as_node(check).map_err(SetupError::User)?
}

fn files(config: &Config) -> Result<(), StartError> {
    let materials = Materials::load(config)?;
    materials.ensure_fit_last(config)?;
    // The settings of a lost node name files that no backup has.
    crate::console::console_files::ConsoleFiles::load(config)?;
    crate::monitoring::metrics::tls::of_config(config)?;
    crate::lifecycle::materials::store_location(config).map(drop)
}

fn ports(config: &Config) -> Result<(), SetupError> {
    let health = config.health.as_ref().map(|health| (&health.listen, "--health-listen"));
    let console = config.console.as_ref().map(|console| (&console.listen, "--console NAME:PORT"));
    let mut held = Vec::new();
    for (address, flag) in [(&config.peer.listen, "--listen"), (&config.operator.listen, "--operator-listen")]
        .into_iter()
        .chain(health)
        .chain(console)
    {
        held.push(TcpListener::bind(address).map_err(|source| SetupError::Port {
            address: address.clone(),
            flag,
            source,
        })?);
    }
    Ok(())
}
