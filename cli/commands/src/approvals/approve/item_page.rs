//! One item of a set, with its whole text.

use comity_client::answer::{BatchItem, ItemState};
use comity_client::signing::ToSign;
use comity_client::{Coded, TabledCommand, TabledText};
use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::Details;
use comity_core::approvals::outcome::Outcome;
use comity_offline::member_codes;
use comity_offline::page::{Page, one_line};
use serde_json::json;

use super::{change, outcome};
use crate::connection::wire;
use crate::list::consequences;
use crate::records::documents;

pub(super) fn show(page: &mut Page, item: &BatchItem, of: usize, to_sign: Option<&ToSign>) {
    page.heading(&format!("=== Item {} of {of}: {}", item.number, one_line(&item.name)));
    page.field("id", &item.id);
    page.field("title", one_line(&item.title));
    page.field("author", crate::connection::wire::person(&item.author));
    page.fields("ATTENTION", super::warnings::paragraphs(&item.attention));
    if item.state != ItemState::Waiting {
        page.field("result", result(item));
    }
    page.field("if approved", consequences::in_words(&item.consequences));
    page.field("to be signed", to_sign.map(ToSign::in_words).unwrap_or_default());
    // What is signed is shown from the command's own text, which was checked against its digest.
    let signed = to_sign.and_then(|it| it.tabled.as_ref()).map(TabledCommand::text);
    match (&item.details, &item.details_json) {
        (Some(details), _) => show_details(page, details, signed, item.is_open()),
        (None, Some(unknown)) => change::show_unknown(page, unknown),
        (None, None) => page.prose("Its text is not available."),
    }
}

fn show_details(page: &mut Page, details: &Details, signed: Option<&TabledText>, is_open: bool) {
    if !is_open {
        change::note_erased_text(page, details);
    }
    match details.action.commands() {
        [CommandAction::Table { amends, .. }] => {
            page.field(
                "tabled as",
                amends.as_ref().map_or("a new entry".to_owned(), |it| format!("an amendment of {it}")),
            );
            let markings = details.records.iter().filter_map(|record| record.own_document());
            page.fields("draft's marking", markings.map(|it| member_codes::banner_in_cell(&it.marking().to_string())));
        }
        [CommandAction::Vote { choice, reason, replaces, .. }] => {
            page.field(
                "vote",
                format!("{choice}{}", if replaces.is_some() { ", replacing the current vote" } else { "" }),
            );
            page.field("reason", reason.as_deref().unwrap_or_default());
        }
        [CommandAction::Object { reason, .. }] => page.field("objection", reason),
        [CommandAction::Motion { motion, statement, .. }] => {
            page.field("tables", motion.to_string());
            return page.field("statement", statement);
        }
        [CommandAction::Review { .. }] => page.field("review", "the entry is kept, with this text"),
        // The entry's text is not decided here.
        [CommandAction::AttachMeasure { measure, .. }] => return page.json(&json!({ "measure": measure })),
        [CommandAction::EndMeasure { ended, .. }] => {
            let measure = details.change.as_ref().and_then(|change| change.before.as_ref());
            return page.json(&json!({ "ends": ended, "measure": measure }));
        }
        [CommandAction::Withdraw { ballot, .. }] => page.field("withdraws", ballot.to_string()),
        _ => page.json(&json!(details.action)),
    }
    page.field("decides", details.motion.as_ref().map(ToString::to_string).unwrap_or_default());
    if let Some(statement) = &details.statement {
        return page.field("statement", statement);
    }
    if let Some(text) = details.entry_text() {
        return documents::whole_text(page, &text);
    }
    if details.change.as_ref().is_some_and(|change| change.before.is_some()) {
        change::show_change(page, details, is_open);
    }
    match (signed, details.new_text()) {
        (Some(TabledText::Subject(part)), _) => documents::public_part(page, part),
        (_, Some(part)) => documents::public_part(page, &part),
        (_, None) => page.prose("The text is missing: it was erased, or has not arrived."),
    }
}

/// What became of an item, in one line.
pub(super) fn result(item: &BatchItem) -> String {
    let words = item.outcome.as_ref().map(|outcome| match outcome {
        Coded { code: Some(Outcome::Tabled { ballot }), .. } => {
            format!("tabled as ballot {}", wire::digits(&ballot.to_string()))
        }
        outcome => outcome::coded_in_words(outcome),
    });
    let is_unconfirmed = item.outcome.as_ref().is_some_and(|outcome| outcome.code == Some(Outcome::Submitted));
    match (item.state, words) {
        _ if is_unconfirmed => {
            "NOT CONFIRMED: it was submitted before its draft changed, and may still take effect".to_owned()
        }
        (ItemState::NotDone, Some(words)) => format!("NOT DONE: {words}"),
        (ItemState::Done, Some(words)) => words,
        (ItemState::Submitted, _) => "not confirmed yet: it may still take effect".to_owned(),
        (state, _) => state.as_str().replace('_', " "),
    }
}
