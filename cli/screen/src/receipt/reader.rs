//! Checks a receipt, and compares it with a repeated screening.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeSet, VecDeque};
use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _};
use std::path::Path;

use comity_core::values::canonical;
use comity_names::MATCHER_VERSION;

use super::lines::{CustomerLine, EndLine, FORMAT, Run, Seal};
use super::losses::ScreeningExtent;
use crate::answer::Answer;
use crate::cell::RowKind;
use crate::key::ReceiptKey;
use crate::left_out::LeftOut;

/// Enough for a customer who matches every entry of the largest lists.
const LINE_MAX_BYTES: u64 = 32 << 20;
/// How far an older matcher's receipt is searched for a customer. That matcher may have read other rows.
const AHEAD_LINES: usize = 1_000;
/// The first version of the matcher that searches further cells.
const FIRST_WITH_CELLS: u32 = 3;

/// A receipt that is as the holder of its key wrote it.
pub struct Receipt {
    pub run: Run,
    pub customers: u64,
    pub left_out: BTreeSet<LeftOut>,
    pub(super) due: Option<ScreeningExtent>,
    /// How many of the customers were found again so far.
    pub compared: u64,
    /// How many of their hits were dismissed at the time.
    pub dismissed: u64,
    /// How many hits are found now in cells that its matcher did not read. They are not compared.
    pub hits_in_unread_cells: u64,
    pub(super) key: ReceiptKey,
    file: BufReader<File>,
    /// The next customers, and how many follow them.
    ahead: VecDeque<CustomerLine>,
    unread: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum InvalidReceipt {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("its first line is not that of a receipt in the format {FORMAT}")]
    Format,
    #[error("it was made with another key")]
    OtherKey,
    #[error("it was edited or cut after the screening")]
    Edited,
    #[error(
        "it is unchanged, but version {matcher} of the matcher made it, and this program has version {MATCHER_VERSION}"
    )]
    NewerMatcher { matcher: u32, program: String },
}

/// How a repeated answer differs from the receipt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Difference {
    #[error("the receipt ends before this customer")]
    Added,
    #[error("the receipt has another customer here, or other data of this one")]
    Customer,
    #[error("the receipt has another result for this customer")]
    Result,
}

impl Receipt {
    /// Reads all of it once, to check its seal.
    pub fn open(path: &Path, key: ReceiptKey) -> Result<Self, InvalidReceipt> {
        let mut file = BufReader::new(File::open(path)?);
        let mut last = next_line(&mut file)?.unwrap_or_default();
        let run = canonical::from_slice::<Run>(&last).ok().filter(|run| run.format == FORMAT);
        let (run, second_line) = (run.ok_or(InvalidReceipt::Format)?, file.stream_position()?);
        if run.key_id != key.id() {
            return Err(InvalidReceipt::OtherKey);
        }
        let (mut seal, mut sealed_lines, mut last_sealed) = (Seal::default(), 0_u64, Vec::new());
        while let Some(line) = next_line(&mut file)? {
            last_sealed = std::mem::replace(&mut last, line);
            seal.add(&last_sealed);
            sealed_lines += 1;
        }
        if last != seal.finish(&key).1.as_bytes() {
            return Err(InvalidReceipt::Edited);
        }
        if run.matcher > MATCHER_VERSION {
            return Err(InvalidReceipt::NewerMatcher { matcher: run.matcher, program: run.program });
        }
        file.seek(io::SeekFrom::Start(second_line))?;
        let end = canonical::from_slice::<EndLine>(&last_sealed).ok();
        let customers = sealed_lines.saturating_sub(1 + u64::from(end.is_some()));
        let EndLine { left_out, due } = end.unwrap_or_default();
        let ahead = VecDeque::new();
        Ok(Self {
            run,
            customers,
            left_out,
            due,
            compared: 0,
            dismissed: 0,
            hits_in_unread_cells: 0,
            key,
            file,
            ahead,
            unread: customers,
        })
    }

    /// Whether an older matcher made it. Then only its customers and the codes of their hits are compared.
    pub fn is_older(&self) -> bool {
        self.run.matcher < MATCHER_VERSION
    }

    pub(super) fn next_customer(&mut self) -> Result<Option<CustomerLine>, InvalidReceipt> {
        let Some(unread) = self.unread.checked_sub(1) else { return Ok(None) };
        self.unread = unread;
        let line = next_line(&mut self.file)?.and_then(|line| canonical::from_slice(&line).ok());
        line.map(Some).ok_or(InvalidReceipt::Edited)
    }

    /// Compares the next customer.
    pub fn compare(&mut self, answer: &mut Answer<'_>) -> Result<Option<Difference>, InvalidReceipt> {
        if self.run.matcher < FIRST_WITH_CELLS {
            self.hits_in_unread_cells += answer.hits.extract_if(.., |hit| hit.party.column.is_some()).count() as u64;
            if answer.kind != RowKind::Customer {
                return Ok(None);
            }
        }
        while self.ahead.len() < if self.is_older() { AHEAD_LINES } else { 1 } {
            let Some(line) = self.next_customer()? else { break };
            self.ahead.push_back(line);
        }
        let found = self.lines_of(answer).into_iter().find_map(|repeated| {
            let at = self.ahead.iter().position(|line| line.customer == repeated.customer)?;
            Some((self.ahead.drain(..=at).next_back()?, repeated))
        });
        let Some((recorded, repeated)) = found else {
            return Ok(Some(if self.ahead.is_empty() { Difference::Added } else { Difference::Customer }));
        };
        self.compared += 1;
        self.dismissed += recorded.hits.iter().filter(|hit| hit.dismissed).count() as u64;
        let is_same = if self.is_older() {
            recorded.alerts() == repeated.alerts()
        } else {
            recorded.result() == repeated.result()
        };
        Ok((!is_same).then_some(Difference::Result))
    }

    /// The lines that its matcher may have written for an answer. Earlier ones took an undeclared number for the id.
    fn lines_of(&self, answer: &Answer<'_>) -> Vec<CustomerLine> {
        if !self.run.has_earlier_codes() {
            return vec![CustomerLine::of(&self.key, answer)];
        }
        let ids = [answer.own_id.as_deref()].into_iter().chain(answer.has_reference.then_some(Some(&*answer.id)));
        ids.map(|id| CustomerLine::earlier(&self.key, answer, id)).collect()
    }
}

pub(super) fn next_line(file: &mut BufReader<File>) -> io::Result<Option<Vec<u8>>> {
    let mut line = Vec::new();
    let read = file.take(LINE_MAX_BYTES).read_until(b'\n', &mut line)?;
    line.truncate(line.trim_ascii_end().len());
    Ok((read > 0).then_some(line))
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;

    use super::*;
    use crate::{CustomerRow, Decisions, FileSettings, ReceiptFolder, ReceiptWriter, Screening};

    fn key() -> ReceiptKey {
        ReceiptKey::file_text([7; 32]).parse().unwrap()
    }

    #[test]
    fn edits_are_found_even_if_the_holder_of_the_key_seals_them() {
        let (folder, screening) = (tempfile::tempdir().unwrap(), Screening::new(Vec::new(), 80, Timestamp::MAX));
        let run = (Timestamp::MAX, FileSettings::default());
        let receipts = ReceiptFolder { path: folder.path().to_owned(), key: key() };
        let mut writer = ReceiptWriter::begin(&receipts, Decisions::default(), None, &screening, run).unwrap();
        let mut answer = screening.answer(CustomerRow::from(comity_names::Customer::default()));
        writer.add(&mut answer).unwrap();
        let path = writer.finish(&BTreeSet::new()).unwrap().path;
        let text = std::fs::read_to_string(&path).unwrap();
        let mut compare = |bytes: &[u8]| {
            std::fs::write(&path, bytes).unwrap();
            Receipt::open(&path, key())?.compare(&mut answer)
        };
        assert_eq!(compare(text.replace('\n', "\r\n").as_bytes()).unwrap(), None);
        for at in 0..text.len() - 1 {
            let mut bytes = text.clone().into_bytes();
            bytes[at] ^= 1;
            assert!(compare(&bytes).is_err() && compare(&bytes[..at]).is_err(), "{at}");
        }

        let mut sealed_again = |from: &str, to: &str| {
            let (lines, mut seal) = (text.split("{\"seal").next().unwrap().replace(from, to), Seal::default());
            lines.lines().for_each(|line| seal.add(line.as_bytes()));
            compare((lines + &seal.finish(&key()).1).as_bytes())
        };
        assert_eq!(sealed_again(",\"not_checked\":true", "").unwrap(), Some(Difference::Result));
        assert!(matches!(sealed_again("\"matcher\":", "\"matcher\":9"), Err(InvalidReceipt::NewerMatcher { .. })));
    }
}
