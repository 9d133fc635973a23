//! `comity dossier verify`.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::Args;
use comity_client::{read_bounded, read_genesis};
use comity_core::canonical::Hex32;
use comity_core::dossier::DossierChange;
use comity_core::export::{KeyStanding, Older};
use comity_core::genesis::Genesis;
use comity_core::list::EntryId;
use comity_core::network::{EndStatus, Network};
use comity_core::{MemberId, Timestamp, counted};
use comity_dossier::{CONTENTS, Change, Cover, PROOF, STATEMENT, Signed, Unproven};
use comity_intake::{Delivery, IntakeError, PayloadFile, Report};
use serde::Serialize;

use crate::exit::Exit;
use crate::failure::Failure;
use crate::known_voters::{self, ComparedOption, OlderOption};
use crate::list::{ProvenEntries, accept_as_current, proven_file, proven_folder};
use crate::output::in_shell;
use crate::page::{Page, Style, one_line};
use crate::session::Session;
use crate::{intake, when};

const CONTENTS_MAX_BYTES: u64 = 16 * 1024 * 1024;

#[derive(Debug, Clone, Args)]
pub(crate) struct VerifyOptions {
    /// The dossier
    dir: PathBuf,
    /// The federation's genesis; get it in another way than the dossier
    #[arg(long, value_name = "FILE")]
    genesis: PathBuf,
    /// The published list of today, which says what has changed since, and whether the key was revoked
    #[arg(long, value_name = "FOLDER")]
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
    let (signed, files) = signed_files(session, dir, &genesis)?;
    session.output.working("verifying the list");
    let mut current = |list: &PathBuf| {
        let known = compared.known(session, (&genesis, genesis_file), list)?;
        let entries = ProvenEntries::Folder(Box::new(proven_folder(list, &genesis, &known)?));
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
    let proof = proven_file(&dir.join("data").join(PROOF), &genesis, &known)?;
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
        files,
        sha256: signed.sha256,
        older: proof.older.as_ref(),
        newer_list,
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

fn unproven(dir: &Path, problem: impl Display) -> Failure {
    Failure::new(Exit::VerificationFailed, format!("{}: NOT PROVEN: {problem}", dir.display()))
        .next("keep the folder as it is, and ask the ministry that sent it")
}

/// The dossier directly in or above a folder that is none.
fn dossier_nearby(dir: &Path) -> Option<PathBuf> {
    let is_dossier = |dir: &Path| dir.join("data").join(STATEMENT).is_file();
    let below = dir.read_dir().ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    let above = dir.ends_with("data").then(|| dir.join("..").canonicalize().ok()).flatten();
    below.chain(above).filter(|it| is_dossier(it)).min().filter(|_| !is_dossier(dir))
}

/// The statement and the number of files, if it covers all of them.
fn signed_files(session: &mut Session<'_>, dir: &Path, genesis: &Genesis) -> Result<(Signed, usize), Failure> {
    if let Some(meant) = dossier_nearby(dir) {
        let next = format!("name the dossier's own folder:  {}", one_line(&in_shell(&meant.to_string_lossy())));
        return Err(unproven(dir, "this folder is not a dossier").next(next));
    }
    let delivery = Delivery::open(dir).map_err(|error| match error {
        IntakeError::Unsupported { .. } | IntakeError::Empty(_) => unproven(dir, error),
        error => Failure::error(error),
    })?;
    let report = intake::checked(session.output, dir, delivery)?;
    if let Some(name) = report.tag_unlike_a_new_bags() {
        return Err(unproven(dir, format!("{name}: missing, added or changed")));
    }
    let read = |name: &str| match report.files.iter().any(|file| file.name == name) {
        true => Ok(read_bounded(&dir.join("data").join(name), CONTENTS_MAX_BYTES)?),
        false => Err(unproven(dir, Unproven::Missing(name.to_owned()))),
    };
    let signed = Signed::read(&read(STATEMENT)?, &read(CONTENTS)?, genesis).map_err(|error| unproven(dir, error))?;
    let (mut found, mut folders) = (BTreeMap::new(), BTreeMap::<&str, Report>::new());
    for file in &report.files {
        let folder = file.name.match_indices('/').nth(1).map(|(at, _)| file.name.split_at(at + 1));
        match folder {
            Some((folder, name)) => {
                folders.entry(folder).or_default().files.push(PayloadFile { name: name.to_owned(), ..*file })
            }
            None => drop(found.insert(file.name.clone(), file.sha256)),
        }
    }
    found.extend(folders.into_iter().map(|(name, folder)| (name.to_owned(), folder.sha256())));
    signed.check_files(&found).map_err(|error| unproven(dir, error))?;
    Ok((signed, report.files.len()))
}

impl ChangeView {
    fn lines(&self) -> impl Iterator<Item = String> {
        let published = self.time.map(|time| format!(", published {}", when::local_core(time))).unwrap_or_default();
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
