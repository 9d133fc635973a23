use super::*;
use crate::list::Motion;
use crate::members::genesis::RosterMember;
use crate::testing::{Federation, History, member, roster_member};

/// FR and DE are active, CA is suspended, AU is expelled, and the OPCW is a recipient.
fn history() -> History {
    let recipient = RosterMember { voting: false, ..roster_member(4, member("OPCW")) };
    let mut history = History::new(Federation::with(4, |document| document.members.push(recipient)));
    history.decide(member("FR"), Motion::Expel { target: member("AU") });
    history.decide(member("FR"), Motion::Suspend { target: member("CA") });
    history
}

fn codes(text: &str) -> Vec<MemberId> {
    text.split_whitespace().map(member).collect()
}

fn named(name: &str, members: &str, history: &History) -> PartyGroup {
    let members = codes(members).into_iter().collect();
    PartyGroup::named(name.parse().unwrap(), &members, history.state.roster(), member("FR"))
}

#[test]
fn all_is_the_other_active_voting_members() {
    let all = PartyGroup::all(history().state.roster(), member("FR"));
    assert_eq!((all.parties, all.suspended, all.outside), (codes("DE"), codes("CA"), codes("")));
}

#[test]
fn a_named_group_stands_for_its_active_partners() {
    let group = named("some", "AU CA DE FR JP OPCW", &history());
    assert_eq!((&group.parties, &group.suspended, &group.outside), (&codes("DE OPCW"), &codes("CA"), &codes("AU JP")));
    assert_eq!(group.undecided, []);
    assert_eq!(group.with_policy(Hex32([0; 32]), &BTreeSet::from([member("DE")])).undecided, codes("OPCW"));
}

#[test]
fn each_party_counts_once_and_an_unknown_or_empty_group_is_refused() {
    let history = history();
    let known = [named("eu", "DE FR OPCW", &history), named("away", "CA FR JP", &history)];
    let expand = |text: &str| {
        let named: Vec<PartyOrGroup> = text.split(',').map(|word| word.parse().unwrap()).collect();
        Expansion::of(&named, &known).map(|expansion| expansion.parties)
    };
    assert_eq!(expand("OPCW,@EU,EU,DE"), Ok(codes("OPCW DE EU")));
    assert_eq!(expand("DE,@nato"), Err(UnusableGroup::Unknown("nato".parse().unwrap())));
    assert_eq!(expand("DE,@away"), Err(UnusableGroup::Empty("away".parse().unwrap())));
}

#[test]
fn a_name_is_a_short_word() {
    assert_eq!("Five-Eyes".parse::<GroupName>().unwrap().to_string(), "@five-eyes");
    for invalid in ["", "@", "@@eu", "5eyes", "a b", "a,b", "é", &"a".repeat(33)] {
        assert_eq!(invalid.parse::<GroupName>(), Err(InvalidGroupName), "{invalid}");
    }
}

#[test]
fn a_suspended_member_gets_the_policy_of_its_group() {
    let group = named("one", "CA DE", &history());
    assert_eq!(group.parties, codes("DE"));
    assert_eq!(group.including_suspended().parties, codes("CA DE"));
}
