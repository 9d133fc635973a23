//! `comity dossier verify`.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_client::read_genesis;
use comity_core::canonical::Hex32;
use comity_core::dossier::DossierChange;
use comity_core::export::{KeyStanding, Older};
use comity_core::list::EntryId;
use comity_core::network::{EndStatus, Network};
use comity_core::{MemberId, Timestamp, counted};
use comity_dossier::{Change, Cover};
use serde::Serialize;

use super::received::{Received, unproven};
use crate::failure::Failure;
use crate::known_voters::{self, ComparedOption, OlderOption};
use crate::list::{ProvenEntries, accept_as_current};
use crate::page::{Page, Style};
use crate::session::Session;
use crate::when;

#[derive(Debug, Clone, Args)]
pub(crate) struct VerifyOptions {
    /// The dossier: a folder or a ZIP file
    dir: PathBuf,
    /// The federation's genesis; get it in another way than the dossier
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    /// Today's published folder or its proof.json, which says what has changed since, and whether the key was revoked
    #[arg(long, value_name = "LIST")]
    list: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    #[command(flatten)]
    older: OlderOption,
}

#[derive(Serialize)]
struct View<'a> {
    member: MemberId,
    entry: &'a EntryId,
    name: &'a str,
    /// By the newer list, or else by the proof.
    entry_status: Option<EndStatus>,
    cover: &'a Cover,
    files: usize,
    sha256: Hex32,
    /// Set if this machine knows of a newer list than the dossier's own proof.
    older: Option<&'a Older>,
    /// `None` if revocation and suspension are unchecked.
    newer_list: Option<NewerList>,
    /// `None` without a newer list.
    changes: Option<Vec<ChangeView>>,
    /// The entries whose later texts are erased.
    not_compared: Vec<EntryId>,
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

pub(super) fn run(session: &mut Session<'_>, options: &VerifyOptions) -> Result<(), Failure> {
    let VerifyOptions { dir, genesis: genesis_file, list, compared, older } = options;
    let genesis = Arc::new(read_genesis(genesis_file)?);
    let received = Received::open(session.output, dir)?;
    let signed = received.signed(&genesis)?;
    session.output.working("verifying the list");
    let mut current = |list: &PathBuf| {
        let known = compared.known(session, (&genesis, genesis_file), list)?;
        let entries = if list.is_file() {
            ProvenEntries::of_file(list, &genesis, &known)?
        } else {
            ProvenEntries::of(list, &genesis, &known)?
        };
        if let Some(warning) = entries.warning(list) {
            session.output.note(&format!("warning: {warning}"));
        }
        accept_as_current(session, list, &entries, *older).map(|()| entries)
    };
    let newer = list.as_ref().map(&mut current).transpose()?;
    let newer = newer.as_ref().map(ProvenEntries::proven);
    let (digest, mut newer_list) = (signed.list(), None);
    let mut known = compared.known(session, (&genesis, genesis_file), dir)?;
    if let Some(newer) = &newer {
        match newer.root_at(digest.size) {
            None => {
                return Err(unproven(dir, "the list is older than the dossier").next("fetch the published list again"));
            }
            Some(root) if root != digest.root => {
                return Err(unproven(dir, "its proof is not a part of the published list"));
            }
            // The newer list vouches for the voters of that time.
            Some(_) => known.compared = [digest].into(),
        }
        let key = signed.signer_in(newer.list()).map_err(|error| unproven(dir, error))?;
        let (fresh_as_of, older) = (newer.list().fresh_as_of(comity_system::now()), newer.list().older.clone());
        newer_list = Some(NewerList { cosigned: newer.cosigned(), fresh_as_of, older, key });
    }
    let proof = received.proof(&genesis, &known)?;
    signed.check_proof(&proof).map_err(|error| unproven(dir, error))?;
    if newer.is_none() {
        known_voters::warn(session.output, Path::new("the dossier's own proof"), &proof);
    }
    let (entry, latest) = (&signed.contents.entry, newer.as_ref().map_or(&proof, |newer| newer.list()));
    let view = View {
        member: signed.statement.member,
        entry: &entry.id,
        name: entry.text.subject.primary_name(),
        entry_status: Network::of(&latest.list).end(&entry.id).map(|end| end.status),
        cover: &signed.contents.cover,
        files: received.files.len(),
        sha256: signed.sha256,
        older: proof.older.as_ref(),
        newer_list,
        not_compared: newer.iter().flat_map(|newer| signed.not_compared(&newer.list().list)).collect(),
        changes: newer.as_ref().map(|newer| {
            let view = |Change { what, time, .. }| ChangeView { message: what.in_words(), what, time };
            let changes = signed.changes(&genesis, &proof.list, &newer.list().list, newer.verified_export());
            changes.into_iter().map(view).collect()
        }),
    };
    session.output.show(&view, |style| view.page(style))?;
    view.warnings().for_each(|warning| session.output.note(&format!("warning: {warning}")));
    Ok(())
}

impl ChangeView {
    fn lines(&self) -> impl Iterator<Item = String> {
        let published =
            self.time.map(|time| format!(", published no earlier than {}", when::local_core(time))).unwrap_or_default();
        let differences = self.what.differences().iter().map(|difference| format!("- {difference}"));
        std::iter::once(format!("{}{published}", self.what)).chain(differences)
    }
}

impl View<'_> {
    fn page(&self, style: &Style) -> String {
        let mut page = Page::new(style);
        page.heading(&format!("PROVEN: {} as the node of {} signed them", counted(self.files, "file"), self.member));
        page.field(
            "entry",
            format!("{} {}: {}", self.entry, self.name, self.entry_status.map_or("", EndStatus::as_str)),
        );
        page.field("for", format!("{}, {}", self.cover.to, self.cover.intended_use.in_words()));
        page.fields("marking", self.cover.marking.as_ref().map(ToString::to_string));
        page.field("written", when::local_core(self.cover.written));
        page.field("sha256", self.sha256.to_string());
        let checked = |list: &NewerList| {
            let time = list.fresh_as_of.map_or_else(|| "an unknown time".to_owned(), when::local_core);
            format!("not revoked or suspended in the list, which was current as of {time}")
        };
        page.field(
            "signer",
            self.newer_list.as_ref().map_or_else(|| "revocation and suspension are UNCHECKED".to_owned(), checked),
        );
        match self.changes.as_deref() {
            Some([]) => page.field("since then", "the list says nothing new of the entry, its measures or its network"),
            changes => page.fields("CHANGED SINCE", changes.into_iter().flatten().flat_map(ChangeView::lines)),
        }
        if !self.not_compared.is_empty() {
            let entries = Vec::from_iter(self.not_compared.iter().map(ToString::to_string)).join(", ");
            page.field(
                "not compared",
                format!("later texts of {entries}, which were annulled or erased: disregard what you heard of those"),
            );
        }
        page.finish()
    }

    fn warnings(&self) -> impl Iterator<Item = &'static str> {
        let key = match self.newer_list.as_ref().map(|list| list.key) {
            None => Some("a thief of the key could have enclosed an old proof: add --list with today's published list"),
            Some(KeyStanding::Replaced) => Some(
                "the node that signed was replaced since, after a loss or a theft: ask its ministry to confirm this sha256",
            ),
            Some(KeyStanding::Rotated) => {
                Some("the node has a newer key: if you got this only recently, ask its ministry to confirm this sha256")
            }
            Some(KeyStanding::Current | KeyStanding::Revoked) => None,
        };
        let annulled = "the entry was ANNULLED since: a court decided so, or the wrong person was listed. Ask the ministry before you use this";
        let is_old = |list: &&NewerList| {
            list.fresh_as_of.is_none_or(|time| comity_system::now().as_seconds() - time.as_seconds() > 7 * 24 * 3_600)
        };
        let old = self
            .newer_list
            .as_ref()
            .filter(is_old)
            .map(|_| "the list is over a week old, and a later revocation is UNCHECKED: fetch it from a member");
        key.into_iter().chain(old).chain((self.entry_status == Some(EndStatus::Annulled)).then_some(annulled))
    }
}
