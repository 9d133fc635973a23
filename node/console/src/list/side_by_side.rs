//! Two records side by side, with their agreements and differences: `parts/side_by_side.html`.

use std::collections::BTreeSet;

use comity_client::answer::{Entry, ImportedRecord};
use comity_core::list::Motion;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::SourceRecord;
use comity_core::text::word_runs::between_spaces;
use comity_core::values::edtf::DateRange;

use crate::language::texts::{fill, texts};
use crate::language::{Language, plain};
use crate::layout::parts::{Cell, Fact, Run, Tone};
use crate::messages::problem::Problem;
use crate::records::case::{self, Case, source_record, subject_facts};
use crate::server::request_context::RequestContext;

texts! { pub(crate) struct Words {
    legend: "In the fields that identify the subject, words that the other record lacks are highlighted.",
        "Dans les champs d’identification, les mots absents de l’autre fiche sont surlignés.";
    merger: "The two entries", "Les deux inscriptions";
    goes: "{}: will refer to the other entry", "{} : renverra à l’autre inscription";
    stays: "{}: stays", "{} : inscription conservée";
    field: "Field", "Champ";
    not_given: "not given", "non renseigné";
    agrees: "Agrees", "Concordance";
    partly: "Agrees in part", "Concordance partielle";
    differs: "Differs", "Différence";
    listed: "Listed on", "Date d’inscription";
    delisted: "Removed from the list on", "Date de retrait de la liste";
    legal_basis: "Legal basis", "Base juridique";
    reasons: "Statement of reasons", "Exposé des motifs";
    replaced: "{}: {} → {}", "{} : {} → {}";
    added: "{}, added: {}", "{}, ajout : {}";
    removed: "{}, removed: {}", "{}, retrait : {}";
} }

/// The comparison of two records.
pub(crate) struct SideBySide {
    pub(crate) words: &'static Words,
    /// The primary name in each record.
    pub(crate) names: [String; 2],
    /// The list and the number of each record.
    pub(crate) sides: [Cell; 2],
    pub(crate) rows: Vec<Row>,
}

/// One field of both records.
pub(crate) struct Row {
    pub(crate) label: String,
    /// Whether they agree. `None` if the field identifies nobody, or one record lacks it.
    pub(crate) verdict: Option<Cell>,
    pub(crate) values: [Vec<Cell>; 2],
}

impl SideBySide {
    /// Reads and compares two records, each of an official list or of the agreed one.
    pub(crate) async fn read(context: &RequestContext, [a, b]: [&SourceRecord; 2]) -> Result<Self, Problem> {
        let (first, more_of_first) = Box::pin(read(context, a)).await?;
        let (second, more_of_second) = Box::pin(read(context, b)).await?;
        let mut compared = Self::new(context.language, &[first, second]);
        compared.rows.extend(rows_of([more_of_first, more_of_second]));
        Ok(compared)
    }

    /// The entry that goes and the one that stays. `None` for any other motion, and if a text is missing.
    pub(crate) async fn of_merger(context: &RequestContext, motion: Option<&Motion>) -> Result<Option<Self>, Problem> {
        let Some(Motion::Merge { entry, into }) = motion else { return Ok(None) };
        let mut compared = match Self::read(context, [entry, into].map(SourceRecord::of_entry).each_ref()).await {
            Err(Problem::Missing) => return Ok(None),
            compared => compared?,
        };
        let notes = [compared.words.goes, compared.words.stays].into_iter().zip(&compared.names);
        for (side, (note, name)) in compared.sides.iter_mut().zip(notes) {
            side.note = fill(note, &[name]);
        }
        Ok(Some(compared))
    }

    fn new(language: Language, records: &[Designation; 2]) -> Self {
        let (words, labels, mut rows) = (Words::of(language), case::Words::of(language), rows(language, records));
        let case::Words { kind, names, birth_place, nationality, gender, identifiers, address, .. } = *labels;
        for row in rows.iter_mut().filter(|row| row.values.iter().all(|values| !values.is_empty())) {
            let texts =
                row.values.each_ref().map(|values| BTreeSet::from_iter(values.iter().map(|it| words_of(&it.text))));
            let [own, other] = &texts;
            let agrees_in_part = if [labels.born, labels.founded].contains(&row.label.as_str()) {
                let [own, other] = records.each_ref().map(|it| it.subject.birth_dates.iter().map(DateRange::span));
                own.into_iter().any(|a| other.clone().any(|b| a.0 <= b.1 && b.0 <= a.1))
            } else if [kind, names, birth_place, nationality, gender, identifiers, address]
                .contains(&row.label.as_str())
            {
                own.iter().any(|a| other.iter().any(|b| a.is_subset(b) || b.is_subset(a)))
            } else {
                continue;
            };
            row.verdict = Some(match (own == other, agrees_in_part) {
                (true, _) => Cell::tag(words.agrees, Tone::Calm),
                (false, true) => Cell::tag(words.partly, Tone::Active),
                (false, false) => Cell::tag(words.differs, Tone::Waiting),
            });
            for (values, other) in row.values.iter_mut().zip([other, own]) {
                values.iter_mut().for_each(|cell| mark_other_words(cell, &other.iter().flatten().cloned().collect()));
            }
        }
        let side = |it: &Designation| {
            let to = it.record.entry().map(|entry| format!("/list/{entry}"));
            Cell::link(source_record(language, &it.record), to.unwrap_or_default())
        };
        let names = records.each_ref().map(|it| it.subject.primary_name().to_owned());
        Self { words, names, sides: records.each_ref().map(side), rows }
    }
}

/// A record, and what only an entry has: its involvement, attacks and proceedings.
async fn read(context: &RequestContext, record: &SourceRecord) -> Result<(Designation, Vec<Fact>), Problem> {
    let Some(entry) = record.entry() else {
        let imported = ImportedRecord::get(context.node(), record).await?.unchecked().map_err(|_| Problem::NotMade)?;
        return Ok((imported, Vec::new()));
    };
    let mut text = Entry::get(context.node(), &entry).await?.text().map_err(|_| Problem::Missing)?.into_part();
    text.translations.clear();
    let more = Case::new(context.language, &text).reasons;
    Ok((Designation { reasons: vec![text.statement_of_case], ..Designation::new(record.clone(), text.subject) }, more))
}

/// The fields of a record of an official list that have a value.
pub(crate) fn designation_facts(language: Language, record: &Designation) -> Vec<Fact> {
    let (words, mut subject) = (Words::of(language), record.subject.clone());
    subject.source_records.retain(|other| other.list != record.record.list);
    let more = [
        Fact::several(words.listed, record.listed_on.map(|day| language.date(day))),
        Fact::several(words.delisted, record.delisted_on.map(|day| language.date(day))),
        Fact::several(words.legal_basis, &record.legal_basis),
        Fact::several(words.reasons, &record.reasons),
    ];
    subject_facts(language, &subject).into_iter().chain(more.into_iter().flatten()).collect()
}

/// One line for each field that differs between the old and the new text of a record.
pub(crate) fn changes(language: Language, texts: &[Designation; 2]) -> Vec<String> {
    let words = Words::of(language);
    let only_in = |own: &[Cell], other: &[Cell]| {
        let own =
            own.iter().filter(|own| other.iter().all(|other| (&other.text, &other.note) != (&own.text, &own.note)));
        let text = |it: &Cell| if it.note.is_empty() { it.text.clone() } else { format!("{} ({})", it.text, it.note) };
        Vec::from_iter(own.map(text)).join("; ")
    };
    let line = |Row { label, values: [old, new], .. }| match (&*only_in(&old, &new), &*only_in(&new, &old)) {
        ("", "") => None,
        ("", new) => Some(fill(words.added, &[&label, new])),
        (old, "") => Some(fill(words.removed, &[&label, old])),
        (old, new) => Some(fill(words.replaced, &[&label, old, new])),
    };
    rows(language, texts).into_iter().filter_map(line).collect()
}

/// The fields that either record has, in their usual order.
fn rows(language: Language, records: &[Designation; 2]) -> Vec<Row> {
    rows_of(records.each_ref().map(|record| designation_facts(language, record)))
}

fn rows_of([first, second]: [Vec<Fact>; 2]) -> Vec<Row> {
    let row = |label, values| Row { label, verdict: None, values };
    let mut rows: Vec<Row> = first.into_iter().map(|fact| row(fact.label, [fact.values, Vec::new()])).collect();
    let mut next = 0;
    for fact in second {
        match rows.iter_mut().enumerate().find(|(_, row)| row.label == fact.label) {
            Some((at, row)) => (next, row.values[1]) = (at, fact.values),
            None => rows.insert(next, row(fact.label, [Vec::new(), fact.values])),
        }
        next += 1;
    }
    rows
}

/// The words of a text, without their order, capitals, accents and punctuation.
fn words_of(text: &str) -> BTreeSet<String> {
    plain(text).split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

fn mark_other_words(cell: &mut Cell, known: &BTreeSet<String>) {
    let others = between_spaces(&cell.text).into_iter().filter(|(word, _)| !words_of(word).is_subset(known));
    cell.marked[0] = Run::of(&cell.text, &Vec::from_iter(others.map(|(_, place)| place)));
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn record(name: &str, born: &[&str]) -> Designation {
        let subject = json!({ "kind": "person", "names": [{ "full": name, "kind": "primary" }], "birth_dates": born });
        serde_json::from_value(json!({ "record": { "list": "us", "id": "1" }, "subject": subject })).unwrap()
    }

    #[test]
    fn names_are_compared_by_their_words_and_dates_by_their_days() {
        for (name, born, expected) in [
            ("Bahur Qasréli", &["1962-03-14"][..], [Some("Agrees"); 2]),
            ("Bahur Omar Qasreli", &["1960/1965"], [Some("Agrees in part"); 2]),
            ("Bahur Kasreli", &["1962-05-14"], [Some("Differs"); 2]),
            ("QASRELI, Bahur", &[], [Some("Agrees"), None]),
        ] {
            let records = [record(name, born), record("QASRELI, Bahur", &["1962-03-14"])];
            let rows = SideBySide::new(Language::English, &records).rows;
            assert_eq!([1, 2].map(|at| rows[at].verdict.as_ref().map(|it| it.text.as_str())), expected, "{name}");
            let marked = rows[1].values[0][0].marked[0].iter().find(|run| run.is_marked).map(|run| run.text.as_str());
            assert_eq!(marked, ["Omar", "Kasreli"].into_iter().find(|word| name.contains(word)));
        }
    }

    #[test]
    fn a_change_names_only_the_values_that_differ() {
        let texts = [record("DOE, Ada", &["1950", "1961"]), record("DOE, Ada", &["1950", "1958"])];
        assert_eq!(changes(Language::English, &texts), ["Date of birth: 1961 → 1958"]);
    }
}
