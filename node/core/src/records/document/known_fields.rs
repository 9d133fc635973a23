//! The fields and values of documents whose version has been decided.
//!
//! A new field or value does not compile until it is named here. Older nodes refuse it, so first make `Document::version` return a new
//! version for a document that has it, or `PublicPart::document_version` if it is in a public text.

use super::{
    Attribution, Collected, CustodyEvent, Evidence, EvidenceRead, EvidenceSources, Grant, GrantDecision, Incident,
    IncidentRead, Inquiry, InquiryReply, IntendedUse, Opinion, Recall, Request, Stance,
};
use crate::records::delisting::{DelistingRefusal, DelistingRequest};
use crate::records::marking::{Caveat, Handling, Marking, Tier};
use crate::records::proposal::{
    IncidentMention, Involvement, MeasureSought, Proposal, ProposalRead, PublicPart, Reliability, Source, SubjectEvent,
    Translation,
};
use crate::subjects::subject::{
    Address, Contact, Craft, Identifier, Link, Name, NameKind, NameQuality, Programme, SourceRecord, Subject,
    SubjectKind,
};

/// Compiles only if every field of each struct is named. A name before the structs keeps their fields for tests.
macro_rules! fields {
    ($list:ident: $($name:ident { $($field:ident),+ })+) => {
        fields! { $($name { $($field),+ })+ }
        /// Each struct with its fields.
        #[cfg(any(test, feature = "testing"))]
        pub const $list: &[(&str, &[&str])] = &[$((stringify!($name), &[$(stringify!($field)),+])),+];
    };
    ($($name:ident { $($field:ident),+ })+) => {
        $(const _: fn($name) = |$name { $($field: _),+ }| {};)+
    };
}

/// Compiles only if every variant of each enum is named. A name before the enums keeps their variants for tests.
macro_rules! values {
    ($list:ident: $($name:ident { $($variant:ident),+ })+) => {
        values! { $($name { $($variant),+ })+ }
        #[cfg(test)]
        const $list: &[&str] = &[$($(stringify!($variant)),+),+];
    };
    ($($name:ident { $($variant:ident),+ })+) => {
        $(const _: fn($name) = |value| match value { $($name::$variant)|+ => {} };)+
    };
}

// In public texts, and in proposals.
fields! {
    PUBLIC_FIELDS:
    PublicPart { subject, statement_of_case, measures, incidents, involvement, events, language, translations }
    Subject {
        kind, names, birth_dates, birth_places, nationalities, gender, positions, identifiers, addresses, contacts,
        programmes, links, craft, source_records, notes
    }
    Name { full, kind, quality, script, language }
    Identifier { kind, value, country, scheme }
    Address { street, city, region, postal_code, country, remark }
    Contact { kind, value }
    Programme { authority, code }
    Link { relation, name, record, from, until }
    Craft { call_sign, craft_type, tonnage, gross_tonnage, flag, owner }
    SourceRecord { list, id }
    MeasureSought { kind, note }
    IncidentMention { date, place, country, agent, finding, roles, attributed_by }
    SubjectEvent { kind, date, authority, reference }
    Translation { language, statement_of_case }
}
values! {
    PUBLIC_VALUES:
    SubjectKind { Person, Organization, Vessel, Aircraft, PublicBody }
    NameKind { Primary, Alias, Former, Current }
    NameQuality { Strong, Weak }
    Involvement { Develops, Produces, Acquires, Stockpiles, Transfers, Uses, Assists, Associated }
}

// Only in records.
fields! {
    RECORD_FIELDS:
    Marking { tier, caveats, releasable_to, compartments, handling, national }
    Proposal {
        title, marking, subject, statement_of_case, measures, incidents, involvement, events, language, translations,
        assessment, sources
    }
    ProposalRead {
        title, subject, statement_of_case, measures, incidents, involvement, events, language, translations,
        assessment
    }
    Source { description, reliability, credibility, locator }
    Opinion { marking, about, stance, text }
    Incident { title, marking, date, place, country, agent, description, attributions, sources }
    IncidentRead { title, date, place, country, agent, description, attributions }
    Attribution { by, to, finding, date }
    Evidence {
        title, marking, material, description, holder, locator, sha256, bytes, collected, reliability, credibility,
        custody, links
    }
    EvidenceRead { title, material, description, reliability, credibility }
    EvidenceSources { holder, sha256, bytes, collected, custody }
    Collected { date, by, place }
    CustodyEvent { from, to, at, seal, hash_checked, note }
    Request { marking, about, to, purpose, until }
    Grant { marking, about, request, to, decision, purpose, until }
    Recall { marking, about, reason }
    DelistingRequest { marking, about, entry, received, due, note }
    DelistingRefusal { marking, about, request, reason }
    Inquiry { marking, case, entries, subjects, incidents, wanted, intended_use, due }
    InquiryReply { marking, about, about_version, declined }
}
values! {
    Tier { Public, Official, Restricted, Confidential, Secret, TopSecret }
    Caveat { Orcon }
    Handling { Free, WithConsent, Never }
    Reliability { A, B, C, D, E, F }
    Stance { Support, CoSponsor, Question, Concern }
    GrantDecision { Granted, Refused }
    IntendedUse { Lead, Proceedings }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// Public texts that together have every field and value of the first version.
    fn texts() -> [PublicPart; 5] {
        let record = json!({ "list": "us-ofac-sdn", "id": "1" });
        let names = [("primary", "strong"), ("alias", "weak"), ("former", "strong"), ("current", "strong")].map(
            |(kind, quality)| json!({ "full": "A", "kind": kind, "quality": quality, "script": "Latn", "language": "en" }),
        );
        ["person", "organization", "vessel", "aircraft", "public_body"].map(|kind| {
            let subject = json!({
                "kind": kind, "names": names, "birth_dates": ["1970"], "birth_places": ["A"], "nationalities": ["FR"],
                "gender": "A", "positions": ["A"], "source_records": [record], "notes": ["A"],
                "identifiers": [{ "kind": "passport", "value": "1", "country": "FR", "scheme": "A" }],
                "addresses": [{ "street": "A", "city": "A", "region": "A", "postal_code": "1", "country": "FR", "remark": "A" }],
                "contacts": [{ "kind": "phone", "value": "1" }],
                "programmes": [{ "authority": "A", "code": "A" }],
                "links": [{ "relation": "owned_by", "name": "A", "record": record }],
                "craft": { "call_sign": "A", "craft_type": "A", "tonnage": "1", "gross_tonnage": "1", "flag": "A", "owner": "A" },
            });
            let text = json!({
                "subject": subject, "statement_of_case": "A", "measures": [{ "kind": "asset_freeze", "note": "A" }],
                "incidents": [{ "date": "2017", "place": "A", "country": "FR", "agent": "A", "finding": "A" }],
                "involvement": ["develops", "produces", "acquires", "stockpiles", "transfers", "uses", "assists", "associated"],
            });
            serde_json::from_value(text).unwrap()
        })
    }

    /// Each field of the fourth version, with the object that has it.
    fn fourth() -> [(&'static str, &'static str, Value); 7] {
        [
            ("/subject/links/0", "from", json!("2013")),
            ("/subject/links/0", "until", json!("2015")),
            ("/incidents/0", "roles", json!(["ordered"])),
            ("/incidents/0", "attributed_by", json!("A")),
            ("", "events", json!([{ "kind": "warrant", "date": "2023", "authority": "A", "reference": "A" }])),
            ("", "language", json!("en")),
            ("", "translations", json!([{ "language": "fr", "statement_of_case": "A" }])),
        ]
    }

    fn with(fields: &[(&str, &str, Value)]) -> PublicPart {
        let mut text = json!(texts()[0]);
        for (within, name, value) in fields {
            text.pointer_mut(within).unwrap()[*name] = value.clone();
        }
        serde_json::from_value(text).unwrap()
    }

    /// The value and everything in it.
    fn parts(value: &Value) -> Vec<&Value> {
        let inner = value.as_object().into_iter().flat_map(|fields| fields.values());
        inner.chain(value.as_array().into_iter().flatten()).flat_map(parts).chain([value]).collect()
    }

    #[test]
    fn a_public_text_has_version_four_exactly_if_it_has_a_field_of_that_version() {
        let written = json!([texts(), with(&fourth())]);
        let parts = parts(&written);
        for (name, fields) in PUBLIC_FIELDS {
            let is_whole = |part: &&Value| fields.iter().all(|field| !part[field].is_null());
            assert!(parts.iter().any(is_whole), "set every field of {name} in `texts`");
        }
        for value in PUBLIC_VALUES {
            let is_it = |text: &str| text.replace('_', "").eq_ignore_ascii_case(value);
            assert!(parts.iter().filter_map(|part| part.as_str()).any(is_it), "use {value} in `texts`");
        }
        assert_eq!(texts().map(|text| text.document_version().get()), [1; 5]);
        for (within, name, value) in fourth() {
            let empty = if value.is_array() { json!([]) } else { Value::Null };
            assert!(json!(with(&[(within, name, empty)])).pointer(&format!("{within}/{name}")).is_none(), "{name}");
            assert_eq!(with(&[(within, name, value)]).document_version().get(), 4, "{name}");
        }
    }
}
