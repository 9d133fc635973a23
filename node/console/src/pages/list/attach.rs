//! Adds a measure of this state to an entry. No ballot is needed.

use comity_client::answer::{self, Entry, EntryFilter};
use comity_core::Role;
use comity_core::list::{Command, EntryId, Measure};
use comity_core::proposal::PublicPart;
use comity_core::subject::Slug;

use super::entry::entry_of;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Choice, CompleteForm, Confirm, FormPage};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Add a measure against {}", "Ajouter une mesure visant {}";
    intro: "Each state decides on its own measures. Nobody votes on this; it is published with the entry.", "Chaque État décide de ses propres mesures. Personne ne vote à ce sujet ; la mesure est publiée avec l’inscription.";
    imposes: "What does your state impose?", "Qu’impose votre État ?";
    sought: "The entry calls for this.", "L’inscription le demande.";
    choose: "Choose from the measures that are offered.", "Choisissez parmi les mesures proposées.";
    legal_act: "Legal act", "Acte juridique";
    legal_act_hint: "As your official journal names it, such as “Arrêté du 3 février 2026”.", "Tel que le nomme votre journal officiel, par exemple « Arrêté du 3 février 2026 ».";
    programme: "Sanctions programme", "Régime de sanctions";
    programme_hint: "As your state calls it, such as “Chemical weapons”.", "Tel que votre État l’appelle, par exemple « Armes chimiques ».";
    reference: "Number on your state’s own list, if there is one", "Numéro sur la liste nationale, s’il existe";
    from: "In force from", "En vigueur à partir du";
    from_hint: "Such as 3 February 2026.", "Par exemple 3 février 2026.";
    until: "In force until, if that is known already", "En vigueur jusqu’au, si c’est déjà connu";
    sentence: "once a second person of your ministry has approved it, it is published for everybody. It can be ended later, and stays in the history.", "une fois approuvée par une seconde personne de votre ministère, la mesure est publiée pour tous. Elle peut être levée plus tard, et reste dans l’historique.";
    send: "Request approval", "Demander l’approbation";
} }

/// How many entries are searched for a programme that this state has named before.
const SEARCHED_MAX: usize = 50;
/// The most frequent measures.
const USUAL: [&str; 3] = ["asset_freeze", "travel_ban", "funds_ban"];

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(visit).await?;
    let part = entry.public_part.clone().and_then(|part| serde_json::from_value::<PublicPart>(part).ok());
    let sought: Vec<&str> = part.iter().flat_map(|part| &part.measures).map(|measure| measure.kind.as_str()).collect();
    let mut kinds: Vec<Choice> = Vec::new();
    for kind in sought.iter().copied().chain(USUAL).chain(Measure::KINDS) {
        let label = language.term("imposes", kind);
        // Some measures have two codes with the same name. Only one is offered.
        if !kinds.iter().any(|known| known.label == label) {
            let choice = Choice::new(kind, label);
            kinds.push(if sought.contains(&kind) { choice.note(words.sought).chosen() } else { choice });
        }
    }
    let programme = programme(visit, &entry).await?;
    let items = vec![
        visit.choices("measure.imposes", words.imposes, kinds).many().into(),
        visit.field("measure.legal_act", words.legal_act).hint(words.legal_act_hint).into(),
        visit.field("measure.programme", words.programme).hint(words.programme_hint).value(programme).into(),
        visit.field("measure.reference", words.reference).into(),
        visit.field("measure.from", words.from).hint(words.from_hint).into(),
        visit.field("measure.until", words.until).into(),
    ];
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = FormPage { intro: words.intro.to_owned(), ask: CompleteForm::new(visit.form(), items, confirm) };
    PageContent::new(fill(words.title, &[&entry.subject]), HighestMarking::default(), &page)
}

/// The programme that this state has named before, on this entry or on one of the first of the list. Empty if there is none.
async fn programme(visit: &Visit, entry: &Entry) -> Result<String, Problem> {
    let own = |entry: &Entry| {
        let measure = entry.measures.iter().rfind(|measure| measure.member == visit.person.member);
        measure.map(|measure| measure.programme.clone())
    };
    if let Some(programme) = own(entry) {
        return Ok(programme);
    }
    let (entries, _) = Entry::list(visit.node(), &EntryFilter::default(), SEARCHED_MAX).await?;
    Ok(entries.iter().rev().find_map(own).unwrap_or_default())
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let entry: EntryId = visit.parsed_id("id")?;
    let measure = typed_measure(visit)?;
    let approval = answer::Measure::attach(visit.node(), &entry, &measure).await?;
    let is_asked = |command: &Command| matches!(command, Command::AttachMeasure(attach) if attach.entry == entry && attach.measure == measure);
    signatures::deferred(visit, format!("/list/{entry}"), approval, is_asked).await
}

fn typed_measure(visit: &Visit) -> Result<Measure, Problem> {
    let date = |name: &str| visit.language.read_date(visit.typed(name)).map_err(|why| Problem::field(name, why));
    let optional = |name: &str| Some(visit.typed(name)).filter(|text| !text.is_empty()).map(str::to_owned);
    let imposes: Result<Vec<Slug>, _> = visit.typed.all("measure.imposes").map(str::parse).collect();
    // A measure needs an id that was never used. The id of the request is one.
    let unique: String = visit.request_id().chars().filter(char::is_ascii_alphanumeric).take(10).collect();
    let id = format!("{}-{}", visit.person.member, unique.to_ascii_uppercase());
    Ok(Measure {
        id: id.parse().map_err(|_| Problem::OldForm)?,
        programme: visit.typed("measure.programme").to_owned(),
        legal_act: visit.typed("measure.legal_act").to_owned(),
        reference: optional("measure.reference"),
        imposes: imposes.map_err(|_| Problem::field("measure.imposes", Words::of(visit.language).choose))?,
        from: date("measure.from")?,
        until: optional("measure.until").map(|_| date("measure.until")).transpose()?,
    })
}
