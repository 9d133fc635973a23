//! Gaps: subjects on official lists that the agreed list lacks. A proposal for each can begin with the data of these lists.

use std::time::Duration;

use askama::Template;
use comity_client::answer::{self, Gap, GapDraft};
use comity_core::gaps::GapKind;
use comity_core::marking::{Marking, Tier};
use comity_core::{Role, canonical};
use comity_proto::v1;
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
    title: "What the agreed list lacks", "Ce qui manque à la liste commune";
    intro: "Official lists that your ministry has read in say this, and the agreed list does not.", "Les listes officielles que votre ministère a importées disent ceci, et la liste commune non.";
    search: "Find somebody", "Trouver quelqu’un";
    search_hint: "One of the names or a part of it, in any script and spelling.", "L’un des noms ou une partie, dans n’importe quelle écriture et orthographe.";
    gaps: "Gaps", "Lacunes";
    who: "Who", "Qui";
    what: "What is missing", "Ce qui manque";
    state: "State", "État";
    open: "open", "à traiter";
    drafted: "a proposal is being written", "une proposition est en cours de rédaction";
    missing_entry: "an entry", "une inscription";
    by: "sanctioned by {}", "sanctionné par : {}";
    by_lists: "is on official lists", "figure sur des listes officielles";
    missing_detail: "something in its entry", "un élément de son inscription";
    one: "{}: what the agreed list lacks", "{} : ce qui manque à la liste commune";
    lists: "What official lists say", "Ce que disent les listes officielles";
    since: "since {}", "depuis : {}";
    reasons: "Reasons", "Motifs";
    see_draft: "Go on with the proposal that was begun", "Poursuivre la proposition commencée";
    tier: "How much harm would the draft do in the wrong hands?", "Quel tort le projet causerait-il en de mauvaises mains ?";
    sentence: "this writes a draft in your ministry with all that the lists say. No other state sees it. You complete it on the next page.", "ceci rédige un projet dans votre ministère avec tout ce que disent les listes. Aucun autre État ne le voit. Vous le complétez à la page suivante.";
    begin: "Begin a proposal", "Commencer une proposition";
    begun: "Begun: {}. Check what the lists say, and write what it has to do with chemical weapons.", "Commencé : {}. Vérifiez ce que disent les listes, et écrivez quel est le lien avec les armes chimiques.";
    choose: "Choose one of these.", "Choisissez l’une de ces réponses.";
    task: "See whom official lists have and the agreed list lacks: {}", "Voir qui figure sur des listes officielles et manque à la liste commune : {}";
    later: "See whom official lists have and the agreed list lacks: they are being compared", "Voir qui figure sur des listes officielles et manque à la liste commune : comparaison en cours";
    more_than: "more than {}", "plus de {}";
    and_others: "{} and others", "{} et d’autres";
} }

/// The kinds of gaps for which a proposal helps.
const KINDS: [GapKind; 2] = [GapKind::MissingEntry, GapKind::MissingDetail];
/// How many gaps the start page counts.
const COUNTED_MAX: i32 = 1_000;
const NAMED_MAX: usize = 3;
/// How long the start page waits for the gaps.
const PATIENCE: Duration = Duration::from_secs(1);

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
async fn read(visit: &Visit, request: v1::ListGapsRequest) -> Result<(Vec<Gap>, String), Problem> {
    let found = answer::Gaps::get(visit.node(), request).await?.ok_or(Problem::NotMade)?;
    Ok((found.gaps, found.next_page_token))
}

/// One task for all gaps without a proposal.
pub(super) async fn waiting(visit: &Visit) -> Result<Option<Task>, Problem> {
    // Recipients have no list.
    if !visit.node().row().voting {
        return Ok(None);
    }
    let words = Words::of(visit.language);
    let filter = v1::GapFilter { kinds: vec![GapKind::MissingEntry.to_string()], ..Default::default() };
    let request = v1::ListGapsRequest { filter: Some(filter), page_size: COUNTED_MAX, ..Default::default() };
    // After a list has changed, the first comparison takes long. The node finishes it, and the next page shows the result.
    let Ok(read) = timeout(PATIENCE, read(visit, request)).await else {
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
        return Cell::from(words.missing_detail).note(&gap.what);
    }
    let members = gap.members.iter().map(|member| language.member(member)).collect::<Vec<_>>().join(", ");
    let by = if members.is_empty() { words.by_lists.to_owned() } else { fill(words.by, &[&members]) };
    Cell::from(words.missing_entry).note(by)
}

pub(super) async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let filter = v1::GapFilter {
        kinds: KINDS.iter().map(ToString::to_string).collect(),
        name: visit.asked(Search::NAME).to_owned(),
        ..Default::default()
    };
    let page_token = visit.asked(NextPage::TOKEN).to_owned();
    let (gaps, token) = read(visit, v1::ListGapsRequest { filter: Some(filter), page_size: 50, page_token }).await?;
    let rows = gaps.iter().map(|gap| {
        let state = if gap.drafted.is_none() {
            Cell::tag(words.open, Tone::Waiting)
        } else {
            Cell::tag(words.drafted, Tone::Calm)
        };
        let who = match visit.person.role {
            Role::Operator => Cell::link(&gap.subject, format!("/proposals/gaps/{}", gap.id)),
            _ => Cell::from(&gap.subject),
        };
        vec![who, missing(language, gap), state]
    });
    let page = Gaps {
        words,
        search: visit.search(words.search, words.search_hint),
        gaps: Table::new(language, words.gaps, &[words.who, words.what, words.state], rows.collect()),
        pages: visit.next_page(&token),
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

/// The gap in the address.
async fn gap_of(visit: &Visit) -> Result<Gap, Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let filter = v1::GapFilter { ids: vec![visit.id("gap").to_owned()], ..Default::default() };
    let (gaps, _) = read(visit, v1::ListGapsRequest { filter: Some(filter), ..Default::default() }).await?;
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
    let entry = (!gap.entry.is_empty()).then(|| Cell::link(&gap.entry, format!("/list/{}", gap.entry)));
    let about = [
        Fact::several(words.what, [missing(language, &gap)]),
        Fact::several(super::words::Words::of(language).entry, entry),
    ];
    let page = One {
        words,
        about: about.into_iter().flatten().collect(),
        drafted: gap.drafted.is_some().then(|| Cell::link(words.see_draft, format!("/proposals/{}", gap.drafted_id()))),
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
    let id = visit.id("gap").to_owned();
    let request = v1::DraftGapsRequest {
        filter: Some(v1::GapFilter { ids: vec![id], ..Default::default() }),
        marking: canonical::to_vec(&Marking::originator_only(tier)),
        request_id: visit.request_id(),
    };
    let made = visit.node().gaps().draft_gaps(request).await?.into_inner();
    match made.drafts.into_iter().map(GapDraft::from).find(|draft| !draft.proposal.is_empty()) {
        Some(draft) => {
            Ok(Done::new(format!("/proposals/{}/edit", draft.proposal), fill(words.begun, &[&draft.subject])))
        }
        // Somebody else has created the draft already.
        None => {
            let gap = gap_of(visit).await?;
            Ok(Done::new(format!("/proposals/{}", gap.drafted_id()), words.drafted))
        }
    }
}
