//! Small conversions of wire values for display.

pub(crate) use comity_client::wire::document_json;
use comity_core::{Role, SpiffeId};

/// The name within a SPIFFE id, for tables: `operator/desk-7`.
pub(crate) fn short_id(id: &str) -> String {
    match id.strip_prefix("spiffe://").and_then(|rest| rest.split_once('/')) {
        Some((_, path)) => path.to_owned(),
        None => id.to_owned(),
    }
}

/// A colleague, as people name one: `desk-7 (desk officer)`.
pub(crate) fn person(id: &(impl ToString + ?Sized)) -> String {
    let text = id.to_string();
    let Ok(id) = text.parse::<SpiffeId>() else { return text };
    let role = match id.role() {
        Role::Operator => "desk officer",
        Role::Policy => "policy officer",
        Role::Admin => "administrator",
        other @ (Role::Node | Role::Approver | Role::Auditor) => other.as_str(),
    };
    format!("{} ({role})", id.name())
}

/// The actor with its party. Without a named actor, the party concerned: `this node, for DE`.
pub(crate) fn whose(party: &str, who: &str) -> String {
    let who = short_id(who);
    match party {
        "" => who,
        party if who.contains('/') || who.is_empty() => format!("{party} {who}").trim_end().to_owned(),
        party => format!("{who}, for {party}"),
    }
}

/// The beginning of a long id, for tables; enough for the node to find it again.
pub(crate) fn digits(id: &str) -> String {
    id.chars().take(12).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_is_named_without_the_trust_domain() {
        assert_eq!(short_id("spiffe://fr.comity.example/operator/desk-7"), "operator/desk-7");
        assert_eq!(person("spiffe://fr.comity.example/operator/desk-7"), "desk-7 (desk officer)");
        assert_eq!(whose("FR", "spiffe://fr.comity.example/operator/desk-7"), "FR operator/desk-7");
        assert_eq!((whose("CA", "this node"), whose("CA", "")), ("this node, for CA".to_owned(), "CA".to_owned()));
    }
}
