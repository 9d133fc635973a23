//! The fields and values of documents whose version has been decided.
//!
//! A new field or value does not compile until it is named here. Older nodes refuse it, so first make `Document::version` return a new
//! version for a document that has it, or `PublicPart::document_version` if it is in a public text.

use super::{
    Attribution, Collected, CustodyEvent, Evidence, EvidenceRead, EvidenceSources, Grant, GrantDecision, Incident,
    IncidentRead, Opinion, Recall, Request, Stance,
};
use crate::delisting::{DelistingRefusal, DelistingRequest};
use crate::marking::{Caveat, Handling, Marking, Tier};
use crate::proposal::{
    IncidentMention, Involvement, MeasureSought, Proposal, ProposalRead, PublicPart, Reliability, Source,
};
use crate::subject::{
    Address, Contact, Craft, Identifier, Link, Name, NameKind, NameQuality, Programme, SourceRecord, Subject,
    SubjectKind,
};

/// Compiles only if every field of each struct is named.
macro_rules! fields {
    ($($name:ident { $($field:ident),+ })+) => {
        $(const _: fn($name) = |$name { $($field: _),+ }| {};)+
    };
}

/// Compiles only if every variant of each enum is named.
macro_rules! values {
    ($($name:ident { $($variant:ident),+ })+) => {
        $(const _: fn($name) = |value| match value { $($name::$variant)|+ => {} };)+
    };
}

// In public texts, and in proposals.
fields! {
    PublicPart { subject, statement_of_case, measures, incidents, involvement }
    Subject {
        kind, names, birth_dates, birth_places, nationalities, gender, positions, identifiers, addresses, contacts,
        programmes, links, craft, source_records, notes
    }
    Name { full, kind, quality, script, language }
    Identifier { kind, value, country, scheme }
    Address { street, city, region, postal_code, country, remark }
    Contact { kind, value }
    Programme { authority, code }
    Link { relation, name, record }
    Craft { call_sign, craft_type, tonnage, gross_tonnage, flag, owner }
    SourceRecord { list, id }
    MeasureSought { kind, note }
    IncidentMention { date, place, country, agent, finding }
}
values! {
    SubjectKind { Person, Organization, Vessel, Aircraft, PublicBody }
    NameKind { Primary, Alias, Former, Current }
    NameQuality { Strong, Weak }
    Involvement { Develops, Produces, Acquires, Stockpiles, Transfers, Uses, Assists, Associated }
}

// Only in records.
fields! {
    Marking { tier, caveats, releasable_to, compartments, handling, national }
    Proposal { title, marking, subject, statement_of_case, measures, incidents, involvement, assessment, sources }
    ProposalRead { title, subject, statement_of_case, measures, incidents, involvement, assessment }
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
}
values! {
    Tier { Public, Official, Restricted, Confidential, Secret, TopSecret }
    Caveat { Orcon }
    Handling { Free, WithConsent, Never }
    Reliability { A, B, C, D, E, F }
    Stance { Support, CoSponsor, Question, Concern }
    GrantDecision { Granted, Refused }
}
