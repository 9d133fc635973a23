//! `comity audit export` and `comity audit prove`: write a part of the log as a bundle, and verify it while writing.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::accesses::{AccessExport, ExportSelection};
use comity_client::bundle::{Checker, Trust, VerifiedBundle};
use comity_client::continuity::ContinuityResult;
use comity_client::heads::VerifiedHeads;
use comity_client::log_proof::{Losses, Older, incarnation};
use comity_core::MemberId;
use comity_core::audit::access::AccessRecord;
use comity_core::audit::access::bundle::Shape;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use comity_system::file::{NewFile, PRIVATE};
use indicatif::ProgressBar;
use serde::Serialize;

use super::remembered_heads::RememberedCheckpoint;
use super::trust::{TrustOptions, not_continued, unproven};
use super::unsearched::note_restored;
use super::verdict::{AccessView, BundleView};
use super::verify::progress;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument::{Last, TimeArgument};

/// The largest bundle that is written, in bytes.
const BUNDLE_MAX_BYTES: u64 = 1 << 40;
/// The most older checkpoints that may be named.
const AGAINST_MAX: usize = 15;

/// What is exported.
#[derive(Debug, Clone, Args)]
pub(crate) struct ExportOptions {
    /// From this instant, the beginning of this day, or so long ago (7d, 12h)
    #[arg(long, value_name = "WHEN")]
    since: Option<TimeArgument>,
    /// Up to this instant, the end of this day, or so long ago
    #[arg(long, value_name = "WHEN")]
    until: Option<Last>,
    /// Only the pages sent to or received from this party, without the reasons for each decision, so that it can be
    /// given the file
    #[arg(long = "for", value_name = "PARTY")]
    party: Option<MemberId>,
    /// An older checkpoint that the log must be consistent with, with the proof in the bundle; may be given several times
    #[arg(long, value_name = "FILE")]
    against: Vec<PathBuf>,
    /// The file to write
    #[arg(short = 'O', long, value_name = "FILE")]
    out: PathBuf,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

pub(crate) async fn run(session: &mut Session<'_>, options: ExportOptions) -> Result<(), Failure> {
    refuse_to_replace(&options.out, options.force)?;
    if options.against.len() > AGAINST_MAX {
        return Err(Failure::usage(format!("--against: at most {AGAINST_MAX} checkpoints")));
    }
    let selection = ExportSelection::Period {
        since: options.since.map(|since| since.0),
        until: options.until.map(|until| until.0),
        party: options.party,
    };
    let fetched = fetch(session, selection, &options.against, Some(&options.out)).await?;
    let view = BundleView::new(&fetched.verified, &fetched.continued, &fetched.losses);
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("written: {}", options.out.display()));
        view.fields(&mut page);
        page.finish()
    })?;
    note_too_few(session, &fetched);
    session.output.note(&format!("next:  comity audit verify {}", options.out.display()));
    Ok(())
}

/// Shows one access, and proves that it is in the log.
pub(crate) async fn prove(
    session: &mut Session<'_>,
    leaf: u64,
    out: Option<&Path>,
    force: bool,
) -> Result<(), Failure> {
    if let Some(out) = out {
        refuse_to_replace(out, force)?;
    }

    let fetched = fetch(session, ExportSelection::Leaf(leaf), &[], out).await?;
    let Some((number, record)) = fetched.only.as_ref().filter(|(number, _)| *number == leaf) else {
        return Err(Failure::error(format!("log entry {leaf}: the node returned another log entry"))
            .next("comity audit verify"));
    };
    let bundle = BundleView::new(&fetched.verified, &fetched.continued, &fetched.losses);
    let view = ProvenView { access: AccessView::new(*number, record), proof: bundle };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("PROVEN: log entry {leaf} is in the access log"));
        view.access.fields(&mut page);
        page.heading("proof");
        view.proof.fields(&mut page);
        page.finish()
    })?;
    note_too_few(session, &fetched);
    if let Some(out) = out {
        session.output.note(&format!("next:  comity audit verify {}", out.display()));
    }
    Ok(())
}

fn note_too_few(session: &mut Session<'_>, fetched: &FetchedBundle) {
    if !fetched.verified.attested.is_witnessed() {
        session.output.note(
            "too few of the other members have countersigned this checkpoint so far: verify requires their \
             countersignatures",
        );
    }
}

#[derive(Debug, Serialize)]
struct ProvenView {
    access: AccessView,
    proof: BundleView,
}

fn refuse_to_replace(out: &Path, force: bool) -> Result<(), Failure> {
    if out.exists() && !force {
        return Err(Failure::error(format!("{}: already exists", out.display()))
            .next("the same with --force, or with another file after -O"));
    }
    Ok(())
}

struct FetchedBundle {
    verified: VerifiedBundle,
    /// The older checkpoints that the log is proven to continue.
    continued: Vec<Older>,
    /// The leaf, if the bundle has exactly one.
    only: Option<(u64, AccessRecord)>,
    /// The losses that its leaves declare.
    losses: Losses,
}

/// Downloads and verifies a bundle. The file gets its final name only if it is valid.
async fn fetch(
    session: &mut Session<'_>,
    selection: ExportSelection,
    against: &[PathBuf],
    out: Option<&Path>,
) -> Result<FetchedBundle, Failure> {
    let node = session.node().await?;
    let remembered = RememberedCheckpoint::for_node(session, &node)?;
    // Cosignatures are required when the bundle is verified, not when it is exported.
    let options = TrustOptions::without_cosignatures();
    let (VerifiedHeads { trust, head, .. }, older) =
        options.verified_heads(session, &node, against, &remembered).await?;
    let sizes: Vec<u64> = older.iter().map(|older| older.checkpoint.size).collect();
    let asked = CallContext::about("access log", "comity audit log");
    let is_one_leaf = matches!(selection, ExportSelection::Leaf(_));
    if !is_one_leaf {
        note_restored(session, incarnation(&head.checkpoint));
    }
    let export = AccessExport::open(&node, selection, sizes.clone()).await.map_err(|error| asked.refused(error))?;
    let file = out.map(|path| NewFile::beside(path, PRIVATE).map_err(Failure::unwritable(path))).transpose()?;
    let received = BundleDownload {
        session,
        trust: &trust,
        member: node.member(),
        asked: &asked,
        what: out.map_or("access log".into(), |out| out.display().to_string()),
    };
    let ReceivedBundle { verified, only, losses, file, archived } = received.all(export, sizes, file).await?;
    if archived > 0 {
        session.output.note(&format!(
            "log entries before {archived} are archived and are not in this bundle: comity audit segments names the \
             files, each a bundle of its own"
        ));
    }
    let now = &verified.proven.header.note.checkpoint;
    if !is_one_leaf && now.size < head.checkpoint.size {
        session.output.note(&format!(
            "log entries from {} on are left out: too few of the other members have countersigned them so far",
            now.size
        ));
    }
    let continued = ContinuityResult::of_export(&verified, &losses, older, head.checkpoint.size)
        .map_err(|problem| not_continued("access log", &problem))?;
    if continued.was_restored {
        session.output.note("the log was restored since it was last verified here: comity audit verify");
    }
    if let Some((file, path)) = file.zip(out) {
        file.keep(path).map_err(Failure::unwritable(path))?;
    }
    Ok(FetchedBundle { verified, continued: continued.older, only, losses })
}

struct ReceivedBundle {
    verified: VerifiedBundle,
    only: Option<(u64, AccessRecord)>,
    losses: Losses,
    file: Option<NewFile>,
    /// Leaves before this one are archived, and some that were asked for are left out.
    archived: u64,
}

struct BundleDownload<'a> {
    session: &'a Session<'a>,
    trust: &'a Trust,
    member: MemberId,
    asked: &'a CallContext,
    what: String,
}

impl BundleDownload<'_> {
    async fn all(
        &self,
        mut export: AccessExport,
        sizes: Vec<u64>,
        mut file: Option<NewFile>,
    ) -> Result<ReceivedBundle, Failure> {
        let mut losses = self.trust.losses_of(self.member);
        let mut checker = Checker::new(self.trust, sizes);
        let (mut bar, mut bytes, mut first, mut archived): (Option<ProgressBar>, _, _, _) = (None, 0, None, 0);
        while let Some(part) = export.next().await.map_err(|error| self.asked.refused(error))? {
            archived = archived.max(part.archived);
            bytes += part.bytes.len() as u64;
            if bytes > BUNDLE_MAX_BYTES {
                return Err(Failure::error(format!("the bundle is larger than {BUNDLE_MAX_BYTES} bytes")));
            }
            let pushed = checker.push(&part.bytes, |leaf| {
                losses.look(leaf.number, leaf.record(), || leaf.read().ok());
                if first.is_none() {
                    first = Some((leaf.number, leaf.read()));
                }
            });
            pushed.map_err(|problem| unproven(&self.what, &problem))?;
            if let Some(header) = checker.header() {
                let bar = bar.get_or_insert_with(|| progress(self.session, header.count));
                bar.set_position(checker.taken());
            }
            if let Some(file) = &mut file {
                file.write_all(&part.bytes).map_err(Failure::unwritable(file.path()))?;
            }
        }
        if let Some(bar) = bar {
            bar.finish_and_clear();
        }
        let verified = checker.finish().map_err(|problem| unproven(&self.what, &problem))?;
        let is_only = verified.proven.header.shape == Shape::Selected && verified.proven.header.count == 1;
        let only = match first {
            Some((number, Ok(record))) if is_only => Some((number, record)),
            _ => None,
        };
        Ok(ReceivedBundle { verified, only, losses, file, archived })
    }
}
