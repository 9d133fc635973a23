//! References to records in official lists and to entries of the agreed list.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use crate::list::entry_id::EntryId;
use crate::subjects::subject::slug::Slug;
use crate::subjects::subject::text::{SHORT_MAX_CHARS, short};
use crate::values::violation::Violations;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SourceRecord {
    /// The list: `us-ofac-sdn`, `un-sc`, …
    pub list: Slug,
    /// The id of the record in the list.
    pub id: String,
}

impl SourceRecord {
    /// The name of the agreed list, if its entries are treated as records.
    pub const AGREED: &str = "agreed";

    /// The reference to an entry of the agreed list: `agreed:CW-2026-0001`.
    pub fn of_entry(entry: &EntryId) -> Self {
        Self { list: Slug(Self::AGREED.to_owned()), id: entry.to_string() }
    }

    /// The entry, if this refers to the agreed list.
    pub fn entry(&self) -> Option<EntryId> {
        if self.list.as_str() == Self::AGREED { self.id.parse().ok() } else { None }
    }
}

/// A text is not a reference to a record.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a list and a record's id there, at most {} characters, such as us-ofac-sdn:9352", SHORT_MAX_CHARS)]
pub struct InvalidSourceRecord;

impl FromStr for SourceRecord {
    type Err = InvalidSourceRecord;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        // Names of lists have no colon, but ids can have some.
        let (list, id) = text.split_once(':').ok_or(InvalidSourceRecord)?;
        let mut violations = Violations::default();
        short(id, "id", &mut violations);
        violations.into_result().map_err(|_| InvalidSourceRecord)?;
        Ok(Self { list: list.parse().map_err(|_| InvalidSourceRecord)?, id: id.to_owned() })
    }
}

impl fmt::Display for SourceRecord {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&format!("{}:{}", self.list, self.id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_that_is_parsed_and_printed_is_the_same() {
        for text in ["us-ofac-sdn:9352", "un-sc:QDi.399", "ca-sema:Syria / Syrie:Part 2:23", "agreed:CW-2026-0001"] {
            assert_eq!(text.parse::<SourceRecord>().unwrap().to_string(), text);
        }
        for bad in ["", "9352", "us-ofac-sdn:", "us-ofac-sdn: ", "US:1", ":1", "un-sc:a\nb"] {
            assert!(bad.parse::<SourceRecord>().is_err(), "{bad}");
        }
    }

    #[test]
    fn an_agreed_entry_has_a_record_name_too() {
        let entry: EntryId = "CW-2026-0001".parse().unwrap();
        let record = SourceRecord::of_entry(&entry);
        assert_eq!((record.to_string().as_str(), record.entry()), ("agreed:CW-2026-0001", Some(entry)));
        assert_eq!("un-sc:CW-2026-0001".parse::<SourceRecord>().unwrap().entry(), None);
    }
}
