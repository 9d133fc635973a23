//! Finds the lists `releasable_to` that name a group in a YAML or JSON document, and writes codes in their place.

use std::ops::Range;

use comity_core::MemberId;
use granit_parser::{Event, Parser};

/// The most keys, values and brackets that are read. No valid document has more.
const MAX_EVENTS: usize = 500_000;

/// A list in a document, with its brackets or hyphens.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PartyList {
    range: Range<usize>,
    pub(crate) items: Vec<String>,
}

impl PartyList {
    /// In the order of the document. A group is found without quotes too, although YAML reserves the `@`.
    pub(crate) fn with_groups(document: &str) -> Vec<Self> {
        if !document.contains('@') {
            return Vec::new();
        }
        // The copy has the same length.
        let copy = document.replace('@', "_");
        let mut events = Parser::new_from_str(&copy)
            .take(MAX_EVENTS)
            // The real parser reports invalid YAML later, with its position.
            .map_while(Result::ok)
            .filter(|(event, _)| {
                use Event::{Alias, MappingEnd, MappingStart, Scalar, SequenceEnd, SequenceStart};
                matches!(
                    event,
                    Scalar { .. }
                        | Alias { .. }
                        | MappingStart { .. }
                        | MappingEnd { .. }
                        | SequenceStart { .. }
                        | SequenceEnd { .. }
                )
            })
            .map(|(event, span)| (event, span.byte_range().unwrap_or_default()));
        let (mut found, mut is_after_key) = (Vec::new(), false);
        while let Some((event, range)) = events.next() {
            if is_after_key && matches!(event, Event::SequenceStart { .. }) {
                found.extend(Self::read(document, range.start, &mut events));
            }
            is_after_key = matches!(&event, Event::Scalar { value: key, .. } if key.to_lowercase().replace(' ', "_") == "releasable_to");
        }
        found.retain(|list: &Self| list.items.iter().any(|item| item.starts_with('@')));
        found
    }

    /// Reads the items of the list that begins at `start`. `None` unless they are all words.
    fn read<'a>(
        document: &str,
        start: usize,
        events: &mut impl Iterator<Item = (Event<'a>, Range<usize>)>,
    ) -> Option<Self> {
        let (mut items, mut places) = (Vec::new(), Vec::new());
        let end = loop {
            match events.next()? {
                (Event::Scalar { value, .. }, range) => {
                    let is_group = document.get(range.clone())?.trim_start_matches(['"', '\'']).starts_with('@');
                    items.push(if is_group { value.replacen('_', "@", 1) } else { value.to_string() });
                    places.push(range);
                }
                (Event::SequenceEnd { .. }, range) => break range.end,
                _ => return None,
            }
        };
        let range = if document.get(start..)?.starts_with('[') {
            start..end
        } else {
            document.get(..places.first()?.start)?.rfind('-')?..places.last()?.end
        };
        Some(Self { range, items })
    }

    /// Line numbers do not change.
    pub(crate) fn replace(&self, document: &mut String, parties: &[MemberId]) {
        let Some(old) = document.get(self.range.clone()) else { return };
        let codes: Vec<String> = parties.iter().map(|party| format!("\"{party}\"")).collect();
        // A list with hyphens may begin in the column of its key, and one in brackets may not.
        let mut new = format!(" [{}]", codes.join(", "));
        for line in old.split('\n').skip(1) {
            new.push('\n');
            new.push_str(&" ".repeat(line.len()));
        }
        document.replace_range(self.range.clone(), &new);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn a_list_with_a_group_is_replaced_however_it_is_written() {
        for document in [
            "title: é@b\nmarking: {tier: official, releasable_to: [CA, @eu]}\nlast: x\n",
            "title: é@b\nmarking:\n  releasable_to: [\n    CA, # a remark\n    '@eu'\n    ] # another\n  tier: official\nlast: x\n",
            "title: é@b\nmarking:\n  releasable_to:\n  - CA\n  - @eu # a remark\n  tier: official\nlast: x\n",
            "title: é@b\r\nmarking:\r\n  tier: official\r\n  releasable_to:\r\n    - CA\r\n    - \"@eu\"\r\nlast: x\r\n",
            r#"{"title":"é@b","marking":{"releasable_to":["CA","@eu"],"tier":"official"},"last":"x"}"#,
        ] {
            let [list] = PartyList::with_groups(document).try_into().unwrap_or_else(|_| panic!("{document}"));
            assert_eq!(list.items, ["CA", "@eu"], "{document}");
            let mut text = document.to_owned();
            list.replace(&mut text, &["CA", "NO"].map(|code| code.parse().unwrap()));
            let marking = json!({ "tier": "official", "releasable_to": ["CA", "NO"] });
            let read: Value = serde_saphyr::from_str(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
            assert_eq!(read, json!({ "title": "é@b", "marking": marking, "last": "x" }));
            assert_eq!(text.lines().count(), document.lines().count());
        }
    }

    #[test]
    fn comments_free_text_and_other_lists_are_not_read() {
        let document =
            "# releasable_to: [@eu]\ntext: 'releasable_to: [@eu]'\nnames: ['@eu']\nreleasable_to: [_eu, DE]\n";
        assert_eq!(PartyList::with_groups(document), []);
    }
}
