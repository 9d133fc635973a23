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
use super::earlier::EarlierCodes;
use super::folder::NAME_START;
use super::lines::{CustomerLine, EndLine, FORMAT, FileSettings, Run, Seal};
use crate::alert::Alert;
use crate::answer::{Answer, ListHit};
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
    /// How many decisions would count if the references and customers' numbers of the file were ids.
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
        let mut earlier = EarlierCodes::still_valid(&self.key, answer);
        self.decide_hits(answer, &mut line, &mut earlier);
        answer.not_checked_alert = self.decided_code(line.not_checked_alert, earlier.not_checked);
        let dismissal = answer.not_checked_alert.and_then(|alert| self.decisions.get(DecisionKind::Dismissal, alert));
        answer.not_checked_dismissal = dismissal.cloned();
        line.not_checked_dismissed = dismissal.is_some();
        self.lapsed += self.lapsed_decisions(answer);
        self.baseline.iter_mut().for_each(|baseline| baseline.mark(answer, &mut line, &earlier));
        answer.dismissed = answer.hits.extract_if(.., |hit| hit.dismissal.is_some()).collect();
        answer.verdict = answer.hits.first().map_or(Verdict::None, |hit| hit.verdict);
        self.write(&line)
    }

    /// INVARIANT: only a hit that can be recognised in a later screening has decisions. Otherwise dismissing one
    /// namesake would clear the listed person, too.
    fn decide_hits(&self, answer: &mut Answer<'_>, line: &mut CustomerLine, earlier: &mut EarlierCodes) {
        for then in earlier.hits.iter_mut().flatten() {
            then.undone = self.decisions.undone_dismissals(then.alert);
        }
        let are_identified: Vec<bool> = answer.hits.iter().map(|hit| answer.identifies(hit)).collect();
        for (at, (hit, recorded)) in answer.hits.iter_mut().zip(&mut line.hits).enumerate() {
            let present = (are_identified.get(at) == Some(&true)).then_some(recorded.alert);
            hit.alert = self.decided_code(present, earlier.hit(at).map(|then| then.alert));
            let Some(alert) = hit.alert else { continue };
            let decision = |kind| self.decisions.get(kind, alert).cloned();
            hit.confirmation = decision(DecisionKind::Confirmation);
            // 0.4.0 dismisses an alert without knowing that it is confirmed.
            hit.dismissal = decision(DecisionKind::Dismissal).filter(|_| hit.confirmation.is_none());
            recorded.dismissed = hit.dismissal.is_some();
            recorded.undone = self.decisions.undone_dismissals(recorded.alert);
        }
    }

    /// The code that people are shown. It is the earlier one while a decision has that, so that `--undo` finds it.
    ///
    /// INVARIANT: a confirmation under either code outweighs a dismissal under the other.
    fn decided_code(&self, present: Option<Alert>, earlier: Option<Alert>) -> Option<Alert> {
        let with = |kind| [present, earlier].into_iter().flatten().find(|it| self.decisions.get(kind, *it).is_some());
        with(DecisionKind::Confirmation).or_else(|| with(DecisionKind::Dismissal)).or(present)
    }

    /// The decisions that rested on something that is no id any more, and that nobody has made again.
    fn lapsed_decisions(&self, answer: &Answer<'_>) -> u64 {
        if answer.hits.is_empty() && answer.not_checked.is_none() {
            return 0;
        }
        let lapsed = EarlierCodes::lapsed(&self.key, answer);
        let is_decided = |alert: Option<Alert>| self.decided_code(None, alert).is_some();
        let is_lapsed = |(at, hit): &(usize, &ListHit<'_>)| {
            let was_decided = lapsed.iter().any(|codes| is_decided(codes.hit(*at).map(|then| then.alert)));
            was_decided && hit.dismissal.is_none() && hit.confirmation.is_none()
        };
        let not_checked = answer.is_unchecked() && lapsed.iter().any(|codes| is_decided(codes.not_checked));
        answer.hits.iter().enumerate().filter(is_lapsed).count() as u64 + u64::from(not_checked)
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
