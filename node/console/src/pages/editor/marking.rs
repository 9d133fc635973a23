//! The fields of a marking. Compartments and a national wording are not shown, and stay unchanged.

use comity_client::answer::Record;
use comity_core::records::marking::{Caveat, Handling, Marking, Tier};
use comity_core::{MemberId, RecordKind};

use super::input::{Group, Input};
use super::reader::FormReader;
use super::task_list::is_editable;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Cell, Choice, Item};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;
use crate::sharing::roster;

texts! { pub(crate) struct Words {
    title: "Marking and release", "Marquage et diffusion";
    readers: "The marking covers the whole record and limits who it can be shared with.", "Le marquage couvre l’ensemble du document et limite les partenaires avec lesquels il peut être partagé.";
    tier: "Classification", "Niveau de classification";
    releasable: "Releasable to", "Communicable aux partenaires suivants";
    releasable_hint: "Leave all unticked to keep it within your ministry. Ticking a partner sends nothing: sharing is a separate step.", "Ne cochez rien pour le réserver à votre ministère. Cocher un partenaire n’envoie rien : le partage est une étape distincte.";
    caveats: "Onward release", "Transmission à un tiers";
    orcon: "No onward release without our consent", "Aucune transmission à un tiers sans notre accord";
    handling: "May it be used in legal proceedings?", "L’utilisation en justice est-elle autorisée ?";
    free: "Yes", "Oui";
    with_consent: "Only with our consent", "Seulement avec notre accord";
    never: "Never", "Jamais";
    change: "Change the marking", "Modifier le marquage";
    locked: "The marking cannot be changed while a ballot on the proposal is open, or after its adoption.",
        "Le marquage ne peut être modifié ni pendant un scrutin sur la proposition ni après son adoption.";
} }

/// The name of a draft's page with the marking.
pub(crate) const PAGE: &str = "marking";
/// The name of the value with the address to which that page returns.
pub(super) const BACK: &str = "back";
pub(crate) const TIER: &str = "marking.tier";
const HANDLINGS: [Handling; 3] = [Handling::Free, Handling::WithConsent, Handling::Never];

/// The link to the marking of an own record that the console can edit, or the reason why it cannot be changed.
/// Saving it returns to the address `back`.
pub(crate) fn link(language: Language, record: &Record, back: &str) -> Cell {
    let words = Words::of(language);
    let kinds = [
        (RecordKind::Proposal, "proposals"),
        (RecordKind::Incident, "incidents"),
        (RecordKind::Evidence, "evidence"),
        (RecordKind::Inquiry, "inquiries"),
    ];
    match kinds.into_iter().find(|(kind, _)| *kind == record.kind) {
        Some((_, list)) if is_editable(record) => {
            Cell::link(words.change, address(&format!("/{list}/{}/edit", record.id), [("page", PAGE), (BACK, back)]))
        }
        _ => Cell::from(if record.ballot.is_some() { words.locked } else { "" }),
    }
}

pub(crate) fn tier_input(language: Language, chosen: Tier) -> Input {
    let choice = |tier: Tier| {
        Choice::new(tier.as_str(), language.term("tier", tier.as_str())).note(language.term("harm", tier.as_str()))
    };
    Input::one(TIER, Words::of(language).tier, Tier::ALL.map(choice).into(), chosen.as_str())
}

pub(crate) fn groups(language: Language, parties: &[MemberId], marking: &Marking) -> Vec<Group> {
    let words = Words::of(language);
    // States that left the coalition stay in the marking until a person removes them.
    let former = marking.releasable_to.iter().filter(|party| !parties.contains(party));
    let parties =
        parties.iter().chain(former).map(|party| Choice::new(party.as_str(), language.member(party.as_str())));
    let chosen = marking.releasable_to.iter().map(|party| party.as_str());
    let orcon = vec![Choice::new(Caveat::Orcon.as_str(), words.orcon)];
    let handlings = HANDLINGS.into_iter().zip([words.free, words.with_consent, words.never]);
    let handlings = handlings.map(|(handling, label)| Choice::new(handling.as_str(), label));
    vec![Group::plain(vec![
        tier_input(language, marking.tier),
        Input::many("marking.releasable_to", words.releasable, parties.collect(), chosen).hint(words.releasable_hint),
        Input::many("marking.caveats", words.caveats, orcon, marking.caveats.iter().map(|caveat| caveat.as_str())),
        Input::one("marking.handling", words.handling, handlings.collect(), marking.handling.as_str()),
    ])]
}

pub(crate) fn read_tier(reader: &mut FormReader, marking: &mut Marking) {
    reader.choice(TIER, &Tier::ALL, Tier::as_str, &mut marking.tier);
}

pub(crate) fn read_into(reader: &mut FormReader, marking: &mut Marking) {
    read_tier(reader, marking);
    reader.choice("marking.handling", &HANDLINGS, Handling::as_str, &mut marking.handling);
    marking.releasable_to = reader.typed.all("marking.releasable_to").filter_map(|code| code.parse().ok()).collect();
    let is_orcon = reader.typed.all("marking.caveats").any(|caveat| caveat == Caveat::Orcon.as_str());
    marking.caveats = is_orcon.then_some(Caveat::Orcon).into_iter().collect();
}

/// The fields for a form that is not a page of a draft.
pub(crate) async fn items(context: &RequestContext, marking: &Marking) -> Result<Vec<Item>, Problem> {
    let parties = roster::others(context).await?;
    let mut groups = groups(context.language, &parties, marking);
    for input in groups.iter_mut().flat_map(|group| &mut group.inputs) {
        if !context.typed.is_empty() {
            input.values = context.typed.all(&input.name).map(str::to_owned).collect();
        }
    }
    Ok(groups.into_iter().flat_map(|group| group.into_section(context).items).collect())
}

/// Reads the fields of [`items`].
pub(crate) fn read(context: &RequestContext, mut marking: Marking) -> Result<Marking, Problem> {
    let mut reader = FormReader::new(context.language, context.typed.clone());
    read_into(&mut reader, &mut marking);
    reader.check().map(|()| marking)
}

/// The marking that was chosen in a form that is shown again. It covers what was typed.
pub(crate) fn chosen_marking(context: &RequestContext) -> HighestMarking {
    let Ok(tier) = context.typed(TIER).parse() else { return HighestMarking::default() };
    let mut marking = Marking::originator_only(tier);
    read_into(&mut FormReader::new(context.language, context.typed.clone()), &mut marking);
    HighestMarking::of([marking.to_string().as_str()])
}
