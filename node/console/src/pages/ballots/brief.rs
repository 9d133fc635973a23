//! Pages to print for a minister: the brief on one ballot, and the agenda of all open ones.

use std::collections::HashMap;

use askama::Template;
use comity_client::answer::{Ballot, BallotFilter, Consequences, Entry};
use comity_client::{Tabled, TabledText};
use comity_core::list::{self, EntryId, Motion};
use comity_core::proposal::{IncidentMention, PublicPart, SubjectEvent};
use comity_core::subject::Slug;
use comity_core::whole_text::{Amendment, WholeText};

use super::question::Question;
use super::read::{read, title};
use super::show::{rule, what_is_next};
use super::{answer, names, next, position};
use crate::case::{event_cell, incident_cell};
use crate::gist::{self, Excerpt};
use crate::language::{Language, plain};
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::pages::approvals::attention::cautions;
use crate::parts::{Cell, Choice, Fact};
use crate::problem::Problem;
use crate::text_change::{self, TextChange};
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    print: "Print this page with your browser (Ctrl+P).", "Imprimez cette page avec votre navigateur (Ctrl+P).";
    as_of: "As of {}", "Situation au {}";
    none: "No ballot is open.", "Aucun scrutin n’est ouvert.";
    more: "Only the {} most recent open ballots are on this agenda.",
        "Seuls les {} scrutins ouverts les plus récents figurent à cet ordre du jour.";
    who: "Who", "Qui";
    why: "Why", "Pourquoi";
    cut: "Shortened: the ballot has the whole text.", "Texte abrégé : le scrutin contient le texte intégral.";
    no_text: "The text is not available.", "Le texte n’est pas disponible.";
    goes: "The entry will no longer say", "L’inscription n’indiquera plus";
    comes: "The entry will say", "L’inscription indiquera";
    sought: "Measures sought", "Mesures demandées";
    proposer: "Tabled by", "Déposé par";
    rule: "Decision rule", "Règle de décision";
    positions: "The states’ positions", "Positions des États";
    labelled: "{}: {}", "{} : {}";
    more_reasons: "Further reasons on the ballot’s page: {}", "Autres motifs sur la page du scrutin : {}";
    deadline: "Next deadline", "Prochaine échéance";
    no_deadline: "None", "Aucune";
    next: "Where it stands", "État de la procédure";
    decision: "Decision", "Décision";
    signature: "Date and signature", "Date et signature";
    translated: "Translation, not authentic.", "Traduction ne faisant pas foi.";
    attacks: "Attacks and roles", "Attaques et rôles";
    events: "Proceedings, newest first", "Procédures, de la plus récente à la plus ancienne";
    more_items: "and {} more", "et {} de plus";
} }

/// How many characters fit on a sheet beside the headings, with room for short lines.
const SHEET_CHARS: usize = 2_400;
/// How much of its reasons a ballot has on the agenda, and at least in its brief.
const WHY_CHARS: usize = 240;
/// How many states' reasons a brief has, and how much of each.
const REASONS_MAX: usize = 3;
const REASON_CHARS: usize = 120;
/// How many attacks a brief has, and how many events.
const ITEMS_MAX: usize = 3;
/// How many ballots an agenda has: as many as a set.
const AGENDA_MAX: usize = 1_000;

#[derive(Template)]
#[template(path = "ballots/brief.html")]
struct Brief {
    words: &'static Words,
    facts: Vec<Fact>,
    /// Whether it needs smaller print to fit.
    is_dense: bool,
    answers: Vec<Choice>,
}

#[derive(Template)]
#[template(path = "ballots/agenda.html")]
struct Agenda {
    words: &'static Words,
    /// Empty if it has all open ballots.
    more: String,
    items: Vec<AgendaItem>,
}

struct AgendaItem {
    title: Cell,
    who: String,
    why: String,
    /// What an amendment changes, and what silence does.
    notes: Vec<String>,
    /// The proposer, the positions and the deadline.
    standing: Vec<String>,
    answers: Vec<Choice>,
}

/// The present texts of entries.
type Texts = HashMap<EntryId, WholeText>;

pub(super) async fn brief(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (mut ballot, tabled) = read(visit).await?;
    let marking = names::from_proposals(visit, std::slice::from_mut(&mut ballot)).await?;
    let texts = texts_of(visit, std::slice::from_ref(&tabled)).await?;
    let mut sought = Vec::new();
    if let TabledText::Subject(part) = tabled.text() {
        sought.extend(part.measures.iter().map(|measure| language.term("imposes", measure.kind.as_str())));
    }
    let sought = (!sought.is_empty()).then(|| Excerpt::of(&sought.join(", "), WHY_CHARS).text);
    let amendment = amendment(&ballot, &tabled, &texts);
    let [goes, comes, stays] = changes(language, amendment.as_ref());
    let has_both_rows = goes.is_some() && comes.is_some();
    let positions = positions(language, &ballot).into_iter().chain(reasons(language, &ballot));
    let text = text_of_subject(&tabled, &texts);
    let mut attacks = Vec::from_iter(text.iter().flat_map(|text| &text.incidents));
    attacks.sort_by_key(|attack| attack.roles.is_empty());
    let attacks = attacks.into_iter().map(|attack| IncidentMention { roles: attack.roles.clone(), ..attack.bare() });
    // The newest first, so that an acquittal is never left out for the warrant before it.
    let events = text.iter().flat_map(|text| SubjectEvent::in_order(&text.events)).rev();
    let after = [
        Fact::several(words.attacks, first_few(language, attacks.map(|attack| incident_cell(language, &attack)))),
        Fact::several(words.events, first_few(language, events.map(|event| event_cell(language, event)))),
        goes,
        comes,
        stays,
        Fact::several(words.sought, sought),
        Some(Fact::new(words.proposer, language.member(ballot.proposer.as_str()))),
        Some(Fact::new(words.rule, rule(language, &ballot))),
        Fact::several(words.positions, positions),
        ballot.is_open().then(|| Fact::new(words.deadline, deadline(visit, &ballot))),
        Some(Fact::new(words.next, what_is_next(language, &ballot).join(" "))),
    ];
    let (after, answers) = (Vec::from_iter(after.into_iter().flatten()), answers(visit, &ballot));
    let (title, mut cautions) = (title(language, &ballot, &tabled), cautions(language, &ballot.cautions));
    for (sentences, _) in cautions.iter_mut().flat_map(|caution| &mut caution.details) {
        *sentences = Excerpt::of(sentences, WHY_CHARS).text;
    }
    let who = who(language, &tabled, amendment.as_ref(), &texts);
    // The reasons get what the rest leaves of the sheet.
    let cells = after.iter().flat_map(|fact| &fact.values).chain(cautions.iter().map(|caution| &caution.heading));
    let details = cautions.iter().flat_map(|caution| &caution.details).map(|(sentences, _)| sentences);
    let cells = cells.flat_map(|cell| [&cell.text, &cell.note]).chain(details);
    let rest = cells.chain(answers.iter().map(|answer| &answer.note)).chain([&who, &title, &title]);
    let room = SHEET_CHARS.saturating_sub(rest.map(|text| text.chars().count()).sum());
    let why = why(language, &tabled, room.max(WHY_CHARS));
    let notes = [translation(language, &tabled).map(|_| words.translated), why.is_cut.then_some(words.cut)];
    let why = Fact::new(words.why, Cell::from(why.text).note(Vec::from_iter(notes.into_iter().flatten()).join(" ")));
    let facts = (!who.is_empty()).then(|| Fact::new(words.who, who)).into_iter().chain([why]).chain(after).collect();
    let shared = super::words::Words::of(language);
    let above = [(shared.title, "/ballots".to_owned()), (&title, address(&ballot))];
    let breadcrumbs = above.map(|(text, to)| (text.to_owned(), to)).into();
    let is_dense = has_both_rows || room < 2 * WHY_CHARS;
    Ok(PageContent::new(title, marking, &Brief { words, facts, is_dense, answers })?
        .caption(format!("{} – {}", shared.brief, as_of(language)))
        .cautions(cautions)
        .status(position::status(language, &ballot))
        .breadcrumbs(breadcrumbs))
}

pub(super) async fn agenda(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let filter = BallotFilter { open_only: true, ..BallotFilter::default() };
    let (mut ballots, has_more) = Ballot::list_with_texts(visit.node(), &filter, AGENDA_MAX).await?;
    ballots.sort_by_key(|ballot| unmet_deadline(visit, ballot).unwrap_or(jiff::Timestamp::MAX));
    let tabled = ballots.iter().map(|ballot| ballot.tabled(visit.node())).collect::<Result<Vec<_>, _>>()?;
    let (texts, mut items) = (texts_of(visit, &tabled).await?, Vec::new());
    for (ballot, tabled) in ballots.iter().zip(tabled) {
        let labelled = |label: &str, text: &str| fill(words.labelled, &[label, text]);
        let proposer = labelled(words.proposer, language.member(ballot.proposer.as_str()));
        let deadline = labelled(words.deadline, &deadline(visit, ballot));
        let amendment = amendment(ballot, &tabled, &texts);
        let changes = changes(language, amendment.as_ref()).into_iter().flatten();
        let changes = changes.map(|fact| labelled(&fact.label, &in_one_line(&fact)));
        // Unlike a vote, these can end without any answer.
        let silence = (ballot.silence.is_some() || ballot.reverse_silence_until.is_some())
            .then(|| format!("{}. {}", rule(language, ballot), next::sentences(language, ballot).join(" ")))
            .or_else(|| Question::of(ballot).premise(language).map(str::to_owned));
        let translated = translation(language, &tabled).map(|_| words.translated.to_owned());
        items.push(AgendaItem {
            title: Cell::link(title(language, ballot, &tabled), format!("{}/brief", address(ballot))),
            who: who(language, &tabled, amendment.as_ref(), &texts),
            why: why(language, &tabled, WHY_CHARS).text,
            notes: translated.into_iter().chain(changes).chain(silence).collect(),
            standing: [vec![proposer, deadline], positions(language, ballot)].concat(),
            answers: answers(visit, ballot),
        });
    }
    let more = if has_more { fill(words.more, &[&AGENDA_MAX.to_string()]) } else { String::new() };
    let title = super::words::Words::of(language).agenda;
    let page = PageContent::new(title, HighestMarking::of_ballots(&ballots), &Agenda { words, more, items })?;
    Ok(page.caption(as_of(language)))
}

fn address(ballot: &Ballot) -> String {
    format!("/ballots/{}", ballot.id)
}

fn as_of(language: Language) -> String {
    fill(Words::of(language).as_of, &[&language.time(Some(jiff::Timestamp::now()))])
}

/// The entries that a motion is about.
fn entries(motion: &Motion) -> Vec<&EntryId> {
    match motion {
        Motion::Merge { entry, into } => vec![entry, into],
        other => Vec::from_iter(other.entry()),
    }
}

async fn texts_of(visit: &Visit, tabled: &[Tabled]) -> Result<Texts, Problem> {
    let ids = Vec::from_iter(tabled.iter().flat_map(|it| entries(it.motion())).cloned());
    let entries = Entry::with_texts(visit.node(), &ids).await?;
    Ok(entries.into_iter().filter_map(|entry| Some((entry.id.clone(), entry.text().ok()?))).collect())
}

/// By the text that the entry would have, or else by the present ones. Empty for a motion about members or rules.
fn who(language: Language, tabled: &Tabled, amendment: Option<&Amendment>, texts: &Texts) -> String {
    if let Some(amendment) = amendment {
        return gist::who(language, &amendment.after().subject);
    }
    if let TabledText::Subject(part) = tabled.text() {
        return gist::who(language, &part.subject);
    }
    let subjects = entries(tabled.motion()).into_iter().filter_map(|entry| texts.get(entry)).map(|part| &part.subject);
    language.and_list(subjects.map(|it| format!("{} ({})", it.primary_name(), gist::who(language, it))).collect())
}

/// `None` unless the ballot is on an amendment, and open.
fn amendment(ballot: &Ballot, tabled: &Tabled, texts: &Texts) -> Option<Amendment> {
    let old = texts.get(tabled.motion().entry()?).filter(|_| ballot.is_open())?;
    let TabledText::Subject(new) = tabled.text() else { return None };
    Some(Amendment::new(old.clone(), PublicPart::clone(new)))
}

/// What an amendment takes from its entry, what it puts there, and what a merger keeps there. A changed value is in the
/// first two. They are never shortened, even if the brief then takes another sheet.
fn changes(language: Language, amendment: Option<&Amendment>) -> [Option<Fact>; 3] {
    let Some(amendment) = amendment else { return [None, None, None] };
    let change = TextChange::of(language, amendment);
    let words = Words::of(language);
    let [goes, comes] = change.lines();
    let stays = Fact::several(text_change::Words::of(language).stays, change.staying);
    [Fact::several(words.goes, goes), Fact::several(words.comes, comes), stays]
}

fn in_one_line(fact: &Fact) -> String {
    Vec::from_iter(fact.values.iter().map(|cell| cell.text.as_str())).join(" · ")
}

/// The tabled text, or else that of the entry.
fn text_of_subject<'a>(tabled: &'a Tabled, texts: &'a Texts) -> Option<&'a PublicPart> {
    match tabled.text() {
        TabledText::Subject(part) => Some(part),
        TabledText::Statement(_) | TabledText::Missing => texts.get(tabled.motion().entry()?).map(|text| &**text),
    }
}

/// As many as fit on the sheet, and the number of the others.
fn first_few(language: Language, all: impl Iterator<Item = Cell>) -> Vec<Cell> {
    let mut cells = Vec::from_iter(all.map(|cell| Cell { note: Excerpt::of(&cell.note, REASON_CHARS).text, ..cell }));
    if let more @ 1.. = cells.len().saturating_sub(ITEMS_MAX) {
        cells.truncate(ITEMS_MAX);
        cells.push(fill(Words::of(language).more_items, &[&more.to_string()]).into());
    }
    cells
}

/// The tabled statement of case in the reader's language, if it was written in another.
fn translation(language: Language, tabled: &Tabled) -> Option<&str> {
    let TabledText::Subject(part) = tabled.text() else { return None };
    let is_readers = |tag: &Slug| tag.as_str().split('-').next() == Some(language.code());
    let found = part.translations.iter().find(|translation| is_readers(&translation.language))?;
    (!part.language.as_ref().is_some_and(is_readers)).then_some(found.statement_of_case.as_str())
}

fn why(language: Language, tabled: &Tabled, max_chars: usize) -> Excerpt {
    let text = match tabled.text() {
        TabledText::Subject(part) => translation(language, tabled).unwrap_or(&part.statement_of_case),
        TabledText::Statement(statement) => &statement.statement,
        TabledText::Missing => Words::of(language).no_text,
    };
    Excerpt::of(text, max_chars)
}

fn deadline(visit: &Visit, ballot: &Ballot) -> String {
    match unmet_deadline(visit, ballot) {
        Some(due) => visit.language.end(Some(due)),
        None => Words::of(visit.language).no_deadline.to_owned(),
    }
}

/// The deadline for acknowledging is none for a state that has done so.
fn unmet_deadline(visit: &Visit, ballot: &Ballot) -> Option<jiff::Timestamp> {
    match &ballot.silence {
        Some(silence) if !position::is_unanswered(visit, ballot) => {
            silence.active_holds().filter_map(|hold| hold.until).min().or(silence.complete_time)
        }
        _ => ballot.due_time,
    }
}

/// A line for each position, with the states that have it.
fn positions(language: Language, ballot: &Ballot) -> Vec<String> {
    let mut positions: Vec<(String, Vec<&str>)> = Vec::new();
    for member in &ballot.electorate {
        let (position, name) = (position::of_member(language, ballot, *member).text, language.member(member.as_str()));
        match positions.iter_mut().find(|(known, _)| *known == position) {
            Some((_, states)) => states.push(name),
            None => positions.push((position, vec![name])),
        }
    }
    let line = |(position, mut states): (String, Vec<&str>)| {
        states.sort_by_cached_key(|name| plain(name));
        fill(Words::of(language).labelled, &[&format!("{position} ({})", states.len()), &states.join(", ")])
    };
    positions.into_iter().map(line).collect()
}

/// The first reasons of states that have placed a hold or are not in favour.
fn reasons(language: Language, ballot: &Ballot) -> Vec<String> {
    let words = Words::of(language);
    let holds = ballot.silence.iter().flat_map(|silence| silence.active_holds()).map(|it| (it.member, &it.reason));
    let votes = ballot.votes.iter().filter(|vote| vote.choice != list::Choice::Yes);
    let given = holds.chain(votes.map(|vote| (vote.member, &vote.reason))).filter(|(_, reason)| !reason.is_empty());
    let mut reasons = Vec::from_iter(given.map(|(member, reason)| {
        let reason = language.quoted(&Excerpt::of(reason, REASON_CHARS).text);
        fill(words.labelled, &[language.member(member.as_str()), &reason])
    }));
    if let more @ 1.. = reasons.len().saturating_sub(REASONS_MAX) {
        reasons.truncate(REASONS_MAX);
        reasons.push(fill(words.more_reasons, &[&more.to_string()]));
    }
    reasons
}

/// Only an answer that closes the ballot comes with its consequences.
fn answers(visit: &Visit, ballot: &Ballot) -> Vec<Choice> {
    let closes = |found: &Consequences| found.adopts_now().is_some();
    if ballot.is_open() { answer::choices(visit.language, ballot, visit.person.member, closes) } else { Vec::new() }
}
