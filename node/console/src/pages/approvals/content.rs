//! What an approver reads of one action: `approvals/warnings.html` and `approvals/content.html`.

use std::collections::BTreeMap;

use comity_client::changes::differences;
use comity_client::signing::ToSign;
use comity_client::{Coded, TabledText};
use comity_core::approvals::action::{ActKind, Action, CommandAction, PinsAction};
use comity_core::approvals::approval::{CautionCode, Details, RecordDetails};
use comity_core::records::document::Document;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::records::secret_overlap::{common_words, in_public};
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::values::code::Code as _;
use comity_core::{RecordId, RecordKind};
use serde_json::Value;

use super::stated::stated_texts;
use super::withheld::SentToParties;
use super::{correction, documents, dossier, policies, recall, widening};
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Change, Fact, Row, Table, Tone, facts_of};
use crate::list::text_change::TextChange;
use crate::messages::problem::Problem;
use crate::pages::{partners, staff};
use crate::records::case::Case;
use crate::server::request_context::RequestContext;

texts! { pub(crate) struct Words {
    common: "These words for publication also appear in the assessment or the sources. Check that they give nothing away:", "Ces mots destinés à la publication figurent aussi dans l’évaluation ou les sources. Vérifiez qu’ils ne révèlent rien :";
    see_both: "See them in both places", "Les voir aux deux endroits";
    stated: "What others will read", "Ce que d’autres liront";
    changes: "What changes", "Ce qui change";
    new: "What is new", "Ce qui est nouveau";
    returning_records: "Your ministry’s records, within your clearance",
        "Documents de votre ministère, dans la limite de votre habilitation";
    newest_leaf: "Last recorded access", "Dernier accès enregistré";
    returning: "The records, clearances and policies that return. Later changes are lost",
        "Les documents, habilitations et politiques rétablis. Les modifications ultérieures sont perdues";
    reaches: "Recipients", "Destinataires";
    party: "Partner", "Partenaire";
    sees: "What they will see", "Ce qu’il verra";
    nothing: "nothing", "rien";
    not_allowed: "Your ministry’s policy for this partner does not allow it. Your policy officer can change it.", "La politique de votre ministère pour ce partenaire ne le permet pas. Votre responsable des politiques peut la modifier.";
    discover: "that it exists, and its marking", "son existence et son marquage";
    read: "the text, without its sources", "le texte, sans ses sources";
    read_message: "the text", "le texte";
    read_assessment: "the text with your assessment, without your sources", "le texte avec votre évaluation, sans vos sources";
    read_all: "the text with your assessment and your sources", "le texte avec votre évaluation et vos sources";
    read_sources: "the text with its sources", "le texte avec ses sources";
    details: "Technical details, for engineers", "Détails techniques, pour les informaticiens (en anglais)";
    other_text: "the text shown differs from the text that you are asked to sign", "le texte affiché diffère de celui qu’il vous est demandé de signer";
    erased: "The text of its ballot or entry is no longer on this node.",
        "Le texte du scrutin ou de l’inscription ne se trouve plus sur ce nœud.";
    more_records: "Only {} of {} records are shown here, but your approval covers all of them. Their numbers are in the technical details below.", "Seuls {} documents sur {} sont affichés, mais votre approbation porte sur la totalité. Leurs numéros figurent dans les détails techniques ci-dessous.";
    more_reached: "This policy affects more records than are listed here. Not listed: {}.", "Cette politique concerne plus de documents que ceux qui sont affichés ici. Non affichés : {}.";
    unknown_details: "This request has details that this version of the console does not know. They are all shown below, as the node sent them. Read them before you decide, or ask your administrator to upgrade the console.", "Cette demande contient des détails que cette version de la console ne connaît pas. Ils sont tous affichés ci-dessous, tels que le nœud les a envoyés. Lisez-les avant de décider, ou demandez à votre administrateur de mettre la console à jour.";
} }

pub(super) struct ApprovalContent {
    pub(super) words: &'static Words,
    /// The level of its headings.
    pub(super) level: u8,
    /// The texts that others will read.
    pub(super) stated: Vec<Fact>,
    /// The recipients and the reason of a recall or an erasure.
    pub(super) recall: Vec<Fact>,
    pub(super) recall_heading: &'static str,
    /// What a policy for several partners replaces.
    pub(super) policies: Option<Table>,
    /// What a table of people changes for each person.
    pub(super) staff: Option<Table>,
    pub(super) change: Option<Change>,
    pub(super) cases: Vec<Case>,
    /// Words for publication that are also in the assessment or the sources.
    pub(super) common: Vec<String>,
    /// The link to the page that marks them in both places.
    pub(super) proposal: Option<Cell>,
    pub(super) documents: Vec<(String, Vec<Fact>)>,
    pub(super) reaches: Option<Table>,
    pub(super) details: Vec<Fact>,
    /// Then `details` are the only description, and are not folded away.
    pub(super) has_unknown_details: bool,
    /// Whether the text on which it was decided is gone.
    pub(super) is_erased: bool,
    /// What is approved without being on the page.
    pub(super) omissions: Vec<String>,
}

/// An approval, or an item of a batch.
pub(super) struct Source<'a> {
    pub(super) details: Option<&'a Details>,
    pub(super) details_json: Option<&'a Value>,
    pub(super) to_sign: Option<&'a ToSign>,
    /// The record that it is about.
    pub(super) record: Option<RecordId>,
    pub(super) is_pending: bool,
    pub(super) cautions: &'a [Coded<CautionCode>],
}

impl ApprovalContent {
    pub(super) fn new(context: &RequestContext, source: &Source<'_>, level: u8) -> Result<Self, Problem> {
        let (language, words, details) = (context.language, Words::of(context.language), source.details);
        let text = text_to_show(language, source.to_sign, details)?;
        let not_of_policy = details.filter(|details| !widening::is_policy(details));
        let staff = details.and_then(|details| details.staff_effects(context.node().row().ceiling));
        // A difference of two tables of people would call a removed entry "nothing".
        let change = not_of_policy.filter(|_| staff.is_none()).and_then(|details| change(language, details));
        let is_text_in_change = change.is_some() && text.is_some() && text == details.and_then(Details::new_text);
        let (proposals, pending) = (proposals(details), details.filter(|_| source.is_pending));
        let sent = SentToParties { reaches: details.map_or(&[], |it| &it.reaches), cautions: source.cautions };
        let cases = if is_text_in_change { Vec::new() } else { cases(language, details, text, &proposals, sent) };
        Ok(Self {
            words,
            level,
            stated: details.map(|it| stated_texts(language, it)).unwrap_or_default(),
            recall: details.map(|it| recall::facts(language, it)).unwrap_or_default(),
            recall_heading: recall::heading(language, details),
            policies: pending.and_then(|details| policies::replaced_policies_table(language, details)),
            staff: staff.map(|effects| staff::effects::table(language, &effects)),
            change: change.map(|change| Change { level, ..change }),
            cases: cases.into_iter().map(|case| Case { level, ..case }).collect(),
            common: proposals.iter().flat_map(|(_, proposal)| in_public(proposal, &common_words(proposal))).collect(),
            proposal: source.record.map(|id| Cell::link(words.see_both, format!("/proposals/{id}"))),
            documents: details
                .iter()
                .flat_map(|it| documents::without_repeated_notes(&it.records))
                .filter_map(|record| documents::section(language, context.node().member(), sent, record))
                .collect(),
            reaches: not_of_policy
                .and_then(|details| reaches(language, details, &proposals))
                .or_else(|| dossier::records(language, details?)),
            details: source
                .details_json
                .iter()
                .flat_map(|json| facts_of(json))
                .map(|fact| without_codes(language, fact))
                .collect(),
            has_unknown_details: details.is_none() && source.details_json.is_some(),
            is_erased: !source.is_pending && details.is_some_and(Details::lacks_text),
            omissions: pending.map(|details| omissions(language, details)).unwrap_or_default(),
        })
    }
}

/// The new text of a ballot or an entry.
///
/// INVARIANT: the text on the page has the digest that is signed. Otherwise the page is not shown.
fn text_to_show(
    language: Language,
    to_sign: Option<&ToSign>,
    details: Option<&Details>,
) -> Result<Option<PublicPart>, Problem> {
    let is_stated =
        |it: &&Details| it.statement.is_some() || matches!(it.action.commands(), [CommandAction::Motion { .. }]);
    if to_sign.zip(details.filter(is_stated)).is_some_and(|(to_sign, details)| to_sign.has_other_statement(details)) {
        return Err(Problem::NotProved(Words::of(language).other_text.to_owned()));
    }
    let shown = details.and_then(Details::new_text);
    let tabled = to_sign.and_then(|to_sign| to_sign.tabled.as_ref());
    let Some(TabledText::Subject(signed)) = tabled.map(|tabled| tabled.text()) else { return Ok(shown) };
    match shown {
        Some(shown) if shown != **signed => Err(Problem::NotProved(Words::of(language).other_text.to_owned())),
        _ => Ok(Some(PublicPart::clone(signed))),
    }
}

fn omissions(language: Language, details: &Details) -> Vec<String> {
    let words = Words::of(language);
    let records =
        details.partly_shown().map(|(shown, all)| fill(words.more_records, &[&shown.to_string(), &all.to_string()]));
    let reached = details.reaches_more.map(|more| fill(words.more_reached, &[&more.to_string()]));
    records.into_iter().chain(reached).collect()
}

/// The old and the new text, if something is replaced. New texts alone are shown by [`cases`].
fn change(language: Language, details: &Details) -> Option<Change> {
    let words = Words::of(language);
    // A measure that ends is shown in words.
    let change = details.change.as_ref().filter(|_| !matches!(details.action.act().kind, ActKind::EndMeasure(_)))?;
    let (before, after) = (change.before.as_ref(), change.after.as_ref());
    if let Action::Pins(PinsAction::Pins { before: old, after, .. }) = &details.action {
        let title = if before.is_some() { words.changes } else { words.new };
        return Some(staff::pins::change(language, title, before.map(|_| old), after));
    }
    if details.action.act().kind == ActKind::DeclareLoss {
        let mut returning = change.clone();
        let (records, newest_leaf) = returning.take_store_figures();
        let records = records.map(|count| (words.returning_records, count.to_string()));
        let newest_leaf = newest_leaf.map(|at| (words.newest_leaf, language.time(Some(at.to_jiff()))));
        let rows = records.into_iter().chain(newest_leaf).map(|(label, value)| Row::new(label.into(), &[], &[value]));
        return Some(Change::new(language, words.returning, differences(None, returning.after.as_ref())).after(rows));
    }
    if let Some(amendment) = details.amendment() {
        return Some(TextChange::of(language, &amendment).table(words.changes));
    }
    if let Some(correction) = details.action.correction() {
        return Some(correction::change(language, words.changes, correction.record, before, after));
    }
    if before.is_none() && change.public_parts().1.is_some() {
        return None;
    }
    Some(Change::new(language, if before.is_some() { words.changes } else { words.new }, differences(before, after)))
}

/// The own proposals that it is about. The node gives them only to those who are cleared for all their parts.
fn proposals(details: Option<&Details>) -> Vec<(RecordId, Proposal)> {
    let records = details.into_iter().flat_map(|details| &details.records);
    let proposals = records.filter_map(|record| match record.own_document()? {
        Document::Proposal(proposal) => Some((record.id, Proposal::clone(&proposal))),
        _ => None,
    });
    proposals.collect()
}

/// The text of the ballot or entry, or else the proposals. Words that are also in their secret parts are marked.
fn cases(
    language: Language,
    details: Option<&Details>,
    text: Option<PublicPart>,
    proposals: &[(RecordId, Proposal)],
    sent: SentToParties<'_>,
) -> Vec<Case> {
    if let Some(text) = details.and_then(Details::entry_text).filter(|whole| Some(whole.voted()) == text.as_ref()) {
        return vec![Case::of_entry(language, &text)];
    }
    if let Some(part) = text {
        let common = proposals.first().map(|(_, proposal)| common_words(proposal));
        return vec![Case::new(language, &part).mark(&common.unwrap_or_default())];
    }
    let whole = proposals.iter().map(|(id, proposal)| Case {
        sources_withheld: sent.note_on_sources(language, *id),
        ..Case::whole(language, proposal).mark(&common_words(proposal))
    });
    whole.collect()
}

/// Puts words in the place of values such as `mistaken_identity`.
fn without_codes(language: Language, mut fact: Fact) -> Fact {
    let field = fact.field_names().pop().unwrap_or_default();
    for value in &mut fact.values {
        if value.text.contains('_') && value.text.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'_') {
            let known = language.known_term(&field, &value.text);
            value.text = known.map_or_else(|| value.text.replace('_', " "), str::to_owned);
        }
    }
    fact
}

/// The first obstacle. The node does not explain every record of a long list.
fn why_nothing(language: Language, reached: &ReleasePreview) -> String {
    match (reached.missing_codes.first(), reached.missing.first()) {
        (Some(code), Some(english)) => {
            language.obstacle(&Coded { code: Obstacle::from_raw(code), english: english.clone() })
        }
        _ => Words::of(language).not_allowed.to_owned(),
    }
}

/// What each partner will see, according to the policies.
fn reaches(language: Language, details: &Details, proposals: &[(RecordId, Proposal)]) -> Option<Table> {
    let (words, records) = (Words::of(language), details.records.len());
    let title = |it: &RecordDetails| Some((it.id, it.document.get("title")?.as_str()?.to_owned()));
    let titles = BTreeMap::from_iter(details.records.iter().filter_map(title));
    let rows = ReleasePreview::grouped(&details.reaches).into_iter().map(|(parties, reached)| {
        let has_assessment =
            proposals.iter().any(|(id, proposal)| *id == reached.record && proposal.assessment.is_some());
        let sees = match reached.sees {
            None => {
                let tone = if reached.is_held_back() { Tone::Waiting } else { Tone::Alarm };
                Cell::tag(words.nothing, tone).note(why_nothing(language, reached))
            }
            Some(release::ReleaseLevel::Discover) => Cell::from(words.discover),
            // The texts of a decided approval may be gone.
            level if records == 0 => Cell::from(partners::sees(language, reached.record, level.into())),
            Some(_) if reached.record.kind() == RecordKind::Opinion => Cell::from(words.read_message),
            Some(release::ReleaseLevel::Read) if has_assessment => Cell::from(words.read_assessment),
            Some(release::ReleaseLevel::Read) => Cell::from(words.read),
            Some(release::ReleaseLevel::ReadSources) if has_assessment => Cell::from(words.read_all),
            Some(release::ReleaseLevel::ReadSources) => Cell::from(words.read_sources),
        };
        // A single record is on the page already.
        let record = match titles.get(&reached.record) {
            _ if records == 1 => String::new(),
            Some(title) => format!("{title} ({})", reached.record),
            None => reached.record.to_string(),
        };
        let names: Vec<&str> = parties.iter().map(|party| language.member(party.as_str())).collect();
        vec![Cell::from(names.join(", ")).note(record), sees]
    });
    (!details.reaches.is_empty())
        .then(|| Table::new(language, words.reaches, &[words.party, words.sees], rows.collect()))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn share(shown: usize, all: usize) -> Details {
        let id = "FR-P-0000000000000000";
        let shared = vec![json!({ "record": id, "version": "cd".repeat(16) }); all];
        let records = vec![json!({ "id": id, "kind": "proposal", "document": {} }); shown];
        let action = json!({ "share": { "records": shared, "parties": ["DE"] } });
        serde_json::from_value(json!({ "action": action, "records": records })).unwrap()
    }

    #[test]
    fn the_approver_is_warned_of_records_that_are_not_shown() {
        let english = |details: Details| omissions(Language::English, &details).join(" ");
        assert!(english(share(20, 25)).starts_with("Only 20 of 25 records are shown"));
        assert_eq!(english(share(20, 20)), "");
        assert!(english(Details { reaches_more: Some(7), ..share(0, 1) }).ends_with("Not listed: 7."));
    }
}
