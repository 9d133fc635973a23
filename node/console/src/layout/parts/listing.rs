//! A list that sorts, filters, counts and has pages, all by the values after `?`: `parts/listing.html`.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use super::sort_key::SortKeys;
use super::table::{Cell, Table};
use crate::language::texts::{fill, texts};
use crate::language::{Language, plain};
use crate::server::fields::{Fields, address};

texts! { pub(crate) struct Words {
    filter: "Filter this list", "Filtrer cette liste";
    all: "All", "Tout";
    apply: "Filter", "Filtrer";
    clear: "Clear the filter", "Effacer le filtre";
    total: "{} in total", "{} au total";
    in_part: "{} in this part", "{} dans cette partie";
    matching: "{} of {} match the filter", "{} sur {} après filtrage";
    range: "{} to {} of {}", "{} à {} sur {}";
    no_match: "Nothing matches the filter. Check the spelling, or use fewer words.", "Aucun résultat pour ce filtre. Vérifiez l’orthographe ou utilisez moins de mots.";
    previous: "Previous page", "Page précédente";
} }

/// How many rows a page shows.
const ROWS: usize = 100;
/// A list of fewer rows is read at a glance, and has no filter.
const FILTER_FROM_ROWS: usize = 6;

/// One page of a table.
#[derive(Debug)]
pub(crate) struct Listing {
    pub(crate) words: &'static Words,
    /// The rows of this page.
    pub(crate) table: Table,
    /// The values of the ticks of all rows that the filter shows, on all pages.
    pub(crate) matching: Vec<String>,
    /// How many rows there are without the filter, and with it.
    pub(crate) total: usize,
    pub(crate) found: usize,
    /// The name of the first column with tags, and each of its tags with the number of its rows.
    pub(crate) tags: Option<(&'static str, BTreeMap<String, usize>)>,
    /// Whether the list has further rows that were not read, so that no number here is a total.
    pub(crate) is_part: bool,
    /// The number of rows before this page.
    begin: usize,
    key: &'static str,
    path: String,
    query: Fields,
    /// What was typed into the filter. `query` has only its key.
    pub(crate) filter_text: String,
}

/// The heading of a column.
#[derive(Debug)]
pub(crate) struct Heading {
    pub(crate) text: &'static str,
    /// The address of the list sorted by this column. Empty if there is nothing to sort.
    pub(crate) to: String,
    /// The value of `aria-sort`. Empty if the list is not sorted by this column.
    pub(crate) sorted: &'static str,
}

fn value_name(key: &str, value: &str) -> String {
    if key.is_empty() { value.to_owned() } else { format!("{key}-{value}") }
}

impl Listing {
    /// `table` has all rows. `key` tells several lists of one page apart, and is empty for the first.
    pub(crate) fn new(
        language: Language,
        key: &'static str,
        path: &str,
        query: &Fields,
        query_with_texts: &Fields,
        mut table: Table,
    ) -> Self {
        let mut rows = std::mem::take(&mut table.rows);
        let mut listing = Self {
            words: Words::of(language),
            table,
            matching: Vec::new(),
            total: rows.len(),
            found: 0,
            tags: None,
            is_part: false,
            begin: 0,
            key,
            path: path.to_owned(),
            query: query.clone(),
            filter_text: String::new(),
        };
        listing.filter_text = query_with_texts.get(&listing.name("filter")).to_owned();
        listing.filter(&mut rows);
        listing.sort(language, &mut rows);
        listing.found = rows.len();
        listing.matching = rows.iter().filter_map(|row| Some(row.first()?.tick.as_ref()?.value.clone())).collect();
        // Rows may have gone since the link to this page was made.
        let last_page = rows.len().saturating_sub(1) / ROWS * ROWS;
        listing.begin = listing.asked("page").parse::<usize>().unwrap_or_default().min(last_page);
        listing.table.rows = rows.into_iter().skip(listing.begin).take(ROWS).collect();
        listing
    }

    /// Makes it a part of a longer list. `tags` are all that the rows of that list can have.
    pub(crate) fn into_part(mut self, tags: &[&str]) -> Self {
        if let Some((_, offered)) = &mut self.tags {
            for tag in tags {
                offered.entry((*tag).to_owned()).or_default();
            }
        }
        Self { is_part: true, ..self }
    }

    /// Whether the address filters or sorts the list with this key.
    pub(crate) fn is_filtered_or_sorted(key: &str, query: &Fields) -> bool {
        ["filter", "tag", "sort"].iter().any(|value| !query.get(&value_name(key, value)).is_empty())
    }

    fn filter(&mut self, rows: &mut Vec<Vec<Cell>>) {
        let has_tags = |column: &usize| rows.iter().any(|row| row.get(*column).is_some_and(|cell| cell.tone.is_some()));
        if let Some(column) = (0..self.table.columns.len()).find(has_tags) {
            let mut tags = BTreeMap::new();
            for cell in rows.iter().filter_map(|row| row.get(column)).filter(|cell| cell.tone.is_some()) {
                *tags.entry(cell.text.clone()).or_default() += 1;
            }
            let tag = self.asked("tag");
            if !tag.is_empty() {
                rows.retain(|row| row.get(column).is_some_and(|cell| cell.text == tag));
                tags.entry(tag.to_owned()).or_default();
            }
            self.tags = self.table.columns.get(column).map(|name| (*name, tags));
        }
        let wanted = plain(&self.filter_text);
        if !wanted.is_empty() {
            rows.retain(|row| {
                let texts: Vec<&str> = row.iter().flat_map(|cell| [cell.text.as_str(), cell.note.as_str()]).collect();
                let text = plain(&texts.join(" "));
                wanted.split_whitespace().all(|word| text.contains(word))
            });
        }
    }

    /// Empty cells come last in both directions.
    fn sort(&self, language: Language, rows: &mut [Vec<Cell>]) {
        let Some((column, is_descending)) = self.order() else { return };
        let keys = SortKeys::new(language);
        rows.sort_by_cached_key(|row| {
            let key = row.get(column).and_then(|cell| keys.of(cell));
            if is_descending { (key.is_none(), None, Reverse(key)) } else { (key.is_none(), key, Reverse(None)) }
        });
    }

    /// `sort=2` is by the second column, and `sort=-2` the reverse.
    fn order(&self) -> Option<(usize, bool)> {
        let sort: isize = self.asked("sort").parse().ok()?;
        Some((sort.unsigned_abs().checked_sub(1)?, sort < 0))
    }

    /// The name that one of this list's values has after `?`.
    pub(crate) fn name(&self, value: &str) -> String {
        value_name(self.key, value)
    }

    pub(crate) fn asked(&self, value: &str) -> &str {
        self.query.get(&self.name(value))
    }

    pub(crate) fn is_filtered(&self) -> bool {
        !self.asked("filter").is_empty() || !self.asked("tag").is_empty()
    }

    pub(crate) fn is_tag_chosen(&self, tag: &str) -> bool {
        self.asked("tag") == tag
    }

    pub(crate) fn has_filter(&self) -> bool {
        self.total >= FILTER_FROM_ROWS || self.is_filtered()
    }

    /// All values after `?`, for a form that returns to the same view.
    pub(crate) fn kept(&self) -> Vec<(String, String)> {
        self.without(&[])
    }

    /// The values after `?` that a new filter leaves as they are.
    pub(crate) fn beside_filter(&self) -> Vec<(String, String)> {
        self.without(&["filter", "tag", "page"])
    }

    fn without(&self, values: &[&str]) -> Vec<(String, String)> {
        let names: Vec<String> = values.iter().map(|value| self.name(value)).collect();
        let others = self.query.iter().filter(|(name, _)| !names.iter().any(|left_out| left_out == name));
        others.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }

    /// An address that scrolls to this list.
    fn to(&self, values: &[(String, String)]) -> String {
        let values = values.iter().map(|(name, value)| (name.as_str(), value.as_str()));
        format!("{}#{}", address(&self.path, values), self.name("listing"))
    }

    fn with(&self, name: &str, value: String) -> String {
        let mut values = self.without(&[name, "page"]);
        values.push((self.name(name), value));
        self.to(&values)
    }

    pub(crate) fn action(&self) -> String {
        self.to(&[])
    }

    pub(crate) fn unfiltered(&self) -> String {
        self.to(&self.beside_filter())
    }

    pub(crate) fn headings(&self) -> Vec<Heading> {
        let heading = |(column, text): (usize, &&'static str)| {
            let (sorted, sign) = match self.order() {
                Some((by, false)) if by == column => ("ascending", "-"),
                Some((by, true)) if by == column => ("descending", ""),
                _ => ("", ""),
            };
            let can_sort = self.found > 1 && !text.is_empty();
            let to = if can_sort { self.with("sort", format!("{sign}{}", column + 1)) } else { String::new() };
            Heading { text, to, sorted }
        };
        self.table.columns.iter().enumerate().map(heading).collect()
    }

    pub(crate) fn count(&self) -> String {
        let [found, total] = [self.found, self.total].map(|number| number.to_string());
        if self.is_filtered() {
            fill(self.words.matching, &[&found, &total])
        } else if self.is_part {
            fill(self.words.in_part, &[&total])
        } else {
            fill(self.words.total, &[&total])
        }
    }

    /// Which rows this page has. `None` if there is only one page.
    pub(crate) fn range(&self) -> Option<String> {
        let [from, to, found] =
            [self.begin + 1, self.begin + self.table.rows.len(), self.found].map(|it| it.to_string());
        (self.found > ROWS).then(|| fill(self.words.range, &[&from, &to, &found]))
    }

    pub(crate) fn previous(&self) -> Option<String> {
        (self.begin > 0).then(|| self.with("page", self.begin.saturating_sub(ROWS).to_string()))
    }

    pub(crate) fn next(&self) -> Option<String> {
        (self.begin + ROWS < self.found).then(|| self.with("page", (self.begin + ROWS).to_string()))
    }
}

#[cfg(test)]
mod tests {
    use askama::Template;

    use super::*;
    use crate::layout::parts::table::Tone;

    #[derive(Template)]
    #[template(path = "parts/listing.html")]
    struct Shown {
        listing: Listing,
    }

    fn listing(query: &str) -> Listing {
        let row = |n: usize| {
            let state = if n > 150 { Cell::tag("Rejected", Tone::Alarm) } else { Cell::tag("Adopted", Tone::Calm) };
            vec![Cell::from(format!("Émile {n}")).tick("ids", n.to_string(), false), state]
        };
        let table = Table::new(Language::English, "Ballots", &["Name", "Status"], (1..=400).map(row).collect());
        let query = Fields::read(query.as_bytes());
        Listing::new(Language::English, "", "/ballots", &query, &query, table)
    }

    #[test]
    fn all_rows_are_filtered_and_sorted_before_a_page_is_cut() {
        let listing = listing("filter=EMILE&tag=Adopted&sort=-1&page=100&other=x");
        assert_eq!((listing.table.rows[0][0].text.as_str(), listing.matching.len()), ("Émile 50", 150));
        assert_eq!(listing.count(), "150 of 400 match the filter");
        assert_eq!((listing.range().unwrap().as_str(), listing.next()), ("101 to 150 of 150", None));
        assert_eq!(listing.headings()[0].to, "/ballots?filter=EMILE&tag=Adopted&other=x&sort=1#listing");
        assert_eq!(listing.unfiltered(), "/ballots?sort=-1&other=x#listing");
        let page = Shown { listing }.render().unwrap();
        assert!(page.contains("aria-sort=\"descending\"") && page.contains("Rejected (250)"), "{page}");
    }

    #[test]
    fn values_that_make_no_sense_still_give_a_list() {
        for query in ["sort=0", "sort=99", "sort=-9223372036854775808", "page=-1", "page=18446744073709551615"] {
            assert_eq!(listing(query).table.rows.len(), ROWS, "{query}");
        }
        let page = Shown { listing: listing("filter=%22%3E%3Cb%3E&tag=%3Cb%3E") }.render().unwrap();
        assert!(page.contains("Nothing matches") && !page.contains("<b>"), "{page}");
    }
}
