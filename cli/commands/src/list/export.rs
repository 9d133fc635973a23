//! `comity list export`: the agreed list as one file, which is written completely or not at all.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use comity_client::list_export::{ExportStream, NoList, exported_list};
use comity_offline::failure::Failure;
use comity_system::list_file::{LIST_MAX_BYTES, ListWriter};

use crate::connection::refusal::CallContext;
use crate::connection::resuming_stream::{StreamEnd, retry_or_fail, retry_or_refuse};
use crate::connection::session::Session;

pub(crate) async fn run(
    session: &mut Session<'_>,
    include_commands: bool,
    out: Option<PathBuf>,
    force: bool,
) -> Result<(), Failure> {
    match &out {
        None if session.output.is_terminal() => {
            return Err(Failure::usage("an export is not for a terminal: name a file, or redirect stdout")
                .next("comity list export -O list.json"));
        }
        Some(path) if !force && path.exists() => {
            return Err(Failure::error(format!("{}: already exists", path.display()))
                .next(format!("comity list export -O {} --force", path.display())));
        }
        _ => {}
    }
    let node = session.node().await?;
    let asked = CallContext::about("export", "comity list status");
    let chunks = ExportStream::open(&node, include_commands).await.map_err(|error| asked.refused(error))?;
    match out {
        None => to_stdout(session, chunks, &asked).await,
        Some(path) => {
            session.output.working("exporting the list");
            let bytes = to_file(&path, chunks, &asked).await?;
            session.output.note(&format!("{}: {bytes} bytes", path.display()));
            session.output.note(&format!("next:  comity list verify {} --genesis FILE", path.display()));
            Ok(())
        }
    }
}

/// Fetches the public export from the context's node. The inner error is temporary.
pub(crate) async fn collect(session: &Session<'_>) -> Result<Result<Vec<u8>, Box<Failure>>, Failure> {
    let asked = CallContext::about("export", "comity list status");
    let later = |ended| match ended {
        StreamEnd::Disconnected(failure) => Ok(Err(failure)),
        StreamEnd::Done => Err(Failure::error("the export ended before it began")),
    };
    let node = match session.node().await {
        Ok(node) => node,
        Err(failure) => return later(retry_or_fail(failure)?),
    };
    match exported_list(&node).await {
        Ok(bytes) => Ok(Ok(bytes)),
        Err(NoList::Call(error)) => later(retry_or_refuse(&asked, error)?),
        Err(error @ NoList::TimedOut) => {
            Ok(Err(Box::new(Failure::error(format!("export: {error}")).next("comity node status"))))
        }
        Err(NoList::TooLarge) => Err(Failure::error(format!("the export is larger than {LIST_MAX_BYTES} bytes"))),
    }
}

async fn to_stdout(session: &mut Session<'_>, mut chunks: ExportStream, asked: &CallContext) -> Result<(), Failure> {
    while let Some(chunk) = chunks.next().await.map_err(|error| asked.refused(error))? {
        session.output.bytes(&chunk)?;
        if session.output.is_closed() {
            break;
        }
    }
    Ok(())
}

async fn to_file(path: &Path, mut chunks: ExportStream, asked: &CallContext) -> Result<u64, Failure> {
    let failed = |error| Failure::error(format!("{}: cannot be written: {error}", path.display()));
    let mut file = ListWriter::create(path).map_err(failed)?;
    while let Some(chunk) = chunks.next().await.map_err(|error| asked.refused(error))? {
        file.write_all(&chunk).map_err(failed)?;
    }
    file.finish().map_err(failed)
}
