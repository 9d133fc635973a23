//! The options of `comity list publish`.

use std::path::PathBuf;

use clap::Args;
use comity_offline::failure::Failure;
use comity_offline::known_voters::{ComparedOption, MaxAgeOption, OlderOption};
use comity_publish::Edition;

/// What is published, and how.
#[derive(Debug, Clone, Args)]
#[command(mut_arg("compared", |compared| compared.requires("from")))]
#[command(mut_arg("allow_older", |older| older.requires("from")))]
#[command(mut_arg("max_age", |max_age| max_age.requires("from")))]
pub(crate) struct PublishOptions {
    /// The folder, which must contain nothing but the published list
    pub(super) dir: PathBuf,
    /// Publish this export file instead of the node's list, if `list verify` gives exit code 0 for it
    #[arg(long, value_name = "FILE")]
    pub(super) from: Option<PathBuf>,
    #[command(flatten)]
    pub(super) compared: ComparedOption,
    #[command(flatten)]
    pub(super) older: OlderOption,
    #[command(flatten)]
    pub(super) max_age: MaxAgeOption,
    /// The founding file that the list is verified against [default: that of the context]
    #[arg(long, value_name = "FILE")]
    pub(super) genesis: Option<PathBuf>,
    /// Add the pages of the public site to a folder that was published without them
    #[arg(long)]
    pub(super) site: bool,
    /// Publish the data files without the pages of the site
    #[arg(long, conflicts_with = "site")]
    pub(super) files_only: bool,
    /// Has no effect: every folder is published in the newest edition
    #[arg(long, value_name = "N", value_parser = edition, hide = true)]
    pub(super) edition: Option<Edition>,
    /// Replace files that somebody changed since they were published
    #[arg(long)]
    pub(super) replace_edited: bool,
    /// Keep the folder up to date until Ctrl-C, within five minutes of each decision
    #[arg(long, conflicts_with = "from")]
    pub(super) watch: bool,
}

impl PublishOptions {
    /// Data files alone were how readers of an older edition were served. They would not learn why they cannot read it.
    pub(super) fn check_edition(&self) -> Result<(), Failure> {
        let Some(older) = self.edition.filter(|edition| self.files_only && *edition < Edition::NEWEST) else {
            return Ok(());
        };
        let message = format!("edition {} is not published any more; nothing was published", older.number());
        Err(Failure::usage(message).next("have the readers of this folder upgrade comity, and leave out --edition"))
    }
}

fn edition(typed: &str) -> Result<Edition, String> {
    let newest = Edition::NEWEST.number();
    typed.parse().ok().and_then(Edition::of).ok_or_else(|| format!("expected {newest}, or leave the option out"))
}
