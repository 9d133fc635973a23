//! One partner: what it may see, in a sentence; what the policy blocks; what it holds; and since when.

use askama::Template;
use comity_core::Role;

use super::blocked::BlockedAnswers;
use super::confirm::Unconfirmed;
use super::held::HeldRecordsTable;
use super::policy::PartnerPolicy;
use crate::language::texts::{fill, texts};
use crate::layout::page::PageContent;
use crate::layout::parts::{Fact, Listing};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    unconfirmed: "This partner gets nothing new until a policy officer has confirmed or changed this policy.",
        "Ce partenaire ne reçoit rien de nouveau tant qu’un responsable des politiques n’a pas confirmé ou modifié \
        cette politique.";
    title: "What {} may see", "Politique de partage pour {}";
    change: "Change the policy", "Modifier la politique";
    replace: "Replace the policy", "Remplacer la politique";
    blocked: "The messages below were approved, but this policy is blocking them. They will be sent as soon as a \
        policy allows it. If one should not be sent, ask a desk officer to withdraw it.", "Les messages ci-dessous \
        ont été approuvés, mais cette politique les bloque. Ils seront transmis dès qu’une politique le permettra. Si \
        l’un d’eux ne doit pas l’être, demandez à un rédacteur de le retirer.";
    inactive: "This partner is suspended or expelled. It receives nothing new, whatever this policy says, and keeps what \
        it holds until a desk officer takes that back.",
        "Ce partenaire est suspendu ou exclu. Il ne reçoit plus rien, quelle que soit cette politique, et conserve ce \
        qu’il détient tant qu’un rédacteur ne le reprend pas.";
    since: "In force since", "En vigueur depuis le";
    author: "Requested by", "Demandée par";
    approver: "Approved by", "Approuvée par";
    policy: "Text of the policy", "Texte de la politique";
} }

#[derive(Template)]
#[template(path = "partners/show.html")]
struct PartnerPage {
    words: &'static Words,
    sentence: String,
    /// The text and address of the button for a policy officer.
    change: Option<(&'static str, String)>,
    is_by_hand: bool,
    blocked: Option<Listing>,
    text: String,
    about: Vec<Fact>,
    held: Option<HeldRecordsTable>,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let current = PartnerPolicy::of(context).await?;
    let (party, is_officer) = (current.party, context.person.role == Role::Policy);
    let is_by_hand = current.kind.chosen().is_none();
    let blocked = BlockedAnswers::to(context, party).await?;
    let mut held = None;
    let unconfirmed = Unconfirmed::get(context).await?;
    // An auditor learns of records only from the access log, and nobody does while the clearances are unconfirmed.
    if context.person.role != Role::Auditor && !unconfirmed.people {
        held = Some(HeldRecordsTable::by(context, party).await?);
    }
    let marking = held.iter().fold(blocked.marking(), |marking, held| marking.and(&held.marking));
    let is_inactive = !roster::others(context).await?.contains(&party);
    let about = current.policy.as_ref().map(|policy| {
        vec![
            Fact::new(words.since, language.time(policy.apply_time)),
            Fact::new(words.author, context.colleague(&policy.author.to_string())),
            Fact::new(words.approver, context.colleague(&policy.approver.to_string())),
        ]
    });
    let change = if is_by_hand { words.replace } else { words.change };
    let page = PartnerPage {
        words,
        sentence: current.kind.in_words(language, Some(party)),
        is_by_hand,
        change: is_officer.then(|| (change, format!("/partners/{party}/change"))),
        blocked: blocked.listing(context),
        about: about.unwrap_or_default(),
        text: current.policy.map(|policy| policy.text).unwrap_or_default(),
        held,
    };
    PageContent::new(fill(words.title, &[&language.the(party.as_str())]), marking, &page)?
        .cautions(is_inactive.then_some(words.inactive))
        .cautions(unconfirmed.partners.contains(&party).then_some(words.unconfirmed))
        .status(current.kind.tag(language))
        .with_undecided(context, &format!("policy/{party}"))
        .await
}
