//! Questions and opinions of partners on a proposal, and the answers. Each is a record of the kind opinion. Those of a partner go only to
//! the originator of the proposal. The originator answers with an opinion on its own proposal, for the partners that it names.

use askama::Template;
use comity_client::answer::{Approval, Reached, Record};
use comity_core::document::{Opinion, Stance};
use comity_core::marking::Marking;
use comity_core::{RecordId, Role, canonical};
use comity_proto::v1;
use futures::future::try_join_all;

use super::record::record_of;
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
    answer_title: "Answer", "Répondre";
    to: "Who shall read the answer?", "Qui doit lire la réponse ?";
    text: "Your answer", "Votre réponse";
    say_title: "Ask or say something about this proposal", "Poser une question ou donner un avis sur cette proposition";
    stance: "What is it?", "De quoi s’agit-il ?";
    question: "We ask something first", "Nous posons d’abord une question";
    concern: "We have doubts", "Nous avons des réserves";
    support: "We would vote for it", "Nous voterions pour";
    co_sponsor: "We would propose it with you", "Nous la proposerions avec vous";
    your_text: "Your question or your reasons", "Votre question ou vos raisons";
    sentence: "no partner reads it before a second person of your ministry has approved it. It binds nobody, and is never published.", "aucun partenaire ne le lit avant qu’une seconde personne de votre ministère l’ait approuvé. Cela n’engage personne et n’est jamais publié.";
    send: "Ask for approval", "Demander l’approbation";
    choose: "Choose one of these.", "Choisissez l’une de ces réponses.";
    choose_party: "Choose who shall read it.", "Choisissez qui doit la lire.";
    write: "Write your answer.", "Écrivez votre réponse.";
    unseen: "{} Under your ministry’s rules, these would see nothing of it: {}. Your policy officer can allow answers.", "{} Selon les règles de votre ministère, ceux-ci n’en verraient rien : {}. Votre responsable des règles peut autoriser les réponses.";
    page: "Questions and opinions on {}", "Questions et avis sur {}";
} }

/// How many are shown with a proposal.
const SAID_MAX: i32 = 50;

/// The conversation, and the form for this person.
pub(super) struct Conversation {
    pub(super) words: &'static Words,
    pub(super) said: Vec<Said>,
    pub(super) say: Option<AnswerForm>,
    /// The marking lines of these opinions.
    pub(super) banners: Vec<String>,
}

/// One question, opinion or answer.
pub(super) struct Said {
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
    let request = v1::ListRecordsRequest {
        page_size: SAID_MAX,
        kind: v1::RecordKind::Opinion.into(),
        about: proposal.id.clone(),
        ..Default::default()
    };
    let (mut found, _) = Record::page(visit.node(), request).await?;
    found.retain(|record| !record.is_taken_back());
    // In the order in which they were written.
    found.sort_by_key(Record::write_time);
    let mut askers: Vec<String> = found.iter().map(|record| record.originator.clone()).collect();
    askers.retain(|asker| asker != visit.person.member.as_str());
    askers.sort_unstable();
    askers.dedup();
    let banners = found.iter().map(|record| record.banner.clone()).collect();
    let said = try_join_all(found.into_iter().map(|record| said(visit, record, &proposal.originator))).await?;
    Ok(Conversation { words: Words::of(visit.language), said, say: offer(visit, proposal, &askers), banners })
}

/// An opinion with its text.
async fn said(visit: &Visit, listed: Record, proposer: &str) -> Result<Said, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let record = Record::get(visit.node(), &listed.id).await?;
    let opinion = record.opinion();
    let is_answer = record.originator == proposer;
    let stance = match &opinion {
        Some(_) if is_answer => words.answers.to_owned(),
        Some(opinion) => language.term("stance", opinion.stance.as_str()),
        None => String::new(),
    };
    let when = language.time(record.write_time());
    Ok(Said {
        who: language.member(&record.originator).to_owned(),
        stance,
        when: if record.state == "draft" { format!("{when}, {}", words.waits) } else { when },
        text: opinion.map_or_else(
            || words.only_existence.to_owned(),
            |opinion| language.opinion_text(opinion.text.unwrap_or_default()),
        ),
    })
}

/// The form for this person: an answer to those who asked, or a message to the originator.
fn offer(visit: &Visit, proposal: &Record, askers: &[String]) -> Option<AnswerForm> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let is_own = proposal.originator == visit.person.member.as_str();
    // A partner that only knows that the proposal exists cannot comment on it.
    let is_there = if is_own { !askers.is_empty() } else { proposal.views.iter().any(|view| view.view == "read") };
    if visit.person.role != Role::Operator || !is_there || proposal.is_taken_back() {
        return None;
    }
    let form = visit.form_to(&format!("/proposals/{}/say", proposal.id));
    let (choices, label) = if is_own {
        let choices = askers.iter().map(|asker| Choice::new(asker, language.member(asker)).chosen());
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
    PageContent::new(fill(Words::of(visit.language).page, &[&proposal.title]), marking, &Page { conversation })
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let words = Words::of(visit.language);
    let proposal = record_of(visit).await?;
    if proposal.originator == visit.person.member.as_str() {
        return answer(visit, &proposal).await;
    }
    if visit.typed("stance").is_empty() {
        return Err(Problem::field("stance", words.choose));
    }
    let request = v1::GiveOpinionRequest {
        about: proposal.id.clone(),
        stance: visit.typed("stance").to_owned(),
        text: visit.typed("text").to_owned(),
        request_id: visit.request_id(),
    };
    let approval = visit.node().records().give_opinion(request).await?.into_inner();
    // Only this call returns its receivers.
    let whole = Approval::get(visit.node(), &approval.id).await;
    let is_blind = whole.is_ok_and(|whole| is_seen_by_nobody(&whole));
    let done = signatures::deferred(visit, format!("/proposals/{}", proposal.id), approval, |_| false).await?;
    let proposer = visit.language.member(&proposal.originator);
    let said = if is_blind { fill(words.unseen, &[&done.said, proposer]) } else { done.said };
    Ok(Done { said, ..done })
}

/// Whether no partner may see the answer, according to the ministry's policies.
fn is_seen_by_nobody(approval: &Approval) -> bool {
    let reaches = approval.details.as_ref().and_then(Reached::in_details).unwrap_or_default();
    !reaches.is_empty() && reaches.iter().all(|reached| reached.sees.is_empty())
}

/// Answers the partners that asked.
async fn answer(visit: &Visit, proposal: &Record) -> Result<Done, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let parties: Vec<String> = visit.typed.all("parties").map(str::to_owned).collect();
    if parties.is_empty() {
        return Err(Problem::field("parties", words.choose_party));
    }
    if visit.typed("text").is_empty() {
        return Err(Problem::field("text", words.write));
    }
    let about: RecordId = proposal.id.parse().map_err(|_| Problem::Missing)?;
    let of = proposal.own_proposal().map_err(|_| Problem::Missing)?.marking;
    let marking = Marking { releasable_to: parties.iter().filter_map(|party| party.parse().ok()).collect(), ..of };
    // The author of a proposal supports it.
    let opinion = Opinion { marking, about, stance: Stance::Support, text: Some(visit.typed("text").to_owned()) };
    let request_id = visit.request_id();
    let request = v1::CreateRecordRequest {
        document: canonical::to_vec(&opinion),
        request_id: request_id.clone(),
        kind: v1::RecordKind::Opinion.into(),
        ..Default::default()
    };
    let created = visit.node().records().create_record(request).await?.into_inner();
    let records = vec![v1::RecordVersion { id: created.id, etag: created.etag }];
    let request = v1::ShareRecordsRequest { records, parties, request_id: format!("{request_id}-share"), until: None };
    let reached = Reached::preview(visit.node(), request.clone()).await?;
    let approval = visit.node().records().share_records(request).await?.into_inner();
    let done = signatures::deferred(visit, format!("/proposals/{}", proposal.id), approval, |_| false).await?;
    let blind: Vec<&str> =
        reached.iter().filter(|it| it.sees.is_empty()).map(|reached| language.member(&reached.party)).collect();
    let said = if blind.is_empty() { done.said } else { fill(words.unseen, &[&done.said, &blind.join(", ")]) };
    Ok(Done { said, ..done })
}
