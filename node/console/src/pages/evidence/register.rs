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
    more: "Each list shows 100 references at a time, the newest first. If you filter or sort a list, that covers \
        its newest 2,000 references. The search covers all.",
        "Chaque liste affiche 100 références à la fois, en commençant par les plus récentes. Le filtre et le tri d’une \
        liste portent sur ses 2 000 références les plus récentes, et la recherche sur l’ensemble.";
    older_own: "Older references of your ministry", "Références plus anciennes de votre ministère";
    older_received: "Older references of partners", "Références plus anciennes des partenaires";
    changed: "Last updated", "Dernière mise à jour";
} }

/// How many references of a list are read at once.
const PART_SIZE: usize = 100;
/// How many are read for a list that the person filters or sorts.
const FILTERED_MAX: usize = 2_000;

/// One of the page's two lists.
#[derive(Clone, Copy)]
struct List {
    key: &'static str,
    /// The name after `?` of the position where the list begins.
    from: &'static str,
}

const OWN: List = List { key: "", from: "from" };
const RECEIVED: List = List { key: "partners", from: "received_from" };

/// The references of a list that were read.
#[derive(Default)]
struct Part {
    records: Vec<Record>,
    /// Whether the list has newer or older references than these.
    has_others: bool,
    /// Where the next part begins. It is empty if there is none to link to.
    next: String,
}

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
    let mut own = read_part(context, OWN, &filter).await?;
    let target = Target::named(context, context.query_value(ABOUT)).await?;
    let mut search = context.search(words.search, words.search_hint);
    let mut received = Part::default();
    if target.is_some() {
        own.records.retain(is_editable);
        search = search.kept(&[(ABOUT, context.query_value(ABOUT))]);
    } else {
        received = read_part(context, RECEIVED, &RecordFilter { state: Some(RecordState::Received), ..filter }).await?;
    }
    let listing = |key, caption, part: &Part, statuses: &[&str]| {
        let mut table = related::table(context, caption, &part.records);
        table.columns.push(words.changed);
        for (row, record) in table.rows.iter_mut().zip(&part.records) {
            row.push(language.time(record.update_time).into());
            if let Some((name, target)) = row.first_mut().zip(target.as_ref()) {
                name.to = format!("{}/attach?{ABOUT}={}", name.to, target.link);
            }
        }
        let listing = context.named_listing(key, table);
        if part.has_others { listing.into_part(statuses) } else { listing }
    };
    let of_partners = target.is_none().then(|| {
        let older = next_part(context, words.older_received, RECEIVED, &received.next);
        (listing(RECEIVED.key, words.received, &received, &[]), older)
    });
    let older = next_part(context, words.older_own, OWN, &own.next);
    let of_ministry = (listing(OWN.key, words.own, &own, &related::own_statuses(language)), older);
    let page = Register {
        intro: target.as_ref().map_or(words.intro.to_owned(), |it| fill(words.choose, &[&it.cell.text])),
        new: (context.person.role == Role::Operator && target.is_none()).then_some(words.new),
        more: (own.has_others || received.has_others).then_some(words.more),
        search,
        listings: [of_ministry].into_iter().chain(of_partners).collect(),
    };
    let marking = HighestMarking::of(own.records.iter().chain(&received.records).map(|record| record.banner.as_str()));
    PageContent::new(Evidence::list_title(language), marking.and(&targets::marking(target.as_slice())), &page)
}

async fn read_part(context: &RequestContext, list: List, filter: &RecordFilter) -> Result<Part, Problem> {
    let is_filtered = context.is_filtered_or_sorted(list.key);
    let (size, from) = if is_filtered { (FILTERED_MAX, "") } else { (PART_SIZE, context.query_value(list.from)) };
    let (mut records, mut next) = Record::page(context.node(), filter, size, from).await?;
    // The node lists own records first, and no filter selects only those.
    if filter.state.is_none() && records.last().is_some_and(|last| last.state == RecordState::Received) {
        records.retain(|record| record.state != RecordState::Received);
        next.clear();
    }
    let has_others = !from.is_empty() || !next.is_empty();
    Ok(Part { records, has_others, next: if is_filtered { String::new() } else { next } })
}

/// The link to the part of one list that begins at `position`. The search and the other list stay as they are.
fn next_part(context: &RequestContext, text: &'static str, list: List, position: &str) -> Option<Cell> {
    let values = [Search::NAME, ABOUT, OWN.from, RECEIVED.from]
        .map(|field| (field, if field == list.from { position } else { context.query_value(field) }));
    let to = address("/evidence", values.into_iter().filter(|(_, value)| !value.is_empty()));
    (!position.is_empty()).then(|| Cell::link(text, to))
}
