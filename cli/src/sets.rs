//! What all commands for many items share: the limit, refusals, and what was left out.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_client::answer::LeftOut;
use comity_client::{CallError, StatusCode};
use comity_core::action::SetAction;

use crate::failure::Failure;
use crate::page::{Style, one_line, table};
use crate::refusal::Asked;
use crate::wire;

/// Refuses too many items before anything is requested. `what` is a plural, and `next` says how to choose fewer.
pub(crate) fn ensure_fits(count: usize, what: &str, next: &str) -> Result<(), Failure> {
    if count <= SetAction::ITEMS_MAX {
        return Ok(());
    }
    let message = format!("{count} {what}: a set has at most {}; nothing was done", SetAction::ITEMS_MAX);
    Err(Failure::error(message).next(next))
}

/// Converts the error of a call for many items. `what` is a plural.
pub(crate) fn set_refused(what: &str, error: CallError) -> Failure {
    if error.code() == Some(StatusCode::Unimplemented) {
        return Failure::error(format!("{what}: this node is too old to take many at once; nothing was done"))
            .next("have the node upgraded, or repeat this with one id at a time");
    }
    Asked::about(what, "comity node status").refused(error)
}

/// The id of a proposal or an entry, or the first digits of a ballot's.
pub(crate) fn id_in_cell(id: &str) -> String {
    if id.bytes().all(|byte| byte.is_ascii_hexdigit()) { wire::digits(id) } else { one_line(id) }
}

pub(crate) fn name_in_cell(name: &str) -> String {
    if name.is_empty() { "-".to_owned() } else { one_line(name) }
}

/// A table, with the rarest reasons last, where they stay on the screen.
pub(crate) fn left_out_table(style: &Style, left_out: &[LeftOut]) -> String {
    let mut by_reason = BTreeMap::<&str, Vec<&LeftOut>>::new();
    left_out.iter().for_each(|item| by_reason.entry(&item.raw_reason).or_default().push(item));
    let mut groups: Vec<_> = by_reason.into_values().collect();
    groups.sort_by_key(|group| Reverse(group.len()));
    let row = |item: &LeftOut| vec![name_in_cell(&item.name), id_in_cell(&item.id), one_line(&item.message)];
    table(style, &["LEFT OUT", "ID", "WHY"], groups.into_iter().flatten().map(row).collect())
}

#[cfg(test)]
mod tests {
    use comity_client::Refusal;

    use super::*;

    #[test]
    fn a_released_node_and_a_set_that_is_too_large_are_explained() {
        let (code, raw_reason, message) = (StatusCode::Unimplemented, String::new(), String::new());
        let refusal = Refusal { code, reason: None, raw_reason, message, fields: Vec::new(), more: 0 };
        assert!(set_refused("votes", refusal.into()).next_command().unwrap().contains("one id at a time"));
        assert!(ensure_fits(1_000, "ballots", "").is_ok());
        assert!(ensure_fits(1_001, "ballots", "").unwrap_err().message().starts_with("1001 ballots"));
    }
}
