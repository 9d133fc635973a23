//! The forms for answering a request for assistance, and for declining it.

use comity_client::answer::{AccessLevel, InquiryStatus, Record, RecordFilter, ShareRequest};
use comity_core::{MemberId, RecordId};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm, Item};
use crate::messages::problem::Problem;
use crate::pages::editor::marking;
use crate::pages::record_page::{self, RecordPage};
use crate::server::request_context::RequestContext;

/// The most records that can be ticked.
const CHOICES_MAX: usize = 200;
/// The most typed records that are added to them.
const TYPED_MAX: usize = 20;

texts! { struct Words {
    answer: "Answer the request", "Répondre à la demande";
    answer_lead: "The requester gets the records that you select, as far as your sharing policy allows. It is not told whether you have others.", "Le demandeur reçoit les documents que vous sélectionnez, dans les limites de votre politique de partage. Il ne lui est pas indiqué si vous en détenez d’autres.";
    records: "Your ministry’s records that may fit", "Documents de votre ministère susceptibles de correspondre";
    only_first: "Only the first {} are shown. Enter the numbers of others below.", "Seuls les {} premiers sont affichés. Saisissez ci-dessous les numéros des autres.";
    shared: "The requester has it already.", "Le demandeur en dispose déjà.";
    nothing: "Would see nothing. {}", "Ne verrait rien. {}";
    discover: "Would see that it exists, and its marking.", "Verrait son existence et son marquage.";
    read: "Would see the text with any assessment, without its sources.", "Verrait le texte et son éventuelle évaluation, sans ses sources.";
    read_sources: "Would see the text with any assessment, and its sources.", "Verrait le texte, son éventuelle évaluation et ses sources.";
    others: "Numbers of other records (optional)", "Numéros d’autres documents (facultatif)";
    others_hint: "One on each line, such as FR-E-8K3M9QXT2V4N6R7W.", "Un par ligne, par exemple FR-E-8K3M9QXT2V4N6R7W.";
    not_own: "“{}” is not the number of one of your ministry’s records.", "« {} » n’est pas le numéro d’un document de votre ministère.";
    choose: "Select at least one record, or enter its number.", "Sélectionnez au moins un document ou saisissez son numéro.";
    decline: "Decline the request", "Décliner la demande";
    decline_lead: "No reason is given. The requester sees the same reply whether or not you hold a record that fits. You can still answer later.", "Aucun motif n’est donné. Le demandeur reçoit la même réponse, que vous déteniez ou non un document pertinent. Vous pourrez encore répondre par la suite.";
    sentence: "your reply is sent {} once a second person in your ministry has approved it.", "votre réponse est transmise {} après l’approbation d’une seconde personne de votre ministère.";
    not_named: "Its marking does not name the requester.", "Son marquage ne désigne pas le demandeur.";
} }

async fn received_inquiry(context: &RequestContext) -> Result<Record, Problem> {
    let found = InquiryStatus::list(context.node(), Some(context.parsed_id("id")?)).await?.pop();
    found.map(|it| it.record).filter(|record| record.originator != context.person.member).ok_or(Problem::Missing)
}

pub(super) async fn answer_form(context: &RequestContext) -> Result<PageContent, Problem> {
    let (words, inquiry) = (Words::of(context.language), received_inquiry(context).await?);
    let mut own = InquiryStatus::fitting_records(context.node(), inquiry.id).await?;
    own.retain(|record| record.originator == context.person.member);
    let hint =
        if own.len() > CHOICES_MAX { fill(words.only_first, &[&CHOICES_MAX.to_string()]) } else { String::new() };
    own.truncate(CHOICES_MAX);
    // After a refusal, the typed records are listed too, each with its obstacle.
    for id in Vec::from_iter(typed_numbers(context).filter_map(|text| own_id(context, text)).take(TYPED_MAX)) {
        if own.iter().all(|known| known.id != id) {
            let filter = RecordFilter { id_prefix: id.to_string(), ..RecordFilter::of_kind(id.kind()) };
            let (found, _) = Record::list(context.node(), &filter, 1).await?;
            own.extend(found.into_iter().filter(|it| !it.is_withdrawn_or_recalled() && it.about.is_none()));
        }
    }
    let choices = context.choices("records", words.records, choices(context, &own, inquiry.originator).await?);
    let mut items = Vec::from_iter((!own.is_empty()).then(|| choices.hint(hint).many().into()));
    items.push(context.field("others", words.others).hint(words.others_hint).rows(2).into());
    let mut content = form(context, &inquiry, words.answer_lead, items).below(context, words.answer, &inquiry).await?;
    content.marking = content.marking.and(&HighestMarking::of(own.iter().map(|record| record.banner.as_str())));
    Ok(content)
}

/// Each record with what the asker would see of it.
async fn choices(context: &RequestContext, own: &[Record], asker: MemberId) -> Result<Vec<Choice>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let named = own.iter().filter(|record| record.marking().is_some_and(|it| it.releasable_to.contains(&asker)));
    let share =
        ShareRequest { records: named.map(|record| (record.id, None)).collect(), parties: vec![asker], until: None };
    let reached = if share.records.is_empty() { Vec::new() } else { share.preview(context.node()).await? };
    let choice = |record: &Record| {
        let reached = reached.iter().find(|it| it.record == record.id);
        let sees = match reached.map(|it| (it.sees, &it.obstacle)) {
            _ if record.shared_with.contains(&asker) => words.shared,
            None => words.not_named,
            Some((AccessLevel::Nothing, why)) => {
                &fill(words.nothing, &[&why.as_ref().map(|it| language.obstacle(it)).unwrap_or_default()])
            }
            Some((AccessLevel::Discover, _)) => words.discover,
            Some((AccessLevel::Read, _)) => words.read,
            Some((AccessLevel::ReadSources, _)) => words.read_sources,
            Some((AccessLevel::Unknown, _)) => record_page::Words::of(language).unknown,
        };
        let note = format!("{}, {}. {sees}", language.term("record", record.kind.as_str()), record.banner);
        let link = reached.is_none().then(|| marking::link(language, record, &context.path));
        Choice { link, ..Choice::new(record.id.to_string(), language.record_title(record)).note(note) }
    };
    Ok(own.iter().map(choice).collect())
}

pub(super) async fn decline_form(context: &RequestContext) -> Result<PageContent, Problem> {
    let (words, inquiry) = (Words::of(context.language), received_inquiry(context).await?);
    form(context, &inquiry, words.decline_lead, Vec::new()).below(context, words.decline, &inquiry).await
}

fn form(context: &RequestContext, inquiry: &Record, lead: &str, items: Vec<Item>) -> RecordPage {
    let language = context.language;
    let sentence = fill(Words::of(language).sentence, &[&language.to_state(inquiry.originator.as_str())]);
    let confirm = Confirm::new(language, sentence, record_page::Words::of(language).request_approval);
    let form = CompleteForm::new(context.form(), items, confirm).hidden("etag", inquiry.etag.to_string());
    RecordPage { lead: lead.to_owned(), form: Some(form), ..RecordPage::default() }
}

fn typed_numbers(context: &RequestContext) -> impl Iterator<Item = &str> {
    context.typed("others").split(|c: char| c.is_whitespace() || c == ',' || c == ';').filter(|text| !text.is_empty())
}

fn own_id(context: &RequestContext, text: &str) -> Option<RecordId> {
    text.to_uppercase().parse().ok().filter(|id: &RecordId| id.originator() == context.person.member)
}

pub(super) async fn answer(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let own = |text: &str| own_id(context, text).ok_or_else(|| Problem::field("others", fill(words.not_own, &[text])));
    let records: Vec<RecordId> =
        context.typed.all("records").chain(typed_numbers(context)).map(own).collect::<Result<_, _>>()?;
    if records.is_empty() {
        return Err(Problem::field("others", words.choose));
    }
    send(context, Some(&records)).await
}

/// `None` declines.
pub(super) async fn send(context: &RequestContext, records: Option<&[RecordId]>) -> Result<Done, Problem> {
    let (id, etag) = (context.parsed_id("id")?, context.typed("etag").parse().map_err(|_| Problem::Missing)?);
    let approval = InquiryStatus::reply(context.node(), (id, Some(etag)), records).await?;
    // There is no signed command for sharing.
    Box::pin(signatures::pending_result(context, format!("/inquiries/{id}"), approval, |_| false)).await
}
