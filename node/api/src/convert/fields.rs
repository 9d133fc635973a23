//! Single fields, and the messages that several services answer with.

use std::str::FromStr;

use comity_app::{ApprovalView, BatchView, PolicyView, TabledBytes, ToSign};
use comity_core::approvals::action::Act;
use comity_core::approvals::approval::BatchCounts;
use comity_core::approvals::outcome::Outcome;
use comity_core::audit::access::{AccessRecord, ArchivedSegment};
use comity_core::messages::task::Deadline;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::values::canonical;
use comity_core::values::code::Code as _;
use comity_core::{FieldProblem, MemberId, Timestamp};
use comity_proto::v1;
use comity_store::approvals::ApprovalState;
use tonic::Status;

use crate::caller::AccessScope;
use crate::convert::codes::{code, raw_code};
use crate::status;

/// A field that must parse.
pub(crate) fn parse<T>(field: &str, text: &str) -> Result<T, Status>
where
    T: FromStr,
    T::Err: std::fmt::Display,
{
    text.parse().map_err(|e: T::Err| status::field(field, FieldProblem::invalid(e.to_string())))
}

/// A field that may be empty.
pub(crate) fn parse_optional<T>(field: &str, text: &str) -> Result<Option<T>, Status>
where
    T: FromStr,
    T::Err: std::fmt::Display,
{
    if text.is_empty() { Ok(None) } else { parse(field, text).map(Some) }
}

/// A page size within its bounds.
pub(crate) fn page_size(size: i32) -> Result<usize, Status> {
    limit("page_size", size, 50, 200)
}

/// The requested count, within bounds. AIP-158: 0 means the default, and larger values are reduced to `most`.
pub(crate) fn limit(field: &str, wanted: i32, default: usize, most: usize) -> Result<usize, Status> {
    match usize::try_from(wanted) {
        Ok(0) => Ok(default),
        Ok(wanted) => Ok(wanted.min(most)),
        Err(_) => Err(status::field(field, FieldProblem::invalid(format!("is negative: expected 0 to {most}")))),
    }
}

pub(crate) fn time(at: Timestamp) -> Option<prost_types::Timestamp> {
    let micros = at.as_micros();
    let nanos = i32::try_from(micros.rem_euclid(1_000_000) * 1_000).unwrap_or(0);
    Some(prost_types::Timestamp { seconds: at.as_seconds(), nanos })
}

/// The instant of a deadline, and its last day if the deadline is a day.
pub(crate) fn deadline(due: Option<Deadline>) -> (Option<prost_types::Timestamp>, String) {
    let day = if let Some(Deadline::Day(day)) = due { day.to_string() } else { String::new() };
    (due.and_then(|due| time(due.instant())), day)
}

pub(crate) fn from_time(field: &str, at: Option<prost_types::Timestamp>) -> Result<Option<Timestamp>, Status> {
    let Some(at) = at else { return Ok(None) };
    let micros = at.seconds.checked_mul(1_000_000).and_then(|s| s.checked_add(i64::from(at.nanos) / 1_000));
    let at = micros
        .and_then(Timestamp::from_micros)
        .ok_or_else(|| status::field(field, FieldProblem::invalid("is no instant")))?;
    Ok(Some(at))
}

pub(crate) fn names(members: impl IntoIterator<Item = MemberId>) -> Vec<String> {
    members.into_iter().map(|m| m.to_string()).collect()
}

pub(crate) fn approval(view: ApprovalView, whole: bool, scope: &AccessScope) -> v1::Approval {
    // INVARIANT: no approval gets into an answer without a leaf for the titles and names that it has.
    scope.touch_all(view.named_records());
    let now = comity_system::now();
    let banner = view.banner();
    let (a, act) = (view.approval, act(view.act, banner));
    let (command, signatures_needed, signed_by) = match view.signing {
        None => (None, 0, Vec::new()),
        Some(signing) => {
            let needed = i32::try_from(signing.needed).unwrap_or(i32::MAX);
            (signing.command.filter(|_| whole), needed, signing.signed_by)
        }
    };
    let sign = |ToSign { payload_type, payload, tabled }| {
        (v1::SignedCommand { payload_type, payload }, tabled.map(self::tabled))
    };
    let (to_sign, tabled) = command.map(sign).unzip();
    let state = match a.state {
        ApprovalState::Pending if a.has_expired(now) => v1::ApprovalState::Expired,
        ApprovalState::Pending => v1::ApprovalState::Pending,
        ApprovalState::Running => v1::ApprovalState::Running,
        ApprovalState::Done => v1::ApprovalState::Done,
        ApprovalState::Refused => v1::ApprovalState::Refused,
        ApprovalState::Failed => v1::ApprovalState::Failed,
    };
    let expired = (state == v1::ApprovalState::Expired).then(|| Outcome::Expired.to_raw());
    let (outcome, outcome_code) = a.outcome.map_or((String::new(), expired), |stored| (stored.english, stored.code));
    let (due_time, due_day) = deadline(view.due);
    v1::Approval {
        etag: String::new(),
        id: a.id,
        kind: a.kind.as_str().to_owned(),
        state: state.into(),
        author: a.author.to_string(),
        summary: a.summary,
        resource: a.resource,
        create_time: time(a.created),
        expire_time: time(a.expires),
        ballot_due_time: view.ballot_due.and_then(time),
        due_time,
        due_day,
        decided_by: a.decided.and(a.decided_by).map(|id| id.to_string()).unwrap_or_default(),
        lapse_reason: view.lapse.map(|reason| reason.to_string()).unwrap_or_default(),
        late_effect: a.late_effect.map(|effect| effect.to_string()).unwrap_or_default(),
        decide_time: a.decided.and_then(time),
        outcome,
        outcome_code: outcome_code.map(raw_code),
        obstacles: Vec::new(),
        erasure_stops: Vec::new(),
        supplies: Vec::new(),
        details: if whole { canonical::to_vec(&view.action) } else { Vec::new() },
        to_sign,
        signatures_needed,
        signed_by,
        tabled: tabled.flatten(),
        act: Some(act),
        listed_already: Vec::new(),
        consequences: Vec::new(),
        set: view.set.map(set),
        pages: 0,
        warnings: Some(v1::ApprovalWarnings {
            use_not_named: false,
            typed_date: view.warnings.typed_date,
            superseded: false,
            gone: Vec::new(),
            cautions: super::codes::cautions(view.warnings.cautions),
            lose_earlier: view.warnings.lose_earlier.iter().map(ToString::to_string).collect(),
            names_in_links_count: item_count(view.warnings.names_in_links.len()),
            names_in_links: view.warnings.names_in_links.into_iter().take(50).collect(),
            still_named_in: view.warnings.still_named_in.iter().map(ToString::to_string).collect(),
        }),
    }
}

fn set(BatchView { counts, resources, .. }: BatchView) -> v1::ApprovalSet {
    let BatchCounts { items, done, not_done, struck } = counts;
    v1::ApprovalSet {
        items: item_count(items),
        attention: 0,
        done: item_count(done),
        not_done: item_count(not_done),
        struck: item_count(struck),
        resources,
    }
}

pub(super) fn item_count(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

fn act(act: Act, banner: String) -> v1::ApprovalAct {
    v1::ApprovalAct {
        kind: act.kind.name().as_str().to_owned(),
        subject: act.subject,
        parties: names(act.parties),
        entry: act.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        word: act.kind.word(),
        motion: act.motion.as_ref().map(canonical::to_vec).unwrap_or_default(),
        records: i32::try_from(act.records).unwrap_or(i32::MAX),
        banner,
        title_code: act.title.as_ref().map(code),
        intended_use: act.intended_use.map(|it| it.to_string()).unwrap_or_default(),
    }
}

/// A person's signature, not verified yet.
pub(crate) fn signature(field: &str, signature: v1::PersonalSignature) -> Result<EnvelopeSignature, Status> {
    let keyid = parse(&format!("{field}.keyid"), &signature.keyid)?;
    let sig = signature.sig.try_into();
    let sig = sig.map_err(|_| {
        status::field(&format!("{field}.sig"), FieldProblem::InvalidSignature.explained("expected 64 bytes of Ed25519"))
    })?;
    Ok(EnvelopeSignature { keyid, sig })
}

pub(crate) fn policy(view: PolicyView, whole: bool) -> v1::Policy {
    let p = view.applied;
    v1::Policy {
        party: p.party.to_string(),
        version: i64::try_from(p.ordinal).unwrap_or(i64::MAX),
        sha256: p.sha256.to_string(),
        author: p.author.to_string(),
        approver: p.approver.to_string(),
        apply_time: time(p.at),
        text: if whole { p.text } else { String::new() },
        policy_ids: view.ids,
        end_time: view.ends.and_then(time),
    }
}

/// A version that was in force, or clearances.
pub(crate) fn policy_version(applied: comity_store::sharing::policies::PolicyVersion, whole: bool) -> v1::Policy {
    policy(PolicyView { applied, ids: Vec::new(), ends: None }, whole)
}

pub(crate) fn access_record(leaf: u64, record: AccessRecord) -> v1::AccessRecord {
    let touched = record.touched.into_iter().map(|t| v1::TouchedResource {
        resource: t.resource,
        version: t.version.map(|v| v.to_string()).unwrap_or_default(),
        view: t.view.unwrap_or_default(),
        because: t.because,
    });
    v1::AccessRecord {
        leaf,
        time: time(record.at),
        role: record.who.as_ref().map(|w| w.role().as_str().to_owned()).unwrap_or_default(),
        who: record.who.map(|w| w.to_string()).unwrap_or_default(),
        member: record.member.map(|m| m.to_string()).unwrap_or_default(),
        from: record.from,
        action: record.action,
        outcome: record.outcome.as_str().to_owned(),
        reason: record.reason.unwrap_or_default(),
        touched: touched.collect(),
        request_id: record.request_id.unwrap_or_default(),
        count: record.count,
    }
}

/// Leaves that were archived.
pub(crate) fn segment(segment: ArchivedSegment, is_there: bool) -> v1::ArchivedSegment {
    let ArchivedSegment { first, end, file, digest } = segment;
    v1::ArchivedSegment { first, end, file, digest: digest.0.to_vec(), is_there }
}

pub(crate) fn tabled(tabled: TabledBytes) -> v1::Tabled {
    let text = tabled.text.map(|text| v1::PublicText { salt: text.salt.0.to_vec(), text: text.bytes });
    v1::Tabled { payload: tabled.payload, text }
}
