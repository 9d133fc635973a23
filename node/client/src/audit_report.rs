//! The auditor's report for a period. The commands and the console both show this one computation.
//!
//! INVARIANT: every figure comes from leaves that were hashed into the checkpoint here, never from the node's search
//! index. The log is read once, and memory does not grow with it.

mod archives;
mod figures;
mod log_state;
mod recalls;
mod sign_off;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::PathBuf;

use comity_core::audit::access::certificate::names_certificate;
use comity_core::audit::access::review::SignOff;
use comity_core::audit::access::{AccessLeaf, DeclaredLoss, LostRange};
use comity_core::audit::anomaly::Rules;
use comity_core::{Marking, MemberId, RecordId, SpiffeId, Timestamp};
use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::Serialize;

use self::archives::ArchivedLeaves;
pub use self::figures::{Figure, Section};
pub use self::log_state::LogState;
use self::recalls::RecallTally;
use self::sign_off::FORMAT;
pub use self::sign_off::{NotSignable, last as last_sign_off, review_of, sign_off, with_findings};
use crate::accesses::{Access, Tally, UnfinishedCalls};
use crate::anomalies::{Anomalies, AnomalySearch, Start, thresholds};
use crate::connection::Node;
use crate::log_check::{LogCheck, LogFault};
use crate::log_proof::Older;
use crate::log_trust::{LogReadStep, NotProven};

/// The most weeks of the chart.
const WEEKS_MAX: usize = 53;
/// Far more than a node has actions and outcomes.
const LEAF_ROWS_MAX: usize = 2_000;
/// How far the node's clock may be ahead of the reader's.
const CLOCK_AHEAD_MAX_S: i64 = 3_600;

/// Which report is wanted.
#[derive(Debug, Clone)]
pub struct ReportOptions {
    /// `None` for the end of the last review, or the beginning of the log.
    pub since: Option<Timestamp>,
    /// `None` for now. No period ends later.
    pub until: Option<Timestamp>,
    /// The zone of the weeks, and of the working hours unless `rules` are given.
    pub zone: TimeZone,
    pub rules: Option<Rules>,
    /// Checkpoints that the log must continue.
    pub older: Vec<Older>,
    /// Files with archived leaves.
    pub archives: Vec<PathBuf>,
}

/// The leaves that a report counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Selection {
    pub start: Start,
    pub until: Timestamp,
    /// The size of the checkpoint.
    pub size: u64,
}

impl Selection {
    /// INVARIANT: a leaf that is written after a sign-off with a time before its end belongs to the next period. So a
    /// clock that is put back hides nothing from the reviews.
    fn after(previous: Option<&SignOff>, since: Option<Timestamp>, until: Timestamp) -> Self {
        let previous = previous.map(|it| &it.review).filter(|review| review.until < until);
        let since = since.or(previous.map(|review| review.next()));
        let late_from = previous.filter(|review| review.is_continued_from(since)).map(|review| review.size);
        Self { start: Start { since, late_from }, until, size: u64::MAX }
    }

    pub fn contains(&self, access: &Access) -> bool {
        let (leaf, at) = (access.leaf, access.record.at);
        leaf < self.size && at <= self.until && self.start.is_reached(leaf, at)
    }
}

/// A report. Its serialized form is what an auditor signs off.
#[derive(Debug, Serialize)]
pub struct Report {
    pub format: &'static str,
    pub member: MemberId,
    /// The log has no markings, so the report has the highest tier that the node may hold.
    pub marking: String,
    /// The period includes both its ends. `None` stands for the beginning of the log.
    pub since: Option<Timestamp>,
    pub until: Timestamp,
    pub zone: String,
    /// The sign-off whose period ends last.
    pub previous: Option<SignOff>,
    pub log: LogState,
    /// Set if archived leaves may belong to the period.
    pub unread_archives: Option<UnreadArchives>,
    /// How many of its leaves have a time before the period, and were written after the previous report.
    pub late: u64,
    /// How many leaves have a time in the future. No report counts them before then.
    pub ahead: u64,
    /// Whether every leaf of the period was read. Otherwise a table without rows is unknown, and not empty.
    pub complete: bool,
    /// How many leaves of the period were read.
    pub total_leaves: u64,
    /// Each of them is in one of these rows. Those that another section explains come first.
    pub leaves: Vec<FigureCount>,
    /// Empty if the leaves do not match the checkpoint.
    pub figures: Vec<FigureCount>,
    /// How many accesses are missing from the figures, because those would be too many.
    pub left_out: u64,
    pub losses: Vec<Loss>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub unfinished: Vec<UnfinishedCall>,
    pub anomalies: Anomalies,
    #[serde(skip)]
    pub selection: Selection,
    #[serde(skip)]
    pub check: LogCheck,
}

/// Leaves of which only the hashes were read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct UnreadArchives {
    pub before_leaf: u64,
    /// The time of that leaf, from which the log was read.
    pub before: Option<Timestamp>,
}

#[derive(Debug, Clone, Serialize)]
pub struct FigureCount {
    #[serde(flatten)]
    pub figure: Figure,
    pub count: u64,
}

/// A loss of leaves that two people declared in the period.
#[derive(Debug, Clone, Serialize)]
pub struct Loss {
    pub leaf: u64,
    pub at: Timestamp,
    pub declared_by: SpiffeId,
    pub approved_by: SpiffeId,
    pub reason: String,
    pub lost: Vec<LostRange>,
}

/// A call that was begun in the period, and whose end is not in the log up to the checkpoint. It may have taken effect.
#[derive(Debug, Clone, Serialize)]
pub struct UnfinishedCall {
    pub leaf: u64,
    pub at: Timestamp,
    pub who: Option<SpiffeId>,
    /// Such as `ApprovalService/DecideApproval`.
    pub call: String,
    /// The ids of what it was about. For a decision, the approval comes first.
    pub about: Vec<String>,
}

impl From<Access> for UnfinishedCall {
    fn from(Access { leaf, record }: Access) -> Self {
        let call = record.begun_call().unwrap_or_default().to_owned();
        let ids = record.touched.into_iter().map(|touched| touched.resource);
        Self { leaf, at: record.at, who: record.who, call, about: ids.filter(|id| !names_certificate(id)).collect() }
    }
}

/// What is counted while the log is read.
#[derive(Debug)]
struct FigureCounter {
    selection: Selection,
    zone: TimeZone,
    previous: Option<SignOff>,
    anomalies: AnomalySearch,
    figures: Tally<Figure>,
    recalls: RecallTally,
    total: u64,
    leaves: BTreeMap<Figure, u64>,
    losses: Vec<Loss>,
    unfinished: UnfinishedCalls,
    archived: Option<UnreadArchives>,
    late: u64,
    /// In seconds. A leaf with a later time is in the future.
    latest: i64,
    ahead: u64,
    /// The leaf after the last one that is not later than the period.
    end_leaf: u64,
    fault: Option<LogFault>,
}

impl FigureCounter {
    fn new(selection: Selection, options: &ReportOptions, previous: Option<SignOff>) -> Self {
        let rules = options.rules.clone().unwrap_or_else(|| thresholds::usual(options.zone.clone()));
        Self {
            // INVARIANT: a sign-off comes after its checkpoint. So one whose leaf is archived, and cannot be compared,
            // takes no leaf that can be read out of the period.
            fault: previous
                .as_ref()
                .filter(|it| !(it.review.size..selection.size).contains(&it.leaf))
                .map(|_| LogFault::SignOff),
            latest: comity_system::now().as_seconds() + CLOCK_AHEAD_MAX_S,
            anomalies: AnomalySearch::new(rules, selection.start),
            zone: options.zone.clone(),
            selection,
            previous,
            figures: Tally::default(),
            recalls: RecallTally::default(),
            total: 0,
            leaves: BTreeMap::new(),
            losses: Vec::new(),
            unfinished: UnfinishedCalls::default(),
            archived: None,
            late: 0,
            ahead: 0,
            end_leaf: 0,
        }
    }

    fn take(&mut self, number: u64, leaf: Option<&AccessLeaf>) {
        let record = match leaf.map(AccessLeaf::read) {
            None => return self.archived = Some(UnreadArchives { before_leaf: number + 1, before: None }),
            Some(Err(_)) => return self.fault = Some(LogFault::UnreadableLeaf),
            Some(Ok(record)) => record,
        };
        if let Some(archived) = &mut self.archived {
            archived.before.get_or_insert(record.at);
        }
        // The node says where the last review ended, and could otherwise take a period out of sight.
        if self.previous.as_ref().is_some_and(|previous| previous.leaf == number && !previous.is_in(&record)) {
            self.fault = Some(LogFault::SignOff);
        }
        let (at, access) = (record.at, Access { leaf: number, record });
        self.ahead += u64::from(at.as_seconds() > self.latest);
        if at <= self.selection.until {
            self.anomalies.take(&access);
            self.end_leaf = number + 1;
        }
        self.take_loss(&access);
        if !self.selection.contains(&access) {
            return self.unfinished.take_end(&access);
        }
        self.unfinished.take(&access);
        self.late += u64::from(Some(at) < self.selection.start.since);
        self.total += 1;
        Figure::each(&access.record, &self.zone, |figure, thing| {
            if figure.is_of_recalls() {
                let record = thing.map(|thing| thing.resource.as_str()).filter(|id| id.parse::<RecordId>().is_ok());
                return record.into_iter().for_each(|record| self.recalls.add(figure.clone(), record));
            }
            if figure.section != Section::Leaves {
                return self.figures.add(figure, &access);
            }
            let fits = self.leaves.len() < LEAF_ROWS_MAX || self.leaves.contains_key(&figure);
            *self.leaves.entry(if fits { figure } else { Figure::other_leaves() }).or_default() += 1;
        });
    }

    /// A loss that is declared after the period can have taken a part of it.
    fn take_loss(&mut self, access: &Access) {
        let Some(loss) = &access.record.loss else { return };
        let at = access.record.at;
        let first_lost = loss.lost.iter().map(|range| range.first).min().unwrap_or(0);
        if self.selection.contains(access) || (at > self.selection.until && first_lost <= self.end_leaf) {
            let DeclaredLoss { declared_by, approved_by, reason, lost, .. } = DeclaredLoss::clone(loss);
            self.losses.push(Loss { leaf: access.leaf, at, declared_by, approved_by, reason, lost });
        }
    }

    /// The times of archived leaves are not known, only that they come before the first leaf that was read.
    fn unread_archives(&self) -> Option<UnreadArchives> {
        let may_be_in_period = |it: &UnreadArchives| {
            it.before.is_none_or(|before| self.selection.start.is_reached(it.before_leaf - 1, before))
        };
        self.archived.filter(may_be_in_period)
    }
}

impl Report {
    /// Proves the whole log, and counts the period. `progress` gets the number of leaves that were read, and of all.
    ///
    /// # Errors
    /// The checkpoints are not valid, or the node did not answer.
    pub async fn make(
        node: &Node,
        options: ReportOptions,
        mut progress: impl FnMut(u64, u64),
    ) -> Result<Self, NotProven> {
        let (previous, now) = (sign_off::last(node).await?, comity_system::now());
        let until = options.until.map_or(now, |until| until.min(now));
        let period = Selection::after(previous.as_ref(), options.since, until);
        let begin = |size| FigureCounter::new(Selection { size, ..period }, &options, previous.clone());
        let mut counting = begin(0);
        let mut archives = ArchivedLeaves::read(Vec::new());
        let read = |reading: LogReadStep<'_>| match reading {
            LogReadStep::Begins { size } => {
                counting = begin(size);
                archives = ArchivedLeaves::read(options.archives.clone());
            }
            LogReadStep::Leaf(number, leaf) => counting.take(number, Some(leaf)),
            LogReadStep::Archived(number, hash) => counting.take(number, archives.take(number, hash).as_ref()),
            LogReadStep::Progress(leaves) => progress(leaves, counting.selection.size),
        };
        let mut check = Box::pin(LogCheck::reading(node, options.older.clone(), read)).await?;
        if matches!(check.fault, None | Some(LogFault::Archives(_))) {
            check.fault = counting.fault.take().or(check.fault);
        }
        let is_void = matches!(check.fault, Some(LogFault::Tampering(_) | LogFault::UnreadableLeaf));
        if is_void {
            counting = begin(counting.selection.size);
        }
        let unread_archives = counting.unread_archives();
        let history_from = counting.archived.map(|archived| archived.before_leaf);
        let FigureCounter {
            mut selection,
            figures,
            recalls,
            losses,
            unfinished,
            anomalies,
            late,
            ahead,
            total,
            leaves,
            ..
        } = counting;
        let left_out = figures.left_out() + recalls.left_out();
        let mut counts = recalls.into_figures(node.member().as_str());
        counts.extend(figures.rows().map(|(figure, seen)| (figure.clone(), seen.times)));
        let mut leaves = Vec::from_iter(leaves.into_iter().map(|(figure, count)| FigureCount { figure, count }));
        leaves.sort_by_key(|row| row.figure.subject.is_empty());
        // A search for the rows of a figure need not read earlier leaves then.
        selection.start.late_from = selection.start.late_from.filter(|_| late > 0);
        Ok(Self {
            format: FORMAT,
            member: node.member(),
            marking: Marking::originator_only(node.row().ceiling).to_string(),
            since: selection.start.since,
            until,
            zone: options.zone.iana_name().unwrap_or("local").to_owned(),
            previous,
            log: LogState::of(&check),
            unread_archives,
            late,
            ahead,
            complete: !is_void && unread_archives.is_none(),
            total_leaves: total,
            leaves,
            left_out,
            figures: counts.into_iter().map(|(figure, count)| FigureCount { figure, count }).collect(),
            losses,
            unfinished: unfinished.into_accesses().into_iter().map(UnfinishedCall::from).collect(),
            anomalies: Anomalies { history_from, ..anomalies.finish() },
            selection,
            check,
        })
    }

    /// The file whose digest a sign-off has.
    pub fn to_json(&self) -> Vec<u8> {
        // INVARIANT: this cannot fail, because all keys are strings.
        [serde_json::to_vec_pretty(self).unwrap_or_default(), b"\n".to_vec()].concat()
    }

    pub fn section(&self, section: Section) -> impl Iterator<Item = &FigureCount> {
        self.figures.iter().filter(move |counted| counted.figure.section == section)
    }

    /// A section as a table: the kinds that occur, and for each subject and object its figure of each kind.
    pub fn grid(&self, section: Section) -> (Vec<&'static str>, Vec<Vec<FigureCount>>) {
        let has = |kind: &&str| self.section(section).any(|counted| counted.figure.kind == *kind);
        let kinds = Vec::from_iter(section.kinds().iter().copied().filter(has));
        let mut rows = BTreeMap::new();
        for FigureCount { figure, count } in self.section(section) {
            let none =
                |kind: &&str| FigureCount { figure: Figure { kind: (*kind).to_owned(), ..figure.clone() }, count: 0 };
            let row =
                rows.entry((&figure.subject, &figure.object)).or_insert_with(|| Vec::from_iter(kinds.iter().map(none)));
            row.iter_mut().filter(|cell| cell.figure == *figure).for_each(|cell| cell.count = *count);
        }
        (kinds, rows.into_values().collect())
    }

    /// The last year's weeks from the first to the last with an access, each by its Monday.
    pub fn weeks(&self) -> Vec<(Date, FigureCount)> {
        let monday = |counted: &FigureCount| Some((counted.figure.subject.parse::<Date>().ok()?, counted.count));
        let counts: BTreeMap<Date, u64> = self.section(Section::Weeks).filter_map(monday).collect();
        let (Some(first), Some(last)) = (counts.keys().next(), counts.keys().last()) else { return Vec::new() };
        let mondays = last.series((-1).weeks()).take_while(|day| day >= first).take(WEEKS_MAX);
        let week =
            |day| (day, FigureCount { figure: Figure::week(day), count: counts.get(&day).copied().unwrap_or(0) });
        Vec::from_iter(mondays).into_iter().rev().map(week).collect()
    }

    /// How many keys each person has used for the first time.
    pub fn new_keys(&self) -> BTreeMap<&SpiffeId, u64> {
        let mut counts = BTreeMap::new();
        for key in self.anomalies.new_keys.iter().filter(|key| !key.is_known) {
            *counts.entry(&key.who).or_default() += 1;
        }
        counts
    }
}
