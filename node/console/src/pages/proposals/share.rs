//! The form for sharing a proposal with partners, with what each of them would see.

use askama::Template;
use comity_client::answer::{AccessLevel, Record, ShareRequest};
use comity_core::common_words::{common_words, in_public};
use comity_core::{Marking, MemberId, RecordKind};

use super::record::{form_etag, own_proposal};
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, Choice, CompleteForm, Confirm, Item};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;
use crate::{roster, signatures};

texts! { struct Words {
    title: "Share the proposal on {} with partners", "Partager la proposition concernant {} avec des partenaires";
    parties: "Who shall see it?", "Qui doit la voir ?";
    hint: "Below each name is what they would see under your ministry’s policy.", "Sous chaque nom figure ce que ce partenaire verrait selon la politique de partage de votre ministère.";
    discover: "Would see that it exists, and its marking.", "Verrait son existence et son marquage.";
    read: "Would see the text, without its sources.", "Verrait le texte, sans ses sources.";
    read_sources: "Would see the text with its sources.", "Verrait le texte avec ses sources.";
    read_assessment: "Would see the text with your assessment, without your sources.", "Verrait le texte avec votre évaluation, sans vos sources.";
    read_all: "Would see the text with your assessment and your sources.", "Verrait le texte avec votre évaluation et vos sources.";
    read_evidence: "Would see what it is and what it shows, not who keeps it.", "Verrait ce que c’est et ce qu’il montre, pas qui le conserve.";
    read_evidence_sources: "Would see what it is, what it shows, who keeps it, and its fingerprint.", "Verrait ce que c’est, ce qu’il montre, qui le conserve et son empreinte.";
    nothing: "Would see nothing. {}", "Ne verrait rien. {}";
    unknown: "Would see a part of it that this console does not know.", "En verrait une partie que cette console ne connaît pas.";
    preview: "See exactly what each of them would read", "Voir exactement ce que chacun lirait";
    common: "Some words for publication also appear in your assessment or your sources. The preview marks them:", "Certains mots destinés à la publication figurent aussi dans votre évaluation ou vos sources. L’aperçu les surligne :";
    sentence: "nothing is sent before a second person of your ministry has approved it. After that it can be recalled, but not unsent.", "rien n’est envoyé avant qu’une seconde personne de votre ministère l’ait approuvé. Ensuite, ceci peut être rappelé, mais l’envoi ne peut être annulé.";
    send: "Request approval", "Demander l’approbation";
    nobody: "Its marking lets no other state have it. Change that first, at the end of its form:", "Son marquage ne permet à aucun autre État de l’avoir. Modifiez-le d’abord, à la fin de son formulaire :";
    edit: "Edit the proposal", "Modifier la proposition";
    choose: "Choose at least one partner.", "Choisissez au moins un partenaire.";
} }

#[derive(Template)]
#[template(path = "proposals/share.html")]
struct Share {
    words: &'static Words,
    /// The link for changing the marking.
    edit: Cell,
    preview: Cell,
    has_common: bool,
    /// `None` if the marking names no partner.
    offer: Option<CompleteForm>,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let words = Words::of(visit.language);
    let (record, proposal) = own_proposal(visit).await?;
    let (title, marking) =
        (fill(words.title, &[proposal.subject.primary_name()]), HighestMarking::of([record.banner.as_str()]));
    let edit = Cell::link(words.edit, format!("/proposals/{}/edit", record.id));
    let offer = offer(visit, &record, &proposal.marking).await?;
    let preview = Cell::link(words.preview, format!("/proposals/{}/preview", record.id));
    let has_common = !in_public(&proposal, &common_words(&proposal)).is_empty();
    PageContent::new(title, marking, &Share { words, edit, preview, has_common, offer })?
        .with_undecided(visit, &record.id)
        .await
}

/// The form for choosing partners for an own record. `None` if its marking names no other state.
pub(super) async fn offer(visit: &Visit, record: &Record, marking: &Marking) -> Result<Option<CompleteForm>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    // The node gives no preview for partners that are not in the marking.
    let may_have = |party: &MemberId| marking.releasable_to.contains(party);
    let parties: Vec<MemberId> = roster::others(visit).await?.into_iter().filter(may_have).collect();
    if parties.is_empty() {
        return Ok(None);
    }
    let reached = ShareRequest::one(record.id, Some(record.etag), parties).preview(visit.node()).await?;
    let is_evidence = record.kind == RecordKind::Evidence;
    let has_assessment = record.own_proposal().is_ok_and(|proposal| proposal.assessment.is_some());
    let parties = reached.iter().map(|reached| {
        let choice = Choice::new(reached.party.as_str(), language.member(reached.party.as_str()));
        choice.note(match reached.sees {
            AccessLevel::Nothing => {
                let why = reached.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle));
                fill(words.nothing, &[&why.unwrap_or_default()])
            }
            AccessLevel::Discover => words.discover.to_owned(),
            AccessLevel::Read if is_evidence => words.read_evidence.to_owned(),
            AccessLevel::Read if has_assessment => words.read_assessment.to_owned(),
            AccessLevel::Read => words.read.to_owned(),
            AccessLevel::ReadSources if is_evidence => words.read_evidence_sources.to_owned(),
            AccessLevel::ReadSources if has_assessment => words.read_all.to_owned(),
            AccessLevel::ReadSources => words.read_sources.to_owned(),
            AccessLevel::Unknown => words.unknown.to_owned(),
        })
    });
    let parties = visit.choices("parties", words.parties, parties.collect()).hint(words.hint).many();
    let confirm = Confirm::new(language, words.sentence, words.send);
    Ok(Some(CompleteForm::new(visit.form(), vec![parties.into()], confirm).hidden("etag", record.etag.to_string())))
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    ask(visit, format!("/proposals/{}", visit.id("id"))).await
}

/// Requests that the record in the address be shared with the chosen partners, then opens another page.
pub(super) async fn ask(visit: &Visit, to: String) -> Result<Done, Problem> {
    let parties = chosen_parties(visit, Words::of(visit.language).choose)?;
    let approval =
        ShareRequest::one(visit.parsed_id("id")?, Some(form_etag(visit)?), parties).send(visit.node()).await?;
    // There is no signed command for sharing.
    signatures::deferred(visit, to, approval, |_| false).await
}

/// The parties that were chosen in the form. If there is none, or one is invalid, the error is `choose`.
pub(super) fn chosen_parties(visit: &Visit, choose: &str) -> Result<Vec<MemberId>, Problem> {
    let parties: Option<Vec<MemberId>> = visit.typed.all("parties").map(|party| party.parse().ok()).collect();
    parties.filter(|parties| !parties.is_empty()).ok_or_else(|| Problem::field("parties", choose))
}
