//! Escapes all text in pages, and makes invisible characters visible.

use std::fmt::{self, Write};

use askama::filters::Escaper;

/// Escapes text for HTML, in elements and in attributes, and writes invisible characters and those that reorder text as `‹U+202E›`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Visible;

impl Escaper for Visible {
    fn write_escaped_str<W: Write>(&self, mut dest: W, text: &str) -> fmt::Result {
        let mut before = ' ';
        for c in text.chars() {
            match c {
                '<' => dest.write_str("&#60;")?,
                '>' => dest.write_str("&#62;")?,
                '&' => dest.write_str("&#38;")?,
                '"' => dest.write_str("&#34;")?,
                '\'' => dest.write_str("&#39;")?,
                c if is_hidden(before, c) => dest.write_str(&mark(c))?,
                c => dest.write_char(c)?,
            }
            before = c;
        }
        Ok(())
    }
}

/// The same marks for a text in a file, without HTML.
pub(crate) fn mark_invisible(text: &str) -> String {
    let (mut marked, mut before) = (String::with_capacity(text.len()), ' ');
    for c in text.chars() {
        if is_hidden(before, c) {
            marked.push_str(&mark(c))
        } else {
            marked.push(c)
        }
        before = c;
    }
    marked
}

fn mark(c: char) -> String {
    format!("\u{2039}U+{:04X}\u{203A}", u32::from(c))
}

/// Whether a character is invisible or changes the order of others.
fn is_hidden(before: char, c: char) -> bool {
    match c {
        '\n' | '\t' | '\r' => false,
        // Persian, Kurdish and Indian scripts need joiners.
        '\u{200C}' | '\u{200D}' => before < '\u{0600}',
        '\u{AD}' | '\u{34F}' | '\u{61C}' | '\u{115F}' | '\u{1160}' | '\u{180E}' | '\u{3164}' | '\u{FEFF}'
        | '\u{FFA0}' => true,
        '\u{200B}'..='\u{200F}' | '\u{2028}'..='\u{202E}' | '\u{2060}'..='\u{206F}' => true,
        '\u{FFF9}'..='\u{FFFB}' | '\u{E0000}'..='\u{E007F}' => true,
        c => c.is_control(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> String {
        let mut shown = String::new();
        Visible.write_escaped_str(&mut shown, text).unwrap();
        shown
    }

    #[test]
    fn markup_is_escaped() {
        assert_eq!(shown("<b title='\"'>&"), "&#60;b title=&#39;&#34;&#39;&#62;&#38;");
    }

    #[test]
    fn invisible_characters_are_marked() {
        assert_eq!(shown("\u{202E}eod ,adA\u{0}"), "‹U+202E›eod ,adA‹U+0000›");
        assert_eq!(shown("a\u{200D}b"), "a‹U+200D›b");
        for plain in ["عباس، أمجد", "می\u{200C}خواهم", "1\u{202F}234", "two\nlines"] {
            assert_eq!(shown(plain), plain);
        }
    }
}
