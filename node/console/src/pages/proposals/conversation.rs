//! Questions and opinions of partners on a proposal, and the answers. Each is a record of the kind opinion. Those of a partner go only to
//! the originator of the proposal. The originator answers with an opinion on its own proposal, for the partners that it names.
//! Delisting requests and their refusals are shown among them.

use askama::Template;
use comity_client::answer::{AccessLevel, Reached, Record, RecordFilter, RecordState, ShareRequest};
use comity_core::document::{Document, Opinion, ReadBody, Stance};
use comity_core::marking::Marking;
use comity_core::{MemberId, RecordId, RecordKind, Role};
use futures::future::try_join_all;

use super::record::record_of;
use super::share::chosen_parties;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Choice, CompleteForm, Confirm, Item};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { pub(super) struct Words {
    title: "Questions and opinions", "Questions et avis";
    waits: "waits for a second person of your ministry", "attend une seconde personne de votre ministère";
    only_existence: "(its text was not released to you)", "(son texte ne vous a pas été communiqué)";
    answers: "answers", "répond";
    supports: "supports it", "la soutient";
    co_sponsors: "would co-sponsor it", "la coparrainerait";
    asks: "asks", "demande";
    has_concerns: "has concerns", "a des réserves";
    requests_delisting: "delisting request", "demande de radiation";
    refuses_delisting: "refusal to delist", "refus de radiation";
    answer_title: "Answer", "Répondre";
    to: "Who shall read the answer?", "Qui doit lire la réponse ?";
    text: "Your answer", "Votre réponse";
    say_title: "Ask or say something about this proposal", "Poser une question ou donner un avis sur cette proposition";
    stance: "What is it?", "De quoi s’agit-il ?";
    question: "We ask something first", "Nous posons d’abord une question";
    concern: "We have concerns", "Nous avons des réserves";
    support: "We support it", "Nous la soutenons";
    co_sponsor: "We would co-sponsor it", "Nous la coparrainerions";
    your_text: "Your question or your reasons", "Votre question ou vos raisons";
    sentence: "no partner reads it before a second person of your ministry has approved it. It binds nobody, and is never published.", "aucun partenaire ne le lit avant qu’une seconde personne de votre ministère l’ait approuvé. Cela n’engage personne et n’est jamais publié.";
    send: "Request approval", "Demander l’approbation";
    choose: "Choose one of these.", "Choisissez l’une de ces réponses.";
    choose_party: "Choose who shall read it.", "Choisissez qui doit la lire.";
    write: "Write your answer.", "Écrivez votre réponse.";
    unseen: "{} {} would see nothing of it. {}", "{} Ce partenaire n’en verrait rien : {}. {}";
    page: "Questions and opinions on {}", "Questions et avis sur {}";
} }

/// How many are shown with a proposal.
const MESSAGES_MAX: usize = 50;

/// The conversation, and the form for this person.
pub(super) struct Conversation {
    pub(super) words: &'static Words,
    pub(super) messages: Vec<Message>,
    pub(super) form: Option<AnswerForm>,
    /// The marking lines of these opinions.
    pub(super) banners: Vec<String>,
}

/// One question, opinion or answer.
pub(super) struct Message {
    pub(super) who: String,
    pub(super) stance: String,
    pub(super) when: String,
    pub(super) text: String,
}

/// The form.
pub(super) struct AnswerForm {
    pub(super) title: &'static str,
    pub(super) ask: CompleteForm,
}

#[derive(Template)]
#[template(path = "proposals/conversation.html")]
struct Page {
    conversation: Conversation,
}

pub(super) async fn conversation(visit: &Visit, proposal: &Record) -> Result<Conversation, Problem> {
    let filter = RecordFilter { about: Some(proposal.id), ..RecordFilter::of_kind(RecordKind::Opinion) };
    let (mut found, _) = Record::list(visit.node(), &filter, MESSAGES_MAX).await?;
    found.retain(|record| !record.is_withdrawn_or_recalled());
    // In the order in which they were written.
    found.sort_by_key(Record::write_time);
    let mut askers: Vec<MemberId> = found.iter().map(|record| record.originator).collect();
    askers.retain(|asker| *asker != visit.person.member);
    askers.sort_unstable();
    askers.dedup();
    let banners = found.iter().map(|record| record.banner.clone()).collect();
    let messages = try_join_all(found.iter().map(|record| message(visit, record.id, proposal.originator))).await?;
    Ok(Conversation { words: Words::of(visit.language), messages, form: offer(visit, proposal, &askers), banners })
}

/// An opinion with its text.
async fn message(visit: &Visit, id: RecordId, proposer: MemberId) -> Result<Message, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let record = Record::get(visit.node(), id).await?;
    let body = record.body();
    let stance = match &body {
        Some(ReadBody::DelistingRequest(_)) => words.requests_delisting,
        Some(ReadBody::DelistingRefusal(_)) => words.refuses_delisting,
        Some(ReadBody::Opinion(_)) if record.originator == proposer => words.answers,
        Some(ReadBody::Opinion(opinion)) => match opinion.stance {
            Stance::Support => words.supports,
            Stance::CoSponsor => words.co_sponsors,
            Stance::Question => words.asks,
            Stance::Concern => words.has_concerns,
        },
        // Records of other kinds are not listed as opinions.
        Some(_) | None => "",
    };
    // A delisting request or refusal that stays within the ministry needs no approval.
    let is_for_partner = match &body {
        Some(ReadBody::DelistingRequest(_)) => record.originator != proposer,
        Some(ReadBody::DelistingRefusal(refusal)) => record.originator != refusal.request.originator(),
        Some(_) | None => true,
    };
    let is_pending = is_for_partner && record.state == RecordState::Draft && record.all_shares.is_empty();
    let when = language.time(record.write_time());
    Ok(Message {
        who: language.member(record.originator.as_str()).to_owned(),
        stance: stance.to_owned(),
        when: if is_pending { format!("{when}, {}", words.waits) } else { when },
        text: body.and_then(|body| language.document_text(&body)).unwrap_or_else(|| words.only_existence.to_owned()),
    })
}

/// The form for this person: an answer to those who asked, or a message to the originator.
fn offer(visit: &Visit, proposal: &Record, askers: &[MemberId]) -> Option<AnswerForm> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let is_own = proposal.originator == visit.person.member;
    // A partner that only knows that the proposal exists cannot comment on it.
    let can_write = if is_own { !askers.is_empty() } else { proposal.read_body().is_some() };
    if visit.person.role != Role::Operator || !can_write || proposal.is_withdrawn_or_recalled() {
        return None;
    }
    let form = visit.form_to(&format!("/proposals/{}/say", proposal.id));
    let (choices, label) = if is_own {
        let choices = askers.iter().map(|asker| Choice::new(asker.as_str(), language.member(asker.as_str())).chosen());
        (visit.choices("parties", words.to, choices.collect()).many(), words.text)
    } else {
        let stances = [
            (Stance::Question, words.question),
            (Stance::Concern, words.concern),
            (Stance::Support, words.support),
            (Stance::CoSponsor, words.co_sponsor),
        ];
        let choices = stances.map(|(stance, label)| Choice::new(stance.as_str(), label));
        (visit.choices("stance", words.stance, choices.into()), words.your_text)
    };
    let items = vec![choices.into(), visit.field("text", label).rows(5).into()];
    Some(AnswerForm {
        title: if is_own { words.answer_title } else { words.say_title },
        ask: CompleteForm::new(form, items, Confirm::new(language, words.sentence, words.send)),
    })
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    if visit.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let proposal = record_of(visit).await?;
    let conversation = conversation(visit, &proposal).await?;
    let banners = conversation.banners.iter().map(String::as_str).chain([proposal.banner.as_str()]);
    let marking = HighestMarking::of(banners);
    PageContent::new(
        fill(Words::of(visit.language).page, &[&visit.language.record_title(&proposal)]),
        marking,
        &Page { conversation },
    )
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let proposal = record_of(visit).await?;
    if proposal.originator == visit.person.member {
        return answer(visit, &proposal).await;
    }
    let stance = visit.typed("stance").parse().map_err(|_| Problem::field("stance", words.choose))?;
    let approval = Record::give_opinion(visit.node(), proposal.id, stance, visit.typed("text")).await?;
    let mut reached = Vec::new();
    if let Some(opinion) = approval.record() {
        // The approval exists already, so a failed preview is ignored.
        reached =
            ShareRequest::one(opinion, None, vec![proposal.originator]).preview(visit.node()).await.unwrap_or_default();
    }
    let done = signatures::deferred(visit, format!("/proposals/{}", proposal.id), approval, |_| false).await?;
    Ok(with_warnings(visit, done, &reached))
}

/// Answers the partners that asked.
async fn answer(visit: &Visit, proposal: &Record) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let parties = chosen_parties(visit, words.choose_party)?;
    if visit.typed("text").is_empty() {
        return Err(Problem::field("text", words.write));
    }
    let of = proposal.own_proposal().map_err(|_| Problem::Missing)?.marking;
    let marking = Marking { releasable_to: parties.iter().copied().collect(), ..of };
    // The author of a proposal supports it.
    let text = Some(visit.typed("text").to_owned());
    let opinion = Document::Opinion(Opinion { marking, about: proposal.id, stance: Stance::Support, text });
    let created = Record::create(visit.node(), &opinion, None).await?;
    let request = ShareRequest::one(created.id, Some(created.etag), parties);
    let reached = request.preview(visit.node()).await?;
    // The form makes two changes, and each needs a request id of its own.
    let approval = request.send(&visit.node().with_request_id(format!("{}-share", visit.request_id()))).await?;
    let done = signatures::deferred(visit, format!("/proposals/{}", proposal.id), approval, |_| false).await?;
    Ok(with_warnings(visit, done, &reached))
}

/// Adds who would see nothing of the message, and why.
fn with_warnings(visit: &Visit, mut done: Done, reached: &[Reached]) -> Done {
    let (language, words) = (visit.language, Words::of(visit.language));
    for hidden in reached.iter().filter(|reached| reached.sees == AccessLevel::Nothing) {
        let why = hidden.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle)).unwrap_or_default();
        done.message = fill(words.unseen, &[&done.message, language.member(hidden.party.as_str()), &why]);
    }
    done
}
