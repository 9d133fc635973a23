//! The gaps between one member's measures on an entry and its records. Each `basis` is one of
//! [`Survey::measures_of`](crate::official::gaps::Survey::measures_of).

use std::collections::BTreeSet;

use crate::list::Measure;
use crate::official::designation::Designation;
use crate::official::gaps::entry_sources::EntrySources;
use crate::official::gaps::gap::{Gap, GapId, GapKind, Remedy};
use crate::official::gaps::history::{History, RecordText};
use crate::official::gaps::listed_measure::GivenParts;
use crate::official::gaps::missing_detail::MissingDetail;
use crate::official::gaps::moved::ProgrammeMove;
use crate::subjects::subject::Slug;
use crate::values::edtf::PartialDate;

/// One gap for all measures that have lost a programme.
pub(super) fn moved_programme(sources: &EntrySources<'_>, basis: &Gap) -> Option<Gap> {
    let member = *basis.members.first()?;
    let pairing = sources.pairing(basis);
    let mut lost = BTreeSet::new();
    let mut present = BTreeSet::new();
    let mut records = BTreeSet::new();
    let mut causes = Vec::new();
    for measure in pairing.measures() {
        let Some(record) = pairing.live_record_of(measure) else { continue };
        let Some(moved) = ProgrammeMove::of(measure, record, sources.part, sources.histories) else { continue };
        lost.extend(moved.lost);
        present.extend(record.last.designation.subject.programmes.iter().map(|it| it.code.clone()));
        records.insert(record.record().clone());
        causes.push(moved.since);
    }
    let caused = causes.iter().map(|text| text.imported).max()?;
    let [lost, present] = [lost, present].map(|codes| Vec::from_iter(codes).join(", "));
    let what = format!("{member}'s measure is under {lost}, and its list now has the subject under {present}");
    let id = GapId::of(GapKind::MovedProgramme, &[&sources.entry.id.to_string(), member.as_str(), &lost, &present]);
    Some(Gap {
        records: records.into_iter().collect(),
        members: basis.members.clone(),
        since: causes.iter().map(|text| text.day).max(),
        caused: Some(caused),
        change: Some(what.clone()),
        ..Gap::of_entry(GapKind::MovedProgramme, id, &sources.entry.id, &basis.subject, what)
    })
}

/// A gap for each measure that a replacement would change. One that has lost its programme has another gap.
pub(super) fn differing_measures(sources: &EntrySources<'_>, basis: &Gap) -> Vec<Gap> {
    let pairing = sources.pairing(basis);
    let mut gaps = Vec::new();
    for measure in pairing.measures() {
        let Some(record) = pairing.live_record_of(measure) else { continue };
        let Some(listed) = pairing.listed(measure, &BTreeSet::new(), &GivenParts::default()) else { continue };
        let differences = listed.differences(measure).join("; ");
        if differences.is_empty() || ProgrammeMove::of(measure, record, sources.part, sources.histories).is_some() {
            continue;
        }
        let ends = pairing.measures().len() == 1 && listed.leaves_nothing_of(measure);
        let id = GapId::of_differing(&sources.entry.id, &measure.id);
        let what = format!("the measure {} differs from {}: {differences}", measure.id, listed.record);
        let cause = measure_stated_since(record);
        gaps.push(Gap {
            records: basis.records.clone(),
            members: basis.members.clone(),
            remedy: ends.then_some(Remedy::EndMeasures),
            since: ends.then(|| cause.day.max(measure.from)),
            caused: Some(cause.imported),
            change: (!ends).then(|| format!("the measure differs from {}: {differences}", listed.record.list)),
            ..Gap::of_entry(GapKind::DifferingMeasure, id, &sources.entry.id, &basis.subject, what)
        });
    }
    gaps
}

/// One gap with all measures and records, if some that are not paired differ. Only a person can close it.
pub(super) fn side_by_side(sources: &EntrySources<'_>, basis: &Gap) -> Option<Gap> {
    let pairing = sources.pairing(basis);
    let entry = &sources.entry.id;
    let measures = pairing.differing_measures();
    let records = pairing.differing_records();
    if measures.is_empty() && records.is_empty() {
        return None;
    }
    // For one measure alone it is the id that this measure would have in a pair.
    let mut about = vec![entry.to_string()];
    about.extend(measures.iter().map(|measure| measure.id.to_string()));
    about.extend(records.iter().map(|record| record.record().to_string()));
    let about: Vec<&str> = about.iter().map(String::as_str).collect();
    let id = GapId::of(GapKind::DifferingMeasure, &about);

    let measures: Vec<String> = pairing.measures().iter().map(|measure| measure_in_words(measure)).collect();
    let records: Vec<String> = pairing.records().iter().filter_map(|it| Some(record_in_words(&it.stated()?))).collect();
    let text = format!("{}; the list has {}", measures.join(", "), records.join(", "));
    let what = format!("the measures do not fit the records one to one: {text}");
    Some(Gap {
        records: basis.records.clone(),
        members: basis.members.clone(),
        detail: Some(MissingDetail::Measures { text }),
        caused: pairing.records().iter().map(|record| measure_stated_since(record).imported).max(),
        ..Gap::of_entry(GapKind::DifferingMeasure, id, entry, &basis.subject, what)
    })
}

/// The text since which a record says the same of its measure.
fn measure_stated_since(record: &History) -> &RecordText {
    record.since(|it| (it.legal_act(), it.first_listed_on(), it.imposes.clone(), it.freezes_nothing()))
}

fn measure_in_words(measure: &Measure) -> String {
    let parts = parts(&measure.programme, &measure.legal_act, Some(measure.from), &measure.imposes);
    format!("{} ({parts})", measure.id)
}

fn record_in_words(record: &Designation) -> String {
    let programmes: Vec<&str> = record.subject.programmes.iter().map(|programme| programme.code.as_str()).collect();
    let act = record.legal_act().unwrap_or_default();
    format!("{} ({})", record.record, parts(&programmes.join(", "), &act, record.first_listed_on(), &record.imposes))
}

fn parts(programme: &str, act: &str, from: Option<PartialDate>, imposes: &[Slug]) -> String {
    let from = from.map(|day| format!("from {day}")).unwrap_or_default();
    let imposes: Vec<String> = imposes.iter().map(|imposed| imposed.as_str().replace('_', " ")).collect();
    let imposes = if imposes.is_empty() { "sanctions not stated".to_owned() } else { imposes.join(", ") };
    let parts: Vec<&str> = [programme, act, &from, &imposes].into_iter().filter(|part| !part.is_empty()).collect();
    parts.join("; ")
}
