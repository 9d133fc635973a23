//! Shows who will read which parts of a proposal before it is shared: the public and each partner.

use askama::Template;
use comity_client::answer::{AccessLevel, Record, ReleasePreview, ShareRequest};
use comity_core::MemberId;
use comity_core::records::document::{Document, SourcesBody};
use comity_core::records::proposal::Proposal;
use comity_core::records::secret_overlap::{common_words, in_public};

use super::record::own_proposal;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::editor::marking;
use crate::pages::editor::step::Draft as _;
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { struct Words {
    title: "Who will read what: {}", "Qui lira quoi : {}";
    intro: "Select a reader to preview exactly what they would see. Previewing sends nothing.", "Sélectionnez un lecteur pour afficher exactement ce qu’il verrait. Cet aperçu n’envoie rien.";
    readers: "Readers", "Lecteurs";
    who: "Reader", "Lecteur";
    sees: "What they would see", "Ce qu’il verrait";
    when: "When", "Quand";
    public: "The public", "Le public";
    public_sees: "the public part", "la partie publique";
    public_when: "on adoption; all states receive it on tabling", "dès l’adoption ; tous les États la reçoivent dès le dépôt";
    partner_when: "once you share it, with a second person’s approval", "dès le partage, après approbation par une seconde personne";
    shared_now: "now: it is already shared", "dès à présent : elle est déjà partagée";
    never: "not as things stand", "pas en l’état";
    after_upgrade: "once it is shared and their node is upgraded", "une fois la proposition partagée et son nœud mis à niveau";
    unknown: "a part that this version of the console cannot display", "une partie que cette version de la console ne peut pas afficher";
    discover: "that it exists, and its marking", "son existence et son marquage";
    read: "the text with your assessment, without your sources", "le texte avec votre évaluation, sans vos sources";
    read_sources: "the text with your assessment and your sources", "le texte avec votre évaluation et vos sources";
    nothing: "nothing", "rien";
    by_marking: "The proposal is not marked as releasable to this partner.", "Le marquage de la proposition n’autorise pas sa communication à ce partenaire.";
    nobody: "No other partner can see the proposal or know that it exists.", "Aucun autre partenaire ne peut consulter la proposition ni en connaître l’existence.";
    exactly: "Preview for {}", "Aperçu pour {}";
    common: "Words that also appear in your assessment or your sources are highlighted.", "Les mots qui figurent aussi dans votre évaluation ou vos sources sont surlignés.";
} }

/// The value for the public in the address. Partners have their codes.
const PUBLIC: &str = "public";

#[derive(Template)]
#[template(path = "proposals/preview.html")]
struct Preview {
    words: &'static Words,
    readers: Table,
    change_marking: Cell,
    /// The chosen reader, and what they see.
    exactly: String,
    has_common: bool,
    case: Option<Case>,
    marking: String,
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (record, proposal) = own_proposal(context).await?;
    let others = roster::others(context).await?;
    let named = others.iter().copied().filter(|party| proposal.marking.releasable_to.contains(party));
    let reached = release_previews(context, &record, named.collect()).await?;
    let here = |reader: &str| format!("{}?as={reader}", context.path);
    let public = Cell::link(words.public, here(PUBLIC));
    let mut rows = vec![vec![public, words.public_sees.into(), words.public_when.into()]];
    rows.extend(others.iter().map(|party| {
        let name = language.member(party.as_str());
        let nothing =
            |why: String, when: &str| vec![name.into(), Cell::tag(words.nothing, Tone::Neutral).note(why), when.into()];
        let Some(reached) = reached.iter().find(|it| it.party == *party) else {
            return nothing(words.by_marking.to_owned(), words.never);
        };
        let sees = match reached.sees {
            AccessLevel::Nothing => {
                let why = reached.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle)).unwrap_or_default();
                return nothing(why, if reached.is_held_back() { words.after_upgrade } else { words.never });
            }
            AccessLevel::Discover => words.discover,
            AccessLevel::Read => words.read,
            AccessLevel::ReadSources => words.read_sources,
            AccessLevel::Unknown => words.unknown,
        };
        let when = if record.shared_with.contains(party) { words.shared_now } else { words.partner_when };
        vec![Cell::link(name, here(party.as_str())), sees.into(), when.into()]
    }));
    let reader = context.query_value("as");
    let sees = reached.iter().find(|it| it.party.as_str() == reader).map_or(AccessLevel::Nothing, |it| it.sees);
    let common = common_words(&proposal);
    let mut case = match sees {
        AccessLevel::Read => Some(Case::released(language, proposal.read_body())),
        AccessLevel::ReadSources => Some(with_sources(context, &proposal)),
        AccessLevel::Nothing | AccessLevel::Discover | AccessLevel::Unknown => {
            (reader == PUBLIC).then(|| Case::new(language, &proposal.public_part()))
        }
    };
    name_links(context, Vec::from_iter(&mut case)).await?;
    translations::mark_outdated(context, Vec::from_iter(&mut case), record.amends.as_ref()).await?;
    let name = if reader == PUBLIC { words.public.to_lowercase() } else { language.the(reader) };
    let sees_something = case.is_some() || sees == AccessLevel::Discover;
    let page = Preview {
        words,
        readers: Table::new(language, words.readers, &[words.who, words.sees, words.when], rows),
        change_marking: marking::link(language, &record, &context.path),
        exactly: if sees_something { fill(words.exactly, &[&name]) } else { String::new() },
        has_common: case.is_some() && !in_public(&proposal, &common).is_empty(),
        case: case.map(|case| case.mark(&common)),
        marking: if sees == AccessLevel::Discover { record.banner.clone() } else { String::new() },
    };
    let title = fill(words.title, &[proposal.subject.primary_name()]);
    let above = vec![
        (Proposal::list_title(language).to_owned(), Proposal::PATH.to_owned()),
        (proposal.name().to_owned(), format!("/proposals/{}", record.id)),
    ];
    Ok(PageContent::new(title, HighestMarking::of([record.banner.as_str()]), &page)?.breadcrumbs(above))
}

/// The parts that the node would release, made by the same functions.
fn with_sources(context: &RequestContext, proposal: &Proposal) -> Case {
    let case = Case::released(context.language, proposal.read_body());
    match Document::Proposal(Box::new(proposal.clone())).sources_body() {
        SourcesBody::Sources(sources) => case.with_sources(context.language, &sources),
        _ => case,
    }
}

/// What partners would see according to the policies. The node only gives this for partners in the marking.
async fn release_previews(
    context: &RequestContext,
    record: &Record,
    parties: Vec<MemberId>,
) -> Result<Vec<ReleasePreview>, Problem> {
    if parties.is_empty() {
        return Ok(Vec::new());
    }
    Ok(ShareRequest::one(record.id, Some(record.etag), parties).preview(context.node()).await?)
}
