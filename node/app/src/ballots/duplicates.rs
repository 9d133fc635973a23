//! Compares the subjects of a batch with each other, with the entries and with the open ballots.

use std::collections::{BTreeMap, HashMap};

use comity_core::approvals::approval::CautionCode;
use comity_core::official::same_subject::{Group, Groups, Profile};
use comity_core::subjects::subject::SourceRecord;

/// The most duplicates that are reported for one item.
const NAMED_MAX: usize = 3;

/// The duplicates of each item, by its number.
pub(super) type Duplicates = BTreeMap<usize, Vec<CautionCode>>;

/// Each profile comes with what is reported if an item seems to be about the same subject. Those of the items have
/// [`CautionCode::SameSubject`].
pub(super) fn duplicates(subjects: Vec<(Profile, CautionCode)>) -> Duplicates {
    let reports: HashMap<SourceRecord, CautionCode> =
        subjects.iter().map(|(profile, report)| (profile.record().clone(), report.clone())).collect();
    let number_of = |record: &SourceRecord| match reports.get(record) {
        Some(CautionCode::SameSubject { item, .. }) => Some(*item),
        _ => None,
    };
    let profiles: Vec<Profile> = subjects.into_iter().map(|(profile, _)| profile).collect();
    let groups = Groups::new(profiles, &[]);
    let mut found: BTreeMap<usize, Vec<CautionCode>> = BTreeMap::new();
    let mut report = |group: &Group, other: &Group| {
        for (own, number) in group.records().filter_map(|record| Some((record, number_of(record)?))) {
            for other in other.records().filter(|other| *other != own).take(NAMED_MAX) {
                let named = found.entry(number).or_default();
                named.extend(reports.get(other).filter(|_| named.len() < NAMED_MAX).cloned());
            }
        }
    };
    for group in groups.all() {
        report(group, group);
    }
    for candidate in
        comity_names::candidates(&groups, |group| group.records().any(|record| number_of(record).is_some()), usize::MAX)
    {
        if let (Some(a), Some(b)) = (groups.of(&candidate.a), groups.of(&candidate.b)) {
            report(a, b);
            report(b, a);
        }
    }
    found
}
