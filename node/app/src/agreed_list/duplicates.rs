//! Finds the entries that seem to be about one subject.

use std::collections::{BTreeSet, HashMap};

use comity_core::list::EntryId;
use comity_core::official::same_subject::{Groups, Profile, Support};
use comity_core::subjects::subject::SourceRecord;

/// The pairs with a common record or number, or with like names and more in common. The older entry is the first.
pub(super) fn duplicates<'a>(entries: impl Iterator<Item = &'a Profile>) -> Vec<[EntryId; 2]> {
    let (mut ids, mut profiles) = (HashMap::new(), Vec::new());
    for (at, profile) in entries.enumerate() {
        // Two records of one list count as different subjects, so each entry is a list of its own.
        let (Ok(list), Some(entry)) = (format!("entry-{at}").parse(), profile.record().entry()) else { continue };
        let record = SourceRecord { list, id: entry.to_string() };
        profiles.push(profile.as_record(record.clone()));
        ids.insert(record, entry);
    }
    let groups = Groups::new(profiles, &[]);
    let found = comity_names::candidates(&groups, |_| true, usize::MAX);
    let joined = groups.all().iter().flat_map(|group| group.records().zip(group.records().skip(1)));
    let alike = found.iter().filter(|it| it.support == Support::Supported).map(|it| (&it.a, &it.b));
    let pairs = joined.chain(alike).filter_map(|(a, b)| {
        let (a, b) = (ids.get(a)?, ids.get(b)?);
        Some([a.min(b).clone(), a.max(b).clone()])
    });
    let pairs: BTreeSet<_> = pairs.collect();
    Vec::from_iter(pairs)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_common_record_or_a_name_with_a_birthday_makes_a_pair_and_a_name_alone_does_not() {
        let subjects = [
            ("ORLANTE, Mira", json!(["1962-01-14"]), json!([])),
            ("VERIK, Tolan", json!([]), json!([{ "list": "un-sc", "id": "7" }])),
            ("Mirah ORLANTE", json!(["1962-01-14"]), json!([])),
            ("Tolan VERIC", json!([]), json!([{ "list": "un-sc", "id": "7" }])),
            ("DAHAN, Karim", json!(["1962-01-14"]), json!([])),
            ("DAHAN, Karim", json!([]), json!([])),
        ];
        let id = |number: usize| format!("CW-2026-000{number}").parse::<EntryId>().unwrap();
        let profiles = (1..).zip(subjects).map(|(number, (name, born, records))| {
            let names = json!([{ "full": name, "kind": "primary" }]);
            let subject = json!({ "kind": "person", "names": names, "birth_dates": born, "source_records": records });
            Profile::of_subject(&id(number), &serde_json::from_value(subject).unwrap())
        });
        assert_eq!(duplicates(Vec::from_iter(profiles).iter()), [[id(1), id(3)], [id(2), id(4)]]);
    }
}
