//! Tests the published layout on invented records.

use comity_core::designation::Designation;
use comity_core::subject::NameKind;
use serde_json::{Value, json};

use crate::Tally;
use crate::testing::import;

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
    let notes = ["nationality: KURDISTAN", "PASSEPORT/Commentaire: expiré", "COULEUR_DES_YEUX/Couleur: brun"];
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
    assert_eq!(all[0].subject.notes, ["Type d'entité: unité militaire: /"]);
    assert_eq!(all[1].subject.kind.as_str(), "vessel");
}

#[test]
fn a_record_without_a_number_or_a_name_is_reported() {
    let told = list(json!([{"Nom": "X"}])).unwrap_err();
    assert!(told.contains("line 1: no IdRegistre"), "{told}");
    let told = list(json!([{"IdRegistre": 5, "Nature": "Navire"}])).unwrap_err();
    assert!(told.contains("record 5: cannot be taken over: "), "{told}");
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
    assert!(subject.notes.contains(&"PASSEPORT/Commentaire: faux passeport".to_owned()), "{:?}", subject.notes);
}
