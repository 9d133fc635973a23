//! `comity-node renew`: runs the renewal command now, whether or not the certificate is due.

use std::io::Write as _;
use std::path::PathBuf;

use super::fetch::{Fetcher, RenewalError};
use crate::config::config_file::ConfigFile;
use crate::config::{Config, ConfigError};
use crate::host::node_user::NodeUser;
use crate::lifecycle::materials::Materials;
use crate::lifecycle::start_error::StartError;

#[derive(Debug, clap::Args)]
pub(crate) struct RenewOptions {
    #[command(flatten)]
    config: ConfigFile,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum RenewError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Start(#[from] StartError),
    #[error(
        "{}: has no [renewal]: add the command that fetches a certificate from your PKI. With comity's own authority, use `comity pki renew`",
        .0.display()
    )]
    NoCommand(PathBuf),
    #[error("{}: belongs to another user: run this as root, or with `runuser -u comity -- comity-node renew`", .0.display())]
    OtherUser(PathBuf),
    #[error(transparent)]
    Renewal(#[from] RenewalError),
}

pub(crate) fn run(options: RenewOptions) -> Result<(), RenewError> {
    let config = Config::load(&options.config.path, std::env::vars())?;
    let settings = config.renewal.clone().ok_or(RenewError::NoCommand(options.config.path))?;
    // Root would leave a key that the node cannot read.
    let user = NodeUser::nearest_owner(&config.tls.key);
    if ![0, user.uid].contains(&rustix::process::geteuid().as_raw()) {
        return Err(RenewError::OtherUser(config.tls.key));
    }
    user.run(|| renew(&config, settings)).map_err(StartError::Runtime)?
}

fn renew(config: &Config, settings: crate::config::Renewal) -> Result<(), RenewError> {
    let materials = Materials::load(config)?;
    let mut fetcher = Fetcher::new(settings, config.tls.clone(), config.member, materials.trust.clone());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(StartError::Runtime)?;
    let renewed = runtime.block_on(fetcher.renew(&materials.credentials.load()))?;
    let (path, until) = (config.tls.certificate.display(), renewed.valid_until(&materials.trust));
    // A closed output is not an error.
    let _ = writeln!(std::io::stdout(), "{path}: renewed, valid until {until}; a running node loads it within seconds");
    Ok(())
}
