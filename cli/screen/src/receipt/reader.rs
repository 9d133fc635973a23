//! Checks a receipt, and compares it with a repeated screening.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Read as _, Seek as _};
use std::path::Path;

use comity_core::canonical;
use comity_names::MATCHER_VERSION;

use super::lines::{CustomerLine, FORMAT, Run, Seal};
use crate::answer::Answer;
use crate::key::ReceiptKey;

/// Enough for a customer who matches every entry of the largest lists.
const LINE_MAX_BYTES: u64 = 32 << 20;

/// A receipt that is as the holder of its key wrote it.
pub struct Receipt {
    pub run: Run,
    pub customers: u64,
    /// How many of the customers were compared so far.
    pub compared: u64,
    /// How many of their hits were dismissed at the time.
    pub dismissed: u64,
    key: ReceiptKey,
    file: BufReader<File>,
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
    OtherMatcher { matcher: u32, program: String },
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
        let (mut seal, mut sealed_lines) = (Seal::default(), 0_u64);
        while let Some(line) = next_line(&mut file)? {
            seal.add(&std::mem::replace(&mut last, line));
            sealed_lines += 1;
        }
        if last != seal.finish(&key).1.as_bytes() {
            return Err(InvalidReceipt::Edited);
        }
        if run.matcher != MATCHER_VERSION {
            return Err(InvalidReceipt::OtherMatcher { matcher: run.matcher, program: run.program });
        }
        file.seek(io::SeekFrom::Start(second_line))?;
        Ok(Self { run, customers: sealed_lines.saturating_sub(1), compared: 0, dismissed: 0, key, file })
    }

    /// Compares the next customer.
    pub fn compare(&mut self, answer: &Answer<'_>) -> Result<Option<Difference>, InvalidReceipt> {
        if self.compared == self.customers {
            return Ok(Some(Difference::Added));
        }
        let line = next_line(&mut self.file)?.and_then(|line| canonical::from_slice::<CustomerLine>(&line).ok());
        let (mut recorded, repeated) = (line.ok_or(InvalidReceipt::Edited)?, CustomerLine::of(&self.key, answer));
        self.compared += 1;
        for hit in &mut recorded.hits {
            self.dismissed += u64::from(std::mem::take(&mut hit.dismissed));
        }
        Ok(match recorded.customer == repeated.customer {
            true => (recorded != repeated).then_some(Difference::Result),
            false => Some(Difference::Customer),
        })
    }
}

fn next_line(file: &mut BufReader<File>) -> io::Result<Option<Vec<u8>>> {
    let mut line = Vec::new();
    let read = file.take(LINE_MAX_BYTES).read_until(b'\n', &mut line)?;
    line.truncate(line.trim_ascii_end().len());
    Ok((read > 0).then_some(line))
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;

    use super::*;
    use crate::{CustomerRow, Dismissals, FileSettings, ReceiptWriter, Screening};

    fn key() -> ReceiptKey {
        ReceiptKey::file_text([7; 32]).parse().unwrap()
    }

    #[test]
    fn edits_are_found_even_if_the_holder_of_the_key_seals_them() {
        let (folder, screening) = (tempfile::tempdir().unwrap(), Screening::new(Vec::new(), 80, Timestamp::MAX));
        let dismissals = Dismissals::read(folder.path()).unwrap();
        let mut writer =
            ReceiptWriter::begin(folder.path(), key(), dismissals, &screening, FileSettings::default()).unwrap();
        let mut answer = screening.answer(CustomerRow::default());
        writer.add(&mut answer).unwrap();
        let path = writer.finish().unwrap();
        let text = std::fs::read_to_string(&path).unwrap();
        let compare = |bytes: &[u8]| {
            std::fs::write(&path, bytes).unwrap();
            Receipt::open(&path, key())?.compare(&answer)
        };
        assert_eq!(compare(text.replace('\n', "\r\n").as_bytes()).unwrap(), None);
        for at in 0..text.len() - 1 {
            let mut bytes = text.clone().into_bytes();
            bytes[at] ^= 1;
            assert!(compare(&bytes).is_err() && compare(&bytes[..at]).is_err(), "{at}");
        }

        let sealed_again = |from: &str, to: &str| {
            let (lines, mut seal) = (text.split("{\"seal").next().unwrap().replace(from, to), Seal::default());
            lines.lines().for_each(|line| seal.add(line.as_bytes()));
            compare((lines + &seal.finish(&key()).1).as_bytes())
        };
        assert_eq!(sealed_again(",\"not_checked\":true", "").unwrap(), Some(Difference::Result));
        assert!(matches!(sealed_again("\"matcher\":", "\"matcher\":9"), Err(InvalidReceipt::OtherMatcher { .. })));
    }
}
