//! One ballot: its next step, its motion, and each member's answer.

use askama::Template;
use comity_client::answer::{Background, Ballot, BallotState, Consequences, Entry};
use comity_client::{Coded, TabledText};
use comity_core::approvals::background::case_of_motion;
use comity_core::list::consolidated_text::Amendment;
use comity_core::list::{Consequence, Motion};
use comity_core::records::proposal::PublicPart;

use super::answer::{self, AnswerForm};
use super::read::{read, title};
use super::{names, next, position};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Change, Event, Fact, Item, Listing, Table, Tone, facts_of};
use crate::list::consequences;
use crate::list::side_by_side::SideBySide;
use crate::list::text_change::TextChange;
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::cautions;
use crate::pages::background;
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    next: "What happens next", "Suite de la procédure";
    result: "Result", "Résultat";
    answer: "Read the text, then answer at the bottom of this page", "Lisez le texte, puis répondez au bas de cette page";
    about: "About this ballot", "À propos de ce scrutin";
    proposed_by: "Tabled by", "Déposé par";
    rule: "Decision rule", "Règle de décision";
    by_votes: "Vote: {} of the {} states must vote in favour", "Vote : {} États sur {} doivent voter pour";
    by_silence: "Silence procedure: adopted unless a state places a hold or objects, provided that {} of the {} states have acknowledged it", "Procédure d’approbation tacite : adoption sauf mise en attente ou objection, à condition que {} États sur {} aient accusé réception";
    by_time: "Reverse silence procedure: adopted unless the other states vote against it or cannot be reached",
        "Procédure d’approbation tacite inversée : adoption sauf si les autres États votent contre ou sont \
        injoignables";
    entry: "Entry on the agreed list", "Inscription sur la liste commune";
    statement: "Reasons given by the state that tabled it", "Motifs de l’État auteur de la proposition";
    no_text: "The text has not reached your ministry yet. Try again in a few minutes.", "Le texte n’est pas encore parvenu à votre ministère. Réessayez dans quelques minutes.";
    exactly: "Full details of the motion", "Détail complet de la proposition";
    changes: "What changes in the entry", "Ce qui change dans l’inscription";
    states: "Each state’s position", "Position de chaque État";
    state: "State", "État";
    position: "Position", "Position";
    times: "Timeline", "Chronologie";
    tabled: "Tabled", "Dépôt";
    tabled_note: "This is the time that most states’ nodes had confirmed. It can be a few minutes behind the clock.",
        "Il s’agit de l’heure confirmée par la majorité des nœuds. Elle peut retarder de quelques minutes.";
    notice_until: "Deadline for acknowledging it", "Date limite pour en accuser réception";
    hold_until: "The hold {} expires", "Expiration de la mise en attente {}";
    complete: "End of the silence period", "Fin du délai d’opposition";
    reverse: "End of the period for opposing the motion", "Fin du délai pour s’opposer à la proposition";
    now: "Now", "Maintenant";
    now_note: "The latest time that most states’ servers have confirmed. Deadlines go by it.",
        "Dernière heure confirmée par les serveurs de la majorité des États. Elle fait foi pour les délais.";
    erased: "The tabled text has been erased in every state.", "Le texte déposé a été effacé dans tous les États.";
    statement_erased: "This ballot has left the entry as it was. Only the reasons given for the motion were erased.",
        "Ce scrutin a laissé l’inscription inchangée. Seuls les motifs donnés à l’appui de la motion ont été effacés.";
    caption: "Ballot", "Scrutin";
    case: "Case", "Dossier";
    open_case: "Open the case", "Ouvrir le dossier";
    name_not_public: "This name is not public yet. It will be published only if the ballot is adopted. Do not disclose it: advance warning would let the person or entity move assets.", "Ce nom n’est pas encore public. Il ne sera publié qu’en cas d’adoption. Ne le divulguez pas : avertie, la personne ou l’entité visée pourrait déplacer ses avoirs.";
    text_not_public: "This new text is not public yet. It will be published only if the ballot is adopted.", "Ce nouveau texte n’est pas encore public. Il ne sera publié qu’en cas d’adoption.";
    erased_or_missing: "The text is not available. Either the entry was annulled and its text erased, or the text has not reached your ministry yet.", "Le texte n’est pas disponible : il a été effacé après l’annulation de l’inscription, ou n’est pas encore parvenu à votre ministère.";
} }

#[derive(Template)]
#[template(path = "ballots/show.html")]
struct BallotPage {
    words: &'static Words,
    next_title: &'static str,
    next: Vec<String>,
    /// The class of the box with the status.
    tone: &'static str,
    /// Empty if the text is public, or never will be.
    not_public: &'static str,
    about: Vec<Fact>,
    case: Option<Case>,
    statement: String,
    /// Empty if there is a text.
    without_text: &'static str,
    background: Option<Table>,
    changes: Option<Change>,
    merger: Option<SideBySide>,
    exactly: Vec<Fact>,
    states: Listing,
    events: Vec<Event>,
    answer_form: Option<AnswerForm>,
    brief: Cell,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (mut ballot, tabled) = read(context).await?;
    let marking = names::from_proposals(context, std::slice::from_mut(&mut ballot)).await?;
    let (mut case, statement) = match tabled.text() {
        TabledText::Subject(part) => (Some(Case::new(language, part)), String::new()),
        TabledText::Statement(statement) => (None, statement.statement.clone()),
        TabledText::Missing => (None, String::new()),
    };
    name_links(context, Vec::from_iter(&mut case)).await?;
    translations::mark_outdated(context, Vec::from_iter(&mut case), tabled.motion().entry()).await?;
    let changes = match (tabled.motion(), tabled.text()) {
        (Motion::Amend { entry, .. }, TabledText::Subject(part)) if ballot.is_open() => {
            let now = Entry::get(context.node(), entry).await?.text().ok();
            now.map(|now| TextChange::of(language, &Amendment::new(now, PublicPart::clone(part))).table(words.changes))
        }
        _ => None,
    };
    let merger = Box::pin(SideBySide::of_merger(context, ballot.is_open().then(|| tabled.motion()))).await?;
    // New keys and members are shown with all details, because they decide whom the states will trust.
    let has_keys = matches!(tabled.motion(), Motion::Admit { .. } | Motion::ReplaceKeys { .. });
    let exactly = ballot.motion_json.as_ref().filter(|_| has_keys).map(facts_of).unwrap_or_default();
    let exactly = exactly.into_iter().map(|fact| fact.with_translated_label(language)).collect();
    let states = ballot.electorate.iter().map(|member| {
        vec![Cell::from(language.member(member.as_str())), position::of_member(language, &ballot, *member)]
    });
    let decided = if ballot.is_open() { case_of_motion(tabled.motion()) } else { Vec::new() };
    let background = Box::pin(Background::of_case(context.node(), decided)).await?;
    let marking = marking.and(&background::marking(&background));
    let page = BallotPage {
        background: background.map(|it| background::table(language, &it)),
        words,
        next_title: if ballot.is_open() { words.next } else { words.result },
        next: what_is_next(language, &ballot),
        tone: match ballot.state {
            BallotState::Adopted => "success",
            BallotState::Rejected => "warning",
            BallotState::Open | BallotState::Withdrawn | BallotState::Unknown => "info",
        },
        not_public: match tabled.motion() {
            Motion::List { .. } if ballot.is_open() => words.name_not_public,
            Motion::Amend { .. } if ballot.is_open() => words.text_not_public,
            _ => "",
        },
        about: about(language, &ballot),
        without_text: match tabled.text() {
            TabledText::Subject(_) | TabledText::Statement(_) => "",
            TabledText::Missing if ballot.is_open() => words.no_text,
            TabledText::Missing if ballot.state == BallotState::Adopted => words.erased_or_missing,
            TabledText::Missing if matches!(tabled.motion(), Motion::Delist { .. }) => words.statement_erased,
            TabledText::Missing => words.erased,
        },
        case,
        statement,
        changes,
        merger,
        exactly,
        states: context.listing(Table::new(language, words.states, &[words.state, words.position], states.collect())),
        events: events(language, &ballot),
        answer_form: answer::offer(context, &ballot),
        brief: Cell::button(super::words::Words::of(language).brief, format!("/ballots/{}/brief", ballot.id)),
    };
    PageContent::new(title(language, &ballot, &tabled), marking, &page)?
        .caption(words.caption)
        .cautions(cautions(language, &ballot.cautions))
        .status(position::status(language, &ballot))
        .with_undecided(context, ballot.id)
        .await
}

/// Its status, and what the rules do if nobody answers.
pub(super) fn what_is_next(language: Language, ballot: &Ballot) -> Vec<String> {
    // The status has the votes that are still needed.
    let is_new = |step: &&Coded<Consequence>| !matches!(step.code, Some(Consequence::Open { .. }));
    let computed = Consequences(ballot.if_unanswered.0.iter().filter(is_new).cloned().collect());
    let paragraphs = [next::sentences(language, ballot).join(" "), consequences::in_words(language, &computed)];
    paragraphs.into_iter().filter(|paragraph| !paragraph.is_empty()).collect()
}

/// How the ballot is decided.
pub(super) fn rule(language: Language, ballot: &Ballot) -> String {
    let words = Words::of(language);
    let voters = ballot.electorate.len().to_string();
    match &ballot.silence {
        Some(silence) => fill(words.by_silence, &[&silence.presence_needed.to_string(), &voters]),
        None if ballot.needed > 0 => fill(words.by_votes, &[&ballot.needed.to_string(), &voters]),
        None => words.by_time.to_owned(),
    }
}

fn about(language: Language, ballot: &Ballot) -> Vec<Fact> {
    let words = Words::of(language);
    let entry = ballot.entry.as_ref().map(|entry| Cell::link(entry.to_string(), format!("/list/{entry}")));
    let has_case = ballot.proposal.is_some() || ballot.entry.is_some();
    let facts = [
        Some(Fact::new(words.proposed_by, language.member(ballot.proposer.as_str()))),
        Some(Fact::new(words.rule, rule(language, ballot))),
        entry.and_then(|entry| Fact::several(words.entry, [entry])),
        has_case.then(|| Fact::new(words.case, Cell::link(words.open_case, format!("/cases/{}", ballot.id)))),
    ];
    facts.into_iter().flatten().collect()
}

/// Past and future times of the ballot, in order, with the current time.
fn events(language: Language, ballot: &Ballot) -> Vec<Event> {
    let words = Words::of(language);
    let tabled = Cell::from(words.tabled).note(words.tabled_note);
    let mut found = vec![(ballot.table_time, Event::new(language.time(ballot.table_time), tabled))];
    if ballot.is_open() {
        let now = Cell::from(words.now).note(words.now_note);
        found.push((ballot.list_time, Event::new(language.time(ballot.list_time), now).tone(Tone::Active)));
        let mut deadlines = vec![(ballot.reverse_silence_until, words.reverse.to_owned())];
        if let Some(silence) = &ballot.silence {
            deadlines.push((silence.notice_until, words.notice_until.to_owned()));
            deadlines.extend(
                silence
                    .active_holds()
                    .map(|hold| (hold.until, fill(words.hold_until, &[&language.of_state(hold.member.as_str())]))),
            );
            deadlines.push((silence.complete_time, words.complete.to_owned()));
        }
        found.extend(deadlines.into_iter().map(|(at, text)| (at, Event::new(language.end(at), text))));
    }
    found.sort_by_key(|(at, _)| *at);
    found.into_iter().filter_map(|(at, event)| at.and(Some(event))).collect()
}
