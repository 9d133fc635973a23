//! `index.html` for reading and printing, and `exhibits.csv` for spreadsheets.

use askama::Template;
use comity_core::list::consolidated_text::MergedDetail;
use comity_core::list::entry_graph::Tie;
use comity_core::list::export::ListDigest;
use comity_core::list::{AttachedMeasure, Publication};
use comity_core::members::genesis::Genesis;
use comity_core::records::document::IntendedUse;
use comity_core::text::csv::{escape_formula, row};

use crate::contents::{Cover, EntryFacts};
use crate::decisions;
use crate::dossier::Dossier;
use crate::exhibit::Exhibit;
use crate::facts::{Facts, addresses, measure_row, state, tie_row, time};

#[derive(Template)]
#[template(path = "index.html")]
pub(crate) struct Index<'a> {
    genesis: &'a Genesis,
    /// The member's name.
    member: String,
    contact: Vec<&'a String>,
    cover: &'a Cover,
    entry: &'a EntryFacts,
    merged_details: &'a [MergedDetail],
    publications: &'a [Publication],
    delisting: Option<&'a str>,
    measures: &'a [AttachedMeasure],
    ties: &'a [Tie],
    exhibits: &'a [Exhibit],
    list: ListDigest,
}

impl<'a> Index<'a> {
    pub(crate) fn of(dossier: &'a Dossier) -> Self {
        Self {
            genesis: dossier.genesis,
            member: state(dossier.member),
            contact: addresses(dossier.contact.as_ref()),
            cover: &dossier.cover,
            entry: &dossier.entry,
            merged_details: dossier.merged_details,
            publications: dossier.publications,
            delisting: dossier.delisting.as_deref(),
            measures: dossier.measures,
            ties: dossier.ties,
            exhibits: &dossier.exhibits,
            list: dossier.list,
        }
    }

    fn title(&self) -> String {
        format!("Dossier {}", self.cover.approval)
    }

    fn banner(&self) -> String {
        self.cover.banner()
    }

    fn decisions(&self) -> Vec<String> {
        self.publications.iter().filter_map(decisions::in_words).collect()
    }

    fn facts_of(&self, exhibit: &Exhibit) -> Facts {
        Facts::of_exhibit(exhibit)
    }

    fn measure_rows(&self) -> Vec<[String; 5]> {
        self.measures.iter().map(|it| measure_row(it.member, &it.measure, it.ended, self.cover.written)).collect()
    }

    fn tie_rows(&self) -> Vec<[String; 3]> {
        self.ties.iter().map(tie_row).collect()
    }
}

/// With a byte order mark, for Excel.
pub(crate) fn csv(exhibits: &[Exhibit]) -> String {
    let head =
        ["exhibit", "kind", "title", "marking", "handling", "record", "with_sources", "sha256", "material", "file"]
            .map(str::to_owned);
    let rows = exhibits.iter().map(|it| {
        [
            it.number.to_string(),
            it.record.kind().to_string(),
            escape_formula(&it.text.title()),
            it.marking.to_string(),
            it.marking.handling.as_str().to_owned(),
            it.record.to_string(),
            if it.sources.is_some() { "yes" } else { "no" }.to_owned(),
            it.sha256().map(|hash| hash.to_string()).unwrap_or_default(),
            it.material.clone().unwrap_or_default(),
            it.path(),
        ]
    });
    std::iter::once(head)
        .chain(rows)
        .fold("\u{FEFF}".to_owned(), |text, cells| text + &row(cells.iter().map(String::as_str), ',') + "\r\n")
}
