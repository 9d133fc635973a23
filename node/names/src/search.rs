//! Searches for a name or some of its words, in any script and spelling. Unlike a screening, it finds weak aliases and single words.

use std::collections::BTreeSet;

use comity_core::subjects::subject::{self, SubjectKind};

use crate::index::Common;
use crate::letters::tokens;
use crate::listed::NameIndex;
use crate::name::{Class, Name, Term};
use crate::number;
use crate::respelling::typed_name;

/// What somebody typed.
#[derive(Debug, Clone)]
pub struct NameSearch {
    pub(crate) lower_case: String,
    pub(crate) number: String,
    /// Read as a name of each class.
    names: Vec<Name>,
    /// The same for the text before a date of birth.
    before_date: Vec<Name>,
}

/// The positions of the subjects that a search has found, in ascending order.
#[derive(Debug, Default)]
pub struct FoundPositions {
    /// They have the text, the number, or a spelling of each word.
    pub fitting: BTreeSet<usize>,
    /// The text has a whole name of theirs, and other words.
    pub shorter: BTreeSet<usize>,
    /// Each word is similar, or two words and half of all fit. Worth showing if nothing fits.
    pub similar: BTreeSet<usize>,
}

impl NameSearch {
    /// What was typed.
    pub fn lower_case(&self) -> &str {
        &self.lower_case
    }

    /// `None` if there is nothing to search for.
    pub fn new(text: &str) -> Option<Self> {
        // No name is longer.
        let text: String = text.trim().chars().take(subject::Name::MAX_CHARS + 1).collect();
        let names = |text: &str| Class::ALL.map(|class| typed_name(text, class)).into();
        (!text.is_empty()).then(|| Self {
            lower_case: text.to_lowercase(),
            number: number::plain(&text),
            names: names(&text),
            before_date: before_date(&text).map(names).unwrap_or_default(),
        })
    }

    /// The text as a person's name, without a date of birth.
    pub(crate) fn as_person(&self) -> Option<&Name> {
        self.before_date.iter().chain(&self.names).find(|name| name.class == Class::Person)
    }

    /// Whether a name has the text, or a spelling of each of its words. Filters use this, so nothing looser counts.
    pub fn is_in(&self, name: &str, kind: SubjectKind) -> bool {
        let has_words = |asked: &Name| {
            let listed = Name::new(tokens(name), asked.class);
            let is_there = |a: &&Term| listed.terms.iter().any(|b| a.finds(&b.word, b.is_joined()));
            let there = asked.terms.iter().filter(is_there).fold(0, |places, term| places | term.places);
            // `Sheikh` can be a family name.
            let may_lack =
                |term: &Term| asked.class != Class::Person || matches!(term.word.letters.as_slice(), b"al" | b"el");
            there != 0 && asked.needed & !there == 0 && asked.words(!there).all(may_lack)
        };
        let mut names = self.names.iter().filter(|asked| Class::of(kind) == asked.class);
        name.to_lowercase().contains(&self.lower_case) || names.any(has_words)
    }
}

/// `Abbas` of `Abbas 7.2.1961`. A date hides no name, since a list may have none or another.
fn before_date(text: &str) -> Option<&str> {
    let (name, date) = text.split_at(text.find(|c: char| c.is_ascii_digit())?);
    let is_year = |digits: &str| digits.len() == 4 && matches!(digits.parse(), Ok(1900..2100));
    (name.ends_with([' ', '(']) && date.split(|c: char| !c.is_ascii_digit()).any(is_year)).then_some(name)
}

impl NameIndex {
    /// Searches all names and numbers.
    pub fn search(&self, search: &NameSearch) -> FoundPositions {
        let mut found = FoundPositions::default();
        if !search.number.is_empty() {
            found.fitting.extend(self.with_number(&search.number).map(|(subject, _)| subject));
        }
        for names in self.classes() {
            let subject = |at| names.place(at).map(|(subject, _)| subject);
            found.fitting.extend(names.containing(&search.lower_case).filter_map(subject));
            let before_date = search.before_date.iter().filter(|asked| asked.class == Class::Person);
            for asked in search.names.iter().chain(before_date).filter(|asked| asked.class == names.index.class) {
                for (at, Common { alike, close, .. }) in names.index.common_words(asked) {
                    let (fit, all) = ((close & asked.needed).count_ones(), asked.needed.count_ones());
                    let has_half = fit >= 2 && 2 * fit >= all;
                    if fit == all {
                        found.fitting.extend(subject(at));
                    } else if has_half && fit >= names.index.length(at) {
                        found.shorter.extend(subject(at));
                    } else if has_half || asked.needed & !alike == 0 {
                        found.similar.extend(subject(at));
                    }
                }
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Searches a person who has this weak alias.
    fn search(text: &str, name: &str) -> FoundPositions {
        let names = json!([{"full": "Zyx", "kind": "primary"}, {"full": name, "quality": "weak"}]);
        let numbers = json!([{"kind": "passport", "value": "N 12"}, {"kind": "imo_number", "value": "9074729"}]);
        let mut index = NameIndex::default();
        index.add(&serde_json::from_value(json!({"kind": "person", "names": names, "identifiers": numbers})).unwrap());
        index.search(&NameSearch::new(text).unwrap())
    }

    /// By the index, and by a filter.
    fn fits(text: &str, name: &str) -> [bool; 2] {
        [!search(text, name).fitting.is_empty(), NameSearch::new(text).unwrap().is_in(name, SubjectKind::Person)]
    }

    #[test]
    fn a_part_of_a_name_is_found_in_any_script_and_spelling() {
        let mut missed = Vec::new();
        for (texts, name) in [
            ("husayn, hussein omar, usse", "AL-HUSSEIN, Omar Khalid"),
            ("الحسن, Muḥammad al-Ḥasan, Μοχάμεντ Χασάν", "AL-HASSAN, Muhammad"),
            ("al-Hassan", "HASSAN, Bassam"),
            ("Bassam al-Hassan", "بسام الحسن"),
            ("Shchukin", "Иван Щукин"),
            ("Chevtchenko, Schewtschenko, Shevchenko, Szewczenko, Ševčenko", "Шевченко"),
            ("Chevtchenko, Schewtschenko, Shevchenko", "Szewczenko"),
            ("Iouri Joukov, Schukow", "Юрий Жуков"),
            ("Igor Khomoutov, Igor Chomutow", "Хомутов Игорь"),
            ("Olga Tsoï, Olga Zoi, Olga Coj", "Цой Ольга"),
            ("Omar Djamel, Umar Dschamal, Omar Gamal, Umar Dżamal", "جمال عمر"),
            ("Hanāʾ al-Ḥalabī, Χανά Χαλαμπί", "الحلبي هناء"),
            ("Kim Min-jun, Minjun Kim, Gim Minjun, 김민준", "김 민준"),
            ("Lee Ji-hoon, Ri Ji Hun", "이 지훈"),
            ("Kusnezow", "Кузнецов"),
            ("Dschamal Chalid", "جمال خالد"),
            ("Oualid", "وليد"),
            ("Youssef Cheikh, Jussuf Scheich, Jusuf Szajch", "يوسف الشيخ"),
            ("Najibullah", "نجيب الله"),
            ("Kim Jong Nam", "김정남"),
            ("Park Chul-soo", "박철수"),
            ("Jianguo Wang", "王建国"),
            ("Armanazi", "Amr ARMANZI"),
        ] {
            missed.extend(texts.split(", ").map(|it| (it, name, fits(it, name))).filter(|it| it.2 != [true; 2]));
        }
        assert_eq!(missed, []);
    }

    #[test]
    fn other_names_do_not_fit() {
        for text in ["hussein amin", "petrov", "bin", "Oman Hussein", "-.", "12", "n123"] {
            assert_eq!(fits(text, "AL-HUSSEIN, Omar"), [false; 2], "{text}");
        }
        assert!(NameSearch::new(" \n").is_none());
    }

    #[test]
    fn a_search_but_no_filter_takes_numbers_dates_and_other_words() {
        for text in [
            "n12",
            "N-1.2",
            "IMO9074729",
            "General Amjad Abbas",
            "Abbas 1961",
            "Abbas 7.2.1961",
            "Abbas, 7 février 1961",
        ] {
            assert_eq!(fits(text, "Abbas, Amjad"), [true, false], "{text}");
        }
        assert_eq!(fits("Amjad Mustafa Abbas", "Abbas, Amjad"), [false; 2]);
        assert_eq!(search("Amjad Mustafa Abbas", "Abbas, Amjad").shorter.len(), 1);
        assert_eq!(search("Amjad Mustafa Abbas", "Abbas, Amjad Khalid").similar.len(), 1);
        assert_eq!(search("Ihor Khomutov", "Хомутов Игорь").similar.len(), 1);
    }

    proptest::proptest! {
        #[test]
        fn a_name_is_found_by_itself(name in "\\pL\\PC{0,40}") {
            proptest::prop_assert_eq!(fits(&name, &name), [true; 2]);
        }
    }
}
