//! Combines what a person typed with what a colleague saved meanwhile. A page carries a digest of each value that it was opened with.

use std::collections::HashMap;

use super::input::{Group, Input};
use crate::server::fields::Fields;

/// The hidden fields with the digests, as `name:digest`.
pub(super) const SEEN: &str = "seen";

pub(super) struct MergedForm {
    /// The typed value of each field that the person changed, and the stored value of every other.
    pub(super) groups: Vec<Group>,
    /// The digests of the stored values, for the page that is shown next.
    pub(super) seen: Vec<String>,
    pub(super) conflicts: Vec<Conflict>,
    /// The person changed a field, even if the same value is stored by now.
    pub(super) is_edited: bool,
    pub(super) has_own_changes: bool,
    pub(super) has_other_changes: bool,
}

/// A field that both people changed, to different values.
pub(super) struct Conflict {
    pub(super) name: String,
    pub(super) group: String,
    pub(super) label: String,
    pub(super) stored: Vec<String>,
}

impl MergedForm {
    /// `groups` have the stored values. `is_newer`: the record was saved after the page was opened.
    // INVARIANT: a stored value is replaced only by a person whose page showed it.
    pub(super) fn of(mut groups: Vec<Group>, typed: &Fields, is_newer: bool) -> Self {
        let inputs = groups.iter().flat_map(|group| &group.inputs);
        let seen = inputs.map(|input| format!("{}:{}", input.name, digest(&input.values))).collect();
        let opened: HashMap<&str, &str> = typed.all(SEEN).filter_map(|seen| seen.split_once(':')).collect();
        let empty = digest(&[]);
        let differs = |name: &str, values: &[String]| digest(values) != *opened.get(name).unwrap_or(&empty.as_str());
        let sent = |name: &str, input: &Input| {
            let values: Vec<String> = typed.all(name).map(str::to_owned).collect();
            (!values.is_empty() || input.has_tick_boxes()).then_some(values)
        };
        let lists = groups.chunk_by(|a, b| a.list == b.list);
        let names = Vec::from_iter(lists.flat_map(|groups| names_when_opened(groups, &opened)));
        let (mut conflicts, mut has_own_changes, mut has_other_changes) = (Vec::new(), false, false);
        let mut is_edited = false;
        for (group, names) in groups.iter_mut().zip(&names) {
            let size = if group.list.is_some() { group.inputs.len().max(1) } else { 1 };
            for (unit, names) in group.inputs.chunks_mut(size).zip(names.chunks(size)) {
                let is_other = is_newer && unit.iter().zip(names).any(|(input, name)| differs(name, &input.values));
                has_other_changes |= is_other;
                if !unit.iter().zip(names).any(|(input, name)| sent(name, input).is_some_and(|it| differs(name, &it))) {
                    continue;
                }
                is_edited = true;
                for (input, name) in unit.iter_mut().zip(names) {
                    let Some(values) = sent(name, input).filter(|values| digest(values) != digest(&input.values))
                    else {
                        continue;
                    };
                    if is_other {
                        let (name, label) = (input.name.clone(), input.label.clone());
                        conflicts.push(Conflict { name, group: group.title.clone(), label, stored: input.in_words() });
                    }
                    (input.values, has_own_changes) = (values, true);
                }
            }
        }
        Self { groups, seen, conflicts, is_edited, has_own_changes, has_other_changes }
    }

    /// The values, as if they had all been typed.
    pub(super) fn fields(&self) -> Fields {
        let inputs = self.groups.iter().flat_map(|group| &group.inputs);
        Fields::of(inputs.flat_map(|input| input.values.iter().map(|value| (input.name.clone(), value.clone()))))
    }
}

/// The names that the fields of each group had on the person's page. The groups are those of one list, or of none. An
/// item has another number if a colleague removed one before it.
fn names_when_opened(groups: &[Group], opened: &HashMap<&str, &str>) -> Vec<Vec<String>> {
    let names = |group: &Group| group.inputs.iter().map(|input| input.name.clone()).collect::<Vec<_>>();
    let mut free: Vec<Vec<String>> = groups.iter().map(names).collect();
    if groups.iter().all(|group| group.list.is_none()) {
        return free;
    }
    let unchanged = |item: &Group| {
        if item.inputs.iter().flat_map(|input| &input.values).all(String::is_empty) {
            return None;
        }
        let digests: Vec<String> = item.inputs.iter().map(|input| digest(&input.values)).collect();
        let was_shown = |(name, digest): (&String, &String)| opened.get(name.as_str()) == Some(&digest.as_str());
        let place = free.iter().position(|names| names.iter().zip(&digests).all(was_shown))?;
        Some(free.remove(place))
    };
    let found: Vec<Option<Vec<String>>> = groups.iter().map(unchanged).collect();
    // Changed, added and removed items keep their order.
    let mut free = free.into_iter();
    found.into_iter().filter_map(|names| names.or_else(|| free.next())).collect()
}

/// The same for values that differ only in what a browser changes: their order, line ends and spaces around them.
fn digest(values: &[String]) -> String {
    let values = values.iter().map(|value| value.trim().replace("\r\n", "\n").replace('\r', "\n"));
    let mut values: Vec<String> = values.filter(|value| !value.is_empty()).collect();
    values.sort_unstable();
    hex::encode(comity_core::sha256(values.join("\0").as_bytes())).chars().take(16).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page([a, b]: [&str; 2], is_item: bool) -> Vec<Group> {
        vec![Group {
            list: is_item.then_some("list"),
            ..Group::plain(vec![Input::line("a", "A", a), Input::line("b", "B", b)])
        }]
    }

    /// The values and the stored texts in conflict, for a page that was opened with `1` and `2`.
    fn merge(stored: [&str; 2], typed: [&str; 2], is_item: bool) -> (String, Vec<String>) {
        let seen = MergedForm::of(page(["1", "2"], is_item), &Fields::default(), false).seen;
        let typed = ["a", "b"].into_iter().zip(typed).map(|(name, text)| (name.to_owned(), text.to_owned()));
        let typed = Fields::of(typed.chain(seen.into_iter().map(|seen| (SEEN.to_owned(), seen))));
        let merged = MergedForm::of(page(stored, is_item), &typed, true);
        let fields = merged.fields();
        (
            format!("{} {}", fields.get("a"), fields.get("b")),
            merged.conflicts.into_iter().flat_map(|it| it.stored).collect(),
        )
    }

    #[test]
    fn changes_to_different_fields_are_both_kept() {
        assert_eq!(merge(["theirs", "2"], ["1", "mine"], false), ("theirs mine".to_owned(), vec![]));
        assert_eq!(merge(["same", "2"], ["same", "2"], false), ("same 2".to_owned(), vec![]));
    }

    #[test]
    fn an_item_is_followed_when_a_colleague_removes_the_one_before_it() {
        let items = |texts: [&str; 2]| -> Vec<Group> {
            let item = |(name, text)| Group { list: Some("list"), ..Group::plain(vec![Input::line(name, "", text)]) };
            ["a", "b"].into_iter().zip(texts).map(item).collect()
        };
        let seen = MergedForm::of(items(["1", "2"]), &Fields::default(), false).seen;
        for (typed, expected, conflicts) in
            [(["", "2"], ["2", ""], 0), (["1", "mine"], ["mine", ""], 0), (["mine", "2"], ["2", "mine"], 1)]
        {
            let typed = ["a", "b"].into_iter().zip(typed).map(|(name, text)| (name.to_owned(), text.to_owned()));
            let typed = Fields::of(typed.chain(seen.iter().map(|seen| (SEEN.to_owned(), seen.clone()))));
            let merged = MergedForm::of(items(["2", ""]), &typed, true);
            let fields = merged.fields();
            assert_eq!(([fields.get("a"), fields.get("b")], merged.conflicts.len()), (expected, conflicts));
        }
    }

    #[test]
    fn an_item_is_never_taken_for_one_of_another_list() {
        let items = |texts: [&str; 2]| -> Vec<Group> {
            let item = |(name, text)| Group { list: Some(name), ..Group::plain(vec![Input::line(name, "", text)]) };
            ["a", "b"].into_iter().zip(texts).map(item).collect()
        };
        let seen = MergedForm::of(items(["1", "2"]), &Fields::default(), false).seen.join("&seen=");
        let typed = Fields::read(format!("a=1&b=mine&seen={seen}").as_bytes());
        let fields = MergedForm::of(items(["2", "2"]), &typed, true).fields();
        assert_eq!([fields.get("a"), fields.get("b")], ["2", "mine"]);
    }

    #[test]
    fn two_changes_to_one_field_or_item_are_a_conflict_with_both_texts() {
        assert_eq!(merge(["theirs", "2"], ["mine", "2"], false), ("mine 2".to_owned(), vec!["theirs".to_owned()]));
        assert_eq!(
            merge(["theirs", "2"], ["1", "mine"], true),
            ("1 mine".to_owned(), vec!["theirs".to_owned(), "2".to_owned()])
        );
    }
}
