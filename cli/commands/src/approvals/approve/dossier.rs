//! What the approver of a dossier reads first: who gets it, and what happens to each record.

use comity_client::answer::OmittedRecord;
use comity_core::RecordId;
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::Details;
use comity_core::sharing::dossier::WhyOmitted;
use comity_offline::page::{Page, one_line};

use crate::connection::session::Session;

/// Nothing for another action.
pub(super) fn show(page: &mut Page, details: &Details, omissions: &[OmittedRecord]) {
    let Action::Record(RecordAction::Dossier(selection)) = &details.action else { return };
    let named = |id: RecordId| {
        let document = details.records.iter().find(|record| record.id == id).and_then(|record| record.own_document());
        document.map_or_else(|| id.to_string(), |it| format!("{id}  {}  {}", it.marking(), it.title()))
    };
    page.heading("A dossier that leaves comity, and cannot be called back");
    page.field("for", &selection.to.authority);
    page.field("case", &selection.to.case);
    page.field("use", selection.intended_use.in_words());
    for (label, with_sources) in [("WITH SOURCES", true), ("without sources", false)] {
        page.fields(
            label,
            selection.exhibits.iter().filter(|it| it.with_sources == with_sources).map(|it| named(it.record)),
        );
    }
    for omitted in omissions {
        page.field("left out", in_words(omitted));
        page.field("  because", &omitted.why.english);
    }
    page.prose(
        "With sources, the holder, hash, size, collection and custody go in, and the material may. Locators never do.",
    );
}

/// Names each record to the requester, unless they have left it out themselves.
pub(crate) fn warn_of_omissions<'a>(session: &mut Session<'_>, omissions: impl IntoIterator<Item = &'a OmittedRecord>) {
    for omitted in omissions.into_iter().filter(|it| !matches!(it.why.code, Some(WhyOmitted::Reason { .. }))) {
        let (record, why) = (in_words(omitted), one_line(&omitted.why.english));
        session.output.note(&format!("warning: not in the dossier: {record}: {why}"));
    }
}

fn in_words(OmittedRecord { id, banner, title, .. }: &OmittedRecord) -> String {
    one_line(&format!("{id}  {banner}  {title}"))
}
