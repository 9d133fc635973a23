//! A member's address for the public.

use crate::list::apply::Step;
use crate::list::command::ChangeContact;
use crate::list::publication::{DecidedBy, PublishedEvent};
use crate::list::refusal::Refusal;
use crate::list::state::ListState;

impl ListState {
    /// From version 2 of the rules on, an active voting member can change its own address. It cannot remove the address.
    pub(super) fn change_contact(&mut self, change: &ChangeContact, step: &mut Step<'_>) -> Result<(), Refusal> {
        let (member, contact) = (change.member, &change.contact);
        let standing = self.roster.members.get_mut(&member).ok_or(Refusal::NotAMember(member))?;
        if standing.row.contact.as_ref() == Some(contact) {
            return Err(Refusal::NoChange("this is the member's address already"));
        }
        // Nothing is refused after this line.
        standing.row.contact = Some(contact.clone());
        self.roster_changed(step);
        let by = DecidedBy::Member(step.consent(member));
        self.publish(PublishedEvent::ContactChanged { member, contact: contact.clone() }, by, step);
        Ok(())
    }
}
