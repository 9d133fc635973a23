//! What follows from a roster for the node of one member, `own`: who its partners are, and which keys count.

use comity_core::members::genesis::RosterMember;
use comity_core::members::roster::{MemberStatus, Roster};
use comity_core::messages::reason::Reason;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::release::{Party, PartyStatus};
use comity_core::signatures::dsse::PublicKey;
use comity_core::{FieldProblem, MemberId, Violations};

use crate::error::AppError;

/// `configured` is the row from this node's own files.
pub(super) fn own_row(roster: &Roster, configured: &RosterMember) -> RosterMember {
    roster.get(configured.member).map_or(configured, |standing| &standing.row).clone()
}

pub(super) fn own_rows(roster: &Roster, configured: &RosterMember) -> Vec<RosterMember> {
    let row = own_row(roster, configured);
    let has_new_key = !roster.keyring().knows(configured.node_key);
    if has_new_key && row != *configured { vec![row, configured.clone()] } else { vec![row] }
}

pub(super) fn party(roster: &Roster, member: MemberId, document_version: DocumentVersion) -> Option<Party> {
    let standing = roster.get(member)?;
    let status = match standing.status {
        MemberStatus::Active => PartyStatus::Active,
        MemberStatus::Suspended => PartyStatus::Suspended,
        MemberStatus::Expelled => PartyStatus::Expelled,
    };
    Some(Party { member, status, ceiling: standing.row.ceiling, voting: standing.row.voting, document_version })
}

pub(super) fn partners(roster: &Roster, own: MemberId) -> impl Iterator<Item = &RosterMember> {
    roster.active().map(|standing| &standing.row).filter(move |row| row.member != own)
}

pub(super) fn others_with_list(roster: &Roster, own: MemberId) -> Vec<MemberId> {
    partners(roster, own).filter(|row| row.voting).map(|row| row.member).collect()
}

pub(super) fn recall_sources(roster: &Roster, own: MemberId) -> Vec<MemberId> {
    roster.iter().map(|standing| standing.row.member).filter(|member| *member != own).collect()
}

pub(super) fn exchanges_with(roster: &Roster, own: MemberId, partner: MemberId) -> bool {
    partner != own && roster.get(partner).is_some_and(|standing| standing.status == MemberStatus::Active)
}

pub(super) fn is_suspended_or_expelled(roster: &Roster, own: MemberId) -> bool {
    roster.get(own).is_some_and(|standing| standing.status != MemberStatus::Active)
}

pub(super) fn ensure_partner(roster: &Roster, own: MemberId, party: MemberId, field: &str) -> Result<(), AppError> {
    let known = roster.get(party).is_some_and(|standing| standing.status != MemberStatus::Expelled);
    if party == own || !known {
        let others: Vec<String> = partners(roster, own).map(|row| row.member.to_string()).collect();
        let problem = format!("{party} is not a partner in this coalition: expected one of {}", others.join(", "));
        return Err(Violations::one(field, FieldProblem::NotAPartner { party }.explained(problem)).into());
    }
    Ok(())
}

pub(super) fn ensure_in_roster(roster: &Roster, own: MemberId, party: MemberId, field: &str) -> Result<(), AppError> {
    if party == own {
        return Err(Violations::one(field, FieldProblem::OwnMember { party }).into());
    }
    if roster.get(party).is_none() {
        return Err(Violations::one(field, FieldProblem::NotAPartner { party }).into());
    }
    Ok(())
}

pub(super) fn node_key_of(roster: &Roster, partner: MemberId) -> Result<PublicKey, AppError> {
    let standing = roster.get(partner).ok_or(AppError::NotFound("partner"))?;
    if standing.node_revoked {
        return Err(AppError::Precondition {
            reason: Reason::KeyRevoked,
            problem: format!(
                "the node key of {partner} was revoked: nothing that it signs counts until it is replaced"
            ),
        });
    }
    Ok(standing.row.node_key)
}

#[cfg(test)]
mod tests {
    use comity_core::Tier;
    use comity_core::list::Motion;
    use comity_core::testing::{Federation, History, Say, member, roster_member};

    use super::*;

    /// The parties of [`history`], and JP, which is not in its roster.
    const CODES: [&str; 6] = ["AU", "CA", "DE", "FR", "JP", "OPCW"];

    /// FR and DE are active, CA is suspended, AU is expelled, and the OPCW is a recipient.
    fn history() -> History {
        let recipient = RosterMember { voting: false, ceiling: Tier::Restricted, ..roster_member(4, member("OPCW")) };
        let mut history = History::new(Federation::with(4, |document| document.members.push(recipient)));
        history.decide(fr(), Motion::Expel { target: member("AU") });
        history.decide(fr(), Motion::Suspend { target: member("CA") });
        history
    }

    fn fr() -> MemberId {
        member("FR")
    }

    fn those(is_true: impl Fn(MemberId) -> bool) -> Vec<&'static str> {
        CODES.into_iter().filter(|code| is_true(member(code))).collect()
    }

    #[test]
    fn records_are_exchanged_only_with_other_active_parties() {
        let history = history();
        let roster = history.state.roster();
        assert_eq!(those(|other| exchanges_with(roster, fr(), other)), ["DE", "OPCW"]);
        assert_eq!(those(|other| partners(roster, fr()).any(|row| row.member == other)), ["DE", "OPCW"]);
    }

    #[test]
    fn tabled_texts_go_only_to_other_active_members_with_a_vote() {
        assert_eq!(others_with_list(history().state.roster(), fr()), [member("DE")]);
    }

    #[test]
    fn recalls_are_also_fetched_from_suspended_and_expelled_members() {
        let sources = recall_sources(history().state.roster(), fr());
        assert_eq!(those(|other| sources.contains(&other)), ["AU", "CA", "DE", "OPCW"]);
    }

    #[test]
    fn a_member_that_awaits_admission_is_not_left_out() {
        let history = history();
        assert_eq!(those(|own| is_suspended_or_expelled(history.state.roster(), own)), ["AU", "CA"]);
    }

    #[test]
    fn a_suspended_member_can_be_named_as_a_partner_and_an_expelled_one_cannot() {
        let history = history();
        let roster = history.state.roster();
        assert_eq!(those(|other| ensure_partner(roster, fr(), other, "with").is_ok()), ["CA", "DE", "OPCW"]);
        let refusal = ensure_partner(roster, fr(), member("AU"), "with").unwrap_err();
        assert_eq!(refusal.to_string(), "with: AU is not a partner in this coalition: expected one of DE, OPCW");
    }

    #[test]
    fn an_expelled_member_stays_in_the_roster() {
        let history = history();
        let is_accepted = |other| ensure_in_roster(history.state.roster(), fr(), other, "party").is_ok();
        assert_eq!(those(is_accepted), ["AU", "CA", "DE", "OPCW"]);
    }

    #[test]
    fn the_release_decision_gets_status_ceiling_and_vote_from_the_roster() {
        let history = history();
        let of = |code| {
            party(history.state.roster(), member(code), DocumentVersion::FIRST)
                .map(|it| (it.status, it.ceiling, it.voting))
        };
        assert_eq!(of("OPCW"), Some((PartyStatus::Active, Tier::Restricted, false)));
        assert_eq!(of("CA"), Some((PartyStatus::Suspended, Tier::Secret, true)));
        assert_eq!(of("AU"), Some((PartyStatus::Expelled, Tier::Secret, true)));
        assert_eq!(of("JP"), None);
    }

    #[test]
    fn a_revoked_node_key_does_not_count() {
        let (mut history, de) = (history(), member("DE"));
        let key = roster_member(1, de).node_key;
        assert_eq!(node_key_of(history.state.roster(), de).unwrap(), key);
        history.say(de, Say::Revoke(false, true));
        let roster = history.state.roster();
        assert!(matches!(node_key_of(roster, de), Err(AppError::Precondition { reason: Reason::KeyRevoked, .. })));
        assert!(matches!(node_key_of(roster, member("JP")), Err(AppError::NotFound("partner"))));
    }

    #[test]
    fn the_configured_row_counts_only_while_the_roster_does_not_know_its_key() {
        let history = history();
        let roster = history.state.roster();
        let in_roster = || roster_member(0, fr());
        let other_address = RosterMember { endpoint: "old.example:7443".into(), ..in_roster() };
        assert_eq!(own_rows(roster, &other_address), [in_roster()]);
        let new_keys = || roster_member(40, fr());
        assert_eq!(own_rows(roster, &new_keys()), [in_roster(), new_keys()]);
        let not_admitted = || roster_member(41, member("JP"));
        assert_eq!(own_rows(roster, &not_admitted()), [not_admitted()]);
    }
}
