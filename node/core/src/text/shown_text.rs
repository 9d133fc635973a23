//! Makes other people's text safe to show.

/// Whether a character can move the cursor or invisibly reorder text.
pub fn is_hidden(c: char) -> bool {
    (c.is_control() && c != '\n')
        || matches!(c, '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

/// Escapes control characters and the invisible marks that reorder text, so that a name can neither move the cursor nor
/// look like another name. Newlines stay.
pub fn clean(text: &str) -> String {
    if !text.contains(is_hidden) {
        return text.to_owned();
    }
    text.chars().map(|c| if is_hidden(c) { c.escape_unicode().to_string() } else { c.to_string() }).collect()
}

/// Like [`clean`], but also escapes newlines, for table cells.
pub fn one_line(text: &str) -> String {
    clean(text).replace('\n', "\\u{a}")
}
