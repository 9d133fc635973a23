//! Prints what bears on a decision.

use comity_client::CallError;
use comity_client::answer::{Background, BackgroundItem};
use comity_core::approvals::background::BackgroundKind;
use comity_core::records::document::Title;
use comity_offline::page::{Page, one_line};
use serde::Serialize;

use crate::connection::session::Session;
use crate::input::time_argument;

/// What programs get: the fields of an approval, an item or a ballot, and its background.
#[derive(Debug, Serialize)]
pub(crate) struct WithBackground<'a, T> {
    #[serde(flatten)]
    pub(crate) decision: &'a T,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) background: Option<&'a Background>,
}

pub(crate) fn show(page: &mut Page, background: Option<&Background>) {
    let Some(background) = background else { return };
    page.heading("What bears on it, as far as you are cleared");
    if background.items.is_empty() {
        page.prose("No evidence, opinion, open question or request for delisting.");
    }
    for item in &background.items {
        let time = time_argument::minute(item.time);
        page.field(label(item.kind), format!("{} ({}, {time}, {})", title(item), item.record, item.banner));
    }
    if let Some(case) = background.case.last().filter(|_| background.omitted > 0) {
        page.command(&format!("{} older", background.omitted), &format!("comity evidence list --about {case}"));
    }
}

/// Tells it to whoever requests a decision. The request may be stored by now, so a failure is only reported.
pub(crate) fn note(session: &mut Session<'_>, background: Result<Option<Background>, CallError>) {
    match background {
        Ok(None) => {}
        Ok(Some(background)) => {
            let mut page = Page::new(&session.output.style());
            show(&mut page, Some(&background));
            session.output.note(page.finish().trim_end());
        }
        Err(error) => session.output.note(&format!("warning: what bears on this decision cannot be read: {error}")),
    }
}

const fn label(kind: BackgroundKind) -> &'static str {
    match kind {
        BackgroundKind::NewEvidence => "NEW evidence",
        BackgroundKind::Evidence => "evidence",
        BackgroundKind::OpenQuestion => "OPEN question",
        BackgroundKind::Concern => "CONCERN",
        BackgroundKind::EarlierSupport => "on an EARLIER text",
        BackgroundKind::Opinion => "opinion",
        BackgroundKind::Reply => "reply",
        BackgroundKind::DelistingRequest => "request",
        BackgroundKind::RefusedRequest => "refused",
        BackgroundKind::Unknown => "other",
    }
}

fn title(item: &BackgroundItem) -> String {
    match &item.title.code {
        Some(Title::Opinion { proposal, .. }) if item.kind == BackgroundKind::Reply => format!("on {proposal}"),
        _ => one_line(&item.title.english),
    }
}
