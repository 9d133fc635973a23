//! The form for sharing a proposal with partners, with what each of them would see.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::answer::{AccessLevel, PartyGroups, Record, ShareRequest};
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
    parties: "Which partners should receive it?", "Quels partenaires doivent recevoir ce document ?";
    hint: "Below each name is what that partner would see under your ministry’s sharing policy.", "Sous chaque nom figure ce que ce partenaire verrait selon la politique de partage de votre ministère.";
    discover: "Would see that it exists, and its marking.", "Verrait son existence et son marquage.";
    read: "Would see the text, without its sources.", "Verrait le texte, sans ses sources.";
    read_sources: "Would see the text with its sources.", "Verrait le texte avec ses sources.";
    read_assessment: "Would see the text with your assessment, without your sources.", "Verrait le texte avec votre évaluation, sans vos sources.";
    read_all: "Would see the text with your assessment and your sources.", "Verrait le texte avec votre évaluation et vos sources.";
    read_evidence: "Would see the description, but not who holds the material.", "Verrait la description, mais pas le détenteur de la pièce.";
    read_evidence_sources: "Would see the description, who holds the material, and its fingerprint.", "Verrait la description, le détenteur de la pièce et son empreinte.";
    nothing: "Would see nothing. {}", "Ne verrait rien. {}";
    unknown: "Would see a part that this version of the console cannot describe.", "Verrait une partie que cette version de la console ne sait pas décrire.";
    preview: "See exactly what each partner would read", "Voir exactement ce que lirait chaque partenaire";
    common: "Some words for publication also appear in your assessment or your sources. The preview marks them:", "Certains mots destinés à la publication figurent aussi dans votre évaluation ou vos sources. L’aperçu les surligne :";
    sentence: "nothing is sent until a second person in your ministry has approved it. It can be recalled afterwards, but may already have been read.", "rien n’est envoyé avant l’approbation d’une seconde personne de votre ministère. Le document peut ensuite être rappelé, mais il aura pu être lu.";
    send: "Request approval", "Demander l’approbation";
    nobody: "The marking of this proposal names no partner. Add the partners to the marking before you share it.", "Le marquage de cette proposition ne désigne aucun partenaire. Ajoutez-y les partenaires avant de la partager.";
    edit: "Change the marking", "Modifier le marquage";
    choose: "Select at least one partner.", "Sélectionnez au moins un partenaire.";
    group: "Group {}", "Groupe {}";
    group_note: "Its members that the marking names: {}.", "Ceux de ses membres que le marquage désigne : {}.";
} }

/// Between the codes in the value of a group's choice.
const CODE_SEPARATOR: &str = ".";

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
    let edit = Cell::button(words.edit, format!("/proposals/{}/edit?page=marking", record.id));
    let offer = offer(visit, &record, &proposal.marking).await?;
    let preview = Cell::link(words.preview, format!("/proposals/{}/preview", record.id));
    let has_common = !in_public(&proposal, &common_words(&proposal)).is_empty();
    PageContent::new(title, marking, &Share { words, edit, preview, has_common, offer })?
        .breadcrumbs(vec![(proposal.subject.primary_name().to_owned(), format!("/proposals/{}", record.id))])
        .with_undecided(visit, &record.id)
        .await
}

/// The form for choosing partners for an own record. `None` if its marking names no other state.
pub(in crate::pages) async fn offer(
    visit: &Visit,
    record: &Record,
    marking: &Marking,
) -> Result<Option<CompleteForm>, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    // The node gives no preview for partners that are not in the marking.
    let may_have = |party: &MemberId| marking.releasable_to.contains(party);
    let parties: Vec<MemberId> = roster::others(visit).await?.into_iter().filter(may_have).collect();
    if parties.is_empty() {
        return Ok(None);
    }
    let groups = group_choices(visit, &parties).await;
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
    let parties = visit.choices("parties", words.parties, parties.chain(groups).collect()).hint(words.hint).many();
    let confirm = Confirm::new(language, words.sentence, words.send);
    Ok(Some(CompleteForm::new(visit.form(), vec![parties.into()], confirm).hidden("etag", record.etag.to_string())))
}

/// One choice for each group with several of these parties. Its value is their codes, so that what was shown is what is requested.
async fn group_choices(visit: &Visit, parties: &[MemberId]) -> Vec<Choice> {
    let (language, words) = (visit.language, Words::of(visit.language));
    // Released nodes have no groups, and the form works without them.
    let groups = PartyGroups::get(visit.node()).await.map(|it| it.groups).unwrap_or_default();
    let choices = groups.iter().filter_map(|group| {
        let codes: Vec<&str> = group.parties.iter().filter(|it| parties.contains(it)).map(MemberId::as_str).collect();
        let choice = Choice::new(codes.join(CODE_SEPARATOR), fill(words.group, &[&group.name.to_string()]));
        (codes.len() > 1).then(|| choice.note(fill(words.group_note, &[&language.the_states(&codes)])))
    });
    choices.collect()
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    ask(visit, format!("/proposals/{}", visit.id("id"))).await
}

/// Requests that the record in the address be shared with the chosen partners, then opens another page.
pub(in crate::pages) async fn ask(visit: &Visit, to: String) -> Result<Done, Problem> {
    let parties = chosen_parties(visit, Words::of(visit.language).choose)?;
    let approval =
        ShareRequest::one(visit.parsed_id("id")?, Some(form_etag(visit)?), parties).send(visit.node()).await?;
    // There is no signed command for sharing.
    signatures::deferred(visit, to, approval, |_| false).await
}

/// The parties that were chosen in the form. If there is none, or one is invalid, the error is `choose`.
pub(super) fn chosen_parties(visit: &Visit, choose: &str) -> Result<Vec<MemberId>, Problem> {
    let codes = visit.typed.all("parties").flat_map(|value| value.split(CODE_SEPARATOR));
    let parties: Option<BTreeSet<MemberId>> = codes.map(|party| party.parse().ok()).collect();
    parties.filter(|parties| !parties.is_empty()).map(Vec::from_iter).ok_or_else(|| Problem::field("parties", choose))
}
