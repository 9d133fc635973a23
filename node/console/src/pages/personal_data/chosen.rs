//! What is done with the records that were ticked in a search: their erasure, or a copy for the applicant.

use comity_client::answer::{ApplicantCopy, ErasuresPreview, Titles};
use comity_core::personal_data::erasure::ErasureResidue;
use comity_core::{RecordId, Role};

use crate::approvals::signatures;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, File, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Fact, Item};
use crate::messages::problem::Problem;
use crate::pages::record_actions::erase::{next_step, remaining};
use crate::pages::record_page::{self, RecordPage, address_of};
use crate::personal_data::applicant_copy::applicant_copy;
use crate::personal_data::erasure_residue;
use crate::server::request_context::RequestContext;

/// The name of the checkboxes.
pub(super) const IDS: &str = "ids";
/// The name of the field that has the number of partners' records which the search has found.
const OF_PARTNERS: &str = "of_partners";

texts! { struct Words {
    erasure: "Erase the ticked records", "Effacer les documents cochés";
    none: "Search for the person, and tick at least one record.",
        "Recherchez la personne et cochez au moins un document.";
    one: "One record is erased on its own page.", "Un document seul s’efface sur sa propre page.";
    go_on: "Go on", "Poursuivre";
    search: "Personal data", "Données personnelles";
    lead: "One approval erases all versions of these records. Those that have left your ministry are recalled first.",
        "Une seule approbation efface toutes les versions de ces documents. Ceux qui ont quitté votre ministère sont \
        d’abord rappelés.";
    not_yet: "Some cannot be erased yet. Remove their obstacles, or leave them out.",
        "Certains ne peuvent pas encore être effacés. Levez les obstacles ou décochez ces documents.";
    first: "What to do first for {}", "À faire au préalable pour {}";
    reason_hint: "It is kept within your ministry after the erasure. Do not name the person in it.",
        "Il est conservé dans votre ministère après l’effacement. N’y nommez pas la personne.";
    no_reason: "Enter the reason for the erasure.", "Indiquez le motif de l’effacement.";
    sentence: "nothing is recalled or erased until a second person in your ministry has approved it. After that, it \
        cannot be undone.",
        "rien n’est rappelé ni effacé avant l’approbation d’une seconde personne de votre ministère. L’effacement est \
        ensuite irrévocable.";
    copy: "Make a copy for the applicant", "Établir une copie pour le demandeur";
    copy_lead: "The file has every kept version of the ticked records ({}) that you are cleared for, and the partners \
        that were sent each.",
        "Le fichier contient toutes les versions conservées des documents cochés ({}) pour lesquelles vous êtes \
        habilité, et les partenaires qui ont reçu chacune d’elles.";
    afterwards: "After you have saved the copy", "Une fois la copie enregistrée";
    include: "Also include", "Inclure également";
    sources: "The sources, and the authorities that have a dossier", "Les sources et les autorités détenant un dossier";
    copy_sentence: "the export is recorded for your auditors. A lawyer must still decide what to withhold.",
        "l’exportation est consignée pour vos auditeurs. Un juriste doit encore décider de ce qui n’est pas communiqué.";
    save: "Save the copy", "Enregistrer la copie";
} }

pub(super) async fn show_erasure(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let ids = ticked_records(context)?;
    let preview = match ids[..] {
        [] => return elsewhere(words, words.erasure, words.none, search_link(words)),
        [id] => {
            return elsewhere(
                words,
                words.erasure,
                words.one,
                Cell::link(id.to_string(), format!("/records/{id}/erase")),
            );
        }
        _ => ErasuresPreview::get(context.node(), &ids).await?,
    };
    let titles = Titles::get(context.node(), ids.iter().copied()).await?;
    let common = erasure_residue::Words::of(language);
    let fates = preview.records.iter().map(|planned| {
        let id = planned.record;
        let title = titles.of(id).map_or_else(|| id.to_string(), |it| format!("{} ({id})", language.title(&it.title)));
        let fate = match planned.is_stopped {
            true => language.erasure_stop(planned.stop),
            false => language.erasure_conditions(&planned.parties, &planned.authorities),
        };
        Cell::link(title, address_of(id).unwrap_or_default()).note(fate)
    });
    let obstacles = Vec::from_iter(preview.records.iter().filter_map(|planned| {
        let steps = planned.obstacles.iter().map(|obstacle| next_step(language, planned.record, obstacle));
        Fact::several(&fill(words.first, &[&planned.record.to_string()]), steps)
    }));
    let mut page = RecordPage { lead: words.lead.to_owned(), ..RecordPage::default() };
    if obstacles.is_empty() {
        let reason = context.field("reason", common.reason).hint(words.reason_hint).rows(3).into();
        let confirm = Confirm::new(language, words.sentence, record_page::Words::of(language).request_approval);
        page.form = Some(form(context, &ids, reason, confirm.warning()));
    } else {
        words.not_yet.clone_into(&mut page.warning);
    }
    let remains = preview.remains.iter().filter(|it| it.code.as_ref().is_none_or(ErasureResidue::has_own_line));
    let facts = [
        Fact::several(common.records, fates),
        Fact::several(common.remains, remains.map(|it| remaining(language, it))),
    ];
    page.about = obstacles.into_iter().chain(facts.into_iter().flatten()).collect();
    PageContent::new(words.erasure, HighestMarking::of([preview.banner.as_str()]), &page)
}

pub(super) async fn send_erasure(context: &RequestContext) -> Result<Done, Problem> {
    let reason = context.typed("reason");
    if reason.is_empty() {
        return Err(Problem::field("reason", Words::of(context.language).no_reason));
    }
    let approval = ErasuresPreview::request(context.node(), &ticked_records(context)?, reason.to_owned()).await?;
    Box::pin(signatures::pending_result(context, format!("/approvals/{}", approval.id), approval, |_| false)).await
}

pub(super) fn show_copy(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let ids = ticked_records(context)?;
    if ids.is_empty() {
        return elsewhere(words, words.copy, words.none, search_link(words));
    }
    let sources = context.choices("include", words.include, vec![Choice::new("sources", words.sources)]).many().into();
    let form = Some(form(context, &ids, sources, Confirm::new(context.language, words.copy_sentence, words.save)));
    let ticks = Vec::from_iter(ids.iter().map(|id| format!("{IDS}={id}"))).join("&");
    let page = RecordPage {
        lead: fill(words.copy_lead, &[&ids.len().to_string()]),
        about: vec![Fact::new(words.afterwards, Cell::link(words.erasure, format!("/personal-data/erase?{ticks}")))],
        form,
        ..RecordPage::default()
    };
    PageContent::new(words.copy, HighestMarking::default(), &page)
}

pub(super) async fn send_copy(context: &RequestContext) -> Result<Done, Problem> {
    let mut copy =
        ApplicantCopy::get(context.node(), &ticked_records(context)?, context.typed("include") == "sources").await?;
    copy.of_partners += context.typed(OF_PARTNERS).parse::<u16>().map_or(0, usize::from);
    let bytes = applicant_copy(context.language, &copy)?.into_bytes();
    let file = File { name: "personal-data.html".to_owned(), media_type: "text/html; charset=utf-8", bytes };
    Ok(Done::show(PageContent::file(file)))
}

/// The ticked records. Their ids come first in the address, which so contains no person's name, and then in the form.
fn ticked_records(context: &RequestContext) -> Result<Vec<RecordId>, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    let named = context.query.all(IDS).chain(context.typed(IDS).split(','));
    let mut ids = Vec::from_iter(named.filter_map(|id| id.parse().ok()));
    ids.sort_unstable();
    ids.dedup();
    Ok(ids)
}

fn form(context: &RequestContext, ids: &[RecordId], item: Item, confirm: Confirm) -> CompleteForm {
    let ids = Vec::from_iter(ids.iter().map(ToString::to_string)).join(",");
    let form = CompleteForm::new(context.form(), vec![item], confirm);
    form.hidden(IDS, ids).hidden(OF_PARTNERS, context.carried(OF_PARTNERS))
}

fn search_link(words: &Words) -> Cell {
    Cell::link(words.search, "/personal-data")
}

/// A page that only says why the work goes on elsewhere.
fn elsewhere(words: &Words, title: &str, why: &str, link: Cell) -> Result<PageContent, Problem> {
    let page = RecordPage { lead: why.to_owned(), about: vec![Fact::new(words.go_on, link)], ..RecordPage::default() };
    PageContent::new(title, HighestMarking::default(), &page)
}
