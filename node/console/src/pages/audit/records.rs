//! The records that the log names in a period, from which the auditor picks one.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};

use askama::Template;
use comity_client::accesses::{Access, AccessFilter, each};
use comity_client::answer::Titles;
use comity_core::audit::access::Outcome;
use comity_core::{RecordId, Timestamp};
use jiff::SignedDuration;

use super::question::{self, Kind, Question};
use super::readers::OPENINGS;
use super::{rows, unverified};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Form, Item, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// The most records on the page.
const SHOWN_MAX: usize = 2_000;
/// The most records that are counted. Later ones are left out.
const COUNTED_MAX: usize = 200_000;
/// The period until the auditor chooses one.
const FIRST_PERIOD: SignedDuration = SignedDuration::from_hours(30 * 24);
/// The call for this page's own titles, which would make every record recent.
const OWN_CALL: &str = "AuditService/ListAuditedTitles";

texts! { struct Words {
    intro: "Choose a record to see who has had access to it.", "Choisissez un document pour savoir qui y a eu accès.";
    recent: "Records accessed in the last 30 days", "Documents consultés au cours des 30 derniers jours";
    in_period: "Records accessed in this period", "Documents consultés au cours de cette période";
    record: "Record", "Document";
    originator: "Originator", "Émetteur";
    opened: "Times opened", "Nombre d’ouvertures";
    last: "Last access", "Dernier accès";
    too_many: "Only {} records are listed. Choose a shorter period to see the others.", "Seuls {} documents sont affichés. Choisissez une période plus courte pour voir les autres.";
    period: "Choose another period", "Choisir une autre période";
    show: "Show records", "Afficher les documents";
    by_number: "Search by reference number", "Rechercher par numéro de référence";
} }

#[derive(Template)]
#[template(path = "audit/records.html")]
struct Page {
    words: &'static Words,
    listing: Listing,
    notes: Vec<String>,
    form: Form,
    fields: Vec<Item>,
}

/// How often a record was opened, and when it was last accessed in any way.
type AccessCounts = HashMap<RecordId, (u64, Timestamp)>;

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let chosen = Question::asked(context, Kind::Records)?.filter(|_| context.query.raw("since").is_some());
    let (caption, filter) = match chosen {
        Some(question) => (words.in_period, question.filter),
        None => {
            let since = jiff::Timestamp::now().checked_sub(FIRST_PERIOD).ok();
            (words.recent, AccessFilter { since, ..AccessFilter::default() })
        }
    };
    let mut accessed = AccessCounts::new();
    let unsearched = each(context.node(), &filter, |access| count(&mut accessed, access)).await;
    let unsearched = unsearched.map_err(|error| unverified::not_read(language, error))?;
    let mut accessed = Vec::from_iter(accessed);
    accessed.sort_unstable_by_key(|(id, (_, last))| Reverse((*last, *id)));
    let too_many = (accessed.len() > SHOWN_MAX).then(|| fill(words.too_many, &[&SHOWN_MAX.to_string()]));
    accessed.truncate(SHOWN_MAX);
    let titles = Titles::get(context.node(), accessed.iter().map(|(id, _)| *id)).await?;
    let cells = accessed.into_iter().map(|(id, (opened, last))| -> Vec<Cell> {
        vec![
            rows::record(language, &titles, id),
            language.member(id.originator().as_str()).into(),
            opened.to_string().into(),
            language.time(Some(last.to_jiff())).into(),
        ]
    });
    let table =
        Table::new(language, caption, &[words.record, words.originator, words.opened, words.last], cells.collect());
    let page = Page {
        words,
        listing: context.listing(table),
        notes: too_many.into_iter().chain(rows::notes(language, &titles, unsearched)).collect(),
        form: context.form(),
        fields: question::fields(context, Kind::Records).await?,
    };
    PageContent::new(Kind::Records.title(language), HighestMarking::of(titles.banners()), &page)
}

fn count(accessed: &mut AccessCounts, access: &Access) {
    let record = &access.record;
    // A refused call may name a record that does not exist.
    if record.outcome != Outcome::Allowed || record.action == OWN_CALL || record.begun_call().is_some() {
        return;
    }
    let is_shown = |view: &str| view != "no_title" && !access.refuses(view);
    let shown = record.touched.iter().filter(|touched| touched.view.as_deref().is_none_or(is_shown));
    let mut ids = BTreeMap::<RecordId, bool>::new();
    for touched in shown {
        let Ok(id) = touched.resource.parse::<RecordId>() else { continue };
        // Whoever approves a vote reads the tabled text, not the proposal.
        *ids.entry(id).or_default() |= touched.view.as_deref() != Some("public_part");
    }
    for (id, is_record_itself) in ids {
        if accessed.len() < COUNTED_MAX || accessed.contains_key(&id) {
            let (opened, last) = accessed.entry(id).or_insert((0, record.at));
            *opened += u64::from(is_record_itself && OPENINGS.contains(&record.action.as_str()));
            *last = record.at;
        }
    }
}
