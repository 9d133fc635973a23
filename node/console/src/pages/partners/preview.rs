//! Shows which records a partner would newly see and lose, before approval is requested.

use askama::Template;
use comity_client::answer::{Policy, SimulatedChange, Simulation};
use comity_core::Role;

use super::choose;
use super::describe::record;
use super::policy::PartnerPolicy;
use crate::fields::Fields;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, CompleteForm, Confirm, Fact, Item, NextPage, Table};
use crate::permission::Permission;
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "What would change for {}", "Ce qui changerait pour un partenaire : {}";
    now: "Now", "Actuellement";
    then: "Afterwards", "Ensuite";
    gained: "It would newly see", "Il verrait en plus";
    lost: "It would no longer see, or see less of", "Il ne verrait plus, ou verrait moins";
    record: "Record", "Document";
    marking: "Marking", "Marquage";
    sees_now: "It sees now", "Il voit actuellement";
    sees_then: "It would see", "Il verrait";
    same: "Of the records that are shared with it, it would see what it sees now. The change applies to those that you share later.", "Des documents partagés avec lui, il verrait la même chose qu’actuellement. La modification vaut pour ceux que vous partagerez plus tard.";
    more: "{} more changes are not named here.", "{} autres changements ne sont pas désignés ici.";
    sentence: "nothing changes before a second person of your ministry has approved this. What the partner then receives can be recalled, but not unsent.", "rien ne change avant qu’une seconde personne de votre ministère l’ait approuvé. Ce que le partenaire reçoit ensuite peut être rappelé, mais l’envoi ne peut être annulé.";
    send: "Request approval", "Demander l’approbation";
    back: "Choose something else", "Choisir autre chose";
    no_change: "This is what it may see already: there is nothing to request.", "C’est déjà ce qu’il peut voir : il n’y a rien à demander.";
    changed: "Somebody else has changed this while you were looking at it. Compare again below.", "Quelqu’un d’autre a modifié ceci pendant que vous le consultiez. Comparez de nouveau ci-dessous.";
} }

/// The field with the version of the policy that was shown.
const VERSION: &str = "version";

#[derive(Template)]
#[template(path = "partners/preview.html")]
struct Preview {
    words: &'static Words,
    /// The permissions now and afterwards.
    both: Vec<Fact>,
    both_id: String,
    changes: Vec<Table>,
    more: String,
    pages: NextPage,
    back: Cell,
    /// `None` if nothing would change.
    ask: Option<CompleteForm>,
}

/// The choices of the last page.
fn chosen(visit: &Visit, current: &PartnerPolicy) -> Result<Permission, Problem> {
    let fields: &Fields = if visit.typed.is_empty() { &visit.query } else { &visit.typed };
    choose::read(visit.language, current.party, fields)
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Policy {
        return Err(Problem::OtherRole);
    }
    let current = PartnerPolicy::of(visit).await?;
    // INVARIANT: no form replaces a policy that was written by hand.
    let now = current.chosen().ok_or(Problem::Missing)?;
    let then = chosen(visit, &current)?;
    let name = language.member(current.party.as_str());
    let simulated = Simulation::get(visit.node(), current.party, then.to_policy()).await?;
    let marking = HighestMarking::of(simulated.changes.iter().map(|change| change.banner.as_str()));
    let (changes, pages) = visit.part_of(simulated.changes);
    let (gained, lost): (Vec<_>, Vec<_>) = changes.into_iter().partition(|change| change.after > change.before);
    let table = |caption: &'static str, changes: Vec<SimulatedChange>| {
        let rows = changes.into_iter().map(|change| {
            let sees = |level| Cell::from(super::describe::sees(language, change.record, level));
            vec![record(language, change.record), change.banner.into(), sees(change.before), sees(change.after)]
        });
        let columns = [words.record, words.marking, words.sees_now, words.sees_then];
        Table::new(language, caption, &columns, rows.collect())
    };
    let ask = (now != then).then(|| {
        let ask = CompleteForm::new(visit.form(), Vec::new(), Confirm::new(language, words.sentence, words.send));
        let fields = choose::fields(&then).into_iter().chain([(VERSION, current.version().to_string())]);
        fields.fold(ask, |ask, (name, value)| ask.hidden(name, value))
    });
    let page = Preview {
        words,
        both: vec![Fact::new(words.now, now.in_words(language)), Fact::new(words.then, then.in_words(language))],
        both_id: visit.field(VERSION, words.now).id,
        changes: [table(words.lost, lost), table(words.gained, gained)]
            .into_iter()
            .filter(|it| !it.rows.is_empty())
            .collect(),
        more: if simulated.unnamed > 0 { fill(words.more, &[&simulated.unnamed.to_string()]) } else { String::new() },
        pages,
        back: Cell::link(words.back, choose::address_of("change", &then)),
        ask,
    };
    PageContent::new(fill(words.title, &[name]), marking, &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let current = PartnerPolicy::of(visit).await?;
    current.chosen().ok_or(Problem::Missing)?;
    let chosen = chosen(visit, &current)?;
    if visit.typed(VERSION) != current.version().to_string() {
        return Err(Problem::field(VERSION, Words::of(visit.language).changed));
    }
    let party = current.party;
    let approval = Policy::apply(visit.node(), party, chosen.to_policy(), Some(current.version())).await?;
    // There is no signed command for a policy.
    signatures::deferred(visit, format!("/partners/{party}"), approval, |_| false).await
}
