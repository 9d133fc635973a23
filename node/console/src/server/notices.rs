//! Pages for people who are not signed in, and for requests that are refused.

use askama::Template;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{Html, IntoResponse as _, Response};
use comity_core::values::canonical::Hex32;

use crate::language::Language;
use crate::language::texts::texts;
use crate::server::admission::NotAdmitted;
use crate::server::fields::{Fields, address};

texts! { pub(crate) struct Words {
    foreign: "This request did not come from the console", "Cette demande ne provient pas de la console";
    foreign_next: "Nothing was done. Open the console at its usual address and try again.", "Rien n’a été fait. Ouvrez la console à son adresse habituelle et réessayez.";
    from_elsewhere: "You followed a link from another site", "Vous avez suivi un lien depuis un autre site";
    from_elsewhere_next: "Nothing has been opened yet. If you continue, the access log will record it under your name.", "Rien n’a encore été ouvert. Si vous continuez, le journal des accès l’enregistrera sous votre nom.";
    open_page: "Continue to the page", "Continuer vers la page";
    too_long: "This form is too long", "Ce formulaire est trop long";
    too_long_next: "Nothing was saved: a form can have at most 4 MiB. Go back and shorten the text. Register long documents as evidence instead.", "Rien n’a été enregistré : un formulaire ne peut pas dépasser 4 Mio. Revenez en arrière et raccourcissez le texte. Enregistrez plutôt les documents longs comme éléments de preuve.";
    incomplete: "The form did not arrive in full", "Le formulaire n’est pas arrivé en entier";
    incomplete_next: "Nothing was saved. Go back and submit it again.", "Rien n’a été enregistré. Revenez en arrière et envoyez-le de nouveau.";
    signed_out: "You are signed out", "Vous êtes déconnecté";
    signed_out_next: "A session ends after 30 minutes of inactivity, after 12 hours, or when you sign out.", "Une session prend fin après 30 minutes d’inactivité, au bout de 12 heures ou lorsque vous vous déconnectez.";
    kept: "Your answers have been kept, but not submitted.", "Votre saisie a été conservée, mais n’a pas été envoyée.";
    kept_next: "Keep this page open, sign in again in a new tab, then come back here to continue.", "Gardez cette page ouverte, reconnectez-vous dans un nouvel onglet, puis revenez ici pour continuer.";
    go_on: "I have signed in: show my answers", "Je me suis reconnecté : afficher ma saisie";
    sign_in: "Sign in again", "Se reconnecter";
    sign_in_note: "A new tab will open. If it does not, use the link in the window where you started the console.", "Un nouvel onglet va s’ouvrir. À défaut, utilisez le lien affiché dans la fenêtre où vous avez lancé la console.";
    demonstration: "Open the link that the demonstration printed.", "Ouvrez le lien affiché par la démonstration.";
    invited: "A new tab is opening", "Un nouvel onglet s’ouvre";
    invited_next: "You can close this one. If no tab opens, use the link in the window where you started the console.", "Vous pouvez fermer celui-ci. Si aucun onglet ne s’ouvre, utilisez le lien affiché dans la fenêtre où vous avez lancé la console.";
    old_link: "This link no longer works", "Ce lien ne fonctionne plus";
    old_link_next: "A sign-in link can be used once, within one minute.", "Un lien de connexion ne sert qu’une fois, dans un délai d’une minute.";
    entered: "You are signed in", "Vous êtes connecté";
    go_to_start: "Go to the start page", "Aller à la page d’accueil";
    no_certificate: "You need a certificate to use this service", "Un certificat est nécessaire pour utiliser ce service";
    no_certificate_next: "Your browser did not present one. Install the certificate that your administrator gave you. Then close the browser, open it again and choose that certificate.", "Votre navigateur n’en a présenté aucun. Installez le certificat remis par votre administrateur. Fermez ensuite le navigateur, rouvrez-le et choisissez ce certificat.";
    not_saved: "Your form has not been saved. Go back and copy what you typed before you close the browser.", "Votre formulaire n’a pas été enregistré. Revenez en arrière et copiez votre saisie avant de fermer le navigateur.";
    untrusted: "This certificate is not accepted here", "Ce certificat n’est pas accepté ici";
    untrusted_next: "It is not a sign-in certificate from an authority that this service trusts. Close the browser, open it again and choose another one, or contact your administrator.", "Ce n’est pas un certificat d’authentification délivré par une autorité reconnue par ce service. Fermez le navigateur, rouvrez-le et choisissez-en un autre, ou contactez votre administrateur.";
    other_member: "This certificate belongs to another member of the coalition", "Ce certificat appartient à un autre membre de la coalition";
    other_member_next: "Each ministry has its own console. Ask your administrator for the address of yours.", "Chaque ministère a sa propre console. Demandez l’adresse de la vôtre à votre administrateur.";
    not_a_person: "This certificate was issued to a server, not to a person", "Ce certificat a été délivré à un serveur, et non à une personne";
    expired: "Your certificate has expired", "Votre certificat a expiré";
    revoked: "Your certificate has been revoked", "Votre certificat a été révoqué";
    new_certificate_next: "Ask your administrator for a new certificate. Once it is installed, close the browser, open it again and choose the new one.", "Demandez un nouveau certificat à votre administrateur. Une fois celui-ci installé, fermez le navigateur, rouvrez-le et choisissez-le.";
    not_yet_valid: "Your certificate is not valid yet", "Votre certificat n’est pas encore valide";
    not_yet_valid_next: "Try again on its start date. If that has passed, ask your administrator to check the server’s clock.", "Réessayez à sa date de début de validité. Si elle est passée, demandez à votre administrateur de vérifier l’horloge du serveur.";
    no_card_next: "Insert your smart card, or install the certificate that your administrator gave you. Then close the \
        browser, open it again and choose the certificate. If your card is not offered or fails, tell your \
        administrator: some older cards lack RSA-PSS, which this service needs.",
        "Insérez votre carte à puce, ou installez le certificat remis par votre administrateur. Fermez ensuite le \
        navigateur, rouvrez-le et choisissez le certificat. Si votre carte n’est pas proposée ou échoue, prévenez \
        votre administrateur. Certaines cartes anciennes ne gèrent pas RSA-PSS, que ce service exige.";
    untrusted_card_next: "A smart card often has several certificates. Close the browser, open it again and choose the \
        one for authentication. If you did, ask your administrator to add the intermediate authority that issued it.",
        "Une carte à puce porte souvent plusieurs certificats. Fermez le navigateur, rouvrez-le et choisissez celui \
        d’authentification. Si c’est déjà le cas, demandez à votre administrateur d’ajouter l’autorité intermédiaire \
        qui l’a délivré.";
    cards_disabled: "Smart cards cannot be used at the moment", "Les cartes à puce sont inutilisables pour le moment";
    cards_disabled_next: "A file that the service needs to check them is missing or wrong. Tell your administrator.",
        "Un fichier nécessaire à leur vérification est absent ou incorrect. Prévenez votre administrateur.";
    pinning_off_next: "Cards work only while key pinning is on. Tell your policy officer. If your card is new here, \
        give them its fingerprint in person.",
        "Les cartes ne fonctionnent que si l’épinglage des clés est activé. Prévenez votre responsable des politiques. \
        Si votre carte est nouvelle ici, remettez-lui son empreinte en personne.";
    card_not_pinned: "This card is not enrolled", "Cette carte n’est pas inscrite";
    card_not_pinned_next: "Give its fingerprint to your policy officer, in person. Once a second person has approved \
        it, reload this page.",
        "Remettez son empreinte à votre responsable des politiques, en personne. Après l’approbation d’une seconde \
        personne, rechargez cette page.";
    card_subject: "Name on the card", "Nom figurant sur la carte";
    card_key: "Fingerprint", "Empreinte";
    choose_role: "Choose your role", "Choisissez votre rôle";
    choose_role_next: "You can switch at the top of every page. In no role can you approve your own requests.",
        "Vous pouvez en changer en haut de chaque page. Aucun rôle ne vous permet d’approuver vos propres demandes.";
} }

/// A message on a page of its own.
#[derive(Debug)]
pub(crate) enum Notice {
    /// The request comes from another site or port, or uses another host name.
    Foreign,
    /// A link on another site leads to this address of a node's console.
    FromElsewhere { to: String },
    /// The node refuses the browser's certificate at the address `from`.
    NotAdmitted { reason: NotAdmitted, is_form: bool, from: String },
    /// The form is invalid, or arrives too slowly.
    Incomplete,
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
    continue_to: Option<&'a str>,
    /// The subject and the key of a card that is not pinned.
    card: Option<(&'a str, Hex32)>,
    /// The name of each role to choose from, and its link.
    roles: Vec<(&'static str, String)>,
    can_sign_in: bool,
    goes_on: bool,
    is_form_lost: bool,
}

impl Notice {
    pub(crate) fn answer(&self, language: Language) -> Response {
        let words = Words::of(language);
        let (status, title, next) = match self {
            Self::Foreign => (StatusCode::FORBIDDEN, words.foreign, words.foreign_next),
            Self::FromElsewhere { .. } => (StatusCode::FORBIDDEN, words.from_elsewhere, words.from_elsewhere_next),
            Self::NotAdmitted { reason, .. } => {
                let (title, next) = not_admitted(words, reason);
                (StatusCode::FORBIDDEN, title, next)
            }
            Self::Incomplete => (StatusCode::BAD_REQUEST, words.incomplete, words.incomplete_next),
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
        let continue_to = if let Self::FromElsewhere { to } = self { Some(to.as_str()) } else { None };
        let is_form_lost = matches!(self, Self::NotAdmitted { is_form: true, .. });
        let card = self.card();
        let roles = self.roles(language);
        let page =
            Page { words, language, title, next, kept, continue_to, card, roles, can_sign_in, goes_on, is_form_lost };
        let Ok(page) = page.render() else { return StatusCode::INTERNAL_SERVER_ERROR.into_response() };
        let mut response = (status, Html(page)).into_response();
        if matches!(self, Self::NotAdmitted { .. }) {
            // Only a new connection can have another certificate.
            response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
        }
        response
    }

    fn card(&self) -> Option<(&str, Hex32)> {
        match self {
            Self::NotAdmitted { reason: NotAdmitted::CardNotPinned { subject, key, .. }, .. } => Some((subject, *key)),
            _ => None,
        }
    }

    fn roles(&self, language: Language) -> Vec<(&'static str, String)> {
        let Self::NotAdmitted { reason: NotAdmitted::RoleNotChosen(roles), from, .. } = self else { return Vec::new() };
        let link = |role: &str| address("/role", [("role", role), ("from", from.as_str())]);
        roles.iter().map(|role| (language.role(*role), link(role.as_str()))).collect()
    }
}

fn not_admitted(words: &Words, reason: &NotAdmitted) -> (&'static str, &'static str) {
    match reason {
        NotAdmitted::NoCertificate => (words.no_certificate, words.no_certificate_next),
        NotAdmitted::Untrusted => (words.untrusted, words.untrusted_next),
        NotAdmitted::OtherMember => (words.other_member, words.other_member_next),
        NotAdmitted::NotAPerson => (words.not_a_person, words.new_certificate_next),
        NotAdmitted::Expired => (words.expired, words.new_certificate_next),
        NotAdmitted::NotYetValid => (words.not_yet_valid, words.not_yet_valid_next),
        NotAdmitted::Revoked => (words.revoked, words.new_certificate_next),
        NotAdmitted::NoCard => (words.no_certificate, words.no_card_next),
        NotAdmitted::UntrustedCard => (words.untrusted, words.untrusted_card_next),
        NotAdmitted::CardsDisabled => (words.cards_disabled, words.cards_disabled_next),
        NotAdmitted::CardNotPinned { is_pinning_on: false, .. } => (words.cards_disabled, words.pinning_off_next),
        NotAdmitted::CardNotPinned { .. } => (words.card_not_pinned, words.card_not_pinned_next),
        NotAdmitted::RoleNotChosen(_) => (words.choose_role, words.choose_role_next),
    }
}
