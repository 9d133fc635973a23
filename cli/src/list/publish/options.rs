//! The options of `comity list publish`.

use std::path::PathBuf;

use clap::Args;

/// What is published, and how.
#[derive(Debug, Clone, Args)]
pub(crate) struct PublishOptions {
    /// The folder: one that holds nothing else
    pub(super) dir: PathBuf,
    /// An export that is at hand, instead of the node's
    #[arg(long, value_name = "FILE")]
    pub(super) from: Option<PathBuf>,
    /// The genesis that the list is proved against [default: that of the context]
    #[arg(long, value_name = "FILE")]
    pub(super) genesis: Option<PathBuf>,
    /// Add the pages of the public site to a folder that was published without
    #[arg(long)]
    pub(super) site: bool,
    /// The files alone, without pages: every version can verify such a folder
    #[arg(long, conflicts_with = "site")]
    pub(super) files_only: bool,
    /// Replace files that somebody changed since they were published
    #[arg(long)]
    pub(super) replace_edited: bool,
    /// Keep the folder up to date until Ctrl-C, within five minutes of each decision
    #[arg(long, conflicts_with = "from")]
    pub(super) watch: bool,
}
