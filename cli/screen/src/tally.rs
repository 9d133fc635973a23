//! Sums up the answers of a screening, and decides its outcome.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeMap;

use comity_core::counted;
use comity_core::text::shown_text::one_line;
use comity_names::Verdict;
use serde::Serialize;

use crate::alert::Alert;
use crate::answer::{AlertStatus, Answer};
use crate::customer_field::CustomerField;
use crate::customers::FileSummary;
use crate::decision::NOT_CHECKED_DISMISSAL_DAYS;
use crate::outcome::{Interface, NotClearedReason, Outcome, OutcomeKind, ScreeningContext};
use crate::receipt::{Changes, EarlierDecisions, WrittenReceipt};
use crate::words::former_entries;

/// A longer value is cut in a warning.
const SHOWN_VALUE_MAX_CHARS: usize = 60;

#[derive(Default)]
pub struct Tally {
    pub counts: Counts,
    /// The customers with a hit that an earlier screening has not reported.
    to_review: u64,
    /// The hits that an earlier screening has reported, and that nobody has decided.
    undecided: u64,
    confirmed: u64,
    /// The customers who would have fewer hits with a map.
    spared_by_map: u64,
    /// The customers who were not checked, and for whom that is dismissed.
    dismissed_unchecked: u64,
    /// Whether a party was not checked, also of a customer with a hit.
    has_unchecked: bool,
    /// What is said of each certain hit that is dismissed.
    pub dismissed_certain: BTreeMap<Alert, String>,
    has_hits_without_id: bool,
    /// How many customers have a listed namesake, and what is said of the first.
    namesakes: Option<(u64, String)>,
    /// How many customers had a value that was left out, and where the first is.
    unread: BTreeMap<CustomerField, (u64, String)>,
}

/// Each customer is counted once.
#[derive(Clone, Copy, Default, Serialize)]
pub struct Counts {
    pub customers: u64,
    certain: u64,
    possible: u64,
    /// Those among `possible` whose hits are all on former entries.
    former: u64,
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
        self.counts.former += u64::from(!answer.hits.is_empty() && answer.hits.iter().all(|hit| hit.entry.former));
        self.spared_by_map += u64::from(answer.map_may_spare_hits && !answer.hits.is_empty());
        let old_hits = answer.hits.iter().filter(|hit| hit.status == Some(AlertStatus::StillOpen));
        self.undecided += old_hits.filter(|hit| hit.confirmation.is_none()).count() as u64;
        self.dismissed_unchecked += u64::from(answer.not_checked_dismissal.is_some());
        self.has_unchecked |= answer.is_unchecked();
        self.to_review += u64::from(answer.hits.iter().any(|hit| hit.status != Some(AlertStatus::StillOpen)));
        self.confirmed += answer.hits.iter().filter(|hit| hit.confirmation.is_some()).count() as u64;
        for dismissal in
            answer.dismissed.iter().filter(|hit| hit.verdict == Verdict::Certain).flat_map(|hit| &hit.dismissal)
        {
            self.dismissed_certain.insert(dismissal.alert, format!("{}: {}", customer(answer), dismissal.in_words()));
        }
        self.has_hits_without_id |= answer.hits.iter().any(|hit| hit.alert.is_none());
        if let Some(words) = answer.namesakes_in_words() {
            self.namesakes.get_or_insert_with(|| (0, one_line(&format!("{}, {words}", customer(answer))))).0 += 1;
        }
        for field in &answer.unread {
            self.unread.entry(*field).or_insert_with(|| (0, first_unread(answer, *field))).0 += 1;
        }
    }

    /// The counts, and what a reader must know about them.
    pub fn summary(
        &self,
        heading: &ScreeningContext,
        file: &FileSummary,
        receipt: Option<&WrittenReceipt>,
    ) -> Vec<String> {
        let mut lines = vec![self.counts_in_words(file)];
        lines.extend((self.confirmed > 0).then(|| format!("Confirmed as true: {}.", counted(self.confirmed, "hit"))));
        if self.dismissed_unchecked > 0 {
            let who = counted(self.dismissed_unchecked, "customer");
            lines.push(format!("NOT CHECKED BUT DISMISSED: {who}, for {NOT_CHECKED_DISMISSAL_DAYS} days each."));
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
        if self.spared_by_map > 0 {
            lines.push(format!(
                "A map may spare hits of {}, if it declares the columns of names, dates of birth and kinds. {}.",
                counted(self.spared_by_map, "customer"),
                where_to_get_a_map(heading.interface)
            ));
        }
        lines.extend(receipt.and_then(|it| earlier_decisions(it.earlier_decisions)));
        let since = receipt.and_then(|it| it.changes.as_ref()).map(Changes::in_words).unwrap_or_default();
        lines.iter().map(|line| one_line(line)).chain(since).collect()
    }

    fn counts_in_words(&self, file: &FileSummary) -> String {
        let Counts { customers, certain, possible, former, not_checked, dismissed, nothing_found } = self.counts;
        let counts = [
            (certain, format!("{certain} certain")),
            (possible - former, format!("{} possible", possible - former)),
            (former, former_entries(former)),
            (not_checked, format!("{not_checked} NOT CHECKED")),
            (dismissed, format!("{dismissed} dismissed")),
            (nothing_found, format!("{nothing_found} with nothing found")),
        ];
        let counts: Vec<String> = counts.into_iter().filter(|(count, _)| *count > 0).map(|(_, words)| words).collect();
        // Without a column of names, only the rows with a hit have an answer.
        let rows = counted(customers, if file.no_names.is_some() { "row" } else { "customer" });
        if counts.is_empty() { format!("{rows}.") } else { format!("{rows}: {}.", counts.join(", ")) }
    }

    pub fn warnings(
        &self,
        heading: &ScreeningContext,
        file: &FileSummary,
        receipt: Option<&WrittenReceipt>,
    ) -> Vec<String> {
        let unread = self.unread.iter().map(|(field, (count, first))| {
            let customers = counted(count, "customer");
            format!("the {} of {customers} is not usable and was left out{first}", field.in_words())
        });
        let advice = match (file.proposed_map.is_empty(), heading.interface) {
            (true, Interface::Page) => "Enter your number for the customer".to_owned(),
            (true, Interface::Command) => "Give your number for the customer with --id".to_owned(),
            (false, interface) => {
                format!("A map can declare the column of ids, or of accounts. {}", where_to_get_a_map(interface))
            }
        };
        let no_id = format!("a hit without an id cannot be dismissed, and always counts as new. {advice}");
        let no_id = (receipt.is_some() && self.has_hits_without_id).then_some(no_id);
        let since = receipt.and_then(|it| it.changes.as_ref()).map(|it| it.warnings.clone()).unwrap_or_default();
        // The outcome names these only if there is no hit.
        let faults = heading.list_faults.iter().filter(|_| self.to_review > 0).map(|fault| fault.words.clone());
        let doubt = file.doubt().filter(|_| self.to_review > 0);
        faults.chain(doubt).chain(unread).chain(no_id).chain(since).collect()
    }

    pub fn outcome(&self, heading: &ScreeningContext, file: &FileSummary, since: Option<&Changes>) -> Outcome {
        let Counts { customers, not_checked, .. } = self.counts;
        if self.to_review > 0 {
            return Outcome {
                kind: OutcomeKind::Hit,
                words: format!("{} to review", counted(self.to_review, "customer")),
            };
        }
        if customers == 0 {
            return Outcome::failed("the file has no rows below its header");
        }
        if not_checked == customers || file.no_names.is_some() {
            return Outcome::failed("no customer could be checked");
        }
        let mut gaps =
            Vec::from_iter(heading.list_faults.iter().map(|it| (NotClearedReason::List(it.clone()), it.words.clone())));
        gaps.extend(since.iter().flat_map(|it| &it.losses).map(|loss| (NotClearedReason::Losses, loss.clone())));
        gaps.extend(file.doubt().map(|doubt| (NotClearedReason::Rows, doubt)));
        if self.has_unchecked || file.left_out.iter().any(|part| !part.chosen) {
            gaps.push((NotClearedReason::Unchecked, "not all was checked".to_owned()));
        }
        if self.undecided > 0 {
            gaps.push((NotClearedReason::Undecided, format!("nobody has decided {}", counted(self.undecided, "hit"))));
        }
        let no_hit = since.and_then(still_open).unwrap_or_else(|| "no hit".to_owned());
        let (gaps, words): (Vec<NotClearedReason>, Vec<String>) = gaps.into_iter().unzip();
        match gaps.is_empty() {
            true => Outcome { kind: OutcomeKind::Clear, words: no_hit },
            false => {
                Outcome { kind: OutcomeKind::Incomplete(gaps), words: format!("{no_hit}, but {}", words.join("; ")) }
            }
        }
    }
}

/// By its number, or else by its place.
fn customer(answer: &Answer<'_>) -> String {
    match answer.own_id.is_some() || answer.has_reference {
        true => format!("id {}", answer.id),
        false => answer.place_in_words().unwrap_or_else(|| answer.name.clone()),
    }
}

fn first_unread(answer: &Answer<'_>, field: CustomerField) -> String {
    let place = answer.place_in_words().map(|place| format!(", first in {place}"));
    let shown = |value: &String| value.chars().take(SHOWN_VALUE_MAX_CHARS).collect::<String>();
    let value = answer.first_unread.get(&field).map(|value| format!(": “{}”", shown(value)));
    one_line(&String::from_iter(place.into_iter().chain(value)))
}

const fn where_to_get_a_map(interface: Interface) -> &'static str {
    match interface {
        Interface::Command => "--print-map proposes one",
        Interface::Page => "The page offers one to save",
    }
}

fn earlier_decisions(EarlierDecisions { shown, others }: EarlierDecisions) -> Option<String> {
    (shown + others > 0).then(|| {
        format!(
            "Earlier decisions without a seal clear nobody: {shown} shown beside their alerts, {others} with no alert \
             of this run. `comity screen renew` can seal them."
        )
    })
}

/// A headline must not hide alerts that are still open.
fn still_open(since: &Changes) -> Option<String> {
    let oldest = since.oldest_open?.to_jiff().strftime("%F").to_string();
    Some(format!("no new hit ({} still open, the oldest at least since {oldest})", counted(since.still_open, "alert")))
}
