//! Rows of tables for spreadsheets.

/// One row without its line end. Each cell is quoted.
pub fn row<'a>(cells: impl IntoIterator<Item = &'a str>, separator: char) -> String {
    let mut row = String::new();
    for (n, cell) in cells.into_iter().enumerate() {
        if n > 0 {
            row.push(separator);
        }
        row.push('"');
        row.push_str(&cell.replace('"', "\"\""));
        row.push('"');
    }
    row
}

/// Protects a cell that a spreadsheet would read as a formula, by an apostrophe before it. If the text itself begins with apostrophes
/// followed by such a character, another apostrophe is added, too. So removing one apostrophe always gives the original text.
pub fn escape_formula(text: &str) -> String {
    let is_formula = text.trim_start_matches('\'').starts_with(['=', '+', '-', '@', '\t']);
    if is_formula { format!("'{text}") } else { text.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_text_stays_in_its_own_cell() {
        assert_eq!(row(["a \"b\"", "c,d\ne", ""], ','), "\"a \"\"b\"\"\",\"c,d\ne\",\"\"");
        for (text, cell) in [("=1+1", "'=1+1"), ("'=1", "''=1"), ("'tis", "'tis"), ("a=1", "a=1"), ("@x", "'@x")] {
            assert_eq!(escape_formula(text), cell);
        }
    }
}
