//! Statements about a subject. OFAC's CSV joins them with `; ` in one line of remarks. Its XML has the same words in
//! separate elements.

use comity_core::subjects::subject::{Link, Name, NameKind, NameQuality, Subject, SubjectKind};

use super::{identifiers, names};
use crate::text::hyphened;
use crate::tidy::push_once;
use crate::{countries, dates};

/// The beginnings of known statements that have no field. They are kept unchanged, and are not counted as unknown.
const STATEMENTS: &[&str] = &[
    "Additional Sanctions Information",
    "Secondary sanctions risk",
    "Transactions Prohibited For Persons Owned or Controlled By U.S. Financial Institutions",
    "Executive Order",
    "CAATSA Section",
    "IFCA Determination",
    "Organization Type",
    "Target Type",
    "Nationality of Registration",
    "Effective Date",
    "Listing Date",
    "For more information on directives",
    "Former Vessel Flag",
    "Other Vessel Flag",
    "Former Vessel Type",
    "Other Vessel Type",
    "Vessel Type",
    "Vessel Flag",
    "Vessel Year of Build",
    "Vessel Owner",
    "Aircraft Manufacture Date",
    "Aircraft Model",
    "Aircraft Manufacturer",
    "ICTY indictee",
    "Member ETA",
    "all offices worldwide",
    "All Branches Worldwide",
    "and all other locations worldwide",
];

/// Whether a text is only the label of a statement: `Passport`, `Gender`, `Secondary sanctions risk:`.
pub(crate) fn is_label(text: &str) -> bool {
    const PLAIN: [&str; 5] = ["Gender", "Aircraft Operator", "Issuer Name", "Organization Established Date", "Website"];
    let text = text.trim_end_matches([':', '-', ' ']);
    let is_statement = |known: &&str| text.get(..known.len()).is_some_and(|start| start.eq_ignore_ascii_case(known));
    PLAIN.iter().any(|known| known.eq_ignore_ascii_case(text))
        || STATEMENTS.iter().any(is_statement)
        || identifiers::is_label(text)
}

/// Counts of statements. The last three add up to the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct Counts {
    /// Statements in the remarks.
    pub(crate) statements: usize,
    /// In a field.
    pub(crate) mapped: usize,
    /// Known, without a field: in the notes.
    pub(crate) stated: usize,
    /// Not understood: in the notes.
    pub(crate) noted: usize,
}

/// A subject that is built from statements.
#[derive(Debug)]
pub(crate) struct Profile {
    /// The subject without its links, which need the whole list.
    pub(crate) subject: Subject,
    pub(crate) links: Vec<LinkStatement>,
    pub(crate) counts: Counts,
    /// The statements that went into the notes, by their first words if these are known.
    pub(crate) noted: Vec<&'static str>,
}

/// A link to another subject. The full stop at the end of the remarks may belong to its name (`HOLDING, S.A.`). Only the whole list shows
/// whether it does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct LinkStatement {
    pub(crate) link: Link,
    /// The name with the full stop, if the remarks ended with one.
    pub(crate) dotted: Option<String>,
}

impl LinkStatement {
    /// The possible spellings of the name, the more likely first. OFAC adds no second full stop.
    pub(crate) fn spellings(&self) -> impl Iterator<Item = &str> {
        let undotted = self.dotted.as_deref().map_or(self.link.name.as_str(), |name| name.trim_end_matches('.'));
        self.dotted.as_deref().into_iter().chain([undotted])
    }
}

enum Outcome {
    Mapped,
    /// In a field, and also in the notes, because the field does not hold all of it.
    MappedInPart,
    /// Known, but without a field. The value is its first words.
    Stated(&'static str),
    Noted,
}

/// Splits a text at `; `, but not within brackets, whose text may be about somebody else.
pub(crate) fn split(text: &str) -> Vec<&str> {
    /// Brackets that do not close within this many parts are a mistake in the source, and are ignored.
    const MOST_JOINED: usize = 16;
    let mut starts = vec![0];
    starts.extend(text.match_indices("; ").map(|(at, _)| at + 2));
    let end_of = |i: usize| starts.get(i + 1).map_or(text.len(), |next| next - 2);
    let mut parts = Vec::new();
    let mut i = 0;
    while let Some(start) = starts.get(i) {
        let closed = (i..starts.len().min(i + MOST_JOINED))
            .find(|last| text.get(*start..end_of(*last)).is_some_and(|part| open_brackets(part) <= 0));
        let last = closed.unwrap_or(i);
        parts.extend(text.get(*start..end_of(last)).map(str::trim).filter(|part| !part.is_empty()));
        i = last + 1;
    }
    parts
}

/// Splits `(Linked To: X; Linked To: Y)` into single links. Any other statement is returned unchanged.
fn split_links(statement: &str) -> Vec<&str> {
    let inner = statement.strip_prefix('(').and_then(|inner| inner.strip_suffix(')').or(inner.strip_suffix(").")));
    let split_links =
        inner.map(|inner| inner.split("; ").collect::<Vec<_>>()).filter(|split_links| split_links.len() > 1);
    split_links
        .filter(|split_links| split_links.iter().all(|tie| tie.starts_with("Linked To")))
        .unwrap_or_else(|| vec![statement])
}

fn open_brackets(text: &str) -> i64 {
    text.bytes().fold(0, |open, byte| match byte {
        b'(' => open + 1,
        b')' => open - 1,
        _ => open,
    })
}

impl Profile {
    /// A subject of which only the kind is known.
    pub(crate) fn new(kind: SubjectKind) -> Self {
        Self { subject: Subject::new(kind), links: Vec::new(), counts: Counts::default(), noted: Vec::new() }
    }

    /// Adds all statements of the remarks. Titles that the subject already has are not added again.
    pub(crate) fn remarks(&mut self, text: &str) {
        let mut statements = split(text).into_iter().flat_map(split_links).peekable();
        while let Some(raw) = statements.next() {
            let is_last = statements.peek().is_none();
            let undotted = if is_last { raw.strip_suffix('.').unwrap_or(raw) } else { raw };
            let mut positions = self.subject.positions.iter().take(Subject::MAX_ITEMS);
            let is_position = positions.any(|p| p == raw || p.trim_end_matches('.') == undotted);
            if is_position {
                self.counts.statements += 1;
                self.counts.mapped += 1;
            } else {
                self.one(raw, undotted.trim());
            }
        }
    }

    /// Notes a value that fits into no field. `place` is its place in the source, by which it is counted.
    pub(crate) fn note(&mut self, place: &'static str, text: String) {
        let notes = self.subject.notes.len();
        push_once(&mut self.subject.notes, text);
        if self.subject.notes.len() > notes {
            self.noted.push(place);
        }
    }

    /// Adds one statement: `Passport N0001 (Syria)`, `DOB 1961`.
    pub(crate) fn statement(&mut self, text: &str) {
        self.one(text, text);
    }

    fn one(&mut self, raw: &str, text: &str) {
        // A subject with more notes is refused anyway.
        if self.subject.notes.len() > Subject::MAX_ITEMS {
            return;
        }
        self.counts.statements += 1;
        let begins = match self.read(raw, text) {
            Outcome::Mapped => {
                self.counts.mapped += 1;
                return;
            }
            Outcome::MappedInPart => {
                self.counts.mapped += 1;
                "dates of identifiers"
            }
            Outcome::Stated(begins) => {
                self.counts.stated += 1;
                begins
            }
            Outcome::Noted => {
                self.counts.noted += 1;
                "remarks"
            }
        };
        self.note(begins, raw.to_owned());
    }

    fn read(&mut self, raw: &str, text: &str) -> Outcome {
        // `(Linked To: X)`, as newer files have it.
        let bare =
            text.strip_prefix('(').and_then(|text| text.strip_suffix(')')).filter(|t| t.starts_with("Linked To"));
        let (raw, text) = bare.map_or((raw, text), |bare| (bare, bare));
        let text = text.strip_prefix("alt. ").or_else(|| text.strip_prefix("Alt. ")).unwrap_or(text);
        let says = |label: &str| {
            let rest = text.strip_prefix(label).filter(|rest| rest.starts_with([' ', ':']))?;
            Some(rest.trim_start_matches([' ', ':'])).filter(|rest| !rest.is_empty())
        };
        let kind = self.subject.kind;
        if let Some(date) = says("DOB").or_else(|| says("Organization Established Date")) {
            return self.date(date);
        }
        if let Some(place) = says("POB") {
            push_once(&mut self.subject.birth_places, place.to_owned());
            return Outcome::Mapped;
        }
        if let Some(country) = says("nationality").or_else(|| says("citizen")) {
            return self.nationality(country);
        }
        if let Some(gender) = says("Gender") {
            let known = self.subject.gender.get_or_insert_with(|| gender.to_owned());
            return if known == gender { Outcome::Mapped } else { Outcome::Noted };
        }
        if let Some(name) = weak_name(text) {
            push_once(&mut self.subject.names, name);
            return Outcome::Mapped;
        }
        if let Some(name) = says("Linked To") {
            return self.link("linked_to", name, raw);
        }
        if let Some(position) = says("Position").or_else(|| says("Title")).or_else(|| says("Rank")) {
            push_once(&mut self.subject.positions, position.to_owned());
            return Outcome::Mapped;
        }
        if let Some(operator) = says("Aircraft Operator") {
            return self.link("operated_by", operator, raw);
        }
        if let Some(model) = says("Aircraft Model") {
            let craft = self.subject.craft.get_or_insert_default();
            if craft.craft_type.is_none() {
                craft.craft_type = Some(model.to_owned());
                return Outcome::Mapped;
            }
            return Outcome::Stated("Aircraft Model");
        }
        if text == "Target Type Government Entity" && kind == SubjectKind::Organization {
            self.subject.kind = SubjectKind::PublicBody;
            return Outcome::Mapped;
        }
        // A word processor may have changed the hyphen: `Digital Currency Address – XBT`. Sentences keep their dashes.
        let text = hyphened(text);
        if let Some(contact) = identifiers::contact(&text) {
            push_once(&mut self.subject.contacts, contact);
            return Outcome::Mapped;
        }
        if let Some(found) = identifiers::identifier(&text, kind) {
            return self.identifier(found);
        }
        let begins = |s: &&&str| text.get(..s.len()).is_some_and(|head| head.eq_ignore_ascii_case(s));
        STATEMENTS.iter().find(begins).map_or(Outcome::Noted, |statement| Outcome::Stated(statement))
    }

    fn date(&mut self, text: &str) -> Outcome {
        match dates::parse(&hyphened(text)) {
            Some(date) => {
                push_once(&mut self.subject.birth_dates, date);
                Outcome::Mapped
            }
            None => Outcome::Noted,
        }
    }

    fn nationality(&mut self, text: &str) -> Outcome {
        match countries::code(text) {
            Some(code) => {
                push_once(&mut self.subject.nationalities, code);
                Outcome::Mapped
            }
            None => Outcome::Noted,
        }
    }

    fn link(&mut self, relation: &str, name: &str, raw: &str) -> Outcome {
        let Ok(relation) = relation.parse() else { return Outcome::Noted };
        let dotted = (raw.ends_with('.') && !name.ends_with('.')).then(|| format!("{name}."));
        // Keep the last full stop of `HOLDING S.A.`: another one in the last word shows that it is an abbreviation.
        let abbreviated = name.rsplit(' ').next().is_some_and(|word| word.contains('.'));
        let stands = dotted.clone().filter(|_| abbreviated).unwrap_or_else(|| name.to_owned());
        push_once(&mut self.links, LinkStatement { link: Link::new(relation, stands, None), dotted });
        Outcome::Mapped
    }

    fn identifier(&mut self, found: identifiers::FoundIdentifier) -> Outcome {
        push_once(&mut self.subject.identifiers, found.identifier);
        if found.has_validity { Outcome::MappedInPart } else { Outcome::Mapped }
    }
}

/// `a.k.a. 'SSRC'`: OFAC puts its weak aliases in the remarks, in single quotes.
fn weak_name(text: &str) -> Option<Name> {
    let kinds = [
        ("a.k.a. ", NameKind::Alias),
        ("d.b.a. ", NameKind::Alias),
        ("f.k.a. ", NameKind::Former),
        ("n.k.a. ", NameKind::Current),
    ];
    let (kind, quoted) = kinds.into_iter().find_map(|(label, kind)| Some((kind, text.strip_prefix(label)?)))?;
    let full = quoted.trim().strip_prefix('\'')?.strip_suffix('\'')?.trim().to_owned();
    (!full.is_empty()).then(|| names::name(full, kind, NameQuality::Weak))
}

#[cfg(test)]
#[path = "statements_tests.rs"]
mod tests;
