//! What the approver of a recall, a taking back or an erasure must know: the copies, and the reason.

use comity_client::answer::Titles;
use comity_core::approvals::action::{Action, RecallAction, TakeBack};
use comity_core::approvals::approval::Details;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact};
use crate::messages::problem::Problem;
use crate::pages::record_page::{address_of, name_of};
use crate::personal_data::erasure_residue;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    dossiers: "Authorities that you must inform yourselves: it is in a dossier for them", "Autorités à informer vous-mêmes : il figure dans un dossier qui leur est destiné";
    parties: "Partners that have received it", "Partenaires qui l’ont reçu";
    reason: "Reason for the recall", "Motif du rappel";
    at_home: "It stays within your ministry. Partners are told only the record’s number.", "Il reste interne à votre ministère. Les partenaires ne reçoivent que le numéro du document.";
    take_back: "What is taken back", "Ce qui est repris";
    records: "Records", "Documents";
    more: "and {} more, whose numbers are in the full details", "et {} autres, dont les numéros figurent dans le détail";
    limit: "Not included", "Non compris";
    uncleared: "Any record that you or your colleague are not cleared for. It is not listed, and stays with the partner.",
        "Tout document pour lequel vous ou votre collègue n’êtes pas habilité. Il n’est pas affiché et reste chez le \
        partenaire.";
    recall: "About this recall", "À propos de ce rappel";
    review: "The review and its reasons", "Le réexamen et ses motifs";
    erasure: "About this erasure", "À propos de cet effacement";
} }

/// The heading above [`facts`].
pub(super) fn heading(language: Language, details: Option<&Details>) -> &'static str {
    match details.map(|details| &details.action) {
        Some(Action::Recall(
            RecallAction::Erase(_) | RecallAction::EraseMany(_) | RecallAction::EraseReasons { .. },
        )) => Words::of(language).erasure,
        Some(Action::Recall(RecallAction::TakeBack(_))) => Words::of(language).take_back,
        _ => Words::of(language).recall,
    }
}

/// The records that are taken back from a partner, by their titles.
pub(super) async fn taken_back(context: &RequestContext, take_back: &TakeBack) -> Result<Vec<Fact>, Problem> {
    let words = Words::of(context.language);
    let named = Vec::from_iter(take_back.records.iter().copied().take(TakeBack::CHOSEN_MAX));
    let titles = Titles::get(context.node(), named.iter().copied()).await?;
    let cells = named.iter().map(|id| {
        let cell = Cell::link(name_of(context.language, &titles, *id), address_of(*id).unwrap_or_default());
        cell.note(titles.of(*id).map(|found| format!("{id}, {}", found.banner)).unwrap_or_default())
    });
    let unnamed = take_back.records.len() - named.len();
    let more = (unnamed > 0).then(|| fill(words.more, &[&unnamed.to_string()]).into());
    let limit = take_back.is_all.then(|| Fact::new(words.limit, words.uncleared));
    Ok(Fact::several(words.records, cells.chain(more)).into_iter().chain(limit).collect())
}

/// Empty for any other action.
pub(super) fn facts(language: Language, details: &Details) -> Vec<Fact> {
    let words = Words::of(language);
    let reason = match &details.action {
        Action::Recall(RecallAction::Recall { recall, .. }) => &recall.reason,
        Action::Recall(RecallAction::RecallLost { reason, .. }) => reason,
        Action::Recall(RecallAction::Erase(erasure)) => {
            let words = erasure_residue::Words::of(language);
            let facts = [
                Fact::several(words.reason, [&erasure.reason]),
                Fact::several(words.overruled, erasure.overruled.iter().map(|party| language.member(party.as_str()))),
                Fact::several(
                    words.remains,
                    details.remains.iter().filter(|it| it.has_own_line()).map(|it| language.remainder(it)),
                ),
            ];
            return facts.into_iter().flatten().collect();
        }
        Action::Recall(RecallAction::EraseReasons { review, reason, .. }) => {
            let link = Cell::link(review, format!("/approvals/{review}"));
            return vec![Fact::new(words.review, link), Fact::new(erasure_residue::Words::of(language).reason, reason)];
        }
        Action::Recall(RecallAction::EraseMany(erasures)) => {
            let words = erasure_residue::Words::of(language);
            let fates = details.erasures.iter().map(|planned| {
                let link = Cell::link(planned.record.to_string(), address_of(planned.record).unwrap_or_default());
                link.note(match planned.is_stopped {
                    true => language.erasure_stop(planned.stop),
                    false => language.erasure_conditions(&planned.parties, &planned.authorities),
                })
            });
            let remains = details.remains.iter().filter(|it| it.has_own_line()).map(|it| language.remainder(it));
            let facts = [
                Fact::several(words.reason, [&erasures.reason]),
                Fact::several(words.records, fates),
                Fact::several(words.remains, remains),
            ];
            return facts.into_iter().flatten().collect();
        }
        _ => return Vec::new(),
    };
    let parties = Fact::several(words.parties, details.parties.iter().map(|party| language.member(party.as_str())));
    let dossiers = Fact::several(words.dossiers, details.dossiers.iter().map(ToString::to_string));
    parties
        .into_iter()
        .chain(dossiers)
        .chain([Fact::new(words.reason, Cell::from(reason).note(words.at_home))])
        .collect()
}
