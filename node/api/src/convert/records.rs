//! Records, onward releases and recalls.

use comity_app::{
    Conversation, DelistingState, DelistingView, HeldRecord, OnwardState, OnwardView, Origin, OwnFacts, RecallView,
    RecordStanding, ShownRecord,
};
use comity_core::audit::access::AccessedResource;
use comity_core::records::document::Purpose;
use comity_core::sharing::holder::Holder;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::{Cause, MemberId, RecordKind, Timestamp};
use comity_proto::v1;
use comity_store::recalls::ReceivedRecall;
use comity_store::recalls::RetainedCopy;
use comity_store::records::StoredShare;
use comity_store::restore::lost::LostRecord;
use tonic::Status;

use crate::caller::AccessScope;
use crate::convert::codes::{code, raw_code};
use crate::convert::fields::time;
use crate::status;

/// A kind; `None` if it is unspecified.
pub(crate) fn kind(field: &str, number: i32) -> Result<Option<RecordKind>, Status> {
    if number == i32::from(v1::RecordKind::Unspecified) {
        return Ok(None);
    }
    let kind = RecordKind::ALL.into_iter().find(|kind| wire_kind(*kind) == number);
    let unknown =
        || status::field(field, Cause::Choice.explained(format!("{number} is no kind of record that this node knows")));
    kind.ok_or_else(unknown).map(Some)
}

/// The number on the wire of the kind that has the same name there.
fn wire_kind(kind: RecordKind) -> i32 {
    let name = format!("RECORD_KIND_{}", kind.as_str().to_ascii_uppercase());
    v1::RecordKind::from_str_name(&name).unwrap_or_default().into()
}

const fn wire_state(standing: RecordStanding) -> v1::RecordState {
    match standing {
        RecordStanding::Draft => v1::RecordState::Draft,
        RecordStanding::Shared => v1::RecordState::Shared,
        RecordStanding::Tabled => v1::RecordState::Tabled,
        RecordStanding::Withdrawn => v1::RecordState::Withdrawn,
        RecordStanding::Recalled => v1::RecordState::Recalled,
        RecordStanding::Received => v1::RecordState::Received,
    }
}

/// A state; `None` if it is unspecified.
pub(crate) fn parse_standing(field: &str, number: i32) -> Result<Option<RecordStanding>, Status> {
    use v1::RecordState as Wire;
    Ok(Some(match Wire::try_from(number) {
        Ok(Wire::Unspecified) => return Ok(None),
        Ok(Wire::Draft) => RecordStanding::Draft,
        Ok(Wire::Shared) => RecordStanding::Shared,
        Ok(Wire::Tabled) => RecordStanding::Tabled,
        Ok(Wire::Withdrawn) => RecordStanding::Withdrawn,
        Ok(Wire::Recalled) => RecordStanding::Recalled,
        Ok(Wire::Received) => RecordStanding::Received,
        Err(_) => {
            return Err(status::field(
                field,
                Cause::Choice.explained(format!("{number} is no state that this node knows")),
            ));
        }
    }))
}

pub(crate) fn release_preview(reached: ReleasePreview) -> v1::Reached {
    v1::Reached {
        party: reached.party.to_string(),
        record: reached.record.to_string(),
        sees: reached.sees.map_or("", ReleaseLevel::as_str).to_owned(),
        missing: reached.missing,
        missing_codes: reached.missing_codes.into_iter().map(raw_code).collect(),
        is_first_share: false,
    }
}

/// INVARIANT: no record gets into an answer without a leaf that says how much of it the answer has.
pub(crate) fn record(shown: ShownRecord, scope: &AccessScope) -> v1::Record {
    record_because(shown, Vec::new(), scope)
}

/// Converts a record, with the reasons for which the reader may have it.
pub(crate) fn record_because(shown: ShownRecord, because: Vec<String>, scope: &AccessScope) -> v1::Record {
    scope.touch(AccessedResource {
        because,
        ..AccessedResource::record(shown.id, Some(shown.version)).by(shown.view())
    });
    let views = shown.views().into_iter();
    let views = views.map(|(view, json)| v1::ViewDocument { view: view.as_str().to_owned(), document: json.into() });
    let common = v1::Record {
        views: views.collect(),
        document: shown.document_json().unwrap_or_default(),
        id: shown.id.to_string(),
        kind: wire_kind(shown.kind),
        originator: shown.id.originator().to_string(),
        state: wire_state(shown.standing).into(),
        etag: shown.version.to_string(),
        title: shown.title,
        title_code: shown.title_code.as_ref().map(code),
        banner: shown.marking.to_string(),
        about: shown.about.map(|about| about.to_string()).unwrap_or_default(),
        ..v1::Record::default()
    };
    match shown.origin {
        Origin::Own(own) => v1::Record {
            marking: comity_core::values::canonical::to_vec(&shown.marking),
            author: own.author.to_string(),
            create_time: time(own.created),
            update_time: time(own.updated),
            shares: shares(&own),
            holders: own.holders.iter().map(holder).collect(),
            may_have_more_holders: own.may_have_more_holders,
            ballot: own.ballot.map(|ballot| ballot.to_string()).unwrap_or_default(),
            is_struck: own.is_struck,
            was_left_out: own.was_left_out,
            struck_from: own.struck_from.unwrap_or_default(),
            ..common
        },
        Origin::Received(copy) => {
            let until = copy.terms.as_ref().and_then(|terms| terms.until);
            let purpose = copy.terms.and_then(|terms| terms.purpose).unwrap_or_default();
            v1::Record {
                create_time: time(copy.received),
                update_time: time(copy.received),
                until: until.and_then(time),
                intended_use: Purpose::from_text(&purpose).intended_use.map(|it| it.to_string()).unwrap_or_default(),
                purpose,
                ..common
            }
        }
    }
}

/// Adds a record's place in the conversation on its proposal.
pub(crate) fn message(shown: ShownRecord, conversation: &Conversation, scope: &AccessScope) -> v1::Record {
    let messages = conversation.messages.iter().map(|(message, _)| message).filter(|it| it.record == shown.id);
    let deliveries = messages.map(|message| v1::MessageDelivery {
        partner: message.partner.to_string(),
        send_time: message.sent.and_then(time),
    });
    v1::Record {
        deliveries: deliveries.collect(),
        is_open_question: conversation.open_questions.contains(&shown.id),
        is_earlier_support: conversation.earlier_support.contains(&shown.id),
        ..record(shown, scope)
    }
}

/// A share that a restore has lost is shown as a paused one, because its party gets nothing new either.
fn shares(record: &OwnFacts) -> Vec<v1::Share> {
    let stored = record.shares.iter().map(|(party, terms)| share(*party, terms, record));
    let lost = record.lost_shares.iter().map(|(party, terms)| {
        let v1::ReportedTerms { party: code, until, purpose } = reported_terms(*party, terms);
        v1::Share {
            party: code,
            until,
            purpose,
            sees_nothing: !record.holders.iter().any(|it| it.party == *party && it.can_read()),
            cause: NoAccess::Withheld.to_string(),
            is_lost: true,
            ..v1::Share::default()
        }
    });
    stored.chain(lost).collect()
}

fn share(party: MemberId, terms: &StoredShare, record: &OwnFacts) -> v1::Share {
    let cause = record.without_access.get(&party);
    // INVARIANT: a party that can read its copy is never said to see nothing.
    let no_access = cause.filter(|_| !record.holders.iter().any(|it| it.party == party && it.can_read()));
    let onward = terms.onward.as_ref();
    v1::Share {
        party: party.to_string(),
        until: terms.until.and_then(time),
        grant: onward.map(|it| it.grant.to_string()).unwrap_or_default(),
        purpose: onward.map(|it| it.purpose.clone()).unwrap_or_default(),
        sees_nothing: no_access.is_some(),
        held_back: no_access == Some(&NoAccess::HeldBack),
        annulled: no_access == Some(&NoAccess::Annulled),
        cause: cause.map(ToString::to_string).unwrap_or_default(),
        is_lost: false,
    }
}

fn holder(holder: &Holder) -> v1::Holder {
    v1::Holder {
        party: holder.party.to_string(),
        version: holder.version.to_string(),
        view: holder.view.as_str().to_owned(),
        send_time: time(holder.since),
        state: holder.state.to_string(),
        is_lost_version: holder.is_lost_version,
    }
}

pub(crate) fn held_record(held: &HeldRecord) -> v1::HeldRecord {
    v1::HeldRecord {
        record: held.record.to_string(),
        banner: held.marking.to_string(),
        holder: Some(holder(&held.holder)),
    }
}

pub(crate) fn retained_copy(retained: RetainedCopy) -> v1::RetainedCopy {
    v1::RetainedCopy {
        record: retained.record.to_string(),
        retain_time: time(retained.since),
        open_version: retained.open.map(|open| open.version.to_string()).unwrap_or_default(),
        closed_versions: retained.closed.iter().map(|closed| closed.version.to_string()).collect(),
    }
}

pub(crate) fn delisting_request(view: DelistingView) -> v1::DelistingRequest {
    let (state, because) = match view.state {
        DelistingState::NotSent => (v1::DelistingState::NotSent, String::new()),
        DelistingState::Waiting => (v1::DelistingState::Waiting, String::new()),
        DelistingState::Tabled => (v1::DelistingState::Tabled, String::new()),
        DelistingState::Refused(because) => (v1::DelistingState::Refused, because),
        DelistingState::LeftList => (v1::DelistingState::LeftList, String::new()),
    };
    v1::DelistingRequest {
        id: view.id.to_string(),
        entry: view.entry.to_string(),
        member: view.id.originator().to_string(),
        proposer: view.proposer.to_string(),
        received: view.received.to_string(),
        due: view.due.to_string(),
        due_time: time(view.due_time),
        note: view.note,
        from: view.from,
        state: state.into(),
        ballot: view.ballot.map(|ballot| ballot.to_string()).unwrap_or_default(),
        because,
        has_left_list: view.has_left_list,
        create_time: time(view.created),
        refuse_time: view.refused.and_then(time),
        banner: view.marking.to_string(),
    }
}

pub(crate) fn onward_release(view: OnwardView) -> v1::OnwardRelease {
    let state = match view.state {
        OnwardState::Open => v1::ReleaseState::Open,
        OnwardState::Granted => v1::ReleaseState::Granted,
        OnwardState::Refused => v1::ReleaseState::Refused,
        OnwardState::Ended => v1::ReleaseState::Ended,
    };
    v1::OnwardRelease {
        request: view.request.map(|id| id.to_string()).unwrap_or_default(),
        grant: view.grant.map(|id| id.to_string()).unwrap_or_default(),
        record: view.record.to_string(),
        requested_by: view.by.to_string(),
        to: view.to.to_string(),
        purpose: view.purpose,
        intended_use: view.intended_use.map(|it| it.to_string()).unwrap_or_default(),
        until: view.until.and_then(time),
        state: state.into(),
    }
}

pub(crate) fn recall(view: RecallView, now: Timestamp) -> v1::Recall {
    let standings: Vec<&str> = (0..view.recall.parties.len()).map(|party| view.standing(party, now)).collect();
    let RecallView { recall, answers, dossiers, marking } = view;
    let parties = recall.parties.into_iter().zip(answers).zip(standings).map(|((party, said), standing)| {
        let (because, backup_days) = said.map(|said| (said.because, said.backup_days)).unwrap_or_default();
        v1::RecallParty {
            party: party.party.to_string(),
            standing: standing.to_owned(),
            because: because.unwrap_or_default(),
            backup_days,
            answer_time: party.answered.and_then(time),
            answer: party.envelope.unwrap_or_default(),
        }
    });
    v1::Recall {
        id: recall.recall.to_string(),
        record: recall.record.to_string(),
        parties: parties.collect(),
        reason: recall.reason,
        author: recall.author.to_string(),
        start_time: time(recall.started),
        banner: marking.to_string(),
        grants: Vec::new(),
        dossiers: dossiers
            .into_iter()
            .map(|to| v1::DossierAddressee { authority: to.authority, case: to.case })
            .collect(),
    }
}

pub(crate) fn lost_record(lost: LostRecord) -> v1::LostRecord {
    v1::LostRecord {
        record: lost.record.to_string(),
        parties: lost.parties.iter().map(ToString::to_string).collect(),
        recall: lost.recall.map(|recall| recall.to_string()).unwrap_or_default(),
    }
}

pub(crate) fn withheld_share(undecided: comity_app::UndecidedRecord) -> v1::WithheldShare {
    let mut parties = Vec::new();
    let mut situations = Vec::new();
    for (situation, of_situation) in undecided.situations {
        let codes: Vec<String> = of_situation.iter().map(MemberId::to_string).collect();
        parties.extend(codes.clone());
        let with_terms = of_situation.iter().filter(|_| situation.has_reported_terms());
        let terms = with_terms.filter_map(|party| Some(reported_terms(*party, undecided.terms.get(party)?))).collect();
        situations.push(v1::SituationAfterRestore { situation: situation.to_string(), parties: codes, terms });
    }
    parties.sort_unstable();
    v1::WithheldShare { record: undecided.record.to_string(), parties, situations }
}

fn reported_terms(party: MemberId, terms: &ShareTerms) -> v1::ReportedTerms {
    let purpose = terms.purpose.as_ref().map(Purpose::to_text).unwrap_or_default();
    v1::ReportedTerms { party: party.to_string(), until: terms.until.and_then(time), purpose }
}

pub(crate) fn received_recall(recall: ReceivedRecall) -> v1::ReceivedRecall {
    v1::ReceivedRecall {
        id: recall.recall.to_string(),
        record: recall.record.to_string(),
        originator: recall.origin.to_string(),
        receive_time: time(recall.received),
        answer: recall.standing().to_owned(),
        deliver_time: recall.delivered.and_then(time),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_record_has_a_number_of_its_own_on_the_wire() {
        for known in RecordKind::ALL {
            assert_eq!(kind("kind", wire_kind(known)).unwrap(), Some(known));
        }
        assert_eq!(kind("kind", 0).unwrap(), None);
        assert!(kind("kind", 99).is_err());
    }
}
