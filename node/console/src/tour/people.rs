//! For a demonstration: says what comity is, and lets the visitor act as one of its people.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Redirect, Response};
use comity_client::answer::DisplayNames;
use comity_core::Role;

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::frame::Frame;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::Form;
use crate::messages::problem::Problem;
use crate::server::fields::is_own;
use crate::server::guard::CheckedRequest;
use crate::server::person::Person;
use crate::server::request_context::{REQUEST_ID, TOKEN};
use crate::server::secrets::FormOf;
use crate::server::state::ConsoleState;
use crate::tour::tour_bar;

texts! { struct Words {
    title: "Agree on sanctions and keep your secrets", "Des sanctions décidées ensemble, des secrets préservés";
    what: "comity lets the members of a sanctions coalition share cases and evidence with the partners they choose, vote on who is designated, and publish one list that anybody can verify.", "comity permet aux membres d’une coalition de sanctions de partager dossiers et preuves avec les partenaires de leur choix, de voter les désignations et de publier une liste unique, vérifiable par tous.";
    intro: "This is a demonstration. Four ministries run on this machine, and every person, company and attack is invented.", "Ceci est une démonstration. Quatre ministères fonctionnent sur cette machine ; les personnes, les sociétés et les attaques sont fictives.";
    tour: "Take the five-minute tour", "Suivre la visite de cinq minutes";
    stops: "One man in five stops", "Un homme en cinq étapes";
    all: "All officials of the four ministries", "Tous les agents des quatre ministères";
    site: "Open the public site", "Ouvrir le site public";
    choose: "Choose an official", "Choisissez un agent";
    two_people: "One official makes a request and a second approves it. You can switch at any time.", "Un agent fait la demande, un second l’approuve. Vous pouvez changer de rôle à tout moment.";
    operator: "writes proposals, shares them with partners, and votes", "rédige des propositions, les partage avec des partenaires et vote";
    approver: "approves or refuses what another person requested", "approuve ou refuse ce qu’une autre personne a demandé";
    policy: "sets the sharing policy for each partner", "définit la politique de partage de chaque partenaire";
    auditor: "reads and verifies the access log", "lit et vérifie le journal des accès";
    admin: "runs the node", "exploite le nœud";
} }

/// The officials who are shown at once.
const FIRST: [(&str, Role); 4] =
    [("FR", Role::Operator), ("FR", Role::Approver), ("FR", Role::Auditor), ("DE", Role::Operator)];

#[derive(Template)]
#[template(path = "people.html")]
struct Page {
    words: &'static Words,
    people_form: Form,
    tour_form: Form,
    /// Set if there is a tour.
    public_site: Option<String>,
    stops: [&'static str; 5],
    /// Each ministry with its people.
    ministries: Vec<(String, Vec<Entry>)>,
}

/// A person to choose.
#[derive(Debug)]
struct Entry {
    id: String,
    /// Name and role.
    name: String,
    does: &'static str,
    is_first: bool,
}

impl Entry {
    fn of(person: &Person, names: &DisplayNames, language: Language) -> Self {
        let words = Words::of(language);
        let does = match person.role {
            Role::Operator => words.operator,
            Role::Approver => words.approver,
            Role::Policy => words.policy,
            Role::Auditor => words.auditor,
            Role::Admin | Role::Node => words.admin,
        };
        let name = names.of(&person.name).unwrap_or(&person.name);
        let is_first = FIRST.contains(&(person.member.as_str(), person.role));
        Self { id: person.id.clone(), name: format!("{name}, {}", language.role(person.role)), does, is_first }
    }
}

pub(crate) async fn show(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let person = asked.session.as_ref().and_then(|session| shared.person(session.person.as_deref()?));
    let frame = Frame::of(&shared, &asked, person);
    if !shared.is_demonstration() {
        return frame.problem(&Problem::Missing, None);
    }
    let mut ministries = Vec::new();
    for people in shared.people.chunk_by(|one, other| one.member == other.member) {
        let Some(first) = people.first() else { continue };
        let names = shared.display_names(first).await;
        let entries = people.iter().map(|person| Entry::of(person, &names, asked.language)).collect();
        ministries.push((asked.language.member(first.member.as_str()).to_owned(), entries));
    }
    let words = Words::of(asked.language);
    let public_site = shared.tour.get().map(|tour| tour.public_site.clone());
    let page = Page {
        words,
        public_site,
        stops: tour_bar::titles(asked.language),
        people_form: frame.people_form(),
        tour_form: frame.tour_form(),
        ministries,
    };
    frame.plain_page(PageContent::new(words.title, HighestMarking::default(), &page)).await
}

/// Carries out the choice. The form has the person's id, and may have the address of the next page.
pub(crate) async fn choose(
    State(shared): State<Arc<ConsoleState>>,
    Extension(asked): Extension<CheckedRequest>,
) -> Response {
    let (Some(session), Some(form)) = (&asked.session, &asked.form) else {
        return StatusCode::BAD_REQUEST.into_response();
    };
    let sent = FormOf { session: &session.id, person: "", action: "/people", request_id: form.get(REQUEST_ID) };
    let person = shared.person(form.get("person")).filter(|_| shared.is_demonstration());
    let Some(person) = person.filter(|_| shared.secrets.is_token(&sent, form.get(TOKEN))) else {
        return Redirect::to("/people").into_response();
    };
    shared.sign_in.act_as(&session.id, &person.id);
    let to = Some(form.get("to")).filter(|to| is_own(to)).unwrap_or("/");
    Redirect::to(to).into_response()
}
