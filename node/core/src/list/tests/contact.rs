//! A member's address for the public: its own command, from version 2 of the rules on.

use super::{ca, de, fr, version_two};
use crate::list::export::ListExport;
use crate::list::{Motion, Refusal};
use crate::members::contact::Contact;
use crate::testing::{Depth, Federation, History, Say, Snapshot, member, roster_member};

fn at(email: &str) -> Contact {
    Contact { email: Some(email.to_owned()), ..Contact::default() }
}

#[test]
fn a_member_changes_its_own_address_which_is_published() {
    let mut history = version_two();
    history.say(de(), Say::Contact(at("first@de.example")));
    history.say(de(), Say::Contact(at("second@de.example")));
    history.say(fr(), Say::Contact(at("list@fr.example")));
    assert_eq!(history.refuse_to(fr(), Say::Contact(at("list@fr.example"))).reason(), "NO_CHANGE");
    for depth in [Depth::Public, Depth::Members] {
        let export = history.export(depth, &[fr(), de(), ca()]).to_bytes();
        let contacts = ListExport::verify(&export, &history.federation.genesis).unwrap().contacts;
        assert_eq!(contacts, [(de(), at("second@de.example")), (fr(), at("list@fr.example"))].into());
    }
    // A suspended member has no published address.
    history.decide(fr(), Motion::Suspend { target: de() });
    assert!(matches!(history.refuse_to(de(), Say::Contact(at("third@de.example"))), Refusal::Suspended(_)));
    let export = history.export(Depth::Public, &[fr(), ca(), super::au()]).to_bytes();
    let contacts = ListExport::verify(&export, &history.federation.genesis).unwrap().contacts;
    assert_eq!(contacts.into_keys().collect::<Vec<_>>(), [fr()]);
    assert_eq!(Snapshot::from(&history.replayed()), history.snapshot());
}

#[test]
fn addresses_for_the_public_need_version_two() {
    let mut history = History::new(Federation::new(4));
    let refusal = history.refuse_to(de(), Say::Contact(at("first@de.example")));
    assert!(matches!(refusal, Refusal::RulesTooOld { needed: 2, in_force: 1, .. }), "{refusal}");
    // A row with an address needs version 2, too.
    let mut row = roster_member(40, member("NZ"));
    row.contact = Some(at("list@nz.example"));
    let refusal = history.refuse_motion(fr(), Motion::Admit { member: Box::new(row.clone()) });
    assert!(matches!(refusal, Refusal::RulesTooOld { needed: 2, in_force: 1, .. }), "{refusal}");
    let mut history = version_two();
    history.decide(fr(), Motion::Admit { member: Box::new(row.clone()) });
    assert_eq!(history.state.roster().get(row.member).unwrap().row.contact, row.contact);
    // A recipient has no address for the public.
    let recipient = crate::members::genesis::RosterMember {
        voting: false,
        contact: row.contact,
        ..roster_member(41, member("OPCW"))
    };
    let refusal = history.refuse_motion(fr(), Motion::Admit { member: Box::new(recipient) });
    assert!(matches!(&refusal, Refusal::Field { field, .. } if field == "motion.admit.member.contact"), "{refusal}");
}

#[test]
fn invalid_addresses_are_refused() {
    let mut history = version_two();
    let script = Contact { web: Some("javascript:alert(1)".to_owned()), ..Contact::default() };
    let refusal = history.refuse_to(de(), Say::Contact(script));
    assert!(refusal.to_string().contains("such as https://"), "{refusal}");
    assert!(history.refuse_to(de(), Say::Contact(Contact::default())).to_string().contains("names no address"));
}
