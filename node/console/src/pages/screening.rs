//! Screens a name against the agreed list and the imported ones. The form is posted, so that no address has the name.

mod result;

use askama::Template;
use comity_client::answer::{Screening, Snapshot};
use comity_core::messages::rpc::Rpc;
use comity_core::subjects::subject::SubjectKind;
use comity_core::subjects::subject::typed_number::plain_digits;
use comity_names::Customer;

use super::editor::lines;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, Page, PageContent};
use crate::layout::parts::{Choice, Form, Item, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/screening",
    call: Rpc::named("MatchService/ScreenName"),
    in_navigation: Some(|language| Words::of(language).navigation),
    show: |context| Box::pin(async { form(context).content() }),
    send: Some(|context| Box::pin(send(context))),
}];

texts! { struct Words {
    title: "Screen a name", "Vérifier un nom";
    intro: "Compare a person, an organisation or a vessel with the agreed list and with the official lists that your ministry has imported. The name is not stored, and no partner learns it.", "Comparez une personne, une organisation ou un navire à la liste commune et aux listes officielles importées par votre ministère. Le nom n’est pas conservé et aucun partenaire n’en a connaissance.";
    screened: "“{}” was screened on {}. Who owns or controls a company was not checked.", "« {} » a été vérifié le {}. La propriété et le contrôle des sociétés n’ont pas été vérifiés.";
    name: "Full name", "Nom complet";
    name_hint: "In any script or spelling.", "Quelles qu’en soient l’écriture et l’orthographe.";
    kind: "Type (optional)", "Type (facultatif)";
    any: "Not known", "Inconnu";
    born: "Date of birth (optional)", "Date de naissance (facultatif)";
    born_hint: "Such as 4 March 1961, or 1961.", "Par exemple 4 mars 1961, ou 1961.";
    countries: "Countries (optional)", "Pays (facultatif)";
    countries_hint: "Of nationality, residence or registration. One on each line.", "De nationalité, de résidence ou d’immatriculation. Un par ligne.";
    numbers: "Identification numbers (optional)", "Numéros d’identification (facultatif)";
    numbers_hint: "Of a passport, a registration or a vessel. One on each line.", "D’un passeport, d’une immatriculation ou d’un navire. Un par ligne.";
    button: "Screen", "Vérifier";
    again: "Screen again", "Nouvelle vérification";
    navigation: "Screening", "Criblage";
} }

#[derive(Template)]
#[template(path = "screening.html")]
struct ScreeningPage {
    words: &'static Words,
    lead: String,
    warnings: Vec<String>,
    tables: Vec<Table>,
    form: Form,
    items: Vec<Item>,
}

impl ScreeningPage {
    fn content(&self) -> Result<PageContent, Problem> {
        PageContent::new(self.words.title, HighestMarking::default(), self)
    }
}

fn form(context: &RequestContext) -> ScreeningPage {
    let (language, words) = (context.language, Words::of(context.language));
    let kinds = [SubjectKind::Person, SubjectKind::Organization, SubjectKind::Vessel, SubjectKind::Aircraft];
    let kinds = kinds.map(|kind| Choice::new(kind.as_str(), language.term("kind", kind.as_str())));
    let items = vec![
        context.field("name", words.name).hint(words.name_hint).into(),
        Item::Select(context.choices(
            "kind",
            words.kind,
            [Choice::new("", words.any)].into_iter().chain(kinds).collect(),
        )),
        context.field("birth_date", words.born).hint(words.born_hint).into(),
        context.field("countries", words.countries).hint(words.countries_hint).rows(2).into(),
        context.field("identifiers", words.numbers).hint(words.numbers_hint).rows(2).into(),
    ];
    ScreeningPage {
        words,
        lead: words.intro.to_owned(),
        warnings: Vec::new(),
        tables: Vec::new(),
        form: context.form(),
        items,
    }
}

async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (language, name) = (context.language, context.typed("name"));
    let born = Some(context.typed("birth_date")).filter(|text| !text.is_empty());
    let born = born.map(|text| language.read_dates(&plain_digits(text)));
    let numbers = context.typed("identifiers").lines().map(str::trim).filter(|line| !line.is_empty());
    let customer = Customer {
        name: name.to_owned(),
        kind: context.typed("kind").parse().ok(),
        birth_dates: Vec::from_iter(born.transpose().map_err(|why| Problem::field("birth_date", why))?),
        countries: lines::read(language, context.typed("countries"), &[])
            .map_err(|why| Problem::field("countries", why))?,
        identifiers: numbers.map(str::to_owned).collect(),
        ..Customer::default()
    };
    // In this order, the page names no list that is newer than the one that was screened.
    let mut lists = Snapshot::newest(context.node()).await?;
    lists.retain(|list| !list.is_retired());
    let found = Screening::of(context.node(), customer).await?;
    let page = ScreeningPage {
        lead: fill(Words::of(language).screened, &[name, &language.time(Some(jiff::Timestamp::now()))]),
        warnings: result::warnings(language, &found)
            .into_iter()
            .chain(result::list_warning(language, &lists))
            .collect(),
        tables: result::hits(language, &found).into_iter().chain([result::lists(language, &lists)]).collect(),
        ..form(context)
    };
    Ok(Done::show(page.content()?.status(result::verdict(language, &found))))
}
