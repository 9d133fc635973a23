//! What a message to partners answers: their questions, or their proposals.

use comity_client::answer::{Approval, Record, Titles};
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::records::document::{Document, LinkTarget};
use comity_core::{RecordId, RecordKind};

use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Cell, Fact};
use crate::messages::problem::Problem;
use crate::pages::related;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "What partners had written", "Ce que les partenaires avaient écrit";
    earlier: "Earlier messages", "Messages antérieurs";
    more: "{} more, on the proposal’s page", "{} de plus, sur la page de la proposition";
    proposals: "The proposals that get this opinion", "Propositions visées par cet avis";
    not_shown: "Not shown", "Non affichés";
    left_out: "Any message that was edited or recalled since, or that you may not see.",
        "Les messages éventuellement modifiés ou rappelés depuis, ou auxquels vous n’avez pas accès.";
} }

/// How many of the newest messages are shown.
const SHOWN_MAX: usize = 10;

/// The messages that the recipients of a reply had sent before it was requested: their heading, their texts and their
/// marking. `None` for any other approval.
pub(super) async fn answered_messages(
    context: &RequestContext,
    approval: &Approval,
) -> Result<Option<(String, Vec<Fact>, HighestMarking)>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let Some(details) = &approval.details else { return Ok(None) };
    let proposal = details.records.iter().find(|it| it.is_answer()).and_then(|it| it.own_document()?.about());
    let (Action::Record(RecordAction::Share { parties, .. }), Some(proposal)) = (&details.action, proposal) else {
        return Ok(None);
    };
    // INVARIANT: a question that came or was edited after the request is not shown as the one that was answered.
    let is_answered = |it: &Record| {
        it.kind == RecordKind::Opinion && parties.contains(&it.originator) && it.update_time <= approval.create_time
    };
    let mut found = related::about(context, Some(LinkTarget::Record(proposal)), RecordKind::Opinion).await?;
    found.retain(is_answered);
    found.sort_by_key(Record::write_time);
    let earlier = found.len().saturating_sub(SHOWN_MAX);
    let link = Cell::link(fill(words.more, &[&earlier.to_string()]), format!("/proposals/{proposal}#questions"));
    let mut facts = Vec::from_iter((earlier > 0).then(|| Fact::new(words.earlier, link)));
    for listed in found.iter().skip(earlier) {
        let record = Record::get(context.node(), listed.id).await?;
        let text = record.body().filter(|_| is_answered(&record)).and_then(|body| language.document_text(&body));
        let cell = text.map(|text| Cell::from(text).note(language.time(record.write_time())));
        facts.extend(Fact::several(language.member(record.originator.as_str()), cell));
    }
    let marking = HighestMarking::of(found.iter().map(|it| it.banner.as_str()));
    facts.push(Fact::new(words.not_shown, words.left_out));
    Ok(Some((words.title.to_owned(), facts, marking)))
}

/// The same for one opinion on several proposals of a partner: their titles.
pub(super) async fn answered_proposals(
    context: &RequestContext,
    approval: &Approval,
) -> Result<Option<(String, Vec<Fact>, HighestMarking)>, Problem> {
    let documents = approval.details.iter().flat_map(|details| &details.records).filter_map(|it| it.own_document());
    let about = documents.filter_map(|it| if let Document::Opinion(opinion) = it { Some(opinion.about) } else { None });
    let ids: Vec<RecordId> = about.filter(|id| id.originator() != context.person.member).collect();
    if ids.len() < 2 {
        return Ok(None);
    }
    let titles = Titles::get(context.node(), ids.clone()).await?;
    let fact = |id: &RecordId| {
        let title = titles.of(*id).map_or_else(|| id.to_string(), |found| context.language.title(&found.title));
        Fact::new(id.to_string(), Cell::link(title, format!("/proposals/{id}")))
    };
    let heading = Words::of(context.language).proposals.to_owned();
    Ok(Some((heading, ids.iter().map(fact).collect(), HighestMarking::of(titles.banners()))))
}
