//! The recalls that this ministry made and received. A recalled record is named only by its id.

mod made;
pub(super) mod received;

use comity_client::answer::{ListedRecall, Recall};
use comity_core::RecordId;
use comity_core::rpc::Rpc;

use super::record_page::{self, RecordPage};
use crate::marking::HighestMarking;
use crate::page::{Page, PageContent};
use crate::parts::{Cell, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/recalls",
        call: Rpc::named("RecallService/ListRecalls"),
        in_navigation: None,
        show: |visit| Box::pin(list(visit)),
        send: None,
    },
    Page {
        path: "/recalls/{id}",
        call: Rpc::named("RecallService/ListRecalls"),
        in_navigation: None,
        show: |visit| Box::pin(show(visit)),
        send: Some(|visit| Box::pin(received::send(visit))),
    },
];

/// How many recalls are listed.
const LISTED_MAX: usize = 2000;

texts! { struct Words {
    title: "Recalls", "Rappels";
    lead: "A recall requires every partner that received a record to destroy it. To recall one of your ministry’s records, go to that record’s page.", "Un rappel oblige chaque partenaire ayant reçu un document à le détruire. Pour rappeler un document de votre ministère, rendez-vous sur la page de ce document.";
    made: "Recalled by your ministry", "Rappels émis par votre ministère";
    received: "Recalled by partners", "Rappels émis par des partenaires";
    originator: "Originator", "Émetteur";
    more: "Only the {} most recent recalls are shown.", "Seuls les {} rappels les plus récents sont affichés.";
} }

async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words, common) = (visit.language, Words::of(visit.language), record_page::Words::of(visit.language));
    let (recalls, has_more) = Recall::list(visit.node(), LISTED_MAX).await?;
    let link = |record: RecordId, recall: RecordId| Cell::link(record.to_string(), format!("/recalls/{recall}"));
    let (mut own, mut others) = (Vec::new(), Vec::new());
    for recall in recalls {
        match recall {
            ListedRecall::Made(recall) => own.push(vec![
                link(recall.record, recall.id),
                made::status(language, &recall),
                language.time(recall.start_time).into(),
            ]),
            ListedRecall::Received(recall) => others.push(vec![
                link(recall.record, recall.id),
                language.member(recall.originator.as_str()).into(),
                received::status(language, recall.answer),
                language.time(recall.receive_time).into(),
            ]),
        }
    }
    let own = Table::new(language, words.made, &[common.record, common.status, common.date], own);
    let others =
        Table::new(language, words.received, &[common.record, words.originator, common.status, common.date], others);
    let page = RecordPage {
        lead: words.lead.to_owned(),
        listings: vec![visit.listing(own), visit.named_listing("received", others)],
        note: if has_more { fill(words.more, &[&LISTED_MAX.to_string()]) } else { String::new() },
        ..RecordPage::default()
    };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

/// The id is that of the recall or of the record.
async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let id: RecordId = visit.parsed_id("id")?;
    let content = if id.originator() == visit.person.member {
        Box::pin(made::show(visit, id)).await?
    } else {
        Box::pin(received::show(visit, id)).await?
    };
    Ok(content.breadcrumbs(vec![(Words::of(visit.language).title.to_owned(), "/recalls".to_owned())]))
}
