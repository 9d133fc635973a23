//! Remembers which version of an approval a person saw, so that `approve yes` refuses if it has changed since.

use std::fs;
use std::path::{Path, PathBuf};

use comity_client::answer::{Approval, SetItem};
use comity_core::approval::ApprovalId;
use comity_core::canonical::Hex32;
use comity_core::erasure::Remainder;
use comity_core::reason::Reason;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::shown_items::ShownItems;
use crate::consequences;
use crate::session::Session;

/// The file for this approval and context; `None` if there is no state folder.
fn file(session: &Session<'_>, id: &ApprovalId) -> Option<PathBuf> {
    let context = session.context().ok()?.0;
    let name = Hex32(comity_core::sha256(format!("{context}\n{id}").as_bytes()));
    Some(session.state_folder().ok()?.join("approvals").join(name.to_string()))
}

/// Identifies what was shown.
fn version(approval: &Approval) -> Option<String> {
    // The files of 0.8.0 have this ending.
    let ending = if approval.cautions.iter().any(super::warnings::is_condition) { " with conditions" } else { "" };
    (!approval.etag.is_empty()).then(|| format!("{}{ending}", approval.etag))
}

/// Stores which version was shown.
pub(super) fn remember(session: &mut Session<'_>, approval: &Approval) {
    if let Some(file) = endings_file(session, &approval.id).filter(|_| !approval.consequences.is_empty()) {
        write(session, &file, &approval.consequences.endings());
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

/// Refuses an approval that has changed since this person looked at it.
///
/// INVARIANT: details that this version cannot read are only approved after they were shown whole.
pub(super) fn ensure_shown(session: &Session<'_>, approval: &Approval) -> Result<(), Failure> {
    let id = &approval.id;
    let seen = file(session, id).and_then(|file| fs::read_to_string(file).ok());
    if seen.is_none() && approval.cautions.iter().any(super::warnings::is_condition) {
        let message =
            format!("approval {id}: read the conditions of the evidence's provider first; nothing was approved");
        let failure = Failure::new(Exit::Conflict, message).because(Reason::ConditionsUnseen);
        return Err(failure.next(format!("comity approve show {id}")));
    }
    if seen.is_none() && approval.details.iter().flat_map(|it| &it.remains).any(Remainder::is_outside_copy) {
        let message = format!("approval {id}: read first who still has a copy of the record; nothing was approved");
        return Err(Failure::new(Exit::Conflict, message).next(format!("comity approve show {id}")));
    }
    compare(id, seen, version(approval), approval.has_unknown_details())?;
    let endings = endings_file(session, id).and_then(|file| fs::read_to_string(file).ok());
    if endings.is_some_and(|shown| approval.consequences.ends_more_than(&shown)) {
        let now = consequences::in_words(&approval.consequences);
        let message =
            format!("approval {id}: its effect has changed since you looked at it: {now}; nothing was approved");
        let failure = Failure::new(Exit::Conflict, message).because(Reason::ApprovalChanged);
        return Err(failure.next(format!("comity approve show {id}")));
    }
    Ok(())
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
fn item_version(item: &SetItem) -> Option<String> {
    let unknown = item.details_json.as_ref().filter(|_| item.has_unknown_details());
    let version = item.digest_to_sign() + &unknown.map(ToString::to_string).unwrap_or_default();
    (!version.is_empty()).then(|| Hex32(comity_core::sha256(version.as_bytes())).to_string())
}

/// Adds the `items` whose texts are shown now, and stores it all.
pub(super) fn remember_items(session: &mut Session<'_>, id: &ApprovalId, mut shown: ShownItems, items: &[SetItem]) {
    shown.warnings.note(items);
    for item in items {
        shown.note(item.number, item_version(item), item.is_prevented());
    }
    if let Some(file) = items_file(session, id) {
        write(session, &file, &serde_json::json!(shown).to_string());
    }
}

/// Like [`ensure_shown`], for each item of a set.
///
/// INVARIANT: an item that was shown as one that will not be done is not approved once its obstacle is gone.
pub(super) fn ensure_items_shown<'a>(
    session: &Session<'_>,
    id: &ApprovalId,
    mut items: impl Iterator<Item = &'a SetItem>,
) -> Result<(), Failure> {
    let mut shown = shown_items(session, id);
    let check = |item: &SetItem| {
        let changed = |how: &str| {
            let message = format!("approval {id}: item {} {how}; nothing was approved", item.number);
            Err(Failure::new(Exit::Conflict, message).because(Reason::ApprovalChanged))
        };
        if shown.prevented.contains(&item.number) && item.is_open() && !item.is_prevented() {
            return changed("was shown as one that will not be done, and now it would be");
        }
        if !shown.order.is_empty() && shown.warnings.lacks_one_of(item) {
            return changed("has a new warning since you looked at it");
        }
        compare(id, shown.versions.remove(&item.number).flatten(), item_version(item), item.has_unknown_details())
    };
    items.try_for_each(check).map_err(|failure| failure.next(format!("comity approve show {id} --all")))
}

fn compare(id: &ApprovalId, seen: Option<String>, now: Option<String>, is_unknown: bool) -> Result<(), Failure> {
    let failure = |problem: &str| {
        let message = format!("approval {id}: {problem}; nothing was approved");
        Failure::new(Exit::Conflict, message).next(format!("comity approve show {id}"))
    };
    match (seen, now) {
        (Some(seen), Some(now)) if seen != now => {
            Err(failure("what it is about has changed since you looked at it").because(Reason::ApprovalChanged))
        }
        (None, _) if is_unknown => {
            Err(failure("it has details that this version of comity does not know: read them first"))
        }
        _ => Ok(()),
    }
}

/// Removes the stored etag of a decided approval.
pub(super) fn forget(session: &Session<'_>, id: &ApprovalId) {
    for file in file(session, id).into_iter().chain(items_file(session, id)).chain(endings_file(session, id)) {
        // The file may not exist.
        let _ = fs::remove_file(file);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unknown_details_are_approved_only_as_they_were_shown() {
        let id = "A-7K3M9QXT".parse().unwrap();
        let is_allowed = |seen: Option<&str>, is_unknown| {
            compare(&id, seen.map(str::to_owned), Some("2".to_owned()), is_unknown).is_ok()
        };
        assert_eq!([None, Some("1"), Some("2")].map(|seen| is_allowed(seen, true)), [false, false, true]);
        assert_eq!([None, Some("1"), Some("2")].map(|seen| is_allowed(seen, false)), [true, false, true]);
    }
}
