//! `list.xml`: the whole list, in the schema `list.xsd`.

use std::borrow::Cow;
use std::io::{self, Write};

use comity_core::records::proposal::SubjectEvent;
use comity_core::subjects::subject::{Address, Name, NameKind, NameQuality, Subject};

use crate::agreement::not_objecting;
use crate::edition::Edition;
use crate::lines::with_references;
use crate::pieces::Out;
use crate::proven::{ListedEntryState, ProvenList};

const NAMESPACE: &str = "urn:comity:list:1";

/// The schema, as it is published.
pub(crate) fn schema(edition: Edition) -> String {
    let text = if edition >= Edition::Sixth { include_str!("list.xsd") } else { include_str!("list-before-sixth.xsd") };
    let is_in_edition = |line: &&str| edition >= Edition::Eighth || !line.contains("<!-- edition 8 -->");
    text.split_inclusive('\n').filter(is_in_edition).collect()
}

pub(crate) fn write(proven: &ProvenList, out: &mut Out<'_>) -> io::Result<()> {
    let (list, federation) = (proven.list(), proven.genesis().federation().to_string());
    let (size, root, updated) = (list.size.to_string(), list.root.to_string(), list.list.list_time().to_string());
    let attributes = [
        ("xmlns", NAMESPACE),
        ("name", proven.name()),
        ("federation", &federation),
        ("size", &size),
        ("root", &root),
        ("updated", &updated),
    ];
    let edition = proven.edition();
    Elements::begin(out, edition, "list", &attributes)?;
    out.entries(&proven.entries(), |listed, text| match proven.now(listed) {
        Some(standing) => entry(&mut Elements { out: text, edition }, &standing),
        None => Ok(()),
    })?;
    Elements { out, edition }.close("list")
}

fn entry(xml: &mut Elements<'_>, standing: &ListedEntryState<'_>) -> io::Result<()> {
    let (id, part) = (standing.id.to_string(), &standing.part);
    let (listed, changed) = (standing.listed.to_string(), standing.changed.to_string());
    let attributes = [
        ("id", id.as_str()),
        ("kind", part.subject.kind.as_str()),
        ("listed", &listed),
        ("changed", &changed),
        ("proposer", standing.proposer.as_str()),
    ];
    xml.open("entry", &attributes)?;
    subject(xml, &part.subject)?;
    xml.text("reasons", &[], &part.statement_of_case)?;
    xml.optional("reasonsLanguage", part.language.as_ref().map(|language| language.as_str()))?;
    for translation in &part.translations {
        xml.text("translation", &[("language", translation.language.as_str())], &translation.statement_of_case)?;
    }
    for involvement in &part.involvement {
        xml.text("involvement", &[], involvement.as_str())?;
    }
    for incident in &part.incidents {
        xml.open("incident", &[("date", &incident.date.to_string())])?;
        xml.text("place", &[], &incident.place)?;
        xml.optional("country", incident.country.map(|country| country.as_str()))?;
        xml.optional("agent", incident.agent.as_deref())?;
        xml.optional("finding", incident.finding.as_deref())?;
        incident.roles.iter().try_for_each(|role| xml.text("role", &[], role.as_str()))?;
        xml.optional("attributedBy", incident.attributed_by.as_deref())?;
        xml.close("incident")?;
    }
    for event in SubjectEvent::in_order(&part.events) {
        xml.open("event", &[("kind", event.kind.as_str()), ("date", &event.date.to_string())])?;
        xml.optional("authority", event.authority.as_deref())?;
        xml.optional("reference", event.reference.as_deref())?;
        xml.close("event")?;
    }
    for sought in &part.measures {
        xml.text("sought", &[("kind", sought.kind.as_str())], sought.note.as_deref().unwrap_or_default())?;
    }
    for member in standing.consents {
        xml.text("consent", &[("by", "vote")], member.as_str())?;
    }
    for member in not_objecting(standing) {
        if standing.edition >= Edition::Sixth {
            xml.text("noObjection", &[], member.as_str())?;
        } else {
            xml.text("consent", &[("by", "silence")], member.as_str())?;
        }
    }
    for (member, measure, ended) in &standing.measures {
        let from = measure.from.to_string();
        let (until, ended) = (measure.until.map(|d| d.to_string()), ended.map(|d| d.to_string()));
        let mut attributes = vec![("member", member.as_str()), ("id", measure.id.as_str()), ("from", &from)];
        attributes.extend(until.as_deref().map(|until| ("until", until)));
        attributes.extend(ended.as_deref().map(|ended| ("ended", ended)));
        xml.open("measure", &attributes)?;
        xml.text("programme", &[], &measure.programme)?;
        xml.text("legalAct", &[], &measure.legal_act)?;
        xml.optional("reference", measure.reference.as_deref())?;
        measure.imposes.iter().try_for_each(|imposed| xml.text("imposes", &[], imposed.as_str()))?;
        xml.close("measure")?;
    }
    xml.close("entry")
}

fn subject(xml: &mut Elements<'_>, subject: &Subject) -> io::Result<()> {
    subject.names.iter().try_for_each(|one| name(xml, one))?;
    subject.birth_dates.iter().try_for_each(|date| xml.text("birthDate", &[], &date.to_string()))?;
    subject.birth_places.iter().try_for_each(|place| xml.text("birthPlace", &[], place))?;
    subject.nationalities.iter().try_for_each(|country| xml.text("nationality", &[], country.as_str()))?;
    xml.optional("gender", subject.gender.as_deref())?;
    subject.positions.iter().try_for_each(|position| xml.text("position", &[], position))?;
    for identifier in &subject.identifiers {
        let mut attributes = vec![("kind", identifier.kind.as_str())];
        attributes.extend(identifier.country.map(|country| ("country", country.as_str())));
        attributes.extend(identifier.scheme.as_deref().map(|scheme| ("scheme", scheme)));
        attributes.extend(xml.edition.marks_as_forged(identifier).then_some(("forged", "true")));
        xml.text("identifier", &attributes, &identifier.value)?;
    }
    subject.addresses.iter().try_for_each(|one| address(xml, one))?;
    for contact in &subject.contacts {
        xml.text("contact", &[("kind", contact.kind.as_str())], &contact.value)?;
    }
    for programme in &subject.programmes {
        xml.text("programme", &[("authority", &programme.authority)], &programme.code)?;
    }
    for link in &subject.links {
        let record = link.record.as_ref().map(|record| format!("{}:{}", record.list, record.id));
        let [from, until] = [link.from, link.until].map(|date| date.map(|date| date.to_string()));
        let (mut attributes, optional) =
            (vec![("relation", link.relation.as_str())], [("record", record), ("from", from), ("until", until)]);
        attributes.extend(optional.iter().filter_map(|(name, value)| Some((*name, value.as_deref()?))));
        xml.text("link", &attributes, &link.name)?;
    }
    if let Some(craft) = &subject.craft {
        xml.open("craft", &[])?;
        xml.optional("callSign", craft.call_sign.as_deref())?;
        xml.optional("type", craft.craft_type.as_deref())?;
        xml.optional("tonnage", craft.tonnage.as_deref())?;
        xml.optional("grossTonnage", craft.gross_tonnage.as_deref())?;
        xml.optional("flag", craft.flag.as_deref())?;
        xml.optional("owner", craft.owner.as_deref())?;
        xml.close("craft")?;
    }
    for record in &subject.source_records {
        xml.text("sourceRecord", &[("list", record.list.as_str())], &record.id)?;
    }
    subject.notes.iter().try_for_each(|note| xml.text("note", &[], note))
}

fn name(xml: &mut Elements<'_>, name: &Name) -> io::Result<()> {
    let kind = match name.kind {
        NameKind::Primary => "primary",
        NameKind::Alias => "alias",
        NameKind::Former => "former",
        NameKind::Current => "current",
    };
    let quality = match name.quality {
        NameQuality::Strong => "strong",
        NameQuality::Weak => "weak",
    };
    let script = name.script.as_ref().map(ToString::to_string);
    let mut attributes = vec![("kind", kind), ("quality", quality)];
    attributes.extend(script.as_deref().map(|script| ("script", script)));
    attributes.extend(name.language.as_ref().map(|language| ("language", language.as_str())));
    xml.text("name", &attributes, &name.full)
}

fn address(xml: &mut Elements<'_>, address: &Address) -> io::Result<()> {
    xml.open("address", &[])?;
    xml.optional("street", address.street.as_deref())?;
    xml.optional("city", address.city.as_deref())?;
    xml.optional("region", address.region.as_deref())?;
    xml.optional("postalCode", address.postal_code.as_deref())?;
    xml.optional("country", address.country.map(|country| country.as_str()))?;
    xml.optional("remark", address.remark.as_deref())?;
    xml.close("address")
}

/// Writes each element on its own line. No white space is added to the text of an element.
pub(crate) struct Elements<'a> {
    out: &'a mut dyn Write,
    edition: Edition,
}

impl<'a> Elements<'a> {
    /// Begins a document with its root element.
    pub(crate) fn begin(
        out: &'a mut dyn Write,
        edition: Edition,
        root: &str,
        attributes: &[(&str, &str)],
    ) -> io::Result<Self> {
        out.write_all(b"<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n")?;
        let mut elements = Self { out, edition };
        elements.open(root, attributes)?;
        Ok(elements)
    }

    pub(crate) fn open(&mut self, name: &str, attributes: &[(&str, &str)]) -> io::Result<()> {
        self.start(name, attributes)?;
        self.out.write_all(b">\n")
    }

    pub(crate) fn close(&mut self, name: &str) -> io::Result<()> {
        writeln!(self.out, "</{name}>")
    }

    pub(crate) fn text(&mut self, name: &str, attributes: &[(&str, &str)], text: &str) -> io::Result<()> {
        self.start(name, attributes)?;
        writeln!(self.out, ">{}</{name}>", with_references(&escaped(text), self.edition))
    }

    pub(crate) fn optional(&mut self, name: &str, text: Option<&str>) -> io::Result<()> {
        text.map_or(Ok(()), |text| self.text(name, &[], text))
    }

    fn start(&mut self, name: &str, attributes: &[(&str, &str)]) -> io::Result<()> {
        write!(self.out, "<{name}")?;
        for (name, value) in attributes {
            write!(self.out, " {name}=\"{}\"", with_references(&escaped(value), self.edition))?;
        }
        Ok(())
    }
}

/// Escapes a text. Characters that XML does not allow (XML 1.0, 2.2) become U+FFFD.
pub(crate) fn escaped(text: &str) -> Cow<'_, str> {
    // Most texts need no escaping. U+FFFE and U+FFFF begin with the byte EF.
    let may_be_special =
        |b: u8| matches!(b, b'&' | b'<' | b'>' | b'"' | 0xEF) || (b < b' ' && b != b'\n' && b != b'\t');
    if !text.bytes().fold(false, |found, b| found | may_be_special(b)) {
        return Cow::Borrowed(text);
    }
    let special = |c: char| match c {
        '&' => Some("&amp;"),
        '<' => Some("&lt;"),
        '>' => Some("&gt;"),
        '"' => Some("&quot;"),
        '\n' | '\t' | ' '..='\u{FFFD}' | '\u{10000}'.. => None,
        _ => Some("\u{FFFD}"),
    };
    let mut escaped = Cow::Borrowed(text);
    let mut plain_from = 0;
    for (at, c) in text.char_indices() {
        let Some(instead) = special(c) else { continue };
        // Start copying at the first special character.
        let copy = match &mut escaped {
            Cow::Owned(copy) => copy,
            Cow::Borrowed(_) => {
                escaped = Cow::Owned(String::with_capacity(text.len() + instead.len()));
                escaped.to_mut()
            }
        };
        copy.push_str(text.get(plain_from..at).unwrap_or_default());
        copy.push_str(instead);
        plain_from = at + c.len_utf8();
    }
    if let Cow::Owned(copy) = &mut escaped {
        copy.push_str(text.get(plain_from..).unwrap_or_default());
    }
    escaped
}
