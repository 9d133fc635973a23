//! For a demonstration: the page where the tour begins and ends, its button "Next", and the page of its bank.
//! It uses `language`, `layout`, `messages` and `server`.

pub(crate) mod people;
pub(crate) mod tour_bar;
pub(crate) mod tour_stops;

use std::sync::Arc;

use askama::Template;
use axum::extract::{Extension, State};
use axum::response::{IntoResponse as _, Redirect, Response};
use comity_core::Role;
use comity_core::subjects::attack;

use crate::language::texts::texts;
use crate::layout::frame::{Frame, TOUR};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::Form;
use crate::messages::problem::Problem;
use crate::server::guard::CheckedRequest;
use crate::server::request_context::{REQUEST_ID, TOKEN};
use crate::server::secrets::FormOf;
use crate::server::state::ConsoleState;
use crate::tour::tour_stops::{Arrival, BankResult, Detour, Scene, TourRequest};

texts! { struct Words {
    title: "The tour, and more to see", "La visite, et d’autres choses à voir";
    lead: "The tour follows one man from a ministry’s desk to a bank, on the real pages.",
        "La visite suit un homme, du bureau d’un ministère jusqu’à une banque, sur les vraies pages.";
    finished: "That was the tour. Below is more to see. To try your own cases, read “The first hour” in the manual. \
        If you start the tour again, it follows another man.",
        "La visite est terminée. Il y a d’autres choses à voir ci-dessous. Pour essayer vos propres dossiers, lisez \
        « The first hour » dans le manuel. Si vous recommencez la visite, elle suivra un autre homme.";
    start: "Start the tour", "Commencer la visite";
    resume: "Go on with the tour", "Reprendre la visite";
    more: "A coalition at work", "Une coalition au travail";
    work: "Work through France’s tasks", "Traiter les tâches de la France";
    agenda: "Print the agenda of open ballots as Australia", "Imprimer l’ordre du jour au nom de l’Australie";
    correction: "See what an official list has corrected", "Voir ce qu’une liste officielle a corrigé";
    assistance: "Answer Canada’s request for records", "Répondre à la demande de documents du Canada";
    unit: "See who commanded a squadron on the day of an attack", "Voir qui commandait un escadron le jour d’une attaque";
    report: "Open the auditor’s report", "Ouvrir le rapport de l’auditrice";
    public: "What the public sees", "Ce que voit le public";
    site: "Open the public site", "Ouvrir le site public";
    attack: "Open the attack’s page", "Ouvrir la page de l’attaque";
    commander: "Read about the commander in French", "Lire la page du commandant en français";
    bank: "A bank screens a customer", "Une banque filtre un client";
    bank_lead: "A bank needs no access to any ministry. It downloads the published list, and checks it on its own computer.",
        "Une banque n’a besoin d’accéder à aucun ministère. Elle télécharge la liste publiée et la vérifie sur son \
        propre ordinateur.";
    name: "The customer’s name", "Nom du client";
    screen: "Prove the list and screen", "Vérifier la liste et filtrer";
    proven: "The list is verified: its votes and the states’ signatures were checked just now.",
        "La liste est authentique : ses votes et les signatures des États viennent d’être vérifiés.";
    found: "A possible match: a person must review it", "Une correspondance possible : à examiner par une personne";
    former: "a former entry, which has been delisted", "ancienne inscription, radiée de la liste";
    nothing: "Nothing was found for this name.", "Rien n’a été trouvé pour ce nom.";
    not_checked: "This name was not checked. Enter a whole name, and try again.",
        "Ce nom n’a pas été vérifié. Saisissez un nom complet et réessayez.";
    score: "score", "score de";
} }

#[derive(Template)]
#[template(path = "tour.html")]
struct Page {
    words: &'static Words,
    tour_form: Form,
    people_form: Form,
    is_finished: bool,
    /// Where the visitor has switched to another person.
    scene: Option<Scene>,
    /// The text, the person and the address of each.
    sights: Vec<(&'static str, String, String)>,
    links: [(&'static str, String); 3],
}

#[derive(Template)]
#[template(path = "tour_bank.html")]
struct BankPage<'a> {
    words: &'static Words,
    name: &'a str,
    result: Option<BankResult>,
    /// The folder of the entries' public pages.
    entries: String,
}

pub(crate) async fn show(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let person = asked.session.as_ref().and_then(|session| shared.person(session.person.as_deref()?));
    let frame = Frame::of(&shared, &asked, person);
    let Some(tour) = shared.tour.get() else { return frame.problem(&Problem::Missing, None) };
    let words = Words::of(asked.language);
    let unit = format!("/list/{}?on={}#network", tour.unit, tour.attack.date);
    let sights = [
        (words.work, "FR", Role::Operator, "/"),
        (words.agenda, "AU", Role::Operator, "/ballots/agenda"),
        (words.correction, "FR", Role::Operator, "/proposals/gaps?kind=withdrawn_detail"),
        (words.assistance, "FR", Role::Operator, "/inquiries"),
        (words.unit, "CA", Role::Operator, &unit),
        (words.report, "FR", Role::Auditor, "/audit/report"),
    ];
    let sights = sights.into_iter().filter_map(|(text, member, role, to)| {
        let person = shared.people.iter().find(|it| it.member.as_str() == member && it.role == role)?;
        Some((text, person.id.clone(), to.to_owned()))
    });
    let site = &tour.public_site;
    let page = Page {
        words,
        tour_form: frame.tour_form(),
        people_form: frame.people_form(),
        is_finished: !asked.query.get("finished").is_empty(),
        scene: asked.session.as_ref().and_then(|session| Some(session.arrival.as_ref()?.scene)),
        sights: sights.collect(),
        links: [
            (words.site, site.clone()),
            (
                words.attack,
                format!("{site}{}/incident/{}/index.html", asked.language.code(), attack::key(&tour.attack)),
            ),
            (words.commander, format!("{site}fr/entry/{}.html", tour.commander)),
        ],
    };
    frame.plain_page(PageContent::new(words.title, HighestMarking::default(), &page)).await
}

/// Goes to the scene in the form. Without one, the tour ends.
pub(crate) async fn go_on(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let back = Redirect::to(TOUR).into_response();
    let Some(session) = &asked.session else { return back };
    let Some(form) = &asked.form else { return back };
    let Some(tour) = shared.tour.get() else { return back };
    let sent = FormOf { session: &session.id, person: "", action: TOUR, request_id: form.get(REQUEST_ID) };
    if !shared.secrets.is_token(&sent, form.get(TOKEN)) {
        return back;
    }
    let Ok(scene) = form.get("scene").parse() else {
        let is_finished = session.arrival.as_ref().is_some_and(|arrival| arrival.scene == Scene::Auditor);
        shared.sign_in.leave_tour(&session.id);
        return if is_finished { Redirect::to(&format!("{TOUR}?finished=yes")).into_response() } else { back };
    };
    let arrival = tour.ask(|answer| TourRequest::Reach(scene, answer)).await.unwrap_or_else(|| {
        let here = Arrival { scene, person: session.person.clone(), to: TOUR.to_owned(), detour: None, customer: None };
        Arrival { detour: Some(Detour::Failed), ..session.arrival.as_deref().cloned().unwrap_or(here) }
    });
    let there = Redirect::to(&arrival.to).into_response();
    shared.sign_in.arrive(&session.id, arrival);
    there
}

pub(crate) async fn bank(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let frame = Frame::of(&shared, &asked, None);
    let Some(tour) = shared.tour.get() else { return frame.problem(&Problem::Missing, None) };
    let words = Words::of(asked.language);
    let customer = asked.session.iter().flat_map(|it| &it.arrival).find_map(|arrival| arrival.customer);
    let (name, result) = match asked.query.get("name") {
        "" => (customer.unwrap_or_default(), None),
        name => {
            let result = tour.ask(|answer| TourRequest::Screen(name.to_owned(), answer)).await;
            (name, result.or(Some(BankResult::NotChecked)))
        }
    };
    let page =
        BankPage { words, name, result, entries: format!("{}{}/entry", tour.public_site, asked.language.code()) };
    frame.plain_page(PageContent::new(words.bank, HighestMarking::default(), &page)).await
}
