//! Errors of pages and forms. Each is shown as one sentence and what to do about it, never as a code alone.

use axum::http::StatusCode;
use comity_client::answer::WrongBallot;
use comity_client::signing::InvalidToSign;
use comity_client::{
    CallError, InvalidField, MissingText, NotConnected, Refusal, StatusCode as Code, UnreachableCause,
};
use comity_core::Violations;
use comity_core::messages::reason::Reason;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::messages::unverified;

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
    Fields(Vec<FormError>),
    /// A document from the form is invalid.
    Document(Vec<InvalidField>),
    /// The form was opened in another session, or as another person.
    OldForm,
    /// There is no such page, or no such thing.
    Missing,
    /// The page is for other roles.
    OtherRole,
    /// The answer of the node cannot be trusted, with the reason in the reader's language.
    NotProved(String),
    /// The same, with the reason in each language.
    NotProvedToClient([String; 2]),
    /// The person's signing key cannot be used.
    Key(String),
    /// A personal signature is needed, and the node serves this console.
    SignElsewhere,
    /// The page could not be made.
    NotMade,
}

/// A field of a form that cannot be read.
#[derive(Debug, Clone)]
pub(crate) struct FormError {
    pub(crate) field: String,
    /// In the reader's language.
    pub(crate) description: String,
}

pub(crate) fn invalid_field(field: impl Into<String>, description: impl Into<String>) -> FormError {
    FormError { field: field.into(), description: description.into() }
}

texts! { struct Words {
    other_role_next: "Ask a colleague who has the role, or ask your administrator to assign it to you.", "Adressez-vous à un collègue qui a le rôle requis, ou demandez à votre administrateur de vous l’attribuer.";
    missing_next: "Go back to the previous page, or to the home page.", "Revenez à la page précédente ou consultez la page d’accueil.";
    fields_next: "Correct the following, then submit the form again.", "Corrigez les points suivants, puis envoyez de nouveau le formulaire.";
    old_form: "Nothing was done yet: this page was opened before you last signed in, or under another name.", "Rien n’a encore été fait : cette page a été ouverte avant votre dernière connexion, ou au nom d’une autre personne.";
    old_form_next: "What you typed is still here. Check it, and check who you are signed in as, then submit it again.", "Tout ce que vous avez saisi est encore ici. Vérifiez-le, ainsi que la personne au nom de laquelle vous agissez, puis envoyez de nouveau.";
    unreachable: "Your ministry’s node cannot be reached.", "Le nœud de votre ministère est injoignable.";
    node_expired: "The certificate of your ministry’s node has expired.", "Le certificat du nœud de votre ministère a expiré.";
    not_connected: "The console cannot connect to your ministry’s node.", "La console ne peut pas se connecter au nœud de votre ministère.";
    unreachable_next: "Try again in a minute. If the problem persists, tell your administrator. It is safe to submit the same form again.", "Réessayez dans une minute. Si le problème persiste, prévenez votre administrateur. Vous pouvez renvoyer le même formulaire sans risque de doublon.";
    revoked: "Your certificate was revoked.", "Votre certificat a été révoqué.";
    untrusted: "This machine and your ministry’s node do not trust each other’s certificate.", "Cet ordinateur et le nœud de votre ministère ne reconnaissent pas leurs certificats respectifs.";
    untrusted_next: "Tell your administrator. A new certificate may be needed.", "Prévenez votre administrateur. Un nouveau certificat est peut-être nécessaire.";
    ended: "Your own certificate has expired, so your ministry’s node refuses access.", "Votre propre certificat a expiré : le nœud de votre ministère vous refuse l’accès.";
    ended_next: "Ask your administrator for a new one.", "Demandez-en un nouveau à votre administrateur.";
    no_quorum_next: "Try again in a minute. Nothing will be done twice.", "Réessayez dans une minute, sans risque de doublon.";
    log_next: "Tell your administrator now: the service is unavailable until this is fixed.", "Prévenez immédiatement votre administrateur : le service est indisponible tant que le problème n’est pas résolu.";
    changed_next: "This step was not carried out. Check its current status.", "Cette étape n’a pas été exécutée. Vérifiez son statut actuel.";
    unsettled_next: "Your action may have taken effect all the same. To find out, open its page again in a minute. If \
        the problem persists, tell your administrator.",
        "Votre action a pu prendre effet malgré tout. Pour le savoir, rouvrez sa page dans une minute. Si le \
        problème persiste, prévenez votre administrateur.";
    other_request_next: "Wait until request {} has been carried out, or have it refused or withdrawn.",
        "Attendez l’exécution de la demande {}, ou faites-la refuser ou retirer.";
    pin_next: "Give this fingerprint to your policy officer, in person or by telephone: {}",
        "Communiquez cette empreinte à votre responsable des politiques, en personne ou par téléphone : {}";
    forbidden_next: "Ask a colleague who is authorised to do this.", "Demandez à un collègue qui y est autorisé.";
    refused: "Your ministry’s node could not complete the request: {}", "Le nœud de votre ministère n’a pas pu traiter la demande : {}";
    refused_next: "Try again. If the problem persists, tell your administrator.", "Réessayez. Si le problème persiste, prévenez votre administrateur.";
    not_proved: "The node’s answer cannot be verified, so it is not shown: {}.", "La réponse du nœud ne peut pas être vérifiée ; elle n’est donc pas affichée : {}.";
    invalid_command: "the command to sign is not valid for your state", "la commande à signer n’est pas valide pour votre État";
    invalid_answer: "its field {} is invalid", "son champ {} n’est pas valide";
    key: "Nothing was signed, since your signing key cannot be used.", "Rien n’a été signé : votre clé de signature est inutilisable.";
    key_next: "Ask your administrator to create one for you and to set it up for the console.", "Demandez à votre administrateur de vous en créer une et de la configurer pour la console.";
    sign_elsewhere: "This needs your personal signature, which the node cannot make for you. Nothing was done.", "Cette action exige votre signature personnelle, que le nœud ne peut pas apposer à votre place. Rien n’a été fait.";
    sign_elsewhere_next: "Open the same page in comity console on your own computer, which holds your signing key.", "Ouvrez la même page dans comity console, sur votre propre ordinateur, qui détient votre clé de signature.";
    not_made: "This page could not be displayed.", "Cette page n’a pas pu être affichée.";
} }

impl Problem {
    /// An error in one field, by its name in the request.
    pub(crate) fn field(field: impl Into<String>, description: impl Into<String>) -> Self {
        Self::Fields(vec![invalid_field(field, description)])
    }

    fn not_proved(why: impl Fn(Language) -> String) -> Self {
        Self::NotProvedToClient(Language::ALL.map(why))
    }

    /// Two sentences: what happened, and what to do.
    pub(crate) fn explain(&self, language: Language) -> [String; 2] {
        let words = Words::of(language);
        let plain = |what: &str, next: &str| [what.to_owned(), next.to_owned()];
        let detailed = |what: &str, detail: &str, next: &str| [language.with_detail(what, detail), next.to_owned()];
        let not_proved = |why: &str| plain(&fill(words.not_proved, &[why.trim_end_matches('.')]), words.refused_next);
        match self {
            Self::Call(CallError::Refused(refusal)) => refusal_sentences(language, refusal),
            Self::Call(CallError::Unreachable(error)) => {
                let (what, next) = match error.cause {
                    UnreachableCause::Network | UnreachableCause::CutShort => {
                        (words.unreachable, words.unreachable_next)
                    }
                    UnreachableCause::NodeCertificateEnded => (words.node_expired, words.untrusted_next),
                    UnreachableCause::Revoked => (words.revoked, words.untrusted_next),
                    UnreachableCause::Untrusted => (words.untrusted, words.untrusted_next),
                };
                detailed(what, &error.to_string(), next)
            }
            Self::Call(CallError::InvalidAnswer { field }) => not_proved(&fill(words.invalid_answer, &[field])),
            Self::NotConnected(error) => detailed(words.not_connected, error, words.unreachable_next),
            Self::Fields(_) | Self::Document(_) => plain(language.reason(Reason::FieldInvalid), words.fields_next),
            Self::CertificateEnded => plain(words.ended, words.ended_next),
            Self::OldForm => plain(words.old_form, words.old_form_next),
            Self::Missing => plain(language.reason(Reason::NotFound), words.missing_next),
            Self::OtherRole => plain(language.reason(Reason::RoleNotAllowed), words.other_role_next),
            Self::NotProved(why) => not_proved(why),
            Self::NotProvedToClient([english, french]) => not_proved(match language {
                Language::English => english,
                Language::French => french,
            }),
            Self::Key(error) => detailed(words.key, error, words.key_next),
            Self::SignElsewhere => plain(words.sign_elsewhere, words.sign_elsewhere_next),
            Self::NotMade => plain(words.not_made, words.refused_next),
        }
    }

    /// The invalid fields, by their names in the form, with what is wrong.
    pub(crate) fn fields(&self, language: Language) -> Vec<(&str, String)> {
        match self {
            Self::Fields(errors) => errors.iter().map(|it| (in_form(&it.field), it.description.clone())).collect(),
            Self::Document(fields) | Self::Call(CallError::Refused(Refusal { fields, .. })) => {
                fields.iter().map(|it| (in_form(&it.field), language.field_problem(&it.problem))).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Whether a call has failed after it may have changed something.
    pub(crate) fn may_have_taken_effect(&self) -> bool {
        matches!(self, Self::Call(CallError::Refused(refusal)) if refusal.may_have_taken_effect)
    }

    /// Whether it is certain that nothing was changed. Otherwise the same request is made again with the same id.
    pub(crate) fn is_nothing_done(&self) -> bool {
        match self {
            _ if self.may_have_taken_effect() => false,
            Self::Call(CallError::Refused(refusal)) => !matches!(
                refusal.code,
                Code::Unavailable | Code::DeadlineExceeded | Code::Internal | Code::Unknown | Code::Cancelled
            ),
            Self::Fields(_) | Self::Document(_) | Self::Key(_) | Self::SignElsewhere => true,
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
            Self::Fields(_) | Self::Document(_) => StatusCode::UNPROCESSABLE_ENTITY,
            Self::OldForm | Self::Key(_) | Self::SignElsewhere => StatusCode::CONFLICT,
            Self::Missing => StatusCode::NOT_FOUND,
            Self::OtherRole | Self::CertificateEnded => StatusCode::FORBIDDEN,
            Self::Call(CallError::InvalidAnswer { .. }) | Self::NotProved(_) | Self::NotProvedToClient(_) => {
                StatusCode::BAD_GATEWAY
            }
            Self::NotMade => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }
}

/// The name that a field of a request has in the form.
fn in_form(field: &str) -> &str {
    let field = field.strip_prefix(DOCUMENT).unwrap_or(field);
    // The first name has its own field in the form.
    if field.starts_with("subject.names[0]") { "primary_name" } else { field }
}

fn refusal_sentences(language: Language, refusal: &Refusal) -> [String; 2] {
    let words = Words::of(language);
    let what = match refusal.reason {
        Some(reason) => language.reason(reason).to_owned(),
        // gRPC itself reports a deadline or a lost connection, without a reason.
        None if refusal.raw_reason.is_empty() => language.with_detail(words.unreachable, &refusal.message),
        None => fill(words.refused, &[&language.in_english(refusal.message.trim_end_matches('.'))]),
    };
    if let (Some(Reason::KeyNotPinned), Some(key)) = (refusal.reason, &refusal.fingerprint) {
        return [what, fill(words.pin_next, &[&key.to_string()])];
    }
    if let Some(approval) = &refusal.approval {
        return [what, fill(words.other_request_next, &[approval.as_str()])];
    }
    let next = match (refusal.code, refusal.reason) {
        // INVARIANT: an error says that nothing was done only if that is known.
        _ if refusal.may_have_taken_effect => words.unsettled_next,
        (_, Some(Reason::RoleNotAllowed)) => words.other_role_next,
        (_, Some(Reason::NotFound)) => words.missing_next,
        (_, Some(Reason::NoQuorum | Reason::TooBusy | Reason::TooSlow | Reason::NodeNotReady)) => words.no_quorum_next,
        (_, Some(Reason::AccessLogUnavailable | Reason::AccessLogUnconfirmed | Reason::AccessLogBehind)) => {
            words.log_next
        }
        (Code::InvalidArgument, _) if !refusal.fields.is_empty() => words.fields_next,
        (Code::Aborted | Code::AlreadyExists | Code::FailedPrecondition, _) => words.changed_next,
        (Code::PermissionDenied, _) => words.forbidden_next,
        _ => words.refused_next,
    };
    [what, next.to_owned()]
}

impl From<CallError> for Problem {
    fn from(error: CallError) -> Self {
        Self::Call(error)
    }
}

impl From<Violations> for Problem {
    fn from(violations: Violations) -> Self {
        Self::Document(violations.as_slice().iter().cloned().map(InvalidField::from).collect())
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
        Self::not_proved(|language| unverified::wrong_ballot(language, &error))
    }
}

impl From<InvalidToSign> for Problem {
    fn from(error: InvalidToSign) -> Self {
        Self::not_proved(|language| match &error {
            InvalidToSign::Tabled(error) => unverified::invalid_tabled(language, error),
            InvalidToSign::Command(_) => language.with_detail(Words::of(language).invalid_command, &error.to_string()),
        })
    }
}

impl From<MissingText> for Problem {
    fn from(_: MissingText) -> Self {
        Self::not_proved(unverified::missing_text)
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
        let problem = comity_client::Coded { code: Some(comity_core::FieldProblem::Empty), english: "is empty".into() };
        Problem::Call(CallError::Refused(Refusal {
            code,
            reason: reason.parse().ok(),
            raw_reason: reason.to_owned(),
            message: "from the node".to_owned(),
            fields: vec![InvalidField { field: "document.title".into(), problem }],
            more: 0,
            fingerprint: None,
            approval: None,
            may_have_taken_effect: false,
        }))
    }

    #[test]
    fn no_known_refusal_is_english_on_a_french_page() {
        for reason in Reason::ALL.iter().map(|reason| reason.as_str()).chain([""]) {
            let [english, french] = Language::ALL.map(|language| refusal(Code::Aborted, reason).explain(language));
            assert!(french[0] != english[0] && !french[0].contains("from the node"), "{french:?}");
            assert!(english.iter().chain(&french).all(|sentence| sentence.ends_with('.')), "{english:?} {french:?}");
        }
        let invalid = refusal(Code::InvalidArgument, "FIELD_INVALID");
        assert_eq!(invalid.fields(Language::French), [("title", "Remplissez ce champ.".to_owned())]);
    }

    #[test]
    fn an_unknown_reason_shows_the_english_text() {
        let [unknown, _] = refusal(Code::Aborted, "OF_TOMORROW").explain(Language::French);
        assert!(unknown.ends_with("« from the node » (en anglais)"), "{unknown}");
    }

    #[test]
    fn an_error_after_which_something_may_have_changed_says_so_and_does_not_deny_it() {
        for (code, reason) in [(Code::Unavailable, "ACCESS_LOG_UNAVAILABLE"), (Code::Aborted, "VERSION_CHANGED")] {
            let Problem::Call(CallError::Refused(known)) = refusal(code, reason) else { panic!("it is a refusal") };
            let problem = Problem::Call(Refusal { may_have_taken_effect: true, ..known }.into());
            let text = problem.explain(Language::English).join(" ").to_lowercase();
            assert!(text.contains("may have taken effect"), "{text}");
            assert!(!text.contains("done") && !text.contains("not carried out"), "{text}");
            assert!(!problem.is_nothing_done());
        }
    }

    #[test]
    fn a_request_is_repeated_only_if_it_may_have_been_done() {
        assert!(!refusal(Code::Unavailable, "NO_QUORUM").is_nothing_done());
        assert!(refusal(Code::Aborted, "VERSION_CHANGED").is_nothing_done());
    }
}
