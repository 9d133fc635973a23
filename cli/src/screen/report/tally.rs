//! Sums up the answers of a screening, and decides its exit code.

use std::collections::BTreeMap;

use comity_core::counted;
use comity_names::Verdict;
use comity_screen::{Alert, AlertStatus, Answer, Changes, CustomerField, FileSummary, ListInfo};
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::page::one_line;

#[derive(Default)]
pub(super) struct Tally {
    pub(super) counts: Counts,
    /// The customers with a hit that an earlier screening has not reported.
    to_review: u64,
    confirmed: u64,
    /// Whether a party was not checked, also of a customer with a hit.
    has_unchecked: bool,
    /// What is said of each certain hit that is dismissed.
    pub(super) dismissed_certain: BTreeMap<Alert, String>,
    has_hits_without_id: bool,
    /// How many customers have a listed namesake, and what is said of the first.
    namesakes: Option<(u64, String)>,
    /// How many customers had a value that was left out, and the id of the first.
    unread: BTreeMap<CustomerField, (u64, String)>,
}

/// Each customer is counted once.
#[derive(Clone, Copy, Default, Serialize)]
pub(super) struct Counts {
    pub(super) customers: u64,
    certain: u64,
    possible: u64,
    not_checked: u64,
    dismissed: u64,
    nothing_found: u64,
}

impl Tally {
    pub(super) fn add(&mut self, answer: &Answer<'_>) {
        self.counts.customers += 1;
        let has_dismissal = !answer.dismissed.is_empty() || answer.not_checked_dismissal.is_some();
        *match (answer.verdict, answer.is_unchecked()) {
            (Verdict::Certain, _) => &mut self.counts.certain,
            (Verdict::Possible, _) => &mut self.counts.possible,
            (Verdict::None, true) => &mut self.counts.not_checked,
            (Verdict::None, false) if has_dismissal => &mut self.counts.dismissed,
            (Verdict::None, false) => &mut self.counts.nothing_found,
        } += 1;
        self.has_unchecked |= answer.is_unchecked();
        self.to_review += u64::from(answer.hits.iter().any(|hit| hit.status != Some(AlertStatus::StillOpen)));
        self.confirmed += answer.hits.iter().filter(|hit| hit.confirmation.is_some()).count() as u64;
        for dismissal in
            answer.dismissed.iter().filter(|hit| hit.verdict == Verdict::Certain).flat_map(|hit| &hit.dismissal)
        {
            self.dismissed_certain.insert(dismissal.alert, format!("id {}: {}", answer.id, dismissal.in_words()));
        }
        self.has_hits_without_id |= !answer.is_identified() && !answer.hits.is_empty();
        if let Some(words) = answer.namesakes_in_words() {
            self.namesakes.get_or_insert_with(|| (0, one_line(&format!("id {}, {words}", answer.id)))).0 += 1;
        }
        for field in &answer.unread {
            self.unread.entry(*field).or_insert_with(|| (0, one_line(&answer.id))).0 += 1;
        }
    }

    /// The counts, and what a reader must know about them.
    pub(super) fn summary(&self, file: &FileSummary) -> Vec<String> {
        let Counts { customers, certain, possible, not_checked, dismissed, nothing_found } = self.counts;
        let counts = [
            (certain, "certain"),
            (possible, "possible"),
            (not_checked, "NOT CHECKED"),
            (dismissed, "dismissed"),
            (nothing_found, "with nothing found"),
        ];
        let counts: String =
            counts.iter().filter(|it| it.0 > 0).map(|(count, what)| format!(", {count} {what}")).collect();
        let mut lines = vec![format!("{}{}.", counted(customers, "customer"), counts.replacen(',', ":", 1))];
        lines.extend((self.confirmed > 0).then(|| format!("Confirmed as true: {}.", counted(self.confirmed, "hit"))));
        lines.extend(
            self.dismissed_certain.iter().map(|(alert, said)| format!("CERTAIN BUT DISMISSED: {alert}, {said}.")),
        );
        lines.extend(
            file.left_out.iter().map(|it| format!("{}: {it}.", if it.chosen { "Left out" } else { "NOT SCREENED" })),
        );
        lines.extend(self.namesakes.iter().map(|(count, first)| {
            format!("Namesakes: {} with a listed name. For {first}.", counted(count, "customer"))
        }));
        lines.iter().map(|line| one_line(line)).collect()
    }

    pub(super) fn warnings(&self, has_receipt: bool) -> Vec<String> {
        let unread = self.unread.iter().map(|(field, (count, first))| {
            let (field, customers) = (field.as_str(), counted(count, "customer"));
            format!("{field}: a value of {customers} is not usable and was left out, first at id {first}")
        });
        let no_id = "hits of customers without an id cannot be dismissed, and always count as new: give each an id";
        unread.chain((has_receipt && self.has_hits_without_id).then(|| no_id.to_owned())).collect()
    }

    /// The result in words. A hit is returned as a failure, for its exit code.
    pub(super) fn outcome(
        &self,
        file: &FileSummary,
        lists: &[ListInfo],
        too_old: &[String],
        since: Option<&Changes>,
        is_strict: bool,
    ) -> Result<String, Failure> {
        let Counts { customers, not_checked, .. } = self.counts;
        let is_whole = !self.has_unchecked
            && lists.iter().all(|list| list.left_out == 0)
            && file.left_out.iter().all(|part| part.chosen);
        let no_hit = since.and_then(still_open).unwrap_or_else(|| "no hit".to_owned());
        let losses = since.map(|it| it.losses.as_slice()).unwrap_or_default();
        let gaps = (!is_whole).then(|| "not all was checked".to_owned());
        let faults = Vec::from_iter(too_old.iter().chain(losses).cloned().chain(gaps));
        let incomplete = format!("{no_hit}, but {}", faults.join("; "));
        let next = [
            (!too_old.is_empty(), "fetch that list again, or give --max-age LIST=DAYS if it is the newest"),
            (!losses.is_empty(), "bring back what is missing, or add --accept-losses once if it is right"),
            (!is_whole, "correct what is named above, and repeat this"),
        ];
        let next = Vec::from_iter(next.into_iter().filter(|(applies, _)| *applies).map(|(_, next)| next));
        match self.to_review {
            0 if customers == 0 => Err(Failure::error("the file has no rows below its header")),
            0 if not_checked == customers => Err(Failure::error("no customer could be checked")),
            0 if faults.is_empty() => Ok(no_hit),
            0 if is_strict => Err(Failure::new(Exit::Incomplete, incomplete).next(next.join("; "))),
            0 => Ok(incomplete),
            hits => Err(Failure::new(Exit::Hit, format!("{} to review", counted(hits, "customer")))),
        }
    }
}

/// A headline must not hide alerts that nobody has decided.
fn still_open(since: &Changes) -> Option<String> {
    let oldest = since.oldest_open?.to_jiff().strftime("%F").to_string();
    Some(format!("no new hit ({} still open, the oldest at least since {oldest})", counted(since.still_open, "alert")))
}
