//! Words for codes, such as "asset freeze" for `asset_freeze`.

use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::list::entry_graph::{Relation, VOCABULARY};

use crate::language::{Language, plain};

/// The words in each language, by group and code.
type Terms = HashMap<(&'static str, &'static str), [&'static str; 2]>;

static TERMS: LazyLock<Terms> = LazyLock::new(|| {
    let row = |line: &'static str| {
        let mut cells = line.split('\t');
        Some(((cells.next()?, cells.next()?), [cells.next()?, cells.next()?]))
    };
    let relations = VOCABULARY.iter().flatten().map(|(code, [en, fr, _])| (("relation", *code), [*en, *fr]));
    let files = [include_str!("terms.tsv"), include_str!("../pages/audit/terms.tsv")];
    files.into_iter().flat_map(str::lines).filter_map(row).chain(relations).collect()
});

impl Language {
    /// The words for a code: `asset_freeze` of the group `imposes`. A code without words is shown with spaces instead of `_` and `-`.
    pub(crate) fn term(self, group: &str, code: &str) -> String {
        self.known_term(group, code).map_or_else(|| code.replace(['_', '-'], " "), str::to_owned)
    }

    /// Like [`Self::term`], but `None` if there are no words.
    pub(crate) fn known_term(self, group: &str, code: &str) -> Option<&'static str> {
        let terms: &HashMap<(&str, &str), [&'static str; 2]> = &TERMS;
        terms.get(&(group, code)).and_then(|words| words.get(self as usize)).copied()
    }

    pub(crate) fn relation(self, relation: &Relation) -> String {
        relation.words().into_iter().nth(self as usize).unwrap_or_default()
    }

    /// All codes of a group with their words, in the order of the words.
    pub(crate) fn terms(self, group: &str) -> Vec<(&'static str, String)> {
        let codes = TERMS.keys().filter(|(known, _)| *known == group);
        let mut terms = Vec::from_iter(codes.map(|(_, code)| (*code, self.term(group, code))));
        terms.sort_by_cached_key(|(_, words)| plain(words));
        terms
    }

    /// The code of a group for its words in any language.
    pub(crate) fn term_code(group: &str, word: &str) -> Option<&'static str> {
        let word = plain(word);
        let is_it = |name: &str| plain(name) == word;
        let found = TERMS.iter().find(|((known, _), words)| *known == group && words.iter().any(|name| is_it(name)));
        found.map(|((_, code), _)| *code)
    }
}

#[cfg(test)]
mod tests {
    use comity_core::list::{Ground, Measure};
    use comity_core::members::rule::BallotKind;
    use comity_core::records::marking::Tier;
    use comity_core::records::proposal::Involvement;

    use super::*;

    /// The files of `comity-core` that define documents, measures and motions.
    const WITH_FIELDS: [&str; 14] = [
        "members/contact.rs",
        "records/delisting.rs",
        "records/document/evidence.rs",
        "records/document/evidence_sources.rs",
        "records/document/incident.rs",
        "records/document/onward.rs",
        "records/document/opinion.rs",
        "records/document/recall.rs",
        "list/command/measure.rs",
        "list/command/motion.rs",
        "records/marking.rs",
        "records/proposal.rs",
        "subjects/subject.rs",
        "subjects/subject/source_record.rs",
    ];

    #[test]
    fn every_field_of_documents_and_measures_has_a_translation() {
        let core = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../core/src");
        for file in WITH_FIELDS {
            let source = std::fs::read_to_string(core.join(file)).unwrap();
            let fields = source.lines().filter_map(|line| Some(line.strip_prefix("    pub ")?.split_once(": ")?.0));
            let fields: Vec<&str> = fields.filter(|name| !name.contains([' ', '('])).collect();
            assert!(!fields.is_empty(), "{file}");
            for field in fields {
                assert!(Language::French.known_term("field", field).is_some(), "{file}: {field}");
            }
        }
    }

    #[test]
    fn every_known_code_has_a_translation() {
        let codes = [
            ("imposes", Measure::KINDS.to_vec()),
            ("ground", Ground::ALL.map(Ground::as_str).to_vec()),
            ("involvement", Involvement::ALL.map(Involvement::as_str).to_vec()),
            ("ballot", BallotKind::ALL.iter().map(|kind| kind.as_str()).collect()),
            ("record", comity_core::RecordKind::ALL.map(comity_core::RecordKind::as_str).to_vec()),
            ("tier", Tier::ALL.map(Tier::as_str).to_vec()),
        ];
        for (group, codes) in codes {
            for code in codes {
                assert!(TERMS.contains_key(&(group, code)), "{group} {code}");
            }
        }
        assert_eq!(Language::French.term("imposes", "asset_freeze"), "gel des avoirs");
        assert_eq!(Language::French.term("identifier", "ski_pass"), "ski pass");
    }
}
