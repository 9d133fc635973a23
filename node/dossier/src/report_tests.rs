use comity_core::list::{Consent, DecidedBy, Ground, Motion, Publication};
use comity_core::sha256;
use comity_core::testing::{Federation, History};
use comity_core::values::canonical::Hex32;

use crate::tests::{Files, chain, delist, files, files_with, france, proven, read, text};
use crate::{ChangeRow, Report, Verdict};

fn report(then: &History, now: Option<&History>, files: &Files, verdict: Verdict) -> String {
    let signed = read(then, files).unwrap();
    let proof = proven(then);
    signed.check_proof(&proof).unwrap();
    let newer = now.map(proven);
    let genesis = &then.federation.genesis;
    let now = then.state.list_time();
    let report = Report {
        verdict,
        signed: &signed,
        genesis,
        proof: &proof,
        newer: newer.as_ref(),
        is_later: newer.is_some(),
        now,
    };
    report.to_html(|name| files.get(name).cloned()).unwrap()
}

fn as_if_all_had_voted(publication: &mut Publication) {
    let DecidedBy::Ballot(decided) = &mut publication.by else { return };
    let command = decided.consents[0].command;
    decided.consents = decided.electorate.iter().map(|&member| Consent { member, command }).collect();
}

#[test]
fn the_report_has_the_true_voters_and_reasons_although_the_sender_has_signed_a_false_index() {
    let two_of_three = "quorum(2/3)".parse().unwrap();
    let mut history = History::new(Federation::with(3, |document| {
        document.rules.list = two_of_three;
        document.rules.delist = two_of_three;
    }));
    let entry = history.list_text(france(), text("DARWAN, Samir", &[]));
    delist(&mut history, &entry, Ground::CriteriaNoLongerMet);
    let files = files_with(&history, &entry, false, as_if_all_had_voted);
    let index = String::from_utf8_lossy(&files["index.html"]);
    let report = report(&history, None, &files, Verdict::default());
    for lie in ["3 of 3 members voted", "Acquitted by the court"] {
        assert!(index.contains(lie) && !report.contains(lie), "{lie}: {report}");
    }
    assert_eq!(report.matches("2 of 3 members voted").count(), 2, "{report}");
    let list = proven(&history).list;
    assert!(report.contains(list.delisting_statement(&entry).unwrap()) && report.contains("Took part."), "{report}");
}

#[test]
fn the_text_is_that_of_the_newer_list_unless_it_is_erased_there() {
    let (mut history, [_, commander, superior]) = chain();
    let then = history.clone();
    let files = files(&then, &superior, false);
    history.amend_text(france(), commander.clone(), text("VEK, Samir", &[]));
    history.decide(france(), Motion::Merge { entry: superior.clone(), into: commander.clone() });
    let merged = report(&then, Some(&history), &files, Verdict::default());
    for words in [&format!("The text of {commander}"), "From the published list", "VEK", "From a merged entry"] {
        assert!(merged.contains(words), "{words}: {merged}");
    }
    assert_eq!(merged.matches(&format!("{superior} was merged into {commander} on")).count(), 1);

    delist(&mut history, &commander, Ground::CourtAnnulment);
    let annulled = report(&then, Some(&history), &files, Verdict::default());
    for words in [
        &format!("The text of {superior}"),
        &format!("ERASED the text of {commander}"),
        "ANNULLED (court annulment)",
        "for its end",
    ] {
        assert!(annulled.contains(words), "{words}: {annulled}");
    }
    assert!(!annulled.contains("VEK"));
}

#[test]
fn an_erased_accusation_is_never_printed_without_the_reasons_for_its_end_or_with_its_old_network() {
    let (mut history, [_, commander, superior]) = chain();
    let then = history.clone();
    let files = files(&then, &superior, false);
    delist(&mut history, &superior, Ground::Other);
    let reasons = proven(&history).list.delisting_statement(&superior).unwrap().to_owned();
    assert!(report(&then, Some(&history), &files, Verdict::default()).contains(&commander.to_string()));
    history.decide(france(), Motion::EraseTexts { entry: superior, count: 1 });
    let erased = report(&then, Some(&history), &files, Verdict::default());
    assert!(erased.contains("Took part."), "{erased}");
    assert!(erased.contains(&reasons), "{erased}");
    assert!(!erased.contains(&commander.to_string()), "{erased}");
}

#[test]
fn an_exhibit_is_read_only_from_the_signed_bytes_and_all_texts_stay_text() {
    let (history, [unit, ..]) = chain();
    let mut files = files(&history, &unit, true);
    let exhibit = "exhibits/001.json";
    let hash = Hex32(sha256(&files[exhibit])).to_string();
    let markup = || "<script>".to_owned();
    let verdict = Verdict {
        heading: markup(),
        warnings: vec![markup()],
        fields: vec![("for", vec![markup()])],
        changes: vec![ChangeRow { what: markup(), by: markup(), before: vec![markup()], after: vec![markup()] }],
        checked: Vec::new(),
    };
    let whole = report(&history, Some(&history), &files, verdict);
    assert!(whole.contains("A tape") && whole.contains(&hash), "{whole}");
    assert!(!whole.contains("<script") && !whole.contains("<b>"));
    assert_eq!(whole.matches("class=\"marking\">SECRET").count(), 2);

    let changed = String::from_utf8_lossy(&files[exhibit]).replace("A tape", "A forgery");
    files.insert(exhibit.to_owned(), changed.into_bytes());
    let listed = report(&history, None, &files, Verdict::default());
    assert!(listed.contains(&hash) && listed.contains("cannot read") && !listed.contains("A forgery"), "{listed}");
}
