//! `comity dossier list`.

use comity_client::dossier::{self, Dossier};
use comity_core::list::EntryId;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, one_line};
use serde_json::json;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;

pub(super) async fn run(session: &mut Session<'_>, entry: Option<&EntryId>) -> Result<(), Failure> {
    let dossiers = dossier::list(&session.node().await?, entry).await;
    let dossiers =
        dossiers.map_err(|error| CallContext::about("dossiers", "comity approve list --all").refused(error))?;
    session.output.show(&json!({ "dossiers": dossiers }), |style| {
        let mut page = Page::new(style);
        dossiers.iter().for_each(|dossier| describe(&mut page, dossier));
        if dossiers.is_empty() {
            page.line("no dossiers");
        }
        page.finish()
    })
}

fn describe(page: &mut Page, dossier: &Dossier) {
    let Dossier { approval, entry, authority, case, changes, .. } = dossier;
    page.heading(&one_line(&format!("{approval}  on {entry}, for {authority} ({case})")));
    page.field("marking", &dossier.banner);
    page.field("exhibits", dossier.exhibits.to_string());
    page.field("approved", time_argument::minute(dossier.approve_time));
    let written = match dossier.write_time {
        None if dossier.is_given => "unknown: see the access log".to_owned(),
        None => "no".to_owned(),
        time => time_argument::minute(time),
    };
    page.field("written", written);
    page.fields("told", changes.iter().filter(|it| it.is_told).map(|it| &it.message));
    for change in changes.iter().filter(|it| !it.is_told) {
        page.field("TO TELL", &change.message);
        page.command("once done", &format!("comity tasks tick authority_told {}", change.task));
    }
}
