//! The table with which a batch begins: every name, with what needs attention.

use comity_client::answer::BatchItem;
use comity_core::approvals::approval::ApprovalId;

use super::measures::MeasureColumns;
use super::{cautions, item_words, items};
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Table, Tone};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    caption: "All items, starting with those that need attention", "Tous les éléments, d’abord ceux qui demandent votre attention";
    item: "Item", "Élément";
    marking: "Marking", "Marquage";
    author: "Drafted by", "Rédigé par";
    attention: "Needs attention", "À examiner";
} }

/// Each name leads to its text. `order` is that of the pages of texts.
pub(super) fn table(
    context: &RequestContext,
    id: &ApprovalId,
    all: &[BatchItem],
    order: &[usize],
    measures: &MeasureColumns,
) -> Table {
    let (language, words) = (context.language, Words::of(context.language));
    let has_drafts = all.iter().any(|item| !item.banner.is_empty());
    let row = |item: &BatchItem| {
        let place = order.iter().position(|number| *number == item.number).unwrap_or_default();
        let name =
            Cell::link(item_words::name(language, item), format!("{}#item-{}", items::address(id, place), item.number));
        let mut row = vec![name.note(if item.title == item.name { "" } else { &item.title })];
        if has_drafts {
            row.extend([Cell::marking(&item.banner), context.colleague(&item.author).into()]);
        }
        row.extend(measures.cells(item.number));
        let mut kinds: Vec<&str> = item.attention.iter().map(|it| cautions::kind(language, it)).collect();
        kinds.dedup();
        row.push(
            kinds
                .split_first()
                .map(|(first, more)| Cell::tag(*first, Tone::Alarm).note(more.join(". ")))
                .unwrap_or_else(|| "".into()),
        );
        row
    };
    let of_drafts: &[_] = if has_drafts { &[words.marking, words.author] } else { &[] };
    let columns = [&[words.item], of_drafts, &measures.headings, &[words.attention]].concat();
    Table::new(language, words.caption, &columns, all.iter().map(row).collect())
}
