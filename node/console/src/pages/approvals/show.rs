//! One approval: the exact change, its readers, and the form for the decision.

use askama::Template;
use comity_client::answer::{Approval, ApprovalState, Background, DelistingRequest};
use comity_core::approvals::action::Act;
use comity_core::approvals::approval::ApprovalKind;

use super::about::about;
use super::content::{ApprovalContent, Source};
use super::decision::{Decision, Offer};
use super::widening::Widening;
use super::{batch, dossier, policies, questions, recall};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Item, NextPage, Table};
use crate::list::consequences;
use crate::list::side_by_side::SideBySide;
use crate::messages::problem::Problem;
use crate::pages::{background, requests, review_reasons};
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    decide_below: "Read the request, then decide at the bottom of this page", "Lisez la demande, puis prononcez-vous au bas de cette page";
    refuses: "Refuses the request to delist", "Refuse la demande de radiation de";
    records: "Records", "Documents";
    position: "Page {} of {}", "Page {} sur {}";
    effect: "If this is approved now", "En cas d’approbation immédiate";
} }

const OMISSIONS_PER_PAGE: usize = 100;

#[derive(Template)]
#[template(path = "approvals/show.html")]
struct ApprovalPage {
    words: &'static Words,
    widening: Option<Widening>,
    about: Vec<Fact>,
    /// What the rules of its ballot would do with it. Empty if it is about none.
    effect: String,
    /// The class of the box with the effect.
    tone: &'static str,
    /// One page of what its dossier omits.
    omissions: Option<Table>,
    background: Option<Table>,
    merger: Option<SideBySide>,
    reasons: Option<review_reasons::ReviewReasonsPart>,
    content: ApprovalContent,
    next_page: NextPage,
    decision: Decision,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let number = context.query_value(NextPage::TOKEN).parse().unwrap_or(1).max(1);
    let approval = Approval::get_page(context.node(), &context.parsed_id("id")?, number).await?;
    if approval.set.is_some() {
        return Ok(batch::show(context, &approval).await?.warning_of_approval(language, &approval));
    }
    let (to_sign, title) = (approval.to_sign(context.node())?, context.approval(&approval).await);
    let source = Source {
        details: approval.details.as_ref(),
        details_json: approval.details_json.as_ref(),
        to_sign: to_sign.as_ref(),
        record: approval.record(),
        is_pending: approval.state == ApprovalState::Pending,
        cautions: &approval.cautions,
    };
    let offer = Offer {
        is_futile: approval.is_futile(),
        signs: to_sign.as_ref().map(|to_sign| language.signed(to_sign)),
        options: String::new(),
        shown: vec![("signs", approval.digest_to_sign())],
    };
    let groups = approval.details.iter().flat_map(|details| policies::groups(language, details));
    let refused = Box::pin(DelistingRequest::refused_by(context.node(), &approval)).await?;
    let marking =
        HighestMarking::within(approval.details_json.as_ref()).and(&HighestMarking::of_approvals([&approval]));
    let marking = refused
        .iter()
        .fold(marking, |marking, (request, _)| marking.and(&HighestMarking::of([request.banner.as_str()])));
    let refused = refused.into_iter().flat_map(|(request, name)| {
        let name = Fact::new(Words::of(language).refuses, Cell::link(name, format!("/requests/{}", request.id)));
        [name].into_iter().chain(requests::facts(context, &request))
    });
    let words = Words::of(language);
    let position =
        (approval.pages > 1).then(|| fill(words.position, &[&number.to_string(), &approval.pages.to_string()]));
    let (omitted, next) = if approval.kind == Some(ApprovalKind::Dossier) {
        let token = context.query_value(NextPage::TOKEN);
        Box::pin(comity_client::dossier::omissions(context.node(), &approval, OMISSIONS_PER_PAGE, token)).await?
    } else {
        (Vec::new(), if number < approval.pages { (number + 1).to_string() } else { String::new() })
    };
    let marking = marking.and(&HighestMarking::of(omitted.iter().map(|it| it.banner.as_str())));
    let widening = Box::pin(Widening::of(context, &approval)).await?;
    let mut marking = widening.iter().fold(marking, |marking, it| marking.and(&it.marking));
    let merger = Box::pin(SideBySide::of_merger(context, approval.pending_motion())).await?;
    let reasons = Box::pin(review_reasons::ReviewReasonsPart::of_approval(context, &approval)).await?;
    marking = reasons.iter().fold(marking, |marking, reasons| marking.and(&reasons.marking));
    let background = Box::pin(Background::of_approval(context.node(), &approval)).await?;
    marking = marking.and(&background::marking(&background));
    let mut page = ApprovalPage {
        background: background.map(|it| background::table(language, &it)),
        merger,
        reasons,
        words,
        widening,
        next_page: context.next_page(&next),
        about: about(context, &approval)
            .into_iter()
            .chain(groups)
            .chain(refused)
            .chain(Fact::several(words.records, position))
            .collect(),
        effect: consequences::in_words(language, &approval.consequences),
        tone: if approval.consequences.needs_warning() || approval.consequences.is_refused() {
            "warning"
        } else {
            "info"
        },
        omissions: dossier::omissions(language, &omitted),
        content: ApprovalContent::new(context, &source, 2)?,
        decision: Decision::new(context, &approval, &title, offer),
    };
    let messages = Box::pin(questions::answered_messages(context, &approval)).await?;
    let proposals = Box::pin(questions::answered_proposals(context, &approval)).await?;
    for (title, facts, of_questions) in messages.into_iter().chain(proposals) {
        page.content.documents.insert(0, (title, facts));
        marking = marking.and(&of_questions);
    }
    page.content.reaches.take_if(|_| approval.is_futile());
    if let Some(take_back) = approval.take_back() {
        page.content.recall = Box::pin(recall::taken_back(context, take_back)).await?;
    }
    name_links(context, Vec::from_iter(&mut page.content.cases)).await?;
    let entry = approval.act.as_ref().and_then(Act::any_entry);
    translations::mark_outdated(context, Vec::from_iter(&mut page.content.cases), entry).await?;
    let mut content = PageContent::new(title, marking, &page)?;
    // The page of a policy has its status far below what it widens.
    content.heading.status = page.widening.map(|_| super::status::state(language, &approval));
    Ok(content.warning_of_approval(language, &approval))
}
