//! Gaps: subjects on official lists that the agreed list lacks. A proposal for each can begin with the data of these lists.

use askama::Template;
use comity_client::answer::{self, Drafted, Gap, GapDrafts, GapFilter, NewDraft, ScopeVersion, Snapshot};
use comity_core::Role;
use comity_core::gaps::{GapKind, MissingDetail, Remedy};
use comity_core::marking::{Marking, Tier};
use comity_core::reason::Reason;
use futures::try_join;

use super::official;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Item, Listing, Search, Table, Tone};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Gaps in the agreed list", "Lacunes de la liste commune";
    intro: "A gap is a person, an entity or a detail that appears on the official lists your ministry has imported, but not on the agreed list.", "Une lacune est une personne, une entité ou un élément qui figure sur les listes officielles importées par votre ministère, mais pas sur la liste commune.";
    no_lists: "No official list has been imported, so there is nothing to compare the agreed list with.", "Aucune liste officielle n’a été importée : la liste commune ne peut donc être comparée à aucune autre.";
    by_commands: "Your administrator imports official lists and sets the scope.", "Votre administrateur importe les listes officielles et définit le périmètre.";
    no_scope: "No scope has been defined, so it is not known who is missing from the agreed list. Only details missing from existing entries can be shown.", "Aucun périmètre n’est défini : il est donc impossible de savoir qui manque à la liste commune. Seuls les éléments manquant aux inscriptions existantes peuvent être signalés.";
    search: "Search by name", "Rechercher par nom";
    search_hint: "All or part of any name, in any script or spelling.", "Tout ou partie d’un nom, quelles qu’en soient l’écriture et l’orthographe.";
    gaps: "Gaps", "Lacunes";
    who: "Name", "Nom";
    entry: "Entry", "Inscription";
    what: "What is missing", "Élément manquant";
    delisted_before: "Delisted before", "Radiation antérieure";
    new_grounds: "The states seem to have delisted this subject. Propose it again only on new grounds.",
        "Les États semblent avoir décidé sa radiation. Ne faites de nouvelle proposition que pour des motifs nouveaux.";
    status: "Status", "Statut";
    open: "To review", "À examiner";
    drafted: "Proposal drafted", "Proposition rédigée";
    drafted_already: "A proposal has already been drafted for this gap.", "Une proposition a déjà été rédigée pour cette lacune.";
    missing_entry: "An entry", "Une inscription";
    by: "sanctioned by {}", "sanctions imposées par {}";
    by_lists: "appears on official lists", "figure sur des listes officielles";
    missing_detail: "A detail in the entry", "Un élément de l’inscription";
    name: "name: {}", "nom : {}";
    birth_date: "date of birth: {}", "date de naissance : {}";
    nationality: "nationality: {}", "nationalité : {}";
    identifier: "identifier: {}", "identifiant : {}";
    address: "address: {}", "adresse : {}";
    missing_reasons: "reasons: {}", "motifs : {}";
    birth_place: "place of birth: {}", "lieu de naissance : {}";
    remark: "remark: {}", "remarque : {}";
    link: "link: {}", "lien : {}";
    withdrawn: "Withdrawn by an official list", "Retiré par une liste officielle";
    new_at_source: "New on an official list", "Nouveau sur une liste officielle";
    see_entry: "Open the entry to amend, review or delist it",
        "Ouvrir l’inscription pour la modifier, la réexaminer ou la radier";
    one: "{}: gap in the agreed list", "{} : lacune de la liste commune";
    lists: "Information on official lists", "Informations figurant sur les listes officielles";
    since: "listed: {}", "date d’inscription : {}";
    reasons: "Statement of reasons", "Exposé des motifs";
    see_draft: "View the proposal", "Consulter la proposition";
    tier: "Classification of the draft", "Niveau de classification du projet";
    sentence: "a draft is created in your ministry from the information on the lists. No other state can see it. You complete it on the next page.", "un projet est créé dans votre ministère à partir des informations des listes. Aucun autre État n’y a accès. Vous le compléterez à la page suivante.";
    begin: "Start a proposal", "Commencer une proposition";
    begun: "Draft created: {}. Check the information from the lists, and describe the involvement in chemical weapons.", "Projet créé : {}. Vérifiez les informations issues des listes et décrivez l’implication en matière d’armes chimiques.";
    choose: "Select a classification.", "Sélectionnez un niveau de classification.";
} }

/// The kinds of gaps for which a proposal helps.
const KINDS: [GapKind; 5] = [
    GapKind::MissingEntry,
    GapKind::MissingDetail,
    GapKind::DelistedBefore,
    GapKind::WithdrawnDetail,
    GapKind::NewAtSource,
];

#[derive(Template)]
#[template(path = "proposals/gaps.html")]
struct Gaps {
    words: &'static Words,
    /// Why the comparison is incomplete.
    lacks: Option<&'static str>,
    search: Search,
    /// `None` if an empty list would only mean that nothing was compared.
    gaps: Option<Listing>,
}

#[derive(Template)]
#[template(path = "proposals/gap.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    /// An existing proposal for this gap, or its entry if no draft closes it.
    drafted: Option<Cell>,
    lists: Vec<(String, Vec<Fact>)>,
    ask: CompleteForm,
}

async fn read(visit: &Visit, filter: &GapFilter) -> Result<Vec<Gap>, Problem> {
    let mut found = answer::Gaps::page(visit.node(), filter, 0, "").await;
    // Nodes before 0.5.0 refuse a kind that they do not know.
    if found.as_ref().is_err_and(|error| error.reason() == Some(Reason::FieldInvalid)) {
        let mut filter = filter.clone();
        filter.kinds.retain(|kind| matches!(kind, GapKind::MissingEntry | GapKind::MissingDetail));
        found = answer::Gaps::page(visit.node(), &filter, 0, "").await;
    }
    Ok(found?.ok_or(Problem::NotMade)?.gaps)
}

fn missing(language: Language, gap: &Gap) -> Cell {
    let words = Words::of(language);
    if gap.kind == Some(GapKind::DelistedBefore) {
        return Cell::tag(words.delisted_before, Tone::Alarm).note(words.new_grounds);
    }
    if gap.kind != Some(GapKind::MissingEntry) {
        let what = match gap.kind {
            Some(GapKind::WithdrawnDetail) => words.withdrawn,
            Some(GapKind::NewAtSource) => words.new_at_source,
            _ => words.missing_detail,
        };
        return Cell::from(what).note(detail(language, gap));
    }
    let members = language.the_states(gap.members.iter().map(|member| member.as_str()));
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
        Some(MissingDetail::BirthPlace { text }) => (words.birth_place, text.as_str()),
        Some(MissingDetail::Remark { text }) => (words.remark, text.as_str()),
        Some(MissingDetail::Link { text }) => (words.link, text.as_str()),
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
    let (gaps, lacks) = try_join!(Box::pin(read(visit, &filter)), Box::pin(lacks(visit)))?;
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
    let table = Table::new(language, words.gaps, &[words.who, words.what, words.status], rows.collect());
    let gaps = (lacks.is_none() || !table.rows.is_empty()).then(|| visit.listing(table));
    let page = Gaps { words, lacks, search: visit.search(words.search, words.search_hint), gaps };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

async fn lacks(visit: &Visit) -> Result<Option<&'static str>, Problem> {
    let words = Words::of(visit.language);
    if Snapshot::newest(visit.node()).await?.is_empty() {
        return Ok(Some(words.no_lists));
    }
    let scope = ScopeVersion::get(visit.node(), 0).await?.scope().map_err(|_| Problem::NotMade)?;
    Ok(scope.include.is_empty().then_some(words.no_scope))
}

/// The gap in the address.
async fn gap_of(visit: &Visit) -> Result<Gap, Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let filter = GapFilter { ids: vec![visit.parsed_id("gap")?], ..Default::default() };
    let gaps = read(visit, &filter).await?;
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
    let about = [Fact::several(words.what, [missing(language, &gap)]), Fact::several(words.entry, entry)];
    let is_only_reported = matches!(gap.kind, Some(GapKind::WithdrawnDetail | GapKind::NewAtSource));
    let by_hand = gap.entry.as_ref().filter(|_| is_only_reported && gap.remedy != Some(Remedy::Remove));
    let by_hand = by_hand.map(|entry| Cell::link(words.see_entry, format!("/list/{entry}")));
    let page = One {
        words,
        about: about.into_iter().flatten().collect(),
        drafted: gap.drafted.as_ref().map(|drafted| Cell::link(words.see_draft, address_of(drafted))).or(by_hand),
        lists: lists.collect(),
        ask: CompleteForm::new(
            visit.form(),
            vec![visit.choices("marking.tier", words.tier, tiers.into()).into()],
            Confirm::new(language, words.sentence, words.begin),
        ),
    };
    let above = vec![(words.title.to_owned(), "/proposals/gaps".to_owned())];
    Ok(PageContent::new(fill(words.one, &[&gap.subject]), HighestMarking::default(), &page)?.breadcrumbs(above))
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
    Ok(Done::new(address_of(&drafted), words.drafted_already))
}
