//! Describes in one sentence what waits for a second person, for lists, titles and signatures.

mod keys;

use comity_client::answer::{Approval, Titles};
use comity_client::signing::ToSign;
use comity_client::{Node, TabledText};
use comity_core::approvals::action::{Act, ActKind, BatchKind};
use comity_core::list::{Choice, Command, Measure, Motion};
use comity_core::records::document::{GrantDecision, Stance, Title};
use comity_core::{MemberId, RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::list::motion;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    dossier: "Give a dossier on {} to “{}”", "Remettre un dossier sur {} à « {} »";
    share: "Share “{}” with {}", "Partager « {} » avec {}";
    share_many: "Share {} records with {}", "Partager {} documents avec {}";
    question: "a question about {}", "une question sur {}";
    opinion: "an opinion on {}", "un avis sur {}";
    reply: "Send a reply {}: {}", "Envoyer une réponse {} : {}";
    grant: "Release {}: “{}”", "Communiquer {} : « {} »";
    refuse_grant: "Refuse to release {}: “{}”", "Refuser de communiquer {} : « {} »";
    answer_inquiry: "Answer a request for assistance from {} by sharing records", "Répondre par des documents à une demande d’assistance émise par {}";
    decline_inquiry: "Decline a request for assistance from {}", "Décliner une demande d’assistance émise par {}";
    correction: "Correct “{}”, and keep its shares", "Corriger le document « {} » en maintenant ses partages";
    custody: "Record a handover of “{}”, whose reference stays shared with {}", "Consigner une remise de la pièce « {} », dont la référence reste partagée avec {}";
    table: "Table the proposal to designate {}", "Déposer la proposition de désigner {}";
    amend: "Table an amendment concerning {}, entry {} of the agreed list", "Déposer une modification concernant {}, inscription {} de la liste commune";
    motion: "Table a motion: {}", "Déposer une motion : {}";
    vote_yes: "Vote yes: {}", "Voter oui : {}";
    vote_no: "Vote no: {}", "Voter non : {}";
    abstain: "Abstain: {}", "S’abstenir : {}";
    withdraw: "Withdraw your state’s motion: {}", "Retirer la proposition de votre État : {}";
    hold: "Place a hold: {}", "Mettre en attente : {}";
    extend_hold: "Agree to extend the hold {}: {}", "Accepter de prolonger la mise en attente {} : {}";
    lift_hold: "Lift your state’s hold: {}", "Lever la mise en attente par votre État : {}";
    object: "Object, which ends the ballot: {}", "S’opposer, ce qui met fin au scrutin : {}";
    notice: "Acknowledge: {}", "Accuser réception : {}";
    attach_measure: "Impose a national measure on {}: {}", "Imposer une mesure nationale à {} : {}";
    end_measure: "End a national measure against {}", "Lever une mesure nationale visant {}";
    signed_end: "End national measure {} against {}, with effect from {}", "Lever la mesure nationale {} visant {}, avec effet au {}";
    from: "from {}", "à partir du {}";
    until: "until {}", "jusqu’au {}";
    review: "Record that the entry on {} has been reviewed and is maintained", "Consigner que l’inscription de {} a été réexaminée et est maintenue";
    keys: "Change the keys of your state’s node, or who may sign for your ministry", "Modifier les clés du nœud de votre État, ou les signataires de votre ministère";
    recall: "Recall “{}” from everyone who has received it", "Rappeler « {} » auprès de tous ceux qui l’ont reçu";
    take_back: "Take records back {} ({})", "Reprendre des documents {} ({})";
    take_back_all: "Take back {} all records that both people are cleared for",
        "Reprendre {} tous les documents pour lesquels les deux personnes sont habilitées";
    recall_lost: "Recall records that your node has lost", "Rappeler des documents que votre nœud a perdus";
    retain: "Retain the copy of {} even if it is recalled", "Conserver la copie de {} même en cas de rappel";
    stop_retaining: "Stop retaining the copy of {}", "Cesser de conserver la copie de {}";
    cannot_comply: "Reply that the recall of {} cannot be complied with", "Répondre que le rappel de {} ne peut pas être exécuté";
    answer_destroyed: "Reply that the remaining copies of {} are destroyed",
        "Répondre que les copies restantes de {} sont détruites";
    policy: "Change what {} may see", "Modifier la politique de partage pour {}";
    policies: "Apply one policy to these partners ({}): {}", "Appliquer une même politique à ces partenaires ({}) : {}";
    set_table: "Table a batch of proposals ({})", "Déposer un lot de propositions ({})";
    set_yes: "Vote yes on a batch of ballots ({})", "Voter oui sur un lot de scrutins ({})";
    set_no: "Vote no on a batch of ballots ({})", "Voter non sur un lot de scrutins ({})";
    set_abstain: "Abstain on a batch of ballots ({})", "S’abstenir sur un lot de scrutins ({})";
    set_review: "Record a batch of reviews ({})", "Consigner un lot de réexamens ({})";
    set_delist: "Table a batch of delistings ({})", "Déposer un lot de radiations ({})";
    set_delisting_yes: "Vote to delist a batch of entries ({})", "Voter pour la radiation d’un lot d’inscriptions ({})";
    set_delisting_no: "Vote to keep a batch of entries ({})", "Voter pour le maintien d’un lot d’inscriptions ({})";
    set_delisting_abstain: "Abstain on a batch of delistings ({})", "S’abstenir sur un lot de radiations ({})";
    set_object: "Object to a batch of delistings ({})", "Faire objection à un lot de radiations ({})";
    set_withdraw: "Withdraw a batch of proposals ({})", "Retirer un lot de propositions ({})";
    set_end_measures: "End a batch of national measures ({})", "Lever un lot de mesures nationales ({})";
    set_measures: "Impose a batch of national measures ({})", "Imposer un lot de mesures nationales ({})";
    pins: "Change the pinned keys", "Modifier les clés épinglées";
    people: "Change staff details and rights", "Modifier les fiches et les droits du personnel";
    declare_loss: "Declare part of your access log lost", "Déclarer la perte d’une partie de votre journal des accès";
    because: "{} Reason: {}", "{} Motif : {}";
    some_opinion: "an opinion, a delisting request or an answer ({})", "un avis, une demande de radiation ou une réponse ({})";
    some_request: "a request for onward release ({})", "une demande de transmission à un tiers ({})";
    send_delisting: "Send a request to delist {} {}", "Transmettre une demande de radiation de {} {}";
    refuse_delisting: "Refuse a delisting request ({}), and send this answer {}",
        "Rejeter une demande de radiation ({}) et envoyer cette réponse {}";
    erase: "Erase {} for good", "Effacer définitivement {}";
    erase_reasons: "Erase the reasons of a review for good", "Effacer définitivement les motifs d’un réexamen";
    erase_many: "Erase several records for good", "Effacer définitivement plusieurs documents";
    share_named: "Share {} records with {}, including “{}”", "Partager {} documents avec {}, dont « {} »";
} }

impl Language {
    /// Describes what a person signs, from the signed bytes and the text that was checked against them.
    pub(crate) fn signed(self, to_sign: &ToSign) -> String {
        let words = Words::of(self);
        let motion = to_sign.tabled.as_ref().map(|tabled| tabled.motion().clone());
        let subject = match to_sign.tabled.as_ref().map(|tabled| tabled.text()) {
            Some(TabledText::Subject(part)) => part.subject.primary_name().to_owned(),
            _ => String::new(),
        };
        let act = |kind: ActKind| Act { subject: subject.clone(), motion: motion.clone(), ..Act::new(kind) };
        let (act, reason) = match &to_sign.command {
            Command::Table(table) => match &table.motion {
                Motion::List { .. } => (act(ActKind::Table), None),
                Motion::Amend { entry, .. } => (Act { entry: Some(entry.clone()), ..act(ActKind::Table) }, None),
                _ => (act(ActKind::Motion), None),
            },
            Command::Vote(vote) => (act(ActKind::Vote(vote.choice)), vote.reason.as_ref()),
            Command::Withdraw(_) => (act(ActKind::Withdraw), None),
            Command::Acknowledge(_) => {
                return fill(words.notice, &[&ballot(self, motion.as_ref(), &subject, &subject)]);
            }
            Command::Hold(hold) => (act(ActKind::Hold), Some(&hold.reason)),
            Command::ExtendHold(extend) => (Act { parties: vec![extend.holder], ..act(ActKind::ExtendHold) }, None),
            Command::LiftHold(_) => (act(ActKind::LiftHold), None),
            Command::Object(object) => (act(ActKind::Object), Some(&object.reason)),
            Command::AttachMeasure(attach) => {
                return fill(words.attach_measure, &[&attach.entry.to_string(), &self.measure(&attach.measure)]);
            }
            Command::EndMeasure(end) => {
                let values = [end.measure.to_string(), end.entry.to_string(), self.date(end.ended)];
                return fill(words.signed_end, &values.each_ref().map(String::as_str));
            }
            Command::Review(review) => (Act { entry: Some(review.entry.clone()), ..act(ActKind::Review) }, None),
            command => return self.key_command(command),
        };
        let sentence = sentence(self, &act, "", None);
        reason.map_or(sentence.clone(), |reason| fill(words.because, &[&format!("{sentence}."), reason]))
    }

    /// An annulled entry has no name, so these identify its measures.
    pub(crate) fn measures(self, measures: &[Measure]) -> String {
        measures.iter().map(|measure| self.measure(measure)).collect::<Vec<_>>().join(" – ")
    }

    /// All fields of a measure, on one line.
    fn measure(self, measure: &Measure) -> String {
        let words = Words::of(self);
        let imposes = measure.imposes.iter().map(|kind| self.term("imposes", kind.as_str()));
        let details = [
            Some(measure.legal_act.clone()),
            Some(measure.programme.clone()),
            measure.reference.clone(),
            Some(fill(words.from, &[&self.date(measure.from)])),
            measure.until.map(|until| fill(words.until, &[&self.date(until)])),
        ];
        imposes.chain(details.into_iter().flatten()).collect::<Vec<_>>().join(", ")
    }
}

impl RequestContext {
    /// Describes an approval, with names instead of ids.
    pub(crate) async fn approval(&self, approval: &Approval) -> String {
        describe_approval(self.language, self.node(), approval).await
    }

    /// Describes each of many approvals, with at most one call.
    pub(crate) async fn approval_sentences(&self, approvals: &[Approval]) -> Vec<String> {
        let titles = Titles::get(self.node(), approvals.iter().filter_map(record_of)).await.unwrap_or_default();
        approvals.iter().map(|approval| with_titles(self.language, approval, &titles)).collect()
    }
}

/// Describes an approval.
async fn describe_approval(language: Language, node: &Node, approval: &Approval) -> String {
    with_titles(language, approval, &Titles::get(node, record_of(approval)).await.unwrap_or_default())
}

/// The record of which the approval has only the id.
fn record_of(approval: &Approval) -> Option<RecordId> {
    let act = approval.act.as_ref()?;
    match (&act.kind, &act.title) {
        (_, Some(Title::Opinion { proposal: record, .. } | Title::ReleaseRequest { record, .. })) => Some(*record),
        (ActKind::RetainCopy | ActKind::StopRetainingCopy, _) => approval.resource.parse().ok(),
        _ => None,
    }
}

/// If this version cannot read the parts of an approval, this is the summary of the node, in English.
fn with_titles(language: Language, approval: &Approval, titles: &Titles) -> String {
    let Some(act) = &approval.act else { return language.in_english(&approval.summary) };
    // The sentence is shown under the approval's marking, and the record's may have been raised since.
    let marking = HighestMarking::of([approval.banner.as_str()]);
    let found = record_of(approval).and_then(|id| titles.of(id)).filter(|found| marking.covers(&found.banner));
    let title = found.map(|found| language.title(&found.title));
    sentence(language, act, &approval.resource, title.filter(|title| !title.is_empty()))
}

pub(crate) fn party_names(language: Language, parties: &[MemberId]) -> String {
    parties.iter().map(|party| language.member(party.as_str())).collect::<Vec<_>>().join(", ")
}

/// The subject of an action. `other` is the title of the record that an opinion or a request is about.
fn name(language: Language, act: &Act, resource: &str, other: Option<String>) -> String {
    let words = Words::of(language);
    match &act.title {
        Some(Title::Text { text }) if !text.is_empty() => text.clone(),
        Some(Title::Opinion { stance, proposal: id }) => {
            let text = if *stance == Stance::Question { words.question } else { words.opinion };
            fill(text, &[&other.unwrap_or_else(|| id.to_string())])
        }
        Some(Title::ReleaseRequest { to, .. }) if let Some(other) = other => language.release_request(&other, *to),
        // The English title of an opinion names a stance, even if it is a refusal to delist.
        Some(Title::Text { .. }) | None => match resource.parse::<RecordId>().map(|id| id.kind()) {
            Ok(RecordKind::Opinion) => fill(words.some_opinion, &[resource]),
            Ok(RecordKind::Request) => fill(words.some_request, &[resource]),
            _ if !act.subject.is_empty() => act.subject.clone(),
            _ => act.entry.as_ref().map_or_else(|| resource.to_owned(), ToString::to_string),
        },
        Some(title) => language.title_of(title),
    }
}

/// The subject and the number of an action's entry, as far as they are known, or else this id.
fn named_entry(act: &Act, id: &impl ToString) -> String {
    match &act.entry {
        Some(entry) if !act.subject.is_empty() => format!("{}, {entry}", act.subject),
        Some(entry) => entry.to_string(),
        None => id.to_string(),
    }
}

/// The motion of an action's ballot, or `name` if that is not known.
fn ballot(language: Language, motion: Option<&Motion>, subject: &str, name: &str) -> String {
    motion.map_or_else(|| name.to_owned(), |motion| motion::in_words(language, motion, subject))
}

fn sentence(language: Language, act: &Act, resource: &str, other: Option<String>) -> String {
    let words = Words::of(language);
    let copy = &other.as_deref().map_or_else(|| resource.to_owned(), |title| language.quoted(title));
    let recalled = if act.subject.is_empty() { resource } else { &act.subject };
    let proposal_title = other.clone();
    let name = &name(language, act, resource, other);
    let ballot = &ballot(language, act.motion.as_ref(), &act.subject, name);
    let codes = || act.parties.iter().map(MemberId::as_str);
    let (parties, to) = (&language.the_states(codes()), &language.to_states(codes()));
    let sentence = match &act.kind {
        ActKind::Share if act.records > 1 && act.title.is_some() => {
            fill(words.share_named, &[&act.records.to_string(), parties, name])
        }
        ActKind::Share if act.records > 1 => fill(words.share_many, &[&act.records.to_string(), parties]),
        ActKind::Share => match &act.title {
            Some(Title::DelistingRequest { entry }) => fill(words.send_delisting, &[&named_entry(act, entry), to]),
            Some(Title::DelistingRefusal { request }) => {
                fill(words.refuse_delisting, &[&named_entry(act, request), to])
            }
            Some(Title::Opinion { proposal, .. })
                if resource.parse().is_ok_and(|id: RecordId| id.originator() == proposal.originator()) =>
            {
                fill(
                    words.reply,
                    &[to, &proposal_title.map_or_else(|| proposal.to_string(), |it| language.quoted(&it))],
                )
            }
            _ => fill(words.share, &[name, parties]),
        },
        ActKind::Grant(GrantDecision::Granted) => fill(words.grant, &[to, name]),
        ActKind::Grant(GrantDecision::Refused) => fill(words.refuse_grant, &[to, name]),
        ActKind::Dossier { authority } => fill(words.dossier, &[name, authority]),
        ActKind::AnswerInquiry => fill(words.answer_inquiry, &[parties]),
        ActKind::DeclineInquiry => fill(words.decline_inquiry, &[parties]),
        ActKind::Correction => fill(words.correction, &[name]),
        ActKind::Custody => fill(words.custody, &[name, parties]),
        ActKind::Table => match &act.entry {
            None => fill(words.table, &[name]),
            Some(entry) => fill(words.amend, &[name, &entry.to_string()]),
        },
        ActKind::Motion => fill(words.motion, &[ballot]),
        ActKind::Vote(Choice::Yes) => fill(words.vote_yes, &[ballot]),
        ActKind::Vote(Choice::No) => fill(words.vote_no, &[ballot]),
        ActKind::Vote(Choice::Abstain) => fill(words.abstain, &[ballot]),
        ActKind::Withdraw => fill(words.withdraw, &[ballot]),
        ActKind::Hold => fill(words.hold, &[ballot]),
        ActKind::ExtendHold => fill(words.extend_hold, &[&language.of_states(codes()), ballot]),
        ActKind::LiftHold => fill(words.lift_hold, &[ballot]),
        ActKind::Object => fill(words.object, &[ballot]),
        ActKind::AttachMeasure { legal_act } => fill(words.attach_measure, &[name, legal_act]),
        ActKind::EndMeasure(_) => fill(words.end_measure, &[name]),
        ActKind::Review => fill(words.review, &[name]),
        ActKind::Keys => words.keys.to_owned(),
        ActKind::Recall => fill(words.recall, &[name]),
        ActKind::Erase => fill(words.erase, &[name]),
        ActKind::EraseReasons => words.erase_reasons.to_owned(),
        ActKind::EraseMany => words.erase_many.to_owned(),
        ActKind::TakeBack { is_all: true } => fill(words.take_back_all, &[&language.away_from(codes())]),
        ActKind::TakeBack { is_all: false } => {
            fill(words.take_back, &[&language.away_from(codes()), &act.records.to_string()])
        }
        ActKind::RecallLost => words.recall_lost.to_owned(),
        ActKind::RetainCopy => fill(words.retain, &[copy]),
        ActKind::StopRetainingCopy => fill(words.stop_retaining, &[copy]),
        ActKind::CannotComply => fill(words.cannot_comply, &[recalled]),
        ActKind::AnswerDestroyed => fill(words.answer_destroyed, &[recalled]),
        ActKind::Policy => fill(words.policy, &[parties]),
        ActKind::Policies => fill(words.policies, &[&act.parties.len().to_string(), parties]),
        ActKind::Set(kind) => {
            let text = match kind {
                BatchKind::Table => words.set_table,
                BatchKind::Vote(Choice::Yes) => words.set_yes,
                BatchKind::Vote(Choice::No) => words.set_no,
                BatchKind::Vote(Choice::Abstain) => words.set_abstain,
                BatchKind::Measure => words.set_measures,
                BatchKind::Withdraw => words.set_withdraw,
                BatchKind::EndMeasure => words.set_end_measures,
                BatchKind::Review => words.set_review,
                BatchKind::Delist => words.set_delist,
                BatchKind::DelistingVote(Choice::Yes) => words.set_delisting_yes,
                BatchKind::DelistingVote(Choice::No) => words.set_delisting_no,
                BatchKind::DelistingVote(Choice::Abstain) => words.set_delisting_abstain,
                BatchKind::Object => words.set_object,
            };
            fill(text, &[&act.records.to_string()])
        }
        ActKind::People => words.people.to_owned(),
        ActKind::Pins => words.pins.to_owned(),
        ActKind::DeclareLoss => words.declare_loss.to_owned(),
    };
    match act.intended_use {
        Some(intended_use) => format!("{sentence}, {}", language.term("use", intended_use.as_str())),
        None => sentence,
    }
}

#[cfg(test)]
mod tests {
    use comity_core::approvals::action_name::ActionName;

    use super::*;

    const PROPOSAL: &str = "FR-P-8K3M9QXT2V4N6R7W";
    const OPINION: &str = "FR-O-8K3M9QXT2V4N6R7W";

    fn share(title: Option<Title>, subject: &str) -> Act {
        Act { title, subject: subject.into(), parties: vec!["DE".parse().unwrap()], ..Act::new(ActKind::Share) }
    }

    #[test]
    fn each_kind_of_approval_is_described_in_both_languages() {
        for name in ActionName::ALL {
            let kind = ["", "yes", "granted", "retain", "table", "answer"]
                .into_iter()
                .find_map(|word| ActKind::from_parts(*name, word));
            let act = Act { kind: kind.unwrap(), ..share(None, "X") };
            let [english, french] = Language::ALL.map(|language| sentence(language, &act, PROPOSAL, None));
            assert!(english != french && !english.contains("{}") && !french.contains("{}"), "{english} {french}");
        }
    }

    #[test]
    fn a_title_is_translated_by_its_code_and_never_by_its_text() {
        let french = |title, subject| {
            sentence(Language::French, &share(Some(title), subject), "CA-O-8K3M9QXT2V4N6R7W", Some("DOE".into()))
        };
        let (record, to) = (PROPOSAL.parse().unwrap(), "CA".parse().unwrap());
        assert_eq!(
            french(Title::Opinion { stance: Stance::Question, proposal: record }, "question on"),
            "Partager «\u{a0}une question sur DOE\u{a0}» avec l’Allemagne"
        );
        let request = french(Title::ReleaseRequest { record, to }, "for CA");
        assert!(request.contains("de DOE au Canada") && !request.contains("for CA"), "{request}");
        let text = format!("question on {PROPOSAL}");
        assert!(french(Title::Text { text: text.clone() }, "").contains(&text));
    }

    #[test]
    fn states_have_their_articles_in_a_request() {
        let parties = ["GB", "US"].map(|code| code.parse().unwrap()).to_vec();
        let act = Act { kind: ActKind::Grant(GrantDecision::Granted), parties, ..share(None, "X") };
        let [english, french] = Language::ALL.map(|language| sentence(language, &act, PROPOSAL, None));
        assert_eq!(english, "Release to the United Kingdom and the United States: “X”");
        assert!(french.starts_with("Communiquer au Royaume-Uni et aux États-Unis"), "{french}");
    }

    #[test]
    fn a_refusal_to_delist_is_not_described_as_support() {
        let english =
            |title| sentence(Language::English, &share(title, "support on FR-P-8K3M9QXT2V4N6R7W"), OPINION, None);
        assert_eq!(
            english(Some(Title::DelistingRefusal { request: OPINION.parse().unwrap() })),
            format!("Refuse a delisting request ({OPINION}), and send this answer to Germany")
        );
        assert!(!english(None).contains("support"));
    }

    #[test]
    fn the_description_of_a_vote_has_the_motion() {
        let motion = Motion::Amend { entry: "CW-2026-0001".parse().unwrap(), proposal: PROPOSAL.parse().unwrap() };
        let act = Act { subject: "DOE, Ada".into(), motion: Some(motion), ..Act::new(ActKind::Vote(Choice::Yes)) };
        let sentence = sentence(Language::French, &act, "", None);
        assert_eq!(sentence, "Voter oui : Modifier l’inscription CW-2026-0001 de la liste commune : DOE, Ada");
    }
}
