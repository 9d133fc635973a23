//! A task in words, and the page on which it is done.

use std::collections::BTreeSet;

use comity_client::answer::{Approval, Task};
use comity_core::MemberId;
use comity_core::list::{BallotId, EntryId, Motion, PublishedEvent};
use comity_core::messages::task::{Remedy, TaskKind};
use comity_core::official::gaps::GapKind;
use comity_core::records::document::{Purpose, Title};
use comity_core::sharing::dossier::DossierChange;
use comity_core::subjects::subject::Slug;

use super::words::Words;
use crate::language::Language;
use crate::language::texts::fill;
use crate::list::motion;
use crate::pages::batches::{links, measures, opinions};
use crate::pages::gaps::found::KIND;
use crate::pages::list_work::{GAPS_PATH, LISTS_PATH, gap_address, pair_address};
use crate::pages::{inquiries, list, record_page, requests};
use crate::server::request_context::RequestContext;

#[derive(Default)]
pub(in crate::pages) struct Sentence {
    pub(in crate::pages) text: String,
    /// Who asked for it, or what it is about.
    pub(in crate::pages) note: String,
    /// The address of its page. Empty if it is done outside the console.
    pub(in crate::pages) to: String,
    /// What a case's page adds.
    pub(in crate::pages) advice: &'static str,
    /// The text of the button on a case's page.
    pub(in crate::pages) button: &'static str,
    /// What its approval would do, if it has one.
    pub(in crate::pages) act: String,
}

impl Sentence {
    fn note(self, note: impl Into<String>) -> Self {
        Self { note: note.into(), ..self }
    }

    /// Adds a sentence to the note.
    fn and(self, sentence: &str) -> Self {
        Self { note: format!("{}. {sentence}", self.note), ..self }
    }

    fn button(self, button: &'static str) -> Self {
        Self { button, ..self }
    }
}

/// Describes each task, with at most one call.
pub(in crate::pages) async fn of_all(context: &RequestContext, tasks: &[Task]) -> Vec<Sentence> {
    let approvals: Vec<Approval> = tasks.iter().filter_map(|task| task.approval.as_deref().cloned()).collect();
    let mut acts = context.approval_sentences(&approvals).await.into_iter();
    let describe = |task: &Task| {
        let act = task.approval.as_ref().and_then(|_| acts.next()).unwrap_or_default();
        let author = match (&task.approval, &task.kind.code) {
            (Some(approval), _) => context.colleague(&approval.author.to_string()),
            (None, Some(TaskKind::FinishDraft { author, .. })) => context.colleague(&author.to_string()),
            (None, _) => String::new(),
        };
        let describing =
            TaskDescriber { language: context.language, words: Words::of(context.language), task, act, author };
        let sentence = describing.sentence();
        Sentence { act: describing.act, ..sentence }
    };
    tasks.iter().map(describe).collect()
}

struct TaskDescriber<'a> {
    language: Language,
    words: &'static Words,
    task: &'a Task,
    /// What the task's approval would do.
    act: String,
    /// The colleague who wrote its approval or draft.
    author: String,
}

impl TaskDescriber<'_> {
    fn sentence(&self) -> Sentence {
        let Self { language, words, task, .. } = *self;
        let Some(kind) = &task.kind.code else {
            return Sentence { text: language.in_english(&task.kind.english), ..Sentence::default() }
                .note(self.names());
        };
        let (name, count, is_many) = (self.name(), &task.count.to_string(), task.count > 1);
        let the = |member: MemberId| language.the(member.as_str());
        match kind {
            TaskKind::Approve => self
                .say("{}", &[&self.act], format!("/approvals/{}", task.about))
                .note(&self.author)
                .button(words.decide),
            TaskKind::UndoLateRequest { approval, remedy, ballot } => {
                let text = match remedy {
                    Remedy::WithdrawBallot => words.late_ballot,
                    Remedy::CorrectVote => words.late_vote,
                    Remedy::Check => words.late_other,
                };
                let to = ballot.map_or_else(|| format!("/approvals/{approval}"), |id| format!("/ballots/{id}"));
                self.say(text, &[&self.act], to).note(words.late_note)
            }
            TaskKind::ContinueSet => {
                let sentence = self.say(words.interrupted, &[&self.act], format!("/approvals/{}", task.about));
                sentence.note(words.interrupted_note).button(words.decide)
            }
            TaskKind::WithdrawRequest => {
                let sentence = self.say(words.overtaken, &[&self.act], format!("/approvals/{}", task.about));
                sentence.note(words.overtaken_note)
            }
            TaskKind::EndMeasure { is_annulled: true, .. } if is_many => self.many(words.end_annulled_many),
            TaskKind::EndMeasure { .. } if is_many => self.many(words.end_delisted_many),
            TaskKind::EndMeasure { entry, is_annulled, measures } => {
                let text = if *is_annulled { words.end_annulled } else { words.end_delisted };
                let (advice, button) = list::to_end::advice(language, *is_annulled);
                let sentence = self.say(text, &[name], format!("/list/{entry}/end")).note(language.measures(measures));
                Sentence { advice, button, ..sentence }
            }
            TaskKind::RecallAnnulled { record, entry, recipients, members, has_other_cases } => {
                let holders = [(words.untold, recipients), (words.also_held, members)].map(|(text, parties)| {
                    let names = language.the_states(parties.iter().map(|party| party.as_str()));
                    (!parties.is_empty()).then(|| fill(text, &[&names]))
                });
                let notes = holders.into_iter().flatten().chain(has_other_cases.then(|| words.other_cases.to_owned()));
                self.say(words.recall_annulled, &[name, &entry.to_string()], format!("/records/{record}/recall"))
                    .note(Vec::from_iter(notes).join(" "))
            }
            TaskKind::TellAuthority { approval, authority, case, change } => {
                let to = if is_many { self.items() } else { format!("/approvals/{approval}") };
                let note = if is_many {
                    fill(words.authority_many, &[count])
                } else {
                    dossier_change(language, change, self.task.names.first())
                };
                self.say(words.authority, &[authority, case], to).note(note)
            }
            TaskKind::TellCourt { record, purposes, is_recalled } => {
                let (text, to) = match is_recalled {
                    true => (words.court_recalled, format!("/recalls/{record}")),
                    false => (words.court_retracted, String::new()),
                };
                let note = fill(words.court_note, &[&record.to_string(), &purposes.join("; ")]);
                self.say(text, &[&the(record.originator())], to).note(note)
            }
            TaskKind::DecideHeldRecords { party, is_expelled, records } => {
                let note = fill(if *is_expelled { words.expelled } else { words.suspended }, &[&records.to_string()]);
                self.say(words.held_records, &[&the(*party)], format!("/partners/{party}/records")).note(note)
            }
            TaskKind::DecidePausedShare { cause, .. } if is_many => {
                self.many(words.paused_many).and(&language.paused(Some(*cause)))
            }
            TaskKind::DecidePausedShare { record, parties, cause } => {
                let with = language.the_states(parties.iter().map(MemberId::as_str));
                let to = record_page::address_of(*record).unwrap_or_default();
                self.say(words.paused, &[name, &with], to).note(language.paused(Some(*cause)))
            }
            TaskKind::DecideLostShare { .. } if is_many => {
                self.many(words.lost_share_many).note(words.lost_share_note.to_owned())
            }
            TaskKind::DecideLostShare { record, parties } => {
                let with = language.the_states(parties.iter().map(MemberId::as_str));
                let to = record_page::address_of(*record).unwrap_or_default();
                self.say(words.lost_share, &[name, &with], to).note(words.lost_share_note.to_owned())
            }
            TaskKind::TakeBackAgain { record, parties } => {
                let from = language.the_states(parties.iter().map(MemberId::as_str));
                let to = record_page::address_of(*record).unwrap_or_default();
                self.say(words.take_back_again, &[name, &from], to).note(words.take_back_again_note.to_owned())
            }
            TaskKind::FollowUpRecall { .. } if is_many => self.many(words.follow_up_recall_many),
            TaskKind::FollowUpRecall { record, party } => {
                let sentence = self.say(words.follow_up_recall, &[&the(*party)], format!("/recalls/{record}"));
                sentence.note(record.to_string())
            }
            TaskKind::FinishErasure { record, is_stopped } => {
                let note = if *is_stopped { words.erasure_stopped } else { words.erasure_waits };
                self.say(words.finish_erasure, &[name], format!("/records/{record}/erase")).note(note.to_owned())
            }
            TaskKind::EraseEarlierTexts { entry } => {
                self.say(words.erase_texts, &[name], format!("/list/{entry}/erase-texts"))
            }
            TaskKind::RemoveAnnulledName { entry } => self.say(words.annulled_name, &[name], format!("/list/{entry}")),
            TaskKind::DestroyPrintouts { record, .. } if is_many => {
                self.say(words.printouts_many, &[count, &the(record.originator())], self.items())
            }
            TaskKind::DestroyPrintouts { recall, record } => {
                let sentence = self.say(words.printouts, &[&the(record.originator())], format!("/recalls/{recall}"));
                sentence.note(record.to_string())
            }
            TaskKind::Vote { ballot, proposer, motion } => {
                self.ballot([words.vote, words.unanswered_many], *ballot, *proposer, motion)
            }
            TaskKind::Acknowledge { ballot, proposer, motion } => {
                self.ballot([words.acknowledge, words.unanswered_many], *ballot, *proposer, motion)
            }
            TaskKind::SilenceRuns { ballot, proposer, motion } => {
                self.ballot([words.silence, words.silence_many], *ballot, *proposer, motion).and(words.silence_note)
            }
            TaskKind::OwnHoldEnds { ballot, proposer, motion } => {
                self.ballot([words.own_hold, words.own_hold_many], *ballot, *proposer, motion).and(words.own_hold_note)
            }
            TaskKind::HoldOnProposal { ballot, .. } if is_many => {
                Sentence { to: format!("/ballots/{ballot}/together"), ..self.many(words.held_many) }
            }
            TaskKind::HoldOnProposal { ballot, holders, motion } => {
                let note = fill(words.held_note, &[&language.of_states(holders.iter().map(MemberId::as_str))]);
                self.say(words.held, &[&self.motion(motion)], format!("/ballots/{ballot}")).note(note)
            }
            TaskKind::AnswerDelisting { request, entry, was_rejected } => {
                let shared = requests::Words::of(language);
                let registered = fill(shared.registered_by, &[&the(request.originator())]);
                let sentence = self.say(words.delisting, &[&self.numbered(entry)], format!("/requests/{request}"));
                sentence
                    .note(if *was_rejected { shared.after_ballot } else { &registered })
                    .button(words.reply_to_request)
            }
            TaskKind::TellDelisted { request, entry, listed_as } => {
                let other = listed_as.as_ref().map(|other| fill(words.may_be_listed_as, &[&other.to_string()]));
                self.say(words.delisted_applicant, &[&self.numbered(entry)], format!("/requests/{request}"))
                    .note(other.as_deref().unwrap_or(words.may_be_listed))
            }
            TaskKind::SendDelisting { request, entry, to } => {
                self.say(words.send_request, &[&self.numbered(entry), &self.to(*to)], format!("/requests/{request}"))
            }
            TaskKind::TellApplicant { request, entry } => {
                self.say(words.applicant, &[&self.numbered(entry)], format!("/requests/{request}"))
            }
            TaskKind::DelistingNotSent { request, entry, to, is_refusal, cause, .. } => {
                let text = if *is_refusal { words.refusal_not_sent } else { words.request_not_sent };
                let sentence = self.say(text, &[&self.numbered(entry), &self.to(*to)], format!("/requests/{request}"));
                sentence.note(requests::NotSent { is_refusal: *is_refusal, to: *to, cause: *cause }.in_words(language))
            }
            TaskKind::AnswerInquiry { inquiry, is_reply_blocked } => {
                let shared = inquiries::words::Words::of(language);
                let title = language.title_of(&Title::Inquiry { case: name.to_owned() });
                let from = fill(shared.from, &[&the(inquiry.originator())]);
                let note = if *is_reply_blocked { shared.reply_not_sent_note } else { &from };
                self.say(words.inquiry, &[&title], format!("/inquiries/{inquiry}")).note(note)
            }
            TaskKind::AnswerRelease { request, to, purpose } => {
                let text = if *to == request.originator() { words.consent } else { words.release };
                let (by, to) = (language.of_state(request.originator().as_str()), language.to_state(to.as_str()));
                let sentence = self.say(text, &[&by, name, &to], format!("/releases/{request}"));
                sentence.note(self.purpose(purpose)).button(words.reply_to_request)
            }
            TaskKind::AnswerQuestion { proposal, received, askers, .. } => {
                let to = format!("/proposals/{proposal}#questions");
                let sentence = self.say(words.question, &[&self.to_all(askers), name], to);
                sentence.note(language.time(Some(received.to_jiff()))).button(words.reply)
            }
            TaskKind::ConsiderConcern { .. } if is_many => self.many(words.concern_many),
            TaskKind::ConsiderConcern { proposal, parties } => {
                let of = language.of_states(parties.iter().map(MemberId::as_str));
                self.say(words.concern, &[&of, name], format!("/proposals/{proposal}#questions"))
            }
            TaskKind::GiveOpinion { proposal, .. } if is_many => {
                let to = format!("{}?{}={}", opinions::PATH, opinions::FROM, proposal.originator());
                let of = language.of_state(proposal.originator().as_str());
                self.say(words.opinion_many, &[count, &of], to).note(self.names())
            }
            TaskKind::GiveOpinion { proposal, .. } => {
                let of = language.of_state(proposal.originator().as_str());
                self.say(words.opinion, &[name, &of], format!("/proposals/{proposal}#questions")).button(words.comment)
            }
            TaskKind::AttachMeasure { .. } if is_many => {
                Sentence { to: measures::PATH.to_owned(), ..self.many(words.attach_many) }
            }
            TaskKind::AttachMeasure { entry } => {
                self.say(words.attach, &[name], format!("/list/{entry}/measure")).button(words.record_measure)
            }
            TaskKind::NumberLinks { .. } if is_many => {
                Sentence { to: links::PATH.to_owned(), ..self.many(words.links_many) }
            }
            TaskKind::NumberLinks { .. } => self.say(words.links, &[name], links::PATH.to_owned()),
            TaskKind::TakeBackDelisted { .. } if is_many => self.many(words.take_back_many),
            TaskKind::TakeBackDelisted { record, entry, parties } => {
                let holders = language.the_states(parties.iter().map(MemberId::as_str));
                self.say(
                    words.take_back,
                    &[&self.numbered(entry)],
                    record_page::address_of(*record).unwrap_or_default(),
                )
                .note(fill(words.held_by, &[&record.to_string(), &holders]))
            }
            TaskKind::NoteChange { .. } if is_many => self.many(words.change_many),
            TaskKind::NoteChange { entry, proposer, motion, .. } => self
                .say(words.change, &[&self.motion(motion)], format!("/cases/{entry}"))
                .note(fill(words.tabled_by, &[&the(*proposer)])),
            TaskKind::ReadEvidence { .. } if is_many => self.many(words.evidence_many),
            TaskKind::ReadEvidence { record } => self
                .say(words.evidence, &[&the(record.originator())], format!("/evidence/{record}"))
                .note(record.to_string()),
            TaskKind::MeasureExpires { .. } if is_many => self.many(words.expires_many),
            TaskKind::MeasureExpires { entry, measures } => {
                self.say(words.expires, &[name], format!("/list/{entry}/measure")).note(language.measures(measures))
            }
            TaskKind::ReviewEntry { .. } if is_many => {
                Sentence { to: "/sets/reviews?due=yes".to_owned(), ..self.many(words.review_many) }
            }
            TaskKind::ReviewEntry { entry } => self.say(words.review, &[name], format!("/list/{entry}/review")),
            TaskKind::DecideMatch { .. } if is_many => self.many(words.decide_match_many),
            TaskKind::DecideMatch { a, b, .. } => self.say(words.decide_match, &[name], pair_address(a, b)),
            TaskKind::CloseGap { kind, entry, lists } => self.gap(*kind, entry.as_ref(), lists),
            TaskKind::FinishDraft { .. } if is_many => self.many(words.draft_many),
            TaskKind::FinishDraft { proposal, .. } => {
                self.say(words.draft, &[name], format!("/proposals/{proposal}")).note(&self.author).button(words.edit)
            }
            TaskKind::UnblockMessages { party } => {
                let text = if is_many { words.blocked_many } else { words.blocked };
                self.say(text, &[&the(*party), count], format!("/partners/{party}"))
            }
            TaskKind::RenewPolicy { party } => self.say(words.policy, &[&the(*party)], format!("/partners/{party}")),
            TaskKind::ExtendGroupPolicy { group, parties } => {
                let to = language.to_states(parties.iter().map(MemberId::as_str));
                self.say(words.group, &[&language.group(group), &to], format!("/groups/{group}/decide"))
            }
            TaskKind::ImportList { list, imported } => self
                .say(words.import_list, &[&language.term("official_list", list.as_str())], LISTS_PATH.to_owned())
                .note(fill(words.last_import, &[&language.time(Some(imported.to_jiff()))])),
            TaskKind::DecidePinning { .. } => self.say(words.decide_pinning, &[], "/staff/keys".to_owned()),
            TaskKind::ConfirmPins { .. } => self.say(words.confirm_pins, &[], "/staff/keys".to_owned()),
            TaskKind::ReviewQuarter { quarter } => {
                let (number, year) = (quarter.number().to_string(), quarter.days().end().year().to_string());
                self.say(words.review_quarter, &[&number, &year], format!("/audit/report?until=Q{number}+{year}"))
            }
            TaskKind::ReportKey { at, .. } => self
                .say(words.report_key, &[], String::new())
                .note(fill(words.older_key, &[&language.time(Some(at.to_jiff()))])),
            TaskKind::RenewCertificate { certificate } => {
                self.say(words.certificate, &[&language.term("own_certificate", certificate.as_str())], String::new())
            }
        }
    }

    fn say(&self, text: &str, values: &[&str], to: String) -> Sentence {
        Sentence { text: fill(text, values), to, button: self.words.open, ..Sentence::default() }
    }

    /// A task that stands for several items, and leads to them.
    fn many(&self, text: &str) -> Sentence {
        self.say(text, &[&self.task.count.to_string()], self.items()).note(self.names())
    }

    fn items(&self) -> String {
        format!("/tasks?kind={}", self.task.word)
    }

    fn ballot(&self, [one, many]: [&str; 2], id: BallotId, proposer: MemberId, motion: &Motion) -> Sentence {
        let (language, words) = (self.language, self.words);
        let proposer = &language.the(proposer.as_str());
        if self.task.count > 1 {
            let note = fill(words.tabled_by_many, &[proposer, &self.names()]);
            return Sentence { to: format!("/ballots/{id}/together"), note, ..self.many(many) };
        }
        self.say(one, &[&self.motion(motion)], format!("/ballots/{id}"))
            .note(fill(words.tabled_by, &[proposer]))
            .button(words.respond)
    }

    fn motion(&self, motion: &Motion) -> String {
        motion::in_words(self.language, motion, self.task.names.first().map_or("", String::as_str))
    }

    fn gap(&self, kind: GapKind, entry: Option<&EntryId>, lists: &BTreeSet<Slug>) -> Sentence {
        let (words, is_many) = (self.words, self.task.count > 1);
        let to = if is_many { format!("{GAPS_PATH}?{KIND}={kind}") } else { gap_address(&self.task.about) };
        if entry.is_none() {
            return Sentence { to, ..self.many(words.missing_entry) };
        }
        let (one, many) = match kind {
            GapKind::MissingMeasure => (words.missing_measure, words.missing_measure_many),
            GapKind::MissingEntry | GapKind::MissingDetail => (words.missing_detail, words.missing_detail_many),
            GapKind::DelistedAtSource => (words.removed, words.removed_many),
            GapKind::WithdrawnDetail => (words.withdrawn, words.withdrawn_many),
            GapKind::NewAtSource => (words.new_at_source, words.new_at_source_many),
            GapKind::MovedProgramme => (words.moved, words.moved_many),
            GapKind::DifferingMeasure => (words.differing, words.differing_many),
            GapKind::ChangedAtSource => (words.changed, words.changed_many),
            GapKind::NoMeasureLeft => (words.no_measure, words.no_measure_many),
            GapKind::MixedEntry => (words.mixed, words.mixed_many),
            GapKind::IgnoredMatch => (words.ignored_match, words.ignored_match_many),
            GapKind::DuplicateEntry => (words.duplicate, words.duplicate_many),
            GapKind::DelistedBefore => (words.delisted_before, words.delisted_before_many),
            GapKind::NoContribution | GapKind::ReviewDue => (words.review, words.review_many),
        };
        let lists: Vec<String> = lists.iter().map(|list| self.language.term("official_list", list.as_str())).collect();
        if is_many {
            Sentence { to, ..self.many(many) }
        } else {
            self.say(one, &[self.name()], to).note(lists.join(", "))
        }
    }

    /// The name of the first item, or its id if the name was erased.
    fn name(&self) -> &str {
        self.task.names.first().unwrap_or(&self.task.about)
    }

    fn names(&self) -> String {
        let names = self.task.names.join("; ");
        if self.task.has_more_names() { fill(self.words.and_others, &[&names]) } else { names }
    }

    /// The name and the number of an entry. Only the number if its text was erased.
    fn numbered(&self, entry: &EntryId) -> String {
        self.task.names.first().map_or_else(|| entry.to_string(), |name| format!("{name} ({entry})"))
    }

    /// A state as the object of “answer” or “reach”, which have a preposition in French.
    fn to(&self, member: MemberId) -> String {
        self.to_all(&[member])
    }

    fn to_all(&self, members: &[MemberId]) -> String {
        let codes = members.iter().map(MemberId::as_str);
        match self.language {
            Language::English => self.language.the_states(codes),
            Language::French => self.language.to_states(codes),
        }
    }

    /// A purpose begins with its use in English.
    fn purpose(&self, purpose: &str) -> String {
        let Purpose { intended_use, text } = Purpose::from_text(purpose);
        intended_use.map_or(text.clone(), |it| format!("{text} ({})", self.language.term("use", it.as_str())))
    }
}

/// What has changed since a dossier was written. `title` is that of new evidence, if it is known.
pub(in crate::pages) fn dossier_change(language: Language, change: &DossierChange, title: Option<&String>) -> String {
    let words = Words::of(language);
    let what = match change {
        DossierChange::Amended { entry, .. } => fill(words.dossier_amended, &[&entry.to_string()]),
        DossierChange::Delisted { entry, .. } => fill(words.dossier_delisted, &[&entry.to_string()]),
        DossierChange::Annulled { entry } => fill(words.dossier_annulled, &[&entry.to_string()]),
        DossierChange::Merged { entry, into, .. } => {
            fill(words.dossier_merged, &[&entry.to_string(), &into.to_string()])
        }
        DossierChange::NetworkAnnulled { entry } => fill(words.dossier_network, &[&entry.to_string()]),
        DossierChange::NetworkChanged { entry, decision, .. } => {
            let entry = entry.to_string();
            let decision = match &**decision {
                PublishedEvent::Listed { .. } => fill(words.dossier_listed, &[&entry]),
                PublishedEvent::Delisted { .. } => fill(words.dossier_delisted, &[&entry]),
                PublishedEvent::Merged { into, .. } => fill(words.dossier_merged, &[&entry, &into.to_string()]),
                _ => fill(words.dossier_amended, &[&entry]),
            };
            fill(words.dossier_neighbour, &[&decision])
        }
        DossierChange::ExhibitRecalled { exhibit, .. } => fill(words.exhibit_recalled, &[&exhibit.to_string()]),
        DossierChange::ListedAgain { entry } => fill(words.listed_again, &[&entry.to_string()]),
        DossierChange::EvidenceGone { record } => fill(words.evidence_gone, &[&record.to_string()]),
        DossierChange::EvidenceRecalled { record } => fill(words.evidence_recalled, &[&record.to_string()]),
        DossierChange::TextsErased { entry } => fill(words.dossier_erased, &[&entry.to_string()]),
        DossierChange::ContactChanged { .. } => words.dossier_contact.to_owned(),
        DossierChange::MeasureAttached { measure, .. } | DossierChange::MeasureEnded { measure, .. } => {
            fill(words.dossier_measure, &[measure])
        }
        DossierChange::ExhibitChanged { exhibit, .. } => fill(words.exhibit_changed, &[&exhibit.to_string()]),
        DossierChange::ExhibitWithdrawn { exhibit, .. } => fill(words.exhibit_withdrawn, &[&exhibit.to_string()]),
        DossierChange::NewEvidence { record } => fill(words.new_evidence, &[title.unwrap_or(&record.to_string())]),
    };
    match Vec::from_iter(change.differences().iter().map(ToString::to_string)).join(". ") {
        differences if differences.is_empty() => what,
        differences => fill(words.dossier_differences, &[&what, &differences]),
    }
}
