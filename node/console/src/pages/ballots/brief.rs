//! Pages to print for a minister: the brief on one ballot, and the agenda of all open ones.

use std::collections::HashMap;

use askama::Template;
use comity_client::answer::{Background, Ballot, BallotFilter, Consequences, Entry};
use comity_client::{TabledCommand, TabledText};
use comity_core::approvals::background::case_of_motion;
use comity_core::list::consolidated_text::{Amendment, ConsolidatedText};
use comity_core::list::{self, EntryId, Motion};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::Slug;

use super::question::Question;
use super::read::{read, title};
use super::show::{rule, what_is_next};
use super::{answer, brief_subject, names, next, position};
use crate::language::texts::{fill, texts};
use crate::language::{Language, plain};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Choice, Fact};
use crate::list::text_change::{self, TextChange};
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::cautions;
use crate::pages::background;
use crate::records::case::translation_label;
use crate::records::summary::{self, Excerpt};
use crate::records::translations;
use crate::server::request_context::RequestContext;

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
} }

/// How many characters fit on a sheet beside the headings, with room for short lines.
const SHEET_CHARS: usize = 2_400;
/// How much of its reasons a ballot has on the agenda, and at least in its brief.
const WHY_CHARS: usize = 240;
/// How many states' reasons a brief has, and how much of each.
const REASONS_MAX: usize = 3;
const REASON_CHARS: usize = 120;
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
type Texts = HashMap<EntryId, ConsolidatedText>;

pub(super) async fn brief(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (mut ballot, tabled) = read(context).await?;
    let marking = names::from_proposals(context, std::slice::from_mut(&mut ballot)).await?;
    let texts = texts_of(context, std::slice::from_ref(&tabled)).await?;
    let decided = if ballot.is_open() { case_of_motion(tabled.motion()) } else { Vec::new() };
    let bearing = Box::pin(Background::of_case(context.node(), decided)).await?;
    let marking = marking.and(&background::marking(&bearing));
    let mut sought = Vec::new();
    if let TabledText::Subject(part) = tabled.text() {
        sought.extend(part.measures.iter().map(|measure| language.term("imposes", measure.kind.as_str())));
    }
    let sought = (!sought.is_empty()).then(|| Excerpt::of(&sought.join(", "), WHY_CHARS).text);
    let amendment = amendment(&ballot, &tabled, &texts);
    let [goes, comes, stays] = changes(language, amendment.as_ref());
    let has_both_rows = goes.is_some() && comes.is_some();
    let positions = positions(language, &ballot).into_iter().chain(reasons(language, &ballot));
    let after = [
        goes,
        comes,
        stays,
        Fact::several(words.sought, sought),
        bearing.and_then(|bearing| background::fact(language, &bearing)),
        Some(Fact::new(words.proposer, language.member(ballot.proposer.as_str()))),
        Some(Fact::new(words.rule, rule(language, &ballot))),
        Fact::several(words.positions, positions),
        ballot.is_open().then(|| Fact::new(words.deadline, deadline(context, &ballot))),
        Some(Fact::new(words.next, what_is_next(language, &ballot).join(" "))),
    ];
    let of_subject = of_subject(language, &ballot, &tabled, &texts);
    let after: Vec<Fact> = of_subject.into_iter().chain(after.into_iter().flatten()).collect();
    let answers = answers(context, &ballot, &ballot.if_unanswered);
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
    let translation = translation(context, &tabled).await?;
    let chars_of_each = (room / if translation.is_some() { 2 } else { 1 }).max(WHY_CHARS);
    let excerpts =
        [(words.why.to_owned(), why(language, &tabled))].into_iter().chain(translation).map(|(label, text)| {
            let excerpt = Excerpt::of(text, chars_of_each);
            Fact::new(label, Cell::from(excerpt.text).note(if excerpt.is_cut { words.cut } else { "" }))
        });
    let who = (!who.is_empty()).then(|| Fact::new(words.who, who));
    let facts = who.into_iter().chain(excerpts).chain(after).collect();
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

pub(super) async fn agenda(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let filter = BallotFilter { open_only: true, ..BallotFilter::default() };
    let (mut ballots, has_more) = Ballot::list_with_texts(context.node(), &filter, AGENDA_MAX).await?;
    ballots.sort_by_key(|ballot| unmet_deadline(context, ballot).unwrap_or(jiff::Timestamp::MAX));
    let tabled = ballots.iter().map(|ballot| ballot.tabled(context.node())).collect::<Result<Vec<_>, _>>()?;
    let (texts, mut items) = (texts_of(context, &tabled).await?, Vec::new());
    for (ballot, tabled) in ballots.iter().zip(tabled) {
        let labelled = |label: &str, text: &str| fill(words.labelled, &[label, text]);
        let proposer = labelled(words.proposer, language.member(ballot.proposer.as_str()));
        let deadline = labelled(words.deadline, &deadline(context, ballot));
        let amendment = amendment(ballot, &tabled, &texts);
        let changes = changes(language, amendment.as_ref()).into_iter().flatten();
        let changes = changes.map(|fact| labelled(&fact.label, &in_one_line(&fact)));
        // Unlike a vote, these can end without any answer.
        let silence = (ballot.silence.is_some() || ballot.reverse_silence_until.is_some())
            .then(|| format!("{}. {}", rule(language, ballot), next::sentences(language, ballot).join(" ")))
            .or_else(|| Question::of(ballot).premise(language).map(str::to_owned));
        let translated = translation(context, &tabled).await?;
        let translated = translated.map(|(label, text)| labelled(&label, &Excerpt::of(text, WHY_CHARS).text));
        let is_final = match tabled.motion() {
            Motion::Merge { entry, into } => Some(brief_subject::is_final(language, entry, into)),
            _ => None,
        };
        items.push(AgendaItem {
            title: Cell::link(title(language, ballot, &tabled), format!("{}/brief", address(ballot))),
            who: who(language, &tabled, amendment.as_ref(), &texts),
            why: Excerpt::of(why(language, &tabled), WHY_CHARS).text,
            notes: translated.into_iter().chain(changes).chain(is_final).chain(silence).collect(),
            standing: [vec![proposer, deadline], positions(language, ballot)].concat(),
            answers: answers(context, ballot, &Consequences::default()),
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

async fn texts_of(context: &RequestContext, tabled: &[TabledCommand]) -> Result<Texts, Problem> {
    let ids = Vec::from_iter(tabled.iter().flat_map(|it| it.motion().entries()).cloned());
    let entries = Entry::with_texts(context.node(), &ids).await?;
    Ok(entries.into_iter().filter_map(|entry| Some((entry.id.clone(), entry.text().ok()?))).collect())
}

/// Who the ballot is about, by the text that the entry would have, or else by the present ones. Empty for a motion
/// about members or rules.
fn who(language: Language, tabled: &TabledCommand, amendment: Option<&Amendment>, texts: &Texts) -> String {
    if let Some(amendment) = amendment {
        return summary::who(language, &amendment.after().subject);
    }
    if let TabledText::Subject(part) = tabled.text() {
        return summary::who(language, &part.subject);
    }
    let subjects = tabled.motion().entries().filter_map(|entry| texts.get(entry)).map(|part| &part.subject);
    language.and_list(subjects.map(|it| format!("{} ({})", it.primary_name(), summary::who(language, it))).collect())
}

/// `None` unless the ballot is on an amendment, and open.
fn amendment(ballot: &Ballot, tabled: &TabledCommand, texts: &Texts) -> Option<Amendment> {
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

/// The attacks and proceedings in the tabled text, or else in that of each entry.
fn of_subject(language: Language, ballot: &Ballot, tabled: &TabledCommand, texts: &Texts) -> Vec<Fact> {
    let text_of = |entry| Some((entry, &**texts.get(entry)?));
    let facts = match (tabled.text(), tabled.motion()) {
        (TabledText::Subject(part), _) => Some(brief_subject::of_one(language, part)),
        // Once it is closed, the present texts no longer show what was at stake.
        (_, Motion::Merge { entry, into }) => (text_of(entry).zip(text_of(into)).filter(|_| ballot.is_open()))
            .map(|(going, staying)| brief_subject::of_merger(language, going, staying)),
        (_, motion) => motion.entry().and_then(text_of).map(|(_, text)| brief_subject::of_one(language, text)),
    };
    facts.unwrap_or_default()
}

/// The tabled statement of case in the reader's language, with its label, if it was written in another.
async fn translation<'a>(
    context: &RequestContext,
    tabled: &'a TabledCommand,
) -> Result<Option<(String, &'a str)>, Problem> {
    let TabledText::Subject(part) = tabled.text() else { return Ok(None) };
    let is_readers = |tag: &Slug| tag.as_str().split('-').next() == Some(context.language.code());
    let found = part.translations.iter().find(|translation| is_readers(&translation.language));
    let Some(found) = found.filter(|_| !part.language.as_ref().is_some_and(is_readers)) else { return Ok(None) };
    let is_outdated =
        translations::outdated_translations(context, part, tabled.motion().entry()).await?.contains(&found);
    Ok(Some((translation_label(context.language, found, is_outdated), &found.statement_of_case)))
}

/// The authentic text.
fn why(language: Language, tabled: &TabledCommand) -> &str {
    match tabled.text() {
        TabledText::Subject(part) => &part.statement_of_case,
        TabledText::Statement(statement) => &statement.statement,
        TabledText::Missing => Words::of(language).no_text,
    }
}

fn deadline(context: &RequestContext, ballot: &Ballot) -> String {
    match unmet_deadline(context, ballot) {
        Some(due) => context.language.end(Some(due)),
        None => Words::of(context.language).no_deadline.to_owned(),
    }
}

/// The deadline for acknowledging is none for a state that has done so.
fn unmet_deadline(context: &RequestContext, ballot: &Ballot) -> Option<jiff::Timestamp> {
    match &ballot.silence {
        Some(silence) if !position::is_unanswered(context, ballot) => {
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

/// Only an answer that closes the ballot comes with its consequences, as far as the page has not `told` them.
fn answers(context: &RequestContext, ballot: &Ballot, told: &Consequences) -> Vec<Choice> {
    if !ballot.is_open() {
        return Vec::new();
    }
    let to_tell = |found: &Consequences| match found.adopts_now() {
        Some(_) => found.beside(told),
        None => Consequences::default(),
    };
    answer::choices(context.language, ballot, context.person.member, to_tell)
}
