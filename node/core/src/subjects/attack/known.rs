//! The attacks that listed entries name, and the mentions that may be another spelling of one.

use std::collections::{BTreeMap, BTreeSet};

use crate::approvals::approval::CautionCode;
use crate::list::EntryId;
use crate::records::proposal::IncidentMention;
use crate::subjects::attack::key::{hyphenated, key};
use crate::values::edtf::DateRange;

/// The most other spellings that a warning names.
const NAMED_MAX: usize = 3;

/// Attacks by their keys. INVARIANT: only equal keys are joined. Anything else is a warning for people to decide.
#[derive(Debug, Clone, Default)]
pub struct KnownAttacks(BTreeMap<String, Attack>);

/// An attack, and who is listed for it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attack {
    /// The attack as its first entry writes it, without that entry's finding, roles and attribution.
    pub mention: IncidentMention,
    /// The listed entries that name it.
    pub entries: BTreeSet<EntryId>,
}

impl KnownAttacks {
    /// Adds the attacks of a listed entry, or with `None` those of a text that is about to be tabled.
    pub fn add(&mut self, entry: Option<&EntryId>, mentions: &[IncidentMention]) {
        for mention in mentions {
            let attack = self
                .0
                .entry(key(mention))
                .or_insert_with(|| Attack { mention: mention.bare(), entries: BTreeSet::new() });
            attack.entries.extend(entry.cloned());
        }
    }

    /// All attacks with their keys, the oldest first.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &Attack)> {
        self.0.iter().map(|(key, attack)| (key.as_str(), attack))
    }

    /// A warning for each attack of a text that no other entry names, if it may be a known one. `amends` is the entry
    /// whose text it replaces.
    pub fn other_spellings(&self, mentions: &[IncidentMention], amends: Option<&EntryId>) -> Vec<CautionCode> {
        let own: BTreeMap<String, &IncidentMention> = mentions.iter().map(|it| (key(it), it)).collect();
        let stays = |attack: &Attack| attack.entries.iter().any(|entry| Some(entry) != amends);
        let new = own.iter().filter(|(key, _)| !self.0.get(*key).is_some_and(stays));
        let warning = |(own_key, mention): (&String, &&IncidentMention)| {
            // A text that names both means two attacks, unless they are at one place.
            let similar = self.iter().filter(|(key, it)| may_be_one(mention, &it.mention) && !own.contains_key(*key));
            let similar = similar.filter(|(_, attack)| attack.entries.is_empty() || stays(attack));
            let twins = own.iter().filter(|(key, other)| *key != own_key && is_cited_twice(mention, other));
            let twins = twins.map(|(_, other)| other.bare());
            let known = Vec::from_iter(twins.chain(similar.map(|(_, attack)| attack.mention.clone())).take(NAMED_MAX));
            let written = mention.bare();
            (!known.is_empty()).then(|| CautionCode::OtherSpelling { written: Box::new(written), known })
        };
        new.filter_map(warning).collect()
    }
}

fn is_cited_twice(a: &IncidentMention, b: &IncidentMention) -> bool {
    hyphenated(&a.place) == hyphenated(&b.place) && may_be_one(a, b)
}

/// Whether two mentions have a date in common and no different countries, or the same place at overlapping times.
fn may_be_one(a: &IncidentMention, b: &IncidentMention) -> bool {
    let ((a_first, a_last), (b_first, b_last)) = (a.date.span(), b.date.span());
    if a_last < b_first || b_last < a_first {
        return false;
    }
    // A whole year overlaps with too many attacks.
    let has_day = |date: DateRange| date.from.day().is_some();
    let is_same_date = a.date.span() == b.date.span() || (has_day(a.date) && has_day(b.date));
    let countries_agree = a.country.zip(b.country).is_none_or(|(a, b)| a == b);
    (is_same_date && countries_agree) || hyphenated(&a.place) == hyphenated(&b.place)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `2017-04-04|Douma|SY`, several with semicolons between them.
    fn mentions(text: &str) -> Vec<IncidentMention> {
        let mention = |text: &str| {
            let parts = Vec::from_iter(text.split('|'));
            let (date, country) = (parts[0].parse().unwrap(), parts[2].parse().ok());
            IncidentMention::new(date, parts[1].into(), country, None)
        };
        text.split(';').map(mention).collect()
    }

    #[test]
    fn a_mention_that_may_be_a_known_attack_gets_a_warning() {
        let (mut known, entry) = (KnownAttacks::default(), EntryId::new("CW", 2026, 1));
        known.add(Some(&entry), &mentions("2018-04-07|Douma|SY"));
        for (text, warnings) in [
            ("2018-04-07|DOUMA|SY", 0),
            ("2018-04-07|Duma|SY", 1),
            ("2018-04-07|دوما|", 1),
            ("2018-04-07|Douma|", 1),
            ("2018-04-06/2018-04-08|Duma|SY", 1),
            ("2018-04|Douma|SY", 1),
            ("2018|Saraqib|SY", 0),
            ("2018-04-08|Douma|SY", 0),
            ("2018-04-07|Amesbury|GB", 0),
            ("2018-04-07|Douma|SY;2018-04-07|Harasta|SY", 0),
        ] {
            assert_eq!(known.other_spellings(&mentions(text), None).len(), warnings, "{text}");
            assert_eq!(known.other_spellings(&mentions(text), Some(&entry)), [], "{text}");
        }
    }

    #[test]
    fn a_text_that_cites_one_attack_twice_gets_a_warning() {
        let mut known = KnownAttacks::default();
        let twice = mentions("2018-04-07|Douma|SY;2018-04-07|Douma|");
        assert_eq!(known.other_spellings(&twice, None).len(), 2);
        known.add(Some(&EntryId::new("CW", 2026, 1)), &twice[..1]);
        assert_eq!(known.other_spellings(&twice, None).len(), 1);
        assert_eq!(known.other_spellings(&mentions("2018-04-07|Douma|SY;2018-04-09|Douma|SY"), None), []);
    }

    #[test]
    fn texts_that_are_tabled_together_are_compared_with_each_other() {
        let (mut known, texts) = (KnownAttacks::default(), ["2018-04-07|Douma|SY", "2018-04-07|Duma|SY"].map(mentions));
        texts.iter().for_each(|text| known.add(None, text));
        assert_eq!(texts.map(|text| known.other_spellings(&text, None).len()), [1, 1]);
    }
}
