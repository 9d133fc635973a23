//! The verdict on a dossier: who has signed it, and what the list has changed since.

use std::path::Path;
use std::sync::Arc;

use comity_core::canonical::Hex32;
use comity_core::dossier::DossierChange;
use comity_core::export::{KeyStanding, Known, Older};
use comity_core::genesis::Genesis;
use comity_core::list::EntryId;
use comity_core::network::{EndStatus, Network};
use comity_core::{MemberId, Timestamp, counted};
use comity_dossier::{Change, Cover, Signed};
use comity_publish::Proven;
use serde::Serialize;

use crate::list;
use crate::received::{Received, unproven};
use crate::remark::{Advice, Caveat, Field, Refusal, TimeFormat};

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
}

#[derive(Serialize)]
struct ChangeView {
    #[serde(flatten)]
    what: DossierChange,
    message: String,
    time: Option<Timestamp>,
}

#[derive(Serialize)]
struct NewerList {
    cosigned: Timestamp,
    /// Until when enough known voters say that it was current.
    fresh_as_of: Option<Timestamp>,
    older: Option<Older>,
    key: KeyStanding,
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
        let newer_list = newer.map(|newer| NewerList::of(received.path, signed, newer, now)).transpose()?;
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
        let is_later = |list: &Proven| {
            list.root_at(signed.list().size.saturating_add(1)).is_some()
                || list.list().fresh_as_of(now) > proof.fresh_as_of(now)
        };
        if !newer.is_none_or(is_later) {
            let same = "the list is no newer than the dossier's own proof, so it shows nothing that has happened since";
            caveats
                .push(Caveat::new(same, Advice::Plain("fetch it from a member, and never take it from the dossier")));
        }
        if entry_status == Some(EndStatus::Annulled) {
            let annulled = "the entry was ANNULLED since: a court decided so, or the wrong person was listed. Ask the \
                ministry before you use this";
            caveats.push(Caveat::new(annulled, None));
        }
        let changes =
            newer.map(|newer| signed.changes(genesis, &proof.list, &newer.list().list, newer.verified_export()));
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
            changes: changes.map(|changes| changes.into_iter().map(ChangeView::of).collect()),
            not_compared: newer.iter().flat_map(|newer| signed.not_compared(&newer.list().list)).collect(),
            caveats,
        })
    }

    pub fn heading(&self) -> String {
        format!("PROVEN: {} as the node of {} signed them", counted(self.files, "file"), self.member)
    }

    /// Whether the newer list says something else than the dossier.
    pub fn is_outdated(&self) -> bool {
        self.changes.as_ref().is_some_and(|changes| !changes.is_empty())
    }

    pub fn fields(&self, time: TimeFormat) -> Vec<Field> {
        let status = self.entry_status.map_or("", EndStatus::as_str);
        let signer = match &self.newer_list {
            Some(list) => {
                let as_of = list.fresh_as_of.map_or_else(|| "an unknown time".to_owned(), time);
                format!("not revoked or suspended in the list, which was current as of {as_of}")
            }
            None => "revocation and suspension are UNCHECKED".to_owned(),
        };
        let mut fields = vec![
            ("entry", vec![format!("{} {}: {status}", self.entry, self.name)]),
            ("for", vec![format!("{}, {}", self.cover.to, self.cover.intended_use.in_words())]),
            ("marking", self.cover.marking.iter().map(ToString::to_string).collect()),
            ("written", vec![time(self.cover.written)]),
            ("sha256", vec![self.sha256.to_string()]),
            ("signer", vec![signer]),
        ];
        let nothing_new = "the list says nothing new of the entry, its measures or its network";
        fields.push(match self.changes.as_deref() {
            Some([]) => ("since then", vec![nothing_new.to_owned()]),
            changes => ("CHANGED SINCE", changes.into_iter().flatten().flat_map(|it| it.lines(time)).collect()),
        });
        if !self.not_compared.is_empty() {
            let entries = Vec::from_iter(self.not_compared.iter().map(ToString::to_string)).join(", ");
            let texts =
                format!("later texts of {entries}, which were annulled or erased: disregard what you heard of those");
            fields.push(("not compared", vec![texts]));
        }
        fields
    }
}

impl NewerList {
    fn of(dossier: &Path, signed: &Signed, newer: &Proven, now: Timestamp) -> Result<Self, Refusal> {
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
        Ok(Self { cosigned: newer.cosigned(), fresh_as_of: list.fresh_as_of(now), older: list.older.clone(), key })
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
        if self.fresh_as_of.is_none_or(|time| now.as_seconds() - time.as_seconds() > WEEK_S) {
            let old = "the list is over a week old, and a later revocation is UNCHECKED";
            caveats.push(Caveat::new(old, Advice::Plain("fetch it from a member")));
        }
        caveats
    }
}

impl ChangeView {
    fn of(Change { what, time, .. }: Change) -> Self {
        Self { message: what.in_words(), what, time }
    }

    fn lines(&self, time: TimeFormat) -> impl Iterator<Item = String> {
        let published = self.time.map(|at| format!(", published no earlier than {}", time(at))).unwrap_or_default();
        let differences = self.what.differences().iter().map(|difference| format!("- {difference}"));
        std::iter::once(format!("{}{published}", self.what)).chain(differences)
    }
}
