//! `comity measure attach` and `end` for many entries, with one approval.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer;
use comity_core::approvals::action::BatchAction;
use comity_core::list::{Command, EntryId, Measure, MeasureId};
use comity_core::values::edtf::PartialDate;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use super::dropped;
use crate::approvals::{approve, batches};
use crate::connection::session::Session;
use crate::input::{id_file, typed};

pub(super) async fn attach(
    session: &mut Session<'_>,
    entries: &[EntryId],
    file: Option<&str>,
    measure: &Measure,
) -> Result<(), Failure> {
    let measures = for_each(named_entries(entries, file)?, measure)?;
    let node = session.node_for_long().await?;
    session.output.working("checking the measures");
    let requested = answer::measure::attach_all(&node, &measures).await;
    let requested = requested.map_err(|error| batches::set_refused("measures", error))?;
    let is_asked =
        |c: &Command| matches!(c, Command::AttachMeasure(it) if measures.get(&it.entry) == Some(&it.measure));
    approve::deferred_set(session, &node, requested, is_asked).await
}

pub(super) async fn end(
    session: &mut Session<'_>,
    entries: &[EntryId],
    file: Option<&str>,
    (id, legal_act, only_dropped): (Option<MeasureId>, Option<String>, bool),
    ended: Option<PartialDate>,
) -> Result<(), Failure> {
    let (is_all, entries) = (entries.is_empty() && file.is_none(), Vec::from_iter(named_entries(entries, file)?));
    let (node, refused) = (session.node_for_long().await?, |error| batches::set_refused("measures", error));
    session.output.working("checking the measures");
    let found = if is_all {
        answer::Entry::with_own_measure(&node).await
    } else {
        answer::Entry::several(&node, &entries).await
    };
    let (found, mut measures) = (found.map_err(refused)?, Vec::new());
    let days = if only_dropped { Some(dropped::entries(&node, entries.clone(), session).await?) } else { None };
    for entry in found {
        let Some(ended) = days.as_ref().map_or(ended, |days| days.get(&entry.id).map(|day| ended.unwrap_or(*day)))
        else {
            continue;
        };
        let is_meant = |it: &&answer::Measure| {
            let has_id = |id: &MeasureId| {
                [id.to_string(), format!("{id}-{}", entry.id)].iter().any(|id| id.eq_ignore_ascii_case(it.id.as_str()))
            };
            id.as_ref().is_none_or(has_id) && legal_act.as_ref().is_none_or(|act| act.trim() == it.legal_act)
        };
        measures.extend(
            entry.measures_of(node.member()).filter(is_meant).map(|it| (entry.id.clone(), it.id.clone(), ended)),
        );
    }
    batches::ensure_fits(measures.len(), "measures", "name fewer entries, with --file")?;
    for entry in entries.iter().filter(|entry| measures.iter().all(|(with, ..)| with != *entry)) {
        session.output.note(&format!("left out: {entry}: this member has no such measure to end on it"));
    }
    if measures.is_empty() {
        let next = if only_dropped { "comity gaps --kind delisted_at_source" } else { "comity measure list ENTRY" };
        return Err(Failure::new(Exit::Conflict, "there is no such measure; nothing was done").next(next));
    }
    if ended.is_none() {
        session
            .output
            .note("each ends as of its list's date or import, or today for a closed list; --ended gives another day");
    }
    let requested = answer::measure::end_all(&node, &measures).await.map_err(refused)?;
    let is_asked = |command: &Command| {
        let Command::EndMeasure(end) = command else { return false };
        measures.contains(&(end.entry.clone(), end.measure.clone(), end.ended))
    };
    approve::deferred_set(session, &node, requested, is_asked).await
}

fn named_entries(entries: &[EntryId], file: Option<&str>) -> Result<BTreeSet<EntryId>, Failure> {
    let mut entries: BTreeSet<EntryId> = entries.iter().cloned().collect();
    if let Some(file) = file {
        entries.extend(id_file::read(file, "an entry", |cell| typed::entry(cell).ok())?);
    }
    Ok(entries)
}

/// The measure for each entry. A member uses an id only once, so each id ends with its entry.
fn for_each(entries: BTreeSet<EntryId>, measure: &Measure) -> Result<BTreeMap<EntryId, Measure>, Failure> {
    if measure.reference.is_some() {
        let message = "--reference names one subject on this member's list: it goes with one entry";
        return Err(
            Failure::usage(message).next("leave it out, or take each reference from the list:  comity gaps draft")
        );
    }
    if !(1..=BatchAction::ITEMS_MAX).contains(&entries.len()) {
        let message = format!("{} entries: expected 1 to {}; nothing was sent", entries.len(), BatchAction::ITEMS_MAX);
        return Err(Failure::usage(message).next("comity measure attach --help"));
    }
    let with_id = |entry: EntryId| {
        let id = format!("{}-{entry}", measure.id);
        match id.parse() {
            Ok(id) => Ok((entry, Measure { id, ..measure.clone() })),
            Err(error) => Err(Failure::usage(format!("--id is too long for {id}: {error}"))),
        }
    };
    entries.into_iter().map(with_id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measure(id: &str) -> Measure {
        let measure = serde_json::json!({"id": id, "programme": "P", "legal_act": "Act 7", "imposes": ["asset_freeze"], "from": "2026"});
        serde_json::from_value(measure).unwrap()
    }

    fn entries(count: usize) -> BTreeSet<EntryId> {
        (1..=count).map(|number| format!("CW-2026-{number:04}").parse().unwrap()).collect()
    }

    #[test]
    fn each_entry_gets_a_measure_with_its_own_id() {
        let measures = for_each(entries(2), &measure("EO")).unwrap();
        assert_eq!(measures.into_values().collect::<Vec<_>>(), ["EO-CW-2026-0001", "EO-CW-2026-0002"].map(measure));
    }

    #[test]
    fn too_many_entries_a_long_id_and_a_common_reference_are_refused() {
        assert!(for_each(entries(1_000), &measure("EO")).is_ok());
        assert!(for_each(entries(1_001), &measure("EO")).is_err());
        assert!(for_each(entries(0), &measure("EO")).is_err());
        assert!(for_each(entries(2), &measure(&"X".repeat(28))).is_err());
        assert!(for_each(entries(2), &Measure { reference: Some("44".to_owned()), ..measure("EO") }).is_err());
    }
}
