//! The verdict on a dossier: who has signed it, and what the list has changed since.

use std::path::Path;
use std::sync::Arc;

use comity_core::list::entry_graph::{EndStatus, EntryGraph};
use comity_core::list::export::{KnownVoterRule, Older, PublicEntry, PublishedStatus, VerifiedList};
use comity_core::list::{EntryId, Ground};
use comity_core::members::genesis::Genesis;
use comity_core::subjects::subject::state_name;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp, counted};
use comity_dossier::{ChangeRow, Cover, Report, SignedDossier, Verdict};
use comity_publish::ProvenList;
use serde::Serialize;

use crate::changes::{ChangeView, status_in};
use crate::list;
use crate::list_standing::ListDoubt;
use crate::newer_list::NewerList;
use crate::received::{ReceivedDossier, unproven};
use crate::remark::{Advice, Caveat, Field, Refusal, TimeFormat, in_utc};
use crate::standing::{Doubt, Findings, status_in_words};
use crate::tone::Tone;

/// The list with which a dossier is compared.
#[derive(Clone, Copy)]
pub struct TodaysList<'a> {
    pub proven: &'a ProvenList,
    /// Why it may not be today's.
    pub doubts: &'a [ListDoubt],
}

/// What is proven of a dossier, as `-o json` writes it.
#[derive(Serialize)]
pub struct ProvenDossier<'a> {
    pub verdict: Tone,
    pub member: MemberId,
    entry: &'a EntryId,
    name: &'a str,
    /// The entry's status according to the newer list, or to the dossier's proof if there is no such list.
    entry_status: Option<EndStatus>,
    /// The members' reasons, if they have delisted or annulled it.
    delisting_statement: Option<String>,
    /// The listed entries that seem to be about the subject of this former one.
    listed_as: Vec<ListedEntry>,
    pub cover: &'a Cover,
    files: usize,
    sha256: Hex32,
    /// Set if this machine knows of a newer list than the dossier's own proof.
    older: Option<Older>,
    /// `None` if revocation and suspension are unchecked.
    newer_list: Option<NewerList>,
    /// `None` without a newer list.
    changes: Option<Vec<ChangeView>>,
    /// The entries whose later texts are erased.
    not_compared: Vec<EntryId>,
    #[serde(skip)]
    pub caveats: Vec<Caveat>,
    #[serde(skip)]
    findings: Findings,
    /// The entry's status according to the dossier's own proof.
    #[serde(skip)]
    status_then: PublishedStatus,
    #[serde(skip)]
    basis: Basis<'a>,
}

#[derive(Serialize)]
struct ListedEntry {
    entry: EntryId,
    name: String,
}

/// What the verdict was computed from.
struct Basis<'a> {
    received: &'a ReceivedDossier<'a>,
    signed: &'a SignedDossier,
    genesis: &'a Genesis,
    proof: VerifiedList,
    newer: Option<&'a ProvenList>,
    now: Timestamp,
}

impl ListedEntry {
    fn of(entry: &PublicEntry) -> Self {
        let name = entry.whole_text().map(|text| text.subject.primary_name().to_owned());
        Self { entry: entry.id.clone(), name: name.unwrap_or_default() }
    }
}

impl<'a> ProvenDossier<'a> {
    /// Compares a signed dossier with its own proof, and with today's list if the reader has that.
    pub fn new(
        received: &'a ReceivedDossier<'a>,
        signed: &'a SignedDossier,
        genesis: &'a Arc<Genesis>,
        mut known: KnownVoterRule,
        todays: Option<TodaysList<'a>>,
        now: Timestamp,
    ) -> Result<Self, Refusal> {
        let newer = todays.map(|todays| todays.proven);
        if newer.is_some_and(|newer| newer.root_at(signed.list().size).is_none()) {
            // A forged dossier can claim any position, and must not be excused by the age of a true list.
            own_proof(received, signed, genesis, &known)?;
            let advice = Advice::Plain("fetch the published list again");
            return Err(Refusal::not_proven(received.path, "the list is older than the dossier", advice));
        }
        let mut newer_list =
            todays.map(|it| NewerList::of(received, signed, (it.proven, it.doubts), now)).transpose()?;
        if newer_list.is_some() {
            // The newer list vouches for the voters of that time.
            known.compared = [signed.list()].into();
        }
        let proof = own_proof(received, signed, genesis, &known)?;
        if let Some(newer) = &mut newer_list {
            newer.is_later |= newer.fresh_as_of > proof.fresh_as_of(now);
        }
        let entry = &signed.contents.entry;
        let latest = newer.map_or(&proof, ProvenList::list);
        let entry_status = EntryGraph::of(&latest.list).end(&entry.id).map(|end| end.status);
        let mut caveats = match &newer_list {
            Some(newer) => newer.caveats(),
            None => {
                let theft = Caveat::new("a thief of the key could have enclosed an old proof", Advice::AddTodaysList);
                [list::caveats(Path::new("the dossier's own proof"), &proof), vec![theft]].concat()
            }
        };
        let status = status_in(&latest.list, &entry.id);
        if entry_status == Some(EndStatus::Annulled) {
            let annulled = format!("the entry was {}. Ask the ministry before you use this", status_in_words(&status));
            caveats.push(Caveat::new(annulled, None));
        }
        let changes: Option<Vec<ChangeView>> = newer.map(|newer| {
            let changes = signed.changes(genesis, &proof.list, &latest.list, newer.verified_export());
            changes.into_iter().map(|change| ChangeView::of(change, &latest.list)).collect()
        });
        let findings = Findings {
            confirmed: newer_list.as_ref().map_or(Err(Doubt::NoList), NewerList::confirmed),
            status,
            changed: changes.iter().flatten().map(ChangeView::changed).max(),
        };
        let status_then = status_in(&proof.list, &entry.id);
        Ok(Self {
            verdict: findings.tone(),
            member: signed.statement.member,
            entry: &entry.id,
            name: entry.text.subject.primary_name(),
            entry_status,
            delisting_statement: latest.list.delisting_statement(&entry.id).map(str::to_owned),
            listed_as: signed.listed_as(&proof.list, &latest.list).into_iter().map(ListedEntry::of).collect(),
            cover: &signed.contents.cover,
            files: received.files.len(),
            sha256: signed.sha256,
            older: proof.older.clone(),
            newer_list,
            changes,
            not_compared: newer.iter().flat_map(|newer| signed.not_compared(&newer.list().list)).collect(),
            caveats,
            findings,
            status_then,
            basis: Basis { received, signed, genesis, proof, newer, now },
        })
    }

    /// What to do unless it can be relied on.
    pub fn advice(&self) -> Option<Advice> {
        self.findings.advice()
    }

    pub fn heading(&self, time: TimeFormat) -> String {
        self.findings.heading(time)
    }

    /// What it is about, and for whom.
    pub fn fields(&self, time: TimeFormat) -> Vec<Field> {
        let status = self.entry_status.map_or("", EndStatus::as_str);
        let from = state_name(self.member.as_str()).unwrap_or(self.member.as_str());
        vec![
            ("also", self.findings.beside_heading().into_iter().collect()),
            ("entry", vec![format!("{} {}: {status}", self.entry, self.name)]),
            ("reasons", self.delisting_statement.iter().cloned().collect()),
            ("listed as", self.listed_as.iter().map(|listed| self.guess_in_words(listed)).collect()),
            ("from", vec![from.to_owned()]),
            ("for", vec![format!("{}, {}", self.cover.to, self.cover.intended_use.in_words())]),
            ("marking", self.cover.marking.iter().map(ToString::to_string).collect()),
            ("written", vec![time(self.cover.written)]),
        ]
    }

    fn guess_in_words(&self, ListedEntry { entry, name }: &ListedEntry) -> String {
        let listed = if self.newer_list.is_some() { "is listed today" } else { "is listed in the dossier's own proof" };
        let guess = match self.findings.status {
            PublishedStatus::Delisted(Ground::MistakenIdentity) | PublishedStatus::Withheld => {
                "and has a name or a number in common with it, but may be somebody else"
            }
            _ => "and seems to be the same subject",
        };
        format!("{entry} {name} {listed}, {guess}")
    }

    /// The entry's status first, and then in the order of the list.
    pub fn change_rows(&self, time: TimeFormat) -> Vec<ChangeRow> {
        let status = (self.status_then != self.findings.status).then(|| ChangeRow {
            what: "Status".to_owned(),
            by: String::new(),
            before: vec![status_in_words(&self.status_then)],
            after: vec![status_in_words(&self.findings.status)],
        });
        status.into_iter().chain(self.changes.iter().flatten().flat_map(|change| change.rows(time))).collect()
    }

    /// What was checked. It stands last.
    pub fn checked(&self, time: TimeFormat) -> Vec<Field> {
        let mut fields = vec![("files", vec![format!("{} as the node of {} signed them", self.files, self.member)])];
        if let Some(list) = &self.newer_list {
            let as_of = list.fresh_as_of.map_or_else(|| "an unknown time".to_owned(), time);
            fields.push((
                "signer",
                vec![format!("not revoked or suspended in the list, which was current as of {as_of}")],
            ));
            let since = match self.changes.as_deref() {
                _ if !list.is_later => Some("the list is no newer than the dossier's own proof"),
                Some([]) => Some("the list says nothing new of the entry, its measures or its network"),
                _ => None,
            };
            fields.push(("since then", since.into_iter().map(str::to_owned).collect()));
        } else {
            fields.push(("signer", vec!["revocation and suspension are UNCHECKED".to_owned()]));
        }
        let (label, list) = match self.basis.newer {
            Some(newer) => ("list", newer.list()),
            None => ("own proof", &self.basis.proof),
        };
        let fingerprint = format!("{}, with the fingerprint {}", counted(list.size, "published decision"), list.root);
        fields.push((label, vec![fingerprint, format!("countersigned by {}", list::cosigners_in_words(list))]));
        if !self.not_compared.is_empty() {
            let erased = format!("{} whose later texts are erased", counted(self.not_compared.len(), "entry"));
            fields.push(("not compared", vec![erased]));
        }
        fields.push(("exhibits", vec!["only the sender knows whether one was corrected or recalled since".to_owned()]));
        let index = "the sender has written it, and it was not compared with the proof: read the report of this check";
        fields.push(("index", vec![index.to_owned()]));
        fields.push(("sha256", vec![self.sha256.to_string()]));
        fields
    }

    /// Returns the report: one HTML file for printing, with the verdict and the entry as the proof has it.
    pub fn report(&self, advice_in_words: fn(&Advice) -> String) -> Result<String, Refusal> {
        let Basis { received, signed, genesis, ref proof, newer, now } = self.basis;
        let newer = newer.map(ProvenList::list);
        let of_list = newer.map(|newer| list::caveats(Path::new("the list"), newer)).unwrap_or_default();
        let verdict = Verdict {
            heading: self.heading(in_utc),
            warnings: self.caveats.iter().chain(&of_list).map(|caveat| caveat.in_words(advice_in_words)).collect(),
            fields: self.fields(in_utc),
            changes: self.change_rows(in_utc),
            checked: self
                .checked(in_utc)
                .into_iter()
                .filter(|(label, _)| !["exhibits", "index"].contains(label))
                .collect(),
        };
        let is_later = self.newer_list.as_ref().is_some_and(|newer| newer.is_later);
        let html =
            Report { verdict, signed, genesis, proof, newer, is_later, now }.to_html(|name| received.read(name).ok());
        html.map_err(|error| Refusal::Unreadable(format!("the report could not be made: {error}")))
    }
}

/// The enclosed proof, if it holds and says what the dossier says.
fn own_proof(
    received: &ReceivedDossier<'_>,
    signed: &SignedDossier,
    genesis: &Arc<Genesis>,
    known: &KnownVoterRule,
) -> Result<VerifiedList, Refusal> {
    let proof = received.proof(genesis, known)?;
    signed.check_proof(&proof).map_err(|error| unproven(received.path, error))?;
    Ok(proof)
}
