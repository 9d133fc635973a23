//! `comity list catalog`: tells yente where a published list is, and which version it has.

use std::path::PathBuf;

use clap::Args;
use comity_core::values::canonical;
use comity_offline::failure::Failure;
use comity_publish::{INDEX, INDEX_MAX_BYTES, Index};
use comity_system::file::read_bounded;
use serde_json::json;

use crate::connection::session::Session;

#[derive(Debug, Clone, Args)]
pub(crate) struct CatalogOptions {
    /// The published folder
    dir: PathBuf,
    /// The address at which yente finds that folder
    #[arg(long, value_name = "BASE", value_parser = base)]
    url: String,
    /// The name of the dataset in yente
    #[arg(long, default_value = "comity", value_parser = dataset)]
    name: String,
}

fn base(text: &str) -> Result<String, &'static str> {
    let text = text.trim().trim_end_matches('/');
    let is_address = ["https://", "http://", "file:///"].iter().any(|scheme| text.starts_with(scheme));
    let is_folder = !text.contains(|c: char| c.is_whitespace() || "?#".contains(c));
    (is_address && is_folder)
        .then(|| text.to_owned())
        .ok_or("expected the address of a folder, such as https://example.org/list")
}

fn dataset(text: &str) -> Result<String, &'static str> {
    let is_word = |word: &str| !word.is_empty() && word.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
    text.split('_')
        .all(is_word)
        .then(|| text.to_owned())
        .ok_or("expected small letters and digits, with _ between words")
}

pub(super) fn run(session: &mut Session<'_>, options: &CatalogOptions) -> Result<(), Failure> {
    let path = options.dir.join(INDEX);
    let unusable =
        |problem: String| Failure::error(problem).next("name a folder that  comity list publish  has written");
    let bytes = read_bounded(&path, INDEX_MAX_BYTES).map_err(|error| unusable(error.to_string()))?;
    let index: Index =
        canonical::from_slice(&bytes).map_err(|error| unusable(format!("{}: {error}", path.display())))?;
    // There is no `delta_url`: yente would read only an entry's first entity from a delta.
    let catalog = json!({ "datasets": [{
        "name": options.name,
        "title": index.name,
        "version": version(index.size, index.withheld.len(), index.edition_of_files()),
        "entities_url": format!("{}/entities.ftm.json", options.url),
    }] });
    session.output.show(&catalog, |_| format!("{catalog:#}"))
}

/// yente loads a version only if its text sorts after the one that it has, which it keeps as small letters, digits and hyphens.
fn version(size: u64, withheld: usize, edition: u32) -> String {
    format!("{size:010}-{withheld:06}-{edition:03}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_change_of_the_entities_gives_a_version_that_sorts_later() {
        let versions = [version(9, 0, 7), version(9, 0, 10), version(9, 1, 7), version(10, 0, 7)];
        assert!(versions.is_sorted_by(|a, b| a < b), "{versions:?}");
    }

    #[test]
    fn only_addresses_and_names_that_yente_can_use_are_taken() {
        assert_eq!(base("https://example.org/list/").unwrap(), "https://example.org/list");
        assert!(["example.org", "https://", "https://example.org/?list"].iter().all(|text| base(text).is_err()));
        assert_eq!(["cw_list2", "cw-list", "CW", "cw_"].map(|text| dataset(text).is_ok()), [true, false, false, false]);
    }
}
