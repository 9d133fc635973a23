//! Describes a command about a member's own keys and people, with everything that changes its meaning.

use comity_client::{fingerprints, signing};
use comity_core::KeyId;
use comity_core::list::Command;

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    rotate: "From now on: {}", "Désormais : {}";
    replace_node: "Replace the lost node {} with its node {}: {}", "Remplacer le nœud perdu {} par son nœud {} : {}";
    decision_key: "decision key {}", "clé de décision {}";
    node_key: "node key {}", "clé de nœud {}";
    authority: "certificate authority {}", "autorité de certification {}";
    endpoint: "address {}", "adresse {}";
    revoke_both: "Revoke the decision key and the node key", "Révoquer la clé de décision et la clé de nœud";
    revoke_decision: "Revoke the decision key", "Révoquer la clé de décision";
    revoke_node: "Revoke the node key", "Révoquer la clé de nœud";
    contact: "Publish this contact address: {}", "Publier cette adresse de contact : {}";
    enrol: "Enrol {} as {} with key {}", "Enregistrer {} comme {} avec la clé {}";
    revoke_person: "Revoke the personal key {}", "Révoquer la clé personnelle {}";
    require: "Require two people’s signatures from now on", "Exiger désormais la signature de deux personnes";
    do_not_require: "Stop requiring personal signatures", "Ne plus exiger de signatures personnelles";
} }

impl Language {
    /// Other commands are described in English.
    pub(crate) fn key_command(self, command: &Command) -> String {
        let words = Words::of(self);
        let keys = |decision: Option<KeyId>,
                    node: Option<KeyId>,
                    roots: &Option<Vec<String>>,
                    endpoint: Option<String>| {
            let parts = [
                (words.decision_key, decision.map(|key| key.to_string())),
                (words.node_key, node.map(|key| key.to_string())),
                (words.authority, roots.as_ref().map(|roots| fingerprints(roots).join(", "))),
                (words.endpoint, endpoint),
            ];
            parts.into_iter().filter_map(|(text, value)| Some(fill(text, &[&value?]))).collect::<Vec<_>>().join(", ")
        };
        match command {
            Command::RotateKeys(new) => {
                let [decision, node] = [new.decision_key, new.node_key].map(|key| key.map(|key| KeyId::of(&key.0)));
                fill(
                    words.rotate,
                    &[&keys(decision, node, &new.roots_pem, new.endpoint.as_ref().map(ToString::to_string))],
                )
            }
            Command::ReplaceNode(new) => {
                let [decision, node] =
                    [new.decision_key, Some(new.node_key)].map(|key| key.map(|key| KeyId::of(&key.0)));
                let keys = keys(decision, node, &new.roots_pem, new.endpoint.as_ref().map(ToString::to_string));
                fill(words.replace_node, &[&self.of_state(new.member.as_str()), &new.incarnation.to_string(), &keys])
            }
            Command::RevokeKeys(revoke) => match (revoke.decision, revoke.node) {
                (true, true) => words.revoke_both.to_owned(),
                (true, false) => words.revoke_decision.to_owned(),
                (false, _) => words.revoke_node.to_owned(),
            },
            Command::ChangeContact(change) => fill(words.contact, &[&change.contact.to_string()]),
            Command::EnrollPerson(new) => {
                fill(words.enrol, &[new.person.as_str(), self.role(new.role), &KeyId::of(&new.key.0).to_string()])
            }
            Command::RevokePerson(revoke) => fill(words.revoke_person, &[&KeyId::of(&revoke.key.0).to_string()]),
            Command::RequireSignatures(it) if it.required => words.require.to_owned(),
            Command::RequireSignatures(_) => words.do_not_require.to_owned(),
            other => self.in_english(&signing::in_words(other)),
        }
    }
}
