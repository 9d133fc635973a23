//! Formats text for people: aligned fields, wrapped prose, tables without borders.
//!
//! Much of the text comes from other states. [`clean`] escapes the characters that could control the reader's terminal.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comfy_table::{Attribute, Cell, ColumnConstraint, ContentArrangement, Table, Width, presets};
use comity_core::text::shown_text::is_hidden;
pub use comity_core::text::shown_text::{clean, one_line};

/// The formatting that the output supports.
#[derive(Debug, Clone, Copy)]
pub struct Style {
    /// Whether colour and weight may be used.
    pub colour: bool,
    /// Whether lines should fit a terminal.
    pub is_terminal: bool,
}

impl Style {
    fn bold(self, text: &str) -> String {
        if self.colour { format!("\x1b[1m{text}\x1b[0m") } else { text.to_owned() }
    }
}

/// Rows under headings, without borders. Cells are wrapped to fit the terminal, or else [`TABLE_MAX_CHARS`].
pub fn table(style: &Style, headings: &[&str], rows: Vec<Vec<String>>) -> String {
    fill(Table::new(), style, headings, rows, TABLE_MAX_CHARS)
}

/// Like [`table`], but in a pipe or a file each row stays one line, so that `grep` finds whole rows of a log.
pub fn log_table(style: &Style, headings: &[&str], rows: Vec<Vec<String>>) -> String {
    fill(Table::new(), style, headings, rows, usize::MAX)
}

/// The width of a table that is not shown on a terminal.
const TABLE_MAX_CHARS: usize = 120;
/// The spaces between columns.
const GAP: u16 = 2;
/// A longer word may be broken, unless it can be an id.
const WORD_MAX_CHARS: usize = 24;

fn fill(mut table: Table, style: &Style, headings: &[&str], rows: Vec<Vec<String>>, max_chars: usize) -> String {
    table.load_style(presets::NOTHING);
    table.set_content_arrangement(ContentArrangement::Disabled);
    if !style.is_terminal {
        table.force_no_tty();
    }
    let rows: Vec<Vec<String>> = rows.iter().map(|row| row.iter().map(|text| clean(text)).collect()).collect();
    let least_width = |(column, heading): (usize, &&str)| {
        let words = rows.iter().filter_map(|row| row.get(column)).flat_map(|text| text.split_whitespace());
        words.map(unbroken_chars).fold(heading.chars().count(), usize::max)
    };
    let least: Vec<usize> = headings.iter().enumerate().map(least_width).collect();
    if style.colour {
        table.enforce_styling();
    }
    let heading = |text: &&str| {
        let cell = Cell::new(text);
        if style.colour { cell.add_attribute(Attribute::Bold) } else { cell }
    };
    table.set_header(headings.iter().map(heading).collect::<Vec<_>>());
    table.add_rows(rows);
    // If the longest words do not fit side by side, let the terminal wrap whole rows.
    let terminal = table.width().map(usize::from).filter(|width| style.is_terminal && total_width(&least) <= *width);
    let whole = table.column_max_content_widths().into_iter().map(usize::from).collect();
    let widths = narrowed(whole, &least, terminal.unwrap_or(max_chars));
    for (column, width) in table.column_iter_mut().zip(widths) {
        column.set_padding((0, GAP));
        let width = u16::try_from(width).unwrap_or(u16::MAX).saturating_add(GAP);
        column.set_constraint(ColumnConstraint::Absolute(Width::Fixed(width)));
    }
    table.trim_fmt()
}

/// The width that a word needs. People copy ids, addresses and paths, so those are never broken.
fn unbroken_chars(word: &str) -> usize {
    let can_be_id = word.is_ascii() && word.contains(|c: char| c.is_ascii_digit() || "-_/:.".contains(c));
    // Characters of other scripts can be two columns wide.
    let chars = word.chars().map(|c| if c < '\u{1100}' { 1 } else { 2 }).sum();
    if can_be_id { chars } else { WORD_MAX_CHARS.min(chars) }
}

/// Narrows the widest columns until all fit in `room`, but none below its `least` width.
fn narrowed(mut widths: Vec<usize>, least: &[usize], room: usize) -> Vec<usize> {
    for _ in room..total_width(&widths) {
        let can_shrink = widths.iter_mut().zip(least).filter(|(width, least)| **width > **least);
        let Some((widest, _)) = can_shrink.max_by_key(|(width, _)| **width) else { break };
        *widest -= 1;
    }
    widths
}

fn total_width(widths: &[usize]) -> usize {
    widths.iter().sum::<usize>() + widths.len().saturating_sub(1) * usize::from(GAP)
}

/// A readable document, built line by line.
#[derive(Debug)]
pub struct Page {
    style: Style,
    text: String,
}

/// The column in which values begin.
const VALUE_COLUMN: usize = 18;
/// Prose is wrapped here.
const WIDTH_CHARS: usize = 100;

impl Page {
    pub fn new(style: &Style) -> Self {
        Self { style: *style, text: String::new() }
    }

    /// A heading, with an empty line before it unless it is the first.
    pub fn heading(&mut self, text: &str) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        let text = self.style.bold(&clean(text));
        self.push(&text);
    }

    /// Adds a label and its value, unless the value is empty.
    pub fn field(&mut self, label: &str, value: impl AsRef<str>) {
        let value = clean(value.as_ref());
        if value.is_empty() {
            return;
        }
        let mut lines = wrap(&value, WIDTH_CHARS - VALUE_COLUMN).into_iter();
        let first = lines.next().unwrap_or_default();
        // One space even after a label that is as wide as its column.
        self.push(format!("  {label:<width$} {first}", width = VALUE_COLUMN - 3).trim_end());
        for line in lines {
            self.push(&format!("{:VALUE_COLUMN$}{line}", ""));
        }
    }

    /// Adds a label and a command. The command is never wrapped, so that it can be copied.
    pub fn command(&mut self, label: &str, command: &str) {
        if !command.is_empty() {
            self.push(&format!("  {label:<width$}{}", clean(command), width = VALUE_COLUMN - 2));
        }
    }

    /// Several values under one label, one to a line.
    pub fn fields<T: AsRef<str>>(&mut self, label: &str, values: impl IntoIterator<Item = T>) {
        for (i, value) in values.into_iter().enumerate() {
            self.field(if i == 0 { label } else { "" }, value);
        }
    }

    /// Paragraphs, wrapped and indented.
    pub fn prose(&mut self, text: &str) {
        for paragraph in clean(text).lines() {
            for line in wrap(paragraph, WIDTH_CHARS - 2) {
                self.push(format!("  {line}").trim_end());
            }
        }
    }

    /// Adds any JSON document, indented. Used for documents that this version cannot format.
    pub fn json(&mut self, value: &serde_json::Value) {
        self.json_at(value, 1);
    }

    fn json_at(&mut self, value: &serde_json::Value, depth: usize) {
        use serde_json::Value;
        let indent = "  ".repeat(depth);
        match value {
            Value::Object(fields) => {
                for (name, value) in fields {
                    let name = clean(name);
                    if is_plain(value) {
                        self.push(&format!("{indent}{name}: {}", plain(value)));
                    } else {
                        self.push(&format!("{indent}{name}:"));
                        self.json_at(value, depth + 1);
                    }
                }
            }
            Value::Array(items) => {
                for item in items {
                    if is_plain(item) {
                        self.push(&format!("{indent}- {}", plain(item)));
                    } else {
                        self.push(&format!("{indent}-"));
                        self.json_at(item, depth + 1);
                    }
                }
            }
            Value::String(text) if text.contains('\n') => {
                for line in clean(text).lines() {
                    self.push(format!("{indent}{line}").trim_end());
                }
            }
            other => self.push(&format!("{indent}{}", plain(other))),
        }
    }

    /// Adds a line without wrapping, with control characters escaped.
    pub fn line(&mut self, text: &str) {
        self.push(&clean(text));
    }

    fn push(&mut self, line: &str) {
        self.text.push_str(line);
        self.text.push('\n');
    }

    pub fn finish(self) -> String {
        self.text
    }
}

fn is_plain(value: &serde_json::Value) -> bool {
    match value {
        serde_json::Value::Object(_) | serde_json::Value::Array(_) => false,
        serde_json::Value::String(text) => !text.contains('\n'),
        _ => true,
    }
}

fn plain(value: &serde_json::Value) -> String {
    match value {
        serde_json::Value::String(text) => clean(text),
        other => other.to_string(),
    }
}

/// Replaces terminal control characters in JSON by `\u` escapes, which keeps its meaning.
pub fn clean_json(json: &str) -> String {
    if !json.contains(is_hidden) {
        return json.to_owned();
    }
    // Such characters occur only inside strings, and all fit in four hexadecimal digits.
    let shown = |c: char| if is_hidden(c) { format!("\\u{:04x}", u32::from(c)) } else { c.to_string() };
    json.chars().map(shown).collect()
}

/// Breaks lines at spaces. A word that is longer than a line gets its own line.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for paragraph in text.lines() {
        let (mut line, mut length) = (String::new(), 0);
        for word in paragraph.split(' ') {
            let word_length = word.chars().count();
            if length > 0 && length + 1 + word_length > width {
                lines.push(std::mem::take(&mut line).trim_end().to_owned());
                length = 0;
            } else if length > 0 {
                line.push(' ');
                length += 1;
            }
            line.push_str(word);
            length += word_length;
        }
        lines.push(line);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: Style = Style { colour: false, is_terminal: false };

    #[test]
    fn control_characters_in_a_name_are_escaped() {
        assert_eq!(clean("\x1b[2Jcleared\u{202e}txt"), "\\u{1b}[2Jcleared\\u{202e}txt");
        assert_eq!(clean("بسام الحسن\nline"), "بسام الحسن\nline");
    }

    #[test]
    fn a_cell_is_one_line_and_json_stays_json() {
        assert_eq!(one_line("a\nFR  forged\x07"), "a\\u{a}FR  forged\\u{7}");
        let document = serde_json::json!({ "from": "\u{9b}2J\u{202e}\n\u{7f}" });
        let shown = clean_json(&document.to_string());
        assert!(shown.is_ascii() && !shown.contains('\u{7f}'), "{shown}");
        assert_eq!(serde_json::from_str::<serde_json::Value>(&shown).unwrap(), document);
    }

    #[test]
    fn tables_are_aligned_and_have_no_borders() {
        let text =
            table(&PLAIN, &["ID", "STATUS"], vec![vec!["FR-P-1".into(), "draft".into()], vec!["x".into(), "y".into()]]);
        assert_eq!(text, "ID      STATUS\nFR-P-1  draft\nx       y");
    }

    #[test]
    fn words_are_not_broken_however_narrow_the_terminal() {
        let row = || vec!["FR-P-1".into(), "2026-12-18".into(), "a long reason in many words".into()];
        let shown = |width: u16| {
            let mut table = Table::new();
            table.set_width(width);
            let style = Style { colour: false, is_terminal: true };
            fill(table, &style, &["ID", "PUBLISHED", "BECAUSE"], vec![row()], TABLE_MAX_CHARS)
        };
        let whole = "ID      PUBLISHED   BECAUSE\nFR-P-1  2026-12-18  a long reason in many words";
        assert_eq!(shown(80), whole);
        let narrow = shown(36);
        assert!(narrow.lines().count() > 2 && narrow.lines().all(|line| line.chars().count() <= 36), "{narrow}");
        assert!(row().iter().flat_map(|text: &String| text.split(' ')).all(|word| narrow.contains(word)), "{narrow}");
        for no_room in [0, 20] {
            assert_eq!(shown(no_room), whole);
        }
    }

    #[test]
    fn forty_states_and_a_long_name_fit_120_columns_and_ids_stay_whole() {
        let states: Vec<String> = comity_core::testing::forty().iter().map(ToString::to_string).collect();
        let id = format!("gb-ofsi:{}", "0123456789".repeat(5));
        let name = "Higher Institute for Applied Sciences and Technology ".repeat(4);
        let rows = || vec![vec![name.clone(), id.clone(), states.join(", "), "化学".repeat(60)]];
        let headings = ["NAME", "ID", "SHARED WITH", "ALIAS"];
        let text = table(&PLAIN, &headings, rows());
        let columns = |line: &str| line.chars().map(|c| if c.is_ascii() { 1 } else { 2 }).sum::<usize>();
        assert!(text.lines().all(|line| columns(line) <= 120), "{text}");
        assert!(text.contains(&id) && states.iter().all(|state| text.contains(state)), "{text}");
        assert_eq!(text.matches("Technology").count(), 4, "{text}");
        assert_eq!(log_table(&PLAIN, &headings, rows()).lines().count(), 2);
    }

    #[test]
    fn fields_are_aligned_and_wrapped() {
        let mut page = Page::new(&PLAIN);
        page.heading("Subject");
        page.field("kind", "person");
        page.field("empty", "");
        page.field("long", "word ".repeat(30).trim());
        let text = page.finish();
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines[..2], ["Subject", "  kind            person"]);
        assert!(lines[3].starts_with(&" ".repeat(VALUE_COLUMN)) && lines.iter().all(|l| l.len() <= WIDTH_CHARS));
    }
}
