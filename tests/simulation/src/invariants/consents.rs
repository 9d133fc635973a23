//! No ballot is adopted by votes without the consents that its rule requires. A publication names exactly the members
//! that consented, with their signed commands.

use std::collections::BTreeSet;

use comity_core::MemberId;
use comity_core::list::{self, Choice, Consent, Publication};
use comity_core::values::canonical::Hex32;

use super::invariant::Invariant;
use super::wrongly_adopted::adopted_wrongly;
use crate::model::{Authority, DecidedBy, Model};
use crate::views::NodeView;

/// Counts the publications that were checked.
#[derive(Default)]
pub(crate) struct Consents(u64);

impl Invariant for Consents {
    fn name(&self) -> &'static str {
        "nothing is adopted without its consents"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        if !node.has_grown() {
            return Ok(());
        }
        let wrong = adopted_wrongly(node).find(|ballot| matches!(ballot.decided_by, DecidedBy::Consents(_)));
        if let Some(ballot) = wrong {
            return Err(format!("{} shows ballot {} as adopted: {:?}", node.member, ballot.id, ballot.end));
        }
        while let Some(bytes) = node.list.publication(self.0) {
            check(node.model, self.0, bytes).map_err(|problem| format!("publication {}: {problem}", self.0))?;
            self.0 += 1;
        }
        Ok(())
    }
}

fn check(model: &Model, number: u64, bytes: &[u8]) -> Result<(), String> {
    let publication: Publication = serde_json::from_slice(bytes).map_err(|e| e.to_string())?;
    let (_, expected) = model.published.get(number as usize).ok_or("nothing was to be published")?;
    let (ballot, decided) = match (expected, publication.by) {
        (Authority::Member(member), list::DecidedBy::Member(by)) if *member == by.member => return Ok(()),
        (Authority::Ballot(id), list::DecidedBy::Ballot(decided)) if *id == decided.ballot => {
            (model.ballot(*id).ok_or("no such ballot")?, decided)
        }
        (expected, found) => return Err(format!("stands on {found:?}, not on {expected:?}")),
    };
    let electorate: BTreeSet<MemberId> = decided.electorate.iter().copied().collect();
    if electorate != ballot.electorate {
        return Err(format!("names as electorate {electorate:?}, it was {:?}", ballot.electorate));
    }
    let standing = ballot.standing().into_iter();
    let yes =
        standing.filter(|(vote, _)| vote.choice == Choice::Yes).map(|(vote, hash)| (vote.member, *hash)).collect();
    same("consents", yes, &decided.consents)?;
    if !matches!(ballot.decided_by, DecidedBy::Silence(_)) {
        return if decided.silent.is_empty() { Ok(()) } else { Err("names silence where none consents".to_owned()) };
    }
    let silent = ballot.present.iter().copied().filter(|(member, _)| ballot.electorate.contains(member)).collect();
    same("silence", silent, &decided.silent)?;
    let absent = ballot.electorate.iter().filter(|member| !ballot.is_present(**member));
    if absent.eq(decided.absent.iter()) { Ok(()) } else { Err(format!("names as absent {:?}", decided.absent)) }
}

fn same(what: &str, expected: BTreeSet<(MemberId, Hex32)>, found: &[Consent]) -> Result<(), String> {
    let found: BTreeSet<_> = found.iter().map(|consent| (consent.member, consent.command)).collect();
    if found == expected { Ok(()) } else { Err(format!("names {what} {found:?}, there are {expected:?}")) }
}
