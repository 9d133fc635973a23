//! Tables under headings, as the reviews of the access log show them.

use comity_offline::page::{Style, log_table, one_line};

/// Builds a report from sections.
pub(super) struct Sections {
    style: Style,
    text: String,
}

impl Sections {
    pub(super) fn new(style: &Style, title: &str) -> Self {
        let mut sections = Self { style: *style, text: String::new() };
        sections.line(title);
        sections
    }

    /// Adds a heading and its rows, unless there are no rows.
    pub(super) fn table<const N: usize>(&mut self, title: &str, headings: [&str; N], rows: Vec<[String; N]>) {
        self.rows(title, &headings, rows.into_iter().map(Vec::from).collect());
    }

    /// Adds a table with any number of columns.
    pub(super) fn rows(&mut self, title: &str, headings: &[&str], rows: Vec<Vec<String>>) {
        if rows.is_empty() {
            return;
        }
        let rows = rows.iter().map(|row| row.iter().map(|cell| one_line(cell)).collect()).collect();
        self.line("");
        self.line(title);
        for line in log_table(&self.style, headings, rows).lines() {
            self.text.push_str("  ");
            self.text.push_str(line.trim_end());
            self.text.push('\n');
        }
    }

    pub(super) fn line(&mut self, text: &str) {
        self.text.push_str(&one_line(text));
        self.text.push('\n');
    }

    pub(super) fn finish(self) -> String {
        self.text
    }
}
