//! The measures on a party, with their dates and legal basis.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Programme, Slug};
use comity_core::values::edtf::PartialDate;

use super::dates::point;
use super::words::{Words, number};
use crate::element::Element;
use crate::ofac;

/// The measures whose comment is the code of a programme.
const PROGRAMME: u64 = 1;

pub(super) struct Entry {
    listed_on: Option<PartialDate>,
    programmes: Vec<Programme>,
    imposes: Vec<Slug>,
    legal_basis: Vec<String>,
}

impl Entry {
    pub(super) fn of(record: &Element, words: &Words) -> Self {
        let mut entry = Self { listed_on: None, programmes: Vec::new(), imposes: Vec::new(), legal_basis: Vec::new() };
        for event in record.children("EntryEvent") {
            let date = event.child("Date").and_then(point);
            entry.listed_on = [entry.listed_on, date].into_iter().flatten().min();
            let act = words.text("LegalBasis", number(event, "LegalBasisID"));
            entry.legal_basis.extend(act.map(str::to_owned));
        }
        for measure in record.children("SanctionsMeasure") {
            let kind = number(measure, "SanctionsTypeID");
            if kind == Some(PROGRAMME) {
                entry.programmes.extend(measure.child_text("Comment").map(ofac::programme));
            } else {
                entry.imposes.extend(words.text("SanctionsType", kind).and_then(ofac::measure));
            }
        }
        entry
    }

    pub(super) fn add_to(&self, designation: &mut Designation) {
        designation.listed_on = [designation.listed_on, self.listed_on].into_iter().flatten().min();
        designation.imposes.extend(self.imposes.iter().cloned());
        designation.legal_basis.extend(self.legal_basis.iter().cloned());
        designation.subject.programmes.extend(self.programmes.iter().cloned());
    }
}
