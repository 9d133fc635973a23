//! Errors of pages and forms. Each is shown as one sentence and what to do about it, never as a code alone.

use axum::http::StatusCode;
use comity_client::accesses::NotRead;
use comity_client::answer::WrongBallot;
use comity_client::log_trust::NotProven;
use comity_client::signing::InvalidToSign;
use comity_client::{CallError, MissingText, NotConnected, Refusal, UnreachableCause};
use comity_core::FieldViolation;
use tonic::{Code, Status};

use crate::language::Language;
use crate::texts::{fill, texts};

/// The beginning of the names of fields in a document. Forms use the names without it.
const DOCUMENT: &str = "document.";

/// An error of a page or form. Errors of calls are converted by `?`.
#[derive(Debug, Clone)]
pub(crate) enum Problem {
    /// The node refused, or was not reached.
    Call(CallError),
    /// There is no connection to the node.
    NotConnected(String),
    /// The person's own certificate has expired.
    CertificateEnded,
    /// Some fields cannot be read: their names in the request, and why.
    Fields(Vec<FieldViolation>),
    /// The form was opened in another session, or as another person.
    OldForm,
    /// There is no such page, or no such thing.
    Missing,
    /// The page is for other roles.
    OtherRole,
    /// The answer of the node cannot be trusted, with the reason in the reader's language.
    NotProved(String),
    /// The same, with the reason in English from `comity-client`.
    NotProvedToClient(String),
    /// The person's signing key cannot be used.
    Key(String),
    /// The page could not be made.
    NotMade,
}

texts! { struct Words {
    other_role: "This page is for other roles than yours.", "Cette page est destinée à d’autres rôles que le vôtre.";
    other_role_next: "Whoever has that role in your ministry can open it. Your administrator gives out roles.", "Quelqu’un de votre ministère qui a ce rôle peut l’ouvrir. Votre administrateur attribue les rôles.";
    missing: "There is nothing here, or you may not see it.", "Il n’y a rien ici, ou vous n’êtes pas autorisé à le voir.";
    missing_next: "Go back to where you came from, or look on the start page.", "Revenez à la page précédente ou consultez la page d’accueil.";
    fields: "Some of this cannot be taken as it is. Nothing was done yet.", "Une partie de ce texte ne peut pas être acceptée telle quelle. Rien n’a encore été fait.";
    fields_next: "Correct what is named here, then send it again.", "Corrigez ce qui est indiqué ici, puis envoyez de nouveau.";
    old_form: "Nothing was done yet: this page was opened before you last signed in, or as somebody else.", "Rien n’a encore été fait : cette page a été ouverte avant votre dernière connexion, ou au nom d’une autre personne.";
    old_form_next: "All that you typed is still here. Look at it, and at whom you act as, then send it again.", "Tout ce que vous avez saisi est encore ici. Vérifiez-le, ainsi que la personne au nom de laquelle vous agissez, puis envoyez de nouveau.";
    unreachable: "Your ministry’s node cannot be reached: {}", "Le nœud de votre ministère est injoignable : {}";
    unreachable_next: "Try again in a minute. If it stays like this, tell your administrator. Sending the same form again does nothing twice.", "Réessayez dans une minute. Si cela persiste, prévenez votre administrateur. Envoyer de nouveau le même formulaire ne fait rien deux fois.";
    untrusted: "This machine and your ministry’s node do not trust each other’s certificate: {}", "Cette machine et le nœud de votre ministère ne se font pas mutuellement confiance : {}";
    untrusted_next: "Tell your administrator. A new certificate may be needed.", "Prévenez votre administrateur. Un nouveau certificat est peut-être nécessaire.";
    ended: "Your own certificate has ended, so your ministry’s node does not let you in.", "Votre propre certificat a expiré : le nœud de votre ministère ne vous laisse pas entrer.";
    ended_next: "Ask your administrator for a new one.", "Demandez-en un nouveau à votre administrateur.";
    no_quorum: "Too few of the member states’ nodes can be reached to be sure of the answer.", "Trop peu de nœuds des États membres sont joignables pour que la réponse soit sûre.";
    no_quorum_next: "Try again in a minute: nothing is done twice.", "Réessayez dans une minute : rien n’est fait deux fois.";
    log: "Your ministry’s access log cannot be written or is not confirmed, so nothing is shown and nothing is done.", "Le journal des accès de votre ministère ne peut pas être écrit ou n’est pas confirmé : rien n’est affiché et rien n’est fait.";
    log_next: "Tell your administrator now: nobody can work until it is mended.", "Prévenez votre administrateur maintenant : personne ne peut travailler avant la réparation.";
    busy: "Your ministry’s node has too much to do at the moment.", "Le nœud de votre ministère est trop occupé pour le moment.";
    changed: "This has changed since you looked at it, or cannot be done as it stands now: {}", "Ceci a changé depuis que vous l’avez consulté, ou ne peut pas être fait en l’état : {}";
    changed_next: "Look at how it stands now. Nothing was done.", "Regardez où en sont les choses. Rien n’a été fait.";
    forbidden: "You may not do this: {}", "Vous n’êtes pas autorisé à faire cela : {}";
    forbidden_next: "Ask a colleague who may.", "Demandez à un collègue qui y est autorisé.";
    refused: "Your ministry’s node could not do it: {}", "Le nœud de votre ministère n’a pas pu le faire : {}";
    refused_next: "Try again. If it stays like this, tell your administrator.", "Réessayez. Si cela persiste, prévenez votre administrateur.";
    not_proved: "What the node answered does not prove itself, so it is not shown: {}", "La réponse du nœud n’est pas prouvée ; elle n’est donc pas affichée : {}";
    in_english: "{}", "« {} » (en anglais)";
    key: "Nothing was signed, since your signing key cannot be used. {}", "Rien n’a été signé : votre clé de signature est inutilisable. {}";
    key_next: "Your administrator can make you one and name it where the console finds it.", "Votre administrateur peut vous en créer une et indiquer à la console où la trouver.";
    not_made: "This page could not be made.", "Cette page n’a pas pu être produite.";
} }

impl Problem {
    /// An error in one field, by its name in the request.
    pub(crate) fn field(field: impl Into<String>, description: impl Into<String>) -> Self {
        Self::Fields(vec![FieldViolation { field: field.into(), description: description.into() }])
    }

    /// Two sentences: what happened, and what to do.
    pub(crate) fn said(&self, language: Language) -> [String; 2] {
        let words = Words::of(language);
        let plain = |what: &str, next: &str| [what.to_owned(), next.to_owned()];
        let in_english = |said: &str| fill(words.in_english, &[said]);
        match self {
            Self::Call(CallError::Refused(refusal)) => refused(language, refusal),
            Self::Call(CallError::Unreachable(error)) => {
                let (what, next) = match error.cause {
                    UnreachableCause::Network | UnreachableCause::CutShort => {
                        (words.unreachable, words.unreachable_next)
                    }
                    UnreachableCause::NodeCertificateEnded | UnreachableCause::Untrusted => {
                        (words.untrusted, words.untrusted_next)
                    }
                };
                [fill(what, &[&in_english(&error.to_string())]), next.to_owned()]
            }
            Self::NotConnected(error) => {
                [fill(words.unreachable, &[&in_english(error)]), words.unreachable_next.to_owned()]
            }
            Self::Fields(_) => plain(words.fields, words.fields_next),
            Self::CertificateEnded => plain(words.ended, words.ended_next),
            Self::OldForm => plain(words.old_form, words.old_form_next),
            Self::Missing => plain(words.missing, words.missing_next),
            Self::OtherRole => plain(words.other_role, words.other_role_next),
            Self::NotProved(error) => [fill(words.not_proved, &[error]), words.untrusted_next.to_owned()],
            Self::NotProvedToClient(error) => {
                [fill(words.not_proved, &[&in_english(error)]), words.untrusted_next.to_owned()]
            }
            Self::Key(error) => {
                let why = if error.is_empty() { String::new() } else { in_english(error) };
                [fill(words.key, &[&why]).trim_end().to_owned(), words.key_next.to_owned()]
            }
            Self::NotMade => plain(words.not_made, words.refused_next),
        }
    }

    /// The node's reason for programs. Empty if there is none.
    pub(crate) fn reason(&self) -> &str {
        match self {
            Self::Call(CallError::Refused(refusal)) => &refusal.reason,
            _ => "",
        }
    }

    /// The wrong fields, by their names in the form, with what is wrong.
    pub(crate) fn fields(&self) -> Vec<(&str, &str)> {
        let fields = match self {
            Self::Fields(fields) => fields,
            Self::Call(CallError::Refused(refusal)) => &refusal.fields,
            _ => return Vec::new(),
        };
        let named = fields.iter().map(|wrong| {
            let field = wrong.field.strip_prefix(DOCUMENT).unwrap_or(&wrong.field);
            // The first name has its own field in the form.
            let field = if field.starts_with("subject.names[0]") { "primary_name" } else { field };
            (field, wrong.description.as_str())
        });
        named.collect()
    }

    /// Translates what is wrong with a field, because the node says it in English.
    pub(crate) fn described(&self, language: Language, description: &str) -> String {
        match self {
            Self::Call(_) => language.wrong_field(description),
            _ => description.to_owned(),
        }
    }

    /// Whether it is certain that nothing was changed. Otherwise the same request is made again with the same id.
    pub(crate) fn is_nothing_done(&self) -> bool {
        match self {
            Self::Call(CallError::Refused(refusal)) => !matches!(
                refusal.code,
                Code::Unavailable | Code::DeadlineExceeded | Code::Internal | Code::Unknown | Code::Cancelled
            ),
            Self::Fields(_) | Self::Key(_) => true,
            _ => false,
        }
    }

    pub(crate) fn status(&self) -> StatusCode {
        match self {
            Self::Call(CallError::Refused(refusal)) => match refusal.code {
                Code::NotFound => StatusCode::NOT_FOUND,
                Code::PermissionDenied | Code::Unauthenticated => StatusCode::FORBIDDEN,
                Code::InvalidArgument | Code::OutOfRange => StatusCode::UNPROCESSABLE_ENTITY,
                Code::Aborted | Code::AlreadyExists | Code::FailedPrecondition => StatusCode::CONFLICT,
                Code::ResourceExhausted | Code::Unavailable | Code::DeadlineExceeded => StatusCode::SERVICE_UNAVAILABLE,
                _ => StatusCode::BAD_GATEWAY,
            },
            Self::Call(CallError::Unreachable(_)) | Self::NotConnected(_) => StatusCode::SERVICE_UNAVAILABLE,
            Self::Fields(_) => StatusCode::UNPROCESSABLE_ENTITY,
            Self::OldForm | Self::Key(_) => StatusCode::CONFLICT,
            Self::Missing => StatusCode::NOT_FOUND,
            Self::OtherRole | Self::CertificateEnded => StatusCode::FORBIDDEN,
            Self::NotProved(_) | Self::NotProvedToClient(_) => StatusCode::BAD_GATEWAY,
            Self::NotMade => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

/// Most refusals have a sentence in `refusals.tsv`, by reason. For others, the message of the node is shown within a sentence.
fn refused(language: Language, refusal: &Refusal) -> [String; 2] {
    let words = Words::of(language);
    let said = fill(words.in_english, &[refusal.message.trim_end_matches('.')]);
    let (what, next) = match (refusal.code, refusal.reason.as_str()) {
        (_, "ROLE_NOT_ALLOWED") => (words.other_role, words.other_role_next),
        (_, "NOT_FOUND") => (words.missing, words.missing_next),
        (_, "NO_QUORUM" | "NO_LEADER") => (words.no_quorum, words.no_quorum_next),
        (_, "ACCESS_LOG_UNAVAILABLE" | "ACCESS_LOG_UNCONFIRMED" | "ACCESS_LOG_BEHIND") => (words.log, words.log_next),
        (_, "TOO_BUSY" | "TOO_SLOW" | "NODE_NOT_READY") => (words.busy, words.no_quorum_next),
        (Code::InvalidArgument, _) if !refusal.fields.is_empty() => (words.fields, words.fields_next),
        (Code::Aborted | Code::AlreadyExists | Code::FailedPrecondition, _) => (words.changed, words.changed_next),
        (Code::PermissionDenied, _) => (words.forbidden, words.forbidden_next),
        _ => (words.refused, words.refused_next),
    };
    let known = language.known_term("refusal", &refusal.reason).map(str::to_owned);
    [known.unwrap_or_else(|| fill(what, &[&said])), next.to_owned()]
}

impl From<Status> for Problem {
    fn from(status: Status) -> Self {
        Self::Call(status.into())
    }
}

impl From<NotConnected> for Problem {
    fn from(error: NotConnected) -> Self {
        match error {
            NotConnected::Unreachable(error) => Self::Call(CallError::Unreachable(error)),
            NotConnected::CertificateEnded { .. } => Self::CertificateEnded,
            error => Self::NotConnected(error.to_string()),
        }
    }
}

impl From<WrongBallot> for Problem {
    fn from(error: WrongBallot) -> Self {
        Self::NotProvedToClient(error.to_string())
    }
}

impl From<InvalidToSign> for Problem {
    fn from(error: InvalidToSign) -> Self {
        Self::NotProvedToClient(error.to_string())
    }
}

impl From<MissingText> for Problem {
    fn from(error: MissingText) -> Self {
        Self::NotProvedToClient(error.to_string())
    }
}

impl From<NotRead> for Problem {
    fn from(error: NotRead) -> Self {
        match error {
            NotRead::Call(error) => Self::Call(error),
            error => Self::NotProvedToClient(error.to_string()),
        }
    }
}

impl From<NotProven> for Problem {
    fn from(error: NotProven) -> Self {
        match error {
            NotProven::Call(error) => Self::Call(error),
            error => Self::NotProvedToClient(error.to_string()),
        }
    }
}

impl From<askama::Error> for Problem {
    fn from(_: askama::Error) -> Self {
        Self::NotMade
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(code: Code, reason: &str) -> Problem {
        Problem::Call(CallError::Refused(Refusal {
            code,
            reason: reason.to_owned(),
            message: "said by the node".to_owned(),
            fields: vec![FieldViolation { field: "document.title".into(), description: "is empty".into() }],
            more: 0,
        }))
    }

    #[test]
    fn every_refusal_is_explained_in_words() {
        for (code, reason) in [
            (Code::PermissionDenied, "ROLE_NOT_ALLOWED"),
            (Code::NotFound, "NOT_FOUND"),
            (Code::Unavailable, "NO_QUORUM"),
            (Code::FailedPrecondition, "ALREADY_TABLED"),
            (Code::Internal, "INTERNAL"),
            (Code::InvalidArgument, "FIELD_INVALID"),
        ] {
            for language in Language::ALL {
                let [what, next] = refusal(code, reason).said(language);
                assert!(
                    !what.contains(reason) && what.ends_with(|c: char| c != ' ') && next.ends_with('.'),
                    "{what} {next}"
                );
            }
        }
        let [known, _] = refusal(Code::Aborted, "VERSION_CHANGED").said(Language::French);
        assert_eq!(known, "Quelqu’un a modifié ceci depuis que vous l’avez consulté.");
        let [unknown, _] = refusal(Code::Aborted, "OF_TOMORROW").said(Language::French);
        assert!(unknown.ends_with("« said by the node » (en anglais)"), "{unknown}");
        assert_eq!(refusal(Code::InvalidArgument, "FIELD_INVALID").fields(), [("title", "is empty")]);
        assert!(!refusal(Code::Unavailable, "NO_QUORUM").is_nothing_done());
        assert!(refusal(Code::Aborted, "VERSION_CHANGED").is_nothing_done());
    }
}
