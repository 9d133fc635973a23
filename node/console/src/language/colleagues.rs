//! How pages name the people of the reader's ministry.

use comity_client::answer::DisplayNames;
use comity_core::{Role, SpiffeId};

use crate::server::person::Person;
use crate::server::request_context::RequestContext;
use crate::server::state::ConsoleState;

impl ConsoleState {
    /// The names of a person's colleagues, for pages that nobody in particular visits. There are none while their node is down.
    pub(crate) async fn display_names(&self, person: &Person) -> DisplayNames {
        match self.connections.of(person).await {
            Ok(node) => DisplayNames::get(&node).await.unwrap_or_default(),
            Err(_) => DisplayNames::default(),
        }
    }
}

impl RequestContext {
    /// A colleague's display name, or else the name in their certificate.
    pub(crate) fn display_name(&self, name: &str) -> String {
        self.display_names.of(name).unwrap_or(name).to_owned()
    }

    /// `Claire Martin (operator)` for a SPIFFE id. Other text is returned as it is.
    pub(crate) fn colleague(&self, id: &str) -> String {
        match id.parse::<SpiffeId>() {
            // Another ministry may use the same names.
            Ok(id) if id.role() != Role::Node && id.trust_domain() == self.node().caller().trust_domain() => {
                format!("{} ({})", self.display_name(id.name()), self.language.role(id.role()))
            }
            _ => self.language.person(id),
        }
    }
}
