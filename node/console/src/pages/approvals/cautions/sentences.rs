//! Words one warning: what is the matter, whom it concerns, and what follows.

use comity_client::Coded;
use comity_core::approvals::approval::{ApprovalWarning, CautionCode};
use comity_core::list::{BallotId, EntryId};
use comity_core::records::document::IntendedUse;
use comity_core::records::proposal::IncidentMention;
use comity_core::records::proposal::lost::Parts;
use comity_core::{MemberId, RecordId, Timestamp};

use super::words::Words;
use crate::language::Language;
use crate::language::texts::fill;
use crate::layout::parts::Cell;
use crate::list::{ballot_outcome, motion};
use crate::pages::record_page;
use crate::records::case::incident_cell;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Sentences {
    /// A sentence without its full stop.
    pub(super) heading: &'static str,
    pub(super) detail: String,
    see: Option<See>,
}

/// Where the reader finds out more.
#[derive(Debug, PartialEq, Eq)]
enum See {
    Entry(EntryId),
    Gaps(EntryId),
    Ballot(BallotId),
    Approval(String),
    Record(RecordId),
}

impl Sentences {
    fn see(self, see: See) -> Self {
        Self { see: Some(see), ..self }
    }

    pub(super) fn with_link(self, language: Language) -> (String, Option<Cell>) {
        let words = Words::of(language);
        let named = |id: String, to: String| Cell::link(fill(words.see, &[&id]), to);
        let link = self.see.and_then(|see| match see {
            See::Entry(id) | See::Gaps(id) => Some(named(id.to_string(), format!("/list/{id}"))),
            See::Ballot(id) => Some(Cell::link(words.see_ballot, format!("/ballots/{id}"))),
            See::Approval(id) => Some(named(id.clone(), format!("/approvals/{id}"))),
            See::Record(id) => Some(named(id.to_string(), record_page::address_of(id)?)),
        });
        (self.detail, link)
    }

    pub(super) fn with_command(&self) -> String {
        let detail = &self.detail;
        match &self.see {
            Some(See::Gaps(id)) => format!("{detail} See  comity gaps --entry {id}"),
            Some(See::Ballot(id)) => format!("{detail} See  comity ballot show {:.10}", id.to_string()),
            Some(See::Approval(id)) => format!("{detail} See  comity approve show {id}"),
            Some(See::Entry(_) | See::Record(_)) | None => detail.clone(),
        }
    }
}

fn say(heading: &'static str, detail: &str, values: &[&dyn ToString]) -> Sentences {
    let values: Vec<String> = values.iter().map(|value| value.to_string()).collect();
    let values: Vec<&str> = values.iter().map(String::as_str).collect();
    Sentences { heading, detail: fill(detail, &values), see: None }
}

#[derive(Clone, Copy)]
pub(super) struct Writer {
    language: Language,
    words: &'static Words,
}

impl Writer {
    pub(super) const fn new(language: Language) -> Self {
        Self { language, words: Words::of(language) }
    }

    pub(super) fn coded(self, attention: &Coded<CautionCode>) -> Sentences {
        match &attention.code {
            Some(code) => self.attention(code),
            None => say(self.words.unknown, "{}.", &[&self.language.in_english(&attention.english)]),
        }
    }

    pub(super) fn of_approval(self, warning: &ApprovalWarning) -> Sentences {
        let Self { language, words } = self;
        match warning {
            ApprovalWarning::TypedDate => say(words.typed_date, words.check_date, &[]),
            ApprovalWarning::ShareShortened(parties) => {
                say(words.replaces_terms, words.shortened, &[&language.of_states(codes(parties))])
            }
            ApprovalWarning::NamesInLinks { count, first } => {
                let mut names = first.clone();
                names.extend((*count > first.len()).then(|| Parts::MORE.to_owned()));
                say(words.names_in_links, words.link_by_number, &[count, &language.quotations(&names)])
            }
            ApprovalWarning::StillNamed(entries) => say(words.name_stays, words.still_named, &[&self.list(entries)]),
            ApprovalWarning::Superseded => say(words.changed, words.superseded, &[]),
            ApprovalWarning::Gone(records) => say(words.gone, words.not_shown, &[&self.list(records)]),
        }
    }

    pub(super) fn attention(self, attention: &CautionCode) -> Sentences {
        use CautionCode as A;
        let Self { language, words } = self;
        match attention {
            // Drafts.
            A::ListedAlready { entry, name } => {
                say(words.duplicate, words.listed, &[name, entry]).see(See::Entry(entry.clone()))
            }
            A::TabledAlready { ballot, name } => say(words.duplicate, words.tabled, &[name]).see(See::Ballot(*ballot)),
            A::SameSubject { item, name } => say(words.duplicate, words.same, &[item, name]),
            A::SecretWords { words: found } => say(words.secret, words.secret_words, &[&language.quoted(found)]),
            A::HigherMarking { marking } => say(words.higher, words.higher_marking, &[marking]),
            A::LeftOutBefore => say(words.higher, words.left_out, &[]),
            A::OtherAuthor { author } => say(words.other_author, words.ask_author, &[&language.person(author)]),
            A::StruckBefore { approval } => {
                say(words.struck, words.not_edited, &[]).see(See::Approval(approval.clone()))
            }
            A::Struck => say(words.struck, words.not_edited, &[]),
            A::JoinedByName { a, b } => say(words.by_name, words.namesakes, &[a, b]),
            A::DelistedBefore { entry, ground } => {
                let ground = language.term("ground", ground.as_str());
                say(words.delisted, words.listed_again, &[entry, &ground]).see(See::Entry(entry.clone()))
            }
            A::ErasedBefore { marking } => say(words.erased_before, words.erased_marking, &[marking]),
            A::UnknownEntry { entry } => say(words.unknown_entry, words.correct_link, &[entry]),
            A::OtherSpelling { written, known } => {
                let written = self.attacks(std::slice::from_ref(written));
                say(words.other_spelling, words.spellings, &[&written, &self.attacks(known)])
            }
            A::OutdatedTranslation { language: code } => {
                say(words.outdated, words.revise, &[&language.term("language", code)])
            }
            A::NeedsRules { needed } => say(words.needs_rules, words.raise, &[needed]),
            A::NoOwnReasons => say(words.no_reasons, words.individual, &[]),

            // Amendments, mergers and erasures.
            A::Removes { entry, removed, fields } => {
                say(words.removes, words.removed, &[entry, &language.parts(removed, fields)])
            }
            A::Restores { entry, restored } => {
                say(words.restores, words.restored, &[entry, &language.quotations(restored)])
            }
            A::SourceChanged { records } => say(words.source_changed, words.compare_source, &[&self.list(records)]),
            A::AmendedSince { entry, added, removed, added_fields, removed_fields } => {
                let added = language.parts(added, added_fields);
                let removed = language.parts(removed, removed_fields);
                say(words.amended, words.since, &[entry, &added, &removed]).see(See::Entry(entry.clone()))
            }
            A::MergerLoses { into, lost, fields } => {
                say(words.merger_loses, words.amend_first, &[into, &language.parts(lost, fields)])
            }
            A::ScreeningGoesOn { entry, details } => {
                say(words.screening_goes_on, words.still_hits, &[entry, &language.quotations(details)])
            }
            A::ScreeningEnds { entry, details } => {
                say(words.screening_ends, words.no_hits, &[entry, &language.quotations(details)])
            }
            A::ErasesText { entry, number, ballot, lost, fields } => {
                let detail = if lost.is_empty() { words.erased_same } else { words.erased_text };
                let lost = language.parts(lost, fields);
                say(words.erases, detail, &[number, entry, &lost]).see(See::Ballot(*ballot))
            }
            A::NamesSubject => say(words.has_name, words.names_subject, &[]),
            A::NamesOthers { entries } => say(words.has_name, words.names_others, &[&self.list(entries)]),
            A::NamesTabled { ballot } => say(words.has_name, words.names_tabled, &[]).see(See::Ballot(*ballot)),
            A::ErasureRestores { entry } => say(words.screening_goes_on, words.screened_again, &[entry]),
            A::NameInWording { cases } => say(words.name_stays, words.in_wording, &[&self.list(cases)]),
            A::NameStays { entries } => say(words.name_stays, words.in_entries, &[&self.list(entries)]),
            A::OtherEntries { entries } => say(words.other_entries, words.not_covered, &[&self.list(entries)]),
            A::AnnulsMerged { entries } => say(words.annuls_merged, words.same_ground, &[&self.list(entries)]),

            // Measures.
            A::TypedDate { from, listed: None } => say(words.typed_date, words.date_alone, &[&language.date(*from)]),
            A::TypedDate { from, listed: Some(listed) } => {
                say(words.typed_date, words.date_instead, &[&language.date(*from), &language.date(*listed)])
            }
            A::Replaces { legal_act, from } => {
                say(words.replaces, words.replaced, &[&language.quoted(legal_act), &language.date(*from)])
            }
            A::EndedBefore { ended } => say(words.ended_before, words.in_force_again, &[&language.date(*ended)]),
            A::MeasureAttached { measure } => say(words.twice, words.attached, &[measure]),
            A::MeasureRequested { approval } => {
                say(words.twice, words.requested, &[approval]).see(See::Approval(approval.clone()))
            }

            // Reviews and delistings.
            A::DelistingRequested => say(words.delisting_requested, words.read_request, &[]),
            A::NewEvidence => say(words.new_evidence, words.read_evidence, &[]),
            A::OpenQuestion { askers } => {
                say(words.open_question, words.read_question, &[&language.of_states(codes(askers))])
            }
            A::Concern { parties } => say(words.concern, words.read_concern, &[&language.of_states(codes(parties))]),
            A::QuestionSince { askers } => {
                say(words.question_since, words.counts_as_answered, &[&language.of_states(codes(askers))])
            }
            A::OpenGaps { entry, .. } => say(words.gaps, words.open_gaps, &[entry]).see(See::Gaps(entry.clone())),
            A::NoMeasureLeft => say(words.no_measure, words.stays_anyway, &[]),
            A::NamesAnnulled { entries } => say(words.names_annulled, words.somebody_else, &[&self.list(entries)]),
            A::OwnMeasure { legal_act } => say(words.own_measure, words.end_it, &[&language.quoted(legal_act)]),
            A::MeasuresOfOthers { members } => {
                say(words.others_measures, words.not_ended, &[&language.of_states(codes(members))])
            }
            A::KeptBefore { ballot } => say(words.kept_before, words.what_is_new, &[]).see(See::Ballot(*ballot)),
            A::OnOwnList => say(words.on_own_list, words.own_position, &[]),

            // Records that leave the ministry.
            A::LinkedBeforeListing { record, entry } => {
                say(words.linked_before, words.had_number, &[record, entry]).see(See::Record(*record))
            }
            A::Condition { record, number, banner, text } => {
                let text = language.quoted(text);
                say(words.condition, words.condition_text, &[number, record, banner, &text]).see(See::Record(*record))
            }
            A::ConditionRemoved { record, number, banner, text, by, reason } => {
                let [text, reason] = [text, reason].map(|typed| language.quoted(typed));
                say(words.condition_removed, words.removed_text, &[number, record, banner, &text, by, &reason])
                    .see(See::Record(*record))
            }
            A::ConditionHidden { record, is_removed } => {
                say(if *is_removed { words.condition_removed } else { words.condition }, words.not_cleared, &[record])
            }
            A::ReplacesTerms { record, party, purpose, has_purpose, intended_use, until } => {
                let terms = self.terms(purpose, *has_purpose, *intended_use, *until);
                say(words.replaces_terms, words.earlier_terms, &[record, &language.to_state(party.as_str()), &terms])
            }
            A::Granted { record, party, purpose, intended_use, until, .. } => {
                let terms = self.terms(purpose, None, *intended_use, *until);
                let values: [&dyn ToString; 3] = [record, &language.to_state(party.as_str()), &terms];
                match intended_use {
                    Some(IntendedUse::Proceedings) => say(words.in_court, words.tell_court, &values),
                    Some(IntendedUse::Lead) | None => say(words.granted, words.not_undone, &values),
                }
            }
            A::TakesEffectLater { parties, at, gained, lost } => self.later(parties, *at, *gained, *lost),

            // Nodes that were restored or are cut off.
            A::LostVersion { record, holders, is_saved_again } => self.lost_version(*record, holders, *is_saved_again),
            A::LastCopy { record, party, is_ended } => {
                let detail = if *is_ended { words.ends_last_copy } else { words.keeps_last_copy };
                say(words.last_copy, detail, &[record, &language.the(party.as_str())])
            }
            A::LostRecordsStay { party } => {
                say(words.lost_records, words.recall_them, &[&language.away_from([party.as_str()])])
            }
            A::BallotMayOpen { approval } => {
                say(words.ballot_may_open, words.stop_tabling, &[]).see(See::Approval(approval.clone()))
            }
            A::NotFetched => say(words.not_fetched, words.another_way, &[]),
            A::RosterUnconfirmed { since, or_earlier } => {
                let time = language.time(Some(since.to_jiff()));
                let since = if *or_earlier { fill(words.or_earlier, &[&time]) } else { time };
                say(words.behind_states, words.unconfirmed, &[&since])
            }
            A::ReleasesWait => say(words.behind_states, words.releases_wait, &[]),

            // What approving would do.
            A::OtherBallotOpen { ballot, proposer, motion } => {
                let motion = motion::in_words(language, motion, "");
                say(words.other_ballot, words.make_way, &[&motion, &language.the(proposer.as_str())])
                    .see(See::Ballot(*ballot))
            }
            A::ChangedAndSubmitted => say(words.changed, words.submitted, &[]),
            A::Changed => say(words.not_done, words.request_again, &[]),
            A::BallotClosed { outcome } => {
                say(words.not_done, words.closed, &[&ballot_outcome::sentence(language, outcome)])
            }
            A::VotedSince { .. } => say(words.not_done, words.voted, &[]),
            A::CannotBeDone { reason, message } => {
                let heading = if reason.will_pass() { words.not_yet } else { words.not_done };
                say(heading, "{}", &[&language.with_detail(language.reason(*reason), message)])
            }
        }
    }

    fn list(self, items: &[impl ToString]) -> String {
        self.language.and_list(items.iter().map(ToString::to_string).collect())
    }

    fn attacks(self, mentions: &[IncidentMention]) -> String {
        let attacks: Vec<String> = mentions.iter().map(|attack| incident_cell(self.language, attack).text).collect();
        self.language.quotations(&attacks)
    }

    fn terms(
        self,
        purpose: &str,
        has_purpose: Option<bool>,
        intended_use: Option<IntendedUse>,
        until: Option<Timestamp>,
    ) -> String {
        let Self { language, words } = self;
        let mut terms = Vec::new();
        if !purpose.is_empty() {
            terms.push(language.quoted(purpose));
        } else if has_purpose.unwrap_or(intended_use.is_some() || until.is_none()) {
            // Once a share has ended, only its grant has the text of the purpose.
            terms.push(words.purpose_of_grant.to_owned());
        }
        terms.extend(intended_use.map(|intended| language.term("use", intended.as_str())));
        terms.extend(until.map(|until| fill(words.expiry, &[&language.end(Some(until.to_jiff()))])));
        terms.join(", ")
    }

    fn later(self, parties: &[MemberId], at: Option<Timestamp>, gained: usize, lost: usize) -> Sentences {
        let Self { language, words } = self;
        let changes = [(words.widens, gained), (words.narrows, lost)].into_iter().filter(|(_, count)| *count > 0);
        let change = language.and_list(changes.map(|(text, count)| fill(text, &[&count.to_string()])).collect());
        let parties = language.of_states(codes(parties));
        match at {
            Some(at) => say(words.later, words.at_rule_end, &[&language.time(Some(at.to_jiff())), &parties, &change]),
            None => say(words.later, words.on_readmission, &[&parties, &change]),
        }
    }

    fn lost_version(self, record: RecordId, holders: &[MemberId], is_saved_again: bool) -> Sentences {
        let Self { language, words } = self;
        let said =
            say(words.lost_version, if is_saved_again { words.saved_again } else { words.save_again }, &[&record]);
        if holders.is_empty() {
            return said;
        }
        say(said.heading, words.ask_holders, &[&said.detail, &language.the_states(codes(holders))])
    }
}

fn codes(parties: &[MemberId]) -> impl Iterator<Item = &str> {
    parties.iter().map(MemberId::as_str)
}
