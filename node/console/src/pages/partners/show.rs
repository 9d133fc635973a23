//! One partner: what it may see, in a sentence; what it sees now; and since when.

use askama::Template;
use comity_client::answer::Simulation;
use comity_core::{MemberId, Role};

use super::policy::{InForce, PartnerPolicy};
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Fact, NextPage, Table};
use crate::permission::Permission;
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "What {} may see", "Ce que peut voir un partenaire : {}";
    by_hand: "What {} may see is defined by the policy below, which was written by hand.", "{} : les documents accessibles sont définis par une politique écrite à la main, ci-dessous.";
    change: "Change this", "Modifier";
    edit: "Its author edits it in the file where it was written. No form here changes it. In a terminal, with that file:", "Son auteur la modifie dans le fichier où elle a été écrite. Aucun formulaire ne la modifie ici. Dans un terminal, avec ce fichier :";
    sees_now: "What it sees at present", "Ce qu’il voit actuellement";
    sees_nothing: "At present it sees none of your ministry’s records.", "Actuellement, il ne voit aucun document de votre ministère.";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    sees: "It sees", "Il voit";
    more: "{} more are not named here.", "{} autres ne sont pas désignés ici.";
    since: "Since", "Depuis";
    author: "Requested by", "Demandé par";
    approver: "Approved by", "Approuvé par";
    policy: "The policy, as the node reads it", "La politique, telle que le nœud la lit";
} }

#[derive(Template)]
#[template(path = "partners/show.html")]
struct One {
    words: &'static Words,
    sentence: String,
    change: Option<Cell>,
    is_by_hand: bool,
    /// The command that changes a policy that was written by hand.
    command: String,
    text: String,
    about: Vec<Fact>,
    sees: Option<Sees>,
}

/// The records that a partner sees now.
struct Sees {
    records: Table,
    more: String,
    pages: NextPage,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let current = PartnerPolicy::of(visit).await?;
    let (party, is_officer) = (current.party, visit.person.role == Role::Policy);
    let name = language.member(party.as_str());
    let is_by_hand = matches!(current.kind, InForce::ByHand);
    let sentence = match &current.kind {
        InForce::Nothing => Permission::nothing(party).in_words(language),
        InForce::Chosen(permission) => permission.in_words(language),
        InForce::ByHand => fill(words.by_hand, &[name]),
    };
    let (sees, marking) = match is_officer {
        true => sees_now(visit, party).await.map(|(sees, marking)| (Some(sees), marking))?,
        false => (None, HighestMarking::default()),
    };
    let about = current.policy.as_ref().map(|policy| {
        vec![
            Fact::new(words.since, language.time(policy.apply_time)),
            Fact::new(words.author, language.person(&policy.author.to_string())),
            Fact::new(words.approver, language.person(&policy.approver.to_string())),
        ]
    });
    let can_change = is_officer && !is_by_hand;
    let page = One {
        words,
        sentence,
        is_by_hand,
        change: can_change.then(|| Cell::link(words.change, format!("/partners/{party}/change"))),
        command: if is_officer && is_by_hand {
            format!("comity policy apply --party {party} {party}.cedar")
        } else {
            String::new()
        },
        about: about.unwrap_or_default(),
        text: current.policy.map(|policy| policy.text).unwrap_or_default(),
        sees,
    };
    PageContent::new(fill(words.title, &[name]), marking, &page)?
        .with_undecided(visit, &format!("policy/{party}"))
        .await
}

/// Asks the node what the partner would lose without a policy. That is everything that it sees now.
async fn sees_now(visit: &Visit, party: MemberId) -> Result<(Sees, HighestMarking), Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let simulated = Simulation::get(visit.node(), party, String::new()).await?;
    let marking = HighestMarking::of(simulated.changes.iter().map(|change| change.banner.as_str()));
    let (changes, pages) = visit.part_of(simulated.changes);
    let rows = changes.into_iter().map(|change| {
        vec![
            super::describe::record(language, change.record),
            change.banner.into(),
            super::describe::sees(language, change.record, change.before).into(),
        ]
    });
    let columns = [words.record, words.marking, words.sees];
    let records = Table::new(language, words.sees_now, &columns, rows.collect());
    let more = if simulated.unnamed > 0 { fill(words.more, &[&simulated.unnamed.to_string()]) } else { String::new() };
    Ok((Sees { records, more, pages }, marking))
}
