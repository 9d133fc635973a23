//! Says what an approval does at once, and what cannot be undone.

use comity_core::action::{ActKind, SetKind};
use comity_core::approval::Details;
use comity_core::reached::Reached;

use crate::act::party_names;
use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    share: "if approved, these receive it at once: {}. You can recall it, not unsend it.", "en cas d’approbation, ceux-ci le reçoivent immédiatement : {}. Vous pourrez le rappeler, pas annuler l’envoi.";
    share_nobody: "if approved, nobody receives anything yet: your policies let none of these partners see it. They receive it as soon as a policy permits it.", "en cas d’approbation, personne ne reçoit encore rien : vos politiques ne permettent à aucun de ces partenaires de le voir. Ils le recevront dès qu’une politique le permettra.";
    grant: "if approved, your answer goes to those who asked at once, and with it what you release. You can recall it, not unsend it.", "en cas d’approbation, votre réponse part immédiatement vers les demandeurs, avec ce que vous communiquez. Vous pourrez le rappeler, pas annuler l’envoi.";
    custody: "if approved, the handover is added permanently. Partners keep the reference, and those who may see its sources receive the handover at once.", "en cas d’approbation, la remise est ajoutée définitivement. Les partenaires conservent la référence, et ceux qui peuvent en voir les sources reçoivent immédiatement la remise.";
    table: "if approved, all these states receive this text at once and decide on it: {}. You can withdraw it from decision; they will have read it.", "en cas d’approbation, tous ces États reçoivent ce texte immédiatement et en décident : {}. Vous pourrez le retirer de la décision ; ils l’auront lu.";
    vote: "if approved, all states learn your state’s vote at once. It can be the vote that decides, and a decision cannot be undone by changing the vote.", "en cas d’approbation, tous les États apprennent immédiatement le vote de votre État. Ce vote peut être décisif, et une décision n’est pas annulée en changeant de vote.";
    withdraw: "if approved, the ballot ends for all states at once. This cannot be undone; it can be proposed again.", "en cas d’approbation, le scrutin prend fin immédiatement pour tous les États. C’est irrévocable ; une nouvelle proposition reste possible.";
    hold: "if approved, the decision stops for all states at once. You can lift the hold at any time; your state has no second one on this ballot.", "en cas d’approbation, la décision est mise en attente immédiatement pour tous les États. Vous pourrez lever la mise en attente à tout moment ; votre État n’en a pas de seconde sur ce scrutin.";
    extend_hold: "if approved, all states learn at once that yours agrees to a longer hold. This cannot be undone.", "en cas d’approbation, tous les États apprennent immédiatement que le vôtre accepte de prolonger la mise en attente. C’est irrévocable.";
    lift_hold: "if approved, the silence period resumes for all states at once. Your state cannot place another hold on this ballot.", "en cas d’approbation, le délai d’opposition reprend immédiatement pour tous les États. Votre État ne pourra plus mettre ce scrutin en attente.";
    object: "if approved, the ballot ends for all states at once: nothing is adopted. This cannot be undone.", "en cas d’approbation, le scrutin prend fin immédiatement pour tous les États : rien n’est adopté. C’est irrévocable.";
    measure: "if approved, this is published for everybody at once. It can be ended later, and stays in the history.", "en cas d’approbation, ceci est publié immédiatement pour tous. La mesure pourra être levée plus tard, et reste dans l’historique.";
    publish: "if approved, this is published for everybody at once and stays in the history. It cannot be undone.", "en cas d’approbation, ceci est publié immédiatement pour tous et reste dans l’historique. C’est irrévocable.";
    recall: "if approved, everybody who ever received it is asked at once to destroy their copy. This cannot be undone.", "en cas d’approbation, tous ceux qui l’ont reçu un jour sont priés immédiatement de détruire leur copie. C’est irrévocable.";
    policy: "if approved, {} may see from now on what the new text permits, and receives at once what is shared with it already. You can change the text again, not unsend what was received.", "en cas d’approbation, {} peut désormais voir ce que le nouveau texte permet, et reçoit immédiatement ce qui lui est déjà partagé. Vous pourrez modifier le texte, pas annuler ce qui a été reçu.";
    policies: "if approved, all these partners may see from now on what the new text permits, and receive at once what is shared with them already: {}. It replaces the whole policy of each. You can change the texts again, not unsend what was received.", "en cas d’approbation, tous ces partenaires peuvent désormais voir ce que le nouveau texte permet, et reçoivent immédiatement ce qui leur est déjà partagé : {}. Il remplace toute la politique de chacun. Vous pourrez modifier les textes, pas annuler ce qui a été reçu.";
    set_table: "if approved, all states receive at once the text of each item that is not struck, and decide on each. You can withdraw a ballot; they will have read it.", "en cas d’approbation, tous les États reçoivent immédiatement le texte de chaque élément non écarté, et décident de chacun. Vous pourrez retirer un scrutin ; ils l’auront lu.";
    set_vote: "if approved, all states learn at once your state’s vote on each item that is not struck. A vote can be the one that decides, and a decision cannot be undone by changing the vote.", "en cas d’approbation, tous les États apprennent immédiatement le vote de votre État sur chaque élément non écarté. Un vote peut être décisif, et une décision n’est pas annulée en changeant de vote.";
    set_measures: "if approved, each measure that is not struck is published for everybody at once. It can be ended later, and stays in the history.", "en cas d’approbation, chaque mesure non écartée est publiée immédiatement pour tous. Elle pourra être levée plus tard, et reste dans l’historique.";
    people: "if approved, your colleagues see at once what their new clearances permit. You can change them again; what was read stays read.", "en cas d’approbation, vos collègues voient immédiatement ce que leurs nouvelles habilitations permettent. Vous pourrez les modifier ; ce qui a été lu reste lu.";
    keys: "if approved, all states accept these keys for yours at once, and no longer the old ones. Read what is decided with your administrator.", "en cas d’approbation, tous les États acceptent immédiatement ces clés pour le vôtre, et plus les anciennes. Lisez ce qui est décidé avec votre administrateur.";
    declare_loss: "if approved, the gap in your access log is declared permanently, and all states see it. This cannot be undone.", "en cas d’approbation, la lacune de votre journal des accès est déclarée définitivement, et tous les États la voient. C’est irrévocable.";
    other: "if approved, this happens at once: {}", "en cas d’approbation, ceci est exécuté immédiatement : {}";
    share_later: "if approved, nobody receives anything yet. The nodes of these partners cannot read it, and receive it once they are upgraded: {}.", "en cas d’approbation, personne ne reçoit encore rien. Les nœuds de ces partenaires ne peuvent pas le lire, et le recevront après leur mise à jour : {}.";
    share_unknown: "if approved, these receive it at once, as far as your policies allow: {}. You can recall it, not unsend it.", "en cas d’approbation, ceux-ci le reçoivent immédiatement, dans la mesure où vos politiques le permettent : {}. Vous pourrez le rappeler, pas annuler l’envoi.";
    table_all: "if approved, all states receive this text at once and decide on it. You can withdraw it from decision; they will have read it.", "en cas d’approbation, tous les États reçoivent ce texte immédiatement et en décident. Vous pourrez le retirer de la décision ; ils l’auront lu.";
} }

/// The sentence above the button, from the details that the node gives.
pub(super) fn sentence(language: Language, title: &str, details: Option<&Details>) -> String {
    let words = Words::of(language);
    let Some(details) = details else { return fill(words.other, &[title]) };
    let act = details.action.act();
    let receivers = |is_one: fn(&Reached) -> bool| receivers(language, &details.reaches, is_one);
    match act.kind {
        // Nodes of version 0.1.0 do not say whom an action reaches.
        ActKind::Share if details.reaches.is_empty() => {
            fill(words.share_unknown, &[&party_names(language, &act.parties)])
        }
        ActKind::Table | ActKind::Motion if details.parties.is_empty() => words.table_all.to_owned(),
        ActKind::Share => match (receivers(|it| it.sees.is_some()), receivers(Reached::is_held_back)) {
            (Some(now), _) => fill(words.share, &[&now]),
            (None, Some(later)) => fill(words.share_later, &[&later]),
            (None, None) => words.share_nobody.to_owned(),
        },
        ActKind::Custody => words.custody.to_owned(),
        ActKind::Grant(_) => words.grant.to_owned(),
        ActKind::Table | ActKind::Motion => fill(words.table, &[&party_names(language, &details.parties)]),
        ActKind::Vote(_) => words.vote.to_owned(),
        ActKind::Withdraw => words.withdraw.to_owned(),
        ActKind::Hold => words.hold.to_owned(),
        ActKind::ExtendHold => words.extend_hold.to_owned(),
        ActKind::LiftHold => words.lift_hold.to_owned(),
        ActKind::Object => words.object.to_owned(),
        ActKind::AttachMeasure { .. } => words.measure.to_owned(),
        ActKind::EndMeasure(_) | ActKind::Review => words.publish.to_owned(),
        ActKind::Recall | ActKind::RecallLost => words.recall.to_owned(),
        ActKind::Policy => fill(words.policy, &[&party_names(language, &act.parties)]),
        ActKind::Policies => fill(words.policies, &[&party_names(language, &act.parties)]),
        ActKind::Set(SetKind::Table) => words.set_table.to_owned(),
        ActKind::Set(SetKind::Vote(_)) => words.set_vote.to_owned(),
        ActKind::Set(SetKind::Measure) => words.set_measures.to_owned(),
        ActKind::People => words.people.to_owned(),
        ActKind::Keys => words.keys.to_owned(),
        ActKind::DeclareLoss => words.declare_loss.to_owned(),
        ActKind::RetainCopy | ActKind::StopRetainingCopy | ActKind::CannotComply => fill(words.other, &[title]),
    }
}

/// `None` if there are none.
fn receivers(language: Language, reaches: &[Reached], is_one: fn(&Reached) -> bool) -> Option<String> {
    let mut names: Vec<&str> =
        reaches.iter().filter(|it| is_one(it)).map(|it| language.member(it.party.as_str())).collect();
    names.sort_unstable();
    names.dedup();
    (!names.is_empty()).then(|| names.join(", "))
}

#[cfg(test)]
mod tests {
    use comity_core::action::RecordAction;
    use comity_core::document::DocumentVersion;
    use comity_core::obstacle::Obstacle;
    use comity_core::release::Action::Read;

    use super::*;

    #[test]
    fn only_partners_with_access_are_named_as_receivers() {
        let (record, [de, ca]) = ("FR-P-0000000000000000".parse().unwrap(), ["DE", "CA"].map(|it| it.parse().unwrap()));
        let english = |reaches: Vec<Reached>| {
            let share = RecordAction::Share { records: Vec::new(), parties: vec![de, ca], until: None };
            sentence(Language::English, "", Some(&Details { reaches, ..Details::new(share.into()) }))
        };
        let (reads, denied) = (Reached::new(de, record, Some(Read), &[]), Reached::new(ca, record, None, &[]));
        assert!(english(vec![reads.clone(), denied.clone(), reads]).contains("at once: Germany. You can recall it"));
        assert!(english(vec![denied]).contains("your policies let none of these partners see it"));
        let old = Obstacle::DocumentVersion {
            party: ca,
            needed: DocumentVersion::CURRENT,
            supported: DocumentVersion::FIRST,
        };
        assert!(english(vec![Reached::new(ca, record, None, &[old])]).ends_with("once they are upgraded: Canada."));
        assert!(english(Vec::new()).contains("as far as your policies allow: Germany, Canada"));
        assert!(sentence(Language::English, "open a door", None).ends_with("open a door"));
    }
}
