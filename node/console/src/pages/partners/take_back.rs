//! The request to take records back from one partner.

use std::collections::BTreeSet;

use comity_client::answer::{HeldRecords, Titles};
use comity_core::approvals::action::TakeBack;
use comity_core::{MemberId, RecordId, Role};

use super::held::{self, RECORD};
use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Choice, CompleteForm, Confirm};
use crate::messages::problem::Problem;
use crate::pages::record_page::{self, RecordPage, name_of};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Take records back {}", "Reprendre des documents {}";
    lead: "This ends the shares and onward releases of this partner alone, even if it is suspended or \
        expelled. Its node deletes the copies. Other partners keep theirs, and the records can be shared again. If \
        you need a signed reply, recall the record instead.",
        "Seuls les partages et autorisations de ce partenaire prennent fin, même s’il est suspendu ou exclu. Son nœud \
        supprime les copies. Les autres partenaires conservent les leurs, et les documents pourront être partagés de \
        nouveau. Pour obtenir une réponse signée, rappelez plutôt le document.";
    which: "Which records?", "Quels documents ?";
    all: "All records", "Tous les documents";
    all_note: "All that this partner holds or may receive at this moment, as far as both you and the approver are \
        cleared for them.",
        "Tous ceux que ce partenaire détient ou peut recevoir en cet instant, dans la limite de votre habilitation et \
        de celle de l’approbateur.";
    chosen: "Only those ticked below", "Uniquement ceux cochés ci-dessous";
    records: "Records to take back", "Documents à reprendre";
    first: "Only the first {} are offered here. For another one, follow the partner’s name on that record’s page.",
        "Seuls les {} premiers sont proposés ici. Pour un autre, suivez le nom du partenaire sur la page du document.";
    choose: "Select all records, or only some.", "Choisissez tous les documents ou seulement certains.";
    none: "Tick at least one record.", "Cochez au moins un document.";
    both: "You have ticked records and also selected all records. Select one or the other.",
        "Vous avez coché des documents tout en les choisissant tous. Choisissez l’un ou l’autre.";
    sentence: "nothing is taken back until a second person in your ministry has approved it.",
        "rien n’est repris avant l’approbation d’une seconde personne de votre ministère.";
} }

const SCOPE: &str = "all";
const RECORDS: &str = "records";

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let language = context.language;
    let words = Words::of(language);
    let party: MemberId = context.parsed_id("party")?;
    let held = HeldRecords::get(context.node(), party).await?.records;
    let readable = BTreeSet::from_iter(held.iter().filter(|it| it.holder.can_read()).map(|it| it.id));
    // The partner need not hold it yet.
    let asked: Option<RecordId> = context.query_value(RECORD).parse().ok();
    let others = readable.iter().copied().filter(|id| Some(*id) != asked);
    let offered = Vec::from_iter(asked.into_iter().chain(others).take(TakeBack::CHOSEN_MAX));
    let titles = Titles::get(context.node(), offered.iter().copied()).await?;
    let choices = offered.iter().map(|id| {
        let choice = Choice::new(id.to_string(), name_of(language, &titles, *id)).note(id.to_string());
        if Some(*id) == asked { choice.chosen() } else { choice }
    });
    let mut records = context.choices(RECORDS, words.records, choices.collect()).many();
    if readable.len() > offered.len() {
        records = records.hint(fill(words.first, &[&offered.len().to_string()]));
    }
    let some = Choice::new("no", words.chosen);
    let scopes =
        vec![Choice::new("yes", words.all).note(words.all_note), if asked.is_some() { some.chosen() } else { some }];
    let mut items = vec![context.choices(SCOPE, words.which, scopes).into()];
    items.extend((!offered.is_empty()).then(|| records.into()));
    let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
    let form = Some(CompleteForm::new(context.form(), items, confirm));
    let page = RecordPage { lead: words.lead.to_owned(), form, ..RecordPage::default() };
    let partner = language.away_from([party.as_str()]);
    let above = fill(held::Words::of(language).title, &[&language.the(party.as_str())]);
    let content = PageContent::new(fill(words.title, &[&partner]), HighestMarking::of(titles.banners()), &page)?;
    Ok(content.breadcrumbs(vec![(above, format!("/partners/{party}/records"))]))
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let words = Words::of(context.language);
    let party: MemberId = context.parsed_id("party")?;
    let records: Result<Vec<RecordId>, _> = context.typed.all(RECORDS).map(str::parse).collect();
    let records = records.map_err(|_| Problem::Missing)?;
    let approval = match (context.typed(SCOPE), records.is_empty()) {
        ("yes", true) => HeldRecords::take_back_all(context.node(), party).await?,
        ("yes", false) => return Err(Problem::field(SCOPE, words.both)),
        ("no", true) => return Err(Problem::field(SCOPE, words.none)),
        (_, true) => return Err(Problem::field(SCOPE, words.choose)),
        (_, false) => HeldRecords::take_back(context.node(), party, &records).await?,
    };
    // There is no signed command for this.
    Box::pin(signatures::pending_result(context, format!("/partners/{party}/records"), approval, |_| false)).await
}
