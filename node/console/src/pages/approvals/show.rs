//! One approval: the exact change, its readers, and the form for the decision.

use askama::Template;
use comity_client::answer::{Approval, ApprovalState, ListedAlready};
use comity_client::changes::differences;
use comity_client::signing::ToSign;
use comity_client::{Coded, TabledText};
use comity_core::action::ActKind;
use comity_core::approval::Details;
use comity_core::code::Code as _;
use comity_core::document::Document;
use comity_core::obstacle::Obstacle;
use comity_core::proposal::{Proposal, PublicPart};
use comity_core::reached::Reached;
use comity_core::{RecordId, Role, release};

use super::decide::WITHDRAW;
use super::stated::stated;
use super::status::state;
use super::{consequence, documents, outcome};
use crate::case::Case;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::pages::partners;
use crate::pages::proposals::common_words::{common_words, in_public};
use crate::parts::{Cell, Change, Choice, CompleteForm, Confirm, Fact, Item, Table, Tone, facts_of};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    until: "Can be decided until", "Peut être décidé jusqu’au";
    decided_by: "Decided by", "Décidé par";
    decided: "Decided", "Décidé le";
    why_not: "Why it was refused", "Motif du refus";
    outcome: "What happened", "Ce qui s’est passé";
    outdated: "Cannot be approved any more", "Ne peut plus être approuvé";
    outdated_text: "The text has changed since your colleague requested this. You see the newer one: it must be requested again.", "Le texte a changé depuis la demande de votre collègue. Vous voyez le plus récent : faites-le demander de nouveau.";
    closed_text: "The ballot has closed since your colleague requested this.", "Le scrutin a pris fin depuis la demande de votre collègue.";
    common: "These words for publication also appear in the assessment or the sources. Check that they give nothing away:", "Ces mots destinés à la publication figurent aussi dans l’évaluation ou les sources. Vérifiez qu’ils ne révèlent rien :";
    see_both: "See them in both places", "Les voir aux deux endroits";
    warning: "Take care", "Attention";
    already: "Perhaps on the list already", "Figure peut-être déjà sur la liste";
    open_ballot: "an open ballot on {}", "un scrutin en cours concernant {}";
    failed: "Why it failed", "Motif de l’échec";
    ballot: "Ballot", "Scrutin";
    see_ballot: "See its deadlines, and each state’s position", "Voir ses échéances, et la position de chaque État";
    why_two: "Why two people", "Pourquoi deux personnes";
    because: "What other states learn, and who may see what, is never decided by one person alone.", "Ce que d’autres États apprennent, et qui peut voir quoi, n’est jamais décidé par une seule personne.";
    stated: "What others will read", "Ce que d’autres liront";
    changes: "What changes", "Ce qui change";
    new: "What is new", "Ce qui est nouveau";
    reaches: "Whom it reaches", "Qui est concerné";
    party: "Partner", "Partenaire";
    sees: "What they will see", "Ce qu’il verra";
    nothing: "nothing", "rien";
    not_allowed: "Your ministry’s policy for this partner does not allow it. Your policy officer can change it.", "La politique de votre ministère pour ce partenaire ne le permet pas. Votre responsable des politiques peut la modifier.";
    discover: "that it exists, and its marking", "son existence et son marquage";
    read: "the text, without its sources", "le texte, sans ses sources";
    read_assessment: "the text with your assessment, without your sources", "le texte avec votre évaluation, sans vos sources";
    read_all: "the text with your assessment and your sources", "le texte avec votre évaluation et vos sources";
    read_sources: "the text with its sources", "le texte avec ses sources";
    details: "Every detail of what is decided, as your ministry’s node has it", "Tous les détails de ce qui est décidé, tels que le nœud de votre ministère les a (noms techniques en anglais)";
    decide_below: "Read this, then decide at the end of this page", "Lisez ceci, puis décidez à la fin de cette page";
    decision: "Your decision", "Votre décision";
    yes: "Yes, carry it out", "Oui, exécuter";
    no: "No", "Non";
    no_note: "Nothing happens, and your colleague reads why.", "Rien ne se passe, et votre collègue lit pourquoi.";
    reason: "Why not?", "Pourquoi pas ?";
    reason_hint: "For the author of the request, and for the access log. Only needed for a no.", "Pour l’auteur de la demande et pour le journal des accès. Nécessaire seulement pour un non.";
    signs: "If you approve, your own key signs: {}.", "Si vous approuvez, votre propre clé signe : {}.";
    send: "Decide", "Décider";
    own: "You requested this yourself: another person decides it.", "Vous avez demandé cela vous-même : une autre personne en décide.";
    withdraw: "nobody can approve it any more, and nothing of it happens. You can request it again.", "plus personne ne pourra l’approuver, et rien n’en est exécuté. Vous pourrez le demander de nouveau.";
    withdraw_button: "Withdraw the request", "Retirer la demande";
    other_text: "it shows another text than the one that it asks you to sign", "il montre un autre texte que celui qu’il vous demande de signer";
    no_key: "Your ministry asks for personal signatures here, and the console knows no signing key of yours. Your administrator can make you one. With a key, in a terminal:", "Votre ministère demande ici des signatures personnelles, et la console ne connaît aucune clé de signature à vous. Votre administrateur peut vous en créer une. Avec une clé, dans un terminal :";
    voted_text: "Another vote of your state came first, so this one would not count.", "Un autre vote de votre État l’a précédé : celui-ci ne compterait pas.";
    more_records: "Only {} of {} records are shown here. You approve all of them. Their ids are in the details below.", "Seuls {} dossiers sur {} sont affichés ici. Vous les approuvez tous. Leurs identifiants figurent dans les détails ci-dessous.";
    more_reached: "This policy affects more records than are listed here. Not listed: {}.", "Cette politique concerne plus de dossiers que ceux qui sont affichés ici. Non affichés : {}.";
    unknown_details: "This request has details that this version of the console does not know. They are all shown below, as the node sent them. Read them before you decide, or ask your administrator to upgrade the console.", "Cette demande contient des détails que cette version de la console ne connaît pas. Ils sont tous affichés ci-dessous, tels que le nœud les a envoyés. Lisez-les avant de décider, ou demandez à votre administrateur de mettre la console à jour.";
} }

#[derive(Template)]
#[template(path = "approvals/show.html")]
struct One {
    words: &'static Words,
    id: String,
    about: Vec<Fact>,
    /// The texts that others will read.
    stated: Vec<Fact>,
    change: Option<Change>,
    cases: Vec<Case>,
    /// Words for publication that are also in the assessment or the sources.
    common: Vec<String>,
    /// The link to the page that marks them in both places.
    proposal: Option<Cell>,
    documents: Vec<(String, Vec<Fact>)>,
    reaches: Option<Table>,
    details: Vec<Fact>,
    /// Then `details` are the only description, and are not folded away.
    has_unknown_details: bool,
    /// What is approved without being on the page.
    omissions: Vec<String>,
    can: ApprovalActions,
}

/// What this person can do with the approval.
enum ApprovalActions {
    Decide(CompleteForm),
    /// A signature is required, and the person has no key.
    Sign,
    /// They requested it themselves.
    Withdraw(CompleteForm),
    Nothing,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let approval = Approval::get(visit.node(), &visit.parsed_id("id")?).await?;
    let (etag, signs, to_sign) = (approval.etag.clone(), approval.digest_to_sign(), approval.to_sign(visit.node())?);
    let already = approval.listed_already.iter().map(|found| listed_already(language, found)).collect();
    let (details, title) = (approval.details.as_ref(), visit.approval(&approval).await);
    let text = text_to_show(language, to_sign.as_ref(), details)?;
    let change = details.and_then(|details| change(language, details));
    let is_text_in_change = change.is_some() && text == details.and_then(Details::new_text);
    let proposals = proposals(details);
    let page = One {
        words,
        id: approval.id.to_string(),
        about: about(language, &approval, already),
        cases: if is_text_in_change { Vec::new() } else { cases(language, text, &proposals) },
        common: proposals.iter().flat_map(|(_, proposal)| in_public(proposal, &common_words(proposal))).collect(),
        proposal: approval.record().map(|id| Cell::link(words.see_both, format!("/proposals/{id}"))),
        stated: details.map(|it| stated(language, it)).unwrap_or_default(),
        change,
        documents: details
            .iter()
            .flat_map(|it| &it.records)
            .filter_map(|record| documents::section(language, visit.node().member(), record))
            .collect(),
        reaches: details.and_then(|details| reaches(language, details, &proposals)),
        details: approval.details_json.as_ref().map(facts_of).unwrap_or_default(),
        has_unknown_details: approval.has_unknown_details(),
        omissions: details
            .filter(|_| approval.state == ApprovalState::Pending)
            .map(|details| omissions(language, details))
            .unwrap_or_default(),
        can: match can(visit, &approval, &title, to_sign.as_ref()) {
            // The version of the approval and what is signed. If either has changed, the node refuses.
            ApprovalActions::Decide(ask) => ApprovalActions::Decide(ask.hidden("etag", etag).hidden("signs", signs)),
            other => other,
        },
    };
    PageContent::new(title, HighestMarking::within(approval.details_json.as_ref()), &page)
}

fn can(visit: &Visit, approval: &Approval, title: &str, to_sign: Option<&ToSign>) -> ApprovalActions {
    let (language, words) = (visit.language, Words::of(visit.language));
    match approval.state {
        ApprovalState::Pending | ApprovalState::Expired if approval.is_by(visit.node().caller()) => {
            let confirm = Confirm::new(language, words.withdraw, words.withdraw_button);
            ApprovalActions::Withdraw(CompleteForm::new(visit.form(), Vec::new(), confirm).hidden("approve", WITHDRAW))
        }
        ApprovalState::Pending if visit.person.role != Role::Approver => ApprovalActions::Nothing,
        ApprovalState::Pending if to_sign.is_some() && visit.node().signing_key().is_none() => ApprovalActions::Sign,
        ApprovalState::Pending => {
            let choices = vec![Choice::new("yes", words.yes), Choice::new("no", words.no).note(words.no_note)];
            let mut sentence = consequence::sentence(language, title, approval.details.as_ref());
            if let Some(to_sign) = to_sign {
                sentence = format!("{sentence} {}", fill(words.signs, &[&language.signed(to_sign)]));
            }
            let items = vec![
                visit.choices("approve", words.decision, choices).into(),
                visit.field("reason", words.reason).hint(words.reason_hint).rows(3).into(),
            ];
            ApprovalActions::Decide(CompleteForm::new(
                visit.form(),
                items,
                Confirm::new(language, sentence, words.send),
            ))
        }
        ApprovalState::Running
        | ApprovalState::Done
        | ApprovalState::Refused
        | ApprovalState::Failed
        | ApprovalState::Expired
        | ApprovalState::Unknown => ApprovalActions::Nothing,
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
    let shown = details.and_then(Details::new_text);
    let tabled = to_sign.and_then(|to_sign| to_sign.tabled.as_ref());
    let Some(TabledText::Subject(signed)) = tabled.map(|tabled| tabled.text()) else { return Ok(shown) };
    match shown {
        Some(shown) if shown != **signed => Err(Problem::NotProved(Words::of(language).other_text.to_owned())),
        _ => Ok(Some(PublicPart::clone(signed))),
    }
}

fn about(language: Language, approval: &Approval, already: Vec<Cell>) -> Vec<Fact> {
    let (words, list) = (Words::of(language), super::words::Words::of(language));
    let mut about = vec![
        Fact::new(list.state, state(language, approval)),
        Fact::new(list.asked_by, language.person(&approval.author.to_string())),
        Fact::new(list.asked, language.time(approval.create_time)),
    ];
    if approval.state == ApprovalState::Pending {
        about.push(Fact::new(words.until, language.end(approval.expire_time)));
        about.push(Fact::new(words.why_two, words.because));
        about.extend(Fact::several(words.already, already));
        about.extend(Fact::several(words.warning, language.warnings(approval)));
        if let Some(details) = &approval.details {
            let reasons = [
                (!details.changed_since.is_empty()).then_some(words.outdated_text),
                details.ballot_closed.as_ref().map(|_| words.closed_text),
                details.voted_since.map(|_| words.voted_text),
            ];
            about.extend(Fact::several(words.outdated, reasons.into_iter().flatten()));
        }
    }
    if let Some(ballot) = approval.ballot() {
        about.push(Fact::new(words.ballot, Cell::link(words.see_ballot, format!("/ballots/{ballot}"))));
    }
    if let Some(decided_by) = &approval.decided_by {
        about.push(Fact::new(words.decided_by, language.person(&decided_by.to_string())));
        about.push(Fact::new(words.decided, language.time(approval.decide_time)));
    }
    let label = match approval.state {
        ApprovalState::Refused if !approval.is_withdrawn() => words.why_not,
        ApprovalState::Failed => words.failed,
        ApprovalState::Pending
        | ApprovalState::Running
        | ApprovalState::Done
        | ApprovalState::Refused
        | ApprovalState::Expired
        | ApprovalState::Unknown => words.outcome,
    };
    about.extend(Fact::several(label, outcome::of(language, approval).filter(|text| !text.is_empty())));
    about
}

fn omissions(language: Language, details: &Details) -> Vec<String> {
    let words = Words::of(language);
    let records =
        details.partly_shown().map(|(shown, all)| fill(words.more_records, &[&shown.to_string(), &all.to_string()]));
    let reached = details.reaches_more.map(|more| fill(words.more_reached, &[&more.to_string()]));
    records.into_iter().chain(reached).collect()
}

/// A link to an entry or a ballot that seems to be about the same subject.
fn listed_already(language: Language, found: &ListedAlready) -> Cell {
    match found {
        ListedAlready::Entry { id, name } => Cell::link(format!("{id} ({name})"), format!("/list/{id}")),
        ListedAlready::Ballot { id, name } => {
            Cell::link(fill(Words::of(language).open_ballot, &[name]), format!("/ballots/{id}"))
        }
    }
}

/// The old and the new text, if something is replaced. New texts alone are shown by [`cases`].
fn change(language: Language, details: &Details) -> Option<Change> {
    let words = Words::of(language);
    // A measure that ends is shown in words.
    let change = details.change.as_ref().filter(|_| !matches!(details.action.act().kind, ActKind::EndMeasure(_)))?;
    let (before, after) = (change.before.as_ref(), change.after.as_ref());
    match change.public_parts() {
        (Some(before), Some(after)) => Some(Case::change(language, words.changes, &before, &after)),
        (None, Some(_)) if before.is_none() => None,
        _ => {
            let title = if before.is_some() { words.changes } else { words.new };
            Some(Change::new(language, title, differences(before, after)))
        }
    }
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
fn cases(language: Language, text: Option<PublicPart>, proposals: &[(RecordId, Proposal)]) -> Vec<Case> {
    let mut proposals = proposals.iter().map(|(_, proposal)| proposal);
    match text {
        Some(part) => vec![Case::new(language, &part).mark(&proposals.next().map(common_words).unwrap_or_default())],
        None => proposals.map(|it| Case::whole(language, it).mark(&common_words(it))).collect(),
    }
}

/// The first obstacle. Released nodes give no codes, and no node explains every record of a long list.
fn why_nothing(language: Language, reached: &Reached) -> String {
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
    let rows = details.reaches.iter().map(|reached| {
        let has_assessment =
            proposals.iter().any(|(id, proposal)| *id == reached.record && proposal.assessment.is_some());
        let sees = match reached.sees {
            None => {
                let tone = if reached.is_held_back() { Tone::Waiting } else { Tone::Alarm };
                Cell::tag(words.nothing, tone).note(why_nothing(language, reached))
            }
            Some(release::Action::Discover) => Cell::from(words.discover),
            // The approval of a policy has the ids of records, without their texts.
            level if records == 0 => Cell::from(partners::sees(language, reached.record, level.into())),
            Some(release::Action::Read) if has_assessment => Cell::from(words.read_assessment),
            Some(release::Action::Read) => Cell::from(words.read),
            Some(release::Action::ReadSources) if has_assessment => Cell::from(words.read_all),
            Some(release::Action::ReadSources) => Cell::from(words.read_sources),
        };
        // A single record is on the page already.
        let record = if records == 1 { String::new() } else { reached.record.to_string() };
        vec![Cell::from(language.member(reached.party.as_str())).note(record), sees]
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
