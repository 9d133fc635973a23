//! The request that a partner release its record to a third party.

use comity_client::answer::{NewReleaseRequest, OnwardRelease, Record};
use comity_core::RecordId;
use comity_core::records::document::IntendedUse;

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::{Problem, invalid_field};
use crate::pages::last_day;
use crate::pages::record_page::{self, RecordPage, for_operator};
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { pub(super) struct Words {
    title: "Request onward release", "Demander la transmission à un tiers";
    lead: "You cannot forward this record yourself. The decision rests with {}, whose node sends the record to the third party if the request is granted.", "Vous ne pouvez pas transmettre ce document vous-même. La décision appartient {}, dont le nœud envoie le document au tiers en cas d’accord.";
    nobody: "The coalition has no other active member to which it could be released.", "La coalition ne compte aucun autre membre actif auquel le transmettre.";
    to: "Recipient", "Destinataire";
    select: "Select a recipient", "Sélectionnez un destinataire";
    no_to: "Select who should receive the record.", "Sélectionnez le destinataire du document.";
    purpose: "Purpose", "Finalité";
    purpose_hint: "The originator reads this. If the request is granted, so does the recipient.", "L’émetteur du document en prend connaissance, de même que le destinataire en cas d’accord.";
    no_purpose: "Enter why the recipient needs the record.", "Indiquez pourquoi le destinataire a besoin du document.";
    used: "Intended use", "Usage prévu";
    never: "The record’s marking prohibits its use in court.", "Le marquage du document interdit son utilisation en justice.";
    no_use: "Select the intended use.", "Sélectionnez l’usage prévu.";
    sentence: "the request is sent {} once a second person in your ministry has approved it.", "la demande est transmise {} après l’approbation d’une seconde personne de votre ministère.";
} }

pub(super) async fn received_record(context: &RequestContext) -> Result<Record, Problem> {
    Some(for_operator(context).await?)
        .filter(|record| record.originator != context.person.member)
        .ok_or(Problem::Missing)
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let record = received_record(context).await?;
    let originator = record.originator.as_str();
    let to_originator = language.to_state(originator);
    let decider = if language == Language::French { to_originator.clone() } else { language.the(originator) };
    let sentence = fill(words.sentence, &[&to_originator]);
    let page = terms_page(context, &record, fill(words.lead, &[&decider]), words.purpose_hint, sentence).await?;
    page.below(context, words.title, &record).await
}

/// The form for the recipient and the terms of a release. `sentence` says what sending it does.
pub(super) async fn terms_page(
    context: &RequestContext,
    record: &Record,
    lead: String,
    purpose_hint: &'static str,
    sentence: String,
) -> Result<RecordPage, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let mut parties = roster::others(context).await?;
    parties.retain(|party| *party != record.originator);
    if parties.is_empty() {
        return Ok(RecordPage { lead: words.nobody.to_owned(), ..RecordPage::default() });
    }
    let parties = parties.iter().map(|party| Choice::new(party.as_str(), language.member(party.as_str())));
    let parties = [Choice::new("", words.select)].into_iter().chain(parties).collect();
    let handling = record.marking().map(|marking| marking.handling);
    let uses = IntendedUse::ALL.into_iter().filter(|it| handling.is_none_or(|handling| it.is_allowed_by(handling)));
    let uses: Vec<_> =
        uses.map(|it| Choice::new(it.as_str(), capitalised(&language.term("use", it.as_str())))).collect();
    let use_hint = if uses.len() < IntendedUse::ALL.len() { words.never } else { "" };
    let items = vec![
        Item::Select(context.choices("to", words.to, parties)),
        context.field("purpose", words.purpose).hint(purpose_hint).rows(3).into(),
        context.choices("intended_use", words.used, uses).hint(use_hint).into(),
        last_day::field(context, None).into(),
    ];
    let confirm = Confirm::new(language, sentence, record_page::Words::of(language).request_approval);
    Ok(RecordPage { lead, form: Some(CompleteForm::new(context.form(), items, confirm)), ..RecordPage::default() })
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let new = typed_terms(context, received_record(context).await?.id)?;
    let approval = OnwardRelease::request(context.node(), new).await?;
    // There is no signed command for sharing.
    Box::pin(signatures::pending_result(context, format!("/releases/{}", approval.resource), approval, |_| false)).await
}

/// Reads the form of [`terms_page`].
pub(super) fn typed_terms(context: &RequestContext, record: RecordId) -> Result<NewReleaseRequest, Problem> {
    let words = Words::of(context.language);
    let to = context.typed("to").parse().map_err(|_| words.no_to);
    let purpose = Some(context.typed("purpose")).filter(|text| !text.is_empty()).ok_or(words.no_purpose);
    let intended_use = context.typed("intended_use").parse().map_err(|_| words.no_use);
    let until = last_day::typed_end(context);
    let (Ok(to), Ok(purpose), Ok(intended_use), Ok(until)) = (to, purpose, intended_use, until) else {
        let errors = [
            ("to", to.err()),
            ("purpose", purpose.err()),
            ("intended_use", intended_use.err()),
            (last_day::FIELD, until.err()),
        ];
        let errors = errors.into_iter().filter_map(|(field, error)| Some(invalid_field(field, error?)));
        return Err(Problem::Fields(errors.collect()));
    };
    Ok(NewReleaseRequest { record, to, purpose: purpose.to_owned(), intended_use: Some(intended_use), until })
}
