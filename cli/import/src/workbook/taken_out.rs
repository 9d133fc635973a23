//! The places that the keeper of a sheet has hidden or struck out, to tell the user.

use serde::Serialize;

use super::sheet::letters;

const NAMED_MAX: usize = 20;

/// What is hidden or struck out in a sheet.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct TakenOut {
    hidden_rows: Places,
    hidden_columns: Places,
    struck_cells: Places,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
struct Places {
    count: usize,
    first: Vec<String>,
}

impl TakenOut {
    /// `struck` are the columns in which the row has struck-out text.
    pub(crate) fn add_row(&mut self, number: u64, is_hidden: bool, struck: impl Iterator<Item = usize>) {
        if is_hidden {
            self.hidden_rows.add(number.to_string());
        } else {
            struck.for_each(|column| self.struck_cells.add(format!("{}{number}", letters(column))));
        }
    }

    pub(crate) fn add_hidden_column(&mut self, column: usize) {
        self.hidden_columns.add(letters(column));
    }

    /// Whether nothing is.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// A line for each kind, with what is done with it: `hidden columns are left out: C, F`.
    pub fn notes(&self, hidden: &str, struck: &str) -> Vec<String> {
        let kinds = [
            ("hidden or filtered rows", hidden, &self.hidden_rows),
            ("hidden columns", hidden, &self.hidden_columns),
            ("struck-out words", struck, &self.struck_cells),
        ];
        let note = |(kind, done, Places { count, first }): (&str, &str, &Places)| {
            let more = if *count > first.len() { format!(" and {} more", count - first.len()) } else { String::new() };
            (*count > 0).then(|| format!("{kind} are {done}: {}{more}", first.join(", ")))
        };
        kinds.into_iter().filter_map(note).collect()
    }
}

impl Places {
    fn add(&mut self, place: String) {
        self.count += 1;
        self.first.extend((self.count <= NAMED_MAX).then_some(place));
    }
}
