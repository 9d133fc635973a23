//! Reads the record that an address names, and describes who has it and on which terms.

use comity_client::answer::Record;
use comity_core::records::document::IntendedUse;
use comity_core::records::marking::Handling;
use comity_core::records::proposal::Proposal;
use comity_core::{MemberId, Role, VersionId};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact, Tone};
use crate::messages::problem::Problem;
use crate::pages::partners::held;
use crate::server::request_context::RequestContext;
use crate::sharing::no_access;

/// The record in the address.
pub(in crate::pages) async fn record_of(context: &RequestContext) -> Result<Record, Problem> {
    Ok(Record::get(context.node(), context.parsed_id("id")?).await?)
}

/// The own proposal in the address, with all its parts, to be edited, shared or tabled.
pub(super) async fn own_proposal(context: &RequestContext) -> Result<(Record, Proposal), Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let record = record_of(context).await?;
    let proposal = record.own_proposal().map_err(|_| Problem::Missing)?;
    Ok((record, proposal))
}

/// The version that was current when the form was opened.
pub(super) fn form_etag(context: &RequestContext) -> Result<VersionId, Problem> {
    context.typed("etag").parse().map_err(|_| Problem::Missing)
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
        let cell = match share.cause {
            None => Cell::from(name),
            Some(cause) => {
                let text = if share.sees_nothing { words.no_access } else { words.nothing_new };
                Cell::tag(name, no_access::tone(cause)).note(fill(text, &[&language.no_access(cause)]))
            }
        };
        Cell { to: held::address_from(share.party, record), ..cell }
    })
}

/// When a partner's record was corrected, what it was released for, and whether it may be used in court.
/// Empty for an own record.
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
    let corrected = record.first_receive_time.map(|first| {
        let first = fill(words.first_received, &[&language.time(Some(first))]);
        Fact::new(words.corrected, Cell::from(language.time(record.update_time)).note(first))
    });
    corrected
        .into_iter()
        .chain([Fact::new(words.in_court, handling)])
        .chain(Fact::several(words.released_for, purpose))
        .chain(ends)
        .collect()
}

texts! { struct Terms {
    corrected: "Corrected", "Corrigé le";
    first_received: "first received on {}", "première réception le {}";
    in_court: "Use in court", "Usage en justice";
    with_consent: "only with the originator’s consent", "uniquement avec l’accord de l’émetteur";
    released_for: "Purpose of the release", "Finalité de la communication";
    no_access: "has no access: {}", "aucun accès : {}";
    nothing_new: "receives nothing new: {}", "ne reçoit plus rien : {}";
    consent: "Consent given", "Accord donné";
    only_below: "only for the purpose below", "uniquement pour la finalité ci-dessous";
    ends: "Your access ends", "Fin de votre accès";
} }
