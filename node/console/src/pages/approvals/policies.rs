//! A policy for several partners: whom its groups stood for, and what it replaces for each partner.

use comity_core::approvals::action::{Action, PolicyAction};
use comity_core::approvals::approval::Details;
use comity_core::sharing::policy_preview::PolicyPreview;

use crate::approvals::act::party_names;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Fact, Table};

texts! { struct Words {
    group: "Group {}", "Groupe {}";
    fixed: "This approval does not cover partners that join the group later.", "Cette approbation ne vaut pas pour les partenaires qui rejoindront le groupe par la suite.";
    extension: "These partners joined the group after its policy was applied. It will now be extended to them.", "Ces partenaires ont rejoint le groupe après l’application de sa politique. Elle leur sera désormais étendue.";
    title: "What it changes for each partner. Records that you may not see are not counted", "Ce qui change pour chaque partenaire. Les documents que vous ne pouvez pas voir ne sont pas comptés";
    party: "Partner", "Partenaire";
    replaces: "Replaces", "Remplace";
    gained: "Records with more access", "Documents à accès élargi";
    lost: "Records with less access", "Documents à accès réduit";
    none: "nothing: it has no policy", "rien : il n’a pas de politique";
    same: "nothing: it has this text already", "rien : il a déjà ce texte";
    version: "version {} of its policy", "la version {} de sa politique";
} }

/// The groups that the author named, with their partners at the time of the request.
pub(super) fn groups(language: Language, details: &Details) -> Vec<Fact> {
    let words = Words::of(language);
    let Action::Policy(PolicyAction::Policies(shared)) = &details.action else { return Vec::new() };
    let note = if shared.is_extension { words.extension } else { words.fixed };
    let facts = shared.groups.iter().map(|(name, parties)| {
        Fact::new(fill(words.group, &[&language.group(name)]), Cell::from(party_names(language, parties)).note(note))
    });
    facts.collect()
}

/// `None` for any other action. The node compares with the policies that are in force now, so this is only true before the decision.
pub(super) fn replaced_policies_table(language: Language, details: &Details) -> Option<Table> {
    let words = Words::of(language);
    let row = |preview: &PolicyPreview| {
        let replaces = match preview.replaces {
            _ if preview.is_unchanged => Cell::from(words.same),
            0 => Cell::from(words.none),
            version => Cell::link(fill(words.version, &[&version.to_string()]), format!("/partners/{}", preview.party)),
        };
        let party = Cell::from(language.member(preview.party.as_str())).note(preview.party.as_str());
        vec![party, replaces, preview.gained.to_string().into(), preview.lost.to_string().into()]
    };
    let columns = [words.party, words.replaces, words.gained, words.lost];
    let rows: Vec<_> = details.policies.iter().map(row).collect();
    (!rows.is_empty()).then(|| Table::new(language, words.title, &columns, rows))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_approver_sees_the_partners_of_a_group_and_each_policy_that_is_replaced() {
        let preview = |party, replaces| json!({ "party": party, "replaces": replaces, "is_unchanged": false, "gained": 3, "lost": 0 });
        let action =
            json!({ "policies": { "text": "", "replaces": { "CA": 0, "DE": 2 }, "groups": { "@all": ["CA", "DE"] } } });
        let details = json!({ "action": action, "policies": [preview("CA", 0), preview("DE", 2)] });
        let details: Details = serde_json::from_value(details).unwrap();
        let group = &groups(Language::English, &details)[0];
        assert_eq!(
            (group.label.as_str(), group.values[0].text.as_str()),
            ("Group “All member states”", "Canada, Germany")
        );
        let rows = replaced_policies_table(Language::English, &details).unwrap().rows;
        assert_eq!([&rows[0][1].text, &rows[1][1].text], ["nothing: it has no policy", "version 2 of its policy"]);
    }
}
