//! Writes a proposal: the page that creates it, empty or from an entry, an official list or another proposal, its task list, and the pages of that.

use comity_client::answer::{Entry, Record};
use comity_core::Role;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::EntryId;
use comity_core::records::document::{Document, Incident};
use comity_core::records::marking::{Marking, Tier};
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::records::secret_overlap::{common_words, in_public};
use comity_core::subjects::subject::{Subject, SubjectKind};

use super::form::{incidents, links, names, statement};
use super::official;
use super::record::own_proposal;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::Cell;
use crate::messages::problem::Problem;
use crate::pages::editor::input::Group;
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::{Draft as _, State};
use crate::pages::editor::step_page::{StepForm, StepPage, redirect_after_create};
use crate::pages::editor::{marking, occurrence, task_list};
use crate::records::case::incident_cell;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    new: "New proposal", "Nouvelle proposition";
    intro: "Start with the name and the classification. You can then complete the proposal one section at a time.", "Commencez par le nom et le niveau de classification. Vous compléterez ensuite la proposition rubrique par rubrique.";
    amend: "Propose an amendment: {}", "Proposer une modification : {}";
    amend_intro: "The draft starts with the entry’s current text, which you can then edit one section at a time. Before the ballot, you and the other states will see both texts side by side.", "Le projet reprend le texte actuel de l’inscription, que vous modifierez ensuite rubrique par rubrique. Avant le scrutin, les deux textes seront présentés côte à côte, à vous comme aux autres États.";
    official: "New proposal from official lists", "Nouvelle proposition à partir de listes officielles";
    official_intro: "The draft starts with the details from these official lists: {}. You can then check them and write the statement of case.", "Le projet reprend les informations des listes officielles suivantes : {}. Vous pourrez ensuite les vérifier et rédiger l’exposé des motifs.";
    copy: "Copy into a new draft", "Copier dans un nouveau projet";
    copy_intro: "The new draft has the text, assessment, sources and marking of the proposal. Its evidence and sharing are not copied, and the proposal remains unchanged.", "Le nouveau projet reprend le texte, l’évaluation, les sources et le marquage de la proposition. Ses preuves et ses partages ne sont pas copiés, et la proposition reste inchangée.";
    incident_intro: "The draft cites this attack: {}. Its date, its place, its country and its agent will be published \
        if the states adopt the proposal. Nothing else of the incident is copied.",
        "Le projet cite cette attaque : {}. Sa date, son lieu, son pays et l’agent employé seront publiés si les États \
        adoptent la proposition. Rien d’autre n’est repris de l’incident.";
    higher: "The incident has a higher marking: {}. Select at least that classification.",
        "Le marquage de l’incident est plus élevé : {}. Sélectionnez au moins ce niveau de classification.";
    preview: "See who will read what", "Voir qui lira quoi";
    evidence: "Add evidence", "Ajouter un élément de preuve";
    share: "Share with partners", "Partager avec des partenaires";
    table: "Table the proposal", "Déposer la proposition";
} }

/// The name in the address and in the form of the incident that a new draft cites.
const INCIDENT: &str = "incident";

/// The beginning of a new proposal.
struct ProposalStart {
    proposal: Proposal,
    title: String,
    intro: String,
    /// The proposal that is copied.
    original: Option<Record>,
}

/// The ministry's own incident at whose page the draft was begun.
async fn incident(context: &RequestContext) -> Result<Option<(Record, Incident)>, Problem> {
    let Some(id) = Some(context.carried(INCIDENT)).filter(|id| !id.is_empty()) else { return Ok(None) };
    let record = Record::get(context.node(), id.parse().map_err(|_| Problem::Missing)?).await?;
    match record.own_document() {
        Ok(Document::Incident(incident)) if !record.is_withdrawn_or_recalled() => Ok(Some((record, incident))),
        _ => Err(Problem::Missing),
    }
}

/// Reads the beginning from the address or the hidden fields: empty, a copy, the text of an entry, or the data of official lists.
async fn beginning(context: &RequestContext) -> Result<ProposalStart, Problem> {
    let words = Words::of(context.language);
    let copy = context.carried("copy");
    if !copy.is_empty() {
        let record = Record::get(context.node(), copy.parse().map_err(|_| Problem::Missing)?).await?;
        let proposal = record.own_proposal().map_err(|_| Problem::Missing)?;
        return Ok(ProposalStart {
            proposal,
            title: words.copy.to_owned(),
            intro: words.copy_intro.to_owned(),
            original: Some(record),
        });
    }
    let record = context.carried("record");
    let marking = Marking::originator_only(Tier::Restricted);
    if !record.is_empty() {
        let designations = official::designations(context, record).await?;
        let lists = designations.iter().map(|it| context.language.term("official_list", it.record.list.as_str()));
        let lists: std::collections::BTreeSet<String> = lists.collect();
        let proposal =
            comity_core::official::gaps::draft(&designations, marking, comity_system::now()).ok_or(Problem::Missing)?;
        return Ok(ProposalStart {
            title: words.official.to_owned(),
            intro: fill(words.official_intro, &[&lists.into_iter().collect::<Vec<_>>().join(", ")]),
            proposal,
            original: None,
        });
    }
    let empty = PublicPart::new(Subject::new(SubjectKind::Person), statement::unwritten(context.language));
    if let Some((_, incident)) = incident(context).await? {
        let attack = occurrence::of(&incident);
        let intro = fill(words.incident_intro, &[&incident_cell(context.language, &attack).text]);
        // Otherwise colleagues who are not cleared for the incident would read of it in the proposal.
        let Marking { tier, compartments, .. } = incident.marking;
        let marking = Marking { tier: tier.max(marking.tier), compartments, ..marking };
        let proposal = Proposal::of_text(PublicPart { incidents: vec![attack], ..empty }, marking);
        return Ok(ProposalStart { proposal, title: words.new.to_owned(), intro, original: None });
    }
    let proposal = Proposal::of_text(empty, marking);
    let Some(entry) = amended_entry(context)? else {
        return Ok(ProposalStart {
            proposal,
            title: words.new.to_owned(),
            intro: words.intro.to_owned(),
            original: None,
        });
    };
    let part = Entry::get(context.node(), &entry).await?.text().map_err(|_| Problem::Missing)?.into_part();
    let proposal = Proposal { title: String::new(), ..Proposal::of_text(part, proposal.marking) };
    let title = fill(words.amend, &[proposal.subject.primary_name()]);
    Ok(ProposalStart { proposal, title, intro: words.amend_intro.to_owned(), original: None })
}

fn amended_entry(context: &RequestContext) -> Result<Option<EntryId>, Problem> {
    let entry = Some(context.carried("entry")).filter(|entry| !entry.is_empty());
    entry.map(str::parse).transpose().map_err(|_| Problem::Missing)
}

pub(super) async fn show_new(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let ProposalStart { proposal, title, intro, original } = beginning(context).await?;
    let mut inputs = names::primary_inputs(context.language, &proposal.subject);
    inputs.extend(original.is_none().then(|| marking::tier_input(context.language, proposal.marking.tier)));
    let mut form = StepForm::first(context, intro, vec![Group::plain(inputs)]);
    form.hidden.extend(["entry", "record", "copy", INCIDENT].map(|name| (name, context.carried(name).to_owned())));
    let marking =
        original.map_or_else(|| marking::chosen_marking(context), |it| HighestMarking::of([it.banner.as_str()]));
    let marking = marking.and(&HighestMarking::of(incident(context).await?.iter().map(|(it, _)| it.banner.as_str())));
    PageContent::new(title, marking, &form)
}

pub(super) async fn create(context: &RequestContext) -> Result<Done, Problem> {
    let ProposalStart { mut proposal, original, .. } = beginning(context).await?;
    let mut reader = FormReader::new(context.language, context.typed.clone());
    names::read_primary(&mut reader, &mut proposal.subject);
    if original.is_none() {
        marking::read_tier(&mut reader, &mut proposal.marking);
        proposal.title = names::default_title(&proposal.subject);
    }
    reader.check()?;
    if let Some((record, incident)) = incident(context).await?
        && incident.marking.is_more_secret_than(&proposal.marking)
    {
        return Err(Problem::field("marking.tier", fill(Words::of(context.language).higher, &[&record.banner])));
    }
    let copy_of = original.as_ref().map(|it| it.id);
    let amends = original.and_then(|it| it.amends).or(amended_entry(context)?);
    let record =
        Record::create(context.node(), &proposal.into_document(), amends.as_ref().map(|entry| (entry, copy_of)))
            .await?;
    // A copy and an amendment are complete, so the person chooses the section to change.
    let first = Proposal::STEPS.first().filter(|_| copy_of.is_none() && amends.is_none());
    Ok(redirect_after_create(context, &record, first))
}

async fn step_page<'a>(
    context: &'a RequestContext,
    record: &'a Record,
    proposal: &'a Proposal,
) -> Result<Option<StepPage<'a, Proposal>>, Problem> {
    let Some(mut page) = StepPage::open(context, record, proposal).await? else { return Ok(None) };
    if page.step.name == incidents::PAGE {
        page.editor.incidents = incidents::citable_incidents(context).await?;
        page.editor.attacks = incidents::listed_attacks(context).await;
    }
    if page.step.name == links::PAGE {
        Box::pin(links::look_up(&mut page.editor, record, &proposal.subject.links)).await?;
    }
    Ok(Some(page))
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (record, proposal) = own_proposal(context).await?;
    let content = match step_page(context, &record, &proposal).await? {
        Some(page) => page.show()?.cautions(incidents::remedy(context, &record)),
        None => {
            let common = in_public(&proposal, &common_words(&proposal));
            task_list::show(context, &record, &proposal, common, next(context, &record, &proposal))?
        }
    };
    // The editor shows those of a lost version itself.
    let mut cautions = record.cautions.clone();
    cautions.retain(|caution| !caution.code.as_ref().is_some_and(CautionCode::is_of_lost_version));
    content.warning_of(context.language, &cautions).with_undecided(context, &record.id).await
}

/// Links to what follows the writing.
fn next(context: &RequestContext, record: &Record, proposal: &Proposal) -> Vec<Cell> {
    let words = Words::of(context.language);
    let can_table = context.node().row().voting && statement::state(proposal) == State::Completed;
    let pages = [(words.preview, "preview"), (words.evidence, "evidence"), (words.share, "share")];
    let pages = pages.into_iter().chain(can_table.then_some((words.table, "lay")));
    pages.map(|(text, page)| Cell::link(text, format!("/proposals/{}/{page}", record.id))).collect()
}

pub(super) async fn replace(context: &RequestContext) -> Result<Done, Problem> {
    let (record, proposal) = own_proposal(context).await?;
    let page = step_page(context, &record, &proposal).await?.ok_or(Problem::Missing)?;
    if let Some(results) = links::search_results(context) {
        return Ok(Done::show(page.show()?.cautions([results])));
    }
    let mut edited = page.read()?;
    links::ensure_chosen(&page.editor)?;
    incidents::cite(&page.editor, &mut edited.reader, &mut edited.draft).await?;
    Box::pin(page.save(edited)).await
}
