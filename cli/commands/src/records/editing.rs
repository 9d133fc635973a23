//! Printing the document of an own record, and replacing it.

use clap::Args;
use comity_client::answer::{Record, RecordChange, RecordState, Share};
use comity_client::{CallError, Node};
use comity_core::approvals::approval::CautionCode;
use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_core::sharing::no_access::NoAccess;
use comity_core::{RecordId, RecordKind, VersionId};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::output::in_shell;

use super::{call_context, ensure_kind, get, noun, print_draft, show_command};
use crate::approvals::approve;
use crate::connection::session::Session;
use crate::records::draft_file::{self, VersionedDocument};

const END_SHARES: &str = "to take the record from its partners and save this, repeat it with --end-shares";

/// Prints the document of an own record, with its version.
pub(super) async fn print_document(session: &mut Session<'_>, kind: RecordKind, id: RecordId) -> Result<(), Failure> {
    ensure_kind(kind, id)?;
    let record = get(&session.node().await?, id).await?;
    let version = Some(&record.etag);
    match record.own_document() {
        Ok(Document::Proposal(document)) => print_draft(session, &VersionedDocument { version, document }),
        Ok(Document::Incident(document)) => print_draft(session, &VersionedDocument { version, document }),
        Ok(Document::Evidence(document)) => print_draft(session, &VersionedDocument { version, document }),
        Ok(Document::Inquiry(document)) => print_draft(session, &VersionedDocument { version, document }),
        _ => Err(Failure::error(format!("{id}: only a part of it was released: there is nothing to edit"))
            .next(show_command(id))),
    }
}

/// Which version an edit replaces.
pub(super) struct ReplacedVersion<'a> {
    /// The option `--etag`. It takes precedence over the file's version.
    pub(super) etag: Option<String>,
    pub(super) file: &'a str,
    pub(super) in_file: Option<VersionId>,
}

impl ReplacedVersion<'_> {
    /// The version to name in the call. Without one in option or file, it is the current one.
    pub(super) fn etag(self, record: &Record) -> Result<VersionId, Failure> {
        // The node refuses to change a partner's record, with a better reason.
        let in_file = self.in_file.filter(|_| record.document.is_some());
        Self { in_file, ..self }.choose(record.kind, record.id, record.etag)
    }

    fn choose(self, kind: RecordKind, id: RecordId, current: VersionId) -> Result<VersionId, Failure> {
        let next = format!("comity {} show {id} --document", noun(kind));
        match (self.etag, self.in_file) {
            (Some(etag), _) => etag.parse().map_err(|error| Failure::error(format!("--etag: {error}")).next(next)),
            (None, Some(in_file)) if in_file != current => {
                let message = format!(
                    "{}: is from version {in_file}, so {id} has changed since, or the file is of another record: nothing was \
                     stored [VERSION_CHANGED]. Print the current document and edit it again; to replace it anyway, add \
                     --etag {current}",
                    draft_file::name_of(self.file)
                );
                Err(Failure::new(Exit::Conflict, message).because(Reason::VersionChanged).next(next))
            }
            (None, _) => Ok(current),
        }
    }
}

/// What an edit does to the record's shares.
#[derive(Debug, Clone, Copy, Default, Args)]
pub(crate) struct ShareHandling {
    /// Request a correction, which keeps the partners and their terms [default for a shared record]
    #[arg(long)]
    pub(super) keep_shares: bool,
    /// Save at once, although the partners lose the record until it is shared again
    #[arg(long, conflicts_with = "keep_shares")]
    pub(super) end_shares: bool,
}

impl ShareHandling {
    /// A stricter marking is no correction, because it must not wait for an approver.
    fn needs_correction(self, before: &Record, document: &Document) -> bool {
        let is_stricter = before.marking().is_some_and(|old| document.marking().is_stricter_than(&old));
        self.keep_shares || (before.has_shares_to_keep() && !self.end_shares && !is_stricter)
    }
}

fn edit_failure(before: &Record, error: CallError) -> Failure {
    // After a restore or an annulment, a record can be saved that cannot be corrected.
    let is_paused = matches!(error.reason(), Some(Reason::VersionLost | Reason::RecordState))
        && matches!(before.state, RecordState::Draft | RecordState::Shared)
        && before.has_shares_to_keep();
    let needs_end = is_paused || error.reason() == Some(Reason::SharesWouldEnd);
    let failure = call_context(before.id).refused(error);
    if needs_end { failure.next(END_SHARES) } else { failure }
}

/// Replaces the document of an own record.
pub(super) async fn edit(
    session: &mut Session<'_>,
    id: RecordId,
    replaced: ReplacedVersion<'_>,
    document: &Document,
    shares: ShareHandling,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let before = get(&node, id).await?;
    let etag = replaced.etag(&before)?;
    replace(session, &node, etag, &before, document, shares).await
}

/// Replaces a version, and names the partners that had the record `before`.
pub(super) async fn replace(
    session: &mut Session<'_>,
    node: &Node,
    etag: VersionId,
    before: &Record,
    document: &Document,
    shares: ShareHandling,
) -> Result<(), Failure> {
    let id = before.id;
    if shares.needs_correction(before, document) {
        return correct(session, node, etag, before, document).await;
    }
    confirm_other_marking(session, before, document)?;
    let updated = Record::update(node, id, etag, document, shares.end_shares)
        .await
        .map_err(|error| edit_failure(before, error))?;
    show_saved(session, etag, &updated)?;
    if updated.etag == etag {
        return Ok(());
    }
    for party in before.keeping_after_edit() {
        let next = format!("comity recall take-back {id} --from {party}");
        session.output.note(&format!("{party} is suspended or expelled, and keeps the earlier version\nnext:  {next}"));
    }
    if let Some(note) = ended_shares(id, &before.all_shares, document, jiff::Timestamp::now()) {
        session.output.note(&note);
    }
    Ok(())
}

/// Requests a new version that keeps the shares.
async fn correct(
    session: &mut Session<'_>,
    node: &Node,
    etag: VersionId,
    before: &Record,
    document: &Document,
) -> Result<(), Failure> {
    match Record::correct(node, before.id, etag, document).await {
        Ok(RecordChange::Done(saved)) => show_saved(session, etag, &saved),
        // A correction makes no command for the list, so there is nothing to sign.
        Ok(RecordChange::Pending(approval)) => approve::report_pending(session, node, *approval, |_| false).await,
        Err(error) => Err(edit_failure(before, error)),
    }
}

/// Shows the result of an edit. `etag` is the version that was to be replaced.
fn show_saved(session: &mut Session<'_>, etag: VersionId, saved: &Record) -> Result<(), Failure> {
    if saved.etag == etag {
        return session.output.show(saved, |_| format!("{}  {}  unchanged: version {etag}", saved.id, saved.banner));
    }
    show_changed(session, saved)?;
    approve::warnings::caution(session, &saved.cautions);
    Ok(())
}

/// Another marking may end the last copy of a lost version at once. A program that cannot be asked is only warned.
fn confirm_other_marking(session: &mut Session<'_>, before: &Record, document: &Document) -> Result<(), Failure> {
    let mut last_copies = before.cautions.clone();
    last_copies.retain(|caution| caution.code.as_ref().and_then(CautionCode::last_copy).is_some());
    if last_copies.is_empty() || before.marking().as_ref() == Some(document.marking()) {
        return Ok(());
    }
    approve::warnings::caution(session, &last_copies);
    let is_unattended = !session.output.can_ask();
    session.confirm("this changes the marking: first get the lost version's text", "marking", is_unattended)
}

pub(super) fn show_changed(session: &mut Session<'_>, record: &Record) -> Result<(), Failure> {
    session.output.show(record, |_| format!("{}  {}  changed: version {}", record.id, record.banner, record.etag))
}

/// Says which shares an edit has ended, with the commands that ask for them again on the same terms.
fn ended_shares(id: RecordId, before: &[Share], document: &Document, now: jiff::Timestamp) -> Option<String> {
    let is_in_force = |share: &&Share| share.until.is_none_or(|until| now < until) && !share.is_inactive();
    let ended: Vec<_> = before.iter().filter(is_in_force).collect();
    let parties: Vec<&str> = ended.iter().map(|share| share.party.as_str()).collect();
    // One command for each end, and one for each onward release.
    let (mut shares, mut grants) = (std::collections::BTreeMap::<String, Vec<&str>>::new(), Vec::new());
    // A share that a restore has paused has the terms of the backup, and its party may have got stricter ones since.
    for share in ended.into_iter().filter(|share| share.cause != Some(NoAccess::Withheld) || share.is_lost) {
        let until = share.until.map(|until| format!(" --until {until}")).unwrap_or_default();
        if share.grant.is_some() || !share.purpose.is_empty() {
            let used = share.intended_use.map(|it| format!(" --use {it}")).unwrap_or_default();
            // If a restore has lost the grant, this is the last place that has the text of its purpose.
            let purpose = if share.purpose.is_empty() { "TEXT".into() } else { in_shell(&share.purpose) };
            grants.push(format!("comity release grant {id} --to {} --purpose {purpose}{used}{until}", share.party));
        } else if document.marking().releasable_to.contains(&share.party) {
            shares.entry(until).or_default().push(share.party.as_str());
        }
    }
    let noun = noun(document.kind());
    let shares =
        shares.iter().map(|(until, with)| format!("comity {noun} share {id} --with {}{until}", with.join(",")));
    let commands: Vec<String> = shares.chain(grants).collect();
    let next = if commands.is_empty() { String::new() } else { format!("\nnext:  {}", commands.join(", and  ")) };
    let note =
        format!("{id} is withdrawn from {}: a changed record is a draft until it is shared again", parties.join(", "));
    (!parties.is_empty()).then(|| format!("{note}{next}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID: &str = "FR-E-8K3M9QXT2V4N6R7W";
    const DOCUMENT: &[u8] = br#"{"title":"A","marking":{"tier":"official","releasable_to":["DE"]},"material":"audio"}"#;

    #[test]
    fn a_file_of_another_version_is_refused_unless_the_option_names_one() {
        let (old, new) = (VersionId::new([1; 16]), VersionId::new([2; 16]));
        let etag = |etag: Option<String>, in_file| {
            ReplacedVersion { etag, file: "f", in_file }.choose(RecordKind::Proposal, ID.parse().unwrap(), new)
        };
        assert_eq!(etag(None, Some(old)).unwrap_err().exit(), Exit::Conflict);
        assert!(etag(Some("latest".to_owned()), None).is_err());
        for (option, in_file) in [(None, None), (None, Some(new)), (Some(new.to_string()), Some(old))] {
            assert_eq!(etag(option, in_file).unwrap(), new);
        }
    }

    #[test]
    fn an_edit_names_who_loses_the_record_and_how_to_share_it_again() {
        let document = Document::from_json(RecordKind::Evidence, DOCUMENT).unwrap();
        let note = |shares: &[Share]| ended_shares(ID.parse().unwrap(), shares, &document, jiff::Timestamp::now());
        let share = |party: &str| Share {
            party: party.parse().unwrap(),
            until: None,
            grant: None,
            purpose: String::new(),
            intended_use: None,
            is_lost: false,
            sees_nothing: false,
            is_held_back: false,
            cause: None,
        };
        assert_eq!(note(&[Share { until: Some(Default::default()), ..share("DE") }]), None);
        let restored = note(&[Share { cause: Some(NoAccess::Withheld), ..share("DE") }]).unwrap();
        assert!(restored.contains("withdrawn from DE") && !restored.contains("--with DE"), "{restored}");
        let (grant, intended_use) = ("FR-G-8K3M9QXT2V4N6R7W".parse().ok(), "proceedings".parse().ok());
        let onward = Share { grant, intended_use, purpose: "case 7/27".to_owned(), ..share("CA") };
        assert_eq!(
            note(&[onward, share("DE"), share("JP")]).unwrap(),
            format!(
                "{ID} is withdrawn from CA, DE, JP: a changed record is a draft until it is shared again\nnext:  \
                 comity evidence share {ID} --with DE, and  comity release grant {ID} --to CA --purpose 'case 7/27' \
                 --use proceedings"
            )
        );
    }
}
