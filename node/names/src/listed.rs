//! The names and numbers of many subjects. The subjects themselves need not be in memory.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::hash::BuildHasher as _;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Identifier, NameKind, Subject, SubjectKind};
use comity_core::values::edtf::PartialDate;
use rustc_hash::FxBuildHasher;

use crate::further_names::{enumerated_names, further_names, is_ordinary_phrase};
use crate::glued::GluedNames;
use crate::index::Index;
use crate::letters::{Letters, Token, tokens};
use crate::name::{Class, Name, Term};
use crate::table::Table;
use crate::{birth, codes, number, remarks};

/// The position of a subject, and that of one of its names or identifiers.
pub(crate) type Place = (usize, usize);

/// What searches, screenings and proposed matches need. A subject is known by the order in which it was added. The words are indexed
/// at the first use, which blocks.
#[derive(Default)]
pub struct NameIndex {
    /// Keeps every name ready for comparisons: faster, in several times the memory.
    pub(crate) keeps_names: bool,
    /// Tells this index from every other, and from itself before a subject was added.
    pub(crate) identity: Arc<()>,
    subjects: u32,
    /// The subjects whose list does not say whether they are people.
    without_kind: BTreeSet<usize>,
    /// The names of each class, in the order of [`Class::ALL`].
    classes: [Texts; 3],
    /// Each with its subject, and its position there if a screening compares it. One with leading zeros is there with
    /// and without them.
    numbers: BTreeSet<(Box<str>, u32, Option<u32>)>,
    /// The people whose day of birth is known.
    birthdays: BTreeSet<(PartialDate, u32)>,
}

/// The names of one class.
#[derive(Default)]
struct Texts {
    written: String,
    /// The names in lower case, one on each line.
    lower_case: String,
    names: Vec<Text>,
    /// Also the names by the hashes of their letters without spaces.
    indexed: OnceLock<(Index, Table)>,
    /// The names without their spaces. They are built on first use, because only screenings need them.
    glued: OnceLock<GluedNames>,
}

struct Text {
    subject: u32,
    position: u32,
    form: Form,
    written_end: usize,
    lower_case_end: usize,
}

/// What is known of a name beside its words.
#[derive(Clone, Copy, Default)]
struct Form {
    /// Whether it is a part of the name, or the name under another class than the subject's.
    is_derived: bool,
    is_primary: bool,
    has_remark: bool,
    /// Whether it is a part of a field with such ordinary words that it means nothing within a longer text.
    is_only_whole: bool,
}

impl Form {
    fn mark(self, name: &mut Name) {
        name.is_primary = self.is_primary;
        name.has_remark = self.has_remark;
    }
}

/// The names of one class with their index.
#[derive(Clone, Copy)]
pub(crate) struct Names<'a> {
    texts: &'a Texts,
    pub(crate) index: &'a Index,
    by_letters: &'a Table,
}

/// The note of a subject whose names are compared as those of every kind.
pub const ANY_KIND: &str = "It may be a person, an organisation, a ship or an aircraft.";

impl NameIndex {
    /// Adds the next subject.
    pub fn add(&mut self, subject: &Subject) {
        let class = Class::of(subject.kind);
        let is_of_any_kind = subject.notes.iter().any(|note| note == ANY_KIND);
        let may_be_craft = class == Class::Craft || is_of_any_kind;
        let is_compared = |Identifier { value, scheme, .. }: &Identifier| {
            let is_ticker = matches!(scheme.as_deref(), Some("ticker" | "ricCode"));
            number::comparable(value).is_some() || ((may_be_craft || is_ticker) && number::short_code(value).is_some())
        };
        let numbers = number::of_subject(subject);
        for (identifier, position) in numbers.iter().zip(0..) {
            // Many firms have the same code of a tax office or an industry.
            let is_own = identifier.kind.as_str() != "classification_code";
            let position = (is_own && is_compared(identifier)).then_some(position);
            self.numbers.insert((number::plain(&identifier.value).into(), self.subjects, position));
            let written = number::with_zeros(&identifier.value);
            if written.starts_with('0') && written.len() >= codes::DIGITS_MIN && position.is_some() {
                self.numbers.insert((written.into(), self.subjects, position));
            }
        }
        self.birthdays.extend(birth::days(&subject.birth_dates).map(|day| (day, self.subjects)));
        let may_be_person = subject.notes.iter().any(|note| note == Designation::KIND_NOT_SAID);
        self.without_kind.extend((may_be_person || is_of_any_kind).then_some(self.subjects as usize));
        let mut listed = Vec::new();
        for (name, position) in subject.names.iter().zip(0..) {
            let plain = remarks::names_in(&name.full);
            let derived = Form { is_derived: true, is_primary: name.kind == NameKind::Primary, ..Form::default() };
            for other in Class::ALL.into_iter().filter(|other| is_of_any_kind && *other != class) {
                if other != Class::Person || may_be_of_person(&name.full) {
                    self.add_text(other, &name.full, position, derived);
                }
            }
            plain.iter().for_each(|plain| self.add_text(class, plain, position, derived));
            let mut further = further_names(&name.full, class);
            if further.is_empty() && name.kind != NameKind::Primary {
                further = enumerated_names(&name.full, class);
            }
            for text in further.iter().filter(|text| !plain.contains(text)) {
                let is_only_whole = is_ordinary_phrase(text, class);
                self.add_text(class, text, position, Form { is_primary: false, is_only_whole, ..derived });
            }
            for text in
                plain.iter().chain(&further).chain([&name.full]).filter(|text| may_be_person && may_be_of_person(text))
            {
                self.add_text(Class::Person, text, position, derived);
            }
            listed.push((&name.full, Form { is_derived: false, has_remark: !plain.is_empty(), ..derived }));
        }
        self.add_forms(class, listed.into_iter());
    }

    pub(crate) fn add_names<'a>(&mut self, kind: SubjectKind, names: impl Iterator<Item = &'a String>) {
        self.add_forms(Class::of(kind), names.map(|name| (name, Form::default())));
    }

    fn add_forms<'a>(&mut self, class: Class, names: impl Iterator<Item = (&'a String, Form)>) {
        names.zip(0..).for_each(|((name, form), position)| self.add_text(class, name, position, form));
        self.subjects += 1;
        self.identity = Arc::default();
    }

    /// Indexes the words now, so that the first use does not wait. It blocks.
    pub fn prepare(&self) {
        self.classes().for_each(drop);
    }

    fn add_text(&mut self, class: Class, name: &str, position: u32, form: Form) {
        if let Some(texts) = self.classes.get_mut(class as usize) {
            texts.indexed.take();
            texts.glued.take();
            texts.written.push_str(name);
            texts.lower_case.extend([&name.to_lowercase(), "\n"]);
            let (written_end, lower_case_end) = (texts.written.len(), texts.lower_case.len());
            texts.names.push(Text { subject: self.subjects, position, form, written_end, lower_case_end });
        }
    }

    /// Whether a subject's list says its kind.
    pub(crate) fn has_kind(&self, subject: usize) -> bool {
        !self.without_kind.contains(&subject)
    }

    pub(crate) fn classes(&self) -> impl Iterator<Item = Names<'_>> {
        self.classes.iter().zip(Class::ALL).map(|(texts, class)| {
            let (index, by_letters) = texts.indexed.get_or_init(|| {
                let mut by_letters = Vec::new();
                let names = (0..texts.names.len()).map(|at| {
                    let tokens = tokens(texts.written(at));
                    by_letters.extend(without_spaces(&tokens).map(|letters| (hash(&letters), at as u32)));
                    tokens
                });
                let mut index = Index::new(class, names, self.keeps_names);
                index.names.iter_mut().zip(&texts.names).for_each(|(name, text)| text.form.mark(name));
                (index, Table::new(by_letters))
            });
            Names { texts, index, by_letters }
        })
    }

    pub(crate) fn born_on(&self, day: PartialDate) -> impl Iterator<Item = usize> {
        self.birthdays.range((day, 0)..(day, u32::MAX)).map(|(_, subject)| *subject as usize)
    }

    /// The subjects with a [plain](number::plain) number, each with the identifier's position if a screening compares it.
    pub(crate) fn with_number(&self, number: &str) -> impl Iterator<Item = (usize, Option<usize>)> + use<'_> {
        let holders = self.numbers.range((number.into(), 0, None)..(number.into(), u32::MAX, None));
        holders.map(|(_, subject, position)| (*subject as usize, position.map(|it| it as usize)))
    }
}

impl Texts {
    fn written(&self, at: usize) -> &str {
        let end = |at: usize| self.names.get(at).map_or(0, |name| name.written_end);
        self.written.get(at.checked_sub(1).map_or(0, end)..end(at)).unwrap_or_default()
    }
}

impl<'a> Names<'a> {
    pub(crate) fn place(self, at: usize) -> Option<Place> {
        self.texts.names.get(at).map(|name| (name.subject as usize, name.position as usize))
    }

    /// The names of one subject.
    pub(crate) fn of_subject(self, subject: usize) -> Range<usize> {
        let first_of = |subject: usize| self.texts.names.partition_point(|name| (name.subject as usize) < subject);
        first_of(subject)..first_of(subject + 1)
    }

    /// Whether the list does not have it in this form.
    pub(crate) fn is_derived(self, at: usize) -> bool {
        self.texts.names.get(at).is_some_and(|name| name.form.is_derived)
    }

    /// The place of a name that can be found within a longer text.
    pub(crate) fn place_within_text(self, at: usize) -> Option<Place> {
        self.texts.names.get(at).filter(|name| !name.form.is_only_whole).and_then(|_| self.place(at))
    }

    pub(crate) fn written(self, at: usize) -> &'a str {
        self.texts.written(at)
    }

    pub(crate) fn name(self, at: usize) -> Cow<'a, Name> {
        let read = || {
            let mut name = Name::new(tokens(self.written(at)), self.index.class);
            self.texts.names.get(at).into_iter().for_each(|text| text.form.mark(&mut name));
            Cow::Owned(name)
        };
        self.index.names.get(at).map_or_else(read, Cow::Borrowed)
    }

    /// The names with the same letters, whatever their spaces.
    pub(crate) fn equal_to(self, asked: &[Token]) -> impl Iterator<Item = usize> {
        without_spaces(asked).flat_map(move |letters| {
            let found = self.by_letters.get(hash(&letters)).map(|at| at as usize);
            found.filter(move |at| without_spaces(&tokens(self.written(*at))).any(|listed| listed == letters))
        })
    }

    /// The names for a search by letters alone. The first call blocks.
    pub(crate) fn glued(self) -> &'a GluedNames {
        let names = (0..self.texts.names.len()).map(|at| tokens(self.written(at)));
        self.texts.glued.get_or_init(|| GluedNames::new(self.index.class, names))
    }

    /// The names with a text in lower case.
    pub(crate) fn containing(self, text: &str) -> impl Iterator<Item = usize> {
        let found = memchr::memmem::find_iter(self.texts.lower_case.as_bytes(), text);
        found.map(move |start| self.texts.names.partition_point(|name| name.lower_case_end <= start))
    }
}

/// Read as a person's, a company's name could lack its rare words at little cost.
pub(crate) fn may_be_of_person(text: &str) -> bool {
    let name = Name::new(tokens(text), Class::Organization);
    let is_of_firms =
        |term: &&Term| term.word.letters.len() > 2 && !Class::Person.counts().is_frequent(&term.word.letters);
    let usual = name.words(name.main).filter(is_of_firms).filter(|it| it.word.letters.len() > 4 && it.word.is_frequent);
    let has_legal_form = name.words(!name.main).any(|term| is_of_firms(&term));
    name.written.len() > 1 && !has_legal_form && usual.count() < 2
}

/// All letters of a name: as it is written, and with what stands before a comma at the end.
fn without_spaces(tokens: &[Token]) -> impl Iterator<Item = Letters> {
    let starts = [0].into_iter().chain(tokens.iter().position(|token| token.follows_comma));
    let from = |start| tokens.iter().cycle().skip(start).take(tokens.len()).flat_map(|token| &token.letters).copied();
    starts.map(move |start| from(start).collect::<Letters>()).filter(|letters| letters.len() > 1)
}

fn hash(letters: &[u8]) -> u32 {
    FxBuildHasher.hash_one(letters) as u32
}
