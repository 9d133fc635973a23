//! Converts between a [`ShareRow`] and the columns of the table `share`.

use std::borrow::Borrow;

use comity_core::sharing::release::Share;
use comity_core::sharing::share_row::{
    GivenShare, LostTakeBack, Onward, Report, ReportedCopy, ShareCap, ShareDecision, ShareRow, StoredShare, TakingBack,
};
use comity_core::sharing::share_terms::EndedTerms;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use crate::database::columns::{self, sql_int};
use crate::database::sql::{Row, Value};
use crate::encryption::seal::RecordKey;
use crate::error::StoreError;

const NONE: &str = "none";
pub(crate) const SHARED: &str = "shared";
const TAKEN_BACK: &str = "taken_back";

pub(crate) const PURPOSE: &str = "purpose";
pub(crate) const KEPT: &str = "kept";

/// The columns that are sealed with the record's key, each with the place for which it is sealed.
pub(super) const SEALED: [(&str, &str); 4] =
    [(PURPOSE, PURPOSE), ("after_annulment", "after_annulment"), ("reported_purpose", PURPOSE), (KEPT, KEPT)];

/// A value for each of [`SEALED`].
pub(super) type Secrets = [Option<Vec<u8>>; 4];

/// The columns in the order of [`values`].
pub(super) const INSERT: &str = "INSERT INTO share (record, party, decision, at, newest_approval, ends_at, onward,
    renewed_until, lost_take_back, cap_number, cap_level, before_expulsion, blind, is_paused, reported_version,
    reported_ends_at, reported_granted, is_ended_by_policy, is_extended, purpose, after_annulment,
    reported_purpose, kept)";

/// Stands for kept terms that cannot be read. They count as reported, so that the end of a share does not replace them.
pub(super) const UNREADABLE_TERMS: EndedTerms = EndedTerms {
    version: VersionId::new([0; 16]),
    intended_use: None,
    until: None,
    has_purpose: None,
    grant: None,
    reported: Some(Timestamp::MAX),
    erased_grant: None,
};

/// Reads a row. `secrets` are its opened values, and an empty one stands for a value that does not open.
pub(super) fn share_row(row: &Row, secrets: Secrets) -> Result<ShareRow, StoreError> {
    let [purpose, after_annulment, reported_purpose, kept] = secrets;
    let text = |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).into_owned();
    let newest_approval = columns::count(row, "newest_approval")?;
    let decision = match columns::text(row, "decision")?.as_str() {
        NONE => ShareDecision::None,
        SHARED => {
            let purpose = purpose.map(text).unwrap_or_default();
            let onward = columns::parsed_if_any(row, "onward")?.map(|grant| Onward { grant, purpose });
            ShareDecision::Shared(GivenShare {
                terms: StoredShare { until: columns::instant_if_any(row, "ends_at")?, onward },
                at: columns::instant(row, "at")?,
                newest_approval,
                renewed_until: columns::instant_if_any(row, "renewed_until")?,
                lost_take_back: lost_take_back(row)?,
                cap: cap(row)?,
                // An entry that cannot be read leaves the annulment's pause.
                after_annulment: after_annulment.and_then(|entry| text(entry).parse().ok()),
                is_before_expulsion: flag(row, "before_expulsion")?,
            })
        }
        TAKEN_BACK => {
            let at = columns::instant_if_any(row, "at")?;
            ShareDecision::TakenBack(TakingBack { at, newest_approval, is_blind: flag(row, "blind")? })
        }
        _ => return Err(StoreError::Corrupt { column: "decision" }),
    };
    Ok(ShareRow {
        decision,
        is_paused: flag(row, "is_paused")?,
        reported: reported_copy(row)?.map(|copy| Report { copy, purpose: reported_purpose.map(text) }),
        kept: kept.map(|terms| canonical::from_slice(&terms).unwrap_or(UNREADABLE_TERMS)),
    })
}

/// The texts of a row that must be sealed.
pub(super) fn secrets(row: &ShareRow) -> Secrets {
    let share = row.share();
    [
        share.and_then(|share| share.terms.purpose()).map(Vec::from),
        share.and_then(|share| share.after_annulment.as_ref()).map(|entry| entry.to_string().into_bytes()),
        row.reported.as_ref().and_then(|report| report.purpose.as_deref()).map(Vec::from),
        row.kept.map(|terms| if terms == UNREADABLE_TERMS { Vec::new() } else { canonical::to_vec(&terms) }),
    ]
}

/// The values for [`INSERT`].
pub(super) fn values((record, party): (RecordId, MemberId), row: &ShareRow, sealed: Secrets) -> [Value; 23] {
    let (decision, newest_approval, is_blind) = match &row.decision {
        ShareDecision::None => (NONE, 0, false),
        ShareDecision::Shared(share) => (SHARED, share.newest_approval, false),
        ShareDecision::TakenBack(taking_back) => (TAKEN_BACK, taking_back.newest_approval, taking_back.is_blind),
    };
    let share = row.share();
    let cap = share.and_then(|share| share.cap);
    let copy = row.reported.as_ref().map(|report| report.copy);
    let time = |time: Option<Timestamp>| Value::from(time.map(Timestamp::as_micros));
    let flag = |is_so: bool| Value::from(i64::from(is_so));
    let [purpose, after_annulment, reported_purpose, kept] = sealed;
    [
        record.to_string().into(),
        party.as_str().into(),
        decision.into(),
        time(row.decided_at()),
        sql_int(newest_approval).into(),
        time(share.and_then(|share| share.terms.until)),
        share.and_then(|share| share.terms.grant()).map(|grant| grant.to_string()).into(),
        time(share.and_then(|share| share.renewed_until)),
        share.map_or(0, |share| code_of(share.lost_take_back)).into(),
        cap.map(|cap| sql_int(cap.number)).into(),
        cap.and_then(|cap| cap.most).map(|most| most.as_str().to_owned()).into(),
        flag(share.is_some_and(|share| share.is_before_expulsion)),
        flag(is_blind),
        flag(row.is_paused),
        copy.map(|copy| copy.version.to_string()).into(),
        time(copy.and_then(|copy| copy.terms.until)),
        flag(copy.is_some_and(|copy| copy.terms.granted)),
        flag(copy.is_some_and(|copy| copy.is_ended_by_policy)),
        flag(copy.is_some_and(|copy| copy.extends_share)),
        purpose.into(),
        after_annulment.into(),
        reported_purpose.into(),
        kept.into(),
    ]
}

/// Reads the terms of a share from the columns `ends_at`, `onward` and `purpose`.
///
/// INVARIANT: a grant without a readable purpose is damage, because it would otherwise be a plain share.
pub(crate) fn terms<K: Borrow<RecordKey>>(
    row: &Row,
    key: impl FnOnce() -> Result<K, StoreError>,
) -> Result<StoredShare, StoreError> {
    let until = columns::instant_if_any(row, "ends_at")?;
    let Some(grant) = columns::parsed_if_any(row, "onward")? else { return Ok(StoredShare { until, onward: None }) };
    let sealed = columns::bytes_if_any(row, PURPOSE)?.unwrap_or_default();
    let purpose = String::from_utf8(key()?.borrow().open(PURPOSE, &sealed)?);
    let purpose = purpose.map_err(|_| StoreError::Corrupt { column: PURPOSE })?;
    Ok(StoredShare { until, onward: Some(Onward { grant, purpose }) })
}

pub(crate) fn reported_copy(row: &Row) -> Result<Option<ReportedCopy>, StoreError> {
    let Some(version) = columns::parsed_if_any(row, "reported_version")? else { return Ok(None) };
    let until = columns::instant_if_any(row, "reported_ends_at")?;
    Ok(Some(ReportedCopy {
        version,
        terms: Share { until, granted: flag(row, "reported_granted")? },
        is_ended_by_policy: flag(row, "is_ended_by_policy")?,
        extends_share: flag(row, "is_extended")?,
    }))
}

/// A level that cannot be read allows nothing.
fn cap(row: &Row) -> Result<Option<ShareCap>, StoreError> {
    let Some(number) = row.get::<Option<i64>>("cap_number")? else { return Ok(None) };
    let most = columns::text_if_any(row, "cap_level")?.and_then(|level| columns::action(&level, "cap_level").ok());
    Ok(Some(ShareCap { most, number: number.unsigned_abs() }))
}

fn lost_take_back(row: &Row) -> Result<LostTakeBack, StoreError> {
    let code: i64 = row.get("lost_take_back")?;
    let all = [LostTakeBack::No, LostTakeBack::Open, LostTakeBack::Decided];
    all.into_iter().find(|it| code_of(*it) == code).ok_or(StoreError::Corrupt { column: "lost_take_back" })
}

const fn code_of(state: LostTakeBack) -> i64 {
    match state {
        LostTakeBack::No => 0,
        LostTakeBack::Open => 1,
        LostTakeBack::Decided => 2,
    }
}

fn flag(row: &Row, column: &'static str) -> Result<bool, StoreError> {
    Ok(row.get::<i64>(column)? != 0)
}
