//! Derives a member's measure from an official list, and from what a person gives for many entries.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::BTreeSet;

use crate::list::{Measure, MeasureId};
use crate::official::designation::Designation;
use crate::official::same_subject::{KnownNames, NameForms};
use crate::subjects::subject::{Slug, SourceRecord, Subject, check_text};
use crate::values::edtf::PartialDate;
use crate::values::violation::Violations;

/// Leaves room for a number in a measure's id.
const ID_BASE_MAX_CHARS: usize = 36;
const ID_DIGEST_CHARS: usize = 8;

/// What a person gives for all measures that are drafted together.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GivenParts {
    pub legal_act: Option<String>,
    pub from: Option<PartialDate>,
    pub imposes: Vec<Slug>,
    /// Whether they replace what a list says. Otherwise they only fill in what it lacks.
    pub overwrite: bool,
}

/// What neither the list nor the person says about a measure.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MissingParts {
    pub legal_act: bool,
    pub from: bool,
    pub imposes: bool,
}

/// A measure as far as it is known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedMeasure {
    /// The record that it is based on.
    pub record: SourceRecord,
    /// The codes of the record's programmes.
    pub programmes: Vec<String>,
    /// The list's own date.
    pub listed_from: Option<PartialDate>,
    listed_act: Option<String>,
    /// Those of its programmes that a person has selected.
    selected: Vec<String>,
    /// Empty if the list refers to the subject by its name.
    pub reference: String,
    /// Those of the subject.
    names: NameForms,
    pub legal_act: Option<String>,
    pub from: Option<PartialDate>,
    pub imposes: Vec<Slug>,
    /// Whether a record does not say what it imposes, so that a measure keeps what a person gave it.
    keeps_kinds: bool,
    /// Whether all records are known to freeze no assets, and nobody has overruled that.
    pub freezes_nothing: bool,
}

impl GivenParts {
    /// Adds to `v` every part that no measure can have.
    pub fn check(&self, field: &str, v: &mut Violations) {
        if let Some(act) = &self.legal_act {
            check_text(v, &format!("{field}.legal_act"), act, Subject::TEXT_MAX_CHARS);
        }
        if !self.imposes.is_empty() {
            Measure::check_imposed_count(&self.imposes, field, v);
            Measure::check_kinds(&self.imposes, field, v);
        }
    }

    fn or_listed<T>(&self, given: Option<T>, listed: Option<T>) -> Option<T> {
        if self.overwrite { given.or(listed) } else { listed.or(given) }
    }
}

impl ListedMeasure {
    /// The measure in one subject's designations, from the member's own list or from a body whose measures it implements. The act and
    /// the date are those of one record: one under `programmes` if there is one, and of those the one that says most.
    pub fn of(sources: &[Designation], programmes: &BTreeSet<String>, given: &GivenParts) -> Option<Self> {
        let source = sources.iter().min_by_key(|source| {
            // A list such as the Entity List comes last, because its act imposes none of the others' sanctions.
            let is_lesser = source.imposes.is_empty() && source.freezes_nothing();
            let says_less = (is_lesser, source.first_listed_on().is_none(), source.legal_act().is_none());
            (selected_programmes(source, programmes).is_empty(), says_less)
        })?;
        Some(Self::of_record(source, sources, programmes, given))
    }

    /// The same for a measure that stands on the record `own`. The `others` only back the sanctions that it has: for a
    /// further one they need a measure of their own. `None` if `programmes` mean another designation of the subject.
    pub(super) fn of_measure(
        old: &Measure,
        own: &Designation,
        others: &[Designation],
        programmes: &BTreeSet<String>,
        given: &GivenParts,
    ) -> Option<Self> {
        let mut sources = vec![own.clone()];
        for other in others {
            let backed: Vec<Slug> = other.imposes.iter().filter(|it| old.imposes.contains(it)).cloned().collect();
            if other.imposes.is_empty() || !backed.is_empty() {
                sources.push(Designation { imposes: backed, ..other.clone() });
            }
        }
        let listed = Self::of_record(own, &sources, programmes, given);
        (programmes.is_empty() || !listed.selected.is_empty()).then_some(listed)
    }

    /// With the act and the date of `source`, and the sanctions of all `sources`.
    fn of_record(
        source: &Designation,
        sources: &[Designation],
        programmes: &BTreeSet<String>,
        given: &GivenParts,
    ) -> Self {
        // Lists name other things, too, such as the programme.
        let listed: BTreeSet<&Slug> =
            sources.iter().flat_map(|source| &source.imposes).filter(|imposed| Measure::is_kind(imposed)).collect();
        let listed: Vec<Slug> = listed.into_iter().take(Measure::MAX_IMPOSED).cloned().collect();
        let if_any = |kinds: Vec<Slug>| Some(kinds).filter(|kinds| !kinds.is_empty());
        let is_overruled = given.overwrite && !given.imposes.is_empty();
        let is_filled_in = listed.is_empty() && !given.imposes.is_empty();
        let is_silent = |source: &Designation| !source.states_sanctions();
        let freezes_nothing = !is_overruled && sources.iter().all(Designation::freezes_nothing);
        let mut imposes = given.or_listed(if_any(given.imposes.clone()), if_any(listed)).unwrap_or_default();
        imposes.retain(|imposed| !(freezes_nothing && Measure::is_freeze(imposed)));
        let names = NameForms::of(&source.subject);
        Self {
            record: source.record.clone(),
            programmes: codes(source),
            listed_from: source.first_listed_on(),
            listed_act: source.legal_act(),
            selected: selected_programmes(source, programmes),
            reference: if has_name(source.reference(), &names) { "" } else { source.reference() }.to_owned(),
            names,
            legal_act: given.or_listed(given.legal_act.clone(), source.legal_act()),
            from: given.or_listed(given.from, source.first_listed_on()),
            imposes,
            keeps_kinds: !is_overruled && !is_filled_in && sources.iter().any(is_silent),
            freezes_nothing,
        }
    }

    /// An id made from the record's name, and numbered if it is taken. A long name is shortened and ends with its digest, because many
    /// records of a list begin alike. So does one that has the name of the subject, without that.
    pub fn unused_id(&self, is_used: impl Fn(&MeasureId) -> bool) -> Option<MeasureId> {
        let record = self.record.to_string();
        let fits = |c: char| if c.is_ascii_alphanumeric() || "-._/".contains(c) { c } else { '-' };
        let mut base: String = record.chars().map(fits).collect();
        let is_named = has_name(&self.record.id, &self.names);
        if is_named {
            base.truncate(self.record.list.as_str().len());
        }
        if is_named || base.len() > ID_BASE_MAX_CHARS {
            base.truncate(ID_BASE_MAX_CHARS - ID_DIGEST_CHARS - 1);
            base.push('-');
            base.extend(hex::encode(crate::sha256(record.as_bytes())).chars().take(ID_DIGEST_CHARS));
        }
        let names = std::iter::once(base.clone()).chain((2..100).map(|n| format!("{base}-{n}")));
        names.filter_map(|name| name.parse().ok()).find(|id| !is_used(id))
    }

    /// Whether this first day is a person's, and not the list's.
    pub fn is_typed(&self, from: PartialDate) -> bool {
        Some(from) != self.listed_from
    }

    /// `old` under a new id, with the act, the date and the kinds that are known here, and under the selected
    /// programme. `None` if it has this act, this date and these kinds already, or stands under another of the
    /// record's programmes.
    pub fn correction_of(&self, old: &Measure, id: MeasureId) -> Option<Measure> {
        let mut new = self.corrected(old);
        if new == *old {
            return None;
        }
        if !self.selected.is_empty() && !self.selected.iter().any(|code| is_under(old, code)) {
            if self.programmes.iter().any(|code| is_under(old, code)) {
                return None;
            }
            new.programme = joined(&self.selected);
        }
        Some(Measure { id, ..new })
    }

    /// The successor of a measure that has lost a programme. A new programme has its own act and first day, so the
    /// list's count only if they are new, too.
    ///
    /// # Errors
    /// A person must still give some parts.
    pub fn successor_of(&self, old: &Measure, id: MeasureId, given: &GivenParts) -> Result<Measure, MissingParts> {
        let counts = |code: &&String| self.selected.is_empty() || self.selected.contains(code) || is_under(old, code);
        let codes = Vec::from_iter(self.programmes.iter().filter(counts).cloned());
        let (programme, reference) = (joined(&codes), self.reference());
        let new = Measure { id, programme, reference, ..self.corrected(old) };
        let imposes = new.imposes.is_empty();
        if !imposes && codes.iter().all(|code| is_under(old, code)) {
            // The old act and day may be those of the programme that is lost.
            let missing = MissingParts { legal_act: self.legal_act.is_none(), from: self.from.is_none(), imposes };
            return if missing == MissingParts::default() { Ok(new) } else { Err(missing) };
        }
        let act = given.or_listed(given.legal_act.clone(), self.listed_act.clone().filter(|act| *act != old.legal_act));
        match (act, given.or_listed(given.from, self.listed_from.filter(|day| old.from.is_earlier(*day)))) {
            (Some(legal_act), Some(from)) if !imposes => Ok(Measure { legal_act, from, until: None, ..new }),
            (act, from) => Err(MissingParts { legal_act: act.is_none(), from: from.is_none(), imposes }),
        }
    }

    /// In words, what a correction would change.
    pub fn differences(&self, old: &Measure) -> Vec<String> {
        let parts = |measure: &Measure| {
            let imposed = Vec::from_iter(measure.imposes.iter().map(|it| it.as_str().replace('_', " ")));
            let imposed = if imposed.is_empty() { "no asset freeze".to_owned() } else { imposed.join(", ") };
            [("sanctions", imposed), ("legal act", measure.legal_act.clone()), ("first day", measure.from.to_string())]
        };
        let differing = parts(old).into_iter().zip(parts(&self.corrected(old))).filter(|(ours, listed)| ours != listed);
        differing.map(|((part, ours), (_, listed))| format!("{part}: “{ours}”, but the list says “{listed}”")).collect()
    }

    /// Whether the list is known to impose nothing of what a measure does, and names nothing else.
    pub(super) fn leaves_nothing_of(&self, old: &Measure) -> bool {
        self.corrected(old).imposes.is_empty()
    }

    fn reference(&self) -> Option<String> {
        Some(self.reference.clone()).filter(|reference| !reference.is_empty())
    }

    /// A measure from a release up to 0.8.0 can have the name that an imported title has lost. Another measure would not
    /// remove it from the members' log.
    fn is_act_of(&self, act: &str, old: &Measure) -> bool {
        act == old.legal_act
            || KnownNames::default().replace_in(&old.legal_act, &self.names).is_some_and(|it| it == act)
    }

    fn corrected(&self, old: &Measure) -> Measure {
        let may_stay = |imposed: &&Slug| self.keeps_kinds && !(self.freezes_nothing && Measure::is_freeze(imposed));
        let kinds = BTreeSet::from_iter(self.imposes.iter().chain(old.imposes.iter().filter(may_stay)));
        let is_same = kinds == BTreeSet::from_iter(&old.imposes);
        Measure {
            legal_act: self
                .legal_act
                .as_ref()
                .filter(|act| !self.is_act_of(act, old))
                .unwrap_or(&old.legal_act)
                .clone(),
            from: self.from.unwrap_or(old.from),
            imposes: if is_same { old.imposes.clone() } else { kinds.into_iter().cloned().collect() },
            ..old.clone()
        }
    }

    /// The whole measure.
    ///
    /// # Errors
    /// A person must still give some parts.
    pub fn measure(&self, id: MeasureId) -> Result<Measure, MissingParts> {
        let (Some(legal_act), Some(from), false) = (self.legal_act.clone(), self.from, self.imposes.is_empty()) else {
            return Err(MissingParts {
                legal_act: self.legal_act.is_none(),
                from: self.from.is_none(),
                imposes: self.imposes.is_empty(),
            });
        };
        let programme = match self.programmes.as_slice() {
            [] => self.record.list.to_string(),
            codes => joined(codes),
        };
        let (reference, imposes) = (self.reference(), self.imposes.clone());
        Ok(Measure { id, programme, legal_act, reference, imposes, from, until: None })
    }
}

fn has_name(text: &str, own: &NameForms) -> bool {
    KnownNames::default().replace_in(text, own).is_some()
}

/// Whether the programme of a measure is this code, or a list of codes with it.
pub(super) fn is_under(measure: &Measure, code: &str) -> bool {
    format!(", {},", measure.programme).to_lowercase().contains(&format!(", {code},").to_lowercase())
}

fn codes(source: &Designation) -> Vec<String> {
    source.subject.programmes.iter().map(|programme| programme.code.clone()).collect()
}

/// The programmes of a record that a person has selected.
fn selected_programmes(source: &Designation, programmes: &BTreeSet<String>) -> Vec<String> {
    let is_wanted = |code: &String| programmes.iter().any(|wanted| wanted.eq_ignore_ascii_case(code));
    codes(source).into_iter().filter(is_wanted).collect()
}

fn joined(codes: &[String]) -> String {
    codes.join(", ").chars().take(Subject::TEXT_MAX_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn designation(id: &str, programme: &str, mut more: Value) -> Designation {
        more["record"] = json!({"list": "ca-sema", "id": id});
        more["subject"] = json!({
            "kind": "person",
            "names": [{"full": "DOE, Ada", "kind": "primary"}],
            "programmes": [{"authority": "CA-GAC", "code": programme}],
            "source_records": [more["record"]],
        });
        Designation::from_json(more.to_string().as_bytes()).unwrap()
    }

    fn measure(sources: &[Designation], given: &GivenParts) -> Result<Measure, MissingParts> {
        let listed = ListedMeasure::of(sources, &BTreeSet::new(), given).unwrap();
        listed.measure(listed.unused_id(|_| false).unwrap())
    }

    fn complete() -> Designation {
        let stated = json!({"listed_on": "2011-05-24", "legal_basis": ["SOR/2011-114"], "imposes": ["travel_ban"]});
        designation("Syria:Part 2:23", "Syria", stated)
    }

    fn given(overwrite: bool) -> GivenParts {
        let imposes = vec!["asset_freeze".parse().unwrap()];
        GivenParts { legal_act: Some("Act 7".to_owned()), from: "2020".parse().ok(), imposes, overwrite }
    }

    fn parts(measure: &Measure) -> String {
        let imposes: Vec<&str> = measure.imposes.iter().map(Slug::as_str).collect();
        format!("{}; {}; {}", measure.legal_act, measure.from, imposes.join(","))
    }

    #[test]
    fn the_measure_has_the_fields_of_the_record_that_says_most() {
        let silent = designation("1", "Iran", json!({"imposes": ["asset_freeze"]}));
        let measure = measure(&[silent, complete()], &GivenParts::default()).unwrap();
        assert_eq!(parts(&measure), "SOR/2011-114; 2011-05-24; asset_freeze,travel_ban");
        assert_eq!((measure.id.as_str(), measure.programme.as_str()), ("ca-sema-Syria-Part-2-23", "Syria"));
        assert_eq!(measure.reference.as_deref(), Some("Syria:Part 2:23"));
    }

    #[test]
    fn a_canadian_measure_has_the_number_that_canada_cites() {
        for (basis, reference) in [
            ("Syria / Syrie: Schedule Part 2, item 210", "Part 2, item 210"),
            ("Russia / Russie: Schedule 1, Part 2, item 210", "Schedule 1, Part 2, item 210"),
            ("Nicaragua: item 210", "item 210"),
        ] {
            let source = designation("syria-2-210-09b2", "Syria", json!({ "legal_basis": [basis] }));
            let measure = measure(&[source], &given(false)).unwrap();
            assert_eq!(
                (measure.id.as_str(), measure.reference.as_deref()),
                ("ca-sema-syria-2-210-09b2", Some(reference))
            );
        }
    }

    #[test]
    fn a_record_under_the_wanted_programme_comes_first() {
        let (sources, wanted) =
            ([complete(), designation("1", "Iran", json!({}))], BTreeSet::from(["IRAN".to_owned()]));
        assert_eq!(ListedMeasure::of(&sources, &wanted, &GivenParts::default()).unwrap().record.id, "1");
    }

    #[test]
    fn a_second_designation_neither_changes_nor_replaces_the_measure_of_the_first() {
        let old = measure(&[complete()], &GivenParts::default()).unwrap();
        for imposed in ["arms_embargo", "travel_ban"] {
            let others = [designation("1", "Iran", json!({"imposes": [imposed]}))];
            let listed =
                |wanted| ListedMeasure::of_measure(&old, &complete(), &others, &wanted, &GivenParts::default());
            assert_eq!(listed(BTreeSet::new()).unwrap().differences(&old), [""; 0]);
            assert_eq!(listed(BTreeSet::from(["Iran".to_owned()])), None);
        }
    }

    #[test]
    fn of_two_programmes_in_one_record_neither_gets_the_others_act() {
        let only = |code| [designation("1", code, json!({}))];
        let mut both = only("NPWMD");
        both[0].subject.programmes.extend(only("SYRIA")[0].subject.programmes.clone());
        let id = || "M-2".parse().unwrap();

        let old = measure(&only("NPWMD"), &given(false)).unwrap();
        let other_act = GivenParts { legal_act: Some("Act 8".into()), ..given(false) };
        let gained = ListedMeasure::of_measure(&old, &both[0], &[], &["SYRIA".to_owned()].into(), &other_act).unwrap();
        assert_eq!(gained.correction_of(&old, id()), None);

        let old = measure(&both, &given(false)).unwrap();
        let successor = |given: &GivenParts| {
            ListedMeasure::of_measure(&old, &only("NPWMD")[0], &[], &[].into(), given).unwrap().successor_of(
                &old,
                id(),
                given,
            )
        };
        assert!(successor(&GivenParts::default()).unwrap_err().legal_act);
        assert_eq!(successor(&other_act).unwrap().legal_act, "Act 8");
    }

    #[test]
    fn given_parts_fill_in_or_overwrite() {
        let silent = [designation("1", "Syria", json!({}))];
        let all = MissingParts { legal_act: true, from: true, imposes: true };
        assert_eq!(measure(&silent, &GivenParts::default()), Err(all));
        assert_eq!(parts(&measure(&silent, &given(false)).unwrap()), "Act 7; 2020; asset_freeze");
        assert_eq!(parts(&measure(&[complete()], &given(false)).unwrap()), "SOR/2011-114; 2011-05-24; travel_ban");
        assert_eq!(parts(&measure(&[complete()], &given(true)).unwrap()), "Act 7; 2020; asset_freeze");
    }

    #[test]
    fn a_remark_gives_the_date_and_neither_it_nor_the_programme_is_the_act() {
        let stated = json!({"legal_basis": ["Listed on: 17 Aug. 2017"], "imposes": ["travel_ban"]});
        let remark = [designation("1", "Syria", stated)];
        let missing = MissingParts { legal_act: true, ..MissingParts::default() };
        assert_eq!(measure(&remark, &GivenParts::default()), Err(missing));
        assert_eq!(parts(&measure(&remark, &given(false)).unwrap()), "Act 7; 2017-08-17; travel_ban");
    }

    #[test]
    fn no_id_is_used_twice() {
        let listed = |source| ListedMeasure::of(&[source], &BTreeSet::new(), &GivenParts::default()).unwrap();
        let second = listed(complete()).unused_id(|id| id.as_str() == "ca-sema-Syria-Part-2-23");
        assert_eq!(second.unwrap().as_str(), "ca-sema-Syria-Part-2-23-2");
        let long =
            |item| designation(&format!("Justice for Victims of Corrupt Foreign Officials:{item}"), "J", json!({}));
        let ids: BTreeSet<_> = (0..200).map(|item| listed(long(item)).unused_id(|_| false).unwrap()).collect();
        assert_eq!(ids.len(), 200);
    }
}
