//! The verdict on a dossier: who has signed it, and what the list has changed since.

use std::path::Path;
use std::sync::Arc;

use comity_core::canonical::Hex32;
use comity_core::export::{KeyStanding, Known, Older, PublishedStatus};
use comity_core::genesis::Genesis;
use comity_core::list::EntryId;
use comity_core::network::{EndStatus, Network};
use comity_core::subject::state_name;
use comity_core::{MemberId, Timestamp, counted, sha256};
use comity_dossier::{Cover, PROOF, Signed};
use comity_publish::Proven;
use serde::Serialize;

use crate::changes::{ChangeRow, ChangeView, status_in};
use crate::list;
use crate::received::{Received, unproven};
use crate::remark::{Advice, Caveat, Field, Refusal, TimeFormat};
use crate::standing::{Doubt, Findings, Standing, status_in_words};

const WEEK_S: i64 = 7 * 24 * 3_600;

/// What is proven of a dossier, as `-o json` writes it.
#[derive(Serialize)]
pub struct ProvenDossier<'a> {
    pub member: MemberId,
    entry: &'a EntryId,
    name: &'a str,
    /// By the newer list, or else by the proof.
    entry_status: Option<EndStatus>,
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
    /// By the dossier's own proof.
    #[serde(skip)]
    status_then: PublishedStatus,
}

#[derive(Serialize)]
struct NewerList {
    cosigned: Timestamp,
    /// Until when enough known voters say that it was current.
    fresh_as_of: Option<Timestamp>,
    older: Option<Older>,
    key: KeyStanding,
    /// Whether it has a publication or a time that the dossier's own proof lacks.
    #[serde(skip)]
    is_later: bool,
    #[serde(skip)]
    is_own_proof: bool,
}

impl<'a> ProvenDossier<'a> {
    /// Compares a signed dossier with its own proof, and with today's list if the reader has that.
    pub fn new(
        received: &Received<'_>,
        signed: &'a Signed,
        genesis: &Arc<Genesis>,
        mut known: Known,
        newer: Option<&Proven>,
        now: Timestamp,
    ) -> Result<Self, Refusal> {
        let mut newer_list = newer.map(|newer| NewerList::of(received, signed, newer, now)).transpose()?;
        if newer_list.is_some() {
            // The newer list vouches for the voters of that time.
            known.compared = [signed.list()].into();
        }
        let proof = received.proof(genesis, &known)?;
        signed.check_proof(&proof).map_err(|error| unproven(received.path, error))?;
        let entry = &signed.contents.entry;
        let latest = newer.map_or(&proof, Proven::list);
        let entry_status = Network::of(&latest.list).end(&entry.id).map(|end| end.status);
        let mut caveats = match &newer_list {
            Some(newer) => newer.caveats(now),
            None => {
                let theft = Caveat::new("a thief of the key could have enclosed an old proof", Advice::AddTodaysList);
                [list::caveats(Path::new("the dossier's own proof"), &proof), vec![theft]].concat()
            }
        };
        if let Some(newer) = &mut newer_list {
            newer.is_later |= newer.fresh_as_of > proof.fresh_as_of(now);
        }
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
            confirmed: newer_list.as_ref().map_or(Err(Doubt::NoList), |newer| newer.confirmed(now)),
            status,
            changed: changes.iter().flatten().map(ChangeView::changed).max(),
        };
        let status_then = status_in(&proof.list, &entry.id);
        Ok(Self {
            member: signed.statement.member,
            entry: &entry.id,
            name: entry.text.subject.primary_name(),
            entry_status,
            cover: &signed.contents.cover,
            files: received.files.len(),
            sha256: signed.sha256,
            older: proof.older,
            newer_list,
            changes,
            not_compared: newer.iter().flat_map(|newer| signed.not_compared(&newer.list().list)).collect(),
            caveats,
            findings,
            status_then,
        })
    }

    pub fn standing(&self) -> Standing {
        self.findings.standing()
    }

    pub fn heading(&self, time: TimeFormat) -> String {
        self.findings.heading(time)
    }

    /// What it is about, and for whom.
    pub fn fields(&self, time: TimeFormat) -> Vec<Field> {
        let status = self.entry_status.map_or("", EndStatus::as_str);
        let from = state_name(self.member.as_str()).unwrap_or(self.member.as_str());
        vec![
            ("entry", vec![format!("{} {}: {status}", self.entry, self.name)]),
            ("from", vec![from.to_owned()]),
            ("for", vec![format!("{}, {}", self.cover.to, self.cover.intended_use.in_words())]),
            ("marking", self.cover.marking.iter().map(ToString::to_string).collect()),
            ("written", vec![time(self.cover.written)]),
        ]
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
        if !self.not_compared.is_empty() {
            let erased = format!("{} whose later texts are erased", counted(self.not_compared.len(), "entry"));
            fields.push(("not compared", vec![erased]));
        }
        fields.push(("sha256", vec![self.sha256.to_string()]));
        fields
    }
}

impl NewerList {
    fn of(received: &Received<'_>, signed: &Signed, newer: &Proven, now: Timestamp) -> Result<Self, Refusal> {
        let dossier = received.path;
        let digest = signed.list();
        let Some(root) = newer.root_at(digest.size) else {
            let advice = Advice::Plain("fetch the published list again");
            return Err(Refusal::not_proven(dossier, "the list is older than the dossier", advice));
        };
        if root != digest.root {
            return Err(unproven(dossier, "its proof is not a part of the published list"));
        }
        let list = newer.list();
        let key = signed.signer_in(list).map_err(|error| unproven(dossier, error))?;
        let proof = Hex32(sha256(newer.proof()));
        Ok(Self {
            cosigned: newer.cosigned(),
            fresh_as_of: list.fresh_as_of(now),
            older: list.older.clone(),
            key,
            is_later: list.size > digest.size,
            is_own_proof: received.files.iter().any(|file| file.name == PROOF && file.sha256 == proof),
        })
    }

    /// Until when it was current, unless that is over a week ago.
    fn recently_current(&self, now: Timestamp) -> Option<Timestamp> {
        self.fresh_as_of.filter(|time| now.as_seconds() - time.as_seconds() <= WEEK_S)
    }

    fn confirmed(&self, now: Timestamp) -> Result<Timestamp, Doubt> {
        if self.key != KeyStanding::Current {
            Err(Doubt::ReplacedKey)
        } else if self.is_own_proof {
            Err(Doubt::OwnProof)
        } else {
            self.recently_current(now).ok_or(Doubt::OldList)
        }
    }

    fn caveats(&self, now: Timestamp) -> Vec<Caveat> {
        let key = match self.key {
            KeyStanding::Replaced => Some(Caveat::new(
                "the node that signed was replaced since, after a loss or a theft",
                Advice::Plain("ask its ministry to confirm this sha256"),
            )),
            KeyStanding::Rotated => Some(Caveat::new(
                "the node has a newer key",
                Advice::Plain("if you got this only recently, ask its ministry to confirm this sha256"),
            )),
            KeyStanding::Current | KeyStanding::Revoked => None,
        };
        let mut caveats = Vec::from_iter(key);
        if self.recently_current(now).is_none() {
            let old = "the list is over a week old, and a later revocation is UNCHECKED";
            caveats.push(Caveat::new(old, Advice::Plain("fetch it from a member")));
        }
        if self.is_own_proof {
            let advice = "fetch it from a member, and never take it from the dossier. If it is from a member, \
                fetch it again in an hour";
            let same = "the list is no newer than the dossier's own proof, so it shows nothing that has happened since";
            caveats.push(Caveat::new(same, Advice::Plain(advice)));
        }
        caveats
    }
}
