//! What people have decided about alerts: `dismissals.jsonl` has the false positives, and `confirmations.jsonl` the
//! true hits. Lines are only added, and the last one about an alert counts.
//!
//! INVARIANT: only a sealed line counts. Its seal is a keyed hash of it and of all lines before it, and receipts name
//! the last seal. So without the key, nobody can add or change a decision, or remove one that a receipt names.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use comity_core::text::unicode::in_utf_8;
use comity_core::values::canonical::{self, Hex32};
use comity_system::file::{self, ORDINARY};

use crate::alert::Alert;
use crate::decision::{Decision, DecisionKind, LastSeals};
use crate::key::ReceiptKey;

const LOCK: &str = ".dismissals.lock";

/// The decisions in a folder of receipts.
#[derive(Debug, Default)]
pub struct Decisions {
    in_force: BTreeMap<(DecisionKind, Alert), Decision>,
    /// Those without a seal that were neither taken back nor made again.
    unsealed: BTreeMap<(DecisionKind, Alert), Decision>,
    /// Today's code of each earlier code whose decision was renewed. Filed results still have the earlier one.
    renewed: BTreeMap<(DecisionKind, Alert), Alert>,
    /// The alerts with a sealed line, even one that takes a decision back.
    decided: BTreeSet<Alert>,
    /// How often a dismissal of each alert was taken back.
    undone: BTreeMap<Alert, u32>,
    seals: BTreeSet<Hex32>,
    last_seals: LastSeals,
}

/// A file of decisions as it was read.
struct DecisionFile {
    text: Vec<u8>,
    /// The hash of all its lines. Their spaces and ends do not count, so that saving it in an editor breaks no seal.
    chain: Hex32,
}

#[derive(Debug, thiserror::Error)]
pub enum DecisionsError {
    #[error("{}: {source}", path.display())]
    Io { path: PathBuf, source: io::Error },
    #[error("{}: line {line}: {problem}", path.display())]
    Line { path: PathBuf, line: usize, problem: canonical::InvalidJson },
    #[error("{}: line {line}: expected a reason, and `{}` as its decision", path.display(), kind.state())]
    Incomplete { path: PathBuf, line: usize, kind: DecisionKind },
    #[error("{}: line {line} or one before it was edited, or was sealed with another key", path.display())]
    Edited { path: PathBuf, line: usize },
    #[error("{} is missing or was shortened: it lacks a decision that {} names", path.display(), receipt.display())]
    Shortened { path: PathBuf, receipt: PathBuf },
    #[error("{alert} is {}; nothing was changed", earlier.state())]
    Contradicts { alert: Alert, earlier: DecisionKind },
}

impl Decisions {
    /// Reads both files. `named` has receipts with the seals that the files must still have.
    pub(crate) fn read(
        folder: &Path,
        key: &ReceiptKey,
        named: &[(PathBuf, LastSeals)],
    ) -> Result<Self, DecisionsError> {
        let mut all = Self::default();
        for kind in DecisionKind::ALL {
            all.read_file(folder, key, kind, named)?;
        }
        Ok(all)
    }

    /// Seals and adds those lines of one kind that change something, all or none, and returns them. A decision on an
    /// alert in `repeatable` is added even if that alert is decided.
    pub(crate) fn add(
        (folder, key, named): (&Path, &ReceiptKey, &[(PathBuf, LastSeals)]),
        kind: DecisionKind,
        lines: Vec<Decision>,
        repeatable: &BTreeSet<Alert>,
    ) -> Result<Vec<Decision>, DecisionsError> {
        let path = folder.join(kind.file());
        let failed = |source| DecisionsError::Io { path: path.clone(), source };
        // Another person's lock file may be only readable.
        let lock = File::create(folder.join(LOCK)).or_else(|error| File::open(folder.join(LOCK)).map_err(|_| error));
        let lock = lock.map_err(failed)?;
        lock.lock().map_err(failed)?;
        let mut known = Self::default();
        let earlier = kind.other();
        known.read_file(folder, key, earlier, named)?;
        let contradicts = |it: &&Decision| {
            it.says(kind) == Some(true) && known.get(earlier, known.todays_code(earlier, it.alert)).is_some()
        };
        if let Some(line) = lines.iter().find(contradicts) {
            return Err(DecisionsError::Contradicts { alert: line.alert, earlier });
        }
        let DecisionFile { mut text, mut chain } = known.read_file(folder, key, kind, named)?;
        text.extend(text.last().is_some_and(|last| *last != b'\n').then_some(b'\n'));
        let mut added = Vec::new();
        for mut line in lines {
            if known.is_changed_by(kind, &line) || (line.says(kind) == Some(true) && repeatable.contains(&line.alert)) {
                line.seal = Some(seal(key, chain, &line));
                chain = chain_hash(chain, &line);
                text.extend(canonical::to_vec(&line).into_iter().chain(*b"\n"));
                known.apply(kind, line.clone());
                added.push(line);
            }
        }
        if !added.is_empty() {
            file::write(&path, &text, ORDINARY).map_err(failed)?;
        }
        Ok(added)
    }

    pub(crate) fn get(&self, kind: DecisionKind, alert: Alert) -> Option<&Decision> {
        self.in_force.get(&(kind, alert))
    }

    /// The decisions without a seal, which clear nobody.
    pub(crate) fn unsealed(&self) -> &BTreeMap<(DecisionKind, Alert), Decision> {
        &self.unsealed
    }

    /// The alerts about which somebody has sealed anything.
    pub(crate) fn decided(&self) -> &BTreeSet<Alert> {
        &self.decided
    }

    pub(crate) fn undone_dismissals(&self, alert: Alert) -> Option<u32> {
        self.undone.get(&alert).copied()
    }

    pub(crate) fn last_seals(&self) -> LastSeals {
        self.last_seals
    }

    /// Applies the lines of a file.
    fn read_file(
        &mut self,
        folder: &Path,
        key: &ReceiptKey,
        kind: DecisionKind,
        named: &[(PathBuf, LastSeals)],
    ) -> Result<DecisionFile, DecisionsError> {
        let path = folder.join(kind.file());
        let text = match fs::read(&path) {
            Ok(bytes) => in_utf_8(bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(source) => return Err(DecisionsError::Io { path, source }),
        };
        let mut chain = Hex32([0; 32]);
        for (bytes, line) in text.split(|byte| *byte == b'\n').zip(1..).filter(|it| !it.0.trim_ascii().is_empty()) {
            let read = match canonical::from_slice::<Decision>(bytes) {
                Ok(read) => read,
                Err(problem) => return Err(DecisionsError::Line { path, line, problem }),
            };
            if read.reason.trim().is_empty() || read.says(kind).is_none() || read.says(kind.other()).is_some() {
                return Err(DecisionsError::Incomplete { path, line, kind });
            }
            if read.seal.is_some_and(|found| found != seal(key, chain, &read)) {
                return Err(DecisionsError::Edited { path, line });
            }
            chain = chain_hash(chain, &read);
            self.apply(kind, read);
        }
        match named.iter().find(|(_, seals)| seals.of(kind).is_some_and(|seal| !self.seals.contains(&seal))) {
            Some((receipt, _)) => Err(DecisionsError::Shortened { path, receipt: receipt.clone() }),
            None => Ok(DecisionFile { text, chain }),
        }
    }

    fn todays_code(&self, kind: DecisionKind, alert: Alert) -> Alert {
        self.renewed.get(&(kind, alert)).copied().unwrap_or(alert)
    }

    fn is_changed_by(&self, kind: DecisionKind, line: &Decision) -> bool {
        let alert = (kind, self.todays_code(kind, line.alert));
        let is_in_force = self.in_force.contains_key(&alert);
        match line.says(kind) {
            Some(true) => !is_in_force,
            _ => is_in_force || self.unsealed.contains_key(&alert),
        }
    }

    fn apply(&mut self, kind: DecisionKind, line: Decision) {
        let alert = (kind, line.alert);
        let is_decided = line.says(kind) == Some(true);
        self.unsealed.remove(&alert);
        let Some(seal) = line.seal else {
            self.unsealed.extend(is_decided.then_some((alert, line)));
            return;
        };
        self.seals.insert(seal);
        self.last_seals.set(kind, seal);
        if let Some(renewal) = &line.renews {
            self.unsealed.remove(&(kind, renewal.alert));
            self.renewed.insert((kind, renewal.alert), line.alert);
        }
        if is_decided {
            self.decided.insert(line.alert);
            self.in_force.insert(alert, line);
            return;
        }
        let code = self.todays_code(kind, line.alert);
        self.decided.insert(code);
        if self.in_force.remove(&(kind, code)).is_some() && kind == DecisionKind::Dismissal {
            *self.undone.entry(code).or_default() += 1;
        }
    }
}

fn seal(key: &ReceiptKey, before: Hex32, line: &Decision) -> Hex32 {
    key.hash("decision", &(before, Decision { seal: None, ..line.clone() }))
}

fn chain_hash(before: Hex32, line: &Decision) -> Hex32 {
    Hex32(comity_core::sha256(&canonical::to_vec(&(before, line))))
}
