//! Finds the items that an approver strikes, by their numbers or ids.

use std::collections::BTreeSet;

use comity_core::approvals::approval::ApprovalId;
use comity_import::text;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::input::typed;

/// The fewest characters of an id that name an item.
const PREFIX_MIN: usize = 4;

/// `items` are numbers with ids. The error is the text that names no item, or several, and why.
pub(super) fn numbers(typed: &[String], items: &[(usize, &str)]) -> Result<BTreeSet<usize>, String> {
    let items: Vec<(usize, String)> = items.iter().map(|(number, id)| (*number, id.to_uppercase())).collect();
    let mut struck = BTreeSet::new();
    for typed in typed.iter().map(|typed| text::code(typed)).filter(|typed| !typed.is_empty()) {
        struck.extend(find(&typed, &items).map_err(|problem| format!("`{typed}` {problem}"))?);
    }
    if struck.is_empty() && !typed.is_empty() {
        return Err("it names no item".to_owned());
    }
    Ok(struck)
}

/// Adds the strikes to the next step. INVARIANT: following it approves no struck item: the node keeps no strikes of a refused call.
pub(super) fn repeat_in(failure: Failure, id: &ApprovalId, typed: &[String]) -> Failure {
    if typed.is_empty() || failure.exit() == Exit::Usage {
        return failure;
    }
    let typed: Vec<String> = typed.iter().map(|typed| text::code(typed)).collect();
    let (approve, strike) = (format!("comity approve yes {id}"), format!("--strike {}", typed.join(",")));
    let next = match failure.next_command() {
        Some(next) if next.contains(&approve) => next.replace(&approve, &format!("{approve} {strike}")),
        Some(next) => format!("{next}; if you approve again, repeat  {strike}"),
        None => format!("if you approve again, repeat  {strike}"),
    };
    failure.next(next)
}

fn find(typed: &str, items: &[(usize, String)]) -> Result<Vec<usize>, String> {
    // The first digits of a ballot's id can be decimal too, but there are at least four of them.
    let number = typed.parse::<usize>().ok().filter(|number| typed.len() < PREFIX_MIN || number.to_string() == typed);
    if let Some(number) = number.filter(|number| items.iter().any(|(it, _)| it == number)) {
        return Ok(vec![number]);
    }
    let whole = typed::record(typed).map(|id| id.to_string()).or_else(|_| typed::entry(typed).map(|id| id.to_string()));
    let prefix = typed.to_uppercase();
    let is_named = |id: &str| match &whole {
        Ok(whole) if whole == id => true,
        // Entries are numbered, so the beginning of one is another.
        _ if typed::entry(id).is_ok() || prefix.len() < PREFIX_MIN => false,
        _ => id.starts_with(&prefix) || id.rsplit_once('-').is_some_and(|(_, digits)| digits.starts_with(&prefix)),
    };
    let might_be = |id: &str| id.contains(&prefix) || whole.as_ref().is_ok_and(|whole| whole == id);
    let found: Vec<_> = items.iter().filter(|(_, id)| might_be(id) && is_named(id)).collect();
    match found.first() {
        None => Err(format!("is not an item: expected a number from 1 to {}, or an item's id", items.len())),
        // One entry can have several measures.
        Some((_, first)) if found.iter().all(|(_, id)| id == first) => Ok(found.iter().map(|(it, _)| *it).collect()),
        Some(_) => Err("is the beginning of several ids: type more of it".to_owned()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_next_step_repeats_the_strikes() {
        let (id, typed) = ("A-7K3M9QXT".parse().unwrap(), ["3".to_owned(), "17".to_owned()]);
        let next = |failure, typed| repeat_in(failure, &id, typed).next_command().map(str::to_owned);
        let again = Failure::error("").next("run  comity approve yes A-7K3M9QXT  with your key");
        assert_eq!(next(again, &typed[..]).unwrap(), "run  comity approve yes A-7K3M9QXT --strike 3,17  with your key");
        for failure in [Failure::new(Exit::NoQuorum, "").next("comity node status"), Failure::error("")] {
            assert!(next(failure, &typed[..]).unwrap().ends_with("--strike 3,17"));
        }
        assert_eq!(next(Failure::error(""), &[]), None);
    }

    #[test]
    fn items_are_struck_by_number_or_id_and_a_typing_error_strikes_nothing() {
        let (first, second) = (format!("0002{}", "a".repeat(60)), format!("0002{}", "b".repeat(60)));
        let ids = [first.as_str(), &second, "FR-P-8K3M9QXT2V4N6R7W", "CW-2026-0001", "CW-2026-0001"];
        let items: Vec<_> = (1..).zip(ids).collect();
        let struck = |typed: &str| {
            let typed: Vec<String> = typed.split(',').map(str::to_owned).collect();
            numbers(&typed, &items).map(Vec::from_iter)
        };
        assert_eq!(struck("3, 1,1,"), Ok(vec![1, 3]));
        assert_eq!(struck("0002B,fr-p-8k3m,8k3m"), Ok(vec![2, 3]));
        assert_eq!(struck("cw-2026-1"), Ok(vec![4, 5]));
        for wrong in ["0", "6", "1,x", "0002", "2026", ""] {
            assert!(struck(wrong).is_err(), "{wrong}");
        }
    }
}
