//! Passports and national identity numbers. In the layout of 2018 number and details are one text, `D 000763 (Afghan). Issued on 9 Jan
//! 1997`; in that of 2022 they are two columns whose values have the same numbers.

use comity_core::subjects::subject::{Identifier, Slug, Subject};

use super::cells::places;
use crate::element::Element;
use crate::{countries, document_number, labelled_number, run_together};

/// The kinds of documents, with the columns of number and details in each layout.
const COLUMNS: [(&str, &str, &str); 3] = [
    ("passport", "Passport Number", "Passport Details"),
    ("national_id", "National Identification Number", "National Identification Details"),
    ("national_id", "", "NI Number"),
];

/// Adds the documents of a row to the subject. Other text about a document goes into the notes.
pub(super) fn add(row: &Element, subject: &mut Subject) {
    for (kind_name, numbers, details) in COLUMNS {
        let (numbers, details) = (places(row, numbers), places(row, details));
        for at in 0..numbers.len().max(details.len()) {
            let detail = details.get(at).copied().flatten();
            let Some(stated) = numbers.get(at).copied().flatten().or(detail) else { continue };
            let said = [Some(stated), detail.filter(|detail| *detail != stated)].into_iter().flatten();
            let found = document_number::find_all(stated);
            let Ok(kind) = kind_name.parse::<Slug>() else { continue };
            // A text without a number is a remark.
            let about = found.first().map_or_else(|| kind_name.to_owned(), |first| format!("{kind_name} {first}"));
            let said = said.filter(|text| found.first() != Some(text));
            subject.notes.extend(said.map(|text| format!("{about}: {text}")));
            let country = detail.and_then(countries::issuer).or_else(|| countries::issuer(stated));
            subject.identifiers.extend(found.into_iter().map(|value| Identifier {
                kind: kind_in_later_part(stated, value).unwrap_or_else(|| kind.clone()),
                value: value.to_owned(),
                country,
                scheme: None,
            }));
        }
    }
}

/// The kind of the second number in `712399678National ID: 4599123456`.
fn kind_in_later_part(text: &str, number: &str) -> Option<Slug> {
    let (label, _) = run_together::split(text).into_iter().skip(1).find_map(|part| part.split_once(number))?;
    labelled_number::document_kind(label)
}

#[cfg(test)]
mod tests {
    use comity_core::subjects::subject::SubjectKind;

    use super::*;

    #[test]
    fn a_label_after_a_passport_says_what_the_next_number_is() {
        let (mut row, mut cell) = (Element::new("row", 1), Element::new("Passport Number", 1));
        cell.push_text("712399678National ID: 4599123456");
        row.push_child(cell);
        let mut subject = Subject::new(SubjectKind::Person);
        add(&row, &mut subject);
        let kinds: Vec<&str> = subject.identifiers.iter().map(|it| it.kind.as_str()).collect();
        assert_eq!(kinds, ["passport", "national_id"]);
    }
}
