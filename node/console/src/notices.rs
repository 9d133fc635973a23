//! Pages for people who are not signed in, and for requests that are refused.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse as _, Response};

use crate::fields::Fields;
use crate::language::Language;
use crate::texts::texts;

texts! { pub(crate) struct Words {
    foreign: "This did not come from a page of this console, so nothing was done.", "Cette demande ne vient pas d’une page de cette console ; rien n’a été fait.";
    foreign_next: "Use the window that comity opened for you.", "Utilisez la fenêtre que comity a ouverte pour vous.";
    too_long: "This form is longer than the console accepts, so nothing was done.", "Ce formulaire est plus long que ce que la console accepte ; rien n’a été fait.";
    too_long_next: "Open the form again and write less. Long documents are added as evidence.", "Rouvrez le formulaire et écrivez moins. Les longs documents s’ajoutent comme preuves.";
    signed_out: "You are signed out", "Vous êtes déconnecté";
    signed_out_next: "That happens after half an hour without use, after twelve hours, and when you sign out.", "Cela arrive après une demi-heure sans activité, après douze heures, et quand vous vous déconnectez.";
    kept: "Nothing that you typed is lost, and nothing of it was sent.", "Rien de ce que vous avez saisi n’est perdu, et rien n’en a été envoyé.";
    kept_next: "Keep this page open. Sign in again in another one, then come back here and continue.", "Gardez cette page ouverte. Reconnectez-vous dans une autre, puis revenez ici et continuez.";
    go_on: "I have signed in: show me what I typed", "Je me suis reconnecté : afficher ce que j’ai saisi";
    sign_in: "Sign in again", "Se reconnecter";
    sign_in_note: "A new page opens in your browser. Where none can be opened, its file is named where you started the console.", "Une nouvelle page s’ouvre dans votre navigateur. Si c’est impossible, son fichier est indiqué là où vous avez lancé la console.";
    demonstration: "Open the link again that the demonstration printed.", "Ouvrez de nouveau le lien que la démonstration a affiché.";
    invited: "A new page opens in your browser", "Une nouvelle page s’ouvre dans votre navigateur";
    invited_next: "You can close this one. If no page opens, look where you started the console: it names a file to open.", "Vous pouvez fermer celle-ci. Si aucune page ne s’ouvre, regardez là où vous avez lancé la console : un fichier à ouvrir y est indiqué.";
    old_link: "This link no longer works", "Ce lien ne fonctionne plus";
    old_link_next: "It works once, and within a minute.", "Il fonctionne une seule fois, dans la minute.";
    entered: "You are signed in", "Vous êtes connecté";
    go_to_start: "Go to the start page", "Aller à la page d’accueil";
} }

/// A message on a page of its own.
#[derive(Debug)]
pub(crate) enum Notice {
    /// The request comes from another site or port, or uses another host name.
    Foreign,
    /// The form is too large.
    TooLong,
    /// The person is signed out. With the address and the fields of the form that was sent.
    SignedOut { is_demonstration: bool, path: String, form: Option<Fields> },
    /// The link was used already or is too old.
    OldLink { is_demonstration: bool },
    /// A new link is being opened in the browser.
    Invited,
    /// The browser is signed in and continues to the start page.
    Entered,
}

#[derive(Template)]
#[template(path = "notice.html")]
struct Page<'a> {
    words: &'static Words,
    language: Language,
    title: &'a str,
    next: &'a str,
    kept: Option<(&'a str, &'a Fields)>,
    can_sign_in: bool,
    goes_on: bool,
}

impl Notice {
    pub(crate) fn answer(&self, language: Language) -> Response {
        let words = Words::of(language);
        let (status, title, next) = match self {
            Self::Foreign => (StatusCode::FORBIDDEN, words.foreign, words.foreign_next),
            Self::TooLong => (StatusCode::PAYLOAD_TOO_LARGE, words.too_long, words.too_long_next),
            Self::SignedOut { is_demonstration: true, .. } => {
                (StatusCode::UNAUTHORIZED, words.signed_out, words.demonstration)
            }
            Self::SignedOut { .. } => (StatusCode::UNAUTHORIZED, words.signed_out, words.signed_out_next),
            Self::OldLink { is_demonstration: true } => (StatusCode::FORBIDDEN, words.old_link, words.demonstration),
            Self::OldLink { .. } => (StatusCode::FORBIDDEN, words.old_link, words.old_link_next),
            Self::Invited => (StatusCode::OK, words.invited, words.invited_next),
            Self::Entered => (StatusCode::OK, words.entered, ""),
        };
        let kept = match self {
            Self::SignedOut { path, form: Some(form), .. } => Some((path.as_str(), form)),
            _ => None,
        };
        let can_sign_in =
            matches!(self, Self::SignedOut { is_demonstration: false, .. } | Self::OldLink { is_demonstration: false });
        let goes_on = matches!(self, Self::Entered);
        let page = Page { words, language, title, next, kept, can_sign_in, goes_on };
        match page.render() {
            Ok(page) => (status, Html(page)).into_response(),
            Err(_) => StatusCode::INTERNAL_SERVER_ERROR.into_response(),
        }
    }
}
