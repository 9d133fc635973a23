//! This state's measures beside what its official list says today.

use comity_client::answer::{ComparedMeasure, MeasureParts};
use comity_core::Role;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Table, Tone};
use crate::messages::problem::Problem;
use crate::pages::list_work::{ListingsPage, gap_address, gaps_link};
use crate::records::case::source_record;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Your measures and your list", "Vos mesures et votre liste";
    intro: "Each measure that your state has published, beside what its official list says today.",
        "Chaque mesure publiée par votre État, en regard de ce qu’indique aujourd’hui sa liste officielle.";
    who: "Name", "Nom";
    result: "Comparison", "Comparaison";
    published: "Published measure", "Mesure publiée";
    listed: "Your list says", "Selon votre liste";
    agrees: "No difference", "Aucune différence";
    differs: "Differs", "Diffère";
    unfitting: "Fits none of your list’s records", "Ne correspond à aucune fiche de votre liste";
    removed: "Its record has left your list", "Sa fiche ne figure plus sur votre liste";
    not_listed: "Not on an imported list of your state", "Absence des listes importées de votre État";
    dismissed: "Difference dismissed", "Différence classée sans suite";
    silent: "Sanctions not stated", "Sanctions non précisées";
    no_freeze: "No asset freeze", "Aucun gel des avoirs";
    from: "from {}", "à compter du {}";
} }

pub(super) const PATH: &str = "/gaps/measures";

pub(super) fn title(language: Language) -> &'static str {
    Words::of(language).title
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let language = context.language;
    let words = Words::of(language);
    let rows = ComparedMeasure::all(context.node()).await?.into_iter().map(|measure| {
        let entry = measure.entry.to_string();
        let name = if measure.subject.is_empty() { &entry } else { &measure.subject };
        let listed = measure.record.as_ref().map(|_| parts(language, &measure.listed));
        vec![
            Cell::link(name, format!("/list/{entry}")).note(entry.clone()),
            result(context, &measure),
            parts(language, &measure.published),
            listed.unwrap_or_default(),
        ]
    });
    let columns = [words.who, words.result, words.published, words.listed];
    let table = Table::new(language, words.title, &columns, rows.collect());
    if let Some(file) = table.saved(context, "measures") {
        return Ok(file);
    }
    let save = table.save(context);
    let page = ListingsPage::new(context, words.intro, vec![context.listing(table)]).with_link(save);
    Ok(PageContent::new(words.title, HighestMarking::default(), &page)?.breadcrumbs(vec![gaps_link(language)]))
}

fn result(context: &RequestContext, measure: &ComparedMeasure) -> Cell {
    let words = Words::of(context.language);
    let (text, tone) = match (&measure.record, measure.gap) {
        _ if measure.is_dismissed => (words.dismissed, Tone::Neutral),
        (None, _) if measure.differs => (words.unfitting, Tone::Waiting),
        (None, Some(_)) => (words.removed, Tone::Waiting),
        (None, None) => (words.not_listed, Tone::Neutral),
        (Some(_), gap) if gap.is_some() || measure.differs => (words.differs, Tone::Waiting),
        (Some(_), _) => (words.agrees, Tone::Neutral),
    };
    let gap = measure.gap.filter(|_| !measure.is_dismissed && context.person.role == Role::Operator);
    let record = measure.record.as_ref().map(|record| source_record(context.language, record));
    Cell { to: gap.as_ref().map(gap_address).unwrap_or_default(), ..Cell::tag(text, tone) }
        .note(record.unwrap_or_default())
}

fn parts(language: Language, parts: &MeasureParts) -> Cell {
    let words = Words::of(language);
    let imposes = Vec::from_iter(parts.imposes.iter().map(|code| language.term("imposes", code.as_str())));
    let imposes = match imposes.is_empty() {
        true if parts.freezes_nothing => words.no_freeze.to_owned(),
        true => words.silent.to_owned(),
        false => imposes.join(", "),
    };
    let from = parts.from.map(|day| fill(words.from, &[&language.date(day)])).unwrap_or_default();
    let more = [parts.programme.as_str(), &parts.legal_act, &from];
    Cell::from(imposes).note(Vec::from_iter(more.into_iter().filter(|part| !part.is_empty())).join(" – "))
}
