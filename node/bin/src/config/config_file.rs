//! The option `--config`, which every command has.

use std::path::PathBuf;

/// Where the package's unit and `comity-node setup` have the configuration.
pub(crate) const DEFAULT_PATH: &str = "/etc/comity/node.toml";

#[derive(Debug, Clone, clap::Args)]
pub(crate) struct ConfigFile {
    /// The node's configuration
    #[arg(id = "config", long = "config", value_name = "FILE", default_value = DEFAULT_PATH)]
    pub(crate) path: PathBuf,
}
