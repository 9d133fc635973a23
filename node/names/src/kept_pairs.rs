//! The scored pairs of records, kept so that a decision or an import repeats only the comparisons that it touches.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use comity_core::official::same_subject::{Candidate, Candidates, Group, Groups, NamePair, Profile};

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
    /// The identity and the number of each list's index. A new index has a higher number than all earlier ones.
    lists: Vec<(Arc<()>, u64)>,
    last_number: u64,
    records: HashMap<Profile, RecordPairs>,
    /// How many searches were made so far.
    searches: usize,
}

/// The pairs of one record.
#[derive(Default)]
struct RecordPairs {
    /// It was sought in the lists with up to this number.
    up_to: u64,
    /// Each with the number of the other record's list.
    pairs: Vec<(u64, Profile, NamePair)>,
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
        let mut found = Candidates::new(groups, matters);
        let mattering = found.mattering();
        self.search(mattering.iter().copied(), lists, usize::MAX);
        for own in mattering {
            for (_, other, names) in self.records.get(own).into_iter().flat_map(|searched| &searched.pairs) {
                found.add([own, other], Cow::Borrowed(names));
            }
        }
        found.best(max)
    }

    /// Makes the searches that are not kept, for at most `max` of these records. Returns the position of the next one
    /// that needs a search.
    pub fn search<'a>(
        &mut self,
        records: impl Iterator<Item = &'a Profile>,
        lists: &[IndexedList<'_>],
        mut max: usize,
    ) -> Option<usize> {
        self.follow(lists);
        let mut read = Vec::from_iter(lists.iter().map(|_| SearchCache::default()));
        let mut words = Default::default();
        for (position, own) in records.enumerate() {
            let RecordPairs { up_to, pairs } = self.records.entry(own.clone()).or_default();
            if *up_to == self.last_number {
                continue;
            }
            let Some(left) = max.checked_sub(1) else { return Some(position) };
            max = left;
            let mut sought = Sought::new(own, &mut words);
            for ((list, read), (_, number)) in lists.iter().zip(&mut read).zip(&self.lists) {
                if number > up_to {
                    let other_at = |at: usize| (*list.profiles.get(at)?).filter(|it| Candidate::is_possible(own, it));
                    let found = list.index.pairs(&mut sought, &other_at, read);
                    pairs.reserve_exact(found.len());
                    pairs.extend(found.into_iter().map(|(other, names)| (*number, other.clone(), names)));
                    self.searches += 1;
                }
            }
            *up_to = self.last_number;
        }
        None
    }

    /// Numbers the new lists. Forgets the pairs in lists that are gone, and the records that are gone or changed.
    fn follow(&mut self, lists: &[IndexedList<'_>]) {
        let old = std::mem::take(&mut self.lists);
        for identity in lists.iter().map(|list| &list.index.identity) {
            let known = old.iter().find(|(known, _)| Arc::ptr_eq(known, identity));
            self.last_number += u64::from(known.is_none());
            self.lists.push((Arc::clone(identity), known.map_or(self.last_number, |(_, number)| *number)));
        }
        if self.lists == old {
            return;
        }
        // The new profiles become the keys, so that those of an earlier snapshot are freed.
        let mut kept = std::mem::take(&mut self.records);
        self.records.reserve(kept.len());
        for profile in lists.iter().flat_map(|list| list.profiles.iter().flatten().copied()) {
            if let Some(mut searched) = kept.remove(profile) {
                searched.pairs.retain(|(list, ..)| self.lists.iter().any(|(_, number)| number == list));
                self.records.insert(profile.clone(), searched);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use comity_core::official::same_subject::Decision;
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
        let (lists, records) = (Vec::from_iter(lists), groups.all().iter().flat_map(Group::profiles));
        // As if another call had got part of the way.
        kept.search(records, &lists, scope);
        let matters = |group: &Group| all || group.records().any(|record| groups.position(record).unwrap() < scope);
        [kept.candidates(&groups, &lists, matters, usize::MAX), crate::pairs::candidates(&groups, matters, usize::MAX)]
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

    #[test]
    fn a_search_in_steps_goes_on_where_it_stopped() {
        let (mut kept, (index, profiles)) = (KeptPairs::default(), list(0, &[(0, 0, false); 5]));
        let lists = [IndexedList { index: &index, profiles: profiles.iter().map(Some).collect() }];
        let steps = [(); 4].map(|()| (kept.search(profiles.iter(), &lists, 2), kept.searches));
        assert_eq!(steps, [(Some(2), 2), (Some(4), 4), (None, 5), (None, 5)]);
    }
}
