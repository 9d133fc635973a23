//! The addresses of pages within a language's folder.

use comity_core::MemberId;
use comity_core::list::EntryId;
use comity_core::subjects::subject::CountryCode;

/// The path of an entry's page in each language's folder. It never changes, because numbers are not reused.
pub(crate) fn entry_path(id: &EntryId) -> String {
    format!("entry/{id}.html")
}

pub(super) fn country_folder(country: CountryCode) -> String {
    format!("country/{}/", country.as_str().to_lowercase())
}

pub(super) fn country_path(country: CountryCode) -> String {
    format!("{}index.html", country_folder(country))
}

pub(super) fn state_folder(member: MemberId) -> String {
    format!("state/{}/", member.to_lowercase())
}
