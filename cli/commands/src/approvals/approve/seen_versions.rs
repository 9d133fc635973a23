//! Remembers which version of an approval a person saw, so that `approve yes` refuses what they have not read.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use comity_client::Coded;
use comity_client::answer::{Approval, BatchItem};
use comity_console::{Language, Warnings};
use comity_core::approvals::approval::{ApprovalId, CautionCode, Details};
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::values::canonical::Hex32;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::shown_items::ShownItems;
use crate::connection::session::Session;
use crate::list::consequences;

/// The file for this approval and context; `None` if there is no state folder.
fn file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    let context = session.context().ok()?.0;
    let name = Hex32(comity_core::sha256(format!("{context}\n{id}").as_bytes()));
    Some(session.state_folder().ok()?.join("approvals").join(name.to_string()))
}

/// Identifies what was shown.
fn version(approval: &Approval) -> Option<String> {
    (!approval.etag.is_empty()).then(|| approval.etag.clone())
}

/// The headings of its warnings. Their details can change from one look to the next, such as a time.
fn warnings_of(approval: &Approval) -> BTreeSet<&'static str> {
    let mut approval = approval.clone();
    approval.cautions.retain(is_warning);
    Warnings::of_approval(Language::English, &approval).for_terminal().map(|(heading, _)| heading).collect()
}

/// A caution that prevents the action warns of nothing, since nothing is done.
fn is_warning(caution: &Coded<CautionCode>) -> bool {
    !caution.code.as_ref().is_some_and(CautionCode::prevents)
}

/// What a request or an item has, so that nobody approves it unread. `None` if it has nothing of the kind.
fn why_it_must_be_read(has_warning: bool, details: Option<&Details>, is_unknown: bool) -> Option<&'static str> {
    if is_unknown {
        Some("details that this version of comity does not know")
    } else if details.is_some_and(|details| details.remains.iter().any(ErasureResidue::is_outside_copy)) {
        Some("a record of which somebody else still has a copy")
    } else {
        has_warning.then_some("a warning")
    }
}

fn unread(id: &ApprovalId, who: &str, why: &str) -> Failure {
    let message = format!("approval {id}: {who} has {why}, and you have not been shown that; nothing was approved");
    Failure::new(Exit::Conflict, message).next(format!("comity approve show {id}"))
}

/// Stores which version was shown.
pub(super) fn remember(session: &mut Session<'_>, approval: &Approval) {
    if let Some(file) = endings_file(session, &approval.id).filter(|_| !approval.consequences.is_empty()) {
        write(session, &file, &approval.consequences.endings());
    }
    if let Some(file) = warnings_file(session, &approval.id) {
        write(session, &file, &warnings_of(approval).into_iter().collect::<Vec<_>>().join("\n"));
    }
    let Some((file, version)) = file(session, &approval.id).zip(version(approval)) else { return };
    write(session, &file, &version);
}

fn write(session: &mut Session<'_>, file: &Path, text: &str) {
    let written = file.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(file, text));
    if let Err(error) = written {
        session.output.note(&format!(
            "{}: cannot be written: {error}; whether anything changes before you approve is not noticed",
            file.display()
        ));
    }
}

/// Refuses an approval that this person must read and has not, or that has changed since they looked at it.
pub(super) fn ensure_shown(session: &Session<'_>, approval: &Approval) -> Result<(), Failure> {
    let id = &approval.id;
    let read = |file: Option<PathBuf>| fs::read_to_string(file?).ok();
    let seen = read(file(session, id));
    let warnings = warnings_of(approval);
    let why = why_it_must_be_read(!warnings.is_empty(), approval.details.as_ref(), approval.has_unknown_details());
    if let (None, Some(why)) = (&seen, why) {
        let failure = unread(id, "it", why);
        let has_conditions = approval.cautions.iter().any(super::warnings::is_condition);
        return Err(if has_conditions { failure.because(Reason::ConditionsUnseen) } else { failure });
    }
    ensure_same(id, seen, version(approval))?;
    let shown_warnings = read(warnings_file(session, id)).unwrap_or_default();
    if let Some(new) = warnings.difference(&shown_warnings.lines().collect()).next() {
        return Err(unread(id, "it", &format!("a new warning (“{new}”)")).because(Reason::ApprovalChanged));
    }
    let endings = read(endings_file(session, id));
    if endings.is_some_and(|shown| approval.consequences.ends_more_than(&shown)) {
        let now = consequences::in_words(&approval.consequences);
        let message =
            format!("approval {id}: its effect has changed since you looked at it: {now}; nothing was approved");
        let failure = Failure::new(Exit::Conflict, message).because(Reason::ApprovalChanged);
        return Err(failure.next(format!("comity approve show {id}")));
    }
    Ok(())
}

/// The file with the headings of the warnings that were shown.
fn warnings_file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    Some(file(session, id)?.with_extension("warnings"))
}

/// The file with how many ballots the approval was shown to end.
fn endings_file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    Some(file(session, id)?.with_extension("endings"))
}

/// The file with what was shown of the items of a set.
fn items_file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    Some(file(session, id)?.with_extension("items"))
}

pub(super) fn shown_items(session: &Session<'_>, id: &ApprovalId) -> ShownItems {
    let bytes = items_file(session, id).and_then(|file| fs::read(file).ok());
    bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok()).unwrap_or_default()
}

/// What the set's etag does not cover: the command to sign, which names its text, and details that this version cannot read.
fn item_version(item: &BatchItem) -> Option<String> {
    let unknown = item.details_json.as_ref().filter(|_| item.has_unknown_details());
    let version = item.digest_to_sign() + &unknown.map(ToString::to_string).unwrap_or_default();
    (!version.is_empty()).then(|| Hex32(comity_core::sha256(version.as_bytes())).to_string())
}

/// Adds the `items` whose texts are shown now, and stores it all.
pub(super) fn remember_items(session: &mut Session<'_>, id: &ApprovalId, mut shown: ShownItems, items: &[BatchItem]) {
    shown.warnings.note(items);
    for item in items {
        shown.note(item.number, item_version(item), item.is_prevented());
    }
    if let Some(file) = items_file(session, id) {
        write(session, &file, &serde_json::json!(shown).to_string());
    }
}

/// Like [`ensure_shown`], for each item of a set. Its author signs it before anybody has read its warnings.
///
/// INVARIANT: an item that was shown as one that will not be done is not approved once its obstacle is gone.
pub(super) fn ensure_items_shown<'a>(
    session: &Session<'_>,
    id: &ApprovalId,
    is_author: bool,
    mut items: impl Iterator<Item = &'a BatchItem>,
) -> Result<(), Failure> {
    let mut shown = shown_items(session, id);
    let check = |item: &BatchItem| {
        let changed = |how: &str| {
            let message = format!("approval {id}: item {} {how}; nothing was approved", item.number);
            Err(Failure::new(Exit::Conflict, message).because(Reason::ApprovalChanged))
        };
        if shown.prevented.contains(&item.number) && item.is_open() && !item.is_prevented() {
            return changed("was shown as one that will not be done, and now it would be");
        }
        let was_summary_shown = !shown.order.is_empty();
        if was_summary_shown && shown.warnings.lacks_one_of(item) {
            return changed("has a new warning since you looked at it");
        }
        // The summary has the warnings of all items, and none of their texts.
        let has_unread_warning = !is_author && !was_summary_shown && item.attention.iter().any(is_warning);
        let why = why_it_must_be_read(has_unread_warning, item.details.as_ref(), item.has_unknown_details());
        match (shown.versions.remove(&item.number), why) {
            (None, Some(why)) => Err(unread(id, &format!("item {}", item.number), why)),
            (seen, _) => ensure_same(id, seen.flatten(), item_version(item)),
        }
    };
    items.try_for_each(check).map_err(|failure| failure.next(format!("comity approve show {id} --all")))
}

fn ensure_same(id: &ApprovalId, seen: Option<String>, now: Option<String>) -> Result<(), Failure> {
    if seen.zip(now).is_none_or(|(seen, now)| seen == now) {
        return Ok(());
    }
    let message = format!("approval {id}: what it is about has changed since you looked at it; nothing was approved");
    Err(Failure::new(Exit::Conflict, message)
        .because(Reason::ApprovalChanged)
        .next(format!("comity approve show {id}")))
}

/// Removes the stored etag of a decided approval.
pub(super) fn forget(session: &Session<'_>, id: &ApprovalId) {
    for file in [file, items_file, endings_file, warnings_file].into_iter().filter_map(|path_of| path_of(session, id)) {
        // The file may not exist.
        let _ = fs::remove_file(file);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_request_without_a_warning_and_with_known_details_is_approved_unread() {
        assert_eq!(why_it_must_be_read(false, None, false), None);
        assert_eq!(why_it_must_be_read(true, None, false), Some("a warning"));
        assert!(why_it_must_be_read(false, None, true).is_some());
    }

    #[test]
    fn another_version_than_the_one_that_was_shown_is_refused() {
        let id = "A-7K3M9QXT".parse().unwrap();
        let is_allowed = |seen: Option<&str>| ensure_same(&id, seen.map(str::to_owned), Some("2".to_owned())).is_ok();
        assert_eq!([None, Some("1"), Some("2")].map(is_allowed), [true, false, true]);
    }
}
