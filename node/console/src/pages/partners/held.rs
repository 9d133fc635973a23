//! What a partner holds of this ministry's records, by what was sent and acknowledged.

use comity_client::answer::{HeldRecords, Holder, Record, Titles};
use comity_core::sharing::holder::HolderState;
use comity_core::{MemberId, Role};

use super::describe::{record, sees};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Listing, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::record_page::{RecordPage, address_of, name_of};
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Records held by {}", "Documents détenus par {}";
    lead: "This follows from what your node has sent and what the partner’s node has acknowledged, whatever your \
        sharing policy says today.",
        "Cette liste repose sur ce que votre nœud a envoyé et sur les accusés de réception du nœud du partenaire, \
        quelle que soit votre politique de partage actuelle.";
    caption: "Records that this partner holds", "Documents détenus par ce partenaire";
    nothing: "This partner holds none of the records that you are cleared for.",
        "Ce partenaire ne détient aucun des documents pour lesquels vous êtes habilité.";
    clearance: "Records above your clearance are not listed.",
        "Les documents qui dépassent votre habilitation ne sont pas affichés.";
    incomplete: "This may be incomplete: your node has lost what it sent after the backup from which it was restored.",
        "Ces informations peuvent être incomplètes : votre nœud a perdu la trace de ce qu’il a envoyé après la \
        sauvegarde à partir de laquelle il a été restauré.";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    holds: "What it holds", "Ce qu’il détient";
    since: "Since", "Depuis le";
    status: "Status", "Statut";
    held_by: "Held by", "Détenu par";
    copy: "{}; since {}. {}.", "{} ; depuis le {}. {}.";
    earlier: "An earlier version: {}", "Une version antérieure : {}";
    lost: "A version that your node has lost: {}", "Une version que votre nœud a perdue : {}";
    acknowledged: "Receipt acknowledged", "Réception confirmée";
    sent: "Sent, not yet acknowledged", "Envoyé, réception non confirmée";
    retracting: "Still held: the retraction is not acknowledged", "Toujours détenu : le retrait n’est pas confirmé";
    retained: "A copy remains after the recall", "Une copie subsiste après le rappel";
    unknown: "Unknown to this version of the console", "Inconnu de cette version de la console";
    take_back: "Take records back", "Reprendre des documents";
} }

/// The name after `?` of the record from whose page the visitor comes.
pub(super) const RECORD: &str = "record";

/// The table of what a partner holds, with what must be said beside it.
pub(super) struct HeldRecordsTable {
    /// `None` if it holds nothing that the visitor is cleared for.
    pub(super) listing: Option<Listing>,
    pub(super) note: &'static str,
    /// Empty unless the table may be incomplete.
    pub(super) warning: &'static str,
    pub(super) marking: HighestMarking,
}

impl HeldRecordsTable {
    pub(super) async fn by(context: &RequestContext, party: MemberId) -> Result<Self, Problem> {
        let language = context.language;
        let words = Words::of(language);
        let HeldRecords { records, may_be_incomplete, .. } = HeldRecords::get(context.node(), party).await?;
        let titles = Titles::get(context.node(), records.iter().map(|held| held.id)).await?;
        let rows = records.iter().map(|held| {
            // Today's title must not stand beside the marking of an earlier version, which may be lower.
            let name = match titles.of(held.id).filter(|today| today.banner == held.banner) {
                Some(_) => Cell::link(name_of(language, &titles, held.id), address_of(held.id).unwrap_or_default())
                    .note(held.id.to_string()),
                None => record(language, held.id),
            };
            let view = sees(language, held.id, held.holder.view);
            let view = if held.holder.is_lost_version { fill(words.lost, &[&view]) } else { view };
            let (status, tone) = status(language, held.holder.state);
            vec![
                name,
                Cell::marking(&held.banner),
                view.into(),
                language.time(held.holder.since).into(),
                Cell::tag(status, tone),
            ]
        });
        let columns = [words.record, words.marking, words.holds, words.since, words.status];
        let table = Table::new(language, words.caption, &columns, rows.collect());
        Ok(Self {
            listing: (!records.is_empty()).then(|| context.named_listing("held", table)),
            note: if records.is_empty() { words.nothing } else { words.clearance },
            warning: if may_be_incomplete { words.incomplete } else { "" },
            marking: HighestMarking::of(records.iter().map(|held| held.banner.as_str()).chain(titles.banners())),
        })
    }
}

fn status(language: Language, state: HolderState) -> (&'static str, Tone) {
    let words = Words::of(language);
    match state {
        HolderState::Acknowledged => (words.acknowledged, Tone::Calm),
        HolderState::Sent => (words.sent, Tone::Active),
        HolderState::Retracting => (words.retracting, Tone::Waiting),
        HolderState::Retained => (words.retained, Tone::Alarm),
        HolderState::Unknown => (words.unknown, Tone::Neutral),
    }
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let party: MemberId = context.parsed_id("party")?;
    let HeldRecordsTable { listing, note, warning, marking } = HeldRecordsTable::by(context, party).await?;
    let chosen = Some((RECORD, context.query_value(RECORD))).filter(|(_, id)| !id.is_empty());
    let take_back = Cell::link(words.take_back, address(&format!("/partners/{party}/take-back"), chosen));
    let page = RecordPage {
        lead: words.lead.to_owned(),
        warning: warning.to_owned(),
        listings: Vec::from_iter(listing),
        note: note.to_owned(),
        links: Vec::from_iter((context.person.role == Role::Operator).then_some(take_back)),
        ..RecordPage::default()
    };
    let content = PageContent::new(fill(words.title, &[&context.language.the(party.as_str())]), marking, &page)?;
    Box::pin(content.with_undecided(context, format!("member/{party}"))).await
}

/// The address of the page with all that a partner holds, for a visitor who comes from a record.
pub(in crate::pages) fn address_from(party: MemberId, record: &Record) -> String {
    address(&format!("/partners/{party}/records"), [(RECORD, record.id.to_string().as_str())])
}

/// Who has an own record. `None` if nobody has.
pub(in crate::pages) fn fact(language: Language, record: &Record) -> Option<Fact> {
    let words = Words::of(language);
    let cell = |holder: &Holder| {
        let mut view = sees(language, record.id, holder.view);
        if holder.is_lost_version {
            view = fill(words.lost, &[&view]);
        } else if holder.version != record.etag {
            view = fill(words.earlier, &[&view]);
        }
        let note = fill(words.copy, &[&view, &language.time(holder.since), status(language, holder.state).0]);
        Cell::link(language.member(holder.party.as_str()), address_from(holder.party, record)).note(note)
    };
    let doubt = record.held_by_may_be_incomplete.then(|| Cell::from(words.incomplete));
    Fact::several(words.held_by, record.held_by.iter().map(cell).chain(doubt))
}
