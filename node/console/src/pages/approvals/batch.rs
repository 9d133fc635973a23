//! The first page of a batch: its summary and the form for the decision, and afterwards the result of each item.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use comity_client::answer::{Approval, ApprovalState, BatchItem, ItemState};

use super::about::about;
use super::content::{ApprovalContent, Source};
use super::decision::{Decision, Offer};
use super::items::{self, can_strike, has_ended};
use super::measures::MeasureColumns;
use super::{cautions, item_words, names};
use crate::approvals::reviews::Review;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Item, Listing, Table};
use crate::messages::problem::Problem;
use crate::pages::review_reasons;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    summary: "Summary", "Résumé";
    items: "Items", "Éléments";
    attention: "Items that need attention", "Éléments qui demandent votre attention";
    none: "none", "aucun";
    opened: "Items that you have opened", "Éléments que vous avez ouverts";
    of: "{} of {}", "{} sur {}";
    to_do: "Carried out if you approve", "Exécutés si vous approuvez";
    progress: "Items with a result", "Éléments ayant un résultat";
    read: "Read every text", "Lire tous les textes";
    read_and_strike: "Read the texts and exclude items", "Lire les textes et écarter des éléments";
    read_on: "Continue with the items that you have not opened", "Continuer avec les éléments que vous n’avez pas ouverts";
    reload: "Check progress", "Actualiser l’avancement";
    not_opened: "Items that you have not opened here: {}. Your approval covers them too.", "Éléments que vous n’avez pas ouverts ici : {}. Votre approbation les couvre également.";
    struck: "Items you have excluded, which will not be carried out", "Éléments que vous avez écartés, et qui ne \
        seront pas exécutés";
    results: "Result of each item, starting with those not done", "Le résultat de chaque élément, d’abord ceux qui n’ont pas été exécutés";
    item: "Item", "Élément";
    result: "Result", "Résultat";
    signs: "one command for each item that is carried out ({}), each checked against its text", "une commande pour chaque élément exécuté ({}), chacune vérifiée par rapport à son texte";
} }

#[derive(Template)]
#[template(path = "approvals/set.html")]
struct Summary {
    words: &'static Words,
    about: Vec<Fact>,
    reasons: Option<review_reasons::ReviewReasonsPart>,
    summary: Vec<Fact>,
    links: Vec<Cell>,
    /// The details of the whole set, if this version cannot read them.
    unknown: Option<ApprovalContent>,
    names: Option<Table>,
    struck: Option<Table>,
    results: Option<Listing>,
    not_opened: String,
    decision: Decision,
}

pub(super) async fn show(context: &RequestContext, approval: &Approval) -> Result<PageContent, Problem> {
    let (language, words, id) = (context.language, Words::of(context.language), &approval.id);
    let (items, title) = (BatchItem::without_texts(context.node(), id).await?, context.approval(approval).await);
    let can_strike = can_strike(context, approval);
    let is_pending = approval.state == ApprovalState::Pending;
    let measures = Box::pin(MeasureColumns::of(context, approval)).await?;
    let names =
        is_pending.then(|| names::table(context, id, &items, &items::keep_order(context, id, &items), &measures));
    let review = if can_strike { review(context, approval, &items) } else { Review::default() };
    let open: Vec<&BatchItem> = items.iter().filter(|it| it.is_open() && !review.struck.contains(&it.number)).collect();
    let to_do = if approval.has_lapsed() { 0 } else { open.iter().filter(|item| !item.is_prevented()).count() };
    let of_all = |count: usize| fill(words.of, &[&count.to_string(), &items.len().to_string()]);

    let mut summary = vec![Fact::new(words.items, items.len().to_string())];
    let read = if can_strike { words.read_and_strike } else { words.read };
    let mut links = vec![Cell::link(read, items::address(id, 0))];
    if is_pending {
        summary.push(attention_summary(language, &open));
    }
    if approval.state == ApprovalState::Running {
        summary.push(Fact::new(words.progress, of_all(items.iter().filter(|item| !item.is_open()).count())));
        links.insert(0, Cell::link(words.reload, format!("/approvals/{id}")));
    }
    let unopened: BTreeSet<usize> = open
        .iter()
        .map(|item| item.number)
        .filter(|number| can_strike && !review.opened.contains_key(number))
        .collect();
    if can_strike {
        summary
            .extend([Fact::new(words.opened, of_all(review.opened.len())), Fact::new(words.to_do, to_do.to_string())]);
        let next =
            review.order.iter().position(|number| unopened.contains(number)).filter(|_| !review.opened.is_empty());
        links.extend(next.map(|place| Cell::link(words.read_on, items::address(id, place))));
    }

    let struck = review.struck_text();
    let offer = Offer {
        is_futile: to_do == 0,
        signs: (approval.signatures_needed > 0).then(|| fill(words.signs, &[&to_do.to_string()])),
        options: if struck.is_empty() { String::new() } else { format!(" --strike {struck}") },
        shown: vec![("struck", struck)],
    };
    let details_json = approval.details_json.as_ref();
    let source = Source { details: None, details_json, to_sign: None, record: None, is_pending: false, cautions: &[] };
    let reasons = Box::pin(review_reasons::ReviewReasonsPart::of_approval(context, approval)).await?;
    let marking =
        reasons.iter().fold(HighestMarking::of_approvals([approval]), |all, reasons| all.and(&reasons.marking));
    let page = Summary {
        words,
        reasons,
        about: about(context, approval),
        summary,
        links,
        unknown: approval.has_unknown_details().then(|| ApprovalContent::new(context, &source, 2)).transpose()?,
        names,
        struck: struck_table(language, &items, &review),
        results: results(context, approval, &items, &measures),
        not_opened: if unopened.is_empty() {
            String::new()
        } else {
            fill(words.not_opened, &[&unopened.len().to_string()])
        },
        decision: Decision::new(context, approval, &title, offer),
    };
    PageContent::new(title, marking, &page)
}

/// Items that another approver has submitted meanwhile are no longer struck.
fn review(context: &RequestContext, approval: &Approval, items: &[BatchItem]) -> Review {
    let waiting: BTreeSet<usize> =
        items.iter().filter(|it| it.state == ItemState::Waiting).map(|it| it.number).collect();
    context.review(&approval.id, |review| {
        review.struck.retain(|number| waiting.contains(number));
        review.warnings.note(items);
        review.clone()
    })
}

/// How many items need attention, for each reason.
fn attention_summary(language: Language, items: &[&BatchItem]) -> Fact {
    let words = Words::of(language);
    let mut numbers: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    for item in items {
        for attention in &item.attention {
            numbers.entry(cautions::kind(language, attention)).or_default().insert(item.number);
        }
    }
    let counts = numbers.iter().map(|(kind, numbers)| format!("{kind} ({})", numbers.len()));
    Fact::several(words.attention, counts).unwrap_or_else(|| Fact::new(words.attention, words.none))
}

fn struck_table(language: Language, items: &[BatchItem], review: &Review) -> Option<Table> {
    let words = Words::of(language);
    let struck = items.iter().filter(|item| review.struck.contains(&item.number));
    let rows: Vec<_> = struck.map(|item| vec![item_words::link(language, item)]).collect();
    (!rows.is_empty()).then(|| Table::new(language, words.struck, &[words.item], rows))
}

/// `None` as long as no item was approved.
fn results(
    context: &RequestContext,
    approval: &Approval,
    items: &[BatchItem],
    measures: &MeasureColumns,
) -> Option<Listing> {
    let (language, words) = (context.language, Words::of(context.language));
    if items.iter().all(|item| item.state == ItemState::Waiting) {
        return None;
    }
    let mut items: Vec<&BatchItem> = items.iter().collect();
    items.sort_by_key(|item| (item.state != ItemState::NotDone, item.state == ItemState::Done, item.number));

    let row = |item: &BatchItem| {
        let cells = [item_words::link(language, item), item_words::result(language, item, has_ended(approval))];
        cells.into_iter().chain(measures.cells(item.number)).collect()
    };
    let columns = [&[words.item, words.result], measures.headings.as_slice()].concat();
    let rows = items.into_iter().map(row).collect();
    Some(context.listing(Table::new(language, words.results, &columns, rows)))
}
