//! Compares the output on a page with the real output. Ids and times are different each time, so those on the page are examples.

use std::collections::BTreeMap;

/// The examples of a page, with the real values in their place.
#[derive(Default, Clone)]
pub struct Examples {
    own: BTreeMap<String, String>,
}

/// On a page, this line stands for any number of lines.
const LINES_LEFT_OUT: &str = "...";
/// On a page, this character stands for any part of a line.
const PART_LEFT_OUT: &str = "…";
/// The shortest beginning of an id that a command can use instead of the whole id.
const SHORTEST_BEGINNING: usize = 6;

impl Examples {
    /// A command of the page, with the real ids.
    pub fn in_own_ids(&self, command: &str) -> String {
        parts(command).into_iter().map(|part| self.own_id(part)).collect()
    }

    fn own_id(&self, part: &str) -> String {
        if let Some(own) = self.own.get(part) {
            return own.clone();
        }
        let is_beginning = part.len() >= SHORTEST_BEGINNING && is_hexadecimal(part);
        let whole = self.own.iter().find(|(example, _)| is_beginning && example.starts_with(part));
        whole.and_then(|(_, own)| own.get(..part.len())).unwrap_or(part).to_owned()
    }

    /// Checks that the real output is what the page shows. Remembers the real value for each example.
    pub fn compare(&mut self, shown: &[String], printed: &str) -> Result<(), String> {
        let printed: Vec<&str> = printed.lines().collect();
        let shown: Vec<&str> = shown.iter().map(String::as_str).collect();
        *self = self
            .after_lines(trimmed(&shown), trimmed(&printed))
            .ok_or_else(|| format!("the page shows:\n{}\nwhat came:\n{}", shown.join("\n"), printed.join("\n")))?;
        Ok(())
    }

    fn after_lines(&self, shown: &[&str], came: &[&str]) -> Option<Self> {
        match shown.split_first() {
            None => came.is_empty().then(|| self.clone()),
            Some((&LINES_LEFT_OUT, rest)) => (0..=came.len()).find_map(|n| self.after_lines(rest, &came[n..])),
            Some((line, rest)) => {
                let (first, more) = came.split_first()?;
                self.after_parts(&words(line), &words(first))?.after_lines(rest, more)
            }
        }
    }

    fn after_parts(&self, shown: &[&str], came: &[&str]) -> Option<Self> {
        match shown.split_first() {
            None => came.is_empty().then(|| self.clone()),
            Some((&PART_LEFT_OUT, rest)) => (0..=came.len()).find_map(|n| self.after_parts(rest, &came[n..])),
            Some((part, rest)) => {
                let (first, more) = came.split_first()?;
                self.after_part(part, first)?.after_parts(rest, more)
            }
        }
    }

    fn after_part(&self, shown: &str, came: &str) -> Option<Self> {
        let Some(kind) = id_kind(shown) else {
            let is_same = shown == came || time_shape(shown).is_some_and(|shape| time_shape(came) == Some(shape));
            return is_same.then(|| self.clone());
        };
        let fits = match self.own.get(shown) {
            Some(own) => own == came,
            None => id_kind(came) == Some(kind),
        };
        fits.then(|| {
            let mut after = self.clone();
            after.own.insert(shown.to_owned(), came.to_owned());
            after
        })
    }
}

fn trimmed<'a, 'b>(lines: &'b [&'a str]) -> &'b [&'a str] {
    let end = lines.iter().rposition(|line| !line.trim().is_empty()).map_or(0, |last| last + 1);
    &lines[..end]
}

/// The words of a line, without spaces, because the width of columns depends on their contents.
fn words(line: &str) -> Vec<&str> {
    parts(line).into_iter().filter(|part| !part.trim().is_empty()).collect()
}

/// Words with their hyphens, numbers with their points and colons, and every other character alone.
fn parts(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let end = if first.is_ascii_alphanumeric() { end_of_word(rest) } else { first.len_utf8() };
        let (part, more) = rest.split_at(end);
        parts.push(part);
        rest = more;
    }
    parts
}

fn end_of_word(text: &str) -> usize {
    let bytes = text.as_bytes();
    let is = |at: usize, class: fn(&u8) -> bool| bytes.get(at).is_some_and(class);
    (1..bytes.len())
        .find(|at| match bytes[*at] {
            b'-' => !is(at + 1, u8::is_ascii_alphanumeric),
            // A list's digest, whose root may begin with a digit.
            b':' if text.get(at + 1..at + 65).is_some_and(is_hexadecimal) => true,
            b'.' | b':' => !(is(at - 1, u8::is_ascii_digit) && is(at + 1, u8::is_ascii_digit)),
            other => !other.is_ascii_alphanumeric(),
        })
        .unwrap_or(bytes.len())
}

/// A value that is different each time, by its form.
#[derive(Debug, PartialEq)]
enum Id<'a> {
    /// `FR-P-8K3M9QXT2V4N6R7W`, `A-7K3M9QXT`: the part before the random characters.
    Drawn(&'a str),
    /// `CW-2026-0001`, because it contains the year.
    Entry,
    /// `3f9a01c5d2`: the number of digits of a hash.
    Hash(usize),
    /// `signing-decision-7c62d6a7b7dc47af`: a file with the id of its key in the name.
    Named(&'a str),
    /// `127.0.0.1:25880`: a free port that the demonstration has found.
    Address,
    /// `H9E43EFD569152F901E4D`: the code of a screening's alert, which depends on the key.
    Alert,
    /// `receipt-20270110T093010Z-b6fc6ba68419`: the name of a receipt's file.
    Receipt,
}

fn id_kind(part: &str) -> Option<Id<'_>> {
    let drawn = part.rsplit_once('-').filter(|(kind, drawn)| {
        let is_drawn = drawn.bytes().all(|b| b.is_ascii_digit() || b.is_ascii_uppercase());
        is_drawn && matches!((kind.len(), drawn.len()), (1, 8) | (4, 16))
    });
    match drawn {
        Some((kind, _)) => Some(Id::Drawn(kind)),
        None if shape(part) == "CW-9999-9999" => Some(Id::Entry),
        None if part.len() >= 8 && is_hexadecimal(part) => Some(Id::Hash(part.len())),
        None if is_named(part) => part.rsplit_once('-').map(|(name, _)| Id::Named(name)),
        None if shape(part) == "999.9.9.9:99999" => Some(Id::Address),
        None if part.len() == 21 && part.starts_with('H') && is_hexadecimal(&part[1..].to_lowercase()) => {
            Some(Id::Alert)
        }
        None if shape(part).starts_with("receipt-99999999T999999Z-") => Some(Id::Receipt),
        None => None,
    }
}

fn is_named(part: &str) -> bool {
    part.rsplit_once('-').is_some_and(|(_, key)| key.len() == 16 && is_hexadecimal(key))
}

fn is_hexadecimal(part: &str) -> bool {
    part.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
}

/// The form of `2026-12-22`, `13:57` or `2026-12-22T13:57:31.5Z`, with any fraction of the seconds.
fn time_shape(part: &str) -> Option<String> {
    let shape = shape(part);
    let whole = shape.split('.').next().unwrap_or_default().trim_end_matches('Z');
    (whole.starts_with("9999-99-99") || whole.starts_with("99:99")).then(|| whole.to_owned())
}

/// The text with 9 in place of every digit.
fn shape(part: &str) -> String {
    part.chars().map(|c| if c.is_ascii_digit() { '9' } else { c }).collect()
}

#[test]
fn only_ids_and_times_may_differ() {
    let shown = ["FR-P-8K3M9QXT2V4N6R7W  drafted at 2026-11-23 22:12 UTC", "...", "ballot 3f9a01c5d2 stands … yes"];
    let shown: Vec<String> = shown.iter().map(|line| (*line).to_owned()).collect();
    let came = "FR-P-0000000000000001 drafted at 2027-01-02 03:04 UTC\nmore\nballot aaaaaaaaaa stands 2 of 3 yes\n";
    let mut examples = Examples::default();
    examples.compare(&shown, came).unwrap();
    let own = examples.in_own_ids("comity ballot vote 3f9a01 yes; comity proposal show FR-P-8K3M9QXT2V4N6R7W");
    assert_eq!(own, "comity ballot vote aaaaaa yes; comity proposal show FR-P-0000000000000001");
    for other in [
        came.replace("FR-P-0000000000000001", "FR-P-0000000000000002"),
        came.replace("drafted", "tabled"),
        came.replace("2 of 3 yes", "2 of 3 no"),
        came.replace("aaaaaaaaaa", "bbbbbbbbbb"),
        format!("{came}more"),
    ] {
        assert!(examples.compare(&shown, &other).is_err(), "{other}");
    }
}

#[test]
fn a_digest_has_the_same_parts_whatever_its_root_begins_with() {
    for root in ["2a".repeat(32), "a2".repeat(32)] {
        assert_eq!(parts(&format!("1:{root}")), ["1", ":", &root]);
    }
}
