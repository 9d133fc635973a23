//! The request for a dossier on an entry, below the earlier dossiers on it.

use comity_client::answer::{Entry, Record, RecordFilter};
use comity_client::dossier::{self, Choices};
use comity_core::list::EntryId;
use comity_core::records::document::{IntendedUse, LinkTarget};
use comity_core::sharing::dossier::{Addressee, Selection};
use comity_core::{RecordId, RecordKind, Role};

use crate::approvals::signatures;
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::Problem;
use crate::pages::editor::reader::FormReader;
use crate::pages::record_page::{self, RecordPage};
use crate::pages::{approvals, list};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Request a dossier on {}", "Demander un dossier sur {}";
    lead: "The dossier has the entry, your ministry’s evidence on it that you are cleared for, and the \
        attacks that this links to. Partners’ records stay out.",
        "Le dossier comprend l’inscription, les pièces de votre ministère qui s’y rapportent et auxquelles \
        vous avez accès, ainsi que les attaques auxquelles elles renvoient. Les documents des partenaires en sont \
        exclus.";
    no_authority: "Enter the authority that gets the dossier.", "Indiquez l’autorité destinataire du dossier.";
    authority_hint: "This stays in the access log for ever. Name an office, and no person.",
        "Cette mention reste définitivement au journal des accès. Indiquez un service, et non une personne.";
    no_case: "Enter the authority’s reference for the case.", "Saisissez la référence de la procédure.";
    use_hint: "Records that may never be used in court stay out of a dossier for proceedings.",
        "Les pièces dont l’usage en justice est interdit sont exclues d’un dossier destiné à une procédure.";
    add: "Add these records (optional)", "Ajouter ces documents (facultatif)";
    add_hint: "A record stays out unless you tick it if it is not linked to the entry, is ORCON, may never be used in \
        court, or has a provider’s condition. The next page lists what stays out.",
        "Un document reste exclu, sauf si vous le cochez, s’il est sans lien avec l’inscription, ORCON, interdit \
        d’usage en justice ou soumis à une condition de son fournisseur. La page suivante indique ce qui est exclu.";
    sources: "Include the sources of these records (optional)", "Joindre les sources de ces documents (facultatif)";
    leave_out: "Leave out these records (optional)", "Écarter ces documents (facultatif)";
    reason: "Why are they left out?", "Pourquoi sont-ils écartés ?";
    reason_hint: "Only your ministry reads this.", "Seul votre ministère lit ce motif.";
    no_reason: "Enter why these records are left out.", "Indiquez pourquoi ces documents sont écartés.";
    sentence: "no sharing policy applies: you and the approver alone decide. After the approval, you can \
        download the dossier.",
        "aucune politique de partage ne s’applique : la décision n’appartient qu’à vous et à l’approbateur. Après \
        l’approbation, vous pourrez télécharger le dossier.";
} }

/// This ministry's records of a kind that belong to an entry or an attack.
async fn own_records(context: &RequestContext, kind: RecordKind, about: LinkTarget) -> Result<Vec<Record>, Problem> {
    let filter = RecordFilter { about: Some(about), ..RecordFilter::of_kind(kind) };
    let (mut found, _) =
        Record::list(context.node(), &filter, Selection::RECORDS_MAX + Selection::LEFT_OUT_MAX).await?;
    found.retain(|it| it.originator == context.person.member && !it.is_withdrawn_or_recalled());
    Ok(found)
}

/// The records that would go in, and the other evidence on their attacks.
async fn records(context: &RequestContext, entry: &EntryId) -> Result<[Vec<Record>; 2], Problem> {
    let (mut exhibits, mut others) =
        (own_records(context, RecordKind::Evidence, LinkTarget::Entry(entry.clone())).await?, Vec::new());
    for attack in own_records(context, RecordKind::Incident, LinkTarget::Entry(entry.clone())).await? {
        let mut found = own_records(context, RecordKind::Evidence, LinkTarget::Record(attack.id)).await?;
        found.retain(|new| exhibits.iter().chain(&others).all(|known| known.id != new.id));
        others.extend(found);
        exhibits.push(attack);
    }
    Ok([exhibits, others])
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let (language, words, labels) =
        (context.language, Words::of(context.language), approvals::dossier::Words::of(context.language));
    let entry = Entry::get(context.node(), &context.parsed_id("id")?).await?;
    let (earlier, [exhibits, others]) =
        (dossier::list(context.node(), Some(&entry.id)).await?, Box::pin(records(context, &entry.id)).await?);
    let all = [exhibits.as_slice(), &others].concat();
    let ticks = |name, legend, hint: &str, records: &[Record]| {
        let choices =
            records.iter().map(|it| Choice::new(it.id.to_string(), language.record_title(it)).note(&it.banner));
        (!records.is_empty()).then(|| Item::from(context.choices(name, legend, choices.collect()).hint(hint).many()))
    };
    let uses = IntendedUse::ALL.map(|it| Choice::new(it.as_str(), capitalised(&language.term("use", it.as_str()))));
    let items = [
        Some(context.field("authority", labels.authority).hint(words.authority_hint).into()),
        Some(context.field("case", labels.case).into()),
        Some(context.choices("intended_use", labels.intended_use, uses.into()).hint(words.use_hint).into()),
        ticks("add", words.add, words.add_hint, &all),
        ticks("with_sources", words.sources, labels.sources, &all),
        ticks("leave_out", words.leave_out, "", &exhibits),
        (!exhibits.is_empty()).then(|| context.field("reason", words.reason).hint(words.reason_hint).into()),
    ];
    let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
    let page = RecordPage {
        lead: words.lead.to_owned(),
        listings: Vec::from_iter(
            (!earlier.is_empty()).then(|| context.listing(super::approved::table(context, &earlier))),
        ),
        form: Some(CompleteForm::new(context.form(), items.into_iter().flatten().collect(), confirm)),
        ..RecordPage::default()
    };
    let marking = HighestMarking::of(all.iter().map(|it| &*it.banner).chain(earlier.iter().map(|it| &*it.banner)));
    let page = PageContent::new(fill(words.title, &[&entry.subject]), marking, &page)?;
    page.breadcrumbs(list::breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (words, mut reader) = (Words::of(context.language), FormReader::new(context.language, context.typed.clone()));
    let ids = |name| {
        context.typed.all(name).map(str::parse).collect::<Result<Vec<RecordId>, _>>().map_err(|_| Problem::OldForm)
    };
    let to = Addressee {
        authority: reader.required("authority", words.no_authority),
        case: reader.required("case", words.no_case),
    };
    let (mut intended_use, left_out) = (IntendedUse::Lead, ids("leave_out")?);
    reader.choice("intended_use", &IntendedUse::ALL, IntendedUse::as_str, &mut intended_use);
    let reason = if left_out.is_empty() { String::new() } else { reader.required("reason", words.no_reason) };
    reader.check()?;
    let leave_out = left_out.into_iter().map(|record| (record, reason.clone())).collect();
    let choices = Choices { with_sources: ids("with_sources")?, add: ids("add")?, leave_out };
    let approval = dossier::request(context.node(), &context.parsed_id("id")?, to, intended_use, choices).await?;
    // That page names every exhibit, and the evidence that stays out.
    Box::pin(signatures::pending_result(context, format!("/approvals/{}", approval.id), approval, |_| false)).await
}
