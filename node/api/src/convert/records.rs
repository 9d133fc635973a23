//! Records, onward releases and recalls.

use comity_app::{
    DelistingState, DelistingView, NoAccess, OnwardState, OnwardView, OwnRecord, RecallView, ReceivedCopy,
    RecordStanding, RecordView,
};
use comity_core::document::Purpose;
use comity_core::reached::Reached;
use comity_core::release::Action;
use comity_core::{Cause, MemberId, RecordId, RecordKind, Timestamp};
use comity_proto::v1;
use comity_store::lost::LostRecord;
use comity_store::recalls::ReceivedRecall;
use comity_store::records::StoredShare;
use tonic::Status;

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
pub(crate) fn standing(field: &str, number: i32) -> Result<Option<RecordStanding>, Status> {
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

pub(crate) fn reached(reached: Reached) -> v1::Reached {
    v1::Reached {
        party: reached.party.to_string(),
        record: reached.record.to_string(),
        sees: reached.sees.map_or("", Action::as_str).to_owned(),
        missing: reached.missing,
        missing_codes: reached.missing_codes.into_iter().map(raw_code).collect(),
    }
}

pub(crate) fn own_record(own: OwnRecord, whole: bool) -> v1::Record {
    let state = wire_state(own.standing());
    let OwnRecord { row, ballot, blind, is_struck, struck_from, was_left_out } = own;
    let marking = comity_core::canonical::to_vec(&row.document.marking());
    let share = |(party, share): (MemberId, StoredShare)| {
        let (grant, purpose) =
            share.onward.map(|onward| (onward.grant.to_string(), onward.purpose)).unwrap_or_default();
        let (until, sees_nothing) = (share.until.and_then(time), blind.contains_key(&party));
        let held_back = blind.get(&party) == Some(&NoAccess::HeldBack);
        let annulled = blind.get(&party) == Some(&NoAccess::Annulled);
        v1::Share { party: party.to_string(), until, grant, purpose, sees_nothing, held_back, annulled }
    };
    v1::Record {
        id: row.id.to_string(),
        kind: wire_kind(row.document.kind()),
        originator: row.id.originator().to_string(),
        state: state.into(),
        etag: row.version.to_string(),
        title: row.document.title(),
        title_code: Some(code(&row.document.title_code())),
        banner: row.document.marking().to_string(),
        document: if whole { row.document.to_json() } else { Vec::new() },
        views: Vec::new(),
        author: row.author.to_string(),
        create_time: time(row.created),
        update_time: time(row.updated),
        shares: row.shares.into_iter().map(share).collect(),
        ballot: ballot.map(|b| b.to_string()).unwrap_or_default(),
        about: row.document.about().map(|about| about.to_string()).unwrap_or_default(),
        until: None,
        purpose: String::new(),
        intended_use: String::new(),
        amends: String::new(),
        cautions: Vec::new(),
        is_struck,
        was_left_out,
        struck_from: struck_from.unwrap_or_default(),
        marking,
    }
}

fn received_record(copy: ReceivedCopy, whole: bool) -> v1::Record {
    let views = copy.documents.iter().map(|document| v1::ViewDocument {
        view: document.view.as_str().to_owned(),
        document: document.text.clone().into_bytes(),
    });
    let about = copy.body.as_ref().and_then(|body| body.about());
    let kind = copy.kind();
    let until = copy.discover.until().and_then(time);
    let purpose = copy.discover.terms.and_then(|terms| terms.purpose).unwrap_or_default();
    v1::Record {
        id: copy.record.to_string(),
        kind: wire_kind(kind),
        originator: copy.record.originator().to_string(),
        state: v1::RecordState::Received.into(),
        etag: copy.discover.version.to_string(),
        title: copy.body.as_ref().map(|body| body.title()).unwrap_or_default(),
        title_code: copy.body.as_ref().map(|body| code(&body.title_code())),
        banner: copy.discover.marking.to_string(),
        document: Vec::new(),
        views: if whole { views.collect() } else { Vec::new() },
        author: String::new(),
        create_time: time(copy.received),
        update_time: time(copy.received),
        shares: Vec::new(),
        ballot: String::new(),
        about: about.map(|about| about.to_string()).unwrap_or_default(),
        until,
        intended_use: Purpose::from_text(&purpose).intended_use.map(|it| it.to_string()).unwrap_or_default(),
        purpose,
        amends: String::new(),
        cautions: Vec::new(),
        is_struck: false,
        was_left_out: false,
        struck_from: String::new(),
        marking: Vec::new(),
    }
}

pub(crate) fn record(view: RecordView, whole: bool) -> v1::Record {
    match view {
        RecordView::Own(own) => own_record(*own, whole),
        RecordView::Received(copy) => received_record(*copy, whole),
    }
}

pub(crate) fn delisting_request(view: DelistingView) -> v1::DelistingRequest {
    let DelistingView { id, request, proposer, from, state, ballot, has_left_list, .. } = view;
    let (state, because) = match state {
        DelistingState::NotSent => (v1::DelistingState::NotSent, String::new()),
        DelistingState::Waiting => (v1::DelistingState::Waiting, String::new()),
        DelistingState::Tabled => (v1::DelistingState::Tabled, String::new()),
        DelistingState::Refused(because) => (v1::DelistingState::Refused, because),
        DelistingState::LeftList => (v1::DelistingState::LeftList, String::new()),
    };
    v1::DelistingRequest {
        id: id.to_string(),
        entry: request.entry.to_string(),
        member: id.originator().to_string(),
        proposer: proposer.to_string(),
        received: request.received.to_string(),
        due: request.due.to_string(),
        due_time: time(request.due_time()),
        note: request.note,
        from,
        state: state.into(),
        ballot: ballot.map(|ballot| ballot.to_string()).unwrap_or_default(),
        because,
        has_left_list,
        banner: request.marking.to_string(),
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
    let RecallView { recall, answers, dossiers } = view;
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

pub(crate) fn withheld_share((record, parties): (RecordId, Vec<MemberId>)) -> v1::WithheldShare {
    v1::WithheldShare { record: record.to_string(), parties: parties.iter().map(ToString::to_string).collect() }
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
