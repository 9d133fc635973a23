//! Numbers of documents and registers. Outside the fields for passports and ships, only the comment says what a number is.

use comity_core::subjects::subject::{Identifier, Subject, SubjectKind};

use crate::element::Element;
use crate::label::Label;
use crate::{dates, labelled_number};

/// The terms for each kind. Of terms that stand together, the first kind counts: `numéro d'enregistrement fiscal` is a tax number.
#[rustfmt::skip]
const KINDS: &[(&str, &[&str])] = &[
    ("imo_number", &["omi", "imo"]),
    ("registration_number", &["ogrn", "ogrnip", "огрн", "psrn", "okpo", "siren", "siret"]),
    ("vat_number", &["tva", "vat"]),
    ("tax_id", &["fiscal", "fiscale", "fiscaux", "fiscales", "nif", "inn", "инн", "tin", "unp", "taxe", "tax", "contribuable", "impôt", "impôts"]),
    ("social_security_number", &["sécurité sociale", "assurance sociale", "snils"]),
    ("driving_licence", &["permis de conduire"]),
    ("residence_permit", &["titre de séjour", "permis de séjour", "carte de séjour", "carte de résident"]),
    ("birth_certificate", &["acte de naissance", "certificat de naissance"]),
    ("electoral_id", &["carte d électeur", "carte électorale"]),
    ("military_id", &["carte militaire", "identité militaire", "identification militaire"]),
    ("travel_document", &["titre de voyage", "document de voyage"]),
    ("registration_number", &[
        "enregistrement", "immatriculation", "registre du commerce", "registre de commerce", "crédit social", "d entreprise",
        "identification de l entreprise",
    ]),
    ("national_id", &[
        "carte d identité", "pièce d identité", "document d identité", "numéro d identité", "n d identité", "nationale d identité",
        "national d identité", "identité nationale", "identité national", "identification national", "identification nationale",
        "identification personnel", "identification personnelle", "national d identification", "nationale d identification",
        "identifiant national", "numéro national", "numéro personnel", "carte nationale", "cni", "cedula", "cédula", "national id",
        "id national", "id nationale", "carte id", "identifiant personnel",
    ]),
    ("passport", &["passeport"]),
];

/// Adds a number, of the kind that its label names.
pub(super) fn add_labelled(subject: &mut Subject, number: &str, label: Option<&str>, scheme: Option<&str>) {
    let label = Label::of(number, label.unwrap_or_default());
    let kind = match label.first_of(KINDS) {
        Some("imo_number") if subject.kind != SubjectKind::Vessel => "imo_company_number",
        Some(kind) => kind,
        None => "other_id",
    };
    add(subject, kind, number, scheme);
}

pub(super) fn add(subject: &mut Subject, kind: &str, number: &str, scheme: Option<&str>) {
    let (value, scheme) = (number.to_owned(), scheme.map(str::to_owned));
    subject.identifiers.extend(kind.parse().ok().map(|kind| Identifier { kind, value, country: None, scheme }));
}

/// Reads a detail of the type `IDENTIFICATION`, whose value can be anything. What is not a number goes into the notes.
pub(super) fn identification(subject: &mut Subject, value: &Element) {
    const NUMBER_MAX_CHARS: usize = 40;
    let (comment, content) = (value.child_text("Commentaire"), value.child_text("Identification"));
    let is_number = |text: &&str| {
        let is_day =
            text.contains(['.', '/', ' ']) && (dates::day_first(text).is_some() || dates::parse(text).is_some());
        text.bytes().filter(u8::is_ascii_digit).count() >= 3 && text.chars().count() <= NUMBER_MAX_CHARS && !is_day
    };
    let parts = content.zip("other_id".parse().ok()).map(|(text, kind)| labelled_number::identifiers(&kind, text));
    let are_labelled = |parts: &Vec<Identifier>| {
        parts.len() > 1 && parts.iter().all(|part| part.scheme.is_some() && is_number(&part.value.as_str()))
    };
    if let Some(parts) = parts.filter(are_labelled) {
        for Identifier { value, scheme, .. } in parts {
            add_labelled(subject, &value, scheme.as_deref(), scheme.as_deref());
        }
    } else if let Some(number) = content.filter(is_number) {
        return add_labelled(subject, number, comment, comment);
    }
    let said: Vec<&str> = comment.into_iter().chain(content).collect();
    subject.notes.extend((!said.is_empty()).then(|| said.join(": ")));
}
