//! The register of evidence: this ministry's references and those of partners.

use askama::Template;
use comity_client::answer::{Record, RecordFilter, RecordState};
use comity_core::records::document::Evidence;
use comity_core::{RecordKind, Role};

use super::targets::{self, ABOUT, Target};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Search};
use crate::messages::problem::Problem;
use crate::pages::editor::step::Draft as _;
use crate::pages::editor::task_list::is_editable;
use crate::pages::related;
use crate::server::fields::address;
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
    more: "These lists have only a part of the references, the newest first. Their filters and their order apply to \
        this part. The search covers all.",
        "Ces listes ne contiennent qu’une partie des références, en commençant par les plus récentes. Les filtres et le \
        tri portent sur cette partie, et la recherche sur l’ensemble.";
    older_own: "Older references of your ministry", "Références plus anciennes de votre ministère";
    older_received: "Older references of partners", "Références plus anciennes des partenaires";
    changed: "Last updated", "Dernière mise à jour";
} }

/// How many own references are read at once, and how many of partners. The lists sort and filter those.
const PART_SIZE: usize = 100;
/// The names after `?` of the positions where the two lists begin.
const OWN_FROM: &str = "from";
const RECEIVED_FROM: &str = "received_from";

#[derive(Template)]
#[template(path = "evidence/register.html")]
struct Register {
    intro: String,
    new: Option<&'static str>,
    /// Only if the lists do not have all references.
    more: Option<&'static str>,
    search: Search,
    /// Each with the link to its next part.
    listings: Vec<(Listing, Option<Cell>)>,
}

/// With a target in the address, it lists the references that can be attached to that.
pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let title = context.searched().to_owned();
    let filter = RecordFilter { title, ..RecordFilter::of_kind(RecordKind::Evidence) };
    let (mut own, mut next_own) =
        Record::page(context.node(), &filter, PART_SIZE, context.query_value(OWN_FROM)).await?;
    // The node lists own records first, and no filter selects only those.
    if own.last().is_some_and(|last| last.state == RecordState::Received) {
        own.retain(|record| record.state != RecordState::Received);
        next_own.clear();
    }
    let target = Target::named(context, context.query_value(ABOUT)).await?;
    let mut search = context.search(words.search, words.search_hint);
    let mut received = Vec::new();
    let mut next_received = String::new();
    if target.is_some() {
        own.retain(is_editable);
        search = search.kept(&[(ABOUT, context.query_value(ABOUT))]);
    } else {
        let filter = RecordFilter { state: Some(RecordState::Received), ..filter };
        (received, next_received) =
            Record::page(context.node(), &filter, PART_SIZE, context.query_value(RECEIVED_FROM)).await?;
    }
    let positions = [&next_own, &next_received, context.query_value(OWN_FROM), context.query_value(RECEIVED_FROM)];
    let is_part = positions.iter().any(|position| !position.is_empty());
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
    let of_partners = target.is_none().then(|| {
        let older = next_part(context, words.older_received, RECEIVED_FROM, &next_received);
        (listing("partners", words.received, &received), older)
    });
    let of_ministry = (listing("", words.own, &own), next_part(context, words.older_own, OWN_FROM, &next_own));
    let page = Register {
        intro: target.as_ref().map_or(words.intro.to_owned(), |it| fill(words.choose, &[&it.cell.text])),
        new: (context.person.role == Role::Operator && target.is_none()).then_some(words.new),
        more: is_part.then_some(words.more),
        search,
        listings: [of_ministry].into_iter().chain(of_partners).collect(),
    };
    let marking = HighestMarking::of(own.iter().chain(&received).map(|record| record.banner.as_str()));
    PageContent::new(Evidence::list_title(language), marking.and(&targets::marking(target.as_slice())), &page)
}

/// The link to the part of one list that begins at `position`. The search and the other list stay as they are.
fn next_part(context: &RequestContext, text: &'static str, name: &str, position: &str) -> Option<Cell> {
    let values = [Search::NAME, ABOUT, OWN_FROM, RECEIVED_FROM]
        .map(|field| (field, if field == name { position } else { context.query_value(field) }));
    let to = address("/evidence", values.into_iter().filter(|(_, value)| !value.is_empty()));
    (!position.is_empty()).then(|| Cell::link(text, to))
}
