//! The encodings that a user can name.

use std::fmt;
use std::str::FromStr;

use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};
use oem_cp::code_table::DECODING_TABLE_CP_MAP;

/// How the letters of a file are written as bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Encoding {
    /// One that browsers support: `utf-8`, `windows-1251`, `macintosh`, `shift_jis`, …
    Web(&'static encoding_rs::Encoding),
    /// The number of a code page in which spreadsheets save "CSV (MS-DOS)".
    Dos(u16),
}

/// A text is not the name of an encoding.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected an encoding such as utf-8, windows-1252, windows-1251, macintosh, cp850 or shift_jis")]
pub struct UnknownEncoding;

impl Encoding {
    /// That of every file for which nothing says another.
    pub const UTF_8: Self = Self::Web(UTF_8);

    /// What a page offers: each name, and who uses it.
    pub const CHOICES: [(&str, &str); 26] = [
        ("utf-8", "Unicode"),
        ("utf-16le", "Unicode, on Windows"),
        ("windows-1252", "Western European"),
        ("windows-1250", "Central European"),
        ("windows-1251", "Cyrillic"),
        ("windows-1253", "Greek"),
        ("windows-1254", "Turkish"),
        ("windows-1255", "Hebrew"),
        ("windows-1256", "Arabic"),
        ("windows-1257", "Baltic"),
        ("windows-1258", "Vietnamese"),
        ("iso-8859-2", "Central European, on Unix"),
        ("koi8-r", "Russian, on Unix"),
        ("macintosh", "Western European, on a Mac"),
        ("cp437", "MS-DOS, United States"),
        ("cp850", "MS-DOS, Western European"),
        ("cp852", "MS-DOS, Central European"),
        ("cp866", "MS-DOS, Cyrillic"),
        ("cp737", "MS-DOS, Greek"),
        ("cp857", "MS-DOS, Turkish"),
        ("cp862", "MS-DOS, Hebrew"),
        ("cp720", "MS-DOS, Arabic"),
        ("shift_jis", "Japanese"),
        ("euc-kr", "Korean"),
        ("gbk", "Chinese, simplified"),
        ("big5", "Chinese, traditional"),
    ];

    /// Whether it is no form of Unicode.
    pub(crate) fn is_legacy(self) -> bool {
        ![UTF_8, UTF_16LE, UTF_16BE].map(Self::Web).contains(&self)
    }
}

impl FromStr for Encoding {
    type Err = UnknownEncoding;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().to_ascii_lowercase();
        // People also write `cp1251` or `1251` for windows-1251.
        let number = text.strip_prefix("cp").or_else(|| text.strip_prefix("ibm")).unwrap_or(&text);
        if let Some(page) = number.parse().ok().filter(|page| DECODING_TABLE_CP_MAP.contains_key(page)) {
            return Ok(Self::Dos(page));
        }
        let named = |label: &str| encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        named(&text).or_else(|| named(&format!("windows-{number}"))).map(Self::Web).ok_or(UnknownEncoding)
    }
}

impl fmt::Display for Encoding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Web(encoding) => f.write_str(encoding.name()),
            Self::Dos(page) => write!(f, "cp{page}"),
        }
    }
}
