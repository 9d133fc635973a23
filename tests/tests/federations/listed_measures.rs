//! The measures that the real official lists give. No node is needed.

use std::collections::BTreeSet;
use std::path::PathBuf;

use comity_core::Violations;
use comity_core::list::Measure;
use comity_core::official::designation::Designation;
use comity_core::official::gaps::{GivenParts, ListedMeasure};
use comity_import::{Format, Progress};
use comity_testkit::{Need, need};

const GIVEN_ACT: &str = "Act 7 of 2026";

/// Each record of a list, with its measure if a person gives an act, a year and a sanction.
fn measures(format: &str, file: PathBuf) -> Vec<(Designation, Measure)> {
    // The only real file in the enhanced format has OFAC's other list.
    let list = (format == "ofac-enhanced").then_some("us-ofac-consolidated");
    let format: Format = format.parse().unwrap();
    let imposes = vec!["export_restriction".parse().unwrap()];
    let given =
        GivenParts { legal_act: Some(GIVEN_ACT.to_owned()), from: "2026".parse().ok(), imposes, overwrite: false };
    let (mut found, mut ids) = (Vec::new(), BTreeSet::new());
    let mut take = |designation: Designation| {
        let listed = ListedMeasure::of(std::slice::from_ref(&designation), &BTreeSet::new(), &given).unwrap();
        let measure = listed.measure(listed.unused_id(|id| ids.contains(id)).unwrap()).unwrap();
        let mut violations = Violations::default();
        measure.check_new("measure", &mut violations);
        violations.into_result().unwrap();
        ids.insert(measure.id.clone());
        found.push((designation, measure));
        Ok(())
    };
    let hints = comity_import::Hints {
        encoding: comity_testkit::list_encoding(format.name()).parse().ok(),
        ..comity_import::Hints::default()
    };
    comity_import::read_with(
        &hints,
        format,
        list.unwrap_or(format.list()).parse().unwrap(),
        &[file],
        &Progress::default(),
        &mut take,
    )
    .unwrap();
    assert!(!found.is_empty());
    found
}

#[test]
#[ignore = "slow; needs outside test data"]
fn the_real_lists_give_only_citations_as_legal_acts() {
    let folder = need(Need::Data("data/lists"));
    let at = |file: &str| PathBuf::from(format!("{folder}/{file}"));
    // How the acts that a list cites begin.
    let australian: &[&str] = &["Autonomous Sanctions ", "Charter of the United Nations "];
    for (format, file, starts) in [
        ("ofac-csv", "us-ofac-sdn-2019-01", &[][..]),
        ("ofac-enhanced", "us-ofac-xml/CONS_ENHANCED.ZIP", &["Executive Order 1"]),
        ("uk-ofsi-csv", "uk/ofsi-sanctionsconlist-2018-04-13.csv", &[]),
        ("uk-xml", "uk/uk-sanctions-list-fixture-2026-09-07.xml", &["The Afghanistan (Sanctions)"]),
        ("ca-xml", "ca/sema-lmes-2025-05.xml", &["Justice for Victims of Corrupt Foreign Officials Regulations"]),
        ("eu-fsf", "eu/fsf-1.1-fixture-2026-08-05.xml", &["1", "2"]),
        ("au-xlsx", "au/regulation8_consolidated-2024.xlsx", australian),
    ] {
        let measures = measures(format, at(file));
        let acts = measures.iter().map(|(_, measure)| measure.legal_act.as_str());
        let acts: BTreeSet<&str> = acts.filter(|act| *act != GIVEN_ACT).collect();
        assert_eq!(acts.is_empty(), starts.is_empty(), "{format}: {acts:?}");
        for act in acts {
            let is_remark = ["isted on", "Formerly", "Instrument of"].iter().any(|words| act.contains(words));
            assert!(!is_remark && starts.iter().any(|start| act.starts_with(start)), "{format}: {act}");
        }
        if format == "au-xlsx" {
            let is_of_2017 = |text: &String| text.starts_with("Listed on: 17 Aug. 2017");
            let of_2017 = measures.iter().filter(|(designation, _)| designation.legal_basis.iter().any(is_of_2017));
            let days: BTreeSet<String> = of_2017.map(|(_, measure)| measure.from.to_string()).collect();
            assert_eq!(days, BTreeSet::from(["2017-08-17".to_owned()]));
        }
    }
}
