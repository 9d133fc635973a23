//! The register of evidence: this ministry's references and those of partners.

use askama::Template;
use comity_client::answer::{Record, RecordFilter, RecordState};
use comity_core::records::document::Evidence;
use comity_core::{RecordKind, Role};

use super::targets::{self, ABOUT, Target};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Listing, Search};
use crate::messages::problem::Problem;
use crate::pages::editor::step::Draft as _;
use crate::pages::editor::task_list::is_editable;
use crate::pages::related;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    intro: "A reference describes a piece of evidence. The material itself stays with whoever holds it.",
        "Une référence décrit un élément de preuve. La pièce elle-même reste chez son détenteur.";
    choose: "Select the reference to attach to “{}”.", "Sélectionnez la référence à rattacher à « {} ».";
    new: "Register evidence", "Enregistrer un élément de preuve";
    own: "Your ministry’s evidence", "Preuves de votre ministère";
    received: "Evidence shared by partners", "Preuves partagées par des partenaires";
    search: "Search all evidence", "Rechercher dans toutes les preuves";
    search_hint: "Enter all or part of the title.", "Saisissez tout ou partie de l’intitulé.";
    more: "Each list has at most the {} newest references. Search by title to find the others.",
        "Chaque liste compte au plus les {} références les plus récentes. Recherchez les autres par leur intitulé.";
    changed: "Last updated", "Dernière mise à jour";
} }

/// How many own references are read, and how many of partners.
const LISTED_MAX: usize = 2_000;

#[derive(Template)]
#[template(path = "evidence/register.html")]
struct Register {
    intro: String,
    new: Option<&'static str>,
    more: String,
    search: Search,
    listings: Vec<Listing>,
}

/// With a target in the address, it lists the references that can be attached to that.
pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let title = context.searched().to_owned();
    let mut filter = RecordFilter { title, ..RecordFilter::of_kind(RecordKind::Evidence) };
    let (all, has_more) = Record::list(context.node(), &filter, LISTED_MAX).await?;
    let (mut received, mut own): (Vec<_>, Vec<_>) = all.into_iter().partition(|it| it.state == RecordState::Received);
    // The node lists own records first.
    if has_more {
        filter.state = Some(RecordState::Received);
        received = Record::list(context.node(), &filter, LISTED_MAX).await?.0;
    }
    let target = Target::named(context, context.query_value(ABOUT)).await?;
    let mut search = context.search(words.search, words.search_hint);
    if target.is_some() {
        own.retain(is_editable);
        received.clear();
        search = search.kept(&[(ABOUT, context.query_value(ABOUT))]);
    }
    let listing = |key, caption, records: &[Record]| {
        let mut table = related::table(context, caption, records);
        table.columns.push(words.changed);
        for (row, record) in table.rows.iter_mut().zip(records) {
            row.push(language.time(record.update_time).into());
            if let Some((name, target)) = row.first_mut().zip(target.as_ref()) {
                name.to = format!("{}/attach?{ABOUT}={}", name.to, target.link);
            }
        }
        context.named_listing(key, table)
    };
    let of_partners = target.is_none().then(|| listing("partners", words.received, &received));
    let page = Register {
        intro: target.as_ref().map_or(words.intro.to_owned(), |it| fill(words.choose, &[&it.cell.text])),
        new: (context.person.role == Role::Operator && target.is_none()).then_some(words.new),
        more: if has_more { fill(words.more, &[&LISTED_MAX.to_string()]) } else { String::new() },
        search,
        listings: [listing("", words.own, &own)].into_iter().chain(of_partners).collect(),
    };
    let marking = HighestMarking::of(own.iter().chain(&received).map(|record| record.banner.as_str()));
    PageContent::new(Evidence::list_title(language), marking.and(&targets::marking(target.as_slice())), &page)
}
