//! `comity import show` and `comity import FORMAT --record`: one subject's record on an official list.

use comity_client::answer::ImportedRecord;
use comity_core::official::designation::Designation;
use comity_core::official::gaps;
use comity_core::records::document::Document;
use comity_core::records::marking::Marking;
use comity_core::subjects::subject::SourceRecord;
use comity_offline::failure::Failure;
use comity_offline::output::Format;
use comity_offline::page::Page;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::records;
use crate::records::documents;

pub(super) async fn run(record: &SourceRecord, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about(record.to_string(), format!("comity import lists --of {}", record.list));
    let view = ImportedRecord::get(&node, record).await.map_err(|error| asked.refused(error))?;
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        match &view.unchecked() {
            Ok(designation) => documents::designation(&mut page, designation),
            Err(_) => documents::unknown(&mut page, &record.to_string(), view.designation.as_ref()),
        }
        page.heading("In the imported lists");
        page.fields(
            "",
            view.versions.iter().rev().enumerate().filter_map(|(i, version)| {
                let snapshot = version.snapshot.as_ref()?;
                let what = if !version.is_there {
                    "gone"
                } else if i == 0 {
                    "there"
                } else {
                    "changed"
                };
                let day = snapshot.published.map(|day| format!(" of {day}")).unwrap_or_default();
                Some(format!("{what} from snapshot {}{day} on", snapshot.number))
            }),
        );
        page.finish()
    })?;
    session.output.note(&format!("next:  comity match show {record}"));
    Ok(())
}

/// Shows a record read from a file. With a marking, prints or stores it as a draft.
pub(super) async fn read(
    session: &mut Session<'_>,
    designation: &Designation,
    marking: Option<Marking>,
    is_to_be_stored: bool,
) -> Result<(), Failure> {
    let Some(marking) = marking else {
        session.output.show(designation, |style| {
            let mut page = Page::new(style);
            documents::designation(&mut page, designation);
            page.finish()
        })?;
        if session.output.format() == Format::Table {
            session.output.note("next:  the same with --tier TIER prints a draft of it; with --draft too, stores it");
        }
        return Ok(());
    };
    let mut proposal = gaps::draft(std::slice::from_ref(designation), marking, comity_system::now())
        .ok_or_else(|| Failure::error(format!("{}: nothing to draft", designation.record)))?;
    // Copy the subject unchanged, including the source's notes.
    proposal.subject.clone_from(&designation.subject);
    proposal.check().map_err(|violations| {
        Failure::error(format!("{}: does not fit a proposal", designation.record)).fields(&violations)
    })?;
    if !is_to_be_stored {
        return records::print_draft(session, &proposal);
    }
    records::create(session, &Document::Proposal(Box::new(proposal)), None).await
}
