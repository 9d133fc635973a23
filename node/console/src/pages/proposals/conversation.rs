//! Questions and opinions of partners on a proposal, and the answers. Each is a record of the kind opinion. Those of a partner go only to
//! the originator of the proposal. The originator answers with an opinion on its own proposal, for the partners that it names.
//! Delisting requests and their refusals are shown among them.

use std::collections::BTreeSet;

use askama::Template;
use comity_client::answer::{
    AccessLevel, ConversationLine, ProposalStatus, Record, RecordFilter, ReleasePreview, ShareRequest,
};
use comity_core::records::document::{LinkTarget, ReadBody, Stance};
use comity_core::{MemberId, RecordId, RecordKind, Role};
use futures::future::try_join_all;

use super::delivery;
use super::record::record_of;
use super::share::chosen_parties;
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item, Tone};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

texts! { pub(super) struct Words {
    title: "Questions and opinions", "Questions et avis";
    only_existence: "(The text has not been released to you.)", "(Le texte ne vous a pas été communiqué.)";
    note: "covering note", "note d’accompagnement";
    answers: "reply", "réponse";
    supported_earlier: "supported an earlier version", "soutien à une version antérieure";
    supports: "supports the proposal", "soutien à la proposition";
    co_sponsors: "would co-sponsor the proposal", "offre de coparrainage";
    asks: "question", "question";
    has_concerns: "has concerns", "réserves";
    requests_delisting: "delisting request", "demande de radiation";
    refuses_delisting: "refusal to delist", "refus de radiation";
    open: "No reply yet", "Sans réponse";
    later: "The same reply, which went {} only now.", "La même réponse, qui n’a été transmise {} qu’à ce moment.";
    answer_title: "Reply", "Répondre";
    to: "Who should receive your reply?", "À qui votre réponse est-elle destinée ?";
    text: "Your reply", "Votre réponse";
    say_title: "Ask a question or give an opinion", "Poser une question ou donner un avis";
    stance: "What is your ministry’s position?", "Quelle est la position de votre ministère ?";
    question: "We have a question", "Nous avons une question";
    concern: "We have concerns", "Nous avons des réserves";
    support: "We support it", "Nous la soutenons";
    co_sponsor: "We would co-sponsor it", "Nous la coparrainerions";
    your_text: "Your question or comments", "Votre question ou vos observations";
    sentence: "this is sent only once a second person in your ministry has approved it. It is not binding, and is never published.", "ce message n’est envoyé qu’après l’approbation d’une seconde personne de votre ministère. Il n’a pas de valeur contraignante et n’est jamais publié.";
    send: "Request approval", "Demander l’approbation";
    choose: "Select your ministry’s position.", "Sélectionnez la position de votre ministère.";
    choose_party: "Select at least one recipient.", "Sélectionnez au moins un destinataire.";
    write: "Enter your reply.", "Saisissez votre réponse.";
    unseen: "{} As things stand, {} would see nothing of it. {}", "{} En l’état, ce message ne serait pas accessible pour {}. {}";
    earlier: "Show earlier messages", "Afficher les messages antérieurs";
    page: "Questions and opinions on “{}”", "Questions et avis sur « {} »";
    unshared: "The current version of the proposal is not shared with {}. Your replies arrive without it.",
        "La version actuelle de la proposition n’est pas partagée avec {}. Vos réponses sont transmises sans elle.";
    share_again: "Share the proposal again", "Partager de nouveau la proposition";
    not_named: "The marking of the proposal does not name this partner.",
        "Le marquage de la proposition ne désigne pas ce partenaire.";
} }

/// How many of the newest are shown with a proposal, and how many are fetched at once.
const NEWEST_MAX: usize = 50;
/// How many are shown if the reader asks for the earlier ones.
const MESSAGES_MAX: usize = 1000;

/// The conversation, and the form for this person.
pub(super) struct Conversation {
    pub(super) words: &'static Words,
    pub(super) messages: Vec<Message>,
    /// The link to the messages that are left out.
    pub(super) earlier: Option<Cell>,
    /// The sentence and the link for partners that have written, and no longer have the proposal.
    pub(super) share_again: Option<(String, Cell)>,
    pub(super) form: Option<AnswerForm>,
    /// The marking lines of these opinions.
    pub(super) banners: Vec<String>,
}

impl Conversation {
    pub(super) fn is_shown(&self) -> bool {
        !self.messages.is_empty() || self.earlier.is_some() || self.form.is_some()
    }
}

/// One question, opinion or answer.
pub(super) struct Message {
    pub(super) who: String,
    pub(super) stance: String,
    pub(super) when: String,
    pub(super) text: String,
    /// Whether an own message has left the ministry, and whether a question is open.
    pub(super) status: Vec<Cell>,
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

/// The conversation on a proposal that the reader does not have, for example because its originator has edited it.
pub(in crate::pages) async fn without_proposal(context: &RequestContext, id: RecordId) -> Result<PageContent, Problem> {
    let conversation = conversation(context, id, None).await?;
    let marking = HighestMarking::of(conversation.banners.iter().map(String::as_str));
    PageContent::new(conversation.words.title, marking, &Page { conversation })
}

pub(super) async fn conversation(
    context: &RequestContext,
    id: RecordId,
    proposal: Option<&Record>,
) -> Result<Conversation, Problem> {
    let filter = RecordFilter { about: Some(LinkTarget::Record(id)), ..RecordFilter::of_kind(RecordKind::Opinion) };
    let (words, is_all) = (Words::of(context.language), context.query_value("messages") == "all");
    let (mut found, _) = Record::list(context.node(), &filter, MESSAGES_MAX).await?;
    found.retain(|record| !record.is_withdrawn_or_recalled());
    let mut lines = Record::conversation(&found);
    let left_out = if is_all { 0 } else { lines.len().saturating_sub(NEWEST_MAX) };
    lines.drain(..left_out);
    let earlier = (left_out > 0).then(|| Cell::link(words.earlier, format!("/proposals/{id}?messages=all#questions")));
    let mut askers: Vec<MemberId> = found.iter().map(|record| record.originator).collect();
    askers.retain(|asker| *asker != context.person.member);
    askers.sort_unstable();
    askers.dedup();
    let banners = found.iter().map(|record| record.banner.clone()).collect();
    let mut messages = Vec::new();
    for part in lines.chunks(NEWEST_MAX) {
        messages.extend(try_join_all(part.iter().map(|line| message(context, line, id.originator()))).await?);
    }
    let form = proposal.and_then(|proposal| offer(context, proposal, &askers, only_asker(&found, &askers)));
    let own = proposal.filter(|proposal| form.is_some() && proposal.originator == context.person.member);
    let mut share_again = own.and_then(|own| share_again(context, own, &askers));
    if let Some(own) = own.filter(|_| share_again.is_some())
        && let ProposalStatus::Annulled { .. } = ProposalStatus::of(context.node(), own).await?
    {
        share_again = None;
    }
    Ok(Conversation { words, messages, earlier, share_again, form, banners })
}

/// The partner whom a reply is surely for: the only one with an open question, or else the only one that has written.
/// Among several, the writer chooses, because a reply closes the questions of all who get it.
fn only_asker(messages: &[Record], writers: &[MemberId]) -> Option<MemberId> {
    let open: BTreeSet<MemberId> = messages.iter().filter(|it| it.is_open_question).map(|it| it.originator).collect();
    match (open.len(), writers) {
        (1, _) => open.first().copied(),
        (_, [only]) => Some(*only),
        _ => None,
    }
}

/// Names those of these parties with which the proposal is not shared, and links to the form for sharing it with them.
fn share_again(context: &RequestContext, proposal: &Record, parties: &[MemberId]) -> Option<(String, Cell)> {
    let (language, words) = (context.language, Words::of(context.language));
    let lacking = parties.iter().filter(|party| proposal.all_shares.iter().all(|share| share.party != **party));
    let codes = Vec::from_iter(lacking.filter(|party| is_named(proposal, party)).map(MemberId::as_str));
    let to = address(&format!("/proposals/{}/share", proposal.id), codes.iter().map(|code| ("parties", *code)));
    (!codes.is_empty())
        .then(|| (fill(words.unshared, &[&language.the_states(&codes)]), Cell::button(words.share_again, to)))
}

fn is_named(proposal: &Record, party: &MemberId) -> bool {
    proposal.marking().is_some_and(|marking| marking.releasable_to.contains(party))
}

/// An opinion with its text.
async fn message(
    context: &RequestContext,
    line: &ConversationLine<'_>,
    proposer: MemberId,
) -> Result<Message, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let record = Record::get(context.node(), line.record.id).await?;
    let body = record.body();
    let stance = match &body {
        Some(ReadBody::DelistingRequest(_)) => words.requests_delisting,
        Some(ReadBody::DelistingRefusal(_)) => words.refuses_delisting,
        Some(ReadBody::Opinion(opinion)) if opinion.covering_note().is_some() => words.note,
        Some(ReadBody::Opinion(_)) if record.originator == proposer => words.answers,
        Some(ReadBody::Opinion(opinion)) => match opinion.stance {
            _ if line.record.is_earlier_support => words.supported_earlier,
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
    let is_outgoing = is_for_partner && record.originator == context.person.member;
    let mut status = match &line.reached_later {
        Some(parties) => vec![fill(words.later, &[&language.to_states(parties.iter().map(MemberId::as_str))]).into()],
        None if is_outgoing => Box::pin(delivery::status(context, &record)).await?,
        None => Vec::new(),
    };
    status.extend(line.record.is_open_question.then(|| Cell::tag(words.open, Tone::Waiting)));
    Ok(Message {
        who: language.member(record.originator.as_str()).to_owned(),
        stance: stance.to_owned(),
        when: language.time(line.time),
        status,
        text: body.and_then(|body| language.document_text(&body)).unwrap_or_else(|| words.only_existence.to_owned()),
    })
}

/// The form for this person: an answer to those who asked, or a message to the originator.
fn offer(
    context: &RequestContext,
    proposal: &Record,
    askers: &[MemberId],
    answered: Option<MemberId>,
) -> Option<AnswerForm> {
    let (language, words) = (context.language, Words::of(context.language));
    let is_own = proposal.originator == context.person.member;
    // A partner that only knows that the proposal exists cannot comment on it.
    let can_write = if is_own { !askers.is_empty() } else { proposal.read_body().is_some() };
    if context.person.role != Role::Operator || !can_write || proposal.is_withdrawn_or_recalled() {
        return None;
    }
    let form = context.form_to(&format!("/proposals/{}/say", proposal.id));
    let items = if is_own {
        let choices = askers.iter().map(|asker| {
            let choice = Choice::new(asker.as_str(), language.member(asker.as_str()));
            match is_named(proposal, asker) {
                false => choice.note(words.not_named),
                true if answered == Some(*asker) => choice.chosen(),
                true => choice,
            }
        });
        let parties = context.choices("parties", words.to, choices.collect()).many();
        vec![parties.into(), context.field("text", words.text).rows(5).into()]
    } else {
        opinion_fields(context)
    };
    Some(AnswerForm {
        title: if is_own { words.answer_title } else { words.say_title },
        ask: CompleteForm::new(form, items, confirm(context)),
    })
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let proposal = record_of(context).await?;
    let conversation = conversation(context, proposal.id, Some(&proposal)).await?;
    let banners = conversation.banners.iter().map(String::as_str).chain([proposal.banner.as_str()]);
    let marking = HighestMarking::of(banners);
    let title = context.language.record_title(&proposal);
    let page = PageContent::new(fill(Words::of(context.language).page, &[&title]), marking, &Page { conversation })?;
    Ok(page.breadcrumbs(vec![(title, format!("/proposals/{}", proposal.id))]))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let proposal = record_of(context).await?;
    if proposal.originator == context.person.member {
        return answer(context, &proposal).await;
    }
    request_opinion(context, &[proposal.id], format!("/proposals/{}", proposal.id)).await
}

/// The fields for an opinion on partners' proposals.
pub(in crate::pages) fn opinion_fields(context: &RequestContext) -> Vec<Item> {
    let words = Words::of(context.language);
    let stances = [
        (Stance::Question, words.question),
        (Stance::Concern, words.concern),
        (Stance::Support, words.support),
        (Stance::CoSponsor, words.co_sponsor),
    ];
    let choices = stances.map(|(stance, label)| Choice::new(stance.as_str(), label));
    let stance = context.choices("stance", words.stance, choices.into());
    vec![stance.into(), context.field("text", words.your_text).rows(5).into()]
}

/// The sentence and the button under the fields of any message.
pub(in crate::pages) fn confirm(context: &RequestContext) -> Confirm {
    let words = Words::of(context.language);
    Confirm::new(context.language, words.sentence, words.send)
}

/// Requests the opinion that was typed into [`opinion_fields`], then opens another page.
pub(in crate::pages) async fn request_opinion(
    context: &RequestContext,
    about: &[RecordId],
    to: String,
) -> Result<Done, Problem> {
    let choose = || Problem::field("stance", Words::of(context.language).choose);
    let stance = context.typed("stance").parse().map_err(|_| choose())?;
    let approval = Record::give_opinion(context.node(), about, stance, context.typed("text")).await?;
    let mut reached = approval.preview_of_share(context.node()).await;
    reached.retain(|reached| reached.sees == AccessLevel::Nothing);
    reached.truncate(1);
    let done = signatures::pending_result(context, to, approval, |_| false).await?;
    Ok(with_warnings(context, done, &reached))
}

/// Answers the partners that asked.
async fn answer(context: &RequestContext, proposal: &Record) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let parties = chosen_parties(context, words.choose_party)?;
    if context.typed("text").is_empty() {
        return Err(Problem::field("text", words.write));
    }
    let text = proposal.own_proposal().map_err(|_| Problem::Missing)?;
    let reply = Record::create_reply(context.node(), proposal.id, &text, &parties, context.typed("text")).await?;
    let request = ShareRequest::one(reply.id, Some(reply.etag), parties);
    let reached = request.preview(context.node()).await?;
    let approval = request.send(context.node()).await?;
    let mut done =
        signatures::pending_result(context, format!("/proposals/{}", proposal.id), approval, |_| false).await?;
    done.message.extend(share_again(context, proposal, &request.parties).map(|(sentence, _)| format!(" {sentence}")));
    Ok(with_warnings(context, done, &reached))
}

/// Adds who would see nothing of the message, and why.
fn with_warnings(context: &RequestContext, mut done: Done, reached: &[ReleasePreview]) -> Done {
    let (language, words) = (context.language, Words::of(context.language));
    for hidden in reached.iter().filter(|reached| reached.sees == AccessLevel::Nothing) {
        let why = hidden.obstacle.as_ref().map(|obstacle| language.obstacle(obstacle)).unwrap_or_default();
        done.message = fill(words.unseen, &[&done.message, &language.the(hidden.party.as_str()), &why]);
    }
    done
}
