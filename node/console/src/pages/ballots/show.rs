//! One ballot: its next step, its motion, and each member's answer.

use askama::Template;
use comity_client::TabledText;
use comity_client::answer::{Ballot, Entry};
use comity_core::list::Motion;
use comity_core::proposal::PublicPart;
use jiff::Timestamp;

use super::read::read;
use super::say::{self, AnswerForm};
use super::{next, standing};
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
    by_votes: "By votes: {} of {} states must say yes", "Par vote : {} États sur {} doivent dire oui";
    by_silence: "By silence: it is adopted unless a state holds it or objects, and {} of {} states must have taken notice", "Par consentement tacite : la décision est adoptée sauf si un État la suspend ou s’y oppose, et {} États sur {} doivent en avoir pris acte";
    by_time: "By time: it is adopted unless all other states vote to keep the entry", "Par le temps : la décision est adoptée sauf si tous les autres États votent pour maintenir l’inscription";
    outcome: "Why not", "Motif du rejet (en anglais)";
    entry: "Entry on the agreed list", "Inscription sur la liste commune";
    statement: "Why, in the words of the state that proposes it", "Pourquoi, selon l’État qui le propose";
    no_text: "The text is not there: it was erased, or has not come yet.", "Le texte n’est pas disponible : il a été effacé ou n’est pas encore arrivé.";
    exactly: "Exactly this is decided", "Voici exactement ce qui est décidé";
    changes: "What changes in the entry", "Ce qui change dans l’inscription";
    states: "What each state has said", "Ce que chaque État a dit";
    state: "State", "État";
    said: "Said", "Réponse";
    times: "Its course", "Son déroulement";
    tabled: "Laid before all states", "Soumis à tous les États";
    notice_until: "Last moment to take notice", "Dernier moment pour en prendre acte";
    hold_until: "Last moment of the hold of {}", "Dernier moment de la suspension par {}";
    complete: "Adopted, if nobody holds or objects", "Adoption, si personne ne suspend ni ne s’oppose";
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
    say: Option<AnswerForm>,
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
        (Motion::Amend { entry, .. }, TabledText::Subject(part)) if ballot.state == "open" => {
            let now = text_of(visit, &entry.to_string()).await?;
            now.map(|now| Case::change(language, words.changes, &now, part))
        }
        _ => None,
    };
    // New keys and members are shown with all details, because they say whom the states will trust.
    let has_keys = matches!(tabled.motion(), Motion::Admit { .. } | Motion::ReplaceKeys { .. });
    let exactly = ballot.motion_json.as_ref().filter(|_| has_keys).map(facts_of).unwrap_or_default();
    let states = ballot
        .electorate
        .iter()
        .map(|member| vec![Cell::from(language.member(member)), standing::said(language, &ballot, member)]);
    let page = One {
        words,
        next_title: if ballot.state == "open" { words.next } else { words.result },
        next: next::sentences(language, &ballot),
        about: about(language, &ballot),
        is_without_text: *tabled.text() == TabledText::Missing,
        case,
        statement,
        changes,
        exactly,
        states: Table::new(language, words.states, &[words.state, words.said], states.collect()),
        moments: moments(language, &ballot),
        say: say::offer(visit, &ballot),
    };
    // The name in the checked text is used before the one that the node gives beside it.
    let subject = match tabled.text() {
        TabledText::Subject(part) => part.subject.primary_name(),
        _ => &ballot.subject,
    };
    PageContent::new(motion::in_words(language, tabled.motion(), subject), HighestMarking::default(), &page)?
        .with_undecided(visit, &ballot.id)
        .await
}

/// The current text of an entry.
async fn text_of(visit: &Visit, entry: &str) -> Result<Option<PublicPart>, Problem> {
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
    // Other outcomes are explained in the box at the top.
    let is_unsaid = ballot.outcome.starts_with("rejected: ")
        && !ballot.outcome.ends_with(" objected")
        && language.known_term("outcome", &ballot.outcome).is_none();
    let entry = (!ballot.entry.is_empty()).then(|| Cell::link(&ballot.entry, format!("/list/{}", ballot.entry)));
    let facts = [
        Some(Fact::new(words.proposed_by, language.member(&ballot.proposer))),
        Some(Fact::new(words.rule, rule)),
        Fact::several(words.outcome, Some(&ballot.outcome).filter(|_| is_unsaid)),
        entry.and_then(|entry| Fact::several(words.entry, [entry])),
    ];
    facts.into_iter().flatten().collect()
}

/// Past and future times of the ballot, in order, with the current time.
fn moments(language: Language, ballot: &Ballot) -> Vec<Moment> {
    let words = Words::of(language);
    let mut found = vec![(ballot.table_time, words.tabled.to_owned())];
    if ballot.state == "open" {
        found.push((ballot.list_time, words.now.to_owned()));
        found.push((ballot.reverse_silence_until, words.reverse.to_owned()));
        if let Some(silence) = &ballot.silence {
            found.push((silence.notice_until, words.notice_until.to_owned()));
            let holds = silence.holds.iter().filter(|hold| hold.ended.is_empty());
            found.extend(holds.map(|hold| (hold.until, fill(words.hold_until, &[language.member(&hold.member)]))));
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
