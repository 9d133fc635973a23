//! The evidence that can be shared with a proposal or an incident under the same approval, and an incident's proposals.

use std::collections::BTreeMap;

use comity_client::answer::{ProposalStatus, Record, ShareRequest};
use comity_core::{MemberId, RecordId, RecordKind, VersionId};

use super::record::names;
use super::would_see::{would_replace, would_see};
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Choice, Item};
use crate::messages::problem::Problem;
use crate::pages::editor::marking;
use crate::pages::editor::task_list::is_editable;
use crate::pages::related;
use crate::records::case;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    which: "Which evidence should they receive with it? (optional)",
        "Quelles preuves doivent-ils recevoir en même temps ? (facultatif)";
    hint: "One approval covers all that you tick. The marking of each reference must name every partner that you \
        chose.",
        "Une seule approbation couvre tout ce que vous cochez. Le marquage de chaque référence doit désigner tous les \
        partenaires choisis.";
    which_proposals: "Which proposals should they receive with it? (optional)",
        "Quelles propositions doivent-ils recevoir en même temps ? (facultatif)";
    proposals_hint: "One approval covers all that you tick. The marking of each proposal must name every partner that \
        you chose.",
        "Une seule approbation couvre tout ce que vous cochez. Le marquage de chaque proposition doit désigner tous \
        les partenaires choisis.";
    not_named: "Its marking does not name {}.", "Son marquage ne désigne pas {}.";
} }

const EVIDENCE: &str = "evidence";
const PROPOSALS: &str = "proposals";

/// The evidence on an own proposal, and on the entry that it created or amends.
pub(super) async fn of_proposal(context: &RequestContext, record: &Record) -> Result<Vec<Record>, Problem> {
    let entry = ProposalStatus::entry_of(context.node(), record).await?;
    let mut all = related::of_case(context, entry, Some(record.id), false, RecordKind::Evidence).await?;
    all.retain(is_editable);
    Ok(all)
}

/// A tick box for each own record of a kind, with what each of these parties would see of it. None is ticked.
pub(super) async fn choices(
    context: &RequestContext,
    kind: RecordKind,
    related: &[Record],
    parties: &[MemberId],
) -> Result<Option<Item>, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let own = Vec::from_iter(related.iter().filter(|record| record.kind == kind && is_editable(record)));
    let mut views = BTreeMap::<RecordId, BTreeMap<String, Vec<MemberId>>>::new();
    let mut replaced = BTreeMap::<RecordId, Vec<String>>::new();
    for request in ShareRequest::for_previews(own.iter().copied(), parties, None) {
        let (reached, cautions) = request.preview_with_cautions(context.node()).await?;
        for it in reached {
            replaced.entry(it.record).or_default().extend(would_replace(language, &it, &cautions));
            // A list does not say whether a proposal has an assessment, so that is assumed.
            let view = would_see(language, &it, kind == RecordKind::Proposal);
            views.entry(it.record).or_default().entry(view).or_default().push(it.party);
        }
    }
    let choice = |record: &Record| {
        let labelled = case::Words::of(language).labelled;
        let (_, others) = record.named_and_others(parties);
        let seen = views.get(&record.id).into_iter().flatten();
        let mut note = vec![format!("{}.", record.banner)];
        note.extend(seen.map(|(view, parties)| fill(labelled, &[&names(language, parties), view])));
        note.extend(replaced.get(&record.id).into_iter().flatten().cloned());
        let mut choice = Choice::new(format!("{}.{}", record.id, record.etag), language.record_title(record));
        if !others.is_empty() {
            note.push(fill(words.not_named, &[&language.the_states(others.iter().map(MemberId::as_str))]));
            choice.link = Some(marking::link(language, record, &context.path));
        }
        choice.note(note.join(" "))
    };
    let choices = Vec::from_iter(own.into_iter().map(choice));
    let (field, legend, hint) = match kind {
        RecordKind::Proposal => (PROPOSALS, words.which_proposals, words.proposals_hint),
        _ => (EVIDENCE, words.which, words.hint),
    };
    Ok((!choices.is_empty()).then(|| context.choices(field, legend, choices).hint(hint).many().into()))
}

/// The ticked records, each in the version that the form showed.
pub(super) fn ticked_records(context: &RequestContext) -> Result<Vec<(RecordId, Option<VersionId>)>, Problem> {
    let read = |value: &str| {
        let (id, version) = value.split_once('.')?;
        Some((id.parse().ok()?, Some(version.parse().ok()?)))
    };
    context
        .typed
        .all(PROPOSALS)
        .chain(context.typed.all(EVIDENCE))
        .map(|value| read(value).ok_or(Problem::Missing))
        .collect()
}
