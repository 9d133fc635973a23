//! For a demonstration: shows all people by ministry, and lets the visitor act as one of them.

use std::sync::Arc;

use askama::Template;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse as _, Redirect, Response};
use comity_core::Role;

use crate::fields::is_own;
use crate::frame::Frame;
use crate::guard::CheckedRequest;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::Form;
use crate::person::Person;
use crate::problem::Problem;
use crate::secrets::FormOf;
use crate::shared::Shared;
use crate::texts::texts;
use crate::visit::{REQUEST_ID, TOKEN};

texts! { struct Words {
    title: "Whom do you want to be?", "Qui voulez-vous être ?";
    intro: "This is a demonstration: ministries of invented people, each with a node of its own on this machine. Act as one of them, then as another: what one person requests, a second one approves.", "Ceci est une démonstration : des ministères aux personnes fictives, chacun avec son propre nœud sur cette machine. Agissez au nom de l’une d’elles, puis d’une autre : ce que l’une demande, une seconde l’approuve.";
    operator: "writes proposals, shares them with partners, and votes", "rédige des propositions, les partage avec des partenaires et vote";
    approver: "approves or refuses what another person requested", "approuve ou refuse ce qu’une autre personne a demandé";
    policy: "sets the sharing policy for each partner", "définit la politique de partage de chaque partenaire";
    auditor: "reads and verifies the access log", "lit et vérifie le journal des accès";
    admin: "runs the node", "exploite le nœud";
} }

#[derive(Template)]
#[template(path = "people.html")]
struct Page {
    words: &'static Words,
    form: Form,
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
}

impl Entry {
    fn of(person: &Person, language: Language) -> Self {
        let words = Words::of(language);
        let does = match person.role {
            Role::Operator => words.operator,
            Role::Approver => words.approver,
            Role::Policy => words.policy,
            Role::Auditor => words.auditor,
            Role::Admin | Role::Node => words.admin,
        };
        Self { id: person.id.clone(), name: format!("{}, {}", person.name, language.role(person.role)), does }
    }
}

pub(crate) async fn show(State(shared): State<Arc<Shared>>, Extension(asked): Extension<CheckedRequest>) -> Response {
    let person = asked.session.as_ref().and_then(|session| shared.person(session.person.as_deref()?));
    let frame = Frame::of(&shared, &asked, person);
    if !shared.is_demonstration() {
        return frame.problem(&Problem::Missing, None);
    }
    let mut ministries: Vec<(String, Vec<Entry>)> = Vec::new();
    for person in &shared.people {
        let name = asked.language.member(person.member.as_str());
        let entry = Entry::of(person, asked.language);
        match ministries.iter_mut().find(|(known, _)| known == name) {
            Some((_, people)) => people.push(entry),
            None => ministries.push((name.to_owned(), vec![entry])),
        }
    }
    let words = Words::of(asked.language);
    let page = Page { words, form: frame.people_form(), ministries };
    match PageContent::new(words.title, HighestMarking::default(), &page) {
        Ok(shown) => frame.plain_page(shown).await,
        Err(problem) => frame.problem(&problem, None),
    }
}

/// Carries out the choice. The form has the person's id, and may have the address of the next page.
pub(crate) async fn choose(State(shared): State<Arc<Shared>>, Extension(asked): Extension<CheckedRequest>) -> Response {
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
