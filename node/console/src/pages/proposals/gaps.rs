//! Gaps: subjects on official lists that the agreed list lacks. A proposal for each can begin with the data of these lists.

use std::time::Duration;

use askama::Template;
use comity_client::answer::{self, Drafted, Gap, GapDrafts, GapFilter, NewDraft};
use comity_core::Role;
use comity_core::gaps::{GapKind, MissingDetail};
use comity_core::marking::{Marking, Tier};
use tokio::time::timeout;

use super::official;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::pages::subject::Task;
use crate::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Item, NextPage, Search, Table, Tone};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Gaps in the agreed list", "Lacunes de la liste commune";
    intro: "A gap is something that official lists imported by your ministry contain, and the agreed list lacks.", "Une lacune est un élément qui figure dans les listes officielles importées par votre ministère et qui manque à la liste commune.";
    search: "Find somebody", "Trouver quelqu’un";
    search_hint: "One of the names or a part of it, in any script and spelling.", "L’un des noms ou une partie, dans n’importe quelle écriture et orthographe.";
    gaps: "Gaps", "Lacunes";
    who: "Who", "Qui";
    what: "What is missing", "Ce qui manque";
    status: "Status", "Statut";
    open: "open", "à traiter";
    drafted: "there is a proposal", "une proposition existe";
    missing_entry: "an entry", "une inscription";
    by: "sanctioned by {}", "sanctionné par : {}";
    by_lists: "is on official lists", "figure sur des listes officielles";
    missing_detail: "something in its entry", "un élément de son inscription";
    name: "name: {}", "nom : {}";
    birth_date: "birth date: {}", "date de naissance : {}";
    nationality: "nationality: {}", "nationalité : {}";
    identifier: "identifier: {}", "identifiant : {}";
    address: "address: {}", "adresse : {}";
    missing_reasons: "reasons: {}", "motifs : {}";
    one: "{}: gap in the agreed list", "{} : lacune de la liste commune";
    lists: "What official lists say", "Ce que disent les listes officielles";
    since: "since {}", "depuis : {}";
    reasons: "Reasons", "Motifs";
    see_draft: "See the proposal", "Voir la proposition";
    tier: "How much harm would the draft do in the wrong hands?", "Quel tort le projet causerait-il en de mauvaises mains ?";
    sentence: "this writes a draft in your ministry with all that the lists say. No other state sees it. You complete it on the next page.", "ceci rédige un projet dans votre ministère avec tout ce que disent les listes. Aucun autre État ne le voit. Vous le complétez à la page suivante.";
    begin: "Start a proposal", "Commencer une proposition";
    begun: "Draft created: {}. Check what the lists say, and describe the involvement in chemical weapons.", "Projet créé : {}. Vérifiez ce que disent les listes, et décrivez l’implication dans les armes chimiques.";
    choose: "Choose one of these.", "Choisissez l’une de ces réponses.";
    task: "Review gaps in the agreed list: {}", "Examiner les lacunes de la liste commune : {}";
    later: "Review gaps in the agreed list: the lists are being compared", "Examiner les lacunes de la liste commune : comparaison en cours";
    more_than: "more than {}", "plus de {}";
    and_others: "{} and others", "{} et d’autres";
} }

/// The kinds of gaps for which a proposal helps.
const KINDS: [GapKind; 2] = [GapKind::MissingEntry, GapKind::MissingDetail];
/// How many gaps the start page counts.
const COUNTED_MAX: u16 = 1_000;
const PAGE_SIZE: u16 = 50;
const NAMED_MAX: usize = 3;
/// How long the start page waits for the gaps.
const WAIT_MAX: Duration = Duration::from_secs(1);

#[derive(Template)]
#[template(path = "proposals/gaps.html")]
struct Gaps {
    words: &'static Words,
    search: Search,
    gaps: Table,
    pages: NextPage,
}

#[derive(Template)]
#[template(path = "proposals/gap.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    /// An existing proposal for this gap.
    drafted: Option<Cell>,
    lists: Vec<(String, Vec<Fact>)>,
    ask: CompleteForm,
}

/// Gaps, and the token of the next page.
async fn read(visit: &Visit, filter: &GapFilter, size: u16, token: &str) -> Result<(Vec<Gap>, String), Problem> {
    let found = answer::Gaps::page(visit.node(), filter, size, token).await?.ok_or(Problem::NotMade)?;
    Ok((found.gaps, found.next_page_token))
}

/// One task for all gaps without a proposal.
pub(super) async fn waiting(visit: &Visit) -> Result<Option<Task>, Problem> {
    // Recipients have no list.
    if !visit.node().row().voting {
        return Ok(None);
    }
    let words = Words::of(visit.language);
    let filter = GapFilter { kinds: vec![GapKind::MissingEntry], ..Default::default() };
    // After a list has changed, the first comparison takes long. The node finishes it, and the next page shows the result.
    let Ok(read) = timeout(WAIT_MAX, read(visit, &filter, COUNTED_MAX, "")).await else {
        return Ok(Some(Task {
            text: words.later.to_owned(),
            to: "/proposals/gaps".to_owned(),
            note: String::new(),
            due: None,
            banner: String::new(),
        }));
    };
    let (mut gaps, token) = read?;
    gaps.retain(|gap| gap.drafted.is_none());
    if gaps.is_empty() {
        return Ok(None);
    }
    let count = gaps.len().to_string();
    let names: Vec<&str> = gaps.iter().take(NAMED_MAX).map(|gap| gap.subject.as_str()).collect();
    let names = names.join("; ");
    Ok(Some(Task {
        text: fill(words.task, &[&if token.is_empty() { count } else { fill(words.more_than, &[&count]) }]),
        to: "/proposals/gaps".to_owned(),
        note: if gaps.len() > NAMED_MAX { fill(words.and_others, &[&names]) } else { names },
        due: None,
        banner: String::new(),
    }))
}

fn missing(language: Language, gap: &Gap) -> Cell {
    let words = Words::of(language);
    if gap.kind != Some(GapKind::MissingEntry) {
        return Cell::from(words.missing_detail).note(detail(language, gap));
    }
    let members = gap.members.iter().map(|member| language.member(member.as_str())).collect::<Vec<_>>().join(", ");
    let by = if members.is_empty() { words.by_lists.to_owned() } else { fill(words.by, &[&members]) };
    Cell::from(words.missing_entry).note(by)
}

fn detail(language: Language, gap: &Gap) -> String {
    let words = Words::of(language);
    let (label, text) = match &gap.what.code {
        Some(MissingDetail::Name { text }) => (words.name, text.as_str()),
        Some(MissingDetail::BirthDate { text }) => (words.birth_date, text.as_str()),
        Some(MissingDetail::Nationality { text }) => (words.nationality, language.member(text)),
        Some(MissingDetail::Identifier { text }) => (words.identifier, text.as_str()),
        Some(MissingDetail::Address { text }) => (words.address, text.as_str()),
        Some(MissingDetail::Reasons { text }) => (words.missing_reasons, text.as_str()),
        None => return language.in_english(&gap.what.english),
    };
    fill(label, &[text])
}

/// The page of what was drafted for a gap.
fn address_of(drafted: &Drafted) -> String {
    match drafted {
        Drafted::Proposal(id) => format!("/proposals/{id}"),
        Drafted::Approval(id) => format!("/approvals/{id}"),
    }
}

pub(super) async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let filter = GapFilter { kinds: KINDS.into(), name: visit.asked(Search::NAME).to_owned(), ..Default::default() };
    let (gaps, token) = read(visit, &filter, PAGE_SIZE, visit.asked(NextPage::TOKEN)).await?;
    let rows = gaps.iter().map(|gap| {
        let status = if gap.drafted.is_none() {
            Cell::tag(words.open, Tone::Waiting)
        } else {
            Cell::tag(words.drafted, Tone::Calm)
        };
        let who = match visit.person.role {
            Role::Operator => Cell::link(&gap.subject, format!("/proposals/gaps/{}", gap.id)),
            _ => Cell::from(&gap.subject),
        };
        vec![who, missing(language, gap), status]
    });
    let page = Gaps {
        words,
        search: visit.search(words.search, words.search_hint),
        gaps: Table::new(language, words.gaps, &[words.who, words.what, words.status], rows.collect()),
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

/// The gap in the address.
async fn gap_of(visit: &Visit) -> Result<Gap, Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let filter = GapFilter { ids: vec![visit.parsed_id("gap")?], ..Default::default() };
    let (gaps, _) = read(visit, &filter, PAGE_SIZE, "").await?;
    gaps.into_iter().find(|gap| gap.kind.is_some_and(|kind| KINDS.contains(&kind))).ok_or(Problem::Missing)
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let gap = gap_of(visit).await?;
    let lists = official::read(visit, gap.records.clone()).await?.into_iter().map(|designation| {
        let since = designation.listed_on.map(|day| fill(words.since, &[&language.date(day)])).unwrap_or_default();
        let programmes = designation.subject.programmes.iter().map(|it| format!("{} {}", it.authority, it.code));
        let name = Cell::from(designation.subject.primary_name()).note(since);
        let facts = [
            Fact::several(words.who, [name]),
            Fact::several(crate::case::Words::of(language).programme, programmes),
            Fact::several(words.reasons, &designation.reasons),
        ];
        let list = language.term("official_list", designation.record.list.as_str());
        (format!("{list} ({})", designation.record.id), facts.into_iter().flatten().collect())
    });
    let tiers = Tier::ALL.map(|tier| {
        let choice = Choice::new(tier.as_str(), language.term("tier", tier.as_str()));
        if tier == Tier::Restricted { choice.chosen() } else { choice }
    });
    let entry = gap.entry.as_ref().map(|entry| Cell::link(entry.to_string(), format!("/list/{entry}")));
    let about = [
        Fact::several(words.what, [missing(language, &gap)]),
        Fact::several(super::words::Words::of(language).entry, entry),
    ];
    let page = One {
        words,
        about: about.into_iter().flatten().collect(),
        drafted: gap.drafted.as_ref().map(|drafted| Cell::link(words.see_draft, address_of(drafted))),
        lists: lists.collect(),
        ask: CompleteForm::new(
            visit.form(),
            vec![visit.choices("marking.tier", words.tier, tiers.into()).into()],
            Confirm::new(language, words.sentence, words.begin),
        ),
    };
    PageContent::new(fill(words.one, &[&gap.subject]), HighestMarking::default(), &page)
}

pub(super) async fn draft(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let tier: Tier = visit.typed("marking.tier").parse().map_err(|_| Problem::field("marking.tier", words.choose))?;
    let filter = GapFilter { ids: vec![visit.parsed_id("gap")?], ..Default::default() };
    let created = GapDrafts::create(visit.node(), &filter, &Marking::originator_only(tier)).await?;
    for draft in created.drafts {
        match draft.what {
            NewDraft::Proposal(id) => {
                return Ok(Done::new(format!("/proposals/{id}/edit"), fill(words.begun, &[&draft.subject])));
            }
            NewDraft::Measure(_) => {}
        }
    }
    // Somebody else has created the draft already.
    let drafted = gap_of(visit).await?.drafted.ok_or(Problem::Missing)?;
    Ok(Done::new(address_of(&drafted), words.drafted))
}
