//! What all commands for many items share: the limit, refusals, and what was left out.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_client::CallError;
use comity_client::answer::LeftOut;
use comity_core::approvals::action::BatchAction;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, one_line, table};

use crate::connection::refusal::CallContext;
use crate::connection::wire;

/// From this many items on, a message is not repeated for each.
const SAME_MESSAGE_MIN: usize = 3;

/// Refuses too many items before anything is requested. `what` is a plural, and `next` says how to choose fewer.
pub(crate) fn ensure_fits(count: usize, what: &str, next: &str) -> Result<(), Failure> {
    if count <= BatchAction::ITEMS_MAX {
        return Ok(());
    }
    let message = format!("{count} {what}: a batch has at most {}; nothing was done", BatchAction::ITEMS_MAX);
    Err(Failure::error(message).next(next))
}

/// Converts the error of a call for many items. `what` is a plural.
pub(crate) fn set_refused(what: &str, error: CallError) -> Failure {
    CallContext::about(what, "comity node status").refused(error)
}

/// The id of a proposal or an entry, or the first digits of a ballot's.
pub(crate) fn id_in_cell(id: &str) -> String {
    if id.bytes().all(|byte| byte.is_ascii_hexdigit()) { wire::digits(id) } else { one_line(id) }
}

pub(crate) fn name_in_cell(name: &str) -> String {
    if name.is_empty() { "-".to_owned() } else { one_line(name) }
}

/// The items, with the rarest reasons last, where they stay on the screen. A message that many have is given once, after their names.
pub(crate) fn left_out_table(style: &Style, left_out: &[LeftOut]) -> String {
    let mut by_message = BTreeMap::<(&str, String), Vec<&LeftOut>>::new();
    for item in left_out {
        // The id has its own column.
        let message = if item.id.is_empty() { item.message.clone() } else { item.message.replace(&item.id, "…") };
        by_message.entry((&item.raw_reason, one_line(&message))).or_default().push(item);
    }
    let mut groups: Vec<_> = by_message.into_iter().collect();
    groups.sort_by_key(|(_, items)| Reverse(items.len()));
    let (mut parts, mut rows) = (Vec::new(), Vec::new());
    for ((_, message), items) in groups {
        let names = items.iter().map(|item| vec![name_in_cell(&item.name), id_in_cell(&item.id)]);
        if items.len() < SAME_MESSAGE_MIN {
            rows.extend(names.map(|name| [name, vec![message.clone()]].concat()));
            continue;
        }
        let mut why = Page::new(style);
        why.field(&format!("why, for {}", items.len()), message);
        parts.push(format!("{}\n{}", table(style, &["LEFT OUT", "ID"], names.collect()), why.finish().trim_end()));
    }
    if !rows.is_empty() {
        parts.push(table(style, &["LEFT OUT", "ID", "WHY"], rows));
    }
    parts.join("\n\n")
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn a_message_that_many_items_have_is_shown_once() {
        let item = |number: usize| LeftOut {
            id: format!("CW-2026-{number:04}"),
            name: format!("Name {number}"),
            reason: None,
            raw_reason: "FIELD_INVALID".to_owned(),
            problem: None,
            message: format!("entry CW-2026-{number:04} is {}", if number == 0 { "rare" } else { "common" }),
        };
        let text = left_out_table(&Style { colour: false, is_terminal: false }, &Vec::from_iter((0..400).map(item)));
        assert_eq!((text.matches("Name ").count(), text.matches("is common").count()), (400, 1));
        assert!(text.contains("why, for 399") && text.trim_end().ends_with("is rare"), "{text}");
    }

    #[test]
    fn a_set_that_is_too_large_is_explained() {
        assert!(ensure_fits(1_000, "ballots", "").is_ok());
        assert!(ensure_fits(1_001, "ballots", "").unwrap_err().message().starts_with("1001 ballots"));
    }
}
