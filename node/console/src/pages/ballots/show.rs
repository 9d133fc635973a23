//! One ballot: its next step, its motion, and each member's answer.

use askama::Template;
use comity_client::TabledText;
use comity_client::answer::{Ballot, Entry};
use comity_core::list::{EntryId, Motion};
use comity_core::proposal::PublicPart;
use jiff::Timestamp;

use super::answer::{self, AnswerForm};
use super::read::read;
use super::{next, position};
use crate::case::Case;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::motion;
use crate::page::PageContent;
use crate::parts::{Cell, Change, Fact, Item, Table, facts_of};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    next: "What happens next", "Ce qui se passe ensuite";
    result: "Result", "Résultat";
    answer: "Read the text, then answer at the end of this page", "Lisez le texte, puis répondez à la fin de cette page";
    about: "About this ballot", "À propos de ce scrutin";
    proposed_by: "Proposed by", "Proposé par";
    rule: "How it is decided", "Mode de décision";
    by_votes: "By vote: {} of {} states must vote yes", "Par vote : {} États sur {} doivent voter pour";
    by_silence: "Silence procedure: it is adopted unless a state places a hold or objects, and {} of {} states must have acknowledged it", "Procédure d’approbation tacite : la décision est adoptée sauf si un État la met en attente ou s’y oppose, et {} États sur {} doivent en avoir accusé réception";
    by_time: "Reverse silence procedure: it is adopted unless all other states vote to keep the entry", "Procédure d’approbation tacite inversée : la décision est adoptée sauf si tous les autres États votent pour maintenir l’inscription";
    entry: "Entry on the agreed list", "Inscription sur la liste commune";
    statement: "Statement of reasons by the state that tabled it", "Motifs de l’État qui l’a déposé";
    no_text: "The text is missing: it was erased, or has not arrived yet.", "Le texte n’est pas disponible : il a été effacé ou n’est pas encore arrivé.";
    exactly: "Exactly this is decided", "Voici exactement ce qui est décidé";
    changes: "What changes in the entry", "Ce qui change dans l’inscription";
    states: "Each state’s position", "Position de chaque État";
    state: "State", "État";
    position: "Position", "Position";
    times: "Timeline", "Chronologie";
    tabled: "Tabled", "Dépôt";
    notice_until: "Deadline for acknowledging it", "Date limite pour en accuser réception";
    hold_until: "The hold of {} expires", "Expiration de la mise en attente ({})";
    complete: "Adopted, unless a state places a hold or objects", "Adoption, sauf mise en attente ou opposition";
    reverse: "Adopted, unless all others keep the entry", "Adoption, sauf si tous les autres maintiennent l’inscription";
    now: "Now, by the states’ common clock", "Maintenant, selon l’horloge commune des États";
    moment: "{}: {}", "{} : {}";
} }

/// A time in the course of a ballot.
struct Moment {
    at: Timestamp,
    text: String,
    is_now: bool,
}

#[derive(Template)]
#[template(path = "ballots/show.html")]
struct One {
    words: &'static Words,
    next_title: &'static str,
    next: Vec<String>,
    about: Vec<Fact>,
    case: Option<Case>,
    statement: String,
    is_without_text: bool,
    changes: Option<Change>,
    exactly: Vec<Fact>,
    states: Table,
    moments: Vec<Moment>,
    answer_form: Option<AnswerForm>,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (ballot, tabled) = read(visit).await?;
    let (case, statement) = match tabled.text() {
        TabledText::Subject(part) => (Some(Case::new(language, part)), String::new()),
        TabledText::Statement(statement) => (None, statement.statement.clone()),
        TabledText::Missing => (None, String::new()),
    };
    let changes = match (tabled.motion(), tabled.text()) {
        (Motion::Amend { entry, .. }, TabledText::Subject(part)) if ballot.is_open() => {
            let now = text_of(visit, entry).await?;
            now.map(|now| Case::change(language, words.changes, &now, part))
        }
        _ => None,
    };
    // New keys and members are shown with all details, because they decide whom the states will trust.
    let has_keys = matches!(tabled.motion(), Motion::Admit { .. } | Motion::ReplaceKeys { .. });
    let exactly = ballot.motion_json.as_ref().filter(|_| has_keys).map(facts_of).unwrap_or_default();
    let exactly = exactly.into_iter().map(|fact| fact.with_translated_label(language)).collect();
    let states = ballot.electorate.iter().map(|member| {
        vec![Cell::from(language.member(member.as_str())), position::of_member(language, &ballot, *member)]
    });
    let page = One {
        words,
        next_title: if ballot.is_open() { words.next } else { words.result },
        next: next::sentences(language, &ballot),
        about: about(language, &ballot),
        is_without_text: *tabled.text() == TabledText::Missing,
        case,
        statement,
        changes,
        exactly,
        states: Table::new(language, words.states, &[words.state, words.position], states.collect()),
        moments: moments(language, &ballot),
        answer_form: answer::offer(visit, &ballot),
    };
    // The name in the checked text is used before the one that the node gives beside it.
    let subject = match tabled.text() {
        TabledText::Subject(part) => part.subject.primary_name(),
        TabledText::Statement(_) | TabledText::Missing => &ballot.subject,
    };
    PageContent::new(motion::in_words(language, tabled.motion(), subject), HighestMarking::default(), &page)?
        .with_undecided(visit, ballot.id)
        .await
}

/// The current text of an entry.
async fn text_of(visit: &Visit, entry: &EntryId) -> Result<Option<PublicPart>, Problem> {
    Ok(Entry::get(visit.node(), entry).await?.text().ok())
}

fn about(language: Language, ballot: &Ballot) -> Vec<Fact> {
    let words = Words::of(language);
    let voters = ballot.electorate.len().to_string();
    let rule = match &ballot.silence {
        Some(silence) => fill(words.by_silence, &[&silence.presence_needed.to_string(), &voters]),
        None if ballot.needed > 0 => fill(words.by_votes, &[&ballot.needed.to_string(), &voters]),
        None => words.by_time.to_owned(),
    };
    let entry = ballot.entry.as_ref().map(|entry| Cell::link(entry.to_string(), format!("/list/{entry}")));
    let facts = [
        Some(Fact::new(words.proposed_by, language.member(ballot.proposer.as_str()))),
        Some(Fact::new(words.rule, rule)),
        entry.and_then(|entry| Fact::several(words.entry, [entry])),
    ];
    facts.into_iter().flatten().collect()
}

/// Past and future times of the ballot, in order, with the current time.
fn moments(language: Language, ballot: &Ballot) -> Vec<Moment> {
    let words = Words::of(language);
    let mut found = vec![(ballot.table_time, words.tabled.to_owned())];
    if ballot.is_open() {
        found.push((ballot.list_time, words.now.to_owned()));
        found.push((ballot.reverse_silence_until, words.reverse.to_owned()));
        if let Some(silence) = &ballot.silence {
            found.push((silence.notice_until, words.notice_until.to_owned()));
            let holds = silence.active_holds();
            found.extend(
                holds.map(|hold| (hold.until, fill(words.hold_until, &[language.member(hold.member.as_str())]))),
            );
            found.push((silence.complete_time, words.complete.to_owned()));
        }
    }
    let moment = |(at, text): (Option<Timestamp>, String)| {
        let is_now = text == words.now;
        let is_past = is_now || text == words.tabled;
        let time = if is_past { language.time(at) } else { language.end(at) };
        Some(Moment { at: at?, text: fill(words.moment, &[&time, &text]), is_now })
    };
    let mut moments: Vec<Moment> = found.into_iter().filter_map(moment).collect();
    moments.sort_by_key(|moment| moment.at);
    moments
}
