//! Adds a measure of this state to an entry. No ballot is needed.

use comity_client::answer::{self, Entry, EntryFilter};
use comity_core::Role;
use comity_core::list::{Command, EntryId, Measure};
use comity_core::subjects::subject::Slug;

use super::entry::entry_of;
use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, FormPage, Item};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Add a measure against {}", "Ajouter une mesure visant {}";
    intro: "Each state decides on its own measures, so there is no ballot. The measure is published with the entry.", "Chaque État décide de ses propres mesures, sans scrutin. La mesure est publiée avec l’inscription.";
    imposes: "What does your state impose?", "Qu’impose votre État ?";
    sought: "Sought in the listing.", "Mesure demandée dans l’inscription.";
    choose: "Choose from the measures that are offered.", "Choisissez parmi les mesures proposées.";
    legal_act: "Legal act", "Acte juridique";
    legal_act_hint: "As cited in your official gazette, for example “Arrêté du 3 février 2026”.", "Tel qu’il est cité dans votre journal officiel, par exemple « Arrêté du 3 février 2026 ».";
    programme: "Sanctions programme", "Régime de sanctions";
    programme_hint: "Its name in your state, for example “Chemical weapons”.", "Son intitulé dans votre État, par exemple « Armes chimiques ».";
    reference: "Reference on your national list (optional)", "Référence sur la liste nationale (facultatif)";
    from: "In force from", "En vigueur à partir du";
    from_hint: "For example, 3 February 2026.", "Par exemple 3 février 2026.";
    until: "In force until (optional)", "En vigueur jusqu’au (facultatif)";
    sentence: "the measure is published once a colleague has approved it. You can end it later, but it stays in the entry’s history.", "la mesure est publiée dès son approbation par un collègue. Vous pourrez la lever ensuite, mais elle restera dans l’historique de l’inscription.";
    send: "Request approval", "Demander l’approbation";
} }

/// How many entries are searched for a programme that this state has named before.
const SEARCHED_MAX: usize = 50;
/// The most frequent measures.
const USUAL: [&str; 3] = ["asset_freeze", "travel_ban", "funds_ban"];

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(context).await?;
    let part = entry.unchecked_text();
    let sought: Vec<&str> = part.iter().flat_map(|part| &part.measures).map(|measure| measure.kind.as_str()).collect();
    let mut items = fields(context, &sought, programme(context, std::slice::from_ref(&entry)).await?);
    items.push(context.field("measure.reference", words.reference).into());
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = FormPage { intro: words.intro.to_owned(), ask: CompleteForm::new(context.form(), items, confirm) };
    let breadcrumbs = vec![(entry.subject.clone(), format!("/list/{}", entry.id))];
    Ok(PageContent::new(fill(words.title, &[&entry.subject]), HighestMarking::default(), &page)?
        .breadcrumbs(breadcrumbs))
}

/// The fields of a measure that do not depend on its subject. The kinds that are `sought` come first, and are ticked.
pub(in crate::pages) fn fields(context: &RequestContext, sought: &[&str], programme: String) -> Vec<Item> {
    let words = Words::of(context.language);
    vec![
        context.choices("measure.imposes", words.imposes, kinds(context.language, sought)).many().into(),
        context.field("measure.legal_act", words.legal_act).hint(words.legal_act_hint).into(),
        context.field("measure.programme", words.programme).hint(words.programme_hint).value(programme).into(),
        context.field("measure.from", words.from).hint(words.from_hint).into(),
        context.field("measure.until", words.until).into(),
    ]
}

/// What a measure can impose.
pub(in crate::pages) fn kinds(language: Language, sought: &[&str]) -> Vec<Choice> {
    let words = Words::of(language);
    let mut kinds: Vec<Choice> = Vec::new();
    for kind in sought.iter().copied().chain(USUAL).chain(Measure::KINDS) {
        let label = language.term("imposes", kind);
        // Some measures have two codes with the same name. Only one is offered.
        if !kinds.iter().any(|known| known.label == label) {
            let choice =
                Choice { is_rare: !sought.contains(&kind) && !USUAL.contains(&kind), ..Choice::new(kind, label) };
            kinds.push(if sought.contains(&kind) { choice.note(words.sought).chosen() } else { choice });
        }
    }
    kinds
}

/// The programme that this state has named before, on these entries or on one of the first of the list. Empty if there is none.
pub(in crate::pages) async fn programme(context: &RequestContext, entries: &[Entry]) -> Result<String, Problem> {
    let own = |entry: &Entry| {
        let measure = entry.measures.iter().rfind(|measure| measure.member == context.person.member);
        measure.map(|measure| measure.programme.clone())
    };
    if let Some(programme) = entries.iter().find_map(own) {
        return Ok(programme);
    }
    let (entries, _) = Entry::list(context.node(), &EntryFilter::default(), SEARCHED_MAX).await?;
    Ok(entries.iter().rev().find_map(own).unwrap_or_default())
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let entry: EntryId = context.parsed_id("id")?;
    let measure = typed_measure(context)?;
    let approval = answer::measure::attach(context.node(), &entry, &measure).await?;
    let is_asked = |command: &Command| matches!(command, Command::AttachMeasure(attach) if attach.entry == entry && attach.measure == measure);
    signatures::pending_result(context, format!("/list/{entry}"), approval, is_asked).await
}

pub(in crate::pages) fn typed_measure(context: &RequestContext) -> Result<Measure, Problem> {
    let date = |name: &str| context.language.read_date(context.typed(name)).map_err(|why| Problem::field(name, why));
    let optional = |name: &str| Some(context.typed(name)).filter(|text| !text.is_empty()).map(str::to_owned);
    let imposes: Result<Vec<Slug>, _> = context.typed.all("measure.imposes").map(str::parse).collect();
    // A measure needs an id that was never used. The id of the request is one.
    let unique: String = context.request_id().chars().filter(char::is_ascii_alphanumeric).take(10).collect();
    let id = format!("{}-{}", context.person.member, unique.to_ascii_uppercase());
    Ok(Measure {
        id: id.parse().map_err(|_| Problem::OldForm)?,
        programme: context.typed("measure.programme").to_owned(),
        legal_act: context.typed("measure.legal_act").to_owned(),
        reference: optional("measure.reference"),
        imposes: imposes.map_err(|_| Problem::field("measure.imposes", Words::of(context.language).choose))?,
        from: date("measure.from")?,
        until: optional("measure.until").map(|_| date("measure.until")).transpose()?,
    })
}
