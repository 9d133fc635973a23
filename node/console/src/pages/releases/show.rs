//! One onward release, with the form for the originator's answer.

use comity_client::answer::{OnwardRelease, Record, RecordFilter, ReleaseState, ReleaseTerms};
use comity_core::records::document::IntendedUse;
use comity_core::records::marking::Handling;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{RecordId, RecordKind, Role};

use super::status::{Releases, Status};
use crate::approvals::signatures;
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Tone};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage, address_of, name_of};
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    section: "Onward releases", "Transmissions à un tiers";
    title: "Onward release of “{}” {}", "Transmission de « {} » {}";
    originator: "Originator", "Émetteur";
    by: "Requested by", "Demandeur";
    to: "Recipient", "Destinataire";
    purpose: "Purpose", "Finalité";
    used: "Intended use", "Usage prévu";
    not_named: "not specified", "non précisé";
    which_use: "Permitted use, if you grant it", "Usage autorisé en cas d’accord";
    marking: "Your marking", "Votre marquage";
    why_not: "Reason for refusal", "Motif du refus";
    until: "Expiry", "Expiration";
    answer: "Your ministry’s decision", "Décision de votre ministère";
    yes: "Grant the request", "Accepter la demande";
    no: "Refuse the request", "Refuser la demande";
    reason: "Reason, if you refuse it", "Motif en cas de refus";
    reason_hint: "It is sent {}.", "Il est communiqué {}.";
    sentence: "nothing is sent until a second person in your ministry has approved your decision. A released record can be recalled, but may already have been read.", "rien n’est envoyé avant l’approbation de votre décision par une seconde personne de votre ministère. Un document transmis peut être rappelé, mais aura peut-être déjà été lu.";
    choose: "Select whether to grant or refuse the request.", "Indiquez si vous acceptez ou refusez la demande.";
    write: "Give a reason for the refusal.", "Indiquez le motif du refus.";
    choose_use: "Select one of these uses.", "Sélectionnez l’un de ces usages.";
    withdraw: "Withdraw the request", "Retirer la demande";
    unseen: "Your ministry’s decision was approved, but {} cannot see it. Ask your policy officer whether the sharing policy for that partner allows “Replies and formal messages”.", "La décision de votre ministère a été approuvée, mais elle n’est pas accessible pour {}. Demandez à votre responsable des politiques de partage si la politique applicable à ce partenaire autorise les « Réponses et messages officiels ».";
    again: "Make a new request", "Présenter une nouvelle demande";
    consent: "Consent to use “{}” in court", "Accord pour l’usage en justice de « {} »";
} }

/// The id is that of the request or of its answer.
pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let id: RecordId = context.parsed_id("id")?;
    let releases = Box::pin(Releases::get(context, |it| it.request == Some(id) || it.grant == Some(id))).await?;
    let release = releases.all.first().ok_or(Problem::Missing)?;
    let (status, is_own_record) = (releases.status(release), release.record.originator() == context.person.member);
    let is_consent = release.to == release.requested_by;
    let mut page = RecordPage {
        lead: status.explanation(language),
        warning: Box::pin(unseen_decision(context, release, status)).await?,
        about: about(context, &releases, release),
        ..RecordPage::default()
    };
    match status {
        _ if context.person.role != Role::Operator => {}
        Status::ToAnswer => {
            // Only the record itself says whether it may be used in court.
            let handling = Record::get(context.node(), release.record).await?.marking().map(|marking| marking.handling);
            page.about.extend(handling.map(|handling| {
                let tone = if handling == Handling::Never { Tone::Alarm } else { Tone::Neutral };
                Fact::new(words.marking, Cell::tag(language.term("handling", handling.as_str()), tone))
            }));
            page.form = Some(form(context, release));
        }
        Status::Sent | Status::Blocked | Status::Undelivered(..) | Status::HeldBack => {
            page.links.push(Cell::link(words.withdraw, format!("/records/{id}/withdraw")));
        }
        Status::NotSent | Status::Withdrawn | Status::Refused | Status::Expired
            if !is_own_record && releases.is_held(release.record) =>
        {
            let form = if is_consent { "consent" } else { "release" };
            page.links.push(Cell::link(words.again, format!("/records/{}/{form}", release.record)));
        }
        _ => {}
    }
    let name = name_of(language, &releases.titles, release.record);
    // The originator may have granted it as a lead only.
    let is_for_court = is_consent && release.intended_use == Some(IntendedUse::Proceedings);
    let title =
        fill(if is_for_court { words.consent } else { words.title }, &[&name, &language.to_state(release.to.as_str())]);
    let content = PageContent::new(title, HighestMarking::of(releases.titles.banners()), &page)?;
    let content = content.status(status.tag(language)).breadcrumbs(vec![(words.section.into(), "/releases".into())]);
    if status != Status::AwaitingApproval {
        return Ok(content);
    }
    Box::pin(content.with_undecided(context, if is_own_record { release.record } else { id })).await
}

/// Says that the partner that asked cannot see this ministry's decision. Empty if it can.
async fn unseen_decision(context: &RequestContext, release: &OnwardRelease, status: Status) -> Result<String, Problem> {
    let is_decided = matches!(status, Status::Granted | Status::GrantedAsLead | Status::Refused);
    let Some(grant) = release.grant.filter(|grant| is_decided && grant.originator() == context.person.member) else {
        return Ok(String::new());
    };
    let filter = RecordFilter { id_prefix: grant.to_string(), ..RecordFilter::of_kind(RecordKind::Grant) };
    let (found, _) = Record::list(context.node(), &filter, 1).await?;
    let unseen = found.iter().flat_map(|grant| &grant.all_shares).find(|it| it.sees_nothing && !it.is_held_back);
    let Some(share) = unseen else { return Ok(String::new()) };
    Ok(match share.cause {
        None | Some(NoAccess::Policy) => {
            fill(Words::of(context.language).unseen, &[&context.language.the(share.party.as_str())])
        }
        Some(cause) => context.language.not_sent_to(share.party, cause),
    })
}

fn about(context: &RequestContext, releases: &Releases, release: &OnwardRelease) -> Vec<Fact> {
    let (language, words) = (context.language, Words::of(context.language));
    let address = address_of(release.record).filter(|_| releases.is_held(release.record)).unwrap_or_default();
    let record = Cell::link(name_of(language, &releases.titles, release.record), address);
    let used = release.intended_use.map_or_else(|| words.not_named.to_owned(), |it| language.term("use", it.as_str()));
    let purpose = if release.state == ReleaseState::Refused { words.why_not } else { words.purpose };
    let mut about = vec![
        Fact::new(record_page::Words::of(language).record, record),
        Fact::new(words.originator, language.member(release.record.originator().as_str())),
        Fact::new(words.by, language.member(release.requested_by.as_str())),
        Fact::new(words.to, language.member(release.to.as_str())),
        Fact::new(purpose, release.purpose.as_str()),
        Fact::new(words.used, used),
    ];
    about.extend(release.until.map(|until| Fact::new(words.until, language.end(Some(until)))));
    about
}

fn form(context: &RequestContext, release: &OnwardRelease) -> CompleteForm {
    let (language, words) = (context.language, Words::of(context.language));
    let uses = IntendedUse::ALL.map(|it| {
        let choice = Choice::new(it.as_str(), capitalised(&language.term("use", it.as_str())));
        if release.intended_use == Some(it) { choice.chosen() } else { choice }
    });
    let hint = fill(words.reason_hint, &[&language.to_state(release.requested_by.as_str())]);
    let items = vec![
        context.choices("grant", words.answer, vec![Choice::new("yes", words.yes), Choice::new("no", words.no)]).into(),
        context.choices("intended_use", words.which_use, uses.into()).into(),
        context.field("purpose", words.reason).hint(hint).rows(3).into(),
    ];
    let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
    CompleteForm::new(context.form(), items, confirm)
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let (request, reason): (RecordId, _) = (context.parsed_id("id")?, context.typed("purpose"));
    let approval = match context.typed("grant") {
        "yes" => {
            let named = Some(context.typed("intended_use")).filter(|named| !named.is_empty());
            let intended_use =
                named.map(str::parse).transpose().map_err(|_| Problem::field("intended_use", words.choose_use))?;
            // The other terms are those of the request.
            OnwardRelease::grant(context.node(), request, ReleaseTerms { intended_use, ..Default::default() }).await?
        }
        "no" if reason.is_empty() => return Err(Problem::field("purpose", words.write)),
        "no" => OnwardRelease::refuse(context.node(), request, reason.to_owned()).await?,
        _ => return Err(Problem::field("grant", words.choose)),
    };
    // There is no signed command for sharing.
    Box::pin(signatures::pending_result(context, format!("/releases/{request}"), approval, |_| false)).await
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::language::Language;

    #[test]
    fn every_use_and_handling_has_words() {
        let uses = IntendedUse::ALL.map(|it| ("use", it.as_str()));
        let handlings = [Handling::Free, Handling::WithConsent, Handling::Never].map(|it| ("handling", it.as_str()));
        for (group, code) in uses.into_iter().chain(handlings) {
            assert!(Language::French.known_term(group, code).is_some(), "{group} {code}");
        }
    }
}
