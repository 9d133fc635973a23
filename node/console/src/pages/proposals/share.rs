//! The form for sharing a proposal with partners, with what each of them would see.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::Coded;
use comity_client::answer::{PartyGroups, Record, ShareRequest};
use comity_core::approvals::approval::CautionCode;
use comity_core::records::secret_overlap::{common_words, in_public};
use comity_core::{Marking, MemberId, RecordKind};
use jiff::Timestamp;

use super::record::{form_etag, own_proposal};
use super::would_see::{would_replace, would_see};
use super::{covering_note, shared_evidence};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::Problem;
use crate::pages::editor::marking;
use crate::pages::last_day;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    title: "Share the proposal on {} with partners", "Partager la proposition concernant {} avec des partenaires";
    parties: "Which partners should receive it?", "Quels partenaires doivent recevoir ce document ?";
    hint: "Below each name is what that partner would see under your ministry’s sharing policy.", "Sous chaque nom figure ce que ce partenaire verrait selon la politique de partage de votre ministère.";
    preview: "See exactly what each partner would read", "Voir exactement ce que lirait chaque partenaire";
    common: "Some words for publication also appear in your assessment or your sources. The preview marks them:", "Certains mots destinés à la publication figurent aussi dans votre évaluation ou vos sources. L’aperçu les surligne :";
    sentence: "nothing is sent until a second person in your ministry has approved it. It can be recalled afterwards, but may already have been read.", "rien n’est envoyé avant l’approbation d’une seconde personne de votre ministère. Le document peut ensuite être rappelé, mais il aura pu être lu.";
    send: "Request approval", "Demander l’approbation";
    choose: "Select at least one partner.", "Sélectionnez au moins un partenaire.";
    group: "Group {}", "Groupe {}";
    group_note: "Its members that the marking names: {}.", "Ceux de ses membres que le marquage désigne : {}.";
    nobody: "The marking of this proposal names no partner, so it cannot be shared.",
        "Le marquage de cette proposition ne désigne aucun partenaire : elle ne peut donc pas être partagée.";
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

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let (record, proposal) = own_proposal(context).await?;
    let evidence = Box::pin(shared_evidence::of_proposal(context, &record)).await?;
    let title = fill(words.title, &[proposal.subject.primary_name()]);
    let marking = HighestMarking::of(evidence.iter().chain([&record]).map(|it| it.banner.as_str()));
    let edit = marking::link(context.language, &record, &context.path);
    let offer = offer(context, &record, &proposal.marking, &evidence).await?;
    let preview = Cell::link(words.preview, format!("/proposals/{}/preview", record.id));
    let has_common = !in_public(&proposal, &common_words(&proposal)).is_empty();
    PageContent::new(title, marking, &Share { words, edit, preview, has_common, offer })?
        .breadcrumbs(vec![(proposal.subject.primary_name().to_owned(), format!("/proposals/{}", record.id))])
        .with_undecided(context, &record.id)
        .await
}

/// The form for choosing partners for an own record, and for the evidence and proposals that can go with it.
/// `None` if its marking names no other state.
pub(in crate::pages) async fn offer(
    context: &RequestContext,
    record: &Record,
    marking: &Marking,
    related: &[Record],
) -> Result<Option<CompleteForm>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    // The node gives no preview for partners that are not in the marking.
    let may_have = |party: &MemberId| marking.releasable_to.contains(party);
    let parties: Vec<MemberId> = roster::others(context).await?.into_iter().filter(may_have).collect();
    if parties.is_empty() {
        return Ok(None);
    }
    let groups = group_choices(context, &parties).await;
    let proposals = Box::pin(shared_evidence::choices(context, RecordKind::Proposal, related, &parties)).await?;
    let evidence = Box::pin(shared_evidence::choices(context, RecordKind::Evidence, related, &parties)).await?;
    let has_proposals = record.kind == RecordKind::Proposal || proposals.is_some();
    let request = ShareRequest::one(record.id, Some(record.etag), parties);
    let (reached, mut cautions) = request.preview_with_cautions(context.node()).await?;
    let end = earliest_end(&cautions);
    cautions.retain(|caution| !is_only_the_end(caution, end));
    let has_assessment = record.own_proposal().is_ok_and(|proposal| proposal.assessment.is_some());
    let parties = reached.iter().map(|reached| {
        let choice = Choice::new(reached.party.as_str(), language.member(reached.party.as_str()));
        let is_chosen = context.query.all("parties").any(|code| code == reached.party.as_str());
        let mut note = vec![would_see(language, reached, has_assessment)];
        note.extend(would_replace(language, reached, &cautions));
        Choice { is_chosen, ..choice.note(note.join(" ")) }
    });
    let parties = context.choices("parties", words.parties, parties.chain(groups).collect()).hint(words.hint).many();
    let confirm = Confirm::new(language, words.sentence, words.send);
    let mut items: Vec<Item> = [parties.into()].into_iter().chain(proposals).chain(evidence).collect();
    items.extend(has_proposals.then(|| covering_note::fields(context)).into_iter().flatten());
    items.push(last_day::field(context, end).into());
    let form = CompleteForm::new(context.form(), items, confirm).hidden("etag", record.etag.to_string());
    Ok(Some(form.hidden(last_day::PRESENT_END, end.map(|end| end.to_string()).unwrap_or_default())))
}

/// The form has one end for all partners, so it offers the one that lengthens nobody's access.
fn earliest_end(cautions: &[Coded<CautionCode>]) -> Option<Timestamp> {
    let end = |caution: &Coded<CautionCode>| match caution.code {
        Some(CautionCode::ReplacesTerms { until, .. }) => until.map(|until| until.to_jiff()),
        _ => None,
    };
    cautions.iter().filter_map(end).filter(|end| *end > Timestamp::now()).min()
}

/// Whether a caution is only about an earlier end, which the form offers again anyway.
fn is_only_the_end(caution: &Coded<CautionCode>, end: Option<Timestamp>) -> bool {
    matches!(caution.code, Some(CautionCode::ReplacesTerms { has_purpose: Some(false), until, .. })
        if until.map(|until| until.to_jiff()) == end)
}

/// One choice for each group with several of these parties. Its value is their codes, so that what was shown is what is requested.
async fn group_choices(context: &RequestContext, parties: &[MemberId]) -> Vec<Choice> {
    let (language, words) = (context.language, Words::of(context.language));
    // The form works without the groups, too.
    let groups = PartyGroups::get(context.node()).await.map(|it| it.groups).unwrap_or_default();
    let choices = groups.iter().filter_map(|group| {
        let codes: Vec<&str> = group.parties.iter().filter(|it| parties.contains(it)).map(MemberId::as_str).collect();
        let choice = Choice::new(codes.join(CODE_SEPARATOR), fill(words.group, &[&language.group(&group.name)]));
        (codes.len() > 1).then(|| choice.note(fill(words.group_note, &[&language.the_states(&codes)])))
    });
    choices.collect()
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    ask(context, format!("/proposals/{}", context.id("id"))).await
}

/// Requests that the record in the address and the ticked ones be shared, then opens another page.
pub(in crate::pages) async fn ask(context: &RequestContext, to: String) -> Result<Done, Problem> {
    let parties = chosen_parties(context, Words::of(context.language).choose)?;
    let mut request = ShareRequest::one(context.parsed_id("id")?, Some(form_etag(context)?), parties);
    request.until = last_day::typed_end(context).map_err(|why| Problem::field(last_day::FIELD, why))?;
    request.records.extend(shared_evidence::ticked_records(context)?);
    let note = covering_note::typed(context)?;
    let has_note = note.is_some();
    let approval = request.send_with_note(context.node(), note).await?;
    let warnings = if has_note { covering_note::warnings(context, &approval).await } else { Vec::new() };
    // There is no signed command for sharing.
    let mut done = signatures::pending_result(context, to, approval, |_| false).await?;
    done.message.extend(warnings.iter().map(|warning| format!(" {warning}")));
    Ok(done)
}

/// The parties that were chosen in the form. If there is none, or one is invalid, the error is `choose`.
pub(super) fn chosen_parties(context: &RequestContext, choose: &str) -> Result<Vec<MemberId>, Problem> {
    let codes = context.typed.all("parties").flat_map(|value| value.split(CODE_SEPARATOR));
    let parties: Option<BTreeSet<MemberId>> = codes.map(|party| party.parse().ok()).collect();
    parties.filter(|parties| !parties.is_empty()).map(Vec::from_iter).ok_or_else(|| Problem::field("parties", choose))
}
