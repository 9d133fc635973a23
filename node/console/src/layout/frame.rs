//! The parts around the content of every page: header, navigation, marking, results and errors.

use std::sync::{Arc, PoisonError};

use askama::Template;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse as _, Response};
use comity_core::Role;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::Banner;
use crate::layout::page::{Heading, PageContent};
use crate::layout::parts::{Cell, Form, field_id};
use crate::messages::problem::Problem;
use crate::pages;
use crate::server::fields::{Fields, address};
use crate::server::guard::CheckedRequest;
use crate::server::person::Person;
use crate::server::request_context::{RequestContext, is_within};
use crate::server::secrets::FormOf;
use crate::server::state::ConsoleState;
use crate::tour::tour_bar::Bar;
use crate::tour::tour_stops::Arrival;

texts! { pub(crate) struct Words {
    service: "Sanctions casework", "Instruction des dossiers de sanctions";
    logged: "Access to records is logged by your ministry.", "Les accès aux documents sont journalisés par votre ministère.";
    zone: "Time zone: {}.", "Fuseau horaire : {}.";
    help: "Help", "Aide";
    search: "Search", "Rechercher";
    search_for: "Name, title or number", "Nom, titre ou numéro";
    menu: "Menu", "Menu";
    breadcrumbs: "Breadcrumbs", "Fil d’Ariane";
    home: "Go to the home page", "Aller à la page d’accueil";
    tour: "Tour", "Visite guidée";
    skip: "Skip to main content", "Aller au contenu";
    you_are: "Signed in as", "Session ouverte au nom de";
    change: "Switch person", "Changer de personne";
    switch_role: "Switch role:", "Changer de rôle :";
    sign_out: "Sign out", "Se déconnecter";
    pages: "Pages", "Pages";
    languages: "Languages", "Langues";
    wrong: "This could not be done", "L’opération n’a pas abouti";
    error: "Error:", "Erreur :";
    damaged: "Stored data is damaged, so this page may be incomplete. Tell your administrator.",
        "Des données enregistrées sont endommagées : cette page peut être incomplète. Prévenez votre administrateur.";
    kept: "Your answers have been kept.", "Votre saisie a été conservée.";
    again: "Submit my answers again", "Envoyer de nouveau ma saisie";
    undecided: "Awaiting approval by a second person", "En attente d’approbation par une seconde personne";
    lapsed: "Can no longer be approved", "Ne peut plus être approuvé";
    account: "Account", "Compte";
    not_found: "Page not found", "Page introuvable";
} }

/// The pages below these addresses have titles that anybody may read.
const PUBLIC_TITLES: [&str; 2] = ["/list/", "/partners/"];
/// The address of the form for signing out.
pub(crate) const SIGN_OUT: &str = "/sign-out";
/// The address of a demonstration's tour.
pub(crate) const TOUR: &str = "/tour";
/// How many characters of an id a tab shows: the whole id of a record.
const TAB_ID_CHARS: usize = 21;

/// A link in the header.
#[derive(Debug)]
struct Link {
    text: String,
    to: String,
    is_here: bool,
}

/// The person's name, role and ministry, in words.
#[derive(Debug)]
struct Who {
    name: String,
    role: &'static str,
    member: String,
}

/// The data for the header of every page.
pub(crate) struct Frame {
    language: Language,
    shared: Arc<ConsoleState>,
    person: Option<Person>,
    path: String,
    /// The path with the values after `?`.
    address: String,
    session: Option<String>,
    other_roles: Vec<Role>,
    /// The scene of the tour, while the visitor is its person.
    arrival: Option<Arc<Arrival>>,
}

#[derive(Template)]
#[template(path = "not_found.html")]
struct NotFound {
    what: String,
    home: &'static str,
}

/// An error message, with the wrong fields.
#[derive(Debug)]
struct Wrong {
    what: String,
    next: String,
    fields: Vec<WrongField>,
}

#[derive(Debug)]
struct WrongField {
    /// The id of the field's HTML element. Empty if the page does not have this field.
    id: String,
    label: String,
    description: String,
}

impl WrongField {
    /// The separator between the label and the description, in the language with this code.
    fn colon(&self, code: &str) -> &'static str {
        match code {
            _ if self.label.ends_with('?') => "",
            "fr" => "\u{a0}:",
            _ => ":",
        }
    }
}

#[derive(Template)]
#[template(path = "page.html")]
struct Page<'a> {
    words: &'static Words,
    language: Language,
    /// The title in the browser's tab.
    tab: String,
    title: &'a str,
    heading: &'a Heading,
    waiting: usize,
    banner: Banner,
    /// The sentence that names the time zone.
    zone: String,
    coalition: &'a str,
    breadcrumbs: Vec<(String, String)>,
    person: Option<Who>,
    is_demonstration: bool,
    has_tour: bool,
    other_roles: Vec<(Role, &'static str)>,
    navigation: Vec<Link>,
    languages: Vec<(Language, Link)>,
    /// The page's address, if it has a form that a switch of the language must keep.
    switch_at: Option<&'a str>,
    done: Option<String>,
    wrong: Option<Wrong>,
    /// Whether the node has left out something that is damaged.
    misses_damaged: bool,
    tour_bar: Option<Bar>,
    undecided: &'a [Cell],
    lapsed: &'a [Cell],
    /// `None` until a person of the demonstration is chosen.
    search: Option<Form>,
    /// `None` on a node, where the certificate signs the person in again at once.
    sign_out: Option<Form>,
    kept: Option<(&'a str, &'a Fields)>,
    content: &'a str,
}

impl Frame {
    pub(crate) fn of(shared: &Arc<ConsoleState>, asked: &CheckedRequest, person: Option<&Person>) -> Self {
        let arrival = asked.session.as_ref().and_then(|session| session.arrival.clone());
        Self {
            arrival: arrival.filter(|arrival| arrival.person.as_ref() == person.map(|person| &person.id)),
            language: asked.language,
            shared: Arc::clone(shared),
            person: person.cloned(),
            path: asked.path.clone(),
            address: address(&asked.path, asked.query.iter()),
            session: asked.session.as_ref().map(|session| session.id.clone()),
            other_roles: asked.admitted.as_ref().map(|it| it.other_roles.clone()).unwrap_or_default(),
        }
    }

    /// From now on its pages, also those of errors, call the person by the display name.
    pub(crate) fn name_person(&mut self, context: &RequestContext) {
        if let Some(person) = &mut self.person {
            person.name = context.display_name(&person.name);
        }
    }

    /// The whole page, with the error if its form could not be carried out.
    pub(crate) async fn page(&self, shown: PageContent, context: &RequestContext) -> Response {
        let status = context.problem.as_ref().map_or(StatusCode::OK, Problem::status);
        let wrong = context.problem.as_ref().map(|problem| self.wrong(problem, context));
        self.shared.branding.remember(context.node());
        let mut page = self.empty(&shown);
        // INVARIANT: the title names only listed people, because browsers keep titles in their history and send it to their vendors.
        if let Some(id) = context.ids.values().next()
            && !PUBLIC_TITLES.iter().any(|public| self.path.starts_with(public))
        {
            let id: String = id.chars().take(TAB_ID_CHARS).collect();

            page.tab = self.tab(&self.section().map_or_else(|| id.clone(), |(name, _)| format!("{name} – {id}")));
        }
        self.render(status, Page { wrong, misses_damaged: context.node().misses_damaged(), ..page })
    }

    /// A page that is not in the table of pages.
    pub(crate) async fn plain_page(&self, shown: Result<PageContent, Problem>) -> Response {
        let shown = match shown {
            Ok(shown) => shown,
            Err(problem) => return self.problem(&problem, None),
        };
        if let Some(person) = self.shared.people.first()
            && let Ok(node) = self.shared.connections.of(person).await
        {
            self.shared.branding.remember(&node);
        }
        let mut page = self.empty(&shown);
        if let Some((person, who)) = self.person.as_ref().zip(page.person.as_mut()) {
            who.name = self.shared.display_names(person).await.of(&person.name).unwrap_or(&person.name).to_owned();
        }
        self.render(StatusCode::OK, page)
    }

    /// An error page, if the page itself could not be made. The text that was typed into its form can be sent again from here.
    pub(crate) fn problem(&self, problem: &Problem, typed: Option<&Fields>) -> Response {
        let words = Words::of(self.language);
        let [what, next] = problem.explain(self.language);
        // An old link is nobody's mistake.
        if problem.status() == StatusCode::NOT_FOUND && typed.is_none() {
            let content = NotFound { what, home: words.home }.render().unwrap_or_default();
            let shown = PageContent { title: words.not_found.to_owned(), content, ..PageContent::default() };
            return self.render(problem.status(), self.empty(&shown));
        }
        let shown = PageContent { title: words.wrong.to_owned(), ..PageContent::default() };
        let kept = typed.map(|typed| (self.path.as_str(), typed));
        let switch_at = typed.map(|_| self.address.as_str());
        // This page has no form, so the fields have no labels.
        let fields = problem.fields(self.language).into_iter().map(|(field, description)| WrongField {
            id: String::new(),
            label: self.field_name(field),
            description,
        });
        let wrong = Some(Wrong { what, next, fields: fields.collect() });
        self.render(problem.status(), Page { wrong, kept, switch_at, ..self.empty(&shown) })
    }

    fn wrong(&self, problem: &Problem, context: &RequestContext) -> Wrong {
        let labels = context.labels.lock().unwrap_or_else(PoisonError::into_inner);
        let mut fields = problem.fields(self.language);
        // The title of a proposal is the name of its subject. The field of the name has the error already.
        if fields.iter().any(|(field, _)| *field == "primary_name") {
            fields.retain(|(field, _)| *field != "title");
        }
        let fields = fields.into_iter().map(|(field, description)| {
            let here = labels.iter().find(|(name, _)| is_within(field, name));
            WrongField {
                id: here.map(|(name, _)| field_id(name)).unwrap_or_default(),
                label: here.map_or_else(|| self.field_name(field), |(_, label)| label.clone()),
                description,
            }
        });
        let [what, next] = problem.explain(self.language);
        Wrong { what, next, fields: fields.collect() }
    }

    /// The name of a request's field that this page does not have. Empty if people know no word for it.
    fn field_name(&self, field: &str) -> String {
        let last = field.rsplit('.').next().unwrap_or(field);
        let name = last.split('[').next().unwrap_or(last);
        self.language.known_term("field", name).unwrap_or_default().to_owned()
    }

    /// The form with which a person of the demonstration is chosen.
    pub(crate) fn people_form(&self) -> Form {
        self.form("", "/people")
    }

    /// The form that leads to a scene of the tour.
    pub(crate) fn tour_form(&self) -> Form {
        self.form("", TOUR)
    }

    /// Without a person's id, the form belongs to the whole session.
    fn form(&self, person: &str, action: &str) -> Form {
        let request_id = self.shared.secrets.fresh();
        let session = self.session.as_deref().unwrap_or_default();
        let token = self.shared.secrets.token(&FormOf { session, person, action, request_id: &request_id });
        Form { action: action.to_owned(), token, request_id, is_main: false }
    }

    fn is_at_or_below(&self, path: &str) -> bool {
        self.path.strip_prefix(path).is_some_and(|rest| rest.is_empty() || (path != "/" && rest.starts_with('/')))
    }

    /// The name and address of the list that this page belongs to, if the person may open it.
    fn section(&self) -> Option<(&'static str, &'static str)> {
        let role = self.person.as_ref()?.role;
        let above = pages::all().filter(|page| page.call.roles.contains(&role) && self.is_at_or_below(page.path));
        above
            .filter_map(|page| Some((page.in_navigation?(self.language), page.path)))
            .min_by_key(|(_, path)| path.len())
    }

    /// The pages above this one. Without any from the page itself, that is its section.
    fn breadcrumbs(&self, heading: &Heading) -> Vec<(String, String)> {
        if self.path == "/" || self.person.is_none() {
            return Vec::new();
        }
        let mut breadcrumbs = vec![(Words::of(self.language).home.to_owned(), "/".to_owned())];
        let section = self.section().filter(|(_, path)| heading.breadcrumbs.is_empty() && *path != self.path);
        breadcrumbs.extend(section.map(|(name, path)| (name.to_owned(), path.to_owned())));
        breadcrumbs.extend_from_slice(&heading.breadcrumbs);
        breadcrumbs
    }

    fn tab(&self, title: &str) -> String {
        let whose = self.person.as_ref().map(|person| format!(" – {}", self.language.member(person.member.as_str())));
        format!("{title}{} – comity", whose.unwrap_or_default())
    }

    fn empty<'a>(&'a self, shown: &'a PageContent) -> Page<'a> {
        let (language, words) = (self.language, Words::of(self.language));
        let role = self.person.as_ref().map(|person| person.role);
        let in_navigation = pages::all()
            .filter(|page| role.is_some_and(|role| page.call.roles.contains(&role) && pages::is_in_header(page, role)));
        let navigation = in_navigation.filter_map(|page| {
            let is_here = self.is_at_or_below(page.path);
            Some(Link { text: page.in_navigation?(language).to_owned(), to: page.path.to_owned(), is_here })
        });
        let languages = Language::ALL.into_iter().map(|other| {
            let to = address("/language", [("code", other.code()), ("from", self.address.as_str())]);
            (other, Link { text: other.own_name().to_owned(), to, is_here: other == language })
        });
        let waiting = if shown.waiting > 0 { format!("({}) ", shown.waiting) } else { String::new() };
        let person = self.person.as_ref().map(|person| Who {
            name: person.name.clone(),
            role: language.role(person.role),
            member: language.member(person.member.as_str()).to_owned(),
        });
        // The result of a form is shown on the next page, whichever that is.
        let done = self.session.as_ref().and_then(|session| self.shared.sign_in.take_result(session));
        let has_sent = done.is_some();
        let marking = done.as_ref().map_or_else(|| shown.marking.clone(), |(_, done)| shown.marking.and(done));
        Page {
            words,
            language,
            tab: self.tab(&format!("{waiting}{}", shown.title)),
            title: &shown.title,
            waiting: shown.waiting,
            banner: marking.banner(language),
            zone: fill(words.zone, &[&language.zone()]),
            coalition: self.shared.branding.coalition(),
            heading: &shown.heading,
            breadcrumbs: self.breadcrumbs(&shown.heading),
            person,
            is_demonstration: self.shared.is_demonstration(),
            other_roles: self.other_roles.iter().map(|role| (*role, language.role(*role))).collect(),
            has_tour: self.shared.tour.get().is_some(),
            navigation: navigation.collect(),
            languages: languages.collect(),
            switch_at: shown.content.contains(Form::MAIN).then_some(&self.address),
            done: done.map(|(message, _)| message),
            wrong: None,
            misses_damaged: false,
            tour_bar: self.arrival.as_ref().map(|arrival| Bar::at(arrival, has_sent, language, self.tour_form())),
            undecided: &shown.undecided,
            lapsed: &shown.lapsed,
            search: self.person.as_ref().map(|person| self.form(&person.id, pages::search::PATH)),
            sign_out: (!self.shared.is_served_by_node()).then(|| self.form("", SIGN_OUT)),
            kept: None,
            content: &shown.content,
        }
    }

    fn render(&self, status: StatusCode, page: Page<'_>) -> Response {
        match page.render() {
            Ok(page) => (status, Html(page)).into_response(),
            Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        }
    }
}
