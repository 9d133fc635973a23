//! Reads the record that an address names, and describes who has it and on which terms.

use comity_client::answer::Record;
use comity_core::document::IntendedUse;
use comity_core::marking::Handling;
use comity_core::proposal::Proposal;
use comity_core::{MemberId, Role, VersionId};

use crate::language::Language;
use crate::parts::{Cell, Fact, Tone};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

/// The record in the address.
pub(in crate::pages) async fn record_of(visit: &Visit) -> Result<Record, Problem> {
    Ok(Record::get(visit.node(), visit.parsed_id("id")?).await?)
}

/// The own proposal in the address, with all its parts, to be edited, shared or tabled.
pub(super) async fn own_proposal(visit: &Visit) -> Result<(Record, Proposal), Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let record = record_of(visit).await?;
    let proposal = record.own_proposal().map_err(|_| Problem::Missing)?;
    Ok((record, proposal))
}

/// The version that was current when the form was opened.
pub(super) fn form_etag(visit: &Visit) -> Result<VersionId, Problem> {
    visit.typed("etag").parse().map_err(|_| Problem::Missing)
}

/// The names of parties, with commas between them.
pub(super) fn names<'a>(language: Language, parties: impl IntoIterator<Item = &'a MemberId>) -> String {
    parties.into_iter().map(|party| language.member(party.as_str())).collect::<Vec<_>>().join(", ")
}

/// One cell for each party that an own record is shared with.
pub(in crate::pages) fn shares(language: Language, record: &Record) -> impl Iterator<Item = Cell> {
    let words = Terms::of(language);
    record.all_shares.iter().map(move |share| {
        let name = language.member(share.party.as_str());
        let (why, tone) = if record.is_withdrawn_or_recalled() {
            (words.withdrawn, Tone::Neutral)
        } else if share.until.is_some_and(|until| until <= jiff::Timestamp::now()) {
            (words.expired, Tone::Neutral)
        } else if share.is_annulled {
            (words.annulled, Tone::Neutral)
        } else if share.is_refused {
            (words.refused, Tone::Alarm)
        } else if share.is_held_back {
            (words.held_back, Tone::Waiting)
        } else {
            (words.not_allowed, Tone::Alarm)
        };
        if share.sees_nothing { Cell::tag(name, tone).note(why) } else { Cell::from(name) }
    })
}

/// What a partner's record was released for, and whether it may be used in court. Empty for an own record.
pub(in crate::pages) fn terms(language: Language, record: &Record) -> Vec<Fact> {
    let Some(marking) = record.marking().filter(|_| record.document.is_none()) else { return Vec::new() };
    let words = Terms::of(language);
    let handling = match marking.handling {
        Handling::WithConsent if record.intended_use == Some(IntendedUse::Proceedings) => {
            Cell::tag(words.consent, Tone::Calm).note(words.only_below)
        }
        Handling::WithConsent => words.with_consent.into(),
        handling => language.term("handling", handling.as_str()).into(),
    };
    let used = record.intended_use.map(|it| language.term("use", it.as_str())).unwrap_or_default();
    let purpose = (!record.purpose.is_empty()).then(|| Cell::from(&record.purpose).note(used));
    let ends = record.until.map(|until| Fact::new(words.ends, language.end(Some(until))));
    [Fact::new(words.in_court, handling)]
        .into_iter()
        .chain(Fact::several(words.released_for, purpose))
        .chain(ends)
        .collect()
}

texts! { struct Terms {
    in_court: "Use in court", "Usage en justice";
    with_consent: "only with the originator’s consent", "uniquement avec l’accord de l’émetteur";
    released_for: "Purpose of the release", "Finalité de la communication";
    withdrawn: "has no access: the record was withdrawn or recalled", "aucun accès : le document a été retiré ou rappelé";
    expired: "has no access: the share has expired", "aucun accès : le partage a expiré";
    not_allowed: "has no access: your ministry’s sharing policy does not allow it", "aucun accès : la politique de partage de votre ministère ne le permet pas";
    annulled: "has no access: the entry was annulled", "aucun accès : l’inscription a été annulée";
    refused: "has refused it: its node rates the marking above its accreditation. Sharing again resends it",
        "l’a refusé : son nœud juge le marquage supérieur à son homologation. Un nouveau partage le renvoie";
    held_back: "has no access until its node is upgraded", "aucun accès avant la mise à jour de son nœud";
    consent: "Consent given", "Accord donné";
    only_below: "only for the purpose below", "uniquement pour la finalité ci-dessous";
    ends: "Your access ends", "Fin de votre accès";
} }
