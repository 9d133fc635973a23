//! Shows who will read which parts of a proposal before it is shared: the public and each partner.

use askama::Template;
use comity_client::answer::{Reached, Record};
use comity_core::document::{Document, SourcesBody};
use comity_core::proposal::Proposal;
use comity_proto::v1;

use super::common_words::{common_words, in_public};
use super::record::own_proposal;
use crate::case::Case;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Table, Tone};
use crate::problem::Problem;
use crate::roster;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Who will read what of the proposal on {}", "Qui lira quoi de la proposition concernant {}";
    intro: "Nothing is sent by looking. Choose somebody to see exactly what they would see.", "Consulter ceci n’envoie rien. Choisissez quelqu’un pour voir exactement ce qu’il verrait.";
    readers: "Readers", "Lecteurs";
    who: "Who", "Qui";
    sees: "What they would see", "Ce qu’il verrait";
    when: "When", "Quand";
    public: "Everybody", "Tout le monde";
    public_sees: "the part for publication", "la partie destinée à la publication";
    public_when: "once the states have adopted it; all states as soon as you lay it before them", "une fois que les États l’ont adoptée ; tous les États dès que vous la leur soumettez";
    partner_when: "once you show it to them, and a second person has approved that", "une fois que vous la lui montrez et qu’une seconde personne l’a approuvé";
    shown_now: "now: it is shown to them", "maintenant : elle lui est montrée";
    never: "never, as it stands", "jamais, en l’état";
    discover: "that it exists, and its marking", "son existence et son marquage";
    read: "the text with your assessment, without your sources", "le texte avec votre évaluation, sans vos sources";
    read_sources: "the text with your assessment and your sources", "le texte avec votre évaluation et vos sources";
    nothing: "nothing", "rien";
    by_marking: "The proposal’s marking does not name them.", "Le marquage de la proposition ne le nomme pas.";
    by_rules: "Your ministry’s rules for them do not allow it.", "Les règles de votre ministère à son égard ne le permettent pas.";
    nobody: "Nobody else sees anything of it, nor that it exists.", "Personne d’autre n’en voit quoi que ce soit, ni qu’elle existe.";
    exactly: "Exactly this is what {} would see", "Voici exactement ce que verrait : {}";
    common: "Words that also stand in your assessment or your sources are marked.", "Les mots qui figurent aussi dans votre évaluation ou vos sources sont surlignés.";
} }

/// The value for the public in the address. Partners have their codes.
const PUBLIC: &str = "public";

#[derive(Template)]
#[template(path = "proposals/preview.html")]
struct Preview {
    words: &'static Words,
    readers: Table,
    /// The chosen reader, and what they see.
    exactly: String,
    has_common: bool,
    case: Option<Case>,
    marking: String,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (record, proposal) = own_proposal(visit).await?;
    let others = roster::others(visit).await?;
    let named = |party: &String| proposal.marking.releasable_to.iter().any(|it| it.as_str() == party);
    let reached = reached(visit, &record, others.iter().filter(|party| named(party)).cloned().collect()).await?;
    let here = |reader: &str| format!("{}?as={reader}", visit.path);
    let public = Cell::link(words.public, here(PUBLIC));
    let mut rows = vec![vec![public, words.public_sees.into(), words.public_when.into()]];
    rows.extend(others.iter().map(|party| {
        let name = language.member(party);
        let sees = reached.iter().find(|it| it.party == *party).map(|it| it.sees.as_str());
        let is_shown = record.shared_with.contains(party);
        let when = if is_shown { words.shown_now } else { words.partner_when };
        match sees {
            None => vec![name.into(), Cell::tag(words.nothing, Tone::Calm).note(words.by_marking), words.never.into()],
            Some("") => {
                vec![name.into(), Cell::tag(words.nothing, Tone::Calm).note(words.by_rules), words.never.into()]
            }
            Some("discover") => vec![Cell::link(name, here(party)), words.discover.into(), when.into()],
            Some("read") => vec![Cell::link(name, here(party)), words.read.into(), when.into()],
            Some(_) => vec![Cell::link(name, here(party)), words.read_sources.into(), when.into()],
        }
    }));
    let reader = visit.asked("as");
    let sees = reached.iter().find(|it| it.party == reader).map(|it| it.sees.as_str()).unwrap_or_default();
    let common = common_words(&proposal);
    let case = match (reader, sees) {
        (PUBLIC, _) => Some(Case::new(language, &proposal.public_part())),
        (_, "read") => Some(Case::released(language, proposal.read_body())),
        (_, "read_sources") => Some(with_sources(visit, &proposal)),
        _ => None,
    };
    let name = if reader == PUBLIC { words.public } else { language.member(reader) };
    let sees_something = reader == PUBLIC || !sees.is_empty();
    let page = Preview {
        words,
        readers: Table::new(language, words.readers, &[words.who, words.sees, words.when], rows),
        exactly: if sees_something { fill(words.exactly, &[name]) } else { String::new() },
        has_common: case.is_some() && !in_public(&proposal, &common).is_empty(),
        case: case.map(|case| case.mark(&common)),
        marking: if sees == "discover" { record.banner.clone() } else { String::new() },
    };
    let title = fill(words.title, &[proposal.subject.primary_name()]);
    PageContent::new(title, HighestMarking::of([record.banner.as_str()]), &page)
}

/// The parts that the node would release, made by the same functions.
fn with_sources(visit: &Visit, proposal: &Proposal) -> Case {
    let case = Case::released(visit.language, proposal.read_body());
    match Document::Proposal(Box::new(proposal.clone())).sources_body() {
        SourcesBody::Sources(sources) => case.with_sources(visit.language, &sources),
        _ => case,
    }
}

/// What partners would see according to the policies. The node only gives this for partners in the marking.
async fn reached(visit: &Visit, record: &Record, parties: Vec<String>) -> Result<Vec<Reached>, Problem> {
    if parties.is_empty() {
        return Ok(Vec::new());
    }
    let records = vec![v1::RecordVersion { id: record.id.clone(), etag: record.etag.clone() }];
    let request = v1::ShareRecordsRequest { records, parties, ..Default::default() };
    Ok(Reached::preview(visit.node(), request).await?)
}
