//! Says what differs between two texts of an entry, in the words in which both are shown: as a table, or in lines for a
//! brief.

use std::collections::HashSet;

use comity_core::list::consolidated_text::Amendment;
use comity_core::records::proposal::PublicPart;
use comity_core::text::sentences::sentences;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Change, Row};
use crate::records::case::{self, Case};

texts! { pub(crate) struct Words {
    stays: "Stays, from a merged entry", "Maintenu, car repris d’une inscription fusionnée";
} }

/// If a value is longer than this, a brief has only the sentences that differ.
const SHORT_CHARS: usize = 120;

/// The facts that differ.
pub(crate) struct TextChange {
    language: Language,
    facts: Vec<ChangedFact>,
    /// What the new text lacks, and the entry keeps all the same.
    pub(crate) staying: Vec<String>,
}

struct ChangedFact {
    label: String,
    before: Vec<String>,
    after: Vec<String>,
}

impl TextChange {
    pub(crate) fn of(language: Language, amendment: &Amendment) -> Self {
        let staying = amendment.staying().into_iter().collect();
        Self { staying, ..Self::between(language, amendment.before(), amendment.after()) }
    }

    pub(crate) fn between(language: Language, before: &PublicPart, after: &PublicPart) -> Self {
        let [before, after] = [before, after].map(|part| Case::new(language, part).lines());
        let values = |lines: &[(String, Vec<String>)], label: &String| {
            lines.iter().find(|(known, _)| known == label).map(|(_, values)| values.clone()).unwrap_or_default()
        };
        let only_before = before.iter().filter(|(label, _)| after.iter().all(|(known, _)| known != label));
        let facts = after.iter().chain(only_before).map(|(label, _)| ChangedFact {
            label: label.clone(),
            before: values(&before, label),
            after: values(&after, label),
        });
        Self { language, facts: facts.filter(|fact| fact.before != fact.after).collect(), staying: Vec::new() }
    }

    pub(crate) fn table(self, title: impl Into<String>) -> Change {
        let mut rows: Vec<Row> = self.facts.into_iter().map(|it| Row::new(it.label, &it.before, &it.after)).collect();
        if !self.staying.is_empty() {
            rows.push(Row::unchanged(Words::of(self.language).stays.to_owned(), &self.staying));
        }
        Change::of_rows(self.language, title, rows)
    }

    /// What the entry will no longer say, and what it will say, each after its label. Nothing that differs is cut.
    pub(crate) fn lines(&self) -> [Vec<String>; 2] {
        let mut sides = [Vec::new(), Vec::new()];
        for fact in &self.facts {
            for (side, pieces) in sides.iter_mut().zip(fact.differing()) {
                let labelled = |piece| fill(case::Words::of(self.language).labelled, &[&fact.label, piece]);
                side.extend(pieces.into_iter().map(labelled));
            }
        }
        sides
    }
}

impl ChangedFact {
    /// The values or passages that only the old text has, and those that only the new one has.
    fn differing(&self) -> [Vec<&str>; 2] {
        if let ([old], [new]) = (self.before.as_slice(), self.after.as_slice()) {
            return differing_passages(old, new);
        }
        [only_in(&self.before, &self.after), only_in(&self.after, &self.before)]
    }
}

fn only_in<'a>(own: &'a [String], other: &[String]) -> Vec<&'a str> {
    own.iter().filter(|value| !other.contains(value)).map(String::as_str).collect()
}

fn differing_passages<'a>(old: &'a str, new: &'a str) -> [Vec<&'a str>; 2] {
    let whole = [vec![old], vec![new]];
    if old.chars().count().max(new.chars().count()) <= SHORT_CHARS {
        return whole;
    }
    let (kept_of_old, goes) = split_by(old, new);
    let (kept_of_new, comes) = split_by(new, old);
    // A sentence that moves can change the meaning, and no single sentence shows that.
    if kept_of_old == kept_of_new { [goes, comes] } else { whole }
}

/// The sentences of a text that the other has too, and the runs of those that it lacks.
fn split_by<'a>(text: &'a str, other: &str) -> (Vec<&'a str>, Vec<&'a str>) {
    let known: HashSet<&str> = sentences(other).into_iter().map(str::trim).collect();
    let mut kept = Vec::new();
    let mut lacking = Vec::new();
    let mut rest = text;
    for run in sentences(text).chunk_by(|a, b| known.contains(a.trim()) == known.contains(b.trim())) {
        let (passage, later) = rest.split_at(run.iter().map(|sentence| sentence.len()).sum());
        if run.iter().all(|sentence| known.contains(sentence.trim())) {
            kept.extend(run.iter().map(|sentence| sentence.trim()));
        } else {
            lacking.push(passage.trim());
        }
        rest = later;
    }
    (kept, lacking)
}

#[cfg(test)]
mod tests {
    use comity_core::list::EntryId;
    use comity_core::list::consolidated_text::ConsolidatedText;
    use serde_json::json;

    use super::*;

    fn part(names: &[&str], statement: &str) -> PublicPart {
        let kinds = ["primary"].into_iter().chain(std::iter::repeat("alias"));
        let names = Vec::from_iter(names.iter().zip(kinds).map(|(full, kind)| json!({"full": full, "kind": kind})));
        let subject = json!({"kind": "person", "names": names});
        serde_json::from_value(json!({"subject": subject, "statement_of_case": statement})).unwrap()
    }

    fn lines(old: &str, new: &str) -> [String; 2] {
        let lines = TextChange::between(Language::English, &part(&["A"], old), &part(&["A"], new)).lines();
        lines.map(|lines| lines.join("|").replace("Statement of case: ", ""))
    }

    #[test]
    fn a_brief_has_every_sentence_that_differs_however_late_and_long() {
        let start = "He commanded the brigade. ".repeat(20);
        let long = "and the crews ".repeat(30);
        let [goes, comes] = ["ordered", "relayed"].map(|verb| format!("With pilots {long}he {verb} it."));
        assert_eq!(lines(&format!("{start}{goes} He left."), &format!("{start}{comes} He left.")), [goes, comes]);
        assert_eq!(lines(&start, &format!("{start}\n\nHe paid. He left.")), ["", "He paid. He left."]);
        let [old, new] = ["He paid. That is false. He left.", "He paid. He left. That is false."];
        let [old, new] = [old, new].map(|end| format!("{start}{end}"));
        assert_eq!(lines(&old, &new), [old, new]);
    }

    #[test]
    fn a_table_has_translated_labels_and_marks_only_changed_values() {
        let old = part(&["A", "B"], "He signed.");
        let new = part(&["A", "C"], "He signed twice.");
        let change = TextChange::between(Language::French, &old, &new).table("x");
        let rows: Vec<&str> = change.rows.iter().map(|row| row.field.as_str()).collect();
        assert_eq!(rows, ["Noms", "Exposé des motifs"]);
        let differing: Vec<bool> = change.rows[0].before.iter().map(|value| value.differs).collect();
        assert_eq!(differing, [false, true]);
        assert!(TextChange::between(Language::English, &old, &old).table("x").rows.is_empty());
    }

    #[test]
    fn a_merged_name_that_the_tabled_text_lacks_is_shown_to_stay_and_not_to_go() {
        let [stays, goes] = ["A", "B"].map(|name| ConsolidatedText::unmerged(part(&[name], "He signed.")));
        let before = stays.merged_with(&"CW-2026-0002".parse::<EntryId>().unwrap(), &goes);
        let change = TextChange::of(Language::English, &Amendment::new(before, part(&["A", "C"], "He signed.")));
        assert_eq!(change.lines(), [vec![], vec!["Names: C (alias)"]]);
        assert_eq!(change.table("x").rows[1].field, "Stays, from a merged entry");
    }
}
