//! The European Union's consolidated list of financial sanctions (FSF), XML 1.1.
//!
//! Most data are attributes, and an empty one means "unknown". No name is marked as the main one. A weak alias is
//! marked only in its remark; the attribute `strong` is `true` nearly everywhere. Each part names the act that it comes
//! from. These acts are the legal basis; their URLs are not imported.

mod details;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Name, NameKind, NameQuality, Programme, Subject, SubjectKind};
use comity_core::values::edtf::PartialDate;

use crate::element::{Element, non_placeholder};
use crate::error::ImportError;
use crate::sink::{Sink, UnreadValues};
use crate::source::{Source, Spec};
use crate::xml::Document;
use crate::{languages, script, un_reference};

/// The id of the list in source records.
pub(crate) const LIST: &str = "eu-fsf";

pub(crate) const SPEC: Spec = Spec {
    name: "eu-fsf",
    title: "the European Union's list of financial sanctions (FSF 1.1, XML)",
    list: LIST,
    member: Some("EU"),
    freezes_assets: true,
    is_proven_on_whole_lists: false,
    ended: None,
    columns: &[],
    looks_like: |start| {
        crate::xml::has_root(start, "export")
            && String::from_utf8_lossy(start).replace('\0', "").contains("http://eu.europa.ec/fpi/fsd/export")
    },
    read,
};

fn read(source: &Source<'_>, sink: &mut Sink<'_>) -> Result<Option<PartialDate>, ImportError> {
    let mut document = Document::open(source.open_only()?)?;
    let published = document.root().attribute("generationDate").and_then(day);
    while let Some(record) = document.next_element(&[])? {
        let number = record.attribute("euReferenceNumber").map(str::to_owned);
        // A few old records have no reference number, only an id of the authority's database.
        let Some(id) = number.or_else(|| record.attribute("logicalId").map(|id| format!("logical-{id}"))) else {
            let problem = format!("`{}` without euReferenceNumber: expected a sanctionEntity with one", record.name);
            sink.leave_out(record.line, None, problem);
            continue;
        };
        let mut unread = Vec::new();
        let designation = designation(source, &record, &id, &mut unread);
        unread.extend(record.unread());
        sink.put(document.file(), record.line, designation, unread)?;
    }
    Ok(published)
}

fn day(text: &str) -> Option<PartialDate> {
    text.get(..10).unwrap_or(text).parse().ok()
}

fn designation(source: &Source<'_>, record: &Element, id: &str, unread: &mut UnreadValues) -> Designation {
    record.skip_attributes(&["logicalId"]);
    let mut subject = Subject::new(kind(record, unread));
    subject.source_records.push(source.record(id));
    if let Some(number) = record.attribute("unitedNationId") {
        match un_reference::record(number) {
            Some(record) => subject.source_records.push(record),
            None => unread.push(("@unitedNationId".to_owned(), number.to_owned())),
        }
    }
    names(record, &mut subject);
    details::add(record, source.hints.today(), &mut subject, unread);
    subject.notes.extend(record.child_texts("remark").chain(record.attribute("designationDetails")).map(str::to_owned));
    let acts = Acts::of(record, &mut subject.programmes);
    Designation {
        record: source.record(id),
        subject,
        listed_on: record.attribute("designationDate").and_then(day).or(acts.listed_on),
        amended_on: acts.amended_on,
        delisted_on: day_in(record, "delistingDate", unread),
        legal_basis: acts.titles,
        reasons: Vec::new(),
        imposes: Vec::new(),
    }
}

/// The schema fixes the values of `classificationCode`, and not those of `code`.
fn kind(record: &Element, unread: &mut UnreadValues) -> SubjectKind {
    let stated = |name| record.child("subjectType")?.attribute(name);
    let class = stated("classificationCode");
    match stated("code") {
        Some("person") => SubjectKind::Person,
        Some("enterprise") => SubjectKind::Organization,
        other => {
            unread.extend(other.map(|code| ("subjectType".to_owned(), code.to_owned())));
            if class == Some("P") { SubjectKind::Person } else { SubjectKind::Organization }
        }
    }
}

/// The day in an attribute. One that cannot be read goes into the notes.
fn day_in(element: &Element, name: &str, unread: &mut UnreadValues) -> Option<PartialDate> {
    let text = element.attribute(name)?;
    let read = day(text);
    unread.extend(read.is_none().then(|| (format!("@{name}"), text.to_owned())));
    read
}

/// The acts that a record and its parts come from.
#[derive(Default)]
struct Acts {
    titles: Vec<String>,
    /// The publication date of the act that first listed the subject, if it is one of these acts.
    listed_on: Option<PartialDate>,
    amended_on: Option<PartialDate>,
}

impl Acts {
    fn of(record: &Element, programmes: &mut Vec<Programme>) -> Self {
        let mut acts = Self::default();
        for act in record.children("regulation") {
            acts.add(act);
            act.skip_attributes(&["organisationType", "entryIntoForceDate", "logicalId"]);
            act.children("publicationUrl").for_each(Element::skip);
            let code = act.attribute("programme").map(str::to_owned);
            programmes.extend(code.map(|code| Programme { authority: "EU".to_owned(), code }));
        }
        for part in record.all_children() {
            part.skip_attributes(&["regulationLanguage", "logicalId"]);
            part.children("regulationSummary").for_each(|act| acts.add(act));
        }
        acts
    }

    fn add(&mut self, act: &Element) {
        act.skip_attributes(&["publicationUrl"]);
        self.titles.extend(act.attribute("numberTitle").map(str::to_owned));
        let published = act.attribute("publicationDate").and_then(day);
        if act.attribute("regulationType") == Some("amendment") {
            self.amended_on = self.amended_on.max(published);
        } else {
            self.listed_on = [self.listed_on, published].into_iter().flatten().min();
        }
    }
}

fn names(record: &Element, subject: &mut Subject) {
    for alias in record.children("nameAlias") {
        let parts = ["firstName", "middleName", "lastName"].into_iter().filter_map(|part| alias.attribute(part));
        let parts = parts.collect::<Vec<_>>().join(" ");
        // The whole name repeats a dash that stands for a missing part.
        let is_parts = |whole: &str| whole.split(' ').filter_map(non_placeholder).eq(parts.split(' '));
        let full = alias.attribute("wholeName").filter(|whole| !is_parts(whole)).unwrap_or(&parts).to_owned();
        let remarks: Vec<&str> = alias.child_texts("remark").collect();
        let is_weak = alias.flag("strong") == Some(false) || remarks.iter().any(|remark| is_low_quality(remark));
        let said = remarks.into_iter().filter(|remark| !is_quality_alone(remark));
        // The remark names the alias. If that is too long, its beginning is enough.
        let short: String = full.chars().take(Name::MAX_CHARS).collect();
        subject.notes.extend(said.map(|remark| format!("{short}: {remark}")));
        subject
            .positions
            .extend(["title", "function"].into_iter().filter_map(|part| alias.attribute(part)).map(str::to_owned));
        if let Some(gender) = alias.attribute("gender") {
            subject.gender.get_or_insert_with(|| gender.to_owned());
        }
        subject.names.push(Name {
            script: script::of(&full),
            full,
            kind: NameKind::Alias,
            quality: if is_weak { NameQuality::Weak } else { NameQuality::Strong },
            language: alias.attribute("nameLanguage").and_then(languages::code),
        });
    }
    // The first name is often Arabic or French, but readers of this list look for the English one.
    let rank = |name: &Name| {
        let is_latin = name.script.as_ref().is_some_and(|script| script.to_string() == "Latn");
        let is_english = name.language.as_ref().is_none_or(|language| language.as_str() == "en");
        (name.quality == NameQuality::Weak, !is_latin, !is_english)
    };
    if let Some(name) = subject.names.iter_mut().filter(|name| !name.full.is_empty()).min_by_key(|name| rank(name)) {
        name.kind = NameKind::Primary;
    }
}

/// `low quality alias`, also typed `lo quality aliias`.
fn is_low_quality(remark: &str) -> bool {
    let remark = remark.to_lowercase();
    ["low quality", "lo quality"].iter().any(|words| remark.contains(words))
}

fn is_quality_alone(remark: &str) -> bool {
    let mut words = remark.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    remark.to_lowercase().contains("quality")
        && words.all(|word| {
            let word = word.to_lowercase();
            matches!(word.as_str(), "low" | "lo" | "good" | "god" | "high" | "quality") || word.starts_with("ali")
        })
}

#[cfg(test)]
mod tests;
