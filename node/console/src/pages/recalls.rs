//! The recalls that this ministry made and received. A partner's recalled record is named only by its id.

mod made;
pub(super) mod received;

use std::collections::HashMap;

use comity_client::answer::{ListedRecall, Recall, Record, RecordFilter, RecordState, RetainedCopy};
use comity_core::messages::rpc::Rpc;
use comity_core::{RecordId, Role};

use super::record_page::{self, RecordPage};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Fact, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/recalls",
        call: Rpc::named("RecallService/ListRecalls"),
        in_navigation: None,
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/recalls/{id}",
        call: Rpc::named("RecallService/ListRecalls"),
        in_navigation: None,
        show: |context| Box::pin(show(context)),
        send: Some(|context| Box::pin(received::send(context))),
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
    retained: "Copies that your ministry retains", "Copies conservées par votre ministère";
    since: "Retained since", "Conservée depuis le";
    closed: "Versions that nobody can open", "Versions que personne ne peut ouvrir";
    open: "The present version can be opened", "La version actuelle peut être ouverte";
    taken_back: "Taken back by its originator", "Repris par son émetteur";
    held: "See what a partner holds, or take it back", "Voir ce que détient un partenaire, ou le lui reprendre";
    more: "Only the {} most recent recalls are shown.", "Seuls les {} rappels les plus récents sont affichés.";
} }

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, common) =
        (context.language, Words::of(context.language), record_page::Words::of(context.language));
    let (recalls, has_more) = Recall::list(context.node(), LISTED_MAX).await?;
    let filter = RecordFilter { state: Some(RecordState::Recalled), ..RecordFilter::default() };
    let (recalled, _) = Record::list(context.node(), &filter, LISTED_MAX).await?;
    let titles: HashMap<_, _> = recalled.iter().map(|record| (record.id, language.record_title(record))).collect();
    let link = |record: RecordId, recall: RecordId| match titles.get(&record).filter(|title| !title.is_empty()) {
        Some(title) => Cell::link(title, format!("/recalls/{recall}")).note(record.to_string()),
        None => Cell::link(record.to_string(), format!("/recalls/{recall}")),
    };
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
    let mut listings = vec![context.listing(own), context.named_listing("received", others)];
    let retained = RetainedCopy::all(context.node()).await?;
    listings
        .extend((!retained.is_empty()).then(|| context.named_listing("retained", retained_table(context, &retained))));
    let partners = roster::all_others(context).await?;
    let held = partners.iter().map(|it| Cell::link(language.member(it.as_str()), format!("/partners/{it}/records")));
    let page = RecordPage {
        lead: words.lead.to_owned(),
        about: Vec::from_iter(Fact::several(words.held, held)),
        listings,
        note: if has_more { fill(words.more, &[&LISTED_MAX.to_string()]) } else { String::new() },
        ..RecordPage::default()
    };
    PageContent::new(words.title, HighestMarking::of(recalled.iter().map(|record| record.banner.as_str())), &page)
}

fn retained_table(context: &RequestContext, retained: &[RetainedCopy]) -> Table {
    let language = context.language;
    let words = Words::of(language);
    let common = record_page::Words::of(language);
    let rows = retained.iter().map(|copy| {
        let is_operator = context.person.role == Role::Operator;
        let to = if is_operator { format!("/records/{}/retain", copy.record) } else { String::new() };
        vec![
            Cell::link(copy.record.to_string(), to),
            if copy.open_version.is_some() { words.open } else { words.taken_back }.into(),
            copy.closed_versions.len().to_string().into(),
            language.time(copy.retain_time).into(),
        ]
    });
    Table::new(language, words.retained, &[common.record, common.status, words.closed, words.since], rows.collect())
}

/// The id is that of the recall or of the record.
async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let id: RecordId = context.parsed_id("id")?;
    let content = if id.originator() == context.person.member {
        Box::pin(made::show(context, id)).await?
    } else {
        Box::pin(received::show(context, id)).await?
    };
    Ok(content.breadcrumbs(vec![(Words::of(context.language).title.to_owned(), "/recalls".to_owned())]))
}
