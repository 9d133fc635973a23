//! The request to erase an own record, with what prevents it and what would remain.

use comity_client::Coded;
use comity_client::answer::{ErasurePreview, Record};
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue};
use comity_core::{MemberId, RecordId, Role};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Fact};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage, address_of, for_operator};
use crate::personal_data::erasure_residue;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Erase this record", "Effacer ce document";
    lead: "An erasure deletes every version of this record from your node, and its names and texts from approvals \
        and notes.",
        "L’effacement supprime de votre nœud toutes les versions de ce document, ainsi que ses noms et textes dans \
        les demandes d’approbation et les notes.";
    erased: "This record has been erased.", "Ce document a été effacé.";
    not_yet: "This record cannot be erased yet.", "Ce document ne peut pas encore être effacé.";
    first: "What to do first", "À faire au préalable";
    reason_hint: "It is kept within your ministry after the erasure. Do not name the person in it.",
        "Il est conservé dans votre ministère après l’effacement. N’y nommez pas la personne.";
    no_reason: "Enter the reason for the erasure.", "Indiquez le motif de l’effacement.";
    overrule_hint: "Your node goes on sending them the recall.", "Votre nœud continue de leur adresser le rappel.";
    not_overruled: "Tick every partner, or wait for its reply.", "Cochez chaque partenaire, ou attendez sa réponse.";
    sentence: "nothing is erased until a second person in your ministry has approved it. After that, it cannot be \
        undone.",
        "rien n’est effacé avant l’approbation d’une seconde personne de votre ministère. L’effacement est ensuite \
        irrévocable.";
    ballot: "Withdraw its open ballot, or wait for the decision.",
        "Retirez le scrutin en cours, ou attendez la décision.";
    entry: "Have the states delist {}, which rests on it, or replace and erase this text.",
        "Faites radier par les États l’inscription {}, qui repose sur lui, ou remplacer puis effacer ce texte.";
    for_entry: "Withdraw it: it is evidence for the listed entry {}.", "Retirez-le : il étaye l’inscription {}.";
    for_ballot: "Withdraw it: it is evidence for an open ballot.", "Retirez-le : il étaye un scrutin en cours.";
    approval: "Have the approval {} decided or withdrawn.", "Faites trancher ou retirer la demande {}.";
    dossier: "Recall it: it is an exhibit of the approved dossier {}.",
        "Rappelez-le : c’est une pièce du dossier approuvé {}.";
    recall: "Recall it: it has gone to a partner or into a dossier.",
        "Rappelez-le : il a été transmis à un partenaire ou versé à un dossier.";
    part_of: "Erase {}: this is its recall or its onward release.",
        "Effacez {} : il s’agit de son rappel ou de sa transmission à un tiers.";
    untold: "Tell the authority that has the dossier {} of this evidence, and tick the task off.",
        "Signalez cette preuve à l’autorité qui détient le dossier {}, puis cochez la tâche.";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let (language, words, common) =
        (context.language, Words::of(context.language), erasure_residue::Words::of(context.language));
    let mut preview = ErasurePreview::get(context.node(), context.parsed_id("id")?).await?;
    let (id, silent) = (preview.record, preview.overrule(|_| true));
    preview.remains.retain(|remainder| remainder.code.as_ref().is_none_or(ErasureResidue::has_own_line));
    let about = [
        Fact::several(words.first, preview.obstacles.iter().map(|it| next_step(language, id, it))),
        Fact::several(common.remains, preview.remains.iter().map(|it| remaining(language, it))),
    ];
    let mut page = RecordPage { about: about.into_iter().flatten().collect(), ..RecordPage::default() };
    let mut caption = id.to_string();
    if preview.is_erased {
        words.erased.clone_into(&mut page.lead);
    } else {
        words.lead.clone_into(&mut page.lead);
        caption = format!("{} ({id})", capitalised(&language.record_title(&Record::get(context.node(), id).await?)));
        if preview.obstacles.is_empty() {
            page.form = Some(form(context, &silent));
        } else {
            words.not_yet.clone_into(&mut page.warning);
        }
    }
    Ok(PageContent::new(words.title, HighestMarking::of([preview.banner.as_str()]), &page)?.caption(&caption))
}

/// `silent` are the parties that have not answered the recall.
fn form(context: &RequestContext, silent: &[MemberId]) -> CompleteForm {
    let (language, words, common) =
        (context.language, Words::of(context.language), erasure_residue::Words::of(context.language));
    let mut items = vec![context.field("reason", common.reason).hint(words.reason_hint).rows(3).into()];
    if !silent.is_empty() {
        let parties = silent.iter().map(|party| Choice::new(party.as_str(), language.member(party.as_str())));
        items.push(
            context.choices("overrule", common.overruled, parties.collect()).hint(words.overrule_hint).many().into(),
        );
    }
    let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
    CompleteForm::new(context.form(), items, confirm.warning())
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (record, reason, words) = (for_operator(context).await?, context.typed("reason"), Words::of(context.language));
    if reason.is_empty() {
        return Err(Problem::field("reason", words.no_reason));
    }
    let silent = ErasurePreview::get(context.node(), record.id).await?.overrule(|_| true);
    if !silent.iter().all(|party| context.typed.all("overrule").any(|ticked| ticked == party.as_str())) {
        return Err(Problem::field("overrule", words.not_overruled));
    }
    let approval = ErasurePreview::request(context.node(), record.id, reason.to_owned(), &silent).await?;
    // The record's own page will be gone.
    Box::pin(signatures::pending_result(context, format!("/approvals/{}", approval.id), approval, |_| false)).await
}

pub(in crate::pages) fn remaining(language: Language, remainder: &Coded<ErasureResidue>) -> Cell {
    let Some(code) = &remainder.code else { return Cell::from(&remainder.english) };
    let to = match code {
        ErasureResidue::Record { record } => address_of(*record),
        ErasureResidue::Approval { approval } => Some(format!("/approvals/{approval}")),
        _ => None,
    };
    Cell::link(language.remainder(code), to.unwrap_or_default())
}

/// A link to the page on which an obstacle is removed.
pub(in crate::pages) fn next_step(language: Language, id: RecordId, obstacle: &Coded<ErasureObstacle>) -> Cell {
    let words = Words::of(language);
    let link = |text, value: &dyn ToString, to| Cell::link(fill(text, &[&value.to_string()]), to);
    let (withdraw, recall) = (format!("/records/{id}/withdraw"), format!("/records/{id}/recall"));
    match &obstacle.code {
        Some(ErasureObstacle::OpenBallot { ballot }) => Cell::link(words.ballot, format!("/ballots/{ballot}")),
        Some(ErasureObstacle::ListedEntry { entry }) => link(words.entry, entry, format!("/list/{entry}")),
        Some(ErasureObstacle::EvidenceInUse { entry: Some(entry) }) => link(words.for_entry, entry, withdraw),
        Some(ErasureObstacle::EvidenceInUse { entry: None }) => Cell::link(words.for_ballot, withdraw),
        Some(ErasureObstacle::WaitingApproval { approval }) => {
            link(words.approval, approval, format!("/approvals/{approval}"))
        }
        Some(ErasureObstacle::WritableDossier { approval }) => link(words.dossier, approval, recall),
        Some(ErasureObstacle::UntoldAuthority { approval }) => link(words.untold, approval, "/dossiers".to_owned()),
        Some(ErasureObstacle::NotRecalled) => Cell::link(words.recall, recall),
        Some(ErasureObstacle::PartOf { record }) => link(words.part_of, record, format!("/records/{record}/erase")),
        Some(ErasureObstacle::Unanswered { .. }) | None => Cell::from(&obstacle.english),
    }
}
