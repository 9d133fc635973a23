//! Where each state stands on the proposals and entries of an incident, or on those that a filter selects.

use std::collections::BTreeMap;

use askama::Template;
use comity_client::answer::{Standing, StandingFilter, StandingRow};
use comity_core::list::standing::{Stage, Step};
use comity_core::messages::rpc::Rpc;
use comity_core::{MemberId, RecordId};
use jiff::Timestamp;

use crate::language::texts::{fill, texts};
use crate::language::{Language, time_zone};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact, Search, Tone};
use crate::layout::saved_table;
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

pub(super) const PATH: &str = "/standing";
pub(super) const PAGES: &[Page] = &[Page {
    path: PATH,
    call: Rpc::named("CaseService/GetStanding"),
    in_navigation: Some(|language| Words::of(language).title),
    show: |context| Box::pin(show(context)),
    send: None,
}];

texts! { struct Words {
    title: "Where the states stand", "Avancement par État";
    of_incident: "Where the states stand: {}", "Avancement par État : {}";
    as_of: "As of {}, as far as you are cleared", "Situation au {}, dans la limite de votre habilitation";
    current: "Consultations, open ballots, and the entries of the last 30 days",
        "Consultations, scrutins ouverts et inscriptions des 30 derniers jours";
    selected: "Proposals and entries", "Propositions et inscriptions";
    nothing: "There are no such proposals or entries.", "Il n’y a aucune proposition ni inscription de ce type.";
    search: "Search all proposals and entries", "Rechercher dans toutes les propositions et inscriptions";
    search_hint: "Enter all or part of a name.", "Saisissez tout ou partie d’un nom.";
    all_of_ours: "Show all of your state’s", "Afficher toutes celles de votre État";
    print: "Print this page with your browser (Ctrl+P).", "Imprimez cette page avec votre navigateur (Ctrl+P).";
    save: "Download the whole table (CSV)", "Télécharger le tableau complet (CSV)";
    legend: "Each cell has the state’s furthest step. Only the proposer knows whom it asked, and what they said. \
        An opinion or a day for replies that you are not cleared for is left out.",
        "Chaque case indique l’étape la plus avancée de l’État. Seul l’auteur d’une proposition sait qui il a \
        consulté, et ce qui lui a été répondu. Les avis et les délais de réponse \
        qui dépassent votre habilitation sont omis.";
    next_deadline: "Next deadline", "Prochaine échéance";
    deadline: "Deadline", "Échéance";
    no_deadline: "None that you can see", "Aucune dont vous ayez connaissance";
    unanswered: "No answer that you can see from", "Aucune réponse à votre connaissance de";
    nobody: "No one", "Personne";
    no_measure: "No measure from", "Aucune mesure de";
    subject: "Subject", "Personne ou entité";
    number: "Reference", "Référence";
    stage: "Stage", "Étape";
    marking: "Marking", "Marquage";
    amends: "Amends {}", "Modifie {}";
    no_vote: "no vote yet", "vote attendu";
    draft: "draft", "projet";
    consultation: "consultation", "consultation";
    tabled: "tabled", "déposée";
    not_adopted: "not adopted", "non adoptée";
    listed: "listed", "inscrite";
    delisted: "delisted", "radiée";
    not_known: "not known", "inconnu";
    not_asked: "not asked", "non consulté";
    asked: "asked", "consulté";
    question: "question", "question";
    concern: "concerns", "réserves";
    earlier_support: "supported an earlier version", "soutien à une version antérieure";
    support: "supports", "soutien";
    co_sponsor: "co-sponsors", "coparrainage";
    proposer: "proposer", "auteur";
    hold: "hold", "mise en attente";
    yes: "voted yes", "vote pour";
    no: "voted no", "vote contre";
    abstain: "abstained", "abstention";
    measure: "measure", "mesure";
} }

const INCIDENT: &str = "incident";
const PROPOSER: &str = "proposer";
/// How many states fit on a sheet beside the subjects. Further ones get further tables.
const STATES_IN_TABLE: usize = 6;

#[derive(Template)]
#[template(path = "standing.html")]
struct StandingPage {
    words: &'static Words,
    facts: Vec<Fact>,
    caption: &'static str,
    tables: Vec<StatesTable>,
    search: Option<Search>,
    links: Vec<Cell>,
}

/// All rows, with the columns of some states.
struct StatesTable {
    columns: Vec<String>,
    rows: Vec<Vec<Cell>>,
}

/// The link to the table of an incident.
pub(super) fn link(language: Language, incident: RecordId) -> Cell {
    Cell::button(Words::of(language).title, address(PATH, [(INCIDENT, incident.to_string().as_str())]))
}

fn filter(context: &RequestContext) -> Result<StandingFilter, Problem> {
    let given = |name| Some(context.query_value(name)).filter(|value| !value.is_empty());
    Ok(StandingFilter {
        incident: given(INCIDENT).map(str::parse).transpose().map_err(|_| Problem::Missing)?,
        name: context.searched().to_owned(),
        proposer: given(PROPOSER).map(str::parse).transpose().map_err(|_| Problem::Missing)?,
        ids: Vec::new(),
    })
}

async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let filter = filter(context)?;
    let standing = Standing::get(context.node(), &filter).await?;
    // Votes, and names that are not adopted, have no marking of their own.
    let marking =
        HighestMarking::of([standing.banner.as_str()]).and(&HighestMarking::not_public(!standing.rows.is_empty()));
    let rows = || saved_rows(language, &standing, &marking.banner(language).line);
    if let Some(file) = saved_table::saved(context, "standing", rows) {
        return Ok(file);
    }
    let is_filtered = filter.incident.is_some() || filter.proposer.is_some() || !filter.name.is_empty();
    let ours = Cell::link(words.all_of_ours, address(PATH, [(PROPOSER, context.person.member.as_str())]));
    let save = (!standing.rows.is_empty()).then(|| Cell::link(words.save, saved_table::address_of_file(context)));
    let tables = standing.states.chunks(STATES_IN_TABLE).filter(|_| !standing.rows.is_empty());
    let page = StandingPage {
        words,
        facts: facts(language, &standing),
        caption: if is_filtered { words.selected } else { words.current },
        tables: tables.map(|states| table(language, &standing, states)).collect(),
        search: filter.incident.is_none().then(|| context.search(words.search, words.search_hint)),
        links: save.into_iter().chain((!is_filtered).then_some(ours)).collect(),
    };
    let title = match standing.incident_title.as_str() {
        "" => words.title.to_owned(),
        incident => fill(words.of_incident, &[incident]),
    };
    let caption = fill(words.as_of, &[&language.time(Some(Timestamp::now()))]);
    Ok(PageContent::new(title, marking, &page)?.caption(caption))
}

fn facts(language: Language, standing: &Standing) -> Vec<Fact> {
    let words = Words::of(language);
    let now = Timestamp::now();
    let due = standing.next_due(now, &time_zone::local()).and_then(|row| row.deadline(&time_zone::local()));
    let due = due
        .map_or_else(|| words.no_deadline.into(), |due| Cell::deadline(language, language.end(Some(due)), due <= now));
    let states = |counts: BTreeMap<MemberId, usize>| {
        let states = counts.iter().map(|(state, count)| format!("{} ({count})", language.member(state.as_str())));
        Some(states.collect::<Vec<_>>().join(", ")).filter(|text| !text.is_empty())
    };
    let awaited = states(standing.awaited()).unwrap_or_else(|| words.nobody.to_owned());
    let facts = [Fact::new(words.next_deadline, due), Fact::new(words.unanswered, awaited)];
    facts.into_iter().chain(Fact::several(words.no_measure, states(standing.without_measure()))).collect()
}

fn table(language: Language, standing: &Standing, states: &[MemberId]) -> StatesTable {
    let words = Words::of(language);
    let names = states.iter().map(|state| language.member(state.as_str()));
    let row = |row: &StandingRow| {
        let steps = states.iter().map(|state| step(words, row, *state));
        [subject(words, row), stage(words, row.stage)].into_iter().chain(steps).collect()
    };
    StatesTable {
        columns: [words.subject, words.stage].into_iter().chain(names).map(str::to_owned).collect(),
        rows: standing.rows.iter().map(row).collect(),
    }
}

/// Each row has the marking, so that it stays with a row that is copied.
fn saved_rows(language: Language, standing: &Standing, marking: &str) -> Vec<Vec<String>> {
    let words = Words::of(language);
    let name = |state: &MemberId| language.member(state.as_str()).to_owned();
    let [before, after] =
        [[words.subject, words.number, words.stage], [words.unanswered, words.deadline, words.marking]];
    let states = standing.states.iter().map(name);
    let headings = before.map(str::to_owned).into_iter().chain(states).chain(after.map(str::to_owned)).collect();
    let rows = standing.rows.iter().map(|row| {
        let before = [row.subject.clone(), row.id(), stage(words, row.stage).text];
        let steps = standing.states.iter().map(|state| step(words, row, *state).text);
        let awaited = row.awaited.iter().map(name).collect::<Vec<_>>().join(", ");
        let due = row.deadline(&time_zone::local()).map(|due| language.end(Some(due))).unwrap_or_default();
        before.into_iter().chain(steps).chain([awaited, due, marking.to_owned()]).collect()
    });
    std::iter::once(headings).chain(rows).collect()
}

fn subject(words: &Words, row: &StandingRow) -> Cell {
    let id = row.id();
    let name = if row.subject.is_empty() { &id } else { &row.subject };
    let note = match &row.entry {
        Some(entry) if row.is_amendment => fill(words.amends, &[&entry.to_string()]),
        entry => entry.as_ref().map(ToString::to_string).unwrap_or_default(),
    };
    Cell::link(name, format!("/cases/{id}")).note(note)
}

fn stage(words: &Words, stage: Stage) -> Cell {
    match stage {
        Stage::Draft => Cell::tag(words.draft, Tone::Neutral),
        Stage::Consultation => Cell::tag(words.consultation, Tone::Active),
        Stage::Tabled => Cell::tag(words.tabled, Tone::Active),
        Stage::NotAdopted => Cell::tag(words.not_adopted, Tone::Alarm),
        Stage::Listed => Cell::tag(words.listed, Tone::Calm),
        Stage::Delisted => Cell::tag(words.delisted, Tone::Removed),
        Stage::Unknown => Cell::from(words.not_known),
    }
}

fn step(words: &Words, row: &StandingRow, state: MemberId) -> Cell {
    let cell = match row.step(state) {
        Step::NotKnown => Cell::from(words.not_known),
        Step::NotAsked => Cell::from(words.not_asked),
        Step::Proposer => Cell::from(words.proposer),
        Step::Asked => Cell::tag(words.asked, if row.awaited.contains(&state) { Tone::Waiting } else { Tone::Neutral }),
        Step::Question => Cell::tag(words.question, Tone::Waiting),
        Step::Concern => Cell::tag(words.concern, Tone::Alarm),
        Step::EarlierSupport => Cell::tag(words.earlier_support, Tone::Waiting),
        Step::Support => Cell::tag(words.support, Tone::Active),
        Step::CoSponsor => Cell::tag(words.co_sponsor, Tone::Active),
        Step::Hold => Cell::tag(words.hold, Tone::Waiting),
        Step::Yes => Cell::tag(words.yes, Tone::Active),
        Step::No => Cell::tag(words.no, Tone::Alarm),
        Step::Abstain => Cell::tag(words.abstain, Tone::Neutral),
        Step::Measure => Cell::tag(words.measure, Tone::Calm),
    };
    cell.note(if row.stage == Stage::Tabled && row.awaited.contains(&state) { words.no_vote } else { "" })
}
