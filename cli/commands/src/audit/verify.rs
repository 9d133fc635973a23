//! `comity audit verify`.

use std::path::{Path, PathBuf};

use comity_client::accesses::{IndexCheck, IndexProgress};
use comity_client::answer::ArchivedSegment;
use comity_client::log_proof::Tampering;
use comity_client::log_trust::{LogReadStep, UnprovenLog, prove_whole_log};
use comity_core::counted;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::Page;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use serde::Serialize;

use super::remembered_heads::RememberedCheckpoint;
use super::segments;
use super::trust::TrustOptions;
use super::verdict::{LossView, losses};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

pub(crate) async fn run(
    session: &mut Session<'_>,
    options: &TrustOptions,
    against: &[PathBuf],
    save: Option<&Path>,
    has_archives_elsewhere: bool,
) -> Result<(), Failure> {
    options.expect_no_genesis()?;
    let node = session.node().await?;
    let remembered = RememberedCheckpoint::for_node(session, &node)?;
    let mut has_retried = false;
    let asked = CallContext::about("access log", "comity node status");
    let (heads, older, proven, index) = loop {
        let (heads, older) = options.verified_heads(session, &node, against, &remembered).await?;
        // The node checks its index while the leaves are read.
        let index = IndexCheck::start(&node).await.map_err(|error| asked.refused(error))?;
        let bar = progress(session, heads.head.checkpoint.size);
        let draw = |reading: LogReadStep<'_>| {
            if let LogReadStep::Progress(leaves) = reading {
                bar.set_position(leaves);
            }
        };
        let proven = prove_whole_log(&node, &heads, older.clone(), draw).await;
        bar.finish_and_clear();
        match proven {
            Ok(proven) => break (heads, older, proven, index),
            // Leaves may have been archived during the read. Only a newer checkpoint includes the record of that, so try once
            // more.
            Err(UnprovenLog::Tampering(Tampering::Withheld { .. })) if !has_retried => has_retried = true,
            Err(UnprovenLog::Tampering(tampering)) => {
                // The node's own check can name the changed leaf, if the node is honest.
                let named = match tampering {
                    Tampering::Edited { .. } => faults_of(session, index).await.unwrap_or_default().into_iter().next(),
                    _ => None,
                };
                return Err(tampering_failure(&tampering, named, !against.is_empty()));
            }
            Err(UnprovenLog::Leaf(error)) => {
                let message = format!("access log: NOT PROVEN: {error}");
                return Err(Failure::new(Exit::VerificationFailed, message).next("comity node status"));
            }
            Err(UnprovenLog::Call(error)) => {
                return Err(asked.refused(error));
            }
        }
    };
    let note = heads.head;
    // The leaves are valid, but a changed search index could still hide some from `audit log`.
    if let Some(first) = faults_of(session, index).await?.first() {
        let message = format!(
            "access log: NOT PROVEN: INDEX: the log entries match the checkpoint, but the node's search index does \
             not match the log entries: {first}"
        );
        return Err(Failure::new(Exit::VerificationFailed, message)
            .next("comity audit log, without filters: searches may miss or misplace records"));
    }
    if proven.archived > 0 && !has_archives_elsewhere {
        expect_archives(&segments::all(&node).await?)?;
    }
    remembered.write(&note)?;
    if let Some(path) = save {
        session.write_new(path, &note.to_bytes(), false)?;
    }
    let attested = &heads.cosigned.attested;
    let cosigned = heads.cosigned.is_confirmed.then(|| CosignedView {
        size: heads.cosigned.checkpoint.size,
        cosigners: attested.cosigners.iter().map(|(member, _)| member.to_string()).collect(),
        others: attested.others,
        needed: attested.needed,
    });
    let view = VerifiedView {
        proven: true,
        origin: note.checkpoint.origin.clone(),
        size: note.checkpoint.size,
        archived: proven.archived,
        cosigned,
        root: note.checkpoint.root.to_string(),
        against: {
            let continued = older.iter().filter(|o| proven.given_up.iter().all(|lost| lost.checkpoint != o.checkpoint));
            continued.map(|o| AgainstView { source: o.source.clone(), size: o.checkpoint.size }).collect()
        },
        given_up: {
            let given_up = proven.given_up.iter();
            given_up.map(|o| AgainstView { source: o.source.clone(), size: o.checkpoint.size }).collect()
        },
        losses: losses(&proven.losses),
    };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        view.fields(&mut page, node.member().as_str());
        page.finish()
    })?;
    if older.is_empty() {
        session.output.note("this was the first time here: a rewrite before today cannot be detected from this machine. The checkpoint is remembered.");
    }
    Ok(())
}

/// Checks that the archive files exist. Without them only the hashes of their leaves are left.
fn expect_archives(segments: &[ArchivedSegment]) -> Result<(), Failure> {
    const NAMED_MAX: usize = 3;
    let absent: Vec<&ArchivedSegment> = segments.iter().filter(|segment| !segment.is_there).collect();
    if absent.is_empty() {
        return Ok(());
    }
    let leaves: u64 = absent.iter().map(|segment| segment.last + 1 - segment.first).sum();
    let mut names: Vec<String> = absent.iter().take(NAMED_MAX).map(|segment| segment.file.clone()).collect();
    if absent.len() > NAMED_MAX {
        names.push(format!("and {} more", absent.len() - NAMED_MAX));
    }
    let message = format!(
        "access log: NOT PROVEN: MISSING: {} in files that are missing from the node's archive folder, or were changed: {}",
        counted(leaves, "log entry"),
        names.join(", ")
    );
    Err(Failure::new(Exit::VerificationFailed, message)
        .next("restore the files; or comity audit verify each FILE where it is kept, then --archives-elsewhere"))
}

/// Waits until the node has compared its search index with its leaves.
async fn faults_of(session: &Session<'_>, mut check: IndexCheck) -> Result<Vec<String>, Failure> {
    let asked = CallContext::about("access log", "comity node status");
    let mut bar = None;
    while let Some(answer) = check.next().await.map_err(|error| asked.refused(error))? {
        match answer {
            IndexProgress::Running { checked, size } => {
                bar.get_or_insert_with(|| progress(session, size)).set_position(checked)
            }
            IndexProgress::Done { faults } => {
                bar.iter().for_each(ProgressBar::finish_and_clear);
                return Ok(faults);
            }
        }
    }
    Err(Failure::error("access log: the node did not finish checking its search index")
        .next("comity node status, and the same again"))
}

pub(crate) fn progress(session: &Session<'_>, leaves: u64) -> ProgressBar {
    if !session.output.can_draw_progress() {
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{bar:40} {human_pos}/{human_len} log entries, {eta} to go");
    let bar = ProgressBar::with_draw_target(Some(leaves), ProgressDrawTarget::stderr());
    bar.with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()))
}

fn tampering_failure(tampering: &Tampering, named: Option<String>, has_older: bool) -> Failure {
    let next = match tampering {
        Tampering::Edited { .. } if !has_older => {
            "comity audit verify --against an older checkpoint, which narrows down where; then tell the other members"
        }
        _ => "keep the checkpoints (comity audit checkpoint -O FILE) as evidence, and tell the other members",
    };
    let named = named.map(|named| format!("; the node's own check reports: {named}")).unwrap_or_default();
    Failure::new(Exit::VerificationFailed, format!("access log: NOT PROVEN: {tampering}{named}")).next(next)
}

#[derive(Debug, Clone, Serialize)]
struct VerifiedView {
    proven: bool,
    origin: String,
    size: u64,
    /// How many leaves are archived. Only their hashes were verified.
    archived: u64,
    root: String,
    /// The newest checkpoint that enough others cosigned.
    cosigned: Option<CosignedView>,
    against: Vec<AgainstView>,
    /// The older checkpoints that it does not continue, because their leaves were declared as lost.
    given_up: Vec<AgainstView>,
    /// The losses that the log's own leaves declare.
    losses: Vec<LossView>,
}

#[derive(Debug, Clone, Serialize)]
struct CosignedView {
    size: u64,
    /// Other members with valid cosignatures.
    cosigners: Vec<String>,
    others: usize,
    needed: usize,
}

#[derive(Debug, Clone, Serialize)]
struct AgainstView {
    source: String,
    size: u64,
}

impl VerifiedView {
    fn fields(&self, page: &mut Page, member: &str) {
        let what = match (self.archived, self.losses.is_empty()) {
            (0, true) => "PROVEN: the access log is complete and unchanged",
            (_, true) => {
                "PROVEN for the log entries at the node: nothing was changed; verify the archived log entries in \
                 their files"
            }
            (_, false) => "PROVEN except for the log entries that its node declares as lost, which cannot be verified",
        };
        // The node could have rewritten the leaves that are not cosigned yet.
        let alone = self.cosigned.as_ref().map_or(self.size, |cosigned| self.size - cosigned.size.min(self.size));
        page.heading(&match alone {
            0 => what.to_owned(),
            _ => {
                format!(
                    "{what}; the last {alone} of {} are signed only by the node itself",
                    counted(self.size, "log entry")
                )
            }
        });
        page.field("log", &self.origin);
        page.field("log entries", format!("{}, each hashed here", self.size - self.archived));
        if self.archived > 0 {
            page.field(
                "archived",
                format!(
                    "{} more, only by their hashes: comity audit verify on the files that comity audit segments names",
                    self.archived
                ),
            );
        }
        page.field("root", &self.root);
        page.field("signed by", format!("the node key of {member}"));
        match &self.cosigned {
            None => page.field("countersigners", "too few, which was accepted: it is signed only by the node itself"),
            Some(cosigned) => {
                let names = if cosigned.cosigners.is_empty() { "nobody".into() } else { cosigned.cosigners.join(", ") };
                let CosignedView { others, needed, size, .. } = cosigned;
                page.field(
                    "countersigners",
                    format!("{names}: {} of {others} others, {needed} are needed", cosigned.cosigners.len()),
                );
                if *size < self.size {
                    let last = self.size - size;
                    page.field(
                        "",
                        format!(
                            "up to log entry {}; newer log entries ({last}) are signed only by the node itself",
                            size.saturating_sub(1)
                        ),
                    );
                }
            }
        }
        page.fields(
            "consistent with",
            self.against.iter().map(|o| format!("{} at {}", o.source, counted(o.size, "log entry"))),
        );
        page.fields(
            "not covered",
            self.given_up.iter().map(|o| format!("{} at {}", o.source, counted(o.size, "log entry"))),
        );
        page.fields("lost", self.losses.iter().map(LossView::line));
    }
}
