//! Gives the same answer to several ballots: a vote under one approval, or an acknowledgement, which needs none.

mod effects;

use comity_client::BallotAction;
use comity_client::answer::{AcknowledgeError, AcknowledgeResult, Ballot, BallotFilter, RequestedBatch};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{self, BallotAnswer, BallotId, Command};
use comity_core::messages::reason::Reason;

use super::report;
use super::selection::{Check, Choose, IDS, Selection, pending, pending_tag};
use crate::approvals::signatures;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, Confirm, Table};
use crate::messages::problem::Problem;
use crate::pages::ballots::open::open_ballots;
use crate::pages::ballots::{self, position};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Answer several ballots", "Répondre à plusieurs scrutins";
    intro: "Choose the designations and amendments that are to get the same answer. Other motions, holds and changes of vote are dealt with on each ballot’s own page.", "Choisissez les désignations et les modifications qui recevront la même réponse. Les autres motions, les mises en attente et les changements de vote se traitent sur la page de chaque scrutin.";
    title_delistings: "Answer several delistings", "Répondre à plusieurs radiations";
    intro_delistings: "Choose the delistings that are to get the same answer. A yes is for delisting, and a no for \
        keeping the entry. Annulments are dealt with on each ballot’s own page.",
        "Choisissez les radiations qui recevront la même réponse. Un oui va dans le sens de la radiation, un non dans \
        celui du maintien. Les annulations se traitent sur la page de chaque scrutin.";
    check: "Choose your ministry’s answer", "Choisir la réponse de votre ministère";
    open: "Open ballots on which your state has not voted", "Scrutins ouverts sur lesquels votre État n’a pas voté";
    open_from: "Open ballots {} on which your state has not voted", "Scrutins ouverts {} sur lesquels votre État n’a pas voté";
    effects: "What each answer would do now", "Effet de chaque réponse à cet instant";
    ballot: "Ballot", "Scrutin";
    own: "Your ministry", "Votre ministère";
    proposer: "Tabled by", "État déposant";
    due: "Next deadline", "Prochaine échéance";
    choice: "Your ministry’s answer", "La réponse de votre ministère";
    as_of_now: "Under each answer is what the rules would do with it now, if you leave every ballot ticked. Your approver will see it again, up to date.", "Sous chaque réponse figure l’effet que les règles lui donneraient à cet instant, si tous les scrutins restent cochés. Il sera recalculé pour l’approbateur.";
    acknowledge: "Acknowledge", "Accuser réception";
    yes: "Yes", "Oui";
    no: "No", "Non";
    abstain: "Abstain", "S’abstenir";
    reason: "Reason for the vote", "Motif du vote";
    reason_hint: "Optional. It goes with every vote. All states can read it, and it may be published.", "Facultatif. Il accompagne chaque vote. Tous les États peuvent le lire, et il peut être publié.";
    second: "your votes are not sent to other states until a colleague has approved them. A vote that closes a ballot cannot be undone.", "vos votes ne sont transmis aux autres États qu’après l’approbation d’un collègue. Un vote qui clôt un scrutin est irrévocable.";
    second_or_notice: "acknowledgements are sent to all states immediately, and your state’s silence then counts as consent. Votes are sent only once a colleague has approved them. A vote that closes a ballot cannot be undone.", "les accusés de réception sont transmis immédiatement à tous les États, et le silence de votre État vaut ensuite accord. Les votes ne le sont qu’après l’approbation d’un collègue. Un vote qui clôt un scrutin est irrévocable.";
    send: "Submit answer", "Soumettre la réponse";
    choose: "Choose an answer.", "Choisissez une réponse.";
} }

pub(super) const PATH: &str = "/sets/votes";
pub(super) const DELISTINGS_PATH: &str = "/sets/delisting-votes";
/// How many open ballots are read: as many as the first step offers.
const OPEN_MAX: usize = 5_000;

pub(super) fn title(language: Language, class: BallotClass) -> &'static str {
    let words = Words::of(language);
    if class == BallotClass::Delistings { words.title_delistings } else { words.title }
}

fn class(context: &RequestContext) -> BallotClass {
    BallotClass::new(context.path == DELISTINGS_PATH)
}

/// Each answer with its value in the form and its label.
fn answers(words: &Words) -> [(BallotAnswer, &'static str, &'static str); 4] {
    let vote = |choice| BallotAnswer::Vote { choice };
    [
        (BallotAnswer::Acknowledge, "notice", words.acknowledge),
        (vote(list::Choice::Yes), "yes", words.yes),
        (vote(list::Choice::No), "no", words.no),
        (vote(list::Choice::Abstain), "abstain", words.abstain),
    ]
}

fn can_be_answered(context: &RequestContext, ballot: &Ballot) -> bool {
    let own = context.person.member;
    ballot.class() == Some(class(context)) && ballot.electorate.contains(&own) && ballot.vote_of(own).is_none()
}

fn name(language: Language, ballot: &Ballot) -> Cell {
    Cell::link(ballots::words::title(language, ballot), format!("/ballots/{}", ballot.id))
}

pub(super) async fn choose(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words, from) = (context.language, Words::of(context.language), context.query_value("from"));
    let ((mut ballots, has_more), pending) =
        futures::try_join!(open_ballots(context, ""), pending(context, ApprovalKind::Vote))?;
    ballots.retain(|it| can_be_answered(context, it) && (from.is_empty() || it.proposer.as_str() == from));
    let rows = ballots.iter().map(|ballot| {
        let (id, name) = (ballot.id.to_string(), name(language, ballot));
        let (name, own) = if pending.contains(&id) {
            (name, pending_tag(language))
        } else {
            (name.tick(IDS, id, false), position::own_position(context, ballot))
        };
        let due = ballot.due_time.map(|due| language.end(Some(due))).unwrap_or_default();
        vec![name, own, language.member(ballot.proposer.as_str()).into(), due.into()]
    });
    let caption =
        if from.is_empty() { words.open.to_owned() } else { fill(words.open_from, &[&language.of_state(from)]) };
    let table = Table::new(language, caption, &[words.ballot, words.own, words.proposer, words.due], rows.collect());
    let intro = if class(context) == BallotClass::Delistings { words.intro_delistings } else { words.intro };
    let page = Choose::new(context, intro, table, has_more);
    PageContent::new(title(language, class(context)), HighestMarking::of_ballots(&ballots), &page)
}

pub(super) async fn check(context: &RequestContext, selection: &Selection<'_>) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let filter = BallotFilter { open_only: true, ..BallotFilter::default() };
    let (mut ballots, _) = Ballot::list_with_consequences(context.node(), &filter, OPEN_MAX).await?;
    ballots.retain(|it| can_be_answered(context, it) && selection.offered.contains(it.id.to_string().as_str()));
    let mut answers = Vec::from(answers(words));
    answers.retain(|(answer, ..)| ballots.iter().any(|it| it.consequences_of(*answer).is_some()));

    let rows = ballots.iter().map(|ballot| {
        let effects = answers.iter().map(|(answer, ..)| effects::tag(language, ballot, *answer));
        [selection.tick(name(language, ballot), &ballot.id.to_string())].into_iter().chain(effects).collect()
    });
    let columns: Vec<&'static str> =
        [words.ballot].into_iter().chain(answers.iter().map(|(.., label)| *label)).collect();
    let table = Table::new(language, words.effects, &columns, rows.collect());
    let choices = answers.iter().map(|(answer, value, label)| {
        let note = effects::summary(language, &ballots, *answer);
        Choice::new(*value, *label).note(note)
    });
    let items = vec![
        context.choices("choice", words.choice, choices.collect()).hint(words.as_of_now).into(),
        context.field("reason", words.reason).hint(words.reason_hint).rows(3).into(),
    ];
    let can_acknowledge = answers.iter().any(|(answer, ..)| *answer == BallotAnswer::Acknowledge);
    let confirm =
        Confirm::new(language, if can_acknowledge { words.second_or_notice } else { words.second }, words.send);
    PageContent::new(
        words.check,
        HighestMarking::of_ballots(&ballots),
        &Check::new(context, selection, table, items, confirm),
    )
}

pub(super) async fn request(context: &RequestContext, selection: &Selection<'_>) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let (ballots, reason): (Vec<BallotId>, _) = (selection.ids()?, context.typed("reason"));
    let choice = match answers(words).into_iter().find(|(_, value, _)| *value == context.typed("choice")) {
        Some((BallotAnswer::Vote { choice }, ..)) => choice,
        Some(_) => return Box::pin(acknowledge(context, &ballots)).await,
        None => return Err(Problem::field("choice", words.choose)),
    };
    let requested = RequestedBatch::vote(
        context.node(),
        (&ballots, class(context)),
        selection.began_as_filter,
        choice,
        reason,
        false,
    )
    .await?;
    let action = BallotAction::Vote { choice, reason: reason.to_owned(), correct: false };
    let is_asked =
        |command: &Command| command.ballot().is_some_and(|id| ballots.contains(&id) && action.matches(command, id));
    Box::pin(report::requested(context, requested, |it| is_asked(&it.command))).await
}

async fn acknowledge(context: &RequestContext, ballots: &[BallotId]) -> Result<Done, Problem> {
    let answer = match AcknowledgeResult::send(context.node(), ballots, class(context)).await {
        // Only the node knows whether the person must sign.
        Err(error) if error.reason() == Some(Reason::SignatureMissing) => {
            // The form's request id belongs to the unsigned call. The node accepts ballots that are acknowledged already.
            let (node, key) =
                (context.node().with_request_id(context.shared.secrets.fresh()), signatures::key(context)?);
            Box::pin(AcknowledgeResult::send_signed(&node, ballots, class(context), &key)).await.map_err(|error| {
                match error {
                    AcknowledgeError::Call(error) => Problem::from(error),
                    AcknowledgeError::Wrong(error) => Problem::from(error),
                    AcknowledgeError::Random(error) => Problem::Key(error.to_string()),
                }
            })?
        }
        answer => answer?,
    };
    report::acknowledged(context, &answer).await
}
