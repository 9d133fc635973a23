//! One approval: the exact change, its readers, and the form for the decision.

use askama::Template;
use comity_client::answer::{Approval, ApprovalState};

use super::about::about;
use super::content::{Content, Source};
use super::decision::{Decision, Offer};
use super::{policies, set};
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Fact, Item};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    decide_below: "Read this, then decide at the end of this page", "Lisez ceci, puis décidez à la fin de cette page";
} }

#[derive(Template)]
#[template(path = "approvals/show.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    content: Content,
    decision: Decision,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let language = visit.language;
    let approval = Approval::get(visit.node(), &visit.parsed_id("id")?).await?;
    if approval.set.is_some() {
        return set::show(visit, &approval).await;
    }
    let (to_sign, title) = (approval.to_sign(visit.node())?, visit.approval(&approval).await);
    let source = Source {
        details: approval.details.as_ref(),
        details_json: approval.details_json.as_ref(),
        to_sign: to_sign.as_ref(),
        record: approval.record(),
        is_pending: approval.state == ApprovalState::Pending,
    };
    let offer = Offer {
        signs: to_sign.as_ref().map(|to_sign| language.signed(to_sign)),
        options: String::new(),
        shown: vec![("signs", approval.digest_to_sign())],
    };
    let groups = approval.details.iter().flat_map(|details| policies::groups(language, details));
    let page = One {
        words: Words::of(language),
        about: about(language, &approval).into_iter().chain(groups).collect(),
        content: Content::new(visit, &source, 2)?,
        decision: Decision::new(visit, &approval, &title, offer),
    };
    PageContent::new(title, HighestMarking::within(approval.details_json.as_ref()), &page)
}
