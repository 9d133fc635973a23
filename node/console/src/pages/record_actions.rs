//! What can be done with a record of any kind: release, withdraw, recall or erase an own one; retain a partner's, or
//! request its onward release.

mod consent;
pub(super) mod erase;
mod grant;
mod recall;
mod release;
mod retain;
mod withdraw;

use comity_client::answer::{Record, RecordState};
use comity_core::Role;
use comity_core::messages::rpc::Rpc;
use comity_core::records::document::IntendedUse;
use comity_core::records::marking::Handling;

use crate::language::texts::texts;
use crate::layout::page::Page;
use crate::layout::parts::Cell;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/records/{id}/withdraw",
        call: Rpc::named("RecordService/WithdrawRecord"),
        in_navigation: None,
        show: |context| Box::pin(withdraw::show(context)),
        send: Some(|context| Box::pin(withdraw::send(context))),
    },
    Page {
        path: "/records/{id}/recall",
        call: Rpc::named("RecallService/StartRecall"),
        in_navigation: None,
        show: |context| Box::pin(recall::show(context)),
        send: Some(|context| Box::pin(recall::send(context))),
    },
    Page {
        path: "/records/{id}/erase",
        call: Rpc::named("PersonalDataService/EraseRecord"),
        in_navigation: None,
        show: |context| Box::pin(erase::show(context)),
        send: Some(|context| Box::pin(erase::send(context))),
    },
    Page {
        path: "/records/{id}/release",
        call: Rpc::named("ReleaseService/RequestRelease"),
        in_navigation: None,
        show: |context| Box::pin(release::show(context)),
        send: Some(|context| Box::pin(release::send(context))),
    },
    Page {
        path: "/records/{id}/grant",
        call: Rpc::named("ReleaseService/AnswerRelease"),
        in_navigation: None,
        show: |context| Box::pin(grant::show(context)),
        send: Some(|context| Box::pin(grant::send(context))),
    },
    Page {
        path: "/records/{id}/retain",
        call: Rpc::named("RecallService/HoldCopy"),
        in_navigation: None,
        show: |context| Box::pin(retain::show(context)),
        send: Some(|context| Box::pin(retain::send(context))),
    },
    Page {
        path: "/records/{id}/consent",
        call: Rpc::named("ReleaseService/RequestRelease"),
        in_navigation: None,
        show: |context| Box::pin(consent::show(context)),
        send: Some(|context| Box::pin(consent::send(context))),
    },
];

texts! { struct Words {
    withdraw: "Withdraw", "Retirer";
    recall: "Recall from partners", "Rappeler auprès des partenaires";
    recall_status: "See the status of the recall", "Voir le suivi du rappel";
    release: "Request onward release", "Demander la transmission à un tiers";
    retain: "Manage retention of your copy", "Gérer la conservation de votre copie";
    erase: "Erase this record", "Effacer ce document";
} }

/// The links to what this person can do with the record now.
pub(super) fn links(context: &RequestContext, record: &Record) -> Vec<Cell> {
    let words = Words::of(context.language);
    let may_erase = context.person.role == Role::Operator && record.originator == context.person.member;
    let erase = may_erase.then(|| Cell::destructive(words.erase, format!("/records/{}/erase", record.id)));
    let actions = match record.state {
        RecordState::Recalled => {
            return [Cell::link(words.recall_status, format!("/recalls/{}", record.id))]
                .into_iter()
                .chain(erase)
                .collect();
        }
        _ if context.person.role != Role::Operator => return Vec::new(),
        RecordState::Unknown => return Vec::new(),
        RecordState::Received => [Some((words.release, "release")), Some((words.retain, "retain"))],
        RecordState::Withdrawn => [None, Some((words.recall, "recall"))],
        // An open ballot is withdrawn on its own page, and an adopted one not at all.
        RecordState::Draft | RecordState::Shared | RecordState::Tabled => [
            record.ballot.is_none().then_some((words.withdraw, "withdraw")),
            may_have_left(record).then_some((words.recall, "recall")),
        ],
    };
    let needs_consent = record.state == RecordState::Received
        && record.marking().is_some_and(|it| match it.handling {
            Handling::Free => record.intended_use == Some(IntendedUse::Lead),
            handling => IntendedUse::Proceedings.is_allowed_by(handling),
        });
    let grant = grant::is_offered(context, record).then(|| (grant::Words::of(context.language).title, "grant"));
    std::iter::once(grant)
        .chain(actions)
        .chain([needs_consent.then(|| (consent::title(context.language), "consent"))])
        .flatten()
        .map(|(text, page)| {
            let to = format!("/records/{}/{page}", record.id);
            if matches!(page, "withdraw" | "recall") { Cell::destructive(text, to) } else { Cell::link(text, to) }
        })
        .chain(erase)
        .collect()
}

/// Whether a partner may ever have received an own record.
fn may_have_left(record: &Record) -> bool {
    record.was_released
        || record.state != RecordState::Draft
        || !record.all_shares.is_empty()
        || !record.held_by.is_empty()
}
