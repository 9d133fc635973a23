//! How far a case has come.

use std::collections::BTreeSet;

use comity_client::answer::{BallotState, Entry, EntryStatus, ProposalStatus, RecordState};

use super::file::CaseFile;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::Progress::{Ahead, Current, Done, Stopped};
use crate::layout::parts::{Stage, Stages};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    drafting: "Drafting", "Rédaction";
    consultation: "Consultation", "Consultation";
    ballot: "Ballot", "Scrutin";
    listing: "Listing", "Inscription";
    measures: "National measures", "Mesures nationales";
    delisting: "Delisting", "Radiation";
    merger: "Merger", "Fusion";
    withdrawn: "Proposal withdrawn", "Proposition retirée";
    recalled: "Proposal recalled", "Proposition rappelée";
    rejected: "Not adopted by the states", "Pas d’adoption par les États";
    ballot_withdrawn: "Withdrawn by the proposer", "Retiré par son auteur";
    states: "States with measures in force: {}", "États ayant des mesures en vigueur : {}";
    none: "None in force", "Aucune en vigueur";
} }

pub(super) fn of(context: &RequestContext, file: &CaseFile) -> Stages {
    let (language, words) = (context.language, Words::of(context.language));
    let record = file.opened.as_ref().map(|(record, _)| record);
    let is_shared = !file.opinions.is_empty()
        || record.is_some_and(|record| record.state == RecordState::Received || !record.all_shares.is_empty())
        || record.is_some_and(|record| record.state != RecordState::Draft && record.was_released);
    // Consultation is optional, so it is shown as done only if the reader knows of one.
    let mut stages = vec![Stage::new(words.drafting, Done)];
    stages.extend(is_shared.then(|| Stage::new(words.consultation, Done)));
    let status = file.opened.as_ref().map(|(_, status)| status);
    let is_being_revised = matches!(status, Some(ProposalStatus::Draft | ProposalStatus::Shared));
    if let Some(entry) = &file.entry {
        stages.push(Stage::new(words.ballot, Done));
        stages.extend(of_entry(language, entry));
        return Stages::new(language, stages);
    }
    let ballot = match file.ballots.last().filter(|_| !is_being_revised) {
        Some(ballot) => match ballot.state {
            BallotState::Open | BallotState::Unknown => Stage::new(words.ballot, Current),
            BallotState::Adopted => Stage::new(words.ballot, Done),
            BallotState::Rejected => Stage::new(words.ballot, Stopped).note(words.rejected),
            BallotState::Withdrawn => Stage::new(words.ballot, Stopped).note(words.ballot_withdrawn),
        },
        None => {
            stages = before_ballot(words, status, is_shared);
            Stage::new(words.ballot, Ahead)
        }
    };
    match (file.proposal, context.node().row().voting) {
        // A motion about members or rules.
        (None, _) => stages = vec![ballot],
        // Until it is tabled, nobody else knows whether a proposal is a designation or an amendment.
        (Some(_), true) if status == Some(&ProposalStatus::Received) && file.ballots.is_empty() => stages.push(ballot),
        (Some(_), true) => stages.extend([ballot, Stage::new(words.listing, Ahead), Stage::new(words.measures, Ahead)]),
        // A recipient has no list, and does not learn what follows.
        (Some(_), false) => {}
    }
    Stages::new(language, stages)
}

fn before_ballot(words: &Words, status: Option<&ProposalStatus>, is_shared: bool) -> Vec<Stage> {
    let (progress, note) = if status == Some(&ProposalStatus::Withdrawn) {
        (Stopped, words.withdrawn)
    } else if status == Some(&ProposalStatus::Recalled) {
        (Stopped, words.recalled)
    } else {
        (Current, "")
    };
    if is_shared && status != Some(&ProposalStatus::Draft) {
        vec![Stage::new(words.drafting, Done), Stage::new(words.consultation, progress).note(note)]
    } else {
        vec![Stage::new(words.drafting, progress).note(note), Stage::new(words.consultation, Ahead)]
    }
}

fn of_entry(language: Language, entry: &Entry) -> Vec<Stage> {
    let words = Words::of(language);
    let in_force = entry.measures.iter().filter(|measure| measure.is_in_force());
    let states = in_force.map(|measure| measure.member).collect::<BTreeSet<_>>().len();
    let note = if states == 0 { words.none.to_owned() } else { fill(words.states, &[&states.to_string()]) };
    let listing = |progress| Stage::new(words.listing, progress).note(entry.id.to_string());
    let measures = |progress| Stage::new(words.measures, progress).note(&note);
    let end = match entry.status {
        EntryStatus::Listed | EntryStatus::Unknown if states == 0 => return vec![listing(Current), measures(Ahead)],
        EntryStatus::Listed | EntryStatus::Unknown => return vec![listing(Done), measures(Current)],
        EntryStatus::Delisted => Stage::new(words.delisting, Stopped),
        EntryStatus::Merged => Stage::new(words.merger, Stopped),
    };
    let measures = (!entry.measures.is_empty()).then(|| measures(Done));
    [Some(listing(Done)), measures, Some(end)].into_iter().flatten().collect()
}
