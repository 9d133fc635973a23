//! Random words that tests put into secret places and then search for where they must not appear, in every form that a program may give
//! them.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::seed::SeededRandom;

/// How many characters of the word are searched for: enough that they never appear by chance, even in base64.
const CORE_CHARS: usize = 20;
const LETTERS: &[u8; 32] = b"ABCDEFGHJKMNPQRSTVWXYZabcdefghjk";

/// The word of one test. It is combined with the name of the place where it was put.
#[derive(Debug, Clone)]
pub struct Canary {
    word: String,
    forms: Vec<(&'static str, String)>,
}

/// A place where the word was found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sighting {
    /// The file, or the name of the text.
    pub place: PathBuf,
    /// The form in which it was found.
    pub form: &'static str,
    /// The text around it.
    pub around: String,
}

impl Canary {
    /// A new random word.
    ///
    /// # Errors
    /// There are no random bytes.
    pub fn fresh() -> Result<Self, getrandom::Error> {
        let mut random = SeededRandom::fresh()?;
        let letter = |n: usize| char::from(LETTERS.get(n).copied().unwrap_or(b'A'));
        let word: String = (0..CORE_CHARS).map(|_| letter(random.below(LETTERS.len()))).collect();
        let forms = forms(word.as_bytes());
        Ok(Self { word, forms })
    }

    /// The word for one place.
    pub fn planted(&self, place: &str) -> String {
        format!("{}-{place}", self.word)
    }

    /// All forms of the word that are searched for.
    pub fn forms(&self) -> &[(&'static str, String)] {
        &self.forms
    }

    /// Searches bytes. `place` is their name in the result.
    pub fn sightings(&self, place: &Path, bytes: &[u8]) -> Vec<Sighting> {
        // All forms are ASCII, so this conversion does not change them.
        let text = String::from_utf8_lossy(bytes);
        let seen = |(form, needle): &(&'static str, String)| {
            let at = text.find(needle.as_str())?;
            let around: String = text.get(at..)?.chars().take(120).filter(|c| !c.is_control()).collect();
            Some(Sighting { place: place.to_owned(), form, around })
        };
        self.forms.iter().filter_map(seen).collect()
    }

    /// Searches every file in a folder and in the folders below. Ignores files that are deleted during the search.
    ///
    /// # Errors
    /// The folder cannot be read.
    pub fn sightings_in(&self, folder: &Path) -> io::Result<Vec<Sighting>> {
        let mut found = Vec::new();
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            found.extend(match (entry.file_type()?.is_dir(), entry.path()) {
                (true, path) => self.sightings_in(&path)?,
                (false, path) => self.sightings(&path, &fs::read(&path).unwrap_or_default()),
            });
        }
        Ok(found)
    }
}

fn forms(word: &[u8]) -> Vec<(&'static str, String)> {
    let each = |write: &dyn Fn(&mut String, u8)| {
        word.iter().fold(String::new(), |mut text, byte| {
            write(&mut text, *byte);
            text
        })
    };
    let mut forms = vec![
        ("plain", each(&|text, byte| text.push(char::from(byte)))),
        ("UTF-16, little end first", each(&|text, byte| text.extend([char::from(byte), '\0']))),
        ("UTF-16, big end first", each(&|text, byte| text.extend(['\0', char::from(byte)]))),
        ("hexadecimal", each(&|text, byte| text.push_str(&format!("{byte:02x}")))),
        ("hexadecimal in capitals", each(&|text, byte| text.push_str(&format!("{byte:02X}")))),
        ("percent-encoded", each(&|text, byte| text.push_str(&format!("%{byte:02x}")))),
        ("percent-encoded in capitals", each(&|text, byte| text.push_str(&format!("%{byte:02X}")))),
        ("escaped as in JSON", each(&|text, byte| text.push_str(&format!("\\u{byte:04x}")))),
        ("escaped as in C", each(&|text, byte| text.push_str(&format!("\\x{byte:02x}")))),
        ("bytes in a list", word.iter().map(u8::to_string).collect::<Vec<_>>().join(", ")),
        ("bytes in a close list", word.iter().map(u8::to_string).collect::<Vec<_>>().join(",")),
        ("reversed", word.iter().rev().map(|byte| char::from(*byte)).collect()),
    ];
    forms.extend((0..3).map(|before| ("base64", base64(word, before))));
    forms
}

/// The base64 characters that depend only on the word, when it comes after `before` other bytes. The word gives neither `+` nor `/`, so
/// this is valid for both base64 alphabets.
fn base64(word: &[u8], before: usize) -> String {
    const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    let bytes = [&vec![0; before], word].concat();
    let bit = |n: usize| bytes.get(n / 8).is_some_and(|byte| byte >> (7 - n % 8) & 1 == 1);
    let first = (before * 8).div_ceil(6);
    let digit = |n: usize| (0..6).fold(0, |value, at| value << 1 | usize::from(bit(n * 6 + at)));
    (first..bytes.len() * 8 / 6).map(|n| char::from(ALPHABET.get(digit(n)).copied().unwrap_or(b'='))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_word_is_found_in_every_form() {
        let canary = Canary::fresh().unwrap();
        for (form, text) in canary.forms() {
            let hidden = [b"\xff\xfe\x00before \xc3".as_slice(), text.as_bytes(), b"\x80after"].concat();
            let seen = canary.sightings(Path::new("here"), &hidden);
            assert!(seen.iter().any(|s| s.form == *form && s.place == Path::new("here")), "{form}: {seen:?}");
        }
        assert!(canary.sightings(Path::new("here"), Canary::fresh().unwrap().planted("x").as_bytes()).is_empty());
    }

    #[test]
    fn base64_is_that_of_rfc_4648() {
        // RFC 4648: "foobar" is Zm9vYmFy; after one zero it is AGZvb2Jhcg==, after two AABmb29iYXI=.
        assert_eq!(base64(b"foobar", 0), "Zm9vYmFy");
        assert_eq!(base64(b"foobar", 1), "Zvb2Jhc");
        assert_eq!(base64(b"foobar", 2), "mb29iYX");
    }
}
