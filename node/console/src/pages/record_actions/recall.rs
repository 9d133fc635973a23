//! The request to recall an own record from everybody who ever received it.

use comity_client::answer::{Recall, Record, RecordState};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Confirm, Fact};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage, page_of, with_grants};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Recall this record", "Rappeler ce document";
    lead: "A recall goes to every partner that has ever received any version of this record, even one that has since been suspended or expelled. Each must destroy its copy and send a signed reply.", "Le rappel est adressé à tout partenaire ayant reçu une version de ce document, même s’il a depuis été suspendu ou exclu. Chacun doit détruire sa copie et envoyer une réponse signée.";
    tabled: "A recall does not affect the public part that was tabled: it neither withdraws the ballot nor delists the entry.", "Le rappel est sans effet sur la partie publique déposée : il n’entraîne ni le retrait du scrutin ni la radiation de l’inscription.";
    shared: "Currently shared with", "Actuellement partagé avec";
    reason: "Reason for the recall", "Motif du rappel";
    reason_hint: "It stays within your ministry. Partners are told only the record’s number, {}.", "Il reste interne à votre ministère. Les partenaires ne reçoivent que le numéro du document, {}.";
    no_reason: "Enter the reason for the recall.", "Indiquez le motif du rappel.";
    sentence: "nothing is sent until a second person in your ministry has approved it. After that, the record can never be shared again.", "rien n’est envoyé avant l’approbation d’une seconde personne de votre ministère. Le document ne pourra ensuite plus jamais être partagé.";
    recalled: "This record has already been recalled.", "Ce document a déjà été rappelé.";
    never_left: "No partner has received this record, so there is nothing to recall.",
        "Aucun partenaire n’a reçu ce document : il n’y a rien à rappeler.";
    withdraw: "Withdraw it instead", "Le retirer";
    status: "See the status of the recall", "Voir le suivi du rappel";
} }

async fn own_record(context: &RequestContext) -> Result<Record, Problem> {
    Some(with_grants(context).await?)
        .filter(|record| record.originator == context.person.member)
        .ok_or(Problem::Missing)
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let record = own_record(context).await?;
    let page = if record.state == RecordState::Recalled {
        let links = vec![Cell::link(words.status, format!("/recalls/{}", record.id))];
        RecordPage { lead: words.recalled.to_owned(), links, ..RecordPage::default() }
    } else if record.has_nothing_to_recall && !record.held_by_may_be_incomplete {
        let withdraw = Cell::link(words.withdraw, format!("/records/{}/withdraw", record.id));
        let links = Vec::from_iter((record.state != RecordState::Withdrawn).then_some(withdraw));
        RecordPage { lead: words.never_left.to_owned(), links, ..RecordPage::default() }
    } else {
        let reason = context.field("reason", words.reason).hint(fill(words.reason_hint, &[&record.id.to_string()]));
        let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
        let readers = record.readers();
        let shared = readers.iter().map(|party| language.member(party.as_str()));
        RecordPage {
            lead: words.lead.to_owned(),
            warning: if record.ballot.is_some() { words.tabled.to_owned() } else { String::new() },
            about: Fact::several(words.shared, shared).into_iter().collect(),
            form: Some(CompleteForm::new(context.form(), vec![reason.rows(3).into()], confirm)),
            ..RecordPage::default()
        }
    };
    let cautions = [record.last_copies_ended(), record.grants.clone()].concat();
    Ok(page.below(context, words.title, &record).await?.warning_of(language, &cautions))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (record, reason) = (own_record(context).await?, context.typed("reason"));
    if reason.is_empty() {
        return Err(Problem::field("reason", Words::of(context.language).no_reason));
    }
    let approval = Recall::start(context.node(), record.id, reason.to_owned()).await?;
    // There is no signed command for a recall.
    Box::pin(signatures::pending_result(context, page_of(&record), approval, |_| false)).await
}
