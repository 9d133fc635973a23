//! Searches bundles and archives instead of a node's log. Each file is verified before any of it is shown.

use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use comity_client::accesses::{Access, AccessFilter, LoggedAccess, NewestAccesses, UnfinishedCalls, search};
use comity_client::bundle::{self, Trust};
use comity_client::bundle_file;
use comity_offline::failure::Failure;

use super::filter::Filter;
use super::segments;
use super::trust::{TrustOptions, unproven};
use super::unsearched::{note_loss, note_restored};
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;

/// Passes the matching accesses in the filter's files to `take`, in order, until it breaks.
pub(super) async fn walk_files<T>(session: &mut Session<'_>, filter: &Filter, mut take: T) -> Result<(), Failure>
where
    T: FnMut(&mut Session<'_>, LoggedAccess) -> Result<ControlFlow<()>, Failure>,
{
    let wanted = filter.at(&session.node().await?)?;
    // INVARIANT: nothing of an invalid file is shown. It may be too large for memory, so it is read twice.
    for path in &verified_files(session, &filter.time.files).await? {
        let what = path.display().to_string();
        let ended = search(path, &wanted, |access| match take(session, access) {
            Ok(flow) => flow.map_break(Ok),
            Err(failure) => ControlFlow::Break(Err(failure)),
        });
        if let ControlFlow::Break(result) = ended.map_err(|problem| unproven(&what, &problem))? {
            return result;
        }
    }
    Ok(())
}

/// Reads files again that were verified and searched, for the ends of calls that the search did not find.
pub(super) fn look_for_ends_in_files(paths: &[PathBuf], unfinished: &mut UnfinishedCalls) -> Result<(), Failure> {
    for path in &files_of(paths)? {
        let ended = search(path, &AccessFilter::default(), |access| {
            if let Ok(access) = Access::read(access) {
                unfinished.take_end(&access);
            }
            if unfinished.is_empty() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        if ended.map_err(|problem| unproven(&path.display().to_string(), &problem))?.is_break() {
            break;
        }
    }
    Ok(())
}

/// The files that these paths stand for, if all are valid.
pub(super) async fn verified_files(session: &mut Session<'_>, paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let files = files_of(paths)?;
    if files.is_empty() {
        return Ok(files);
    }
    let trust = Trust::of_genesis(&session.node().await?);
    let mut archives = None;
    let mut newest = 0;
    for path in &files {
        let failure = match verify(path, &path.display().to_string(), &trust) {
            Ok(incarnation) => {
                newest = newest.max(incarnation);
                continue;
            }
            Err(failure) => failure,
        };
        // Keys and members change over the years. An archive that the node's log names is as reliable as a search at
        // the node.
        if archives.is_none() {
            archives = segments::all(&session.node().await?).await.ok();
        }
        let digest = bundle_file::digest(path).ok().map(|digest| digest.to_string());
        if !archives.iter().flatten().any(|archive| Some(&archive.sha256) == digest.as_ref()) {
            return Err(failure);
        }
    }
    note_restored(session, newest);
    if archives.is_some() && newest <= 1 {
        // Such an archive does not prove its incarnation, so the node is asked.
        let last = NewestAccesses::get(&session.node().await?, &AccessFilter::default(), 1).await;
        let last = last.map_err(|error| CallContext::about("access log", "comity node status").refused(error))?;
        note_loss(session, last.unsearched.loss_time);
    }
    Ok(files)
}

/// Returns the incarnation of the file's log.
fn verify(path: &Path, what: &str, trust: &Trust) -> Result<u64, Failure> {
    let verified = bundle::verify(path, trust, Vec::new(), |_| {}).map_err(|problem| unproven(what, &problem))?;
    let next = "comity audit export again, when its peers have countersigned";
    TrustOptions::default().expect_witnesses(what, &verified.attested, next)?;
    Ok(verified.attested.incarnation)
}

/// A folder stands for the bundles in it.
fn files_of(paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let mut files = Vec::new();
    for path in paths {
        if !path.is_dir() {
            files.push(path.clone());
            continue;
        }
        let failed = |problem: String| Failure::error(format!("{}: {problem}", path.display()));
        let found = bundle_file::in_folder(path).map_err(|error| failed(format!("cannot be read: {error}")))?;
        if found.is_empty() {
            return Err(
                failed("has no file whose name ends in .bundle or .bundle.gz".to_owned()).next("comity audit segments")
            );
        }
        files.extend(found);
    }
    Ok(files)
}
