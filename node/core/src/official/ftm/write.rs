//! Writes subjects and measures as entities.

use crate::list::Measure;
use crate::list::entry_graph::Period;
use crate::members::member::MemberId;
use crate::official::ftm::entity::{Entity, schema_of};
use crate::official::ftm::{identifier, link};
use crate::records::proposal::{IncidentMention, PublicPart};
use crate::subjects::subject::{
    Address, Contact, Identifier, Link, Name, NameKind, NameQuality, SourceRecord, Subject, SubjectKind,
};
use crate::values::edtf::{DateRange, PartialDate};

/// The longest values that FtM's tools accept, in characters. They cut or discard longer ones.
pub(super) const NAME_MAX_CHARS: usize = 384;
pub(super) const ADDRESS_MAX_CHARS: usize = 250;
pub(super) const IDENTIFIER_MAX_CHARS: usize = 64;

/// How forged documents are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ForgedDocuments {
    /// They are called forged, and their numbers are not among the subject's own.
    Marked,
    /// Like true ones, with their scheme as the authority. Only for files whose bytes must not change.
    Unmarked,
}

/// The entities for a subject. Its own entity with the given id comes first, followed by those for addresses, documents and links, whose
/// ids begin with the same id.
pub fn subject(id: &str, subject: &Subject, forged: ForgedDocuments) -> Vec<Entity> {
    with_links(id, subject, &subject.links, forged)
}

/// For a writer that knows where the links lead, and makes an edge of each.
pub fn subject_without_links(id: &str, subject: &Subject) -> Vec<Entity> {
    with_links(id, subject, &[], ForgedDocuments::Marked)
}

/// Describes somebody of whom only a link is known.
pub(super) fn link_target_entity(mut entity: Entity, name: &str, record: Option<&SourceRecord>) -> Entity {
    name.clone_into(&mut entity.caption);
    entity.add("name", truncate(name, NAME_MAX_CHARS));
    entity.referents.extend(record.map(|record| format!("{}:{}", record.list, record.id)));
    entity
}

fn with_links(id: &str, subject: &Subject, links: &[Link], forged: ForgedDocuments) -> Vec<Entity> {
    let mut main = Entity::new(id.to_owned(), schema_of(subject.kind));
    subject.primary_name().clone_into(&mut main.caption);
    main.target = true;
    main.add("topics", "sanction");
    main.referents = subject.source_records.iter().map(|record| format!("{}:{}", record.list, record.id)).collect();
    let mut writer = Writer { kind: subject.kind, forged, main, others: Vec::new() };
    writer.names(&subject.names);
    subject.birth_dates.iter().for_each(|date| writer.birth_date(date));
    writer.listed(person("birthPlace", subject.kind), "birth place", &subject.birth_places);
    let nationality = person("nationality", subject.kind).unwrap_or("country");
    subject.nationalities.iter().for_each(|c| writer.main.add(nationality, c.as_str().to_ascii_lowercase()));
    subject.gender.iter().for_each(|gender| writer.gender(gender));
    writer.listed(person("position", subject.kind), "position", &subject.positions);
    subject.identifiers.iter().for_each(|identifier| writer.identifier(identifier));
    subject.addresses.iter().for_each(|address| writer.address(address));
    subject.contacts.iter().for_each(|contact| writer.contact(contact));
    subject.programmes.iter().for_each(|p| writer.main.add("program", format!("{}: {}", p.authority, p.code)));
    links.iter().for_each(|link| writer.link(link));
    writer.craft(subject);
    subject.notes.iter().for_each(|note| writer.main.add("notes", note));
    writer.others.insert(0, writer.main);
    writer.others
}

/// A member's measure on a subject. `status` describes its present state.
pub fn measure(
    edition: u32,
    subject: &str,
    member: MemberId,
    measure: &Measure,
    ended: Option<PartialDate>,
    status: String,
) -> Entity {
    let mut sanction = Entity::new(measure_id(edition, subject, member, measure), "Sanction");
    sanction.caption.clone_from(&measure.programme);
    sanction.add("entity", subject);
    countries(&mut sanction, &[member]);
    sanction.add("authority", member.as_str());
    sanction.add("program", &measure.programme);
    sanction.add("description", &measure.legal_act);
    measure.reference.iter().for_each(|reference| sanction.add("recordId", reference));
    measure.imposes.iter().for_each(|imposed| sanction.add("provisions", imposed.as_str()));
    sanction.add("startDate", prefix(measure.from));
    ended.or(measure.until).iter().for_each(|date| sanction.add("endDate", prefix(*date)));
    sanction.add("status", status);
    sanction
}

/// FollowTheMoney allows letters, digits, `.` and `-` in an id, and only a letter or a digit at its end.
fn measure_id(edition: u32, subject: &str, member: MemberId, measure: &Measure) -> String {
    let member = member.to_lowercase();
    let own = measure.id.as_str();
    let is_valid = !own.contains(['/', '_']) && !own.ends_with(['.', '-']);
    if is_valid || edition < 9 {
        return format!("{subject}-{member}-{own}");
    }
    // INVARIANT: no two measures get one id. No other id has two hyphens here, and the escapes can be undone.
    let mut id = format!("{subject}--{member}-");
    for byte in own.bytes() {
        if byte.is_ascii_alphanumeric() {
            id.push(char::from(byte));
        } else {
            id += &format!("-{byte:02x}");
        }
    }
    id
}

/// The joint decision of members to list a subject. Its reason is the statement of case. `authority` is the name of the coalition.
/// `not_objecting` are the members that were present and did not vote yes.
pub fn decision(
    subject: &str,
    authority: &str,
    agreeing: &[MemberId],
    not_objecting: &[MemberId],
    listed_on: &str,
    part: &PublicPart,
) -> Entity {
    let mut sanction = Entity::new(format!("{subject}-listing"), "Sanction");
    // Members that consented have not necessarily sanctioned the subject, so only measures have a country.
    for (words, members) in [("Agreed by", agreeing), ("No objection from", not_objecting)] {
        let codes: Vec<&str> = members.iter().map(MemberId::as_str).collect();
        if !codes.is_empty() {
            sanction.add("summary", format!("{words} {}", codes.join(", ")));
        }
    }
    authority.clone_into(&mut sanction.caption);
    sanction.add("entity", subject);
    sanction.add("authority", authority);
    sanction.add("recordId", subject);
    sanction.add("reason", &part.statement_of_case);
    sanction.add("listingDate", listed_on);
    for sought in &part.measures {
        sanction.add("provisions", sought.kind.as_str());
        sought.note.iter().for_each(|note| sanction.add("summary", format!("{}: {note}", sought.kind)));
    }
    for involvement in &part.involvement {
        sanction.add("summary", format!("Involvement in chemical weapons: {involvement}"));
    }
    for incident in part.incidents.iter().filter(|_| is_craft(part.subject.kind)) {
        let finding = incident.finding.as_ref().map(|finding| format!(": {finding}")).unwrap_or_default();
        sanction.add("summary", format!("{}{finding}", what_happened(incident)));
    }
    part.language.iter().for_each(|language| sanction.add("summary", format!("Language of the reasons: {language}")));
    for it in &part.translations {
        sanction.add("summary", format!("Translation ({}), not authentic: {}", it.language, it.statement_of_case));
    }
    sanction
}

pub(super) fn what_happened(incident: &IncidentMention) -> String {
    format!("Chemical attack, {}, {}", incident.place, incident.date)
}

pub(super) const fn is_craft(kind: SubjectKind) -> bool {
    matches!(kind, SubjectKind::Vessel | SubjectKind::Aircraft)
}

/// FtM has codes for states and the EU, but not for other bodies.
fn countries(sanction: &mut Entity, members: &[MemberId]) {
    let states = members.iter().filter(|member| member.as_str().len() == 2);
    states.for_each(|state| sanction.add("country", state.to_lowercase()));
}

struct Writer {
    kind: SubjectKind,
    forged: ForgedDocuments,
    main: Entity,
    others: Vec<Entity>,
}

impl Writer {
    fn note(&mut self, what: &str, text: &str) {
        self.main.add("notes", format!("{what}: {text}"));
    }

    /// A new entity besides the subject's. Its id has a number.
    fn other(&self, schema: &'static str, word: &str) -> Entity {
        let number = 1 + self.others.iter().filter(|other| other.schema == schema).count();
        Entity::new(format!("{}-{word}-{number}", self.main.id), schema)
    }

    fn listed(&mut self, property: Option<&'static str>, what: &str, values: &[String]) {
        for value in values {
            match property {
                Some(property) => self.main.add(property, value),
                None => self.note(what, value),
            }
        }
    }

    fn names(&mut self, names: &[Name]) {
        for name in names {
            let property = match (name.kind, name.quality) {
                (NameKind::Primary, _) => "name",
                (_, NameQuality::Weak) => "weakAlias",
                (NameKind::Former, _) => "previousName",
                (NameKind::Alias | NameKind::Current, _) => "alias",
            };
            let fitting = truncate(&name.full, NAME_MAX_CHARS);
            if fitting.len() < name.full.len() {
                self.note("whole name", &name.full);
            }
            self.main.add(property, fitting);
        }
    }

    /// FtM has no ranges and no "about" for dates. The field gets the ends of the range, and the notes get the original.
    fn birth_date(&mut self, date: &DateRange) {
        let property = match self.kind {
            SubjectKind::Person => "birthDate",
            SubjectKind::Organization | SubjectKind::PublicBody => "incorporationDate",
            SubjectKind::Vessel | SubjectKind::Aircraft => "buildDate",
        };
        self.main.add(property, prefix(date.from));
        date.to.iter().for_each(|to| self.main.add(property, prefix(*to)));
        if date.to.is_some() || date.from.is_approximate() {
            self.note(property, &date.to_string());
        }
    }

    fn gender(&mut self, gender: &str) {
        match (self.kind, crate::subjects::subject::gender_code(gender)) {
            (SubjectKind::Person, Some(known)) => self.main.add("gender", known),
            _ => self.note("gender", gender),
        }
    }

    fn identifier(&mut self, identifier: &Identifier) {
        let is_legal_entity = !is_craft(self.kind);
        let fits = identifier.value.chars().count() <= IDENTIFIER_MAX_CHARS;
        let is_forged = self.forged == ForgedDocuments::Marked && identifier.is_forged();
        let scheme = identifier.scheme.as_deref().filter(|_| !is_forged);
        let caption = if is_forged { format!("{} (forged)", identifier.value) } else { identifier.value.clone() };
        let property = identifier::property_of(identifier, self.kind).filter(|_| fits && !is_forged);
        if let Some(property) = property {
            self.main.add(property, &identifier.value);
        }
        let as_note = || {
            let parts = [identifier.country.map(|c| c.as_str()), scheme];
            parts.into_iter().flatten().fold(caption.clone(), |all, part| format!("{all} ({part})"))
        };
        let mut paper = match identifier.kind.as_str() {
            "digital_currency_address" if is_legal_entity => {
                let mut wallet = self.other("CryptoWallet", "wallet");
                wallet.add("publicKey", &identifier.value);
                scheme.into_iter().for_each(|currency| wallet.add("currency", currency));
                wallet
            }
            kind if is_legal_entity && fits => {
                let is_passport = kind == "passport";
                let (schema, word) = if is_passport { ("Passport", "passport") } else { ("Identification", "id") };
                let mut paper = self.other(schema, word);
                paper.add("number", &identifier.value);
                paper.add("type", kind);
                scheme.into_iter().for_each(|register| paper.add("authority", register));
                paper
            }
            // In FtM, ships and aircraft cannot have documents.
            kind => {
                if property.is_none() || identifier.country.is_some() || scheme.is_some() {
                    self.note(kind, &as_note());
                }
                return;
            }
        };
        if is_forged {
            paper.add("description", "Forged document. Its number may belong to somebody else.");
            self.note(identifier.kind.as_str(), &as_note());
        }
        paper.caption = caption;
        paper.add("holder", self.main.id.clone());
        identifier.country.iter().for_each(|country| paper.add("country", country.as_str().to_ascii_lowercase()));
        self.others.push(paper);
    }

    fn address(&mut self, address: &Address) {
        let mut entity = self.other("Address", "address");
        let parts = [
            ("street", &address.street),
            ("city", &address.city),
            ("region", &address.region),
            ("postalCode", &address.postal_code),
        ];
        for (property, text) in parts {
            text.iter().for_each(|text| entity.add(property, text));
        }
        address.remark.iter().for_each(|remark| entity.add("remarks", remark));
        address.country.iter().for_each(|country| entity.add("country", country.as_str().to_ascii_lowercase()));
        entity.caption = address.one_line();
        // A country alone is not useful as an address.
        let has_place = parts.iter().any(|(_, text)| text.is_some());
        if has_place && entity.caption.chars().count() <= ADDRESS_MAX_CHARS {
            entity.add("full", entity.caption.clone());
            self.main.add("address", entity.caption.clone());
        }
        self.main.add("addressEntity", entity.id.clone());
        self.others.push(entity);
    }

    /// FtM's tools discard telephone numbers, e-mail addresses and URLs that they cannot parse.
    fn contact(&mut self, contact: &Contact) {
        let (value, kind) = (contact.value.as_str(), contact.kind.as_str());
        let is_legal_entity = !is_craft(self.kind);
        let digits = value.bytes().filter(u8::is_ascii_digit).count();
        let property = match kind {
            "phone" if value.starts_with('+') && (8..=15).contains(&digits) => "phone",
            "email" if value.split_once('@').is_some_and(|(_, host)| host.contains('.')) => "email",
            "website" if value.contains('.') && !value.contains(char::is_whitespace) => "website",
            _ => return self.note(kind, value),
        };
        if is_legal_entity { self.main.add(property, value) } else { self.note(kind, value) }
    }

    fn link(&mut self, link: &Link) {
        let mut tie = self.other(link::UNKNOWN, "link");
        let other = link_target_entity(
            Entity::new(format!("{}-subject", tie.id), "LegalEntity"),
            &link.name,
            link.record.as_ref(),
        );
        tie.add("subject", self.main.id.clone());
        tie.add("object", other.id.clone());
        tie.add("role", link.relation.as_str());
        self.others.extend([with_period(tie, link.period()), other]);
    }

    fn craft(&mut self, subject: &Subject) {
        let Some(craft) = &subject.craft else { return };
        let of_ship = |property| (subject.kind == SubjectKind::Vessel).then_some(property);
        for (property, what, value) in [
            (of_ship("callSign"), "call sign", &craft.call_sign),
            (is_craft(subject.kind).then_some("type"), "type", &craft.craft_type),
            (of_ship("deadweightTonnage"), "tonnage", &craft.tonnage),
            (of_ship("grossRegisteredTonnage"), "gross tonnage", &craft.gross_tonnage),
            // FtM needs a country code for the flag and an entity for the owner, but there are only words.
            (None, "flag", &craft.flag),
            (None, "owner", &craft.owner),
        ] {
            let fits = |value: &String| value.chars().count() <= IDENTIFIER_MAX_CHARS;
            let property = property.filter(|_| value.as_ref().is_some_and(fits));
            self.listed(property, what, value.as_slice());
        }
    }
}

fn person(property: &'static str, kind: SubjectKind) -> Option<&'static str> {
    (kind == SubjectKind::Person).then_some(property)
}

/// An edge with the dates of its link.
pub fn with_period(mut edge: Entity, period: Period) -> Entity {
    period.from.into_iter().for_each(|date| edge.add("startDate", prefix(date)));
    period.until.into_iter().for_each(|date| edge.add("endDate", prefix(date)));
    edge
}

/// A date in the form of FtM: as precise as it is known, without "about".
pub(super) fn prefix(date: PartialDate) -> String {
    date.to_string().trim_end_matches('~').to_owned()
}

pub(super) fn truncate(text: &str, max_chars: usize) -> &str {
    text.char_indices().nth(max_chars).and_then(|(end, _)| text.get(..end)).unwrap_or(text)
}
