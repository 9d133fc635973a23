//! The status of a request, and the name of its entry.

use comity_client::answer::{DelistingRequest, DelistingState, Entry, Record, Share};
use comity_core::RecordId;
use comity_core::list::EntryId;

use super::words::Words;
use crate::language::Language;
use crate::parts::{Cell, Tone};
use crate::texts::fill;
use crate::visit::Visit;

/// Why the proposer does not see a request that two people decided to send. `None` for any other request.
pub(super) async fn why_not_sent(visit: &Visit, request: &DelistingRequest) -> Option<String> {
    if request.state != DelistingState::NotSent {
        return None;
    }
    let record = Record::get(visit.node(), request.id).await.ok()?;
    let share = record.all_shares.iter().find(|share| share.party == request.proposer)?;
    Some(obstacle(visit.language, request.id, share))
}

fn obstacle(language: Language, request: RecordId, share: &Share) -> String {
    let words = Words::of(language);
    if share.is_held_back { fill(words.held_back, &[&request.to_string()]) } else { words.denied.to_owned() }
}

/// The name and number of an entry. Only the number if its text was erased or cannot be read.
pub(super) async fn name_of(visit: &Visit, entry: &EntryId) -> String {
    match Entry::get(visit.node(), entry).await {
        Ok(found) if !found.subject.is_empty() => format!("{} ({entry})", found.subject),
        _ => entry.to_string(),
    }
}

pub(super) fn is_to_answer(visit: &Visit, request: &DelistingRequest) -> bool {
    request.state == DelistingState::Waiting && request.proposer == visit.person.member
}

/// The status of a request, as a tag.
pub(super) fn status(language: Language, request: &DelistingRequest) -> Cell {
    let words = Words::of(language);
    match request.state {
        DelistingState::NotSent => Cell::tag(words.not_sent, Tone::Waiting),
        DelistingState::Waiting => Cell::tag(words.waiting, Tone::Waiting),
        DelistingState::Tabled => Cell::tag(words.tabled, Tone::Calm),
        DelistingState::Refused => Cell::tag(words.refused, Tone::Alarm),
        DelistingState::LeftList => Cell::tag(words.left_list, Tone::Calm),
        DelistingState::Unknown => Cell::tag(words.unknown, Tone::Calm),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_policy_is_not_blamed_for_an_old_node() {
        let id = "FR-O-8K3M9QXT2V4N6R7W";
        let note = |is_held_back| {
            let party = "DE".parse().unwrap();
            let share = Share {
                party,
                until: None,
                grant: None,
                purpose: String::new(),
                intended_use: None,
                sees_nothing: true,
                is_held_back,
            };
            obstacle(Language::English, id.parse().unwrap(), &share)
        };
        let (held_back, denied) = (note(true), note(false));
        assert!(
            held_back.contains("upgraded") && held_back.ends_with(id) && !held_back.contains("policy"),
            "{held_back}"
        );
        assert!(denied.contains("policy") && !denied.contains("upgraded"), "{denied}");
    }
}
