//! Writes a receipt while the customers are screened, and sets dismissed hits aside.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use comity_core::Timestamp;
use comity_core::members::calendar::days_after;
use comity_core::values::canonical;
use comity_core::values::canonical::Hex32;
use comity_names::{MATCHER_VERSION, Verdict};
use comity_system::file::{NewFile, ORDINARY};
use serde::Serialize;

use super::baseline::{Baseline, Changes};
use super::folder::{NAME_START, ReceiptFolder};
use super::lines::{CustomerLine, EndLine, FORMAT, FileSettings, Run, Seal};
use crate::alert::Alert;
use crate::answer::Answer;
use crate::decision::{Decision, DecisionKind, NOT_CHECKED_DISMISSAL_DAYS};
use crate::decisions::Decisions;
use crate::key::ReceiptKey;
use crate::left_out::LeftOut;
use crate::screening::Screening;

/// A receipt that leaves no file unless it is finished.
pub struct ReceiptWriter {
    folder: PathBuf,
    run: Run,
    key: ReceiptKey,
    decisions: Decisions,
    baseline: Option<Baseline>,
    file: BufWriter<NewFile>,
    seal: Seal,
    /// The unsealed decisions whose alerts were met, each with whether it was shown because that is undecided.
    met: BTreeMap<(DecisionKind, Alert), bool>,
}

/// A finished receipt.
pub struct WrittenReceipt {
    /// The synced file.
    pub path: PathBuf,
    /// The hash of that file.
    pub sha256: Hex32,
    /// Set if the screening was compared with an earlier one.
    pub changes: Option<Changes>,
    /// The decisions in the folder that have no seal.
    pub earlier_decisions: EarlierDecisions,
}

/// How many decisions clear nobody because they have no seal.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct EarlierDecisions {
    /// They stand beside their alerts.
    pub shown: usize,
    /// No alert of this screening has their codes.
    pub others: usize,
}

impl ReceiptWriter {
    /// Creates the folder if it is missing.
    pub fn begin(
        ReceiptFolder { path: folder, key }: &ReceiptFolder,
        decisions: Decisions,
        baseline: Option<Baseline>,
        screening: &Screening,
        (at, file): (Timestamp, FileSettings),
    ) -> io::Result<Self> {
        let run = Run {
            format: FORMAT.to_owned(),
            at,
            program: env!("CARGO_PKG_VERSION").to_owned(),
            matcher: MATCHER_VERSION,
            min_score: screening.min_score,
            file,
            lists: screening.lists().iter().map(|list| list.version()).collect(),
            key_id: key.id(),
            decisions: Some(decisions.last_seals()),
        };
        fs::create_dir_all(folder)?;
        let file = BufWriter::new(NewFile::beside(&folder.join("unfinished"), ORDINARY)?);
        let mut writer = Self {
            folder: folder.clone(),
            run: run.clone(),
            key: key.clone(),
            decisions,
            baseline,
            file,
            seal: Seal::default(),
            met: BTreeMap::new(),
        };
        writer.write(&run)?;
        Ok(writer)
    }

    /// Where the receipt will be.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Whether hits get a status.
    pub fn has_baseline(&self) -> bool {
        self.baseline.is_some()
    }

    /// Records an answer, gives its hits their codes, decisions and status, and moves the dismissed ones out of them.
    pub fn add(&mut self, answer: &mut Answer<'_>) -> io::Result<()> {
        let mut line = CustomerLine::of(&self.key, answer);
        let earlier = CustomerLine::earlier(&self.key, answer, answer.own_id.as_deref());
        self.decide_hits(answer, &mut line, &earlier);
        self.decide_not_checked(answer, &mut line, &earlier);
        self.baseline.iter_mut().for_each(|baseline| baseline.mark(answer, &mut line, &earlier));
        answer.dismissed = answer.hits.extract_if(.., |hit| hit.dismissal.is_some()).collect();
        answer.verdict = answer.hits.first().map_or(Verdict::None, |hit| hit.verdict);
        self.write(&line)
    }

    /// INVARIANT: only a hit that can be recognised in a later screening has decisions. Otherwise dismissing one
    /// namesake would clear the listed person, too.
    fn decide_hits(&mut self, answer: &mut Answer<'_>, line: &mut CustomerLine, earlier: &CustomerLine) {
        let are_identified: Vec<bool> = answer.hits.iter().map(|hit| answer.identifies(hit)).collect();
        let hits = answer.hits.iter_mut().zip(&mut line.hits).zip(&earlier.hits).zip(are_identified);
        for (((hit, recorded), then), _) in hits.filter(|(_, is_identified)| *is_identified) {
            let decision = |kind| self.decisions.get(kind, recorded.alert).cloned();
            hit.alert = Some(recorded.alert);
            hit.confirmation = decision(DecisionKind::Confirmation);
            hit.dismissal = decision(DecisionKind::Dismissal).filter(|_| hit.confirmation.is_none());
            let is_open = hit.confirmation.is_none() && hit.dismissal.is_none();
            hit.earlier_decision = self.unsealed([recorded.alert, then.alert], is_open);
            recorded.dismissed = hit.dismissal.is_some();
            recorded.undone = self.decisions.undone_dismissals(recorded.alert);
        }
    }

    fn decide_not_checked(&mut self, answer: &mut Answer<'_>, line: &mut CustomerLine, earlier: &CustomerLine) {
        let Some((alert, then)) = line.not_checked_alert.zip(earlier.not_checked_alert) else { return };
        let mut dismissal = self.decisions.get(DecisionKind::Dismissal, alert).cloned();
        let lapsed = dismissal.take_if(|it| days_after(it.at, NOT_CHECKED_DISMISSAL_DAYS) <= self.run.at);
        let unsealed = self.unsealed([alert, then], dismissal.is_none());
        line.not_checked_dismissed = dismissal.is_some();
        answer.not_checked_alert = Some(alert);
        answer.not_checked_dismissal = dismissal;
        answer.not_checked_earlier_decision = lapsed.or(unsealed);
    }

    /// The unsealed decision that is shown beside an open alert with these codes. A confirmation outweighs a dismissal.
    fn unsealed(&mut self, codes: [Alert; 2], is_open: bool) -> Option<Decision> {
        let mut shown = None;
        for alert in DecisionKind::ALL.into_iter().flat_map(|kind| codes.map(|code| (kind, code))) {
            if let Some(decision) = self.decisions.unsealed().get(&alert) {
                *self.met.entry(alert).or_default() |= is_open;
                shown = Some(decision);
            }
        }
        shown.filter(|_| is_open).cloned()
    }

    /// Seals the receipt, and gives it its name.
    pub fn finish(mut self, left_out: &BTreeSet<LeftOut>) -> io::Result<WrittenReceipt> {
        let compared = self.baseline.take().map(|baseline| baseline.finish(&self.run, &self.decisions));
        let (changes, due) = compared.unzip();
        let end = EndLine { left_out: left_out.clone(), due: due.flatten() };
        if end != EndLine::default() {
            self.write(&end)?;
        }
        let (seal, line) = self.seal.finish(&self.key);
        writeln!(self.file, "{line}")?;
        let time = self.run.at.to_jiff().strftime("%Y%m%dT%H%M%SZ");
        let path = self.folder.join(format!("{NAME_START}{time}-{:.12}.jsonl", seal.to_string()));
        self.file.into_inner().map_err(io::IntoInnerError::into_error)?.keep(&path)?;
        self.seal.add(line.as_bytes());
        let earlier_decisions = EarlierDecisions {
            shown: self.met.values().filter(|is_shown| **is_shown).count(),
            others: self.decisions.unsealed().len() - self.met.len(),
        };
        Ok(WrittenReceipt { path, sha256: self.seal.sha256(), changes, earlier_decisions })
    }

    fn write(&mut self, line: &impl Serialize) -> io::Result<()> {
        let line = canonical::to_vec(line);
        self.seal.add(&line);
        self.file.write_all(&line)?;
        self.file.write_all(b"\n")
    }
}
