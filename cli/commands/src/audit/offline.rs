//! `comity audit verify BUNDLE`: offline, with only the file and a roster.

use std::path::{Path, PathBuf};

use comity_client::bundle::{self, Trust, VerifiedBundle};
use comity_client::continuity::ContinuityResult;
use comity_client::log_proof::{Older, incarnation};
use comity_core::audit::access::parse_log_origin;
use comity_offline::failure::Failure;
use comity_offline::page::Page;

use super::heads::read_note;
use super::remembered_heads::RememberedCheckpoint;
use super::trust::{EXPORT_AGAIN, TrustOptions, named_older, not_continued, unproven};
use super::verdict::BundleView;
use crate::connection::session::Session;

pub(crate) fn run(
    session: &mut Session<'_>,
    file: &Path,
    trust_options: &TrustOptions,
    against: &[PathBuf],
    save: Option<&Path>,
) -> Result<(), Failure> {
    let trust = trust_options.read(session)?;
    let older = against.iter().map(|path| named_older(path, read_note(path)?, &trust));
    let mut older = older.collect::<Result<Vec<_>, Failure>>()?;
    let what = file.display().to_string();
    // Load the remembered heads of all logs, because the bundle's owner is known only after reading it.
    let remembered = RememberedCheckpoint::all(session, &trust)?;
    older.extend(remembered.into_iter().map(|(remembered, note)| remembered.older(note)));
    let sizes = older.iter().map(|older| older.checkpoint.size).collect();
    let owner = bundle::peek(file, &trust).map_err(|problem| unproven(&what, &problem))?.member;
    let mut losses = trust.losses_of(owner);
    let verified = bundle::verify(file, &trust, sizes, |leaf| {
        losses.look(leaf.number, leaf.record(), || leaf.read().ok());
    });
    let verified = verified.map_err(|problem| unproven(&what, &problem))?;
    trust_options.expect_witnesses(&what, &verified.attested, EXPORT_AGAIN)?;
    let continued =
        ContinuityResult::of_file(&verified, &losses, older).map_err(|problem| not_continued(&what, &problem))?.older;
    let note = &verified.proven.header.note;
    if let Some(save) = save {
        session.write_new(save, &note.to_bytes(), false)?;
    }
    remember(session, &trust, &verified, &continued)?;
    let view = BundleView::new(&verified, &continued, &losses);
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        page.heading(&format!("PROVEN: {what} is unchanged since it was logged"));
        view.fields(&mut page);
        page.finish()
    })?;
    super::unsearched::note_restored(session, verified.attested.incarnation);
    if continued.is_empty() {
        let (domain, size) = (parse_log_origin(&note.checkpoint.origin), note.checkpoint.size);
        let whose = domain.map(|(domain, _)| domain.to_string()).unwrap_or_default();
        session.output.note(&format!(
            "compared with no older checkpoint of {whose}: this does not show that the {size} log entries are \
             consistent with an earlier state"
        ));
    }
    Ok(())
}

/// Remembers the bundle's checkpoint if enough members cosigned it and it is consistent with the remembered one.
fn remember(
    session: &Session<'_>,
    trust: &Trust,
    verified: &VerifiedBundle,
    continued: &[Older],
) -> Result<(), Failure> {
    let note = &verified.proven.header.note;
    let Some(party) = trust.roster.get(verified.attested.member) else { return Ok(()) };
    let remembered = RememberedCheckpoint::named(session, trust.federation, &party.trust_domain)?;
    let is_newer = match remembered.read()? {
        None => true,
        Some(known) => {
            let (then, now) = (&known.checkpoint, &note.checkpoint);
            let is_continued = continued.iter().any(|older| older.checkpoint == *then);
            is_continued && (incarnation(now), now.size) > (incarnation(then), then.size)
        }
    };
    if verified.attested.is_witnessed() && is_newer { remembered.write(note) } else { Ok(()) }
}
