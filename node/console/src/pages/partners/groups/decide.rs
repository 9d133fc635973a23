//! The decision whether partners that joined a group later get its policy.

use askama::Template;
use comity_client::answer::{PartyGroups, Policy};
use comity_core::MemberId;

use super::group;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::{Problem, invalid_field};
use crate::pages::partners::policy::{InForce, ensure_officer};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Decide on new members of {}", "Statuer sur les nouveaux membres de {}";
    intro: "These partners joined the group after its policy was applied, or were suspended at the time. They do not receive the policy automatically.", "Ces partenaires ont rejoint le groupe après l’application de sa politique, ou étaient alors suspendus. Elle ne leur est pas étendue d’office.";
    nobody: "No member of this group is awaiting a decision.", "Aucun membre de ce groupe n’est en attente d’une décision.";
    policy: "Text of the group’s policy", "Texte de la politique du groupe";
    parties: "Which partners are you deciding on?", "Quels partenaires votre décision concerne-t-elle ?";
    now: "At present: {}", "Actuellement : {}";
    decision: "What is your decision?", "Quelle est votre décision ?";
    extend: "Extend the group’s policy to them", "Leur étendre la politique du groupe";
    extend_note: "It replaces their current policy once a second person has approved it. The request shows which records they would gain.", "Elle remplace leur politique actuelle après l’approbation d’une seconde personne. La demande indique les documents auxquels ils auraient accès.";
    decline: "Do not extend it", "Ne pas la leur étendre";
    decline_note: "They stay in the group and keep their current policy. No approval is needed.", "Ils restent dans le groupe et conservent leur politique actuelle. Aucune approbation n’est nécessaire.";
    sentence: "no partner’s access changes until a second person in your ministry has approved it.", "aucun accès n’est modifié sans l’approbation d’une seconde personne de votre ministère.";
    send: "Confirm the decision", "Confirmer la décision";
    choose_party: "Select at least one partner.", "Sélectionnez au moins un partenaire.";
    choose: "Select whether to extend the policy.", "Indiquez si la politique doit être étendue.";
    declined: "The group’s policy will not be extended {}.", "La politique du groupe ne sera pas étendue {}.";
} }

#[derive(Template)]
#[template(path = "partners/decide.html")]
struct Decide {
    words: &'static Words,
    sentence: String,
    /// The group's policy, if a partner still has it.
    text: Option<String>,
    /// `None` if nobody awaits a decision.
    offer: Option<CompleteForm>,
}

pub(in crate::pages::partners) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    ensure_officer(context)?;
    let (language, words) = (context.language, Words::of(context.language));
    let group = group::of(context).await?;
    let in_force = Policy::in_force_with_texts(context.node()).await?;
    let offer = (!group.undecided.is_empty()).then(|| {
        let parties = group.undecided.iter().map(|party| {
            let now = InForce::of(in_force.iter().find(|it| it.party == *party)).in_words(language, Some(*party));
            Choice::new(party.as_str(), language.member(party.as_str())).note(fill(words.now, &[&now])).chosen()
        });
        let decisions = vec![
            Choice::new("extend", words.extend).note(words.extend_note),
            Choice::new("decline", words.decline).note(words.decline_note),
        ];
        let items = vec![
            context.choices("parties", words.parties, parties.collect()).many().into(),
            context.choices("decision", words.decision, decisions).into(),
        ];
        CompleteForm::new(context.form(), items, Confirm::new(language, words.sentence, words.send))
    });
    let text = group::policy(&group, &in_force).map(|policy| policy.text.clone());
    let page = Decide { words, sentence: group::policy_in_words(language, &group, &in_force), text, offer };
    PageContent::new(fill(words.title, &[&context.language.group(&group.name)]), HighestMarking::default(), &page)?
        .breadcrumbs(group::breadcrumbs(language, Some(&group.name)))
        .with_undecided_policies(context, &group.undecided)
        .await
}

pub(in crate::pages::partners) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let name = context.parsed_id("group")?;
    let parties: Vec<MemberId> = context.typed.all("parties").filter_map(|party| party.parse().ok()).collect();
    let decision = context.typed("decision");
    // To the node, no party would mean all of them.
    let mut errors = Vec::from_iter(parties.is_empty().then(|| invalid_field("parties", words.choose_party)));
    errors.extend((!matches!(decision, "extend" | "decline")).then(|| invalid_field("decision", words.choose)));
    if !errors.is_empty() {
        return Err(Problem::Fields(errors));
    }
    if decision == "extend" {
        let approval = PartyGroups::extend_policy(context.node(), &name, &parties).await?;
        // There is no signed command for a policy.
        return signatures::pending_result(context, group::address(&name), approval, |_| false).await;
    }
    PartyGroups::decline_policy(context.node(), &name, &parties).await?;
    let to = language.to_states(parties.iter().map(MemberId::as_str));
    Ok(Done::new(group::address(&name), fill(words.declined, &[&to])))
}
