//! Options that shorten a list which the node has returned completely.

use clap::Args;
use comity_names::without_accents;
use comity_offline::output::{Format, Output};

/// How many rows a table has without `--limit`.
const ROWS: usize = 100;

/// How many items are shown.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Limit {
    /// Show at most this many [default: 100; all with -o json or -o yaml]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..), value_name = "N")]
    pub(crate) limit: Option<u32>,
}

impl Limit {
    /// The most items that are shown.
    pub(crate) fn rows(self, format: Format) -> usize {
        self.limit.map_or(if format == Format::Table { ROWS } else { usize::MAX }, |limit| limit as usize)
    }

    /// Keeps the first items.
    pub(crate) fn cut<T>(self, items: &mut Vec<T>, format: Format) -> LeftOut {
        let before = items.len();
        items.truncate(self.rows(format));
        LeftOut(before - items.len())
    }
}

/// How many items a [`Limit`] has removed.
#[must_use]
pub(crate) struct LeftOut(pub(crate) usize);

impl LeftOut {
    pub(crate) fn tell(self, output: &mut Output) {
        if self.0 > 0 {
            output.note(&format!("and {} more: ask for more with --limit", self.0));
        }
    }
}

/// Which items are shown, and how many.
#[derive(Debug, Clone, Args)]
pub(crate) struct Selection {
    /// Only those with all of these words in their ids, names or reasons, in any letter case
    #[arg(long, value_name = "TEXT")]
    name: Option<String>,
    #[command(flatten)]
    pub(crate) limit: Limit,
}

impl Selection {
    /// Whether an item with these texts is wanted.
    pub(crate) fn matches(&self, texts: &[&str]) -> bool {
        let text = without_accents(&texts.join(" "));
        self.name.as_ref().is_none_or(|name| without_accents(name).split_whitespace().all(|word| text.contains(word)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_tables_have_a_default_limit() {
        for (limit, format, kept) in [(None, Format::Table, 100), (None, Format::Json, 205), (Some(3), Format::Json, 3)]
        {
            let mut items = vec![0; 205];
            let left_out = Limit { limit }.cut(&mut items, format);
            assert_eq!((items.len(), left_out.0), (kept, 205 - kept));
        }
    }

    #[test]
    fn every_word_must_be_there_in_any_order() {
        let selection = Selection { name: Some(" Mira orlante".to_owned()), limit: Limit { limit: None } };
        assert!(selection.matches(&["G-1", "ORLANTE, Mira"]) && !selection.matches(&["ORLANTE, Selma"]));
    }
}
