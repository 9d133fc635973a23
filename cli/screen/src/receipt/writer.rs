//! Writes a receipt while the customers are screened, and sets dismissed hits aside.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use comity_core::canonical::Hex32;
use comity_core::{Timestamp, canonical};
use comity_names::{MATCHER_VERSION, Verdict};
use comity_system::file::{NewFile, ORDINARY};
use serde::Serialize;

use super::baseline::{Baseline, Changes};
use super::folder::NAME_START;
use super::lines::{CustomerLine, EndLine, FORMAT, FileSettings, Run, Seal};
use crate::answer::Answer;
use crate::decisions::{DecisionKind, Decisions};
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
    lapsed: u64,
}

/// A finished receipt.
pub struct WrittenReceipt {
    /// The synced file.
    pub path: PathBuf,
    /// The hash of that file.
    pub sha256: Hex32,
    /// Set if the screening was compared with an earlier one.
    pub changes: Option<Changes>,
    /// How many decisions would count if the references of the file were ids.
    pub(crate) lapsed: u64,
}

impl ReceiptWriter {
    /// Creates the folder if it is missing.
    pub fn begin(
        folder: &Path,
        key: ReceiptKey,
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
        };
        fs::create_dir_all(folder)?;
        let file = BufWriter::new(NewFile::beside(&folder.join("unfinished"), ORDINARY)?);
        let mut writer = Self {
            folder: folder.to_owned(),
            run: run.clone(),
            key,
            decisions,
            baseline,
            file,
            seal: Seal::default(),
            lapsed: 0,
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
        // INVARIANT: only a customer with an id has dismissals. Otherwise one namesake would clear the listed person, too.
        if answer.is_identified() {
            for (hit, recorded) in answer.hits.iter_mut().zip(&mut line.hits) {
                let decision = |kind| self.decisions.get(kind, recorded.alert).cloned();
                (hit.alert, hit.confirmation) = (Some(recorded.alert), decision(DecisionKind::Confirmation));
                // 0.4.0 dismisses an alert without knowing that it is confirmed.
                hit.dismissal = decision(DecisionKind::Dismissal).filter(|_| hit.confirmation.is_none());
                recorded.dismissed = hit.dismissal.is_some();
                recorded.undone = self.decisions.undone_dismissals(recorded.alert);
            }
        }
        answer.not_checked_alert = line.not_checked_alert;
        let dismissal = line.not_checked_alert.and_then(|alert| self.decisions.get(DecisionKind::Dismissal, alert));
        answer.not_checked_dismissal = dismissal.cloned();
        line.not_checked_dismissed = dismissal.is_some();
        self.lapsed += self.lapsed_decisions(answer);
        self.baseline.iter_mut().for_each(|baseline| baseline.mark(answer, &mut line));
        answer.dismissed = answer.hits.extract_if(.., |hit| hit.dismissal.is_some()).collect();
        answer.verdict = answer.hits.first().map_or(Verdict::None, |hit| hit.verdict);
        self.write(&line)
    }

    /// The decisions that were made while a reference counted as an id, and that nobody has made again.
    fn lapsed_decisions(&self, answer: &Answer<'_>) -> u64 {
        if !answer.has_reference || (answer.hits.is_empty() && answer.not_checked.is_none()) {
            return 0;
        }
        let customer = self.key.customer(Some(&answer.id), answer);
        let hits = answer.hits.iter().zip(self.key.alerts(customer, answer));
        let undecided = hits.filter(|(hit, _)| hit.dismissal.is_none() && hit.confirmation.is_none());
        let not_checked = self.key.not_checked_alert(customer, answer).filter(|_| answer.is_unchecked());
        let alerts = undecided.map(|(_, alert)| alert).chain(not_checked);
        let kinds = [DecisionKind::Dismissal, DecisionKind::Confirmation];
        alerts.filter(|alert| kinds.iter().any(|kind| self.decisions.get(*kind, *alert).is_some())).count() as u64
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
        Ok(WrittenReceipt { path, sha256: self.seal.sha256(), changes, lapsed: self.lapsed })
    }

    fn write(&mut self, line: &impl Serialize) -> io::Result<()> {
        let line = canonical::to_vec(line);
        self.seal.add(&line);
        self.file.write_all(&line)?;
        self.file.write_all(b"\n")
    }
}
