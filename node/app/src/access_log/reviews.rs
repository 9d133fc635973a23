//! What auditors put into the log: reports of readers, and sign-offs. The store notes the sign-off that reaches
//! furthest, since leaves are archived.

use comity_core::audit::access::readers::leaf_of_report;
use comity_core::audit::access::review::{REVIEW, Review, SIGNED_OFF, SignOff};
use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_core::messages::reason::Reason;
use comity_core::values::canonical::{self, Hex32};
use comity_core::values::quarter::Quarter;
use comity_core::{FieldProblem, RecordId, SpiffeId, Timestamp, Violations};
use comity_store::database::metadata::StoreMetadata;

use crate::access_log::AccessLog;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// How far the clock of an auditor's desk may be ahead.
const CLOCK_AHEAD_MAX_S: i64 = 3_600;
/// A quarter begins at most this much later in an auditor's zone than in UTC.
const ZONES_BEHIND_S: i64 = 12 * 3_600;

impl AccessLog {
    /// The sign-off whose period ends last.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn last_sign_off(&self) -> Result<Option<SignOff>, AppError> {
        last_in(&*self.notes.lock().await).await
    }

    /// Writes the leaf of a sign-off. `key` names the auditor's key, and `from` is their address.
    ///
    /// # Errors
    /// The checkpoint is not of this log, or the period has not ended or leaves a gap.
    #[boxed]
    pub async fn sign_off(
        &self,
        who: &SpiffeId,
        (from, key): (String, AccessedResource),
        review: Review,
    ) -> Result<SignOff, AppError> {
        let (notes, at) = (self.notes.lock().await, comity_system::now());
        let last = last_in(&notes).await?.map(|last| last.review);
        let refuse = |field: &str, problem: String| Err(Violations::one(field, FieldProblem::invalid(problem)).into());
        if review.since > Some(review.until) || review.until.as_seconds() > at.as_seconds() + CLOCK_AHEAD_MAX_S {
            return refuse(
                "review.until",
                "expected an instant after the period's beginning, and not after now".into(),
            );
        }
        // INVARIANT: no time after the first sign-off stays unreviewed.
        if let Some(last) = last.as_ref().filter(|last| !last.is_continued_from(review.since)) {
            let problem = format!("the last review ends at {}: make a report that begins there", last.until);
            return refuse("review.since", problem);
        }
        if let (None, Some(since)) = (&last, review.since)
            && let Some(quarter) = self.skipped_quarter(since, at).await?
        {
            let problem = format!("the first review must begin with {quarter} or earlier: leave out the beginning");
            return refuse("review.since", problem);
        }
        let is_own = review.origin == self.access_log_origin()
            && review.size <= self.stored.head().size
            && self.stored.root_at(review.size).await.map_err(InternalError::from)? == review.root;
        if !is_own {
            let problem = "the report is of another log, or this one was restored since: make it again".to_owned();
            return Err(AppError::Conflict { reason: Reason::VersionChanged, problem });
        }
        let record = AccessRecord {
            who: Some(who.clone()),
            member: Some(self.members.member()),
            touched: [review.touched(), vec![key]].concat(),
            ..AccessRecord::new(at, from, SIGNED_OFF)
        };
        let leaf = self.stored.append(record).await.map_err(InternalError::from)?;
        let signed = SignOff { leaf, who: who.clone(), at, review };
        if last.is_none_or(|last| last.until < signed.review.until) {
            let text = String::from_utf8_lossy(&canonical::to_vec(&signed)).into_owned();
            notes.set(REVIEW, text).await.map_err(InternalError::Store)?;
        }
        Ok(signed)
    }

    /// Writes the leaf for a report of a record's readers, and returns its number.
    ///
    /// # Errors
    /// The record is this member's own, or the log cannot be written.
    #[boxed]
    pub async fn log_readers_report(&self, record: RecordId, sha256: Hex32) -> Result<u64, AppError> {
        if record.originator() == self.members.member() {
            let problem = FieldProblem::OwnRecord.explained("is this member's own: nobody gets a report on it");
            return Err(Violations::one("record", problem).into());
        }
        Ok(self.stored.append(leaf_of_report(comity_system::now(), sha256)).await.map_err(InternalError::from)?)
    }

    /// The first quarter that has ended and is not signed off. Before any sign-off, the last one that the log has.
    pub(crate) async fn unreviewed_quarter(&self, now: Timestamp) -> Result<Option<Quarter>, AppError> {
        let ended = Quarter::of(now).previous();
        if let Some(last) = self.last_sign_off().await? {
            return Ok(Some(last.review.next_quarter()).filter(|quarter| *quarter <= ended));
        }
        Ok(self.has_leaves_until(ended.end()).await?.then_some(ended))
    }

    /// The quarter, the last or the current one, whose leaves a first review that begins at `since` would leave out.
    async fn skipped_quarter(&self, since: Timestamp, now: Timestamp) -> Result<Option<Quarter>, AppError> {
        let ended = Quarter::of(now).previous();
        let quarter = if self.has_leaves_until(ended.end()).await? { ended } else { Quarter::of(now) };
        let begins_later = since.as_seconds() > quarter.previous().end().as_seconds() + ZONES_BEHIND_S + 1;
        Ok((begins_later && self.has_leaves_until(since).await?).then_some(quarter))
    }

    async fn has_leaves_until(&self, until: Timestamp) -> Result<bool, AppError> {
        Ok(self.stored.archived() > 0 || self.stored.last_until(until).await.map_err(AppError::of_search)?.is_some())
    }
}

async fn last_in(notes: &StoreMetadata) -> Result<Option<SignOff>, AppError> {
    let text = notes.get(REVIEW).await.map_err(InternalError::Store)?;
    let corrupt = |error: serde_json::Error| InternalError::Corrupt { what: REVIEW, problem: error.to_string() };
    Ok(text.map(|text| serde_json::from_str(&text)).transpose().map_err(corrupt)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_node::{TestNode, operator};

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    #[tokio::test]
    async fn a_quarter_is_a_task_until_sign_offs_without_a_gap_reach_its_end() {
        let node = TestNode::new().await;
        let log = &node.access_log;
        let due = async |now| log.unreviewed_quarter(at(now)).await.unwrap().map(|quarter| quarter.to_string());
        log.record_access(AccessRecord::new(at("2020-02-01T00:00:00Z"), "x", "x")).await.unwrap();
        assert_eq!(due("2020-03-31T23:00:00Z").await, None);
        assert_eq!(due("2020-04-01T00:00:00Z").await.unwrap(), "Q1 2020");

        let checkpoint = log.access_checkpoint().await.unwrap().checkpoint;
        let review = |since: Option<&str>, until| Review {
            since: since.map(at),
            until: at(until),
            origin: checkpoint.origin.clone(),
            size: checkpoint.size,
            root: checkpoint.root,
            report_sha256: Hex32([1; 32]),
            unread_archives: false,
        };
        let sign = async |review| {
            let caller = (String::new(), AccessedResource::resource("key/00"));
            log.sign_off(&operator(), caller, review).await.map_err(|error| error.reason())
        };
        for (since, now, skipped) in [
            ("2020-01-01T05:00:00Z", "2020-04-10T00:00:00Z", None),
            ("2020-01-20T00:00:00Z", "2020-04-10T00:00:00Z", None),
            ("2020-03-01T00:00:00Z", "2020-03-10T00:00:00Z", Some("Q1 2020")),
            ("2020-04-01T00:00:00Z", "2020-04-10T00:00:00Z", Some("Q1 2020")),
            ("2020-04-01T05:00:00Z", "2020-07-10T00:00:00Z", None),
        ] {
            let found = log.skipped_quarter(at(since), at(now)).await.unwrap().map(|quarter| quarter.to_string());
            assert_eq!(found.as_deref(), skipped, "{since} {now}");
        }
        let now = comity_system::now();
        let just_now = Review { since: Some(now), until: now, ..review(None, "2020-03-01T00:00:00Z") };
        assert_eq!(sign(just_now).await, Err(Reason::FieldInvalid));

        // The quarter ends in Tokyo.
        let first = sign(review(None, "2020-03-31T14:59:59.999999Z")).await.unwrap();
        assert!(first.is_in(&log.stored.leaves(first.leaf, 1).await.unwrap()[0].record().unwrap()));
        assert_eq!(due("2020-06-30T00:00:00Z").await, None);
        assert_eq!(due("2021-01-01T00:00:00Z").await.unwrap(), "Q2 2020");

        let next = review(Some("2020-03-31T15:00:00Z"), "2020-07-01T00:00:00Z");
        for (wrong, reason) in [
            (review(Some("2020-04-01T00:00:00Z"), "2020-07-01T00:00:00Z"), Reason::FieldInvalid),
            (review(None, "2999-01-01T00:00:00Z"), Reason::FieldInvalid),
            (Review { root: Hex32([0; 32]), ..next.clone() }, Reason::VersionChanged),
            (Review { size: 1_000, ..next.clone() }, Reason::VersionChanged),
        ] {
            assert_eq!(sign(wrong).await, Err(reason));
        }
        let second = sign(next).await.unwrap();
        sign(review(None, "2020-03-01T00:00:00Z")).await.unwrap();
        assert_eq!(log.last_sign_off().await.unwrap(), Some(second), "an earlier period does not take it back");
    }
}
