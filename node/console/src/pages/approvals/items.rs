//! The texts of a batch, page by page, with a box to strike each item.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::answer::{Approval, ApprovalState, Background, BatchItem, ItemState};
use comity_core::Role;
use comity_core::approvals::approval::{ApprovalId, Details};
use comity_core::list::EntryId;

use super::content::{ApprovalContent, Source};
use super::{cautions, item_words};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Caution, Cell, Form, NextPage, Table};
use crate::list::consequences;
use crate::messages::problem::Problem;
use crate::pages::background;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    position: "Page {} of {}.", "Page {} sur {}.";
    hint: "Tick an item to exclude it from the batch. Move on with the buttons at the bottom, because they save which \
        items you have excluded.", "Cochez un élément pour l’écarter : il ne sera pas exécuté. Pour conserver vos \
        choix, quittez cette page par les boutons situés en bas.";
    draft: "Title: {}. Drafted by {}.", "Titre : {}. Rédigé par {}.";
    effect: "If you approve it now: {}", "Si vous l’approuvez maintenant : {}";
    strike: "Exclude this item", "Écarter cet élément";
    pages: "Pages of this batch", "Pages de ce lot";
    next: "Next page", "Page suivante";
    previous: "Previous page", "Page précédente";
    decide: "Go to the summary and the decision", "Aller au résumé et à la décision";
    summary: "Go to the summary", "Aller au résumé";
} }

const PAGE_SIZE: usize = 20;
/// The value of the button that leads to the summary. The others have the number of a page.
const SUMMARY: &str = "summary";

#[derive(Template)]
#[template(path = "approvals/items.html")]
struct Items {
    words: &'static Words,
    page: usize,
    position: String,
    items: Vec<ItemText>,
    /// `None` for a person who only reads. They get links instead of buttons.
    form: Option<Form>,
    buttons: Vec<Button>,
}

struct ItemText {
    number: usize,
    name: String,
    /// The title and the author of its draft. Empty for other items.
    draft: String,
    /// The kind of each, and what else there is to say.
    attention: Vec<Caution>,
    result: Option<Cell>,
    /// What the rules would do with it. Empty unless it is about a delisting.
    effect: String,
    background: Option<Table>,
    content: ApprovalContent,
    can_strike: bool,
    is_struck: bool,
}

struct Button {
    text: &'static str,
    value: String,
    to: String,
}

/// The address of the page with the item at this place in the order, from 0.
pub(super) fn address(id: &ApprovalId, place: usize) -> String {
    target(id, &(place / PAGE_SIZE + 1).to_string())
}

fn target(id: &ApprovalId, button: &str) -> String {
    match button.parse::<usize>() {
        Ok(1) => format!("/approvals/{id}/items"),
        Ok(page) => format!("/approvals/{id}/items?{}={page}", NextPage::TOKEN),
        Err(_) => format!("/approvals/{id}"),
    }
}

pub(super) fn can_strike(context: &RequestContext, approval: &Approval) -> bool {
    let is_second_person = context.person.role == Role::Approver && !approval.is_by(context.node().caller());
    is_second_person && approval.state == ApprovalState::Pending
}

pub(super) fn has_ended(approval: &Approval) -> bool {
    !matches!(approval.state, ApprovalState::Pending | ApprovalState::Running)
}

/// The numbers of all items, in the order in which this person reads them.
async fn order(context: &RequestContext, id: &ApprovalId) -> Result<Vec<usize>, Problem> {
    let known = context.review(id, |review| review.order.clone());
    if !known.is_empty() {
        return Ok(known);
    }
    Ok(keep_order(context, id, &BatchItem::without_texts(context.node(), id).await?))
}

/// The order stays that of the first reading.
pub(super) fn keep_order(context: &RequestContext, id: &ApprovalId, all: &[BatchItem]) -> Vec<usize> {
    context.review(id, |review| {
        if review.order.is_empty() {
            review.order = all.iter().map(|item| item.number).collect();
        }
        review.order.clone()
    })
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (words, id) = (Words::of(context.language), &context.parsed_id::<ApprovalId>("id")?);
    // The page's own call comes first, so that the node refuses the roles that may not read items.
    let order = order(context, id).await?;
    let approval = Approval::get(context.node(), id).await?;
    if approval.set.is_none() {
        return Err(Problem::Missing);
    }
    let pages = order.len().div_ceil(PAGE_SIZE);
    let asked = [context.typed(NextPage::TOKEN), context.query_value(NextPage::TOKEN)]
        .into_iter()
        .find_map(|it| it.parse().ok());
    let page: usize = asked.unwrap_or(1);
    let numbers = page.checked_sub(1).and_then(|index| order.chunks(PAGE_SIZE).nth(index)).ok_or(Problem::Missing)?;
    let mut items = BatchItem::numbered(context.node(), id, numbers).await?;
    items.sort_by_key(|item| numbers.iter().position(|number| *number == item.number));

    // A form that could not be accepted is shown again with its ticks.
    let is_repeated = !context.typed.is_empty();
    let struck =
        if is_repeated { typed_numbers(context, "strike") } else { context.review(id, |review| review.struck.clone()) };
    let mut texts: Vec<ItemText> =
        items.iter().map(|item| text(context, &approval, item, &struck)).collect::<Result<_, _>>()?;
    name_links(context, texts.iter_mut().flat_map(|text| &mut text.content.cases).collect()).await?;
    let backgrounds = Box::pin(Background::of_items(context.node(), &approval, &items)).await?;
    for ((text, item), background) in texts.iter_mut().zip(&items).zip(&backgrounds) {
        text.background = background.as_ref().map(|it| background::table(context.language, it));
        let entry = item.details.as_ref().and_then(entry_of);
        translations::mark_outdated(context, Vec::from_iter(&mut text.content.cases), entry.as_ref()).await?;
    }
    context.review(id, |review| {
        items.iter().for_each(|item| review.open(item.number, item.digest_to_sign(), item.is_prevented()))
    });

    let can_strike = can_strike(context, &approval);
    // The first button is the one that the Enter key presses.
    let buttons = [
        (page < pages).then(|| (words.next, (page + 1).to_string())),
        Some((if can_strike { words.decide } else { words.summary }, SUMMARY.to_owned())),
        (page > 1).then(|| (words.previous, (page - 1).to_string())),
    ];
    let content = Items {
        words,
        page,
        position: fill(words.position, &[&page.to_string(), &pages.to_string()]),
        items: texts,
        form: can_strike.then(|| context.form()),
        buttons: buttons
            .into_iter()
            .flatten()
            .map(|(text, value)| Button { text, to: target(id, &value), value })
            .collect(),
    };
    let markings = items.iter().map(|item| HighestMarking::within(item.details_json.as_ref()));
    let marking = markings.fold(HighestMarking::of_approvals([&approval]), |all, one| all.and(&one));
    let marking = marking.and(&background::marking(backgrounds.iter().flatten()));
    PageContent::new(context.approval(&approval).await, marking, &content)
}

fn text(
    context: &RequestContext,
    approval: &Approval,
    item: &BatchItem,
    struck: &BTreeSet<usize>,
) -> Result<ItemText, Problem> {
    let (language, to_sign) = (context.language, item.to_sign(context.node())?);
    let source = Source {
        details: item.details.as_ref(),
        details_json: item.details_json.as_ref(),
        to_sign: to_sign.as_ref(),
        record: item.id.parse().ok(),
        is_pending: approval.state == ApprovalState::Pending,
        cautions: &[],
    };
    let is_waiting = item.state == ItemState::Waiting;
    Ok(ItemText {
        number: item.number,
        name: item_words::name(language, item),
        draft: if item.author.is_empty() {
            String::new()
        } else {
            fill(Words::of(language).draft, &[&item.title, &context.colleague(&item.author)])
        },
        attention: cautions::cautions(language, &item.attention),
        result: (!is_waiting).then(|| item_words::result(language, item, has_ended(approval))),
        effect: if item.consequences.is_empty() {
            String::new()
        } else {
            fill(Words::of(language).effect, &[&consequences::in_words(language, &item.consequences)])
        },
        background: None,
        content: ApprovalContent::new(context, &source, 3)?,
        can_strike: is_waiting && can_strike(context, approval),
        is_struck: struck.contains(&item.number),
    })
}

/// The entry that an item acts on, itself or through its ballot.
fn entry_of(details: &Details) -> Option<EntryId> {
    details.action.about().entry.or_else(|| details.motion.as_ref()?.entry().cloned())
}

fn typed_numbers(context: &RequestContext, name: &str) -> BTreeSet<usize> {
    context.typed.all(name).filter_map(|number| number.parse().ok()).collect()
}

/// Keeps the ticks of one page, and opens another. The node learns them only with the decision.
pub(super) async fn strike(context: &RequestContext) -> Result<Done, Problem> {
    let id: ApprovalId = context.parsed_id("id")?;
    // A review is only kept with its order.
    order(context, &id).await?;
    context.review(&id, |review| review.strike(&typed_numbers(context, "item"), &typed_numbers(context, "strike")));
    Ok(Done::go_on(target(&id, context.typed("go"))))
}
