//! The search box of every page: it opens what an id or a number stands for, or finds entries and work by name.
//!
//! INVARIANT: it is a form that is posted, so that a name which the agreed list lacks is in no address, and so not in
//! the browser's history.

use askama::Template;
use comity_client::answer::{Ballot, BallotError, Entry, PersonalDataHit, PersonalDataHits, Titles};
use comity_core::messages::reason::Reason;
use comity_core::messages::rpc::Rpc;
use comity_core::personal_data::holdings::Place;
use comity_core::records::document::Title;
use comity_core::subjects::subject::SubjectKind;
use comity_core::{RecordId, Role};
use comity_names::NameSearch;

use super::list::entry;
use super::record_page::address_of;
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Cell, Search, Table};
use crate::list::entry_search;
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: PATH,
    call: Rpc::named("NodeService/GetNodeStatus"),
    in_navigation: None,
    show: |context| Box::pin(std::future::ready(show(context, "", &[], None))),
    send: Some(|context| Box::pin(send(context))),
}];

texts! { struct Words {
    title: "Search", "Recherche";
    nothing: "Nothing was found for “{}”.", "Aucun résultat pour « {} ».";
    similar: "These entries of the agreed list have that number, or a similar name:",
        "Ces inscriptions de la liste commune portent ce numéro, ou un nom proche :";
    no_list: "Your node does not hold the agreed list. Search it on the public site.",
        "Votre nœud ne détient pas la liste commune. Consultez-la sur le site public.";
    what: "The search box at the top of each page finds:", "Le champ de recherche, en haut de chaque page, trouve :";
    names: "a name on the agreed list, or a part of it, in any spelling",
        "un nom de la liste commune, ou une partie de ce nom, quelle qu’en soit la graphie";
    entries: "the number of an entry, such as CW-2026-0001, or of a listed person’s passport",
        "le numéro d’une inscription, comme CW-2026-0001, ou celui du passeport d’une personne inscrite";
    ids: "the number of a record, an approval or a ballot that you may see",
        "le numéro d’un document, d’une demande d’approbation ou d’un scrutin auquel vous avez accès";
    not_screened: "It searches neither other texts nor official lists, and so clears nobody.",
        "Il ne cherche ni dans les autres textes ni dans les listes officielles, et ne met donc personne hors de \
        cause.";
    screen: "Screen a name", "Vérifier un nom";
    work: "Cases, evidence and open ballots", "Dossiers, preuves et scrutins ouverts";
    found: "Name or title", "Nom ou titre";
    kind: "Type", "Nature";
    marking: "Marking", "Marquage";
    ballot: "Open ballot", "Scrutin ouvert";
    withdrawn: "withdrawn or recalled", "retrait ou rappel";
    more: "There are more. Enter more of the name to find them.",
        "Il y en a d’autres. Précisez le nom pour les trouver.";
    all_entries: "See them on the agreed list", "Les voir dans la liste commune";
    results: "Results for “{}”", "Résultats pour « {} »";
    titles: "the title or the subject’s name of a proposal, an incident, an evidence reference or an open ballot, \
        within your clearance",
        "le titre d’une proposition, d’un incident ou d’une référence de preuve, ou le nom visé par une \
        proposition ou un scrutin ouvert, dans la limite de votre habilitation";
    every_text: "Search all texts", "Chercher dans tous les textes";
} }

pub(crate) const PATH: &str = "/search";
/// The name of the field in `page.html`.
const FIELD: &str = "name_or_number";
/// Each one that is shown is logged as read.
const WORK_MAX: usize = 30;
/// They are of Crockford's base 32.
const APPROVAL_DIGITS: usize = 8;
/// A shorter word of hexadecimal digits is not taken for the beginning of a ballot's id.
const BALLOT_DIGITS_MIN: usize = 8;

#[derive(Template)]
#[template(path = "search.html")]
struct Explanation {
    words: &'static Words,
    /// Empty before a search.
    lead: String,
    entries: Vec<Cell>,
    /// The address of the list with this name, if it may be in one.
    all_entries: Option<String>,
    work: Option<Table>,
    has_more: bool,
    has_list: bool,
    can_read_records: bool,
}

fn show(
    context: &RequestContext,
    typed: &str,
    entries: &[Entry],
    work: Option<&PersonalDataHits>,
) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let holdings = work.map(|work| work.holdings.as_slice()).unwrap_or_default();
    let lead = if entries.is_empty() && holdings.is_empty() { words.nothing } else { words.results };
    let link = |entry: &Entry| {
        Cell::link(entry::name(entry), format!("/list/{}", entry.id)).note(entry::status(language, entry).text)
    };
    let rows = Vec::from_iter(holdings.iter().map(|holding| row(language, holding)));
    let columns = [words.found, words.kind, words.marking];
    let page = Explanation {
        words,
        lead: if typed.is_empty() { String::new() } else { fill(lead, &[typed]) },
        entries: entries.iter().map(link).collect(),
        all_entries: of_listed_name(typed, entries),
        work: (!rows.is_empty()).then(|| Table::new(language, words.work, &columns, rows)),
        has_more: work.is_some_and(|work| work.total > WORK_MAX as u64),
        has_list: context.node().row().voting,
        can_read_records: can_read_records(context),
    };
    let banners = holdings.iter().map(|holding| holding.banner.as_str()).filter(|banner| !banner.is_empty());
    let of_ballots = HighestMarking::not_public(holdings.iter().any(|holding| holding.place == Place::Ballot));
    PageContent::new(words.title, HighestMarking::of(banners).and(&of_ballots), &page)
}

fn row(language: Language, found: &PersonalDataHit) -> Vec<Cell> {
    let words = Words::of(language);
    let title = language.title(&found.title);
    let Ok(id) = found.id.parse::<RecordId>() else {
        return vec![Cell::link(title, format!("/ballots/{}", found.id)), words.ballot.into(), Cell::default()];
    };
    let kind = Cell::from(capitalised(&language.term("record", id.kind().as_str())));
    vec![
        Cell::link(title, address_of(id).unwrap_or_default()).note(language.member(id.originator().as_str())),
        kind.note(if found.ended.is_some() { words.withdrawn } else { "" }),
        Cell::marking(&found.banner),
    ]
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let typed = context.typed(FIELD);
    let id = as_id(typed);
    let found = if let Ok(record) = id.parse() {
        of_record(context, record).await?
    } else if is_approval(&id) && !typed.contains(' ') {
        Some(format!("/approvals/{id}"))
    } else if id.is_empty() {
        None
    } else {
        return Box::pin(search(context, typed, &id)).await;
    };
    Ok(match found {
        Some(to) => Done::go_on(to),
        None => Done::show(show(context, typed, &[], None)?),
    })
}

/// For a name, or the number of an entry or a ballot.
async fn search(context: &RequestContext, typed: &str, id: &str) -> Result<Done, Problem> {
    let mut entries = Vec::new();
    if context.node().row().voting {
        (entries, _) = entry_search::page(context, typed, true, entry_search::CHOICES_MAX, "").await?;
        let numbered = if entries.is_empty() { of_ballot(context, id).await? } else { of_number(typed, &entries) };
        if let Some(to) = numbered {
            return Ok(Done::go_on(to));
        }
    }
    let mut work = None;
    if can_read_records(context) && NameSearch::new(typed).is_some() {
        work = Some(PersonalDataHits::find_work(context.node(), typed, WORK_MAX).await?).filter(|work| work.total > 0);
    }
    Ok(match of_listed_name(typed, &entries) {
        Some(to) if work.is_none() => Done::go_on(to),
        _ => Done::show(show(context, typed, &entries, work.as_ref())?),
    })
}

/// An id as it is pasted from a letter: in any case, with other dashes, and with punctuation around it.
fn as_id(typed: &str) -> String {
    let parts = typed.split(|c: char| !c.is_alphanumeric()).filter(|part| !part.is_empty());
    Vec::from_iter(parts).join("-").to_ascii_uppercase()
}

/// The type of these ids takes almost any word, also a name.
fn is_approval(id: &str) -> bool {
    id.strip_prefix("A-").is_some_and(|rest| rest.len() == APPROVAL_DIGITS && !rest.contains(['-', 'I', 'L', 'O', 'U']))
}

fn can_read_records(context: &RequestContext) -> bool {
    matches!(context.person.role, Role::Operator | Role::Approver)
}

/// The page of a record answers alike for one that is hidden and one that does not exist.
async fn of_record(context: &RequestContext, id: RecordId) -> Result<Option<String>, Problem> {
    if !can_read_records(context) {
        let question = address("/audit/record", [("record", id.to_string().as_str())]);
        return Ok((context.person.role == Role::Auditor).then_some(question));
    }
    if let Some(to) = address_of(id) {
        return Ok(Some(to));
    }
    let titles = Titles::get(context.node(), [id]).await?;
    Ok(titles.of(id).and_then(|found| match found.title.code.as_ref()? {
        Title::Opinion { proposal, .. } | Title::CoveringNote { proposal } => {
            Some(format!("/cases/{proposal}#questions"))
        }
        Title::DelistingRequest { .. } => Some(format!("/requests/{id}")),
        Title::DelistingRefusal { request } => Some(format!("/requests/{request}")),
        Title::Inquiry { .. } => Some(format!("/inquiries/{id}")),
        Title::InquiryAnswered { inquiry } | Title::InquiryDeclined { inquiry } => {
            Some(format!("/inquiries/{inquiry}"))
        }
        _ => None,
    }))
}

fn of_number(typed: &str, found: &[Entry]) -> Option<String> {
    let number = entry_search::entry_number(typed)?;
    found.iter().any(|entry| entry.id == number).then(|| format!("/list/{number}"))
}

/// A name leads to the list even if it finds one entry, because that may be somebody with a similar name. `None` if the
/// text is more than a part of a listed name.
fn of_listed_name(typed: &str, found: &[Entry]) -> Option<String> {
    let search = NameSearch::new(typed)?;
    let is_listed = found.iter().any(|it| search.is_in(&it.subject, it.subject_kind.unwrap_or(SubjectKind::Person)));
    is_listed.then(|| address("/list", [("all", "yes"), (Search::NAME, typed)]))
}

async fn of_ballot(context: &RequestContext, digits: &str) -> Result<Option<String>, Problem> {
    let is_id = digits.len() >= BALLOT_DIGITS_MIN && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    if !is_id || !can_read_records(context) {
        return Ok(None);
    }
    match Ballot::find(context.node(), &digits.to_ascii_lowercase()).await {
        Ok(ballot) => Ok(Some(format!("/ballots/{}", ballot.id))),
        Err(BallotError::Call(error)) if matches!(error.reason(), Some(Reason::NotFound | Reason::FieldInvalid)) => {
            Ok(None)
        }
        Err(BallotError::Call(error)) => Err(error.into()),
        Err(BallotError::Wrong(error)) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_read_as_it_is_pasted() {
        assert_eq!(as_id("(fr\u{2011}p\u{2013}8k3m9qxt2v4n6r7w)."), "FR-P-8K3M9QXT2V4N6R7W");
        assert_eq!(as_id("a-7K3M9QXT\u{200b}"), "A-7K3M9QXT");
        let ids = ["A-7K3M9QXT", "A-HUSSAINI", "A-7K3", "KESSARIN-HALIM"];
        assert_eq!(ids.map(is_approval), [true, false, false, false]);
    }
}
