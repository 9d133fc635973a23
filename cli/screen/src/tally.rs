//! Sums up the answers of a screening, and decides its outcome.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::shown_text::one_line;
use comity_core::{Timestamp, counted};
use comity_names::Verdict;
use serde::Serialize;
use serde_json::Value;

use crate::alert::Alert;
use crate::answer::{AlertStatus, Answer};
use crate::customer_field::CustomerField;
use crate::customers::FileSummary;
use crate::lists::ListInfo;
use crate::receipt::{Changes, WrittenReceipt};

/// What is known of a screening before it begins.
pub struct Heading {
    pub at: Timestamp,
    /// The name of the file, or of the one customer.
    pub screened: String,
    /// About the lists.
    pub warnings: Vec<String>,
    /// The lists that are older than they may be, in words.
    pub too_old: Vec<String>,
}

/// The result of a screening that has reached the end of its file.
pub struct Outcome {
    pub kind: OutcomeKind,
    pub words: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OutcomeKind {
    Hit,
    Clear,
    /// There is no hit, but that does not clear everybody.
    Incomplete {
        is_too_old: bool,
        has_losses: bool,
        has_gaps: bool,
    },
    NobodyChecked,
}

#[derive(Default)]
pub struct Tally {
    pub counts: Counts,
    /// The customers with a hit that an earlier screening has not reported.
    to_review: u64,
    confirmed: u64,
    /// The customers who were not checked, and for whom that is dismissed.
    dismissed_unchecked: u64,
    /// Whether a party was not checked, also of a customer with a hit.
    has_unchecked: bool,
    /// What is said of each certain hit that is dismissed.
    pub dismissed_certain: BTreeMap<Alert, String>,
    has_hits_without_id: bool,
    /// How many customers have a listed namesake, and what is said of the first.
    namesakes: Option<(u64, String)>,
    /// How many customers had a value that was left out, and the id of the first.
    unread: BTreeMap<CustomerField, (u64, String)>,
}

/// Each customer is counted once.
#[derive(Clone, Copy, Default, Serialize)]
pub struct Counts {
    pub customers: u64,
    certain: u64,
    possible: u64,
    not_checked: u64,
    dismissed: u64,
    nothing_found: u64,
}

impl Tally {
    pub fn add(&mut self, answer: &Answer<'_>) {
        self.counts.customers += 1;
        let has_dismissal = !answer.dismissed.is_empty() || answer.not_checked_dismissal.is_some();
        *match (answer.verdict, answer.is_unchecked()) {
            (Verdict::Certain, _) => &mut self.counts.certain,
            (Verdict::Possible, _) => &mut self.counts.possible,
            (Verdict::None, true) => &mut self.counts.not_checked,
            (Verdict::None, false) if has_dismissal => &mut self.counts.dismissed,
            (Verdict::None, false) => &mut self.counts.nothing_found,
        } += 1;
        self.dismissed_unchecked += u64::from(answer.not_checked_dismissal.is_some());
        self.has_unchecked |= answer.is_unchecked();
        self.to_review += u64::from(answer.hits.iter().any(|hit| hit.status != Some(AlertStatus::StillOpen)));
        self.confirmed += answer.hits.iter().filter(|hit| hit.confirmation.is_some()).count() as u64;
        for dismissal in
            answer.dismissed.iter().filter(|hit| hit.verdict == Verdict::Certain).flat_map(|hit| &hit.dismissal)
        {
            self.dismissed_certain.insert(dismissal.alert, format!("id {}: {}", answer.id, dismissal.in_words()));
        }
        self.has_hits_without_id |= answer.hits.iter().any(|hit| hit.alert.is_none());
        if let Some(words) = answer.namesakes_in_words() {
            self.namesakes.get_or_insert_with(|| (0, one_line(&format!("id {}, {words}", answer.id)))).0 += 1;
        }
        for field in &answer.unread {
            self.unread.entry(*field).or_insert_with(|| (0, one_line(&answer.id))).0 += 1;
        }
    }

    /// The counts, and what a reader must know about them.
    pub fn summary(&self, file: &FileSummary, receipt: Option<&WrittenReceipt>) -> Vec<String> {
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
        // Without a column of names, only the rows with a hit have an answer.
        let rows = counted(customers, if file.no_names.is_some() { "row" } else { "customer" });
        let mut lines = vec![format!("{rows}{}.", counts.replacen(',', ":", 1))];
        lines.extend((self.confirmed > 0).then(|| format!("Confirmed as true: {}.", counted(self.confirmed, "hit"))));
        if self.dismissed_unchecked > 0 {
            let who = counted(self.dismissed_unchecked, "customer");
            lines.push(format!("NOT CHECKED BUT DISMISSED: {who}. Compare them with each new listing yourself."));
        }
        lines.extend(
            self.dismissed_certain.iter().map(|(alert, said)| format!("CERTAIN BUT DISMISSED: {alert}, {said}.")),
        );
        lines.extend(
            file.left_out.iter().map(|it| format!("{}: {it}.", if it.chosen { "Left out" } else { "NOT SCREENED" })),
        );
        lines.extend(self.namesakes.iter().map(|(count, first)| {
            format!("Namesakes: {} with a listed name. For {first}.", counted(count, "customer"))
        }));
        lines.extend(receipt.filter(|it| it.lapsed > 0).map(|it| lapsed(it.lapsed, file)).unwrap_or_default());
        let since = receipt.and_then(|it| it.changes.as_ref()).map(Changes::in_words).unwrap_or_default();
        lines.iter().map(|line| one_line(line)).chain(since).collect()
    }

    pub fn warnings(&self, receipt: Option<&WrittenReceipt>) -> Vec<String> {
        let unread = self.unread.iter().map(|(field, (count, first))| {
            let (field, customers) = (field.as_str(), counted(count, "customer"));
            format!("{field}: a value of {customers} is not usable and was left out, first at id {first}")
        });
        let no_id = "hits of customers without an id cannot be dismissed, and always count as new: give each an id, \
            or a party to a payment its account, under a header such as `Beneficiary IBAN`. Any other number \
            needs its bank, as under `Beneficiary Bank`. An account does not count if another column repeats the name: a \
            map can `ignore` that one";
        let no_id = (receipt.is_some() && self.has_hits_without_id).then(|| no_id.to_owned());
        let since = receipt.and_then(|it| it.changes.as_ref()).map(|it| it.warnings.clone()).unwrap_or_default();
        unread.chain(no_id).chain(since).collect()
    }

    pub fn outcome(
        &self,
        file: &FileSummary,
        lists: &[ListInfo],
        too_old: &[String],
        since: Option<&Changes>,
    ) -> Outcome {
        let Counts { customers, not_checked, .. } = self.counts;
        let is_whole = !self.has_unchecked
            && lists.iter().all(|list| list.left_out == 0)
            && file.left_out.iter().all(|part| part.chosen);
        let no_hit = since.and_then(still_open).unwrap_or_else(|| "no hit".to_owned());
        let losses = since.map(|it| it.losses.as_slice()).unwrap_or_default();
        let gaps = (!is_whole).then(|| "not all was checked".to_owned());
        let faults = Vec::from_iter(too_old.iter().chain(losses).cloned().chain(gaps));
        let incomplete = OutcomeKind::Incomplete {
            is_too_old: !too_old.is_empty(),
            has_losses: !losses.is_empty(),
            has_gaps: !is_whole,
        };
        let (kind, words) = match self.to_review {
            0 if customers == 0 => (OutcomeKind::NobodyChecked, "the file has no rows below its header".to_owned()),
            0 if not_checked == customers || file.no_names.is_some() => {
                (OutcomeKind::NobodyChecked, "no customer could be checked".to_owned())
            }
            0 if faults.is_empty() => (OutcomeKind::Clear, no_hit),
            0 => (incomplete, format!("{no_hit}, but {}", faults.join("; "))),
            hits => (OutcomeKind::Hit, format!("{} to review", counted(hits, "customer"))),
        };
        Outcome { kind, words }
    }
}

/// Says that decisions have lapsed, and gives the lines of the map that keeps them.
fn lapsed(decisions: u64, file: &FileSummary) -> Vec<String> {
    let said = format!(
        "LAPSED: {}, because a reference identifies no customer, and a customer's number no payment. If it is your \
         own number for each row, --map FILE with these lines keeps them, but never for payments:",
        counted(decisions, "earlier decision")
    );
    // A string of JSON is one of TOML, too.
    let lines = file.map_with_ids.iter().map(|(header, field)| format!("{} = \"{field}\"", Value::from(&**header)));
    [said].into_iter().chain(lines).collect()
}

/// A headline must not hide alerts that nobody has decided.
fn still_open(since: &Changes) -> Option<String> {
    let oldest = since.oldest_open?.to_jiff().strftime("%F").to_string();
    Some(format!("no new hit ({} still open, the oldest at least since {oldest})", counted(since.still_open, "alert")))
}
