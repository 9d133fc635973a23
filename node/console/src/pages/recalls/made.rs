//! The status of a recall by this ministry: what each partner has replied.

use comity_client::answer::{Recall, RecallParty, RecallPartyState, Record, RecordFilter};
use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage, address_of};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    in_dossier: "This record is in a dossier for {}. The recall does not reach that authority: inform it yourselves.", "Ce document figure dans un dossier destiné à {}. Le rappel ne parvient pas à cette autorité : informez-la vous-mêmes.";
    title: "Recall of a record", "Rappel d’un document";
    complete_lead: "Every partner that received this record has confirmed that its node has destroyed it.", "Tous les partenaires ayant reçu ce document ont confirmé sa destruction par leur nœud.";
    awaited_lead: "Some partners have not yet replied. Their nodes receive the recall as soon as they connect to yours. If a partner remains unreachable, contact it through another channel.", "Certains partenaires n’ont pas encore répondu. Leur nœud reçoit le rappel dès qu’il se connecte au vôtre. Si un partenaire reste injoignable, contactez-le par un autre canal.";
    remains_warning: "At least one partner has replied that a copy still exists. Take the matter up with it directly if necessary.", "Au moins un partenaire a répondu qu’une copie subsiste. Au besoin, prenez directement contact avec lui.";
    reason_erased: "Its reason is not kept, because the record has been erased. Ask the partner for it.",
        "Son motif n’est pas conservé, le document ayant été effacé. Demandez-le au partenaire.";
    complete: "Destroyed by all partners", "Détruit par tous les partenaires";
    awaited: "Awaiting replies", "En attente de réponses";
    remains: "Copies remain", "Des copies subsistent";
    replies: "Replies: {} of {}", "Réponses : {} sur {}";
    by: "Requested by", "Demandé par";
    at_home: "not disclosed to partners", "non communiqué aux partenaires";
    parties: "Partners that received the record", "Partenaires ayant reçu le document";
    party: "Partner", "Partenaire";
    reply: "Reply", "Réponse";
    backups: "Days it stays in backups", "Jours de maintien dans les sauvegardes";
    destroyed: "Destroyed", "Copie détruite";
    retained: "Retained", "Copie conservée";
    cannot_comply: "Cannot comply", "Exécution impossible";
    notified: "Notified, no reply yet", "Notifié, sans réponse";
    not_reached: "Not yet notified", "Pas encore notifié";
    unreachable: "Unreachable", "Injoignable";
} }

pub(super) fn status(language: Language, recall: &Recall) -> Cell {
    let (words, all) = (Words::of(language), recall.parties.len());
    let answered = recall.parties.iter().filter(|party| party.has_answered()).count();
    let tag = if recall.parties.iter().any(RecallParty::has_copy) || !recall.dossiers.is_empty() {
        Cell::tag(words.remains, Tone::Alarm)
    } else if answered < all {
        Cell::tag(words.awaited, Tone::Active)
    } else {
        Cell::tag(words.complete, Tone::Calm)
    };
    tag.note(fill(words.replies, &[&answered.to_string(), &all.to_string()]))
}

pub(super) async fn show(context: &RequestContext, id: RecordId) -> Result<PageContent, Problem> {
    let (language, words, common) =
        (context.language, Words::of(context.language), record_page::Words::of(context.language));
    let recall = Recall::get(context.node(), id).await?;
    // The reason has the marking of the recall, which is a record itself.
    let filter = RecordFilter { id_prefix: recall.id.to_string(), ..RecordFilter::of_kind(RecordKind::Recall) };
    let (marked, _) = Record::list(context.node(), &filter, 1).await?;
    let has_copies = recall.parties.iter().any(RecallParty::has_copy);
    let lead = match (recall.parties.iter().all(RecallParty::has_answered), has_copies) {
        (false, _) => words.awaited_lead,
        (true, false) if !recall.parties.is_empty() => words.complete_lead,
        (true, _) => "",
    };
    let rows = recall.parties.iter().map(|party| row(language, party)).collect();
    let parties = Table::new(language, words.parties, &[words.party, words.reply, common.date, words.backups], rows);
    let record = recall.record.to_string();
    let dossiers = recall.dossiers.iter().map(|to| fill(words.in_dossier, &[&to.to_string()]));
    let page = RecordPage {
        lead: lead.to_owned(),
        warning: dossiers.chain(has_copies.then(|| words.remains_warning.to_owned())).collect::<Vec<_>>().join(" "),
        about: vec![
            Fact::new(common.record, Cell::link(&record, address_of(recall.record).unwrap_or_default())),
            Fact::new(common.date, language.time(recall.start_time)),
            Fact::new(words.by, context.colleague(&recall.author.to_string())),
            Fact::new(common.reason, Cell::from(&recall.reason).note(words.at_home)),
        ],
        listings: vec![context.listing(parties)],
        ..RecordPage::default()
    };
    let banners = marked.iter().map(|record| record.banner.as_str()).chain([recall.banner.as_str()]);
    let marking = HighestMarking::of(banners.filter(|banner| !banner.is_empty()));
    let content = PageContent::new(words.title, marking, &page)?.status(status(language, &recall).note(""));
    Ok(content.warning_of(language, &recall.grants))
}

fn row(language: Language, party: &RecallParty) -> Vec<Cell> {
    let words = Words::of(language);
    let (reply, tone) = match party.state {
        RecallPartyState::Destroyed => (words.destroyed, Tone::Calm),
        RecallPartyState::Retained => (words.retained, Tone::Alarm),
        RecallPartyState::CannotComply => (words.cannot_comply, Tone::Alarm),
        RecallPartyState::Notified => (words.notified, Tone::Active),
        RecallPartyState::NotReachedYet => (words.not_reached, Tone::Active),
        RecallPartyState::Unreachable => (words.unreachable, Tone::Waiting),
        RecallPartyState::Unknown => (record_page::Words::of(language).unknown, Tone::Neutral),
    };
    let is_destroyed = party.state == RecallPartyState::Destroyed;
    vec![
        language.member(party.party.as_str()).into(),
        Cell::tag(reply, tone).note(if party.is_reason_erased() { words.reason_erased } else { &party.reason }),
        party.answer_time.map(|at| language.time(Some(at))).unwrap_or_default().into(),
        if is_destroyed { party.backup_days.to_string().into() } else { Cell::default() },
    ]
}
