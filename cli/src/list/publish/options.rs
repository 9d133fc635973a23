//! The options of `comity list publish`.

use std::path::PathBuf;

use clap::Args;
use comity_offline::known_voters::ComparedOption;
use comity_publish::Edition;

/// What is published, and how.
#[derive(Debug, Clone, Args)]
#[command(mut_arg("compared", |compared| compared.requires("from")))]
pub(crate) struct PublishOptions {
    /// The folder, which must contain nothing but the published list
    pub(super) dir: PathBuf,
    /// Publish this export file instead of the node's list
    #[arg(long, value_name = "FILE")]
    pub(super) from: Option<PathBuf>,
    #[command(flatten)]
    pub(super) compared: ComparedOption,
    /// The genesis that the list is verified against [default: that of the context]
    #[arg(long, value_name = "FILE")]
    pub(super) genesis: Option<PathBuf>,
    /// Add the pages of the public site to a folder that was published without them
    #[arg(long)]
    pub(super) site: bool,
    /// Publish the data files without the pages of the site
    #[arg(long, conflicts_with = "site")]
    pub(super) files_only: bool,
    /// The version of the published format: 11, or with --files-only 10 for comity 0.7.0, 9 for 0.6.0, 8 for 0.5.0 and
    /// 7 for 0.4.0 [default: 11, but a folder without the site keeps its edition]
    #[arg(long, value_name = "N", value_parser = edition)]
    pub(super) edition: Option<Edition>,
    /// Replace files that somebody changed since they were published
    #[arg(long)]
    pub(super) replace_edited: bool,
    /// Keep the folder up to date until Ctrl-C, within five minutes of each decision
    #[arg(long, conflicts_with = "from")]
    pub(super) watch: bool,
}

fn edition(typed: &str) -> Result<Edition, String> {
    let [oldest, newest] = [Edition::OLDEST_PUBLISHED, Edition::NEWEST].map(Edition::number);
    let number = typed.parse().ok().filter(|number| *number >= oldest);
    number.and_then(Edition::of).ok_or_else(|| format!("expected an edition from {oldest} to {newest}"))
}
