//! `comity personal-data search`.

use std::num::NonZeroUsize;

use clap::Args;
use comity_client::Coded;
use comity_client::answer::PersonalDataHits;
use comity_core::counted;
use comity_core::personal_data::holdings::Searched;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, one_line};

use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;

const NOT_SEARCHED: &str = "what is above your clearance, annulments before 0.9.0 or lost with a database \
    (they have no digests), logs, files and more: see docs/reference/personal-data.md";

#[derive(Debug, Clone, Args)]
pub(crate) struct SearchOptions {
    /// The name, in any script or spelling
    #[arg(required = true)]
    name: Vec<String>,
    /// Show at most so many
    #[arg(long, value_name = "N", default_value = "1000")]
    limit: NonZeroUsize,
}

pub(super) async fn run(options: SearchOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    session.output.working("searching all that this node holds");
    let found = PersonalDataHits::find(&node, &options.name.join(" "), options.limit.get()).await.explained()?;
    session.output.show(&found, |style| page(style, &found))
}

fn page(style: &Style, found: &PersonalDataHits) -> String {
    let mut page = Page::new(style);
    for it in &found.holdings {
        let ended = it.ended.map(|ended| format!(", {ended}")).unwrap_or_default();
        page.heading(&format!("{}  {}{ended}", it.id, it.place));
        page.field("title", one_line(&it.title.english));
        page.field("marking", &it.banner);
        page.field(if it.is_partial { "partly in" } else { "found in" }, it.fields.join(", ").replace('_', " "));
        if it.is_only_in_history() {
            page.field("note", "a single version cannot be erased, only the whole record");
        }
    }
    let is_incomplete = found.unusually_not_searched().next().is_some();
    page.heading(&match (found.total, found.holdings.len() as u64) {
        (0, _) if is_incomplete => "Nothing found in what can be read".to_owned(),
        (0, _) => "Nothing found".to_owned(),
        (total, shown) if shown < total => {
            format!("{shown} of {total} shown: give more of the name, or --limit {total}")
        }
        (total, _) => format!("{total} found; some may be about namesakes"),
    });
    page.field("searched", found.searched.iter().map(how_many).collect::<Vec<_>>().join(", "));
    let particular = found.unusually_not_searched().map(|it| it.english.as_str());
    page.fields("not searched", particular.chain([NOT_SEARCHED]));
    page.finish()
}

fn how_many(searched: &Coded<Searched>) -> String {
    match searched.code {
        Some(Searched::OwnRecords { count }) => counted(count, "own record"),
        Some(Searched::PartnerCopies { count }) => counted(count, "received record"),
        Some(Searched::Entries { count }) => counted(count, "entry"),
        Some(Searched::Ballots { count }) => counted(count, "ballot"),
        Some(Searched::OfficialRecords { count }) => counted(count, "official record"),
        Some(Searched::Approvals { count }) => counted(count, "approval"),
        None => searched.english.clone(),
    }
}
