//! One attempt to publish the list.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_core::counted;
use comity_core::list::export::ListExport;
use comity_core::members::genesis::Genesis;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::known_voters;
use comity_offline::list::proven::proven;
use comity_offline::page::Page;
use comity_publish::{FollowedFolder, FollowedList, How, Index, Pages, PublishError};
use comity_system::list_file;
use serde::Serialize;

use super::cache;
use super::options::PublishOptions;
use crate::connection::session::Session;
use crate::list::export;

/// Why a list was not published.
pub(super) enum NotPublished {
    /// The node's list is older than the folder's. The node may be catching up.
    Behind(Failure),
    /// The node was unreachable or the disk was full. A retry may succeed.
    Temporary(Failure),
    /// A retry does not help until a person acts.
    Permanent(Failure),
}

impl From<NotPublished> for Failure {
    fn from(not: NotPublished) -> Self {
        let (NotPublished::Behind(failure) | NotPublished::Temporary(failure) | NotPublished::Permanent(failure)) = not;
        failure
    }
}

impl From<Failure> for NotPublished {
    fn from(failure: Failure) -> Self {
        Self::Permanent(failure)
    }
}

/// Publishes the current list, and returns the size of its log. `followed` is the folder's state if it will be updated
/// again.
pub(super) async fn once(
    session: &mut Session<'_>,
    options: &PublishOptions,
    genesis: &Arc<Genesis>,
    list: &mut FollowedList,
    mut followed: Option<&mut FollowedFolder>,
) -> Result<u64, NotPublished> {
    let (bytes, source) = match &options.from {
        Some(file) => {
            let public = ListExport::read_public(&mut list_file::open(file).map_err(Failure::from)?);
            (proven(file, genesis, public)?.to_bytes(), file.clone())
        }
        None => match export::collect(session).await? {
            Ok(bytes) => (bytes, PathBuf::from("the node's export")),
            Err(cut) => return Err(NotPublished::Temporary(*cut)),
        },
    };
    if followed.is_none() {
        session.output.working("verifying and writing the list");
    }
    let pages = match (options.site, options.files_only) {
        (true, _) => Pages::With,
        (_, true) => Pages::Without,
        _ => Pages::AsBefore,
    };
    let before = list.checked().cloned();
    let known = list.known().clone();
    let proven = proven(&source, genesis, list.prove(bytes))?;
    match options.from {
        Some(_) => {
            options.older.check(&source, proven.list(), &known)?;
            known_voters::warn(session.output, &source, proven.list());
            known_voters::remember(session, genesis, proven.list());
            let standing = options.max_age.standing(proven.list(), &known);
            known_voters::ensure_confirmed(session.output, &source, &standing, ", so nothing was published")?;
        }
        None => known_voters::warn_if_too_few(session, Some(&proven.list().known_signers)),
    }
    let how = How { pages, replaces_edited: options.replace_edited };
    let dir = &options.dir;
    let kept = cache::folder(session, dir);
    let published = match &mut followed {
        Some(folder) => folder.publish(proven, how).map(|published| (published, None)),
        None => comity_publish::publish_after(dir, proven, how, kept.as_deref().and_then(cache::read)),
    };
    // Remember the verification even if publishing failed.
    if let Some(path) = cache::list(session, genesis)
        && let Some(now) = list.checked().filter(|now| before.as_ref() != Some(*now))
    {
        cache::write(&path, now);
    }
    let (published, known) = published.map_err(|error| publish_failure(dir, &error))?;
    let view = PublishedView { dir: dir.display().to_string(), pages: published.pages, index: published.index };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("Published: the list of {}", view.index.name));
        let (index, counts) = (&view.index, &view.index.counts);
        page.field("version", format!("{} under root {}", counted(index.size, "published decision"), index.root));
        page.field("entries", format!("{}, with {}", counts.entries, counted(counts.names, "name")));
        page.fields("annulled", index.withheld.iter().map(|id| format!("{id}: withheld, not yet confirmed")));
        page.field("measures", format!("{} in force", counts.measures));
        page.field("files", format!("{}, and {}", index.files.len() + 1, counted(index.deltas.len(), "delta")));
        page.field(
            "site",
            match view.pages {
                0 => "no pages: comity list publish DIR --site adds them".to_owned(),
                pages => format!("{pages} files: open {}", dir.join("index.html").display()),
            },
        );
        if let Some(last) = view.index.deltas.last() {
            let changes = format!("{} added, {} changed, {} removed", last.added, last.modified, last.deleted);
            page.field("last delta", format!("{}: {changes}, since version {}", last.name, last.from));
        }
        page.finish()
    })?;
    // Update the cache last, so that it does not delay the publication.
    let known = known.as_ref().or_else(|| followed.and_then(|folder| folder.known()));
    if let (Some(path), Some(known)) = (kept, known) {
        cache::write(&path, known);
    }
    Ok(view.index.size)
}

fn publish_failure(dir: &Path, error: &PublishError) -> NotPublished {
    let (exit, next) = match error {
        PublishError::Fork(_) => (Exit::VerificationFailed, "comity list status".to_owned()),
        PublishError::Older { .. } | PublishError::AnnulmentMissing(_) => {
            (Exit::Conflict, "comity list status".to_owned())
        }
        PublishError::Io { source, .. } | PublishError::Unfinished { source, .. } if is_full(source) => {
            (Exit::Error, format!("df -h {}", dir.parent().unwrap_or(dir).display()))
        }
        PublishError::Io { .. } | PublishError::Unfinished { .. } | PublishError::Owner { .. } => {
            (Exit::Error, format!("ls -ld {}", dir.display()))
        }
        PublishError::MountPoint(_) | PublishError::Parent(_) => {
            (Exit::Error, format!("comity list publish {}/list", dir.display()))
        }
        PublishError::Subfolder(path) => (Exit::Error, format!("ls -ld {}", path.display())),
        PublishError::FileSystem(_) => (Exit::Error, "comity list publish ANOTHER-DIR".to_owned()),
        PublishError::Edited(_) | PublishError::Pages { .. } => {
            (Exit::Conflict, format!("comity list publish {} --replace-edited", dir.display()))
        }
        PublishError::NoIndex(_) => (Exit::Conflict, "comity list publish ANOTHER-DIR".to_owned()),
        _ => (Exit::Conflict, format!("comity list publish {}/list", dir.display())),
    };
    let message = match error {
        PublishError::Unfinished { .. } => error.to_string(),
        _ => format!("nothing was published: {error}"),
    };
    let failure = Failure::new(exit, message).next(next);
    match error {
        PublishError::Older { .. } | PublishError::AnnulmentMissing(_) => NotPublished::Behind(failure),
        PublishError::Io { .. } | PublishError::Unfinished { .. } => NotPublished::Temporary(failure),
        _ => NotPublished::Permanent(failure),
    }
}

fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
}

/// What was published, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct PublishedView {
    dir: String,
    /// How many files the site has.
    pages: usize,
    #[serde(flatten)]
    index: Index,
}
