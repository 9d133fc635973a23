//! Proposes to remove an entry from the list. This also answers a waiting request for it.

use comity_client::answer::Approval;
use comity_core::list::{EntryId, Ground, Motion, Statement};
use comity_core::{Role, canonical};
use comity_proto::v1;

use super::entry::entry_of;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Choice, CompleteForm, Confirm, FormPage};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Propose to take {} off the list", "Proposer la radiation de {}";
    intro: "All states decide on this. If a request to leave the list waits for your ministry, this answers it.", "Tous les États en décident. Si une demande de radiation attend la réponse de votre ministère, ceci y répond.";
    ground: "Why should the entry leave the list?", "Pourquoi l’inscription doit-elle quitter la liste ?";
    erased: "If the states agree, the entry’s text is erased for good. Your reasons stay public, so leave the name out of them.", "Si les États l’acceptent, le texte de l’inscription est effacé définitivement. Vos motifs restent publics : n’y faites pas figurer le nom.";
    choose: "Choose why.", "Choisissez pourquoi.";
    statement: "The reasons, written for publication", "Les motifs, rédigés pour publication";
    write: "Write the reasons: all states read them.", "Rédigez les motifs : tous les États les lisent.";
    sentence: "no state receives it before a second person of your ministry has approved it. After that you can take it back until it is decided, but they will have read it.", "aucun État ne le reçoit avant qu’une seconde personne de votre ministère l’ait approuvé. Ensuite, vous pourrez le retirer tant que la décision n’est pas prise, mais ils l’auront lu.";
    send: "Ask for approval", "Demander l’approbation";
} }

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let entry = entry_of(visit).await?;
    let grounds = Ground::ALL.map(|ground| {
        let choice = Choice::new(ground.as_str(), language.term("ground", ground.as_str()));
        choice.note(if ground.annuls() { words.erased } else { "" })
    });
    let items = vec![
        visit.choices("ground", words.ground, grounds.into()).into(),
        visit.field("statement", words.statement).rows(6).into(),
    ];
    let confirm = Confirm::new(language, words.sentence, words.send);
    let page = FormPage { intro: words.intro.to_owned(), ask: CompleteForm::new(visit.form(), items, confirm) };
    let name = if entry.subject.is_empty() { &entry.id } else { &entry.subject };
    PageContent::new(fill(words.title, &[name]), HighestMarking::default(), &page)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let entry: EntryId = visit.id("id").parse().map_err(|_| Problem::Missing)?;
    let to = format!("/list/{entry}");
    let ground = Ground::ALL.into_iter().find(|ground| ground.as_str() == visit.typed("ground"));
    let ground = ground.ok_or_else(|| Problem::field("ground", words.choose))?;
    let statement = visit.typed("statement").to_owned();
    if statement.is_empty() {
        return Err(Problem::field("statement", words.write));
    }
    let motion = Motion::Delist { entry, ground };
    let request = v1::TableMotionRequest {
        motion_json: canonical::to_vec(&motion),
        statement: statement.clone(),
        request_id: visit.request_id(),
    };
    let approval = Approval::from(visit.node().ballots().table_motion(request).await?.into_inner());
    let text = Statement { statement };
    signatures::deferred(visit, to, approval.clone(), |command| approval.tables(command, &motion, &text)).await
}
