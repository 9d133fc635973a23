//! `comity audit who-saw`: everybody who saw a record, as far as this node's log knows.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::str::FromStr;

use comity_client::accesses::{Part, Touch, WatchedResource};
use comity_client::readers::Receivers;
use comity_core::messages::reason::Reason;
use comity_core::messages::rpc::Rpc;
use comity_core::sharing::recall::Answer;
use comity_core::{MemberId, RecordId, counted};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::Style;
use serde::Serialize;

use super::access::{Access, Occurrences, Tally, UNFINISHED, cells, each, is_unknown, not_read, unknown};
use super::filter::{Filter, Period};
use super::partner_readers::{self, PartnerReaders};
use super::sections::Sections;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::typed;

/// What every result lacks, for those who read its JSON.
const NOT_SHOWN: &str = "Not shown: who saw a copy at the node of a party that has not reported its readers.";

const NOT_OF_CASE: &str = "left out: who read its evidence, opinions on it, drafts that were never tabled, and earlier \
    proposals on its subject. Ask for each by its id, which a desk officer finds with comity personal-data search";

/// The id of a record or an entry, or the first digits of a ballot's.
#[derive(Debug, Clone)]
pub(crate) struct RecordOrBallot(String);

impl FromStr for RecordOrBallot {
    type Err = <RecordId as FromStr>::Err;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let digits = text.trim();
        if !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Ok(Self(digits.to_ascii_lowercase()));
        }
        let record = typed::word::<RecordId>(text).map(|id| id.to_string());
        record.or_else(|error| typed::entry(text).map(|id| id.to_string()).map_err(|_| error)).map(Self)
    }
}

pub(super) async fn run(
    session: &mut Session<'_>,
    record: RecordOrBallot,
    time: Period,
    reports: &[PathBuf],
) -> Result<(), Failure> {
    let RecordOrBallot(record) = record;
    let is_bounded = time.since.is_some() || time.until.is_some() || !time.files.is_empty();
    let watched = WatchedResource::get(&session.node().await?, &record).await;
    let watched = watched.map_err(|error| match error.reason() {
        Some(reason @ Reason::RecipientHoldsNoList) => {
            let message = format!("a recipient has no list, so it cannot tell what {record} is: ask for its proposal");
            Failure::new(Exit::Conflict, message).because(reason).next("comity audit who-saw PROPOSAL")
        }
        _ => CallContext::about(record.clone(), "comity audit log").refused(error),
    })?;
    if watched.is_case() {
        session.output.note(NOT_OF_CASE);
        session.output.note("left out: who exported or followed the whole list. See comity audit log --record list");
    }
    if watched.is_shown_with_another() {
        session
            .output
            .note("if it is about another record, ask for that, too: its readers may have seen parts of this");
    }
    let reports = partner_readers::verified(session, watched.ids.first().unwrap_or(&record), reports).await?;
    let mut seen = WhoSaw { watched: watched.clone(), rows: Tally::default() };
    let mut is_known = false;
    for id in &watched.ids {
        let filter = Filter { record: id.parse().ok(), time: time.clone(), ..Filter::default() };
        each(session, &filter, |access| seen.take(id, access)).await?;
        is_known = is_known || !seen.rows.is_empty() || !is_unknown(session, &filter).await?;
    }
    if !is_known {
        return Err(unknown(&record));
    }
    if seen.rows.is_empty() && !is_bounded {
        let message = format!("record {record}: the log entries at the node show no access to it, and no attempt");
        return Err(Failure::new(Exit::NotFound, message)
            .next("comity audit segments; archives that are not at the node are searched with --in FILE"));
    }
    let mut view = seen.view();
    if is_bounded {
        let receivers = Receivers::of_all(&session.node().await?, &watched).await.map_err(not_read)?;
        view.partner_readers.extend(receivers.into_iter().map(|party| (party, None)));
    }
    view.partner_readers.extend(reports.into_iter().map(|(party, reports)| (party, Some(reports))));
    session.output.show(&view, |style| view.page(style))?;
    if seen.rows.left_out() > 0 {
        session.output.note(&format!(
            "left out: {}; there are too many kinds of them; narrow it with --since and --until",
            counted(seen.rows.left_out(), "access")
        ));
    }
    Ok(())
}

#[derive(Debug)]
struct WhoSaw {
    watched: WatchedResource,
    rows: Tally<Touch>,
}

impl WhoSaw {
    /// Takes an access from the search for one of the ids.
    fn take(&mut self, id: &str, access: &Access) {
        let touches = self.watched.touches(access).into_iter().filter(|touch| touch.resource == id);
        touches.for_each(|touch| self.rows.add(touch, access));
    }

    fn view(&self) -> WhoSawView {
        let of = |part| -> Vec<Row> {
            let rows = self.rows.rows().filter(|(kind, _)| kind.part == part);
            let id = |kind: &Touch| self.watched.is_case().then(|| kind.resource.clone());
            rows.map(|(kind, seen)| Row { id: id(kind), ..Row::new(kind, *seen) }).collect()
        };
        let (dossiers, people) = of(Part::Person).into_iter().partition(|row| row.authority.is_some());
        WhoSawView {
            record: self.watched.ids.first().cloned().unwrap_or_default(),
            ballots: self.watched.ballots().cloned().collect(),
            sent: of(Part::Sent),
            taken_back: of(Part::Withdrawn),
            dossiers,
            people,
            received: of(Part::Received),
            other: of(Part::Other),
            refused: of(Part::Refused),
            unfinished: of(Part::Unfinished),
            copies_remain: self.parties_with_copies_after_recall(),
            partner_readers: self.rows.rows().filter_map(|(touch, _)| Some((receiver(touch)?, None))).collect(),
            not_shown: NOT_SHOWN,
        }
    }

    fn parties_with_copies_after_recall(&self) -> Vec<MemberId> {
        let answers = self.rows.rows().filter_map(|(it, seen)| Some((seen.last_leaf, it.party?, it.recall_answer()?)));
        let mut answers: Vec<_> = answers.collect();
        answers.sort_by_key(|(leaf, ..)| *leaf);
        let last: BTreeMap<MemberId, Answer> = answers.into_iter().map(|(_, party, answer)| (party, answer)).collect();
        last.into_iter().filter(|(_, answer)| *answer != Answer::Destroyed).map(|(party, _)| party).collect()
    }
}

fn receiver(touch: &Touch) -> Option<MemberId> {
    touch.party.filter(|_| touch.part == Part::Sent)
}

#[derive(Debug, Serialize)]
struct WhoSawView {
    record: String,
    ballots: Vec<String>,
    sent: Vec<Row>,
    dossiers: Vec<Row>,
    taken_back: Vec<Row>,
    people: Vec<Row>,
    received: Vec<Row>,
    other: Vec<Row>,
    refused: Vec<Row>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unfinished: Vec<Row>,
    /// The parties whose last answer to its recall is not `destroyed`.
    copies_remain: Vec<MemberId>,
    partner_readers: PartnerReaders,
    not_shown: &'static str,
}

#[derive(Debug, Serialize)]
struct Row {
    /// Only in the answer for an entry: the id in its case that the row is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    party: String,
    /// Only for a dossier.
    #[serde(skip_serializing_if = "Option::is_none")]
    authority: Option<String>,
    who: String,
    action: String,
    version: String,
    view: String,
    policies: Vec<String>,
    reason: String,
    #[serde(flatten)]
    seen: Occurrences,
}

impl Row {
    fn new(kind: &Touch, seen: Occurrences) -> Self {
        Self {
            id: None,
            party: kind.party.map(|party| party.to_string()).unwrap_or_default(),
            authority: kind.authority().map(str::to_owned),
            who: kind.who.clone(),
            action: kind.action.clone(),
            version: kind.version.clone(),
            view: kind.view.clone(),
            policies: kind.policies.iter().cloned().collect(),
            reason: kind.reason.clone(),
            seen,
        }
    }

    fn who(&self) -> String {
        wire::whose(&self.party, &self.who)
    }

    fn action_in_words(&self) -> String {
        Rpc::find(&self.action).map_or(self.action.as_str(), |call| call.english).to_owned()
    }

    fn seen_in_words(&self) -> String {
        match self.view.as_str() {
            "discover" => "existence".to_owned(),
            "read" => "text".to_owned(),
            "read_sources" => "text and sources".to_owned(),
            other => or_dash(&other.replace('_', " ")),
        }
    }

    fn version(&self) -> String {
        or_dash(&wire::digits(&self.version))
    }

    fn policies(&self) -> String {
        or_dash(&self.policies.iter().map(|name| short(name)).collect::<Vec<_>>().join(" "))
    }
}

fn or_dash(text: &str) -> String {
    if text.is_empty() { "-".to_owned() } else { text.to_owned() }
}

impl WhoSawView {
    fn page(&self, style: &Style) -> String {
        let mut page = Sections::new(style, &format!("Who saw {}", self.record));
        let sent = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.party.clone(), row.seen_in_words(), row.version(), row.policies(), times, first, last]
        };
        table(
            &mut page,
            "Partners that it was sent to",
            ["PARTNER", "SAW", "VERSION", "POLICIES", "TIMES", "FIRST", "LAST"],
            &self.sent,
            sent,
        );
        let dossier = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [
                row.authority.clone().unwrap_or_default(),
                row.who(),
                row.seen_in_words(),
                row.version(),
                times,
                first,
                last,
            ]
        };
        table(
            &mut page,
            "Authorities for which it was written into a dossier",
            ["AUTHORITY", "BY", "SAW", "VERSION", "TIMES", "FIRST", "LAST"],
            &self.dossiers,
            dossier,
        );
        let taken_back = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.party.clone(), row.policies(), times, first, last]
        };
        table(
            &mut page,
            "Partners that it was withdrawn from",
            ["PARTNER", "BECAUSE", "TIMES", "FIRST", "LAST"],
            &self.taken_back,
            taken_back,
        );
        for party in &self.copies_remain {
            page.line(&format!("  {party} has answered the recall: a copy remains"));
        }
        let person = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.who(), row.action_in_words(), row.seen_in_words(), row.version(), row.policies(), times, first, last]
        };
        let headings = ["WHO", "ACTION", "SAW", "VERSION", "BECAUSE", "TIMES", "FIRST", "LAST"];
        table(&mut page, "People of this member", headings, &self.people, person);
        let received = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.party.clone(), row.seen_in_words(), row.version(), times, first, last]
        };
        table(
            &mut page,
            "Copies that came from its originator",
            ["FROM", "SAW", "VERSION", "TIMES", "FIRST", "LAST"],
            &self.received,
            received,
        );
        table(&mut page, "Other nodes, and this node itself", headings, &self.other, person);
        let refused = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.who(), row.action_in_words(), or_dash(&row.reason), row.policies(), times, first, last]
        };
        table(
            &mut page,
            "Refused, failed, or not answered",
            ["WHO", "ACTION", "REASON", "BECAUSE", "TIMES", "FIRST", "LAST"],
            &self.refused,
            refused,
        );
        let unfinished = |row: &Row| {
            let [times, first, last] = cells(&row.seen);
            [row.who(), row.action_in_words(), times, first, last]
        };
        table(&mut page, UNFINISHED, ["WHO", "ACTION", "TIMES", "FIRST", "LAST"], &self.unfinished, unfinished);
        partner_readers::show(&mut page, &self.partner_readers);
        page.finish()
    }
}

/// Adds a section, with a first column for the ids if its rows have them.
fn table<const N: usize>(
    page: &mut Sections,
    title: &str,
    headings: [&str; N],
    rows: &[Row],
    cells: impl Fn(&Row) -> [String; N],
) {
    let id_heading = rows.iter().any(|row| row.id.is_some()).then_some("ID");
    let headings: Vec<&str> = id_heading.into_iter().chain(headings).collect();
    let rows = rows.iter().map(|row| row.id.as_deref().map(short).into_iter().chain(cells(row)).collect());
    page.rows(title, &headings, rows.collect());
}

/// A ballot by its first digits, as other tables have it, and anything else whole.
fn short(name: &str) -> String {
    let is_ballot = name.len() == 64 && name.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_ballot { format!("ballot {}", wire::digits(name)) } else { name.to_owned() }
}

#[cfg(test)]
mod tests {
    use comity_core::audit::access::{AccessedResource, Outcome, PAGE_SENT};

    use super::super::access::tests::access;
    use super::*;

    const RECORD: &str = "FR-P-0000000000000000";

    fn nobody() -> WhoSaw {
        WhoSaw { watched: WatchedResource::alone(RECORD), rows: Tally::default() }
    }

    #[test]
    fn whoever_got_nothing_in_an_answered_call_was_refused() {
        let record: RecordId = RECORD.parse().unwrap();
        for (action, view, refused) in [
            ("RecordService/ListTitles", "no_title", 1),
            ("RecordService/ListDrafts", "left_out", 1),
            ("SetService/TableProposals", "nothing", 1),
            ("SetService/TableProposals", "left_out", 0),
            ("CaseService/GetNews", "no_title", 0),
            ("ApprovalService/ListApprovals", "title", 0),
        ] {
            let mut seen = nobody();
            seen.take(
                RECORD,
                &access(1, "operator/desk-1", action, vec![AccessedResource::record(record, None).by(view)]),
            );
            assert_eq!((seen.view().refused.len(), seen.view().people.len()), (refused, 1 - refused), "{action}");
        }
    }

    #[test]
    fn the_answer_for_an_entry_has_the_readers_of_its_case_each_with_their_id() {
        let ids = ["CW-2026-0001".to_owned(), RECORD.to_owned(), "ab".repeat(32)];
        let mut seen = WhoSaw { watched: WatchedResource { ids: ids.to_vec() }, rows: Tally::default() };
        for id in &ids {
            seen.take(id, &access(1, "operator/desk-1", "TaskService/ListTasks", vec![AccessedResource::resource(id)]));
        }
        let view = seen.view();
        let mut rows = Vec::from_iter(view.people.iter().map(|row| (row.id.as_deref().unwrap(), row.view.as_str())));
        rows.sort_unstable();
        assert_eq!(rows, [(&*ids[0], ""), (RECORD, ""), (&*ids[2], "name")]);
        assert!(view.page(&Style { colour: false, is_terminal: false }).contains("ballot abababababab"));
    }

    #[test]
    fn parties_people_and_refusals_are_listed_separately() {
        let record: RecordId = RECORD.parse().unwrap();
        let touched = |view: &str, because: &[&str]| AccessedResource {
            because: because.iter().map(|b| (*b).to_owned()).collect(),
            version: Some("00000000000000000000000000000001".parse().unwrap()),
            ..AccessedResource::record(record, None).by(view)
        };
        let mut page =
            access(1, "", PAGE_SENT, vec![touched("read", &["reads"]), AccessedResource::resource("FR-P-other")]);
        page.record.member = Some("DE".parse().unwrap());
        let mut back = page.clone();
        back.record.touched = vec![touched("retract", &["withdrawn"])];
        let own = access(
            3,
            "operator/desk-1",
            "RecordService/GetRecord",
            vec![AccessedResource::record(record, None), touched("read", &[])],
        );
        let mut denied =
            access(4, "approver/desk-2", "RecordService/GetRecord", vec![AccessedResource::record(record, None)]);
        denied.record.outcome = Outcome::Denied;
        let mut seen = nobody();
        [&page, &page, &back, &own, &denied].into_iter().for_each(|access| seen.take(RECORD, access));
        let mut tabled = page.clone();
        let ballot = "ab".repeat(32);
        tabled.record.touched = vec![touched("public_part", &[&ballot])];
        let mut apart = nobody();
        apart.take(RECORD, &tabled);
        assert_eq!(apart.view().sent[0].policies(), "ballot abababababab");
        let view = seen.view();
        assert_eq!((view.sent.len(), view.sent[0].seen.times, view.sent[0].policies.join(" ")), (1, 2, "reads".into()));
        assert_eq!((view.taken_back.len(), view.people.len(), view.refused.len()), (1, 1, 1));
        assert_eq!(view.people[0].version, "00000000000000000000000000000001", "named once, with its version");
        let page = view.page(&Style { colour: false, is_terminal: false });
        assert!(page.contains("DE       text") && page.contains("FR operator/desk-1"), "{page}");
        assert!(page.contains("Readers at DE: not reported"), "{page}");
    }
}
