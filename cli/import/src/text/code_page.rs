//! Decodes files that are not in Unicode.

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{EUC_KR, Encoding, MACINTOSH, WINDOWS_1250, WINDOWS_1252};
use unicode_script::{Script, UnicodeScript as _};

use super::unicode::received;

/// The encoding of a file that is not in Unicode.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CodePage {
    /// An encoding that browsers support: `windows-1251`, `macintosh`, `shift_jis`, …
    Web(&'static Encoding),
    /// Code page 850, in which spreadsheets save "CSV (MS-DOS)" in Western Europe.
    Dos850,
    /// Code page 852, used for "CSV (MS-DOS)" in Central Europe.
    Dos852,
}

/// A text is not the name of a code page.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected an encoding such as utf-8, windows-1252, windows-1251, macintosh, cp850 or shift_jis")]
pub struct UnknownCodePage;

impl Default for CodePage {
    fn default() -> Self {
        Self::Web(WINDOWS_1252)
    }
}

impl FromStr for CodePage {
    type Err = UnknownCodePage;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().to_ascii_lowercase();
        if matches!(text.as_str(), "cp850" | "ibm850" | "850") {
            return Ok(Self::Dos850);
        }
        if matches!(text.as_str(), "cp852" | "ibm852" | "852") {
            return Ok(Self::Dos852);
        }
        // People also write `cp1251` or `1251` for windows-1251.
        let named = Encoding::for_label(text.as_bytes());
        let number = text.strip_prefix("cp").unwrap_or(&text);
        named
            .or_else(|| Encoding::for_label(format!("windows-{number}").as_bytes()))
            .map(Self::Web)
            .ok_or(UnknownCodePage)
    }
}

impl fmt::Display for CodePage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Web(encoding) => encoding.name(),
            Self::Dos850 => "cp850",
            Self::Dos852 => "cp852",
        })
    }
}

const DOS_850: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{AD}±‗¾¶§÷¸°¨·¹³²■\u{A0}";

const DOS_852: &str = "ÇüéâäůćçłëŐőîŹÄĆÉĹĺôöĽľŚśÖÜŤťŁ×čáíóúĄąŽžĘę¬źČş«»░▒▓│┤ÁÂĚŞ╣║╗╝Żż┐└┴┬├─┼Ăă╚╔╩╦╠═╬¤đĐĎËďŇÍÎě┘┌█▄ŢŮ▀ÓßÔŃńňŠšŔÚŕŰýÝţ´\u{AD}˝˛ˇ˘§÷¸°¨˙űŘř■\u{A0}";

impl CodePage {
    /// Decodes bytes as UTF-8 if they are valid, and otherwise in this code page. A file can be joined from files in both.
    pub(crate) fn read(self, bytes: &[u8]) -> Cow<'_, str> {
        match std::str::from_utf8(bytes) {
            Ok(text) => received(text),
            Err(_) => match self.decode(bytes) {
                Cow::Borrowed(text) => received(text),
                Cow::Owned(text) => Cow::Owned(received(&text).into_owned()),
            },
        }
    }

    fn decode(self, bytes: &[u8]) -> Cow<'_, str> {
        match self {
            Self::Web(encoding) => encoding.decode_without_bom_handling(bytes).0,
            Self::Dos850 => Cow::Owned(of_dos(bytes, DOS_850)),
            Self::Dos852 => Cow::Owned(of_dos(bytes, DOS_852)),
        }
    }
}

/// Decodes bytes in a code page with these letters beyond ASCII.
fn of_dos(bytes: &[u8], letters: &str) -> String {
    let letter = |byte: &u8| match usize::from(*byte).checked_sub(0x80) {
        None => char::from(*byte),
        Some(at) => letters.chars().nth(at).unwrap_or(char::REPLACEMENT_CHARACTER),
    };
    bytes.iter().map(letter).collect()
}

/// Detects the code page of a file from its texts that are not UTF-8.
pub(crate) struct Recognition {
    detector: EncodingDetector,
    /// The texts so far, up to a limit. They are enough to judge a code page.
    sample: Vec<u8>,
}

const SAMPLE_MAX_BYTES: usize = 64 * 1024;

impl Default for Recognition {
    fn default() -> Self {
        Self { detector: EncodingDetector::new(Iso2022JpDetection::Deny), sample: Vec::new() }
    }
}

impl Recognition {
    /// Adds a text. Valid UTF-8 is ignored.
    pub(crate) fn add(&mut self, text: &[u8]) {
        if text.is_ascii() || std::str::from_utf8(text).is_ok() {
            return;
        }
        self.detector.feed(text, false);
        self.detector.feed(b"\n", false);
        if self.sample.len() + text.len() < SAMPLE_MAX_BYTES {
            self.sample.extend(text);
            self.sample.push(b'\n');
        }
    }

    /// The code page in which the texts are plausible words, if there is one.
    pub(crate) fn finish(mut self) -> Option<CodePage> {
        if self.sample.is_empty() {
            return Some(CodePage::default());
        }
        self.detector.feed(b"", true);
        let guess = self.detector.guess(None, Utf8Detection::Deny);
        // A few Korean names look like Cyrillic ones.
        let guess = if guess.is_single_byte() && is_korean(&self.sample) { EUC_KR } else { guess };
        let guess = CodePage::Web(guess);
        let (central, macintosh) = (CodePage::Web(WINDOWS_1250), CodePage::Web(MACINTOSH));
        let pages = [guess, CodePage::default(), central, macintosh, CodePage::Dos850, CodePage::Dos852];
        let judged = pages.into_iter().map(|page| (implausible_chars(&page.decode(&self.sample)), page));
        // If two are equally good, take the first.
        let (odd, page) = judged.min_by_key(|(odd, _)| *odd)?;
        let beyond_ascii = self.sample.iter().filter(|byte| !byte.is_ascii()).count();
        (odd * LETTERS_PER_IMPLAUSIBLE <= beyond_ascii).then_some(page)
    }
}

/// Whether all bytes beyond ASCII are pairs that encode Korean syllables. This is rare in single-byte code pages.
fn is_korean(text: &[u8]) -> bool {
    const PAIRS_MIN: usize = 2;
    let mut words = text.split(u8::is_ascii).filter(|word| !word.is_empty());
    let are_syllables = |word: &[u8]| word.chunks(2).all(|pair| matches!(pair, [0xB0..=0xC8, 0xA1..=0xFE]));
    text.iter().filter(|byte| !byte.is_ascii()).count() >= 2 * PAIRS_MIN && words.all(are_syllables)
}

/// A code page is wrong if more than one in this many letters is implausible.
const LETTERS_PER_IMPLAUSIBLE: usize = 4;

/// Counts implausible characters: a symbol within a word, a capital after a small letter, a letter of another script.
fn implausible_chars(text: &str) -> usize {
    let letters: Vec<char> = text.chars().collect();
    let is_letter = |c: Option<&char>| c.is_some_and(|c| c.is_alphabetic());
    let is_odd = |at: usize, c: char| {
        let before = at.checked_sub(1).and_then(|at| letters.get(at));
        let after = letters.get(at + 1);
        if c == char::REPLACEMENT_CHARACTER || c.is_control() {
            true
        } else if c.is_alphabetic() {
            let is_beside_latin = [before, after].into_iter().flatten().any(char::is_ascii_alphabetic);
            let is_other_script = is_beside_latin && c.script() != Script::Latin;
            let is_upper = |c: Option<&char>| c.is_some_and(|c| c.is_uppercase());
            let is_in_capitals = c.is_lowercase() && is_upper(before) && is_upper(after);
            // `MÅller`, `HÇläne`.
            let is_within_word = before.is_some_and(|before| before.is_alphabetic());
            let is_lone_capital = c.is_uppercase() && is_within_word && after.is_some_and(|after| after.is_lowercase());
            is_other_script
                || is_in_capitals
                || is_lone_capital
                || (c.is_uppercase() && before.is_some_and(|before| before.is_lowercase()))
        } else {
            match c {
                // Catalan writes it between two equal letters: `Gal·la`.
                '·' => {
                    is_letter(before)
                        && is_letter(after)
                        && !matches!((before, after), (Some('l' | 'L'), Some('l' | 'L')))
                }
                '’' | '‘' | '´' | '‐'..='―' | '\u{A0}' | 'º' | 'ª' | '°' => false,
                '“' | '„' | '«' | '‹' | '‚' | '¿' | '¡' => is_letter(before),
                '”' | '»' | '›' | '…' | '®' | '™' | '©' => is_letter(after),
                _ => is_letter(before) || is_letter(after),
            }
        }
    };
    letters.iter().enumerate().filter(|(at, c)| !c.is_ascii() && is_odd(*at, **c)).count()
}
