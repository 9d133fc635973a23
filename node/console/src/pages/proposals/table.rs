//! Tables the public part of a proposal, as a designation or as an amendment.

use askama::Template;
use comity_client::answer::{Entry, ProposalStatus, Record};
use comity_core::approvals::approval::CautionCode;
use comity_core::list::CaseId;
use comity_core::list::consolidated_text::Amendment;
use comity_core::list::{EntryId, Motion};
use comity_core::records::secret_overlap::{common_words, in_public};
use futures::future::try_join_all;

use super::record::{form_etag, own_proposal};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Change, Choice, CompleteForm, Confirm, Item, Search};
use crate::list::entry_search;
use crate::list::text_change::TextChange;
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::{ballot_in_the_way, cautions};
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Table the proposal on {}", "Déposer la proposition concernant {}";
    intro: "Tabling submits the proposal for decision by all states. They will receive exactly this text, and it will be published if they adopt it.", "Le dépôt soumet la proposition à la décision de tous les États. Ils recevront exactement ce texte, qui sera publié s’ils l’adoptent.";
    common: "These passages also appear in your assessment or your sources, and are highlighted below. Reword them first if they disclose anything sensitive:", "Ces passages figurent aussi dans votre évaluation ou vos sources, et sont surlignés ci-dessous. Reformulez-les d’abord s’ils révèlent une information sensible :";
    search: "To amend an entry that is not shown below, search for it", "Pour modifier une inscription qui ne figure pas ci-dessous, recherchez-la";
    search_hint: "Enter all or part of a name, in any script.", "Saisissez tout ou partie d’un nom, quelle qu’en soit l’écriture.";
    change: "What would change in {}: {}", "Ce qui changerait dans {} : {}";
    aim: "What are the states asked to decide?", "Quelle décision est demandée aux États ?";
    list: "Designate the subject, as a new entry", "Désigner la personne ou l’entité, par une nouvelle inscription";
    amend: "Amend {}: {}", "Modifier {} : {}";
    sentence: "no state receives it until a second person in your ministry has approved it. You can then withdraw it until it is decided, but the other states will have read it.", "aucun État ne la reçoit avant son approbation par une seconde personne de votre ministère. Vous pourrez ensuite la retirer tant que la décision n’est pas prise, mais les autres États l’auront lue.";
    send: "Request approval", "Demander l’approbation";
    incomplete: "The proposal cannot be tabled yet:", "La proposition ne peut pas encore être déposée :";
    complete_it: "Complete the proposal", "Compléter la proposition";
    choose: "Select what the states are asked to decide.", "Sélectionnez la décision demandée aux États.";
    proposals: "Proposals", "Propositions";
    unchanged: "This text has already been tabled and was not adopted. You can table it again as it is, or revise it first.", "Ce texte a déjà été déposé et n’a pas été adopté. Vous pouvez le déposer de nouveau en l’état, ou le remanier d’abord.";
    revise: "Revise the proposal", "Remanier la proposition";
    open: "This proposal has already been tabled, and its ballot is open.", "Cette proposition a déjà été déposée, et le scrutin est en cours.";
    adopted: "This proposal has already been adopted. To change the entry, propose an amendment from its case page.", "Cette proposition a déjà été adoptée. Pour changer l’inscription, proposez une modification depuis son dossier.";
    annulled: "The entry of this proposal has been annulled.", "L’inscription liée à cette proposition a été annulée.";
    gone: "This proposal has been withdrawn or recalled, and cannot be tabled.", "Cette proposition a été retirée ou rappelée, et ne peut pas être déposée.";
    base: "The entry has changed since this draft", "L’inscription a changé depuis ce projet";
    compared: "I have compared the draft with the entry’s present text, and I intend the changes shown above",
        "J’ai comparé le projet au texte actuel de l’inscription, et je confirme les changements ci-dessus";
    back: "Return to the case", "Revenir au dossier";
} }

/// The value for a new entry.
const NEW: &str = "new";
/// The name of the checkbox that confirms an entry's present text.
const CONFIRM_BASE: &str = "confirm_base";
#[derive(Template)]
#[template(path = "proposals/table.html")]
struct TablingPage {
    words: &'static Words,
    /// Why it cannot be tabled. Empty if it can.
    closed: &'static str,
    is_unchanged: bool,
    /// The address of the proposal.
    address: String,
    case: Case,
    common: Vec<String>,
    /// The parts that must be written first.
    incomplete: Vec<String>,
    edit: Cell,
    ask: CompleteForm,
    /// The old and the new text of each offered entry.
    changes: Vec<Change>,
    search: Search,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (record, proposal) = own_proposal(context).await?;
    let name = proposal.subject.primary_name();
    let entries = entry_search::like(context, &proposal.subject, context.searched(), record.amends.as_ref()).await?;
    let part = proposal.public_part();
    let (closed, is_unchanged) = match ProposalStatus::of(context.node(), &record).await? {
        ProposalStatus::Tabled { .. } => (words.open, false),
        ProposalStatus::Adopted { .. } => (words.adopted, false),
        ProposalStatus::Annulled { .. } => (words.annulled, false),
        ProposalStatus::Withdrawn | ProposalStatus::Recalled => (words.gone, false),
        ProposalStatus::Rejected { .. } | ProposalStatus::BallotWithdrawn { .. } | ProposalStatus::NotAdopted => {
            ("", true)
        }
        ProposalStatus::Draft | ProposalStatus::Shared | ProposalStatus::Received | ProposalStatus::Unknown => {
            ("", false)
        }
    };
    let address = format!("/proposals/{}", record.id);
    let change = |entry: &Entry| {
        let amendment = Amendment::new(entry.text().ok()?, part.clone());
        Some(TextChange::of(language, &amendment).table(fill(words.change, &[&entry.id.to_string(), &entry.subject])))
    };
    let common = common_words(&proposal);
    let mut case = Case::new(language, &part).mark(&common);
    name_links(context, vec![&mut case]).await?;
    translations::mark_outdated(context, vec![&mut case], record.amends.as_ref()).await?;
    let new = Choice::new(NEW, words.list);
    let new = if entries.is_empty() { new.chosen() } else { new };
    let amend = entries.iter().map(|it| {
        let choice = Choice::new(it.id.to_string(), fill(words.amend, &[&it.id.to_string(), &it.subject]));
        if Some(&it.id) == record.amends.as_ref() { choice.chosen() } else { choice }
    });
    // A draft of an amendment is never a new entry.
    let aims = record.amends.is_none().then_some(new).into_iter().chain(amend).collect();
    let mut items = vec![context.choices("amends", words.aim, aims).into()];
    if record.cautions.iter().any(|caution| matches!(caution.code, Some(CautionCode::AmendedSince { .. }))) {
        items.push(context.choices(CONFIRM_BASE, words.base, vec![Choice::new("yes", words.compared)]).many().into());
    }
    let offered = entries.iter().filter(|_| closed.is_empty());
    let ballots = try_join_all(offered.map(|entry| ballot_in_the_way(context, &entry.id, false))).await?;
    let incomplete = part.check_case().err();
    let incomplete = incomplete.iter().flat_map(|wrong| wrong.as_slice());
    let page = TablingPage {
        words,
        closed,
        is_unchanged,
        address: address.clone(),
        case,
        common: in_public(&proposal, &common),
        changes: entries.iter().filter_map(change).collect(),
        search: context.search(words.search, words.search_hint),
        incomplete: incomplete.map(|wrong| language.violation(wrong)).collect(),
        edit: Cell::button(words.complete_it, format!("{address}/edit?page=case")),
        ask: CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.send))
            .hidden("etag", record.etag.to_string()),
    };
    PageContent::new(fill(words.title, &[name]), HighestMarking::of([record.banner.as_str()]), &page)?
        .breadcrumbs(vec![(words.proposals.to_owned(), "/proposals".to_owned()), (name.to_owned(), address)])
        .cautions(cautions(language, &record.cautions).into_iter().chain(ballots.into_iter().flatten()))
        .with_background(context, Vec::from_iter(closed.is_empty().then_some(CaseId::Proposal(record.id))))
        .await?
        .with_undecided(context, &record.id)
        .await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (record, proposal) = own_proposal(context).await?;
    let amends: Option<EntryId> = match context.typed("amends") {
        "" => return Err(Problem::field("amends", Words::of(context.language).choose)),
        NEW => record.amends.clone(),
        entry => Some(entry.parse().map_err(|_| Problem::Missing)?),
    };
    let is_confirmed = !context.typed(CONFIRM_BASE).is_empty();
    let approval = Record::table(context.node(), record.id, form_etag(context)?, amends.as_ref(), is_confirmed).await?;
    let motion = match amends {
        None => Motion::List { proposal: record.id },
        Some(entry) => Motion::Amend { entry, proposal: record.id },
    };
    let (to, text) = (format!("/proposals/{}", record.id), proposal.public_part());
    signatures::pending_result(context, to, approval.clone(), |command| {
        approval.tables_proposal(command, &motion, &text)
    })
    .await
}
