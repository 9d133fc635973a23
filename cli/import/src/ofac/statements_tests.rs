use super::*;

fn profile(text: &str, kind: SubjectKind) -> Profile {
    let mut profile = Profile::new(kind);
    profile.subject.positions = vec!["Lt. Col.".to_owned(), "Minister (acting)".to_owned()];
    profile.remarks(text);
    profile
}

fn person(text: &str) -> Profile {
    profile(text, SubjectKind::Person)
}

#[test]
fn every_statement_ends_in_a_field_or_in_the_notes() {
    let remarks = person(
        "DOB 1961; alt. DOB 1960; DOB soon; POB Homs, Syria; nationality Syria; citizen Lebanon; nationality possibly \
         Palestinian;arrested 23 Apr 2002; Gender Male; Passport N1 (Syria) expires 2019; Minister (acting); a.k.a. 'O'NEIL'; \
         f.k.a. 'X'; Secondary sanctions risk: section 1; said to be tall; Linked To: HOLDING, S.A.",
    );
    let Counts { statements, mapped, stated, noted } = remarks.counts;
    assert_eq!((statements, mapped, stated, noted), (15, 11, 1, 3));
    let dates: Vec<String> = remarks.subject.birth_dates.iter().map(ToString::to_string).collect();
    assert_eq!(dates, ["1961", "1960"]);
    assert_eq!(remarks.subject.birth_places, ["Homs, Syria"]);
    assert_eq!(remarks.subject.nationalities.iter().map(|c| c.as_str()).collect::<Vec<_>>(), ["SY", "LB"]);
    let names: Vec<_> = remarks.subject.names.iter().map(|n| (n.full.as_str(), n.kind, n.quality)).collect();
    assert_eq!(names, [("O'NEIL", NameKind::Alias, NameQuality::Weak), ("X", NameKind::Former, NameQuality::Weak)]);
    assert_eq!(
        remarks.subject.notes,
        [
            "DOB soon",
            "nationality possibly Palestinian;arrested 23 Apr 2002",
            "Passport N1 (Syria) expires 2019",
            "Secondary sanctions risk: section 1",
            "said to be tall",
        ]
    );
}

#[test]
fn dashes_become_hyphens_in_numbers_but_not_in_sentences() {
    let remarks = person(
        "Digital Currency Address – XBT 1EfMVk; R.F.C. GAHJ–521206 (Mexico); D–U–N–S Number 12–345–6789; POB Saint–Denis; \
         Linked To: ORLANTE – HARBOUR TRADE; sold barrels — at least 40 — to the unit",
    );
    let numbers: Vec<_> = remarks.subject.identifiers.iter().map(|i| i.value.as_str()).collect();
    assert_eq!(numbers, ["1EfMVk", "GAHJ-521206", "12-345-6789"]);
    assert_eq!(remarks.links[0].link.name, "ORLANTE – HARBOUR TRADE");
    assert_eq!(remarks.subject.birth_places, ["Saint–Denis"]);
    assert_eq!(remarks.subject.notes, ["sold barrels — at least 40 — to the unit"]);
}

#[test]
fn text_in_brackets_is_not_split() {
    let said = "DOB 1960; (From a passport of another: Alt. DOB: 10 October 1969; nationality: Eritrea); Gender Male";
    assert_eq!(split(said).len(), 3);
    assert_eq!(person(said).subject.birth_dates.len(), 1);
    // Unclosed brackets do not prevent splitting.
    assert_eq!(split("a (b; c; d").len(), 3);
    assert_eq!(split("").len(), 0);
    assert_eq!(split("; ; a; "), ["a"]);
    assert_eq!(split(&"(; ".repeat(20_000)).len(), 20_000);
}

#[test]
fn the_final_full_stop_is_removed_unless_it_may_end_a_name() {
    assert_eq!(person("DOB 1961.").subject.birth_dates.len(), 1);
    assert_eq!(person("Lt. Col.").counts.mapped, 1);
    assert_eq!(person("a.k.a. 'SSRC'.").subject.names.first().unwrap().full, "SSRC");
    let linked = |text: &str| person(text).links.remove(0);
    assert_eq!(linked("Linked To: HIZBALLAH.").link.name, "HIZBALLAH");
    assert_eq!(linked("Linked To: HOLDING, S.A.").link.name, "HOLDING, S.A.");
    let spellings: Vec<String> = linked("Linked To: X CO.").spellings().map(str::to_owned).collect();
    assert_eq!(spellings, ["X CO.", "X CO"]);
    let spellings: Vec<String> = linked("Linked To: X CO.; DOB 1961").spellings().map(str::to_owned).collect();
    assert_eq!(spellings, ["X CO."]);
}

#[test]
fn labels_match_only_whole_words_with_a_value() {
    let remarks = person("DOBROVOLSKY aide; POBEDA; Genderless; nationality; Linked To:; a.k.a. X; é");
    assert_eq!(remarks.counts.noted, 7, "{:?}", remarks.subject.notes);
}

#[test]
fn a_government_entity_is_a_public_body() {
    assert!(
        profile("Target Type Government Entity.", SubjectKind::Organization).subject.kind == SubjectKind::PublicBody
    );
    assert_eq!(person("Target Type Government Entity.").counts.stated, 1);
}

proptest::proptest! {
    #[test]
    fn every_statement_of_any_text_is_counted(parts in proptest::collection::vec("(alt\\. )?(DOB|POB|Passport|a\\.k\\.a\\. '|NIT #|Linked To:|\\(|\\)|Email)? ?\\PC{0,12}\\.?", 0..8)) {
        let read = person(&parts.join("; "));
        let Counts { statements, mapped, stated, noted } = read.counts;
        proptest::prop_assert_eq!(statements, mapped + stated + noted);
    }
}
