//! Reads subjects, sanctions and attacks from entities.

use crate::list::entry_graph::Relation;
use crate::members::member::MemberId;
use crate::official::ftm::entity::{Entity, kind_of};
use crate::official::ftm::{edge, identifier, link};
use crate::records::proposal::IncidentMention;
use crate::subjects::subject::{
    Address, Contact, CountryCode, Craft, Identifier, Link, Name, NameKind, NameQuality, Programme, Slug, SourceRecord,
    Subject, SubjectKind,
};
use crate::values::edtf::{DateRange, PartialDate};

/// What a subject's entity and the entities around it say.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EntityDescription {
    /// Its programmes include those of its sanctions.
    pub subject: Subject,
    /// The sanctions that authorities imposed on it.
    pub sanctions: Vec<Sanction>,
    /// The attacks that it is held responsible for.
    pub incidents: Vec<IncidentMention>,
    /// What fits into no field: the property, such as `Person.education`, and its value.
    pub unread: Vec<(String, String)>,
}

/// A sanction by an authority, as far as the entity describes it.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Sanction {
    /// The state or the EU, if it is a sanction by one of them.
    pub country: Option<MemberId>,
    /// The name of the authority.
    pub authority: Option<String>,
    pub programmes: Vec<String>,
    /// The legal acts, and other remarks.
    pub legal_basis: Vec<String>,
    /// The statement of reasons.
    pub reasons: Vec<String>,
    /// The effects, in the authority's words.
    pub imposes: Vec<String>,
    /// The references in the authority's list.
    pub references: Vec<String>,
    /// When the authority listed the subject.
    pub listed_on: Option<PartialDate>,
    /// The beginning of its effect.
    pub from: Option<PartialDate>,
    /// The end of its effect.
    pub until: Option<PartialDate>,
    /// Its status, in the authority's words.
    pub status: Option<String>,
}

/// Why an entity is not a subject.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum NotASubject {
    #[error("`{0}` is no subject: expected Person, Organization, Company, LegalEntity, PublicBody, Vessel or Airplane")]
    Schema(String),
    #[error("the entity has no name: expected one in `name` or `caption`")]
    NoName,
}

/// Reads a subject from its entity. `around` must have the entities that refer to it, those that it refers to (see
/// [`Entity::references`]), and the other ends of its links. Unrelated entities in `around` are ignored.
///
/// # Errors
/// The entity is not a subject, or has no name.
pub fn read(entity: &Entity, around: &[&Entity]) -> Result<EntityDescription, NotASubject> {
    let kind = kind_of(&entity.schema).ok_or_else(|| NotASubject::Schema(entity.schema.to_string()))?;
    let subject = Subject::new(kind);
    let mut reader = Reader {
        main: entity,
        around,
        found: EntityDescription { subject, sanctions: Vec::new(), incidents: Vec::new(), unread: Vec::new() },
    };
    let mut fields = Fields { entity, read: vec!["topics"] };
    reader.names(&mut fields)?;
    for other in around {
        reader.other(other);
    }
    reader.subject(&mut fields);
    let topics = entity.values("topics").iter().filter(|topic| *topic != "sanction");
    let topics = topics.map(|topic| (format!("{}.topics", entity.schema), topic.clone())).collect::<Vec<_>>();
    reader.found.unread.extend(topics);
    reader.note_unread_properties(fields);
    Ok(reader.found)
}

/// The properties of an entity. It notes which ones were read.
struct Fields<'a> {
    entity: &'a Entity,
    read: Vec<&'static str>,
}

impl<'a> Fields<'a> {
    fn take(&mut self, property: &'static str) -> &'a [String] {
        self.read.push(property);
        self.entity.values(property)
    }

    fn take_all(&mut self, properties: &[&'static str]) -> Vec<String> {
        properties.iter().flat_map(|property| self.take(property)).cloned().collect()
    }

    /// Takes the value only if there is exactly one, because our field cannot have several.
    fn take_only(&mut self, property: &'static str) -> Option<String> {
        match self.entity.values(property) {
            [only] => {
                self.read.push(property);
                Some(only.clone())
            }
            _ => None,
        }
    }

    /// Takes the values that can be parsed. The others stay and are put into the notes.
    fn take_as<T>(&mut self, property: &'static str, read: impl Fn(&str) -> Option<T>) -> Option<T> {
        let [only] = self.entity.values(property) else { return None };
        let value = read(only)?;
        self.read.push(property);
        Some(value)
    }
}

struct Reader<'a> {
    main: &'a Entity,
    around: &'a [&'a Entity],
    found: EntityDescription,
}

impl Reader<'_> {
    fn unread(&mut self, entity: &Entity, property: &str, text: &str) {
        self.found.unread.push((format!("{}.{property}", entity.schema), text.to_owned()));
    }

    /// Puts properties that were not read into the notes.
    fn note_unread_properties(&mut self, fields: Fields<'_>) {
        for (property, values) in &fields.entity.properties {
            if !fields.read.iter().any(|read| read == property) {
                values.iter().for_each(|value| self.unread(fields.entity, property, value));
            }
        }
    }

    fn names(&mut self, fields: &mut Fields<'_>) -> Result<(), NotASubject> {
        let names = fields.take("name");
        // If there are several names, the caption says which one is preferred.
        let caption = self.main.caption.as_str();
        let primary = names.iter().find(|name| *name == caption).or(names.first()).map_or(caption, String::as_str);
        if primary.trim().is_empty() {
            return Err(NotASubject::NoName);
        }
        let mut add = |full: &str, kind, quality| {
            let name = Name { full: full.to_owned(), kind, quality, script: None, language: None };
            self.found.subject.names.push(name);
        };
        add(primary, NameKind::Primary, NameQuality::Strong);
        names.iter().filter(|name| *name != primary).for_each(|n| add(n, NameKind::Alias, NameQuality::Strong));
        for (property, kind, quality) in [
            ("alias", NameKind::Alias, NameQuality::Strong),
            ("abbreviation", NameKind::Alias, NameQuality::Strong),
            ("previousName", NameKind::Former, NameQuality::Strong),
            ("weakAlias", NameKind::Alias, NameQuality::Weak),
        ] {
            fields.take(property).iter().for_each(|name| add(name, kind, quality));
        }
        Ok(())
    }

    fn subject(&mut self, fields: &mut Fields<'_>) {
        let kind = self.found.subject.kind;
        let (dates, countries): (_, &[_]) = match kind {
            SubjectKind::Person => ("birthDate", &["nationality", "citizenship"]),
            SubjectKind::Organization | SubjectKind::PublicBody => ("incorporationDate", &["country", "jurisdiction"]),
            SubjectKind::Vessel | SubjectKind::Aircraft => ("buildDate", &["country"]),
        };
        for text in fields.take(dates) {
            match date(text) {
                Some(date) => self.found.subject.birth_dates.push(DateRange::single(date)),
                None => self.unread(self.main, dates, text),
            }
        }
        for property in countries.iter().copied() {
            for text in fields.take(property) {
                match country(text) {
                    Some(country) if self.found.subject.nationalities.contains(&country) => {}
                    Some(country) => self.found.subject.nationalities.push(country),
                    None => self.unread(self.main, property, text),
                }
            }
        }
        self.found.subject.gender = fields.take_only("gender");
        self.found.subject.birth_places = fields.take_all(&["birthPlace"]);
        self.found.subject.positions = fields.take_all(&["position", "title"]);
        self.found.subject.notes = fields.take_all(&["notes", "description", "summary"]);
        restore_noted_dates(&mut self.found.subject, dates);
        let is_craft = matches!(kind, SubjectKind::Vessel | SubjectKind::Aircraft);
        let call_sign = is_craft.then(|| fields.take_only("callSign")).flatten();
        for (property, values) in &self.main.properties {
            let Some(read) = identifier::reading_of(property, kind) else { continue };
            if !fields.read.contains(&read.property) {
                values.iter().for_each(|value| self.identifier(read.kind, value, None, read.scheme.map(str::to_owned)));
                fields.read.push(read.property);
            }
        }
        fields.take("addressEntity");
        for whole in fields.take("address") {
            if !self.found.subject.addresses.iter().any(|address| address.one_line() == *whole) {
                self.found.subject.addresses.push(Address { street: Some(whole.clone()), ..Address::default() });
            }
        }
        for (property, kind) in [("phone", "phone"), ("email", "email"), ("website", "website")] {
            for value in fields.take(property) {
                let Ok(kind) = kind.parse() else { continue };
                self.found.subject.contacts.push(Contact { kind, value: value.clone() });
            }
        }
        for text in fields.take("program") {
            match text.split_once(": ") {
                Some((authority, code)) => self.programme(authority, code),
                None => self.unread(self.main, "program", text),
            }
        }
        for referent in &self.main.referents {
            match record(referent) {
                Some(record) => self.found.subject.source_records.push(record),
                None => self.unread(self.main, "referents", referent),
            }
        }
        if is_craft {
            let craft = Craft {
                call_sign,
                craft_type: fields.take_only("type"),
                tonnage: fields.take_only("deadweightTonnage").or_else(|| fields.take_only("tonnage")),
                gross_tonnage: fields.take_only("grossRegisteredTonnage"),
                flag: fields.take_only("flag").map(|flag| flag.to_ascii_uppercase()),
                owner: None,
            };
            self.found.subject.craft = Some(craft).filter(|craft| *craft != Craft::default());
        }
    }

    fn programme(&mut self, authority: &str, code: &str) {
        let programme = Programme { authority: authority.to_owned(), code: code.to_owned() };
        if !self.found.subject.programmes.contains(&programme) {
            self.found.subject.programmes.push(programme);
        }
    }

    /// The same number can be in the subject's entity and in the entity of a document. It is added only once. The document is read first
    /// because it says more.
    fn identifier(&mut self, kind: &str, value: &str, country: Option<CountryCode>, scheme: Option<String>) {
        let Ok(kind) = kind.parse::<Slug>() else { return };
        let identifier = Identifier { kind, value: value.to_owned(), country, scheme };
        let (known, form) = (&mut self.found.subject.identifiers, identifier.normal_form());
        let is_said =
            |other: &Identifier| other.normal_form() == form && (country.is_none() || other.country == country);
        if !known.iter().any(is_said) {
            known.push(identifier);
        }
    }

    fn other(&mut self, other: &Entity) {
        let id = &self.main.id;
        let mut fields = Fields { entity: other, read: vec!["entity", "holder", "involved"] };
        let refers = |property: &str| other.values(property).contains(id);
        match &*other.schema {
            "Address" if self.main.values("addressEntity").contains(&other.id) => self.address(&mut fields),
            "Sanction" if refers("entity") => self.sanction(&mut fields),
            "Passport" | "Identification" | "CryptoWallet" if refers("holder") => self.paper(&mut fields),
            "Event" if refers("involved") => self.incident(&mut fields),
            schema => {
                let Some(tie) = link::of(schema) else { return };
                let (end, relation) = match (refers(tie.source), refers(tie.target)) {
                    (true, false) => (tie.target, tie.relations.0),
                    (false, true) => (tie.source, tie.relations.1),
                    _ => return,
                };
                fields.read.extend([tie.source, tie.target]);
                let said = fields.take_as("role", |role| {
                    let inverse = Relation::of(role).inverse();
                    let is_ours = schema == link::UNKNOWN || edge::has_role(schema, role);
                    // A role says what the source is to the target.
                    let code = if end == tie.target {
                        Some(role)
                    } else {
                        (!inverse.is_reversed).then_some(inverse.code.as_str())
                    };
                    code.filter(|_| is_ours)?.parse().ok()
                });
                let Some(relation) = said.or_else(|| relation.parse::<Slug>().ok()) else { return };
                for end_id in other.values(end) {
                    match self.around.iter().find(|entity| entity.id == *end_id) {
                        // A role in an attack is no link to a subject.
                        Some(event) if event.schema == "Event" => {
                            let name = event.first("name").unwrap_or(&event.caption);
                            self.unread(other, end, &format!("{relation}: {name}"));
                        }
                        Some(subject) => {
                            let record = subject.referents.iter().find_map(|referent| record(referent));
                            let name = subject.first("name").unwrap_or(&subject.caption).to_owned();
                            self.found.subject.links.push(Link::new(relation.clone(), name, record));
                        }
                        None => self.unread(other, end, end_id),
                    }
                }
            }
        }
        self.note_unread_properties(fields);
    }

    fn address(&mut self, fields: &mut Fields<'_>) {
        let mut address = Address {
            street: fields.take_only("street"),
            city: fields.take_only("city"),
            region: fields.take_only("region").or_else(|| fields.take_only("state")),
            postal_code: fields.take_only("postalCode"),
            country: fields.take_as("country", country),
            remark: fields.take_only("remarks"),
        };
        let full = fields.take("full").first();
        if address.street.is_none() && address.city.is_none() && address.region.is_none() {
            address.street = full.cloned();
        }
        if address != Address::default() {
            self.found.subject.addresses.push(address);
        }
    }

    fn paper(&mut self, fields: &mut Fields<'_>) {
        let issuer = fields.take_as("country", country);
        let (numbers, default, scheme) = match &*fields.entity.schema {
            "CryptoWallet" => (
                fields.take_all(&["publicKey", "cryptoAddress", "accountId"]),
                "digital_currency_address",
                fields.take_only("currency"),
            ),
            "Passport" => (fields.take_all(&["number", "passportNumber"]), "passport", fields.take_only("authority")),
            _ => (fields.take_all(&["number"]), "other_id", fields.take_only("authority")),
        };
        let kind = fields.take_as("type", |kind| kind.parse::<Slug>().ok());
        let kind = kind.as_ref().map_or(default, Slug::as_str);
        numbers.iter().for_each(|number| self.identifier(kind, number, issuer, scheme.clone()));
    }

    fn sanction(&mut self, fields: &mut Fields<'_>) {
        let sanction = Sanction {
            country: fields.take_as("country", |code| code.to_ascii_uppercase().parse().ok()),
            authority: fields.take_only("authority"),
            programmes: fields.take_all(&["program"]),
            legal_basis: fields.take_all(&["description", "summary"]),
            reasons: fields.take_all(&["reason"]),
            imposes: fields.take_all(&["provisions"]),
            references: fields.take_all(&["recordId", "authorityId", "unscId"]),
            listed_on: fields.take_as("listingDate", date),
            from: fields.take_as("startDate", date),
            until: fields.take_as("endDate", date),
            status: fields.take_only("status"),
        };
        let country = sanction.country.map(|country| country.to_string());
        if let Some(authority) = sanction.authority.as_ref().or(country.as_ref()) {
            sanction.programmes.iter().for_each(|programme| self.programme(authority, programme));
        }
        self.found.sanctions.push(sanction);
    }

    fn incident(&mut self, fields: &mut Fields<'_>) {
        let Some(from) = fields.take_as("startDate", date).or_else(|| fields.take_as("date", date)) else { return };
        let until = fields.take_as("endDate", date).filter(|until| *until != from);
        let range = until.and_then(|until| DateRange::between(from, until).ok());
        let name = fields.take_only("name");
        let Some(place) = fields.take_only("location").or(name) else { return };
        let mention = IncidentMention {
            date: range.unwrap_or(DateRange::single(from)),
            place,
            country: fields.take_as("country", country),
            agent: fields.take_only("keywords"),
            finding: fields.take_only("description"),
            roles: Default::default(),
            attributed_by: None,
        };
        // The key of a published attack says nothing new, so it needs no note.
        fields.take_as("recordId", |id| (id == crate::subjects::attack::key(&mention)).then_some(()));
        self.found.incidents.push(mention);
    }
}

/// comity writes a range or an approximate date as its plain ends, and as it is into a note. This reverses that.
fn restore_noted_dates(subject: &mut Subject, property: &str) {
    let plain = |date: PartialDate| PartialDate::new(date.year(), date.month(), date.day(), false).ok();
    let written = subject.birth_dates.clone();
    for note in std::mem::take(&mut subject.notes) {
        let text = note.strip_prefix(property).and_then(|rest| rest.strip_prefix(": "));
        let noted: Option<DateRange> = text.and_then(|text| text.parse().ok());
        let ends = noted.iter().flat_map(|date| [date.from].into_iter().chain(date.to));
        let ends: Vec<DateRange> = ends.filter_map(plain).map(DateRange::single).collect();
        match noted.filter(|_| ends.iter().all(|end| written.contains(end))) {
            Some(noted) => {
                subject.birth_dates.retain(|date| !ends.contains(date));
                subject.birth_dates.push(noted);
            }
            None => subject.notes.push(note),
        }
    }
}

/// Dates in FtM can have a time, which is cut off.
fn date(text: &str) -> Option<PartialDate> {
    text.split('T').next()?.parse().ok()
}

fn country(text: &str) -> Option<CountryCode> {
    text.trim().trim_end_matches('.').to_ascii_uppercase().parse().ok()
}

fn record(referent: &str) -> Option<SourceRecord> {
    let (list, id) = referent.split_once(':')?;
    Some(SourceRecord { list: list.parse().ok()?, id: id.to_owned() })
}
