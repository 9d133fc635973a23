//! Says what an approval does at once, and what cannot be undone. What the rules of a ballot make of it is computed by the node.

use std::collections::BTreeSet;

use comity_core::MemberId;
use comity_core::approvals::action::{ActKind, BatchKind};
use comity_core::approvals::approval::Details;
use comity_core::sharing::release_preview::ReleasePreview;

use crate::language::Language;
use crate::language::texts::{fill, texts};

texts! { struct Words {
    dossier: "if you approve, your colleague can export this dossier and hand it to the authority. No sharing policy applies, and it cannot be recalled.", "si vous approuvez, votre collègue peut exporter ce dossier et le remettre à l’autorité. Aucune politique de partage ne s’applique, et il ne pourra pas être rappelé.";
    share: "if you approve, it is sent immediately {}. It can be recalled later, but may already have been read.", "si vous approuvez, il est transmis immédiatement {}. Il pourra être rappelé, mais aura peut-être déjà été lu.";
    share_nobody: "if you approve, nothing is sent yet, because none of these partners may see it, for the reasons above. They will receive it as soon as they may.", "si vous approuvez, rien n’est encore transmis, car aucun de ces partenaires ne peut y accéder, pour les motifs indiqués plus haut. Ils le recevront dès que ce sera possible.";
    grant: "if you approve, your reply is sent immediately to the state that asked, and anything you release is sent too. It can be recalled later, but may already have been read.", "si vous approuvez, votre réponse est transmise immédiatement à l’État demandeur, de même que ce que vous acceptez de communiquer. Un rappel restera possible, mais le contenu aura peut-être déjà été lu.";
    answer_inquiry: "if you approve, these records are sent immediately {}, unless it has them already. They can be recalled later, but may already have been read.", "si vous approuvez, ces documents sont transmis immédiatement {}, si ce n’est déjà fait. Ils pourront être rappelés, mais auront peut-être déjà été lus.";
    decline_inquiry: "if you approve, the requester is told that your ministry declines, if your policy allows replies. No reason is given.", "si vous approuvez, le demandeur est informé du refus de votre ministère, si votre politique autorise les réponses. Aucun motif n’est donné.";
    correction: "if you approve, the new text replaces the old one immediately. The partners above get it on the \
        terms that each has, and a suspended one only on readmission. It can be recalled later, but may already have \
        been read.",
        "si vous approuvez, le nouveau texte remplace immédiatement l’ancien. Les partenaires indiqués plus haut le \
        reçoivent aux conditions propres à chacun, et un partenaire suspendu seulement à sa réadmission. Il pourra \
        être rappelé, mais aura peut-être déjà été lu.";
    custody: "if you approve, the handover is recorded permanently. Partners keep the reference, and those allowed to see its sources are told of the handover immediately.", "si vous approuvez, la remise est consignée définitivement. Les partenaires conservent la référence, et ceux qui ont accès à ses sources sont informés immédiatement de la remise.";
    table: "if you approve, this text is sent immediately {} for decision. It can be withdrawn later, but may already have been read.", "si vous approuvez, ce texte est transmis immédiatement {} pour décision. Il pourra être retiré, mais aura peut-être déjà été lu.";
    vote: "if you approve, your state’s vote is cast immediately. It cannot be changed once the ballot has closed.", "si vous approuvez, le vote de votre État est exprimé immédiatement. Il ne pourra plus être modifié une fois le scrutin clos.";
    withdraw: "if you approve, your state withdraws its motion. It can be tabled again, as a new ballot.", "si vous approuvez, votre État retire sa proposition. Elle pourra être déposée de nouveau, dans un autre scrutin.";
    hold: "if you approve, your state places its only hold on this ballot. It can be lifted at any time.", "si vous approuvez, votre État use de sa seule mise en attente sur ce scrutin. Elle pourra être levée à tout moment.";
    extend_hold: "if you approve, your state agrees to extend the hold. This cannot be undone.", "si vous approuvez, votre État accepte de prolonger la mise en attente. Cet accord est irrévocable.";
    lift_hold: "if you approve, your state lifts its hold, and cannot place another on this ballot.", "si vous approuvez, votre État lève sa mise en attente et ne pourra plus en demander sur ce scrutin.";
    object: "if you approve, your state objects, which rejects the motion. This cannot be undone.", "si vous approuvez, votre État fait objection, ce qui entraîne le rejet de la proposition. Cette décision est irrévocable.";
    measure: "if you approve, the measure is published immediately. It can be ended later, but stays in the public record.", "si vous approuvez, la mesure est publiée immédiatement. Elle pourra être levée, mais restera dans l’historique public.";
    publish: "if you approve, this is published immediately and stays in the public record. It cannot be undone.", "si vous approuvez, cette décision est publiée immédiatement et reste dans l’historique public. Elle est irrévocable.";
    recall: "if you approve, every partner that has ever received it is asked immediately to destroy its copy. This cannot be undone.", "si vous approuvez, tout partenaire qui l’a reçu est invité immédiatement à détruire sa copie. Cette décision est irrévocable.";
    recall_from: "if you approve, the recall is sent immediately {}, and the record can never be shared again. This cannot be undone.", "si vous approuvez, le rappel est adressé immédiatement {}, et le document ne pourra plus jamais être partagé. Cette décision est irrévocable.";
    take_back: "if you approve, this partner’s node is told to delete these records. Other partners keep \
        theirs, and the records can be shared again.",
        "si vous approuvez, le nœud de ce partenaire reçoit l’ordre de supprimer ces documents. Les \
        autres partenaires conservent les leurs, et les documents pourront être partagés de nouveau.";
    retain: "if you approve, your node keeps its copy even if the record is withdrawn or recalled. The originator reads your reason only if it recalls the record.", "si vous approuvez, votre nœud conserve sa copie même en cas de retrait ou de rappel du document. L’émetteur ne prend connaissance de votre motif qu’en cas de rappel.";
    stop_retaining: "if you approve, the copy is no longer protected. Whatever the originator has replaced, withdrawn or recalled is destroyed immediately, which cannot be undone.", "si vous approuvez, la copie n’est plus protégée. Ce que l’émetteur a remplacé, retiré ou rappelé est détruit immédiatement et définitivement.";
    cannot_comply: "if you approve, this reply and its reason are sent immediately to the originator.", "si vous approuvez, cette réponse et son motif sont transmis immédiatement à l’émetteur.";
    answer_destroyed: "if you approve, the originator is told that no copy remains with your ministry.",
        "si vous approuvez, l’émetteur est informé qu’aucune copie ne subsiste dans votre ministère.";
    policy: "if you approve, the new policy for {} applies immediately, including to records that are already shared, even those above your clearance, which are not shown. It can be changed again, but what has been sent may already have been read.", "si vous approuvez, la nouvelle politique pour {} s’applique immédiatement, y compris aux documents déjà partagés, même à ceux que votre habilitation ne permet pas d’afficher. Elle pourra être modifiée, mais ce qui aura été transmis aura peut-être déjà été lu.";
    policies: "if you approve, this text immediately replaces the whole policy for {}, and applies to records that are already shared, even those above your clearance, which are not shown. It can be changed again, but what has been sent may already have been read.", "si vous approuvez, ce texte remplace immédiatement toute la politique pour {}, et s’applique aux documents déjà partagés, même à ceux que votre habilitation ne permet pas d’afficher. Il pourra être modifié, mais ce qui aura été transmis aura peut-être déjà été lu.";
    set_table: "if you approve, every item that is not excluded is sent immediately to all states, each as its own \
        ballot. A ballot can be withdrawn later, but may already have been read.", "si vous approuvez, chaque élément \
        non écarté est transmis immédiatement à tous les États et fait l’objet d’un scrutin distinct. Il pourra être \
        retiré, mais aura peut-être déjà été lu.";
    set_vote: "if you approve, your state’s vote is cast immediately on every item that is not excluded. It cannot be \
        changed once a ballot has closed.", "si vous approuvez, le vote de votre État est exprimé immédiatement sur \
        chaque élément non écarté. Il ne pourra plus être modifié une fois le scrutin clos.";
    review: "if you approve, the review is published immediately, without its reasons. This cannot be undone.",
        "si vous approuvez, le réexamen est publié immédiatement, sans ses motifs. Cette décision est irrévocable.";
    set_review: "if you approve, every review that is not excluded is published immediately, without its reasons. \
        This cannot be undone.",
        "si vous approuvez, chaque réexamen non écarté est publié immédiatement, sans ses motifs. Cette décision est \
        irrévocable.";
    set_object: "if you approve, your state objects to every delisting that is not excluded. This cannot be undone.",
        "si vous approuvez, votre État fait objection à chaque radiation non écartée. Cette décision est irrévocable.";
    set_withdraw: "if you approve, every ballot that is not excluded is withdrawn immediately, with its proposal if \
        it has one. This cannot be undone.",
        "si vous approuvez, chaque scrutin non écarté est retiré immédiatement, avec sa proposition s’il en a une. \
            Cette décision est irrévocable.";
    set_end_measures: "if you approve, the end of every measure that is not excluded is published immediately. This \
        cannot be undone.", "si vous approuvez, la levée de chaque mesure non écartée est publiée immédiatement. \
        Cette décision est irrévocable.";
    set_measures: "if you approve, every measure that is not excluded is published immediately. It can be ended \
        later, but stays in the public record.", "si vous approuvez, chaque mesure non écartée est publiée \
        immédiatement. Elle pourra être levée, mais restera dans l’historique public.";
    pins: "if you approve, these keys apply immediately. First have each holder read you their fingerprint: a key \
        that is somebody else’s lets that person act in their name.",
        "si vous approuvez, ces clés s’appliquent immédiatement. Faites d’abord lire son empreinte à chaque \
        titulaire : la clé d’un tiers permettrait à celui-ci d’agir en son nom.";
    people: "if you approve, your colleagues’ new rights apply immediately. They can be changed again, but records may have been read in the meantime.", "si vous approuvez, les nouveaux droits de vos collègues s’appliquent immédiatement. Ils pourront être modifiés, mais des documents auront pu être lus entre-temps.";
    keys: "if you approve, this change to your state’s keys takes effect in all states immediately. Check it with your administrator first.", "si vous approuvez, cette modification des clés de votre État prend effet immédiatement dans tous les États. Vérifiez-la d’abord avec votre administrateur.";
    declare_loss: "if you approve, the gap in your access log is declared to all states, and all requests that wait for approval end. A partner loses a later version of a record, which may be its last copy, unless the restored marking and policy allow it. This cannot be undone.", "si vous approuvez, la lacune de votre journal des accès est déclarée à tous les États, et toutes les demandes en attente d’approbation prennent fin. Un partenaire perd toute version ultérieure d’un document, peut-être son dernier exemplaire, si le marquage et la politique restaurés ne la permettent pas. Cette déclaration est irrévocable.";
    other: "if you approve, the following is carried out immediately: {}", "si vous approuvez, la demande suivante est exécutée immédiatement : {}";
    share_later: "if you approve, nothing is sent yet, because it needs a newer version of comity. After their upgrade, it will be sent {}.", "si vous approuvez, rien n’est encore transmis, car une version plus récente de comity est nécessaire. Après leur mise à jour, il sera transmis {}.";
    erase_reasons: "if you approve, the reasons of this review are erased from your node. This cannot be undone.",
        "si vous approuvez, les motifs de ce réexamen sont effacés de votre nœud, de façon irrévocable.";
    erase_many: "if you approve, these records are recalled from those who have them, and then erased without a further \
        approval. This cannot be undone.",
        "si vous approuvez, ces documents sont rappelés auprès de ceux qui les détiennent, puis effacés sans autre \
        approbation. Cette décision est irrévocable.";
    erase: "if you approve, the record and all its versions are erased immediately. This cannot be undone.",
        "si vous approuvez, le document et toutes ses versions sont effacés immédiatement. Cette décision est \
        irrévocable.";
} }

/// The sentence above the button, from the details that the node gives.
pub(super) fn sentence(language: Language, title: &str, details: Option<&Details>) -> String {
    let words = Words::of(language);
    let Some(details) = details else { return fill(words.other, &[title]) };
    let act = details.action.act();
    let receivers = |is_one: fn(&ReleasePreview) -> bool| receivers(language, &details.reaches, is_one);
    match act.kind {
        ActKind::Share => match (receivers(|it| it.sees.is_some()), receivers(ReleasePreview::is_held_back)) {
            (Some(now), _) => fill(words.share, &[&now]),
            (None, Some(later)) => fill(words.share_later, &[&later]),
            (None, None) => words.share_nobody.to_owned(),
        },
        ActKind::Dossier { .. } => words.dossier.to_owned(),
        ActKind::AnswerInquiry => fill(words.answer_inquiry, &[&language.to_states(codes(&act.parties))]),
        ActKind::DeclineInquiry => words.decline_inquiry.to_owned(),
        ActKind::Correction => words.correction.to_owned(),
        ActKind::Custody => words.custody.to_owned(),
        ActKind::Grant(_) => words.grant.to_owned(),
        ActKind::Table | ActKind::Motion => fill(words.table, &[&language.to_states(codes(&details.parties))]),
        ActKind::Vote(_) => words.vote.to_owned(),
        ActKind::Withdraw => words.withdraw.to_owned(),
        ActKind::Hold => words.hold.to_owned(),
        ActKind::ExtendHold => words.extend_hold.to_owned(),
        ActKind::LiftHold => words.lift_hold.to_owned(),
        ActKind::Object => words.object.to_owned(),
        ActKind::AttachMeasure { .. } => words.measure.to_owned(),
        ActKind::EndMeasure(_) => words.publish.to_owned(),
        ActKind::Review => words.review.to_owned(),
        ActKind::Recall if !details.parties.is_empty() => {
            fill(words.recall_from, &[&language.to_states(codes(&details.parties))])
        }
        ActKind::Recall | ActKind::RecallLost => words.recall.to_owned(),
        ActKind::Policy => fill(words.policy, &[&language.the_states(codes(&act.parties))]),
        ActKind::Policies => fill(words.policies, &[&language.the_states(codes(&act.parties))]),
        ActKind::Set(BatchKind::Table | BatchKind::Delist) => words.set_table.to_owned(),
        ActKind::Set(BatchKind::Review) => words.set_review.to_owned(),
        ActKind::Set(BatchKind::Object) => words.set_object.to_owned(),
        ActKind::Set(BatchKind::Vote(_) | BatchKind::DelistingVote(_)) => words.set_vote.to_owned(),
        ActKind::Set(BatchKind::Measure) => words.set_measures.to_owned(),
        ActKind::Set(BatchKind::Withdraw) => words.set_withdraw.to_owned(),
        ActKind::Set(BatchKind::EndMeasure) => words.set_end_measures.to_owned(),
        ActKind::People => words.people.to_owned(),
        ActKind::Pins => words.pins.to_owned(),
        ActKind::Keys => words.keys.to_owned(),
        ActKind::DeclareLoss => words.declare_loss.to_owned(),
        ActKind::TakeBack { .. } => words.take_back.to_owned(),
        ActKind::Erase => words.erase.to_owned(),
        ActKind::EraseReasons => words.erase_reasons.to_owned(),
        ActKind::EraseMany => words.erase_many.to_owned(),
        ActKind::RetainCopy => words.retain.to_owned(),
        ActKind::StopRetainingCopy => words.stop_retaining.to_owned(),
        ActKind::CannotComply => words.cannot_comply.to_owned(),
        ActKind::AnswerDestroyed => words.answer_destroyed.to_owned(),
    }
}

/// `None` if there are none.
fn receivers(language: Language, reaches: &[ReleasePreview], is_one: fn(&ReleasePreview) -> bool) -> Option<String> {
    let parties: BTreeSet<&str> = reaches.iter().filter(|it| is_one(it)).map(|it| it.party.as_str()).collect();
    (!parties.is_empty()).then(|| language.to_states(parties))
}

fn codes(parties: &[MemberId]) -> impl Iterator<Item = &str> {
    parties.iter().map(MemberId::as_str)
}

#[cfg(test)]
mod tests {
    use comity_core::approvals::action::RecordAction;
    use comity_core::records::document::DocumentVersion;
    use comity_core::sharing::obstacle::Obstacle;
    use comity_core::sharing::release::ReleaseLevel::Read;

    use super::*;

    #[test]
    fn only_partners_with_access_are_named_as_receivers() {
        let (record, [de, ca]) = ("FR-P-0000000000000000".parse().unwrap(), ["DE", "CA"].map(|it| it.parse().unwrap()));
        let english = |reaches: Vec<ReleasePreview>| {
            let share = RecordAction::Share { records: Vec::new(), parties: vec![de, ca], until: None };
            sentence(Language::English, "", Some(&Details { reaches, ..Details::new(share.into()) }))
        };
        let (reads, denied) =
            (ReleasePreview::new(de, record, Some(Read), &[]), ReleasePreview::new(ca, record, None, &[]));
        assert!(
            english(vec![reads.clone(), denied.clone(), reads]).contains("immediately to Germany. It can be recalled")
        );
        assert!(english(vec![denied]).contains("none of these partners may see it"));
        let old = Obstacle::DocumentVersion {
            party: ca,
            needed: DocumentVersion::CURRENT,
            supported: DocumentVersion::FIRST,
        };
        assert!(english(vec![ReleasePreview::new(ca, record, None, &[old])]).ends_with("it will be sent to Canada."));

        assert!(sentence(Language::English, "open a door", None).ends_with("open a door"));
    }
}
