//! What has happened in a case, the oldest first.

use std::collections::{BTreeMap, BTreeSet};

use comity_client::answer::{
    Approval, ApprovalFilter, ApprovalState, Ballot, BallotKind, BallotState, ConversationLine, DelistingRequest,
    Entry, EntryStatus, Record, RecordState,
};
use comity_core::approvals::action::{Act, ActKind};
use comity_core::list::Ground;
use comity_core::messages::news::may_precede;
use comity_core::records::document::{GrantDecision, Stance, Title};
use comity_core::{MemberId, RecordId};
use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::file::CaseFile;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Event, Tone};
use crate::list::ballot_outcome;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    drafted: "Proposal drafted", "Rédaction de la proposition";
    received: "Proposal received from {}", "Réception de la proposition {}";
    withdrawn: "Proposal withdrawn", "Retrait de la proposition";
    recalled: "Proposal recalled", "Rappel de la proposition";
    evidence: "Evidence added (total items: {})", "Versement de preuves (total des pièces : {})";
    question: "Question from {}", "Question {}";
    opinion: "Opinion from {}", "Avis {}";
    answer: "Reply from {}", "Réponse {}";
    unsent: "not sent", "envoi non effectué";
    earlier: "earlier questions, opinions and replies: {}", "questions, avis et réponses antérieurs : {}";
    tabled: "Designation tabled by {}", "Dépôt de la désignation par {}";
    amendment: "Amendment tabled by {}", "Dépôt d’une modification par {}";
    delisting: "Delisting tabled by {}", "Dépôt de la radiation par {}";
    motion: "Motion tabled by {}", "Dépôt d’une motion par {}";
    listed: "Listed as {}", "Inscription sous le numéro {}";
    delisted: "Removed from the agreed list", "Radiation de la liste commune";
    annulled: "Listing annulled", "Annulation de l’inscription";
    merged: "Merged into {}", "Fusion avec {}";
    request: "Delisting request received by {}", "Demande de radiation reçue par {}";
    refusal: "Delisting request refused by {}", "Rejet de la demande de radiation par {}";
    annulment: "Annulment tabled by {}", "Dépôt de l’annulation par {}";
    shared: "Sharing with {} approved", "Approbation du partage avec {}";
    measure: "National measure {}", "Mesure nationale {}";
    measure_ended: "End of a national measure {}", "Levée d’une mesure nationale {}";
} }

/// How many of the latest opinions, ballots and requests have a line each.
const LINES_MAX: usize = 4;

const APPROVALS_MAX: usize = 100;

type DatedEvent = (Option<Timestamp>, Event);

/// The approvals by which the ministry has shared its proposal, among the newest that are about it.
pub(super) async fn shares(context: &RequestContext, file: &CaseFile) -> Result<Vec<Approval>, Problem> {
    let is_held = |id: &RecordId| file.opened.is_some() || file.titles.of(*id).is_some();
    let Some(own) = file.proposal.filter(|id| id.originator() == context.person.member && is_held(id)) else {
        return Ok(Vec::new());
    };
    let filter = ApprovalFilter { decided: true, about: Some(own.to_string()) };
    let (mut approvals, _) = Approval::list(context.node(), &filter, APPROVALS_MAX).await?;
    let is_share = |act: &Act| matches!(act.kind, ActKind::Share | ActKind::Grant(GrantDecision::Granted));
    approvals.retain(|approval| approval.state == ApprovalState::Done && approval.act.as_ref().is_some_and(is_share));
    Ok(approvals)
}

pub(super) fn of(context: &RequestContext, file: &CaseFile, shares: &[Approval]) -> Vec<Event> {
    let (language, words) = (context.language, Words::of(context.language));
    let mut events: Vec<DatedEvent> = file.opened.iter().flat_map(|(record, _)| of_proposal(context, record)).collect();
    if let Some(at) = file.evidence.iter().map(Record::write_time).max() {
        let text = fill(words.evidence, &[&file.evidence.len().to_string()]);
        events.push(dated(language, at, Cell::from(text), Tone::Neutral));
    }
    events.extend(shares.iter().map(|approval| of_share(language, approval)));
    events.extend(of_opinions(language, &file.opinions));
    let (mut order, mut listed) = (None, None);
    let older = file.ballots.len().saturating_sub(LINES_MAX);
    for ballot in file.ballots.iter().skip(older) {
        order = order.max(ballot.table_time).max(last_before(ballot, file, shares));
        events.push((order, of_ballot(language, ballot)));
        if let Some(entry) = file.entry.as_ref().filter(|entry| entry.ballot == ballot.id) {
            order = order.max(entry.list_time);
            events.push((order, listing(language, entry)));
            listed = Some(order);
            // They come before the later ballots of the same time.
            events.extend(of_requests(language, &file.requests, order));
        }
    }
    if let Some(entry) = &file.entry {
        if listed.is_none() {
            events.push((entry.list_time, listing(language, entry)));
            events.extend(of_requests(language, &file.requests, entry.list_time));
        }
        // A measure has only a day, and on the day of the listing it follows that.
        let listed = listed.flatten().or(entry.list_time);
        let is_that_day = |at: Timestamp| listed.is_some_and(|listed| listed.duration_since(at).as_hours() < 24);
        let measures = of_measures(language, entry).into_iter();
        events
            .extend(measures.map(|(at, event)| (if at.is_some_and(is_that_day) { at.max(listed) } else { at }, event)));
        events.extend(end(language, entry).map(|event| (order.max(entry.end_time), event)));
        events.extend(annulment(language, entry).map(|event| (order.max(entry.annul_time), event)));
    }
    events.sort_by_key(|(at, _)| *at);
    events.into_iter().map(|(_, event)| event).collect()
}

/// The last event by this node's clock that comes before a ballot. List time lags behind that clock. Where it leaves
/// the order open, the usual one is shown: a text is written, shared and discussed, and then tabled.
fn last_before(ballot: &Ballot, file: &CaseFile, shares: &[Approval]) -> Option<Timestamp> {
    let tabled = comity_core::Timestamp::from_jiff(ballot.table_time?);
    let proposal = file.opened.as_ref().map(|(record, _)| record).filter(|record| ballot.proposal == Some(record.id));
    let requests = file.requests.iter().filter(|_| ballot.kind == BallotKind::Delist);
    let times = (proposal.and_then(Record::write_time).into_iter())
        .chain(requests.flat_map(|request| [request.create_time, request.refuse_time]).flatten())
        .chain(shares.iter().filter_map(|approval| approval.decide_time))
        .chain(file.opinions.iter().chain(&file.evidence).filter_map(Record::write_time));
    let last = times.filter(|at| may_precede(comity_core::Timestamp::from_jiff(*at), tabled)).max();
    // An own proposal is certainly older than its ballot. A partner's can arrive later.
    last.max(proposal.filter(|record| record.state != RecordState::Received).and_then(|record| record.create_time))
}

/// The newest requests for delisting and their refusals, each at the time at which this node learned of it.
fn of_requests(language: Language, requests: &[DelistingRequest], listed: Option<Timestamp>) -> Vec<DatedEvent> {
    let words = Words::of(language);
    let mut requests: Vec<&DelistingRequest> = requests.iter().collect();
    requests.sort_by_key(|request| request.create_time);
    let mut events = Vec::new();
    for request in requests.iter().skip(requests.len().saturating_sub(LINES_MAX)) {
        let link = |text, by: MemberId| {
            Cell::link(fill(text, &[&language.the(by.as_str())]), format!("/requests/{}", request.id))
        };
        let received = Event::new(language.day(request.received), link(words.request, request.member));
        events.push((request.create_time.max(listed), received));
        if request.refuse_time.is_some() {
            let refused = Event::new(language.time(request.refuse_time), link(words.refusal, request.proposer));
            events.push((request.refuse_time.max(listed), refused.tone(Tone::Alarm)));
        }
    }
    events
}

fn dated(language: Language, at: Option<Timestamp>, what: Cell, tone: Tone) -> DatedEvent {
    (at, Event::new(language.time(at), what).tone(tone))
}

/// `France` after the English `from`, and `de la France`.
fn from_state(language: Language, record: &Record) -> String {
    match language {
        Language::English => language.the(record.originator.as_str()),
        Language::French => language.of_state(record.originator.as_str()),
    }
}

fn of_proposal(context: &RequestContext, record: &Record) -> Vec<DatedEvent> {
    let (language, words) = (context.language, Words::of(context.language));
    let begin = match record.state == RecordState::Received {
        true => Cell::from(fill(words.received, &[&from_state(language, record)])),
        false => Cell::from(words.drafted).note(context.colleague(&record.author)),
    };
    let end = match record.state {
        RecordState::Withdrawn => Some((words.withdrawn, Tone::Neutral)),
        RecordState::Recalled => Some((words.recalled, Tone::Removed)),
        RecordState::Draft
        | RecordState::Shared
        | RecordState::Tabled
        | RecordState::Received
        | RecordState::Unknown => None,
    };
    let end = end.map(|(text, tone)| dated(language, record.update_time, Cell::from(text), tone));
    std::iter::once(dated(language, record.write_time(), begin, Tone::Neutral)).chain(end).collect()
}

fn of_share(language: Language, approval: &Approval) -> DatedEvent {
    let parties = approval.act.iter().flat_map(|act| &act.parties).map(MemberId::as_str);
    let text = fill(Words::of(language).shared, &[&language.the_states(parties)]);
    dated(language, approval.decide_time, Cell::from(text), Tone::Active)
}

/// One line for the states whose measures have begun on one day, and one for those that have ended theirs.
fn of_measures(language: Language, entry: &Entry) -> Vec<DatedEvent> {
    let words = Words::of(language);
    let mut lines = BTreeMap::<_, BTreeSet<&str>>::new();
    for measure in &entry.measures {
        for (date, is_end) in [(measure.from, false)].into_iter().chain(measure.ended.map(|ended| (ended, true))) {
            let day = Date::new(date.year(), date.month().unwrap_or(1), date.day().unwrap_or(1));
            let at = day.and_then(|day| day.to_zoned_datetime(TimeZone::UTC)).ok().map(|day| day.timestamp());
            lines.entry((at, is_end, language.date(date))).or_default().insert(measure.member.as_str());
        }
    }
    let lines = lines.into_iter().map(|((at, is_end, day), states)| {
        let text = fill(if is_end { words.measure_ended } else { words.measure }, &[&language.of_states(states)]);
        (at, Event::new(day, Cell::link(text, "#measures-listing")))
    });
    lines.collect()
}

/// Delisting requests and their refusals are left out.
fn of_opinions(language: Language, opinions: &[Record]) -> Vec<DatedEvent> {
    let words = Words::of(language);
    let text_of = |ConversationLine { record, time, .. }| {
        let Some(Title::Opinion { stance, proposal }) = &record.title.code else { return None };
        let text = match stance {
            _ if proposal.originator() == record.originator => words.answer,
            Stance::Question => words.question,
            Stance::Support | Stance::CoSponsor | Stance::Concern => words.opinion,
        };
        let cell = Cell::link(fill(text, &[&from_state(language, record)]), format!("/proposals/{proposal}#questions"));
        let is_unsent = record.state != RecordState::Received && record.shared_with.is_empty();
        Some((time, cell.note(if is_unsent { words.unsent } else { "" })))
    };
    let first_places = Record::conversation(opinions).into_iter().filter(|line| line.reached_later.is_none());
    let mut lines: Vec<_> = first_places.filter_map(text_of).collect();
    let earlier = lines.len().saturating_sub(LINES_MAX);
    lines.drain(..earlier);
    if let Some((_, first)) = lines.first_mut().filter(|_| earlier > 0) {
        let count = fill(words.earlier, &[&earlier.to_string()]);
        first.note = if first.note.is_empty() { count } else { format!("{}, {count}", first.note) };
    }
    lines.into_iter().map(|(at, cell)| dated(language, at, cell, Tone::Active)).collect()
}

/// The list does not keep when a ballot closed, so the result is on the line of its tabling.
fn of_ballot(language: Language, ballot: &Ballot) -> Event {
    let words = Words::of(language);
    let kinds =
        [(BallotKind::List, words.tabled), (BallotKind::Amend, words.amendment), (BallotKind::Delist, words.delisting)];
    let text = kinds.into_iter().find(|(kind, _)| *kind == ballot.kind).map_or(words.motion, |(_, text)| text);
    let text = if ballot.ground.is_some_and(Ground::annuls) { words.annulment } else { text };
    let tone = match ballot.state {
        BallotState::Open => Tone::Active,
        BallotState::Adopted => Tone::Calm,
        BallotState::Rejected => Tone::Alarm,
        BallotState::Withdrawn | BallotState::Unknown => Tone::Neutral,
    };
    let result = ballot.outcome.as_ref().map(|outcome| ballot_outcome::of_coded(language, outcome));
    let link = Cell::link(fill(text, &[&language.the(ballot.proposer.as_str())]), format!("/ballots/{}", ballot.id));
    Event::new(language.day_of(ballot.table_time), link.note(result.unwrap_or_default())).tone(tone)
}

fn listing(language: Language, entry: &Entry) -> Event {
    let text = fill(Words::of(language).listed, &[&entry.id.to_string()]);
    Event::new(language.day_of(entry.list_time), text).tone(Tone::Calm)
}

/// The annulment of an entry that was delisted before.
fn annulment(language: Language, entry: &Entry) -> Option<Event> {
    let what = Cell::from(Words::of(language).annulled).note(language.term("ground", entry.ground?.as_str()));
    Some(Event::new(language.day_of(Some(entry.annul_time?)), what).tone(Tone::Removed))
}

fn end(language: Language, entry: &Entry) -> Option<Event> {
    let words = Words::of(language);
    let what = match entry.status {
        EntryStatus::Listed | EntryStatus::Unknown => return None,
        EntryStatus::Delisted => {
            let ground = entry.ground_at_end().map(|ground| language.term("ground", ground.as_str()));
            Cell::from(words.delisted).note(ground.unwrap_or_default())
        }
        EntryStatus::Merged => {
            let into = entry.merged_into.as_ref()?;
            Cell::link(fill(words.merged, &[&into.to_string()]), format!("/cases/{into}"))
        }
    };
    Some(Event::new(language.day_of(entry.end_time), what).tone(Tone::Removed))
}
