//! The other members and recipients, as the node's files have them.

use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::MemberStatus;

use crate::lifecycle::materials::Materials;

/// From the newest of the stored roster, the invitation and the genesis.
pub(crate) fn known_partners(materials: &Materials) -> Vec<(&RosterMember, MemberStatus)> {
    let invited = materials.bootstrap.as_ref().map(|list| (list.commands().size(), list.roster()));
    let kept = materials.kept_roster.as_ref().map(|kept| (kept.commands(), kept.roster()));
    let mut all: Vec<_> = match invited.into_iter().chain(kept).max_by_key(|(commands, _)| *commands) {
        Some((_, roster)) => roster.iter().map(|standing| (&standing.row, standing.status)).collect(),
        None => materials.genesis.members().values().map(|row| (row, MemberStatus::Active)).collect(),
    };
    all.retain(|(row, _)| row.member != materials.own.member);
    all
}
