//! The order of cells in a sorted column.

use super::table::Cell;
use crate::language::{Language, plain};

/// Enough for every `u64`.
const DIGITS: usize = 20;

/// Makes texts whose alphabetical order is the order that a reader expects: 9 before 10, March before April, É beside E.
pub(super) struct SortKeys {
    months: Vec<String>,
}

impl SortKeys {
    pub(super) fn new(language: Language) -> Self {
        Self { months: (1..=12).map(|month| plain(language.month(month))).collect() }
    }

    /// `None` for an empty cell.
    pub(super) fn of(&self, cell: &Cell) -> Option<String> {
        if let Some(order) = cell.order {
            return Some(format!("{:0DIGITS$}", order.abs_diff(i64::MIN)));
        }
        let text = plain(if cell.saved.is_empty() { &cell.text } else { &cell.saved });
        let words: Vec<&str> = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|it| !it.is_empty()).collect();
        let (mut key, mut rest) = (Vec::new(), words.as_slice());
        while let [word, after @ ..] = rest {
            if let [month, year, after @ ..] = after
                && let Some(date) = self.date(word, month, year)
            {
                key.extend(date.map(|number| format!("{number:0DIGITS$}")));
                rest = after;
            } else {
                let is_number = word.bytes().all(|byte| byte.is_ascii_digit());
                key.push(if is_number { format!("{word:0>DIGITS$}") } else { (*word).to_owned() });
                rest = after;
            }
        }
        (!key.is_empty()).then(|| key.join(" "))
    }

    /// Reads what [`Language::day`] writes, as year, month and day.
    fn date(&self, day: &str, month: &str, year: &str) -> Option<[usize; 3]> {
        let day = day.trim_end_matches("er").parse().ok()?;
        Some([year.parse().ok()?, self.months.iter().position(|name| name == month)? + 1, day])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_dates_and_accents_sort_as_a_reader_expects() {
        let keys = SortKeys::new(Language::French);
        let dates = ["31 décembre 2026, 23:00", "1er février 2027, 09:30", "1er février 2027, 14:05", "4 avril 2027"];
        for sorted in
            [dates, ["2 sur 40", "9 sur 40", "10 sur 40", "Aucun"], ["danemark", "Égypte", "Espagne", "Fidji"]]
        {
            assert!(sorted.map(|text| keys.of(&text.into())).is_sorted(), "{sorted:?}");
        }
        assert!([-5, 0, 3].map(|order| keys.of(&Cell::from("x").sorted_by(order))).is_sorted());
        assert_eq!(keys.of(&Cell::default()), None);
    }
}
