//! Tests the published layout on invented records.

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::NameKind;
use serde_json::{Value, json};

use crate::Tally;
use crate::testing::{import, names, records, shown};

fn list(records: Value) -> Result<(Vec<Designation>, Tally), String> {
    let document = json!({"Publications": {"DatePublication": "2024-05-03T10:00:00", "PublicationDetail": records}});
    import("fr-json", document.to_string())
}

fn detail(kind: &str, values: Value) -> Value {
    json!({"TypeChamp": kind, "Valeur": values})
}

#[test]
fn a_person_is_read_with_every_detail() {
    let (all, tally) = list(json!([{
        "IdRegistre": 9001, "Nature": "Personne physique", "Nom": "EXEMPLE", "RegistreDetail": [
            detail("PRENOM", json!([{"Prenom": "Ali"}])),
            detail("ALIAS", json!([{"Alias": "Abou Exemple"}, {"Alias": "مثال"}])),
            detail("SEXE", json!([{"Sexe": "Masculin"}])),
            detail("TITRE", json!([{"Titre": "Directeur du laboratoire"}])),
            detail("DATE_DE_NAISSANCE", json!([{"Jour": "", "Mois": "2", "Annee": "1961"}, {"Annee": 1962}])),
            detail("LIEU_DE_NAISSANCE", json!([{"Lieu": "Homs", "Pays": "SYRIE"}])),
            detail("NATIONALITE", json!([{"Pays": "Syrie"}, {"Pays": "KURDISTAN"}])),
            detail("PASSEPORT", json!([{"NumeroPasseport": "N 001", "Commentaire": "expiré"}])),
            detail("ADRESSE_PP", json!([{"Adresse": "Rue 1, Damas", "Pays": "Syrie"}])),
            detail("REFERENCE_UE", json!([{"ReferenceUe": "EU.1.23"}])),
            detail("REFERENCE_ONU", json!([{"ReferenceOnu": "QDi.999"}])),
            detail("FONDEMENT_JURIDIQUE", json!([{"FondementJuridiqueLabel": "Règlement (UE) 2018/1542"}])),
            detail("MOTIFS", json!([{"Motifs": "Dirige un laboratoire."}])),
            detail("COULEUR_DES_YEUX", json!([{"Couleur": "brun"}])),
        ]
    }]))
    .unwrap();
    let (designation, subject) = (&all[0], &all[0].subject);
    assert_eq!(tally.published.unwrap().to_string(), "2024-05-03");
    assert_eq!(subject.primary_name(), "Ali EXEMPLE");
    assert_eq!(subject.names.iter().filter(|name| name.kind == NameKind::Alias).count(), 2);
    let dates: Vec<String> = subject.birth_dates.iter().map(ToString::to_string).collect();
    assert_eq!(dates, ["1961-02", "1962"]);
    assert_eq!(subject.nationalities.len(), 1);
    let records: Vec<_> = subject.source_records.iter().map(|r| format!("{}:{}", r.list, r.id)).collect();
    assert_eq!(records, ["fr-tresor:9001", "eu-fsf:EU.1.23", "un-sc:QDi.999"]);
    assert_eq!(designation.legal_basis, ["Règlement (UE) 2018/1542"]);
    assert_eq!(designation.reasons, ["Dirige un laboratoire."]);
    let notes = ["nationality: KURDISTAN", "PASSEPORT/Commentaire: N 001: expiré", "COULEUR_DES_YEUX/Couleur: brun"];
    assert_eq!(subject.notes, notes);
    assert_eq!(tally.noted["COULEUR_DES_YEUX/Couleur"], 1);
}

#[test]
fn the_comment_decides_the_kind_of_an_identifier() {
    let (all, _) = list(json!([{
        "IdRegistre": 1, "Nature": "Personne morale", "Nom": "Société Exemple", "RegistreDetail": [
            detail("IDENTIFICATION", json!([
                {"Commentaire": "Numéro d'enregistrement", "Identification": "1027700"},
                {"Commentaire": "Numéro d'identification fiscale", "Identification": "77-01"},
                {"Commentaire": "Type d'entité: unité militaire", "Identification": "/"},
            ])),
        ]
    }, {"IdRegistre": 2, "Nature": "Navire", "Nom": "EXEMPLE", "RegistreDetail": [
        detail("NUMERO_OMI", json!([{"NumeroOMI": "9000001"}]))
    ]}]))
    .unwrap();
    let kinds: Vec<&str> =
        all.iter().flat_map(|d| &d.subject.identifiers).map(|identifier| identifier.kind.as_str()).collect();
    assert_eq!(kinds, ["registration_number", "tax_id", "imo_number"]);
    assert_eq!(all[0].subject.notes, ["Type d'entité: unité militaire"]);
    assert_eq!(all[1].subject.kind.as_str(), "vessel");
}

#[test]
fn a_record_without_a_number_or_a_name_is_reported() {
    let told = list(json!([{"Nom": "X"}])).unwrap_err();
    assert!(told.contains("line 1: no IdRegistre"), "{told}");
    let told = list(json!([{"IdRegistre": 5, "Nature": "Navire"}])).unwrap_err();
    assert!(told.contains("record 5: cannot be imported: "), "{told}");
}

#[test]
fn a_passport_that_its_comment_calls_false_is_marked() {
    let passports = json!([
        {"NumeroPasseport": "N001", "Commentaire": "faux passeport"},
        {"NumeroPasseport": "N002", "Commentaire": "expiré"},
    ]);
    let details = [detail("PASSEPORT", passports)];
    let record = json!({"IdRegistre": 1, "Nature": "Personne physique", "Nom": "ORLO", "RegistreDetail": details});
    let subject = list(json!([record])).unwrap().0.remove(0).subject;
    let schemes: Vec<_> = subject.identifiers.iter().map(|paper| paper.scheme.as_deref()).collect();
    assert_eq!(schemes, [Some("false"), None]);
    assert!(subject.notes.contains(&"PASSEPORT/Commentaire: N001: faux passeport".to_owned()), "{:?}", subject.notes);
}

fn with_detail(nature: &str, kind: &str, values: Value) -> Designation {
    let record = json!({"IdRegistre": 1, "Nature": nature, "Nom": "ORLO", "RegistreDetail": [detail(kind, values)]});
    list(json!([record])).unwrap().0.remove(0)
}

#[test]
fn comments_make_aliases_weak_or_former() {
    let aliases = json!([
        {"Alias": "Mimi", "Commentaire": "Alias faible"},
        {"Alias": "Ori", "Commentaire": "pseudonyme peu fiable"},
        {"Alias": "Mira Sund", "Commentaire": "ancien nom"},
        {"Alias": "Mira Orlo", "Commentaire": "alias fiable"},
    ]);
    let designation = with_detail("Personne physique", "ALIAS", aliases);
    let expected =
        ["Alias Weak Latn Mimi", "Alias Weak Latn Ori", "Former Strong Latn Mira Sund", "Alias Strong Latn Mira Orlo"];
    assert_eq!(names(&designation)[1..], expected);
    assert_eq!(designation.subject.notes[0], "ALIAS/Commentaire: Mimi: Alias faible");
}

#[test]
fn comments_make_dates_approximate() {
    let dates = json!([
        {"Jour": "", "Mois": "", "Annee": "1957", "Commentaire": "vers"},
        {"Jour": "0", "Mois": "00", "Annee": "1960", "Commentaire": "entre 1960 et 1962"},
        {"Jour": "4", "Mois": "", "Annee": "1970"},
        {"Jour": "24", "Mois": "06", "Annee": "1402", "Commentaire": "calendrier hégirien"},
    ]);
    let subject = with_detail("Personne physique", "DATE_DE_NAISSANCE", dates).subject;
    assert_eq!(shown(&subject.birth_dates), ["1957~", "1960/1962", "1970"]);
    assert_eq!(subject.notes[..2], ["date of birth: 4/?/1970", "date of birth: 24/06/1402"]);
}

#[test]
fn comments_give_the_kinds_of_numbers_in_both_fields() {
    for (number, comment, expected) in [
        ("504799823946", "Numéro d’identification fiscale", "tax_id"),
        ("504799823946", "N° de carte d'identité", "national_id"),
        ("504799823946", "Numéro national d'identification (Iran)", "national_id"),
        ("504799823946", "ID national", "national_id"),
        ("504799823946", "carte d'identité délivrée par l'administration fiscale", "national_id"),
        ("504799823946", "Numéro national d'identification fiscale", "tax_id"),
        ("N0499823", "passeport diplomatique", "passport"),
        ("N0499823", "passeport obtenu avec une autre carte d'identité", "passport"),
        (
            "1247799291200",
            "Numéro d'identification fiscale: 9799028663 - Numéro d'enregistrement",
            "registration_number",
        ),
        ("779901001", "Code du motif d'enregistrement", "classification_code"),
        ("779901001", "Numéro d'identification fiscale (KPP)", "classification_code"),
        ("5999010", "Numéro d'immatriculation OMI", "imo_company_number"),
        ("504799823946", "", "other_id"),
    ] {
        for (kind, field) in [("AUTRE_IDENTITE", "NumeroCarte"), ("IDENTIFICATION", "Identification")] {
            let subject =
                with_detail("Personne morale", kind, json!([{field: number, "Commentaire": comment}])).subject;
            assert_eq!(subject.identifiers[0].kind.as_str(), expected, "{kind}: {comment}");
        }
    }
    let values = json!([
        {"Identification": "22.10.2014", "Commentaire": "Date d'enregistrement"},
        {"Identification": "INN 9799028663 KPP 779901001", "Commentaire": "Numéro d'enregistrement"},
    ]);
    let found = crate::testing::identifiers(&with_detail("Personne morale", "IDENTIFICATION", values));
    assert_eq!(found, ["tax_id 9799028663 -", "classification_code 779901001 -"]);
}

#[test]
fn only_what_has_the_form_of_a_reference_is_one() {
    for (text, expected, is_noted) in [
        ("QDi.9001", vec!["un-sc:QDi.9001"], false),
        (" EU.4299.62 et EU.4300.1", vec!["eu-fsf:EU.4299.62", "eu-fsf:EU.4300.1"], false),
        ("EU.4299.62 EU.4300.1", vec!["eu-fsf:EU.4299.62", "eu-fsf:EU.4300.1"], false),
        ("Réf. ONU : QDi.999", vec!["un-sc:QDi.999"], false),
        ("Frère : QDi.998", vec![], true),
        ("QDI.999", vec!["un-sc:QDi.999"], true),
        ("eu. 4299.62.", vec!["eu-fsf:EU.4299.62"], true),
        ("QDi.999 (frère de QDi.998, QDi.997)", vec!["un-sc:QDi.999"], true),
        ("Inscrit le 3 mars 2026, QDi.998 est son frère", vec![], true),
        ("UE 2099/12", vec![], true),
        ("/", vec![], false),
    ] {
        for (kind, field) in [("REFERENCE_ONU", "ReferenceOnu"), ("REFERENCE_UE", "ReferenceUe")] {
            let designation = with_detail("Personne physique", kind, json!([{field: text}]));
            assert_eq!(records(&designation)[1..], expected, "{text}");
            assert_eq!(designation.subject.notes == [format!("{kind}/{field}: {text}")], is_noted, "{text}");
        }
    }
}
