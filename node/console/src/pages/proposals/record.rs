//! Reads the record that an address names, and describes who has it and on which terms.

use comity_client::answer::Record;
use comity_core::marking::Handling;
use comity_core::proposal::Proposal;
use comity_core::{MemberId, Role, VersionId};

use crate::language::Language;
use crate::parts::{Cell, Fact, Tone};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

/// The record in the address.
pub(super) async fn record_of(visit: &Visit) -> Result<Record, Problem> {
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
pub(super) fn shares(language: Language, record: &Record) -> impl Iterator<Item = Cell> {
    let words = Terms::of(language);
    record.all_shares.iter().map(move |share| {
        let name = language.member(share.party.as_str());
        let why = if record.is_withdrawn_or_recalled() {
            words.withdrawn
        } else if share.until.is_some_and(|until| until <= jiff::Timestamp::now()) {
            words.expired
        } else if share.is_held_back {
            words.held_back
        } else {
            words.not_allowed
        };
        if share.sees_nothing { Cell::tag(name, Tone::Alarm).note(why) } else { Cell::from(name) }
    })
}

/// What a partner's record was released for, and whether it may be used in court. Empty for an own record.
pub(super) fn terms(language: Language, record: &Record) -> Vec<Fact> {
    let Some(marking) = record.marking().filter(|_| record.document.is_none()) else { return Vec::new() };
    let words = Terms::of(language);
    let handling = match marking.handling {
        Handling::WithConsent => words.with_consent.to_owned(),
        handling => language.term("handling", handling.as_str()),
    };
    let used = record.intended_use.map(|it| language.term("use", it.as_str())).unwrap_or_default();
    let purpose = (!record.purpose.is_empty()).then(|| Cell::from(&record.purpose).note(used));
    [Fact::new(words.in_court, handling)].into_iter().chain(Fact::several(words.released_for, purpose)).collect()
}

texts! { struct Terms {
    in_court: "Use in court", "Usage en justice";
    with_consent: "only with the consent of the state that wrote it", "seulement avec l’accord de l’État qui l’a rédigé";
    released_for: "Released to you for", "Communiqué dans ce but";
    withdrawn: "sees nothing: it was withdrawn or recalled", "ne voit rien : elle a été retirée ou rappelée";
    expired: "sees nothing: the share has expired", "ne voit rien : le partage a expiré";
    not_allowed: "sees nothing: your ministry’s policy does not allow it", "ne voit rien : la politique de partage de votre ministère ne le permet pas";
    held_back: "sees nothing until its node is upgraded", "ne voit rien avant la mise à niveau de son nœud";
} }
