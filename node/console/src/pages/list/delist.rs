//! Proposes to delist or annul an entry. This also answers a waiting request for it.

use comity_client::answer::{Ballot, ListStatus};
use comity_core::Role;
use comity_core::list::{CaseId, EntryId, Ground, Motion, Statement};

use super::entry::{breadcrumbs, entry_of, name};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, FormPage};
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::ballot_in_the_way;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Propose to delist {}", "Proposer la radiation de {}";
    intro: "The states decide on a delisting by ballot. If it is adopted, it also settles any pending delisting request. Each state must then end its own measures.", "Les États se prononcent sur la radiation par un scrutin. Si elle est adoptée, elle règle aussi toute demande de radiation en cours. Il appartient ensuite à chaque État de lever ses propres mesures.";
    ground: "On what ground should the entry be delisted?", "Pour quel motif l’inscription doit-elle être radiée ?";
    erased: "If the states agree, the entry’s text is erased permanently. Your reasons stay public, so leave the name out of them.", "Si les États l’acceptent, le texte de l’inscription est effacé définitivement. Vos motifs restent publics : n’y faites pas figurer le nom.";
    choose: "Select a ground.", "Sélectionnez un motif.";
    statement: "Statement of reasons, which is published", "Motifs de la radiation, qui sont publiés";
    write: "Enter the statement of reasons. All states will read it.", "Saisissez les motifs. Tous les États les liront.";
    sentence: "no state receives it until a second person in your ministry has approved it. You can then withdraw it until it is decided, but the other states will have read it.", "aucun État ne la reçoit avant son approbation par une seconde personne de votre ministère. Vous pourrez ensuite la retirer tant que la décision n’est pas prise, mais les autres États l’auront lue.";
    send: "Request approval", "Demander l’approbation";
    annul_title: "Propose to annul the listing of {}", "Proposer l’annulation de l’inscription de {}";
    annul_intro: "This entry has left the list, but its text is still published. An annulment erases that text and \
        the reasons for the delisting. The states decide on it by ballot.",
        "Cette inscription a été radiée, mais son texte reste publié. L’annulation efface ce texte ainsi que les \
        motifs de la radiation. Les États se prononcent par un scrutin.";
    annul_ground: "On what ground should the listing be annulled?",
        "Pour quel motif l’inscription doit-elle être annulée ?";
    needs_rules: "A former entry can be annulled once the states have adopted version 4 of the rules.",
        "Une inscription radiée ne peut être annulée qu’après l’adoption de la version 4 des règles par les États.";
} }

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(context).await?;
    let [title, intro, question] = match entry.is_listed() {
        true => [words.title, words.intro, words.ground],
        false => [words.annul_title, words.annul_intro, words.annul_ground],
    };
    let (title, mut grounds, mut cautions) = (fill(title, &[&name(&entry)]), Vec::from(Ground::ALL), Vec::new());
    grounds.retain(|ground| entry.is_listed() || ground.annuls());
    for annuls in [false, true] {
        if let Some(ballot) = Box::pin(ballot_in_the_way(context, &entry.id, annuls)).await? {
            grounds.retain(|ground| ground.annuls() != annuls);
            cautions.push(ballot);
        }
    }
    cautions.dedup_by(|a, b| a.sentences().eq(b.sentences()));
    if !entry.is_listed() && ListStatus::get(context.node()).await?.rules_version < 4 {
        grounds.clear();
        cautions.push(words.needs_rules.into());
    }
    if grounds.is_empty() {
        return Ok(PageContent { title, ..PageContent::default() }
            .breadcrumbs(breadcrumbs(language, &entry))
            .cautions(cautions));
    }
    let grounds = grounds.into_iter().map(|ground| {
        let choice = Choice::new(ground.as_str(), language.term("ground", ground.as_str()));
        choice.note(if ground.annuls() { words.erased } else { "" })
    });
    let items = vec![
        context.choices("ground", question, grounds.collect()).into(),
        context.field("statement", words.statement).rows(6).into(),
    ];
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = FormPage { intro: intro.to_owned(), ask: CompleteForm::new(context.form(), items, confirm) };
    let page = PageContent::new(title, HighestMarking::default(), &page)?.cautions(cautions);
    let page = page.with_background(context, vec![CaseId::Entry(entry.id.clone())]).await?;
    page.breadcrumbs(breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let entry: EntryId = context.parsed_id("id")?;
    let to = format!("/list/{entry}");
    let ground = Ground::ALL.into_iter().find(|ground| ground.as_str() == context.typed("ground"));
    let ground = ground.ok_or_else(|| Problem::field("ground", words.choose))?;
    table_motion(context, to, Motion::Delist { entry, ground }).await
}

/// Requests approval of a motion with the statement in the form. `to` is the next page.
pub(super) async fn table_motion(context: &RequestContext, to: String, motion: Motion) -> Result<Done, Problem> {
    let (words, statement) = (Words::of(context.language), context.typed("statement").to_owned());
    if statement.is_empty() {
        return Err(Problem::field("statement", words.write));
    }
    let approval = Ballot::table_motion(context.node(), &motion, &statement).await?;
    let text = Statement { statement };
    signatures::pending_result(context, to, approval.clone(), |command| approval.tables(command, &motion, &text)).await
}
