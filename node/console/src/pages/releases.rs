//! Requests for the onward release of a record, made and received. Only the record's originator decides them.

mod show;
mod status;

use comity_core::messages::rpc::Rpc;

use self::status::Releases;
use super::record_page::{self, RecordPage, name_of};
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[
    Page {
        path: "/releases",
        call: Rpc::named("ReleaseService/ListReleases"),
        in_navigation: None,
        show: |context| Box::pin(list(context)),
        send: None,
    },
    Page {
        path: "/releases/{id}",
        call: Rpc::named("ReleaseService/ListReleases"),
        in_navigation: None,
        show: |context| Box::pin(show::show(context)),
        send: Some(|context| Box::pin(show::send(context))),
    },
];

texts! { struct Words {
    lead: "Only a record’s originator can release it to a third party. To request this, go to the page of the partner’s record.", "Seul l’émetteur d’un document peut le transmettre à un tiers. Pour en faire la demande, rendez-vous sur la page du document du partenaire.";
    own: "Your ministry’s records", "Documents de votre ministère";
    others: "Partners’ records", "Documents des partenaires";
} }

async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (common, facts) = (record_page::Words::of(language), show::Words::of(language));
    let releases = Releases::get(context, |_| true).await?;
    let (mut own, mut others) = (Vec::new(), Vec::new());
    for release in &releases.all {
        let originator = release.record.originator();
        let (rows, partner) = if originator == context.person.member {
            (&mut own, release.requested_by)
        } else {
            (&mut others, originator)
        };
        let to = release.request.or(release.grant).map(|id| format!("/releases/{id}")).unwrap_or_default();
        rows.push(vec![
            Cell::link(name_of(language, &releases.titles, release.record), to),
            language.member(partner.as_str()).into(),
            language.member(release.to.as_str()).into(),
            releases.status(release).tag(language),
        ]);
    }
    let own = Table::new(language, words.own, &[common.record, facts.by, facts.to, common.status], own);
    let others =
        Table::new(language, words.others, &[common.record, facts.originator, facts.to, common.status], others);
    let listings = vec![context.listing(own), context.named_listing("requested", others)];
    let page = RecordPage { lead: words.lead.to_owned(), listings, ..RecordPage::default() };
    PageContent::new(facts.section, HighestMarking::of(releases.titles.banners()), &page)
}
