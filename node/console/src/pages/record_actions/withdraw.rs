//! The withdrawal of an own record. It needs no second person, because it discloses nothing.

use comity_client::answer::{Record, RecordChange, RecordState};
use comity_core::{MemberId, RecordKind};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm};
use crate::messages::problem::Problem;
use crate::pages::record_page::{RecordPage, page_of, with_grants};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Withdraw this record", "Retirer ce document";
    unshared: "No partner has access to this record at present. Once withdrawn, it can no longer be edited, shared or tabled.", "Aucun partenaire n’a actuellement accès à ce document. Une fois retiré, il ne pourra plus être modifié, partagé ni déposé.";
    shared: "This record is shared with {}. If you withdraw it, it can no longer be edited, shared or tabled. That \
        access ends once their nodes learn of it, which they cannot while your state is suspended or cut off.",
        "Ce document est partagé avec {}. Si vous le retirez, il ne pourra plus être modifié, partagé ni déposé. Cet \
        accès prend fin dès que leurs nœuds l’apprennent, ce qui est exclu tant que votre État est suspendu ou isolé.";
    or_recall: "A withdrawal gets no signed reply. If you need every partner that received any version to destroy it and confirm this, recall it, before or after withdrawing it.", "Un retrait ne donne lieu à aucune réponse signée. Pour que chaque partenaire en ayant reçu une version la détruise et le confirme, rappelez le document, avant ou après son retrait.";
    recall: "Recall from partners", "Rappeler auprès des partenaires";
    recall_status: "See the status of the recall", "Voir le suivi du rappel";
    withdrawn: "This record has already been withdrawn.", "Ce document a déjà été retiré.";
    recalled: "This record has been recalled, so there is nothing to withdraw.", "Ce document a été rappelé : il n’y a pas lieu de le retirer.";
    tabled: "This proposal has been tabled. While its ballot is open, you can withdraw it on the ballot’s page. Once adopted, it cannot be withdrawn: table a delisting instead.", "Cette proposition a été déposée. Tant que le scrutin est ouvert, vous pouvez la retirer depuis la page du scrutin. Une fois adoptée, elle ne peut plus être retirée : déposez alors une radiation.";
    ballot: "Go to the ballot", "Accéder au scrutin";
    sentence: "the record is withdrawn immediately, without a second person’s approval. This cannot be undone.", "le document est retiré immédiatement, sans l’approbation d’une seconde personne. Cette décision est irrévocable.";
    send: "Withdraw the record", "Retirer le document";
    done: "The record has been withdrawn.", "Le document a été retiré.";
} }

async fn own_record(context: &RequestContext) -> Result<Record, Problem> {
    let record = with_grants(context).await?;
    let is_decision = matches!(record.kind, RecordKind::Grant | RecordKind::Recall);
    if record.originator == context.person.member && !is_decision { Ok(record) } else { Err(Problem::Missing) }
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let record = own_record(context).await?;
    let recall = Cell::link(words.recall, format!("/records/{}/recall", record.id));
    let not_possible =
        |why: &str, link| RecordPage { lead: why.to_owned(), links: vec![link], ..RecordPage::default() };
    let page = match (record.state, &record.ballot) {
        (RecordState::Recalled, _) => {
            not_possible(words.recalled, Cell::link(words.recall_status, format!("/recalls/{}", record.id)))
        }
        (RecordState::Withdrawn, _) => not_possible(words.withdrawn, recall),
        (_, Some(ballot)) => not_possible(words.tabled, Cell::link(words.ballot, format!("/ballots/{ballot}"))),
        (_, None) => {
            let confirm = Confirm::new(language, words.sentence, words.send).warning();
            RecordPage {
                lead: match record.readers().as_slice() {
                    [] => words.unshared.to_owned(),
                    parties => fill(words.shared, &[&language.the_states(parties.iter().map(MemberId::as_str))]),
                },
                note: words.or_recall.to_owned(),
                links: vec![recall],
                form: Some(
                    CompleteForm::new(context.form(), Vec::new(), confirm).hidden("etag", record.etag.to_string()),
                ),
                ..RecordPage::default()
            }
        }
    };
    let cautions = [record.last_copies_ended(), record.grants.clone()].concat();
    Ok(page.below(context, words.title, &record).await?.warning_of(language, &cautions))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let record = own_record(context).await?;
    let (id, to) = (record.id, page_of(&record));
    let etag = context.typed("etag").parse().map_err(|_| Problem::Missing)?;
    match Record::withdraw(context.node(), id, etag).await? {
        RecordChange::Done(_) => Ok(Done::new(to, Words::of(context.language).done)),
        // It was tabled after the form was opened.
        RecordChange::Pending(approval) => {
            let is_asked = |command: &_| approval.withdraws(context.node(), command, id);
            Box::pin(signatures::pending_result(context, to, (*approval).clone(), is_asked)).await
        }
    }
}
