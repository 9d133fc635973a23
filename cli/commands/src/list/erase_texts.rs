//! `comity list erase-texts`.

use clap::Args;
use comity_core::list::{EntryId, EntryTexts, Motion};
use comity_offline::failure::Failure;

use crate::connection::session::Session;
use crate::list::history::LEAVES_MAX;
use crate::list::motions;
use crate::list::publication::leaves;

#[derive(Debug, Clone, Args)]
pub(crate) struct EraseTextsOptions {
    /// The entry
    entry: EntryId,
    /// Erase only up to this text; that of the listing is no. 1
    #[arg(long, value_name = "NUMBER")]
    up_to: Option<u32>,
    /// Erase its last text, too; only for a delisted entry whose measures have all been ended
    #[arg(long, conflicts_with = "up_to")]
    all: bool,
    /// The statement of reasons, which is published: do not repeat in it what is erased
    #[arg(long, value_name = "TEXT")]
    statement: String,
}

pub(super) async fn run(session: &mut Session<'_>, options: EraseTextsOptions) -> Result<(), Failure> {
    let EraseTextsOptions { entry, up_to, all, statement } = options;
    let history = leaves(&session.node().await?, Some(&entry), LEAVES_MAX).await?;
    let texts = EntryTexts::of(history.iter().map(|leaf| &leaf.publication));
    let count = up_to.unwrap_or(u32::try_from(texts.superseded() + usize::from(all)).unwrap_or_default());
    let look = format!("comity list history {entry}");
    motions::table(session, &Motion::EraseTexts { entry, count }, statement, &look).await
}
