//! `approve show` for a set: a summary, and then every text in pages.

use clap::Args;
use comity_client::Node;
use comity_client::answer::{Approval, ApprovalState, Background, BatchItem, ItemState};
use comity_core::counted;
use comity_offline::failure::Failure;
use comity_offline::member_codes::joined;
use comity_offline::output::Format;
use comity_offline::page::{Page, Style, one_line, table};
use serde::Serialize;

use super::calls::about;
use super::{change, item_page, seen_versions, status};
use crate::approvals::background::{self, WithBackground};
use crate::approvals::batches::{id_in_cell, name_in_cell};
use crate::connection::client_errors::Explained as _;
use crate::connection::session::Session;
use crate::records::links;

const PAGE_ITEMS: usize = 20;

/// Which texts of an approval are shown.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Pages {
    /// Show this page of 20 texts [default: the first; all with -o json or -o yaml]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1_000), value_name = "N")]
    page: Option<u32>,
    /// Show all texts
    #[arg(long, conflicts_with = "page")]
    all: bool,
}

impl Pages {
    pub(super) const FIRST: Self = Self { page: Some(1), all: false };

    /// The number of the page to show; `None` for all.
    pub(super) fn number(self, format: Format) -> Option<u32> {
        self.page.or((!self.all && format == Format::Table).then_some(1))
    }
}

#[derive(Debug, Serialize)]
pub(super) struct BatchView<'a, Item> {
    #[serde(flatten)]
    pub(super) approval: &'a Approval,
    pub(super) items: &'a [Item],
}

pub(super) async fn show(
    session: &mut Session<'_>,
    node: &Node,
    approval: &Approval,
    pages: Pages,
) -> Result<(), Failure> {
    let id = &approval.id;
    let refused = |error| about(id).refused(error);
    let is_all = pages.number(session.output.format()).is_none();
    let number = pages.page.map_or(1, |page| page as usize);
    session.output.working("reading the items");
    let mut read = seen_versions::shown_items(session, id);
    let all = match (is_all, number) {
        (true, _) => BatchItem::all(node, id).await.map_err(refused)?,
        // Only the first page has the summary.
        (false, 2..) if !read.order.is_empty() => Vec::new(),
        (false, _) => BatchItem::without_texts(node, id).await.map_err(refused)?,
    };
    read.begin(all.iter().map(|item| item.number));
    let count = read.order.len();
    let last = count.div_ceil(PAGE_ITEMS);
    let mut one_page;
    let shown = if is_all {
        &all
    } else {
        let Some(numbers) = read.order.chunks(PAGE_ITEMS).nth(number - 1) else {
            let message = format!("approval {id}: there is no page {number}: it has {}", counted(last, "page"));
            return Err(Failure::usage(message).next(format!("comity approve show {id}")));
        };
        one_page = BatchItem::numbered(node, id, numbers).await.map_err(refused)?;
        one_page.sort_by_key(|item| numbers.iter().position(|number| *number == item.number));
        &one_page
    };
    let to_sign = shown.iter().map(|item| item.to_sign(node)).collect::<Result<Vec<_>, _>>().explained()?;
    let backgrounds = Background::of_items(node, approval, shown).await.map_err(refused)?;
    seen_versions::remember(session, approval);
    if number == 1 {
        read.warnings.note(&all);
        read.prevented.extend(all.iter().filter(|item| item.is_prevented()).map(|item| item.number));
    }
    seen_versions::remember_items(session, id, read, shown);
    let items = shown.iter().zip(&backgrounds);
    let items: Vec<_> = items.map(|(decision, it)| WithBackground { decision, background: it.as_ref() }).collect();
    session.output.show(&BatchView { approval, items: &items }, |style| {
        let mut page = Page::new(style);
        for (item, to_sign) in items.iter().zip(&to_sign) {
            item_page::show(&mut page, item.decision, count, to_sign.as_ref());
            background::show(&mut page, item.background);
        }
        let summary = if number == 1 { summary(style, approval, &all) + "\n" } else { String::new() };
        summary + &page.finish()
    })?;
    links::show_ends(session, node, shown).await?;
    if number == 1 {
        super::warnings::warn(session, approval);
    }
    if !is_all && number < last {
        let next = number + 1;
        session
            .output
            .note(&format!("page {number} of {last}\nnext:  comity approve show {id} --page {next}, or --all"));
    } else if approval.has_lapsed() {
        session.output.note(&format!("next:  comity approve no {id} --reason TEXT"));
    } else if approval.state == ApprovalState::Pending {
        session.output.note(&format!(
            "next:  comity approve yes {id}, with --strike N,N to leave items out, or  comity approve no {id} --reason TEXT"
        ));
    }
    Ok(())
}

/// The approval, and the items that need attention or were not done.
fn summary(style: &Style, approval: &Approval, items: &[BatchItem]) -> String {
    let mut page = Page::new(style);
    status::show(&mut page, approval);
    page.field("marking", &approval.banner);
    let attention = |item: &BatchItem| super::warnings::paragraphs(&item.attention).collect::<Vec<_>>().join(" ");
    let to_note = |item: &BatchItem| match item.state {
        ItemState::Waiting => attention(item),
        ItemState::Submitted if !item.attention.is_empty() => attention(item),
        ItemState::Done => String::new(),
        ItemState::Submitted | ItemState::NotDone | ItemState::Struck | ItemState::Unknown => item_page::result(item),
    };
    let rows: Vec<_> = items.iter().map(|item| (item, to_note(item))).filter(|(_, note)| !note.is_empty()).collect();
    let done = items.iter().filter(|item| item.state == ItemState::Done).count();
    let done = if done == 0 { String::new() } else { format!(", {done} done") };
    page.field("items", format!("{}{done}, {} to look at first", items.len(), rows.len()));
    match (&approval.details, &approval.details_json) {
        (Some(details), _) => page.field("texts go to", joined(&details.parties, ", ")),
        (None, Some(unknown)) => change::show_unknown(&mut page, unknown),
        (None, None) => {}
    }
    status::show_review_reasons(&mut page, approval);
    if rows.is_empty() {
        page.finish()
    } else {
        format!("{}\n{}\n", page.finish(), items_table(style, "ATTENTION", rows))
    }
}

pub(super) fn items_table(style: &Style, heading: &str, rows: Vec<(&BatchItem, String)>) -> String {
    let row = |(item, text): (&BatchItem, String)| {
        vec![name_in_cell(&item.name), item.number.to_string(), id_in_cell(&item.id), one_line(&text)]
    };
    table(style, &["NAME", "ITEM", "ID", heading], rows.into_iter().map(row).collect())
}
