//! The scored pairs of records, kept so that a decision or an import repeats only the comparisons that it touches.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use comity_core::same_subject::{Candidate, Candidates, Group, Groups, Profile};
use comity_core::subject::SourceRecord;

use crate::listed::NameIndex;
use crate::pairs::{SearchCache, Sought};

/// One list with the index of its names.
pub struct IndexedList<'a> {
    /// The names of its subjects.
    pub index: &'a NameIndex,
    /// The record of each subject of the index, unless that is to have no pairs.
    pub profiles: Vec<Option<&'a Profile>>,
}

/// What the search for each record has found in each list.
///
/// INVARIANT: a search depends only on the record and the list. Subjects and decisions are applied afterwards, so the
/// answer is the same whatever is kept.
#[derive(Default)]
pub struct KeptPairs {
    records: HashMap<SourceRecord, (Profile, Vec<Search>)>,
    /// How many searches were made so far.
    searches: usize,
}

/// The pairs of one record in one list.
struct Search {
    index: Arc<()>,
    pairs: Box<[(Profile, Candidate)]>,
}

impl Search {
    fn is_of(&self, list: &IndexedList<'_>) -> bool {
        Arc::ptr_eq(&self.index, &list.index.identity)
    }
}

impl KeptPairs {
    /// As [`candidates`](crate::candidates), among the records of these lists.
    ///
    /// Each record that matters is sought in every list. A search from one side alone would miss some pairs, such as
    /// those of names in two scripts.
    pub fn candidates(
        &mut self,
        groups: &Groups,
        lists: &[IndexedList<'_>],
        matters: impl Fn(&Group) -> bool,
        max: usize,
    ) -> Vec<Candidate> {
        self.records.retain(|record, (_, searches)| {
            searches.retain(|search| lists.iter().any(|list| search.is_of(list)));
            !searches.is_empty() && groups.position(record).is_some()
        });
        let mut found = Candidates::new(groups, matters);
        let mattering = found.mattering();
        self.search(&mattering, lists);
        for own in mattering {
            let searches = self.records.get(own.record()).into_iter().flat_map(|(_, searches)| searches);
            for (other, candidate) in searches.flat_map(|search| &search.pairs) {
                found.add([own, other], Cow::Borrowed(candidate));
            }
        }
        found.best(max)
    }

    /// Makes the searches that are not kept.
    fn search(&mut self, records: &[&Profile], lists: &[IndexedList<'_>]) {
        let mut read = Vec::from_iter(lists.iter().map(|_| SearchCache::default()));
        let mut words = Default::default();
        for &own in records {
            let (known, searches) = self.records.entry(own.record().clone()).or_insert_with(|| (own.clone(), vec![]));
            if std::mem::replace(known, own.clone()) != *own {
                searches.clear();
            }
            let mut sought = Sought::new(own, &mut words);
            for (list, read) in lists.iter().zip(&mut read) {
                if !searches.iter().any(|search| search.is_of(list)) {
                    let other_at = |at: usize| (*list.profiles.get(at)?).filter(|it| Candidate::is_possible(own, it));
                    let pairs = list.index.pairs(&mut sought, &other_at, read).into_iter();
                    let pairs = pairs.map(|(other, candidate)| (other.clone(), candidate)).collect();
                    searches.push(Search { index: Arc::clone(&list.index.identity), pairs });
                    self.searches += 1;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::same_subject::Decision;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use serde_json::json;

    use super::*;

    const LISTS: [&str; 3] = ["aa", "bb", "cc"];
    const NAMES: [&str; 5] = ["ORLANTE, Mira", "Mira Orlante", "Myra Orlanteh", "QASRELI, Bahur", "Bahour Kasreli"];
    const BORN: [&[&str]; 4] = [&[], &["1962"], &["1962-03-14"], &["1980"]];

    /// A name, a date of birth, and whether the record was delisted.
    type Drawn = (usize, usize, bool);
    type List = (NameIndex, Vec<Profile>);

    fn list(at: usize, drawn: &[Drawn]) -> List {
        let mut index = NameIndex::default();
        let profiles = Vec::from_iter(drawn.iter().enumerate().map(|(id, (name, born, is_gone))| {
            let names = json!([{ "full": NAMES[*name], "kind": "primary" }]);
            let designation = json!({
                "record": { "list": LISTS[at], "id": id.to_string() },
                "subject": { "kind": "person", "names": names, "birth_dates": BORN[*born] },
                "delisted_on": is_gone.then_some("2020-01-01"),
            });
            Profile::of(&serde_json::from_value(designation).unwrap())
        }));
        profiles.iter().for_each(|profile| index.add_profile(profile));
        (index, profiles)
    }

    /// The answer with what is kept, and that of one new index of all records. The first `scope` subjects matter.
    fn answers(
        kept: &mut KeptPairs,
        lists: &[List],
        decided: &[Decision],
        scope: usize,
        all: bool,
    ) -> [Vec<Candidate>; 2] {
        let groups = Groups::new(lists.iter().flat_map(|it| it.1.clone()).collect(), decided);
        let lists = lists.iter().map(|(index, it)| IndexedList { index, profiles: it.iter().map(Some).collect() });
        let matters = |group: &Group| all || group.records().any(|record| groups.position(record).unwrap() < scope);
        [
            kept.candidates(&groups, &Vec::from_iter(lists), matters, usize::MAX),
            crate::pairs::candidates(&groups, matters, usize::MAX),
        ]
    }

    fn decision([a, b]: [(usize, usize); 2], is_same: bool) -> Decision {
        let [a, b] = [a, b].map(|(list, id)| format!("{}:{id}", LISTS[list]).parse().unwrap());
        Decision { a, b, is_same, because: "seen".to_owned() }
    }

    proptest! {
        #[test]
        fn kept_pairs_give_the_answers_of_a_comparison_from_nothing(steps in vec((
            prop::option::of((0..3_usize, vec((0..NAMES.len(), 0..BORN.len(), prop::bool::weighted(0.2)), 0..5))),
            prop::option::of(([(0..3_usize, 0..3_usize), (0..3, 0..3)], any::<bool>())),
            0..5_usize,
            any::<bool>(),
        ), 1..12)) {
            let (mut kept, mut lists, mut decided) = (KeptPairs::default(), <[List; 3]>::default(), Vec::new());
            for (import, new, scope, all) in steps {
                if let Some((at, drawn)) = import {
                    lists[at] = list(at, &drawn);
                }
                if let Some(new) = new.filter(|([a, b], _)| a < b).map(|(pair, is_same)| decision(pair, is_same)) {
                    decided.retain(|old: &Decision| (&old.a, &old.b) != (&new.a, &new.b));
                    decided.push(new);
                }
                let [found, expected] = answers(&mut kept, &lists, &decided, scope, all);
                prop_assert_eq!(found, expected);
            }
        }
    }

    #[test]
    fn a_decision_needs_no_search_and_an_import_none_between_unchanged_records_and_other_lists() {
        let (mut kept, (mira, bahur)) = (KeptPairs::default(), ((0, 1, false), (3, 1, false)));
        let mut pairs_and_searches = |lists: &[List], decided: &[Decision]| {
            (answers(&mut kept, lists, decided, 0, true)[0].len(), std::mem::take(&mut kept.searches))
        };
        let mut lists = [list(0, &[mira, mira]), list(1, &[mira, bahur, bahur])];
        assert_eq!(pairs_and_searches(&lists, &[]), (2, 5 * 2));
        assert_eq!(pairs_and_searches(&lists, &[decision([(0, 0), (1, 0)], false)]), (1, 0));
        lists[0] = list(0, &[mira, bahur]);
        assert_eq!(pairs_and_searches(&lists, &[]), (3, 5 + 1));
    }
}
