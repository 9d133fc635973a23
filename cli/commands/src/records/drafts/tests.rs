use comity_client::answer::{Draft, DraftWrite, RecordState};
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::{Involvement, Proposal};
use comity_core::{RecordId, RecordKind, VersionId};
use comity_import::spreadsheet::{Field, NewDraft};
use comity_import::{Grid, Hints};
use serde_json::json;

use super::cell::TOO_LONG;
use super::columns::name_of;
use super::complete::{self, complete_proposal};
use super::edited_file::{EditedFile, is_export};
use super::export::{FileFormat, bytes};
use super::own_rows::OwnRows;
use super::report::{Row, RowResult};

fn draft(number: u8) -> Draft {
    let json = json!({
        "title": "=1+1 &amp; _x0041_",
        "marking": { "tier": if number == 1 { "secret" } else { "restricted" }, "releasable_to": ["DE"] },
        "subject": {
            "kind": "person",
            "names": [
                { "full": "بحور قصرلي", "script": "Arab", "language": "ar" },
                { "full": "QASRELI, Bahur", "kind": "primary", "script": "Latn" },
                { "full": "ABU | SAHN", "quality": "weak" },
            ],
            "birth_dates": [if number == 1 { "1961-02-07" } else { "1960-02" }],
            "nationalities": ["SY", "NA"],
            "positions": ["-Général  de brigade"],
            "identifiers": [{ "kind": "passport", "value": "000478882", "country": "SY" }],
            "addresses": [{ "country": "SY" }],
            "notes": ["Has no column."],
        },
        "incidents": [{ "date": "2017-04-04", "place": "Tellban", "finding": "One line.\nAnother." }],
        "statement_of_case": format!("Listed by:\nun-sc:1\n\nun-sc:1: “He \"signed\"; twice.”\n\n{} the statement of case.\n", Proposal::TO_BE_COMPLETED),
    });
    Draft {
        id: RecordId::new("FR".parse().unwrap(), RecordKind::Proposal, [number; 10]),
        version: VersionId::new([number; 16]),
        state: RecordState::Draft,
        author: String::new(),
        struck_from: None,
        is_struck: false,
        was_left_out: false,
        shared_with: Vec::new(),
        proposal: Proposal::from_json(json.to_string().as_bytes()).unwrap(),
    }
}

fn import(bytes: &[u8], drafts: &[Draft]) -> Result<Vec<Row>, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), bytes).unwrap();
    Ok(EditedFile::read(file.path(), None, &Hints::default()).map_err(|failure| failure.to_string())?.compare(drafts))
}

/// The cells of an export, header first.
struct Sheet(Vec<Vec<String>>);

impl Sheet {
    fn of(drafts: &[Draft]) -> Self {
        let bytes = bytes(drafts, "X-1", FileFormat::Csv).unwrap();
        let rows = csv::ReaderBuilder::new().has_headers(false).from_reader(&bytes[3..]).into_records();
        Self(rows.map(|row| row.unwrap().iter().map(str::to_owned).collect()).collect())
    }

    fn place(&self, column: &str) -> usize {
        self.0[0].iter().position(|heading| name_of(heading) == Some(column)).unwrap()
    }

    fn cell(&mut self, row: usize, column: &str) -> &mut String {
        let at = self.place(column);
        &mut self.0[row][at]
    }

    fn with(mut self, row: usize, column: &str, text: &str) -> Self {
        *self.cell(row, column) = text.to_owned();
        self
    }

    fn without(mut self, column: &str) -> Self {
        let at = self.place(column);
        self.0.iter_mut().for_each(|row| drop(row.remove(at)));
        self
    }

    /// With semicolons, and CRLF in cells.
    fn text(&self) -> String {
        let line = |row: &Vec<String>| comity_core::text::csv::row(row.iter().map(String::as_str), ';') + "\n";
        self.0.iter().map(line).collect::<String>().replace('\n', "\r\n")
    }

    fn import(&self, drafts: &[Draft]) -> Vec<Row> {
        import(self.text().as_bytes(), drafts).unwrap()
    }
}

fn results(rows: &[Row]) -> Vec<RowResult> {
    rows.iter().map(|row| row.result).collect()
}

fn written(row: &Row) -> Proposal {
    let Some(DraftWrite::Replace { proposal, .. }) = &row.write else { panic!("{row:?}") };
    proposal.clone()
}

#[test]
fn an_export_has_the_highest_marking_and_no_formula_and_comes_back_unchanged() {
    let drafts = [draft(1), draft(2)];
    for format in [FileFormat::Xlsx, FileFormat::Csv] {
        let rows = import(&bytes(&drafts, "X-1", format).unwrap(), &drafts).unwrap();
        assert_eq!(results(&rows), [RowResult::Unchanged; 2], "{rows:?}");
    }
    let mut sheet = Sheet::of(&drafts);
    assert_eq!(sheet.cell(0, "marking"), "marking (this file: SECRET//REL TO DE)");
    assert!(sheet.cell(1, "title").starts_with("'=") && sheet.cell(1, "birth_dates") == "'1961-02-07");
}

#[test]
fn rows_may_end_with_a_carriage_return_alone_whatever_ends_the_lines_of_cells() {
    let drafts = [draft(1), draft(2)];
    for in_cells in ["\n", "\r\n", "\r"] {
        let line = |row: &Vec<String>| {
            comity_core::text::csv::row(row.iter().map(String::as_str), ',').replace('\n', in_cells)
        };
        let text: String = Sheet::of(&drafts).0.iter().map(|row| line(row) + "\r").collect();
        let rows = import(text.as_bytes(), &drafts).unwrap();
        assert_eq!(results(&rows), [RowResult::Unchanged; 2], "{in_cells:?}: {rows:?}");
    }
}

#[test]
fn what_excel_converts_is_not_an_edit() {
    let drafts = [draft(1), draft(2)];
    for (day, month) in [("7-Feb-61", "Feb-60"), ("22319", "21947")] {
        let mut sheet = Sheet::of(&drafts).with(1, "birth_dates", day).with(2, "birth_dates", month);
        sheet.0.swap(1, 2);
        let rows = sheet.import(&drafts);
        assert_eq!(results(&rows), [RowResult::Unchanged; 2], "{rows:?}");
    }
}

#[test]
fn links_are_edited_in_their_column_and_keep_their_records() {
    let mut drafts = [draft(1)];
    let to_entry =
        json!({"relation": "owns", "name": "CW-2026-0001", "record": {"list": "agreed", "id": "CW-2026-0001"}});
    drafts[0].proposal.subject.links = vec![serde_json::from_value(to_entry.clone()).unwrap()];
    let mut sheet = Sheet::of(&drafts);
    assert_eq!(sheet.cell(1, "links"), "owns | CW-2026-0001");
    sheet.cell(1, "links").push_str("\nFront for | The Centre | us-ofac-sdn:9352");
    let new = json!({"relation": "front_for", "name": "The Centre", "record": {"list": "us-ofac-sdn", "id": "9352"}});
    assert_eq!(json!(written(&sheet.import(&drafts)[0]).subject.links), json!([to_entry, new]));
    assert_eq!(results(&sheet.with(1, "links", "owns | A ship | no record").import(&drafts)), [RowResult::Refused]);
}

#[test]
fn only_edited_cells_change_and_a_second_import_changes_nothing() {
    let mut drafts = [draft(1)];
    let mut sheet = Sheet::of(&drafts).without("identifiers").with(1, "involvement", "Uses, develops").with(
        1,
        "nationalities",
        "Syria",
    );
    sheet.cell(1, "aliases").push_str("\nAbu Imdad | weak");
    sheet.cell(1, "incidents").push_str("\n2018 | Douma | Syria");
    let mut expected = drafts[0].proposal.clone();
    expected.involvement = [Involvement::Develops, Involvement::Uses].into();
    expected.subject.nationalities.truncate(1);
    expected.subject.names.push(serde_json::from_value(json!({ "full": "Abu Imdad", "quality": "weak" })).unwrap());
    expected
        .incidents
        .push(serde_json::from_value(json!({ "date": "2018", "place": "Douma", "country": "SY" })).unwrap());
    let rows = sheet.import(&drafts);
    assert_eq!(written(&rows[0]), expected);
    let fields: Vec<_> = rows[0].changes.iter().map(|change| change.field).collect();
    assert_eq!(fields, ["involvement", "incidents", "aliases", "nationalities"]);

    (drafts[0].proposal, drafts[0].version) = (expected, VersionId::new([9; 16]));
    assert_eq!(results(&sheet.import(&drafts)), [RowResult::Unchanged]);
    assert_eq!(sheet.with(1, "nationalities", "LB").import(&drafts)[0].reason, Some(Reason::VersionChanged));
}

#[test]
fn a_row_is_refused_only_if_a_field_that_it_edits_has_changed_since_the_export() {
    let (exported, mut drafts) = ([draft(1), draft(2)], [draft(1), draft(2)]);
    drafts[0].proposal = complete_proposal(&drafts[0].proposal, Some("We agree."), &[Involvement::Uses]).unwrap();
    drafts[0].proposal.marking.releasable_to.clear();
    drafts[0].proposal.subject.birth_dates.clear();
    drafts[0].version = VersionId::new([9; 16]);
    let sheet = || Sheet::of(&exported).with(1, "gender", "male");
    let (row, mut expected) = (sheet().import(&drafts).remove(0), drafts[0].proposal.clone());
    expected.subject.gender = Some("male".to_owned());
    assert_eq!(written(&row), expected);
    assert_eq!(row.newer_in_draft, ["involvement", "statement_of_case", "birth_dates", "marking"]);

    let of_other_row = sheet().cell(2, "digests").clone();
    for sheet in [
        sheet().with(1, "involvement", "develops"),
        sheet().without("digests"),
        sheet().with(1, "digests", &of_other_row),
    ] {
        assert_eq!(sheet.import(&drafts)[0].reason, Some(Reason::VersionChanged));
    }
}

#[test]
fn a_dash_is_nothing_and_a_name_like_a_date_is_guarded() {
    let mut drafts = [draft(1)];
    drafts[0].proposal.title = "May 15".to_owned();
    let mut sheet = Sheet::of(&drafts).with(1, "gender", "n/a").with(1, "birth_places", "–").with(1, "measures", "-");
    assert_eq!(sheet.cell(1, "title"), "'May 15");
    assert_eq!(results(&sheet.import(&drafts)), [RowResult::Unchanged]);
    let subject = written(&sheet.with(1, "aliases", "N/A").with(1, "birth_dates", "-").import(&drafts)[0]).subject;
    assert_eq!((subject.names.len(), subject.birth_dates.len()), (1, 0));
}

#[test]
fn a_deleted_cell_refuses_the_rows_below_it_even_if_they_were_sorted_since() {
    let mut drafts = [1, 2, 3, 4].map(draft);
    drafts
        .iter_mut()
        .zip(["A", "B", "C", "D"])
        .for_each(|(it, post)| it.proposal.subject.positions = vec![post.into()]);
    let mut sheet = Sheet::of(&drafts).with(2, "positions", "C").with(3, "positions", "D").with(4, "positions", "");
    sheet.0.swap(2, 3);
    let rows = sheet.import(&drafts);
    assert_eq!(rows[0].result, RowResult::Unchanged);
    assert!(rows[1..].iter().all(|row| row.problem.as_ref().unwrap().starts_with("positions: has moved")), "{rows:?}");
}

#[test]
fn a_corrected_row_keeps_what_its_sheet_cannot_say_and_lowers_no_marking() {
    let (mut stored, mut row) = (draft(1), draft(2).proposal);
    stored.proposal = complete_proposal(&stored.proposal, Some("We agree."), &[Involvement::Uses]).unwrap();
    row.subject.identifiers[0].country = None;
    row.subject.names[2].quality = row.subject.names[1].quality;
    let fields = [Field::Name, Field::Aliases, Field::Passports, Field::Positions, Field::StatementOfCase];
    let compare = |row: &Proposal, update| {
        OwnRows { update, with_values: false }
            .compare(&stored, &NewDraft { row: 2, key: String::new(), proposal: row.clone(), fields: fields.into() })
    };
    assert_eq!(compare(&row, None).differences, []);

    (row.statement_of_case, row.subject.positions) = ("He signed.".to_owned(), Vec::new());
    let (shown, mut expected) = (compare(&row, None), stored.proposal.clone());
    assert_eq!(Vec::from_iter(shown.differences.iter().map(|it| it.field)), ["statement_of_case", "positions"]);
    assert!(shown.write.is_none());
    expected.subject.positions.clear();
    let only = ["positions".to_owned()];
    assert_eq!(written(&compare(&row, Some(&only))), expected);
    expected.statement_of_case = "Common grounds: We agree.\n\nHe signed.".to_owned();
    assert_eq!(written(&compare(&row, Some(&[]))), expected);
}

#[test]
fn a_damaged_cell_refuses_its_row_and_names_the_column() {
    let drafts = [draft(1), draft(2)];
    for (column, text, problem) in [
        ("title", "#NAME?", "title: is a formula"),
        ("aliases", "#NV", "aliases: is a formula"),
        ("name", "05/15/26", "name: is a date"),
        ("positions", "=A1", "positions: is a formula"),
        ("name", "1,2E+11", "name: `1,2E+11` is a rounded number"),
        ("name", "", "name: "),
        ("aliases", "???? ???", "aliases: has question marks"),
        ("birth_dates", "03/04/1970", "birth_dates: `03/04/1970` is not an unambiguous date"),
        ("involvement", "sells", "involvement: "),
        ("statement_of_case", &"x".repeat(32_767), "statement_of_case: is too long for a cell"),
        ("marking", "PUBLIC", "marking: cannot be changed"),
        ("id", "", "it has no id"),
    ] {
        let rows = Sheet::of(&drafts).with(1, column, text).import(&drafts);
        assert!(rows[0].problem.as_ref().is_some_and(|it| it.starts_with(problem)), "{column}: {:?}", rows[0].problem);
        assert_eq!((rows[0].row, rows[1].result), (Some(2), RowResult::Unchanged));
    }
}

#[test]
fn a_field_that_is_too_long_for_a_cell_stays() {
    let mut drafts = [draft(1)];
    drafts[0].proposal.subject.positions = vec!["x".repeat(1_000); 40];
    let mut sheet = Sheet::of(&drafts).with(1, "gender", "male");
    assert_eq!(sheet.cell(1, "positions"), TOO_LONG);
    assert_eq!(written(&sheet.import(&drafts)[0]).subject.positions.len(), 40);
    assert_eq!(results(&sheet.with(1, "positions", "Director").import(&drafts)), [RowResult::Refused]);
}

#[test]
fn rows_of_one_draft_count_once_unless_they_differ() {
    let drafts = [draft(1)];
    let mut sheet = Sheet::of(&drafts).with(1, "gender", "male");
    sheet.0.push(sheet.0[1].clone());
    assert_eq!(results(&sheet.import(&drafts)), [RowResult::Changed, RowResult::Duplicate]);
    assert_eq!(results(&sheet.with(2, "gender", "").import(&drafts)), [RowResult::Refused; 2]);
}

#[test]
fn a_file_without_ids_or_versions_or_with_too_many_rows_is_refused() {
    let drafts = [draft(1)];
    let refusal = |sheet: Sheet| import(sheet.text().as_bytes(), &drafts).unwrap_err();
    for column in ["id", "version"] {
        assert!(refusal(Sheet::of(&drafts).without(column)).contains(&format!("has no column `{column}`")));
    }
    assert!(refusal(Sheet::of(&vec![draft(1); 1_001])).starts_with("1001 drafts: at most 1000"));
}

#[test]
fn a_completed_draft_can_be_tabled_and_keeps_its_own_reasons() {
    let (before, involvement) = (Proposal { incidents: Vec::new(), ..draft(1).proposal }, [Involvement::Associated]);
    assert!(complete_proposal(&before, Some("First."), &[]).unwrap_err().ends_with("add --involvement"));
    assert!(complete_proposal(&before, None, &involvement).unwrap_err().ends_with("add --statement"));
    let first = complete_proposal(&before, Some("First."), &involvement).unwrap();
    let text = complete_proposal(&first, Some("Second."), &[]).unwrap().statement_of_case;
    assert!(text.contains("Second.") && !text.contains("First.") && text.contains("twice"), "{text}");
    let by_hand = Proposal { statement_of_case: "He signed.".to_owned(), ..before };
    assert!(
        complete_proposal(&by_hand, Some("First."), &involvement).unwrap().statement_of_case.contains("He signed.")
    );
}

#[test]
fn an_export_is_recognised_by_its_marking_or_its_ids_and_nobody_is_told_to_give_it_a_tier() {
    let drafts = [draft(1)];
    let is_recognised = |sheet: Sheet| {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), sheet.text()).unwrap();
        let is_export = is_export(&Grid::read(file.path(), &Hints::default(), &|it| it == "name").unwrap());
        assert_eq!(import(sheet.text().as_bytes(), &drafts).unwrap_err().contains("--tier"), !is_export);
        is_export
    };
    let sheet = || Sheet::of(&drafts).without("version");
    assert!(is_recognised(sheet().without("id")) && is_recognised(sheet().without("marking")));
    assert!(!is_recognised(sheet().without("marking").with(1, "id", "17")));
}

#[test]
fn values_that_moved_between_rows_are_refused_and_one_that_was_filled_down_is_not() {
    let mut drafts = [draft(1), draft(2), draft(3)];
    for (draft, text) in drafts.iter_mut().zip(["A", "B", "C"]) {
        draft.proposal.statement_of_case = text.to_owned();
    }
    let edited = |texts: [&str; 3]| {
        (1..).zip(texts).fold(Sheet::of(&drafts), |sheet, (row, text)| sheet.with(row, "statement_of_case", text))
    };
    let (changed, unchanged, refused) = (RowResult::Changed, RowResult::Unchanged, RowResult::Refused);
    assert_eq!(results(&edited(["B", "A", "C"]).import(&drafts)), [refused, refused, unchanged]);
    assert_eq!(
        results(&edited(["B", "A", "C"]).with(1, "title", "#N/A").import(&drafts)),
        [refused, refused, unchanged]
    );
    assert_eq!(results(&edited(["A", "A", "A"]).import(&drafts)), [unchanged, changed, changed]);
    assert_eq!(results(&edited(["D", "A", "A"]).import(&drafts)), [changed; 3]);
}

#[test]
fn a_date_with_day_and_month_exchanged_is_an_edit_or_is_refused() {
    let drafts = [draft(1), draft(2)];
    let row = |date, other| {
        Sheet::of(&drafts).with(1, "birth_dates", date).with(2, "birth_dates", other).import(&drafts).remove(0)
    };
    assert_eq!(row("02/07/1961", "25/12/1960").changes[0].after, "1961-07-02");
    assert_eq!(row("07.02.61", "25/12/1960").result, RowResult::Unchanged);
    assert_eq!(row("2/7/61", "12/25/1960").result, RowResult::Unchanged);
    assert!(row("02/07/1961", "1960-02").problem.unwrap().contains("--dates"));
}

#[test]
fn completing_loses_no_text_that_a_person_wrote() {
    let mut drafts = [draft(1), draft(2), draft(3)];
    let note = format!("{} ask Col. Haddad. Unconfirmed.", Proposal::TO_BE_COMPLETED);
    for (draft, text) in drafts.iter_mut().zip(["Common grounds: First. He signed.", "Common grounds: First.", &note]) {
        draft.proposal.statement_of_case = text.to_owned();
    }
    let (rows, replaced) = complete::rows(&drafts, Some("Second."), &[Involvement::Associated], &[]);
    assert_eq!(results(&rows), [RowResult::Refused, RowResult::Changed, RowResult::Refused]);
    assert_eq!(replaced.as_deref(), Some("Common grounds: First."));
    assert!(rows[2].problem.as_ref().unwrap().starts_with("somebody wrote text after"));
}

#[test]
fn a_hidden_row_is_not_missing_and_its_edits_are_refused() {
    let (drafts, saved) = ([draft(1), draft(2)], tempfile::NamedTempFile::new().unwrap());
    std::fs::write(&saved, Sheet::of(&drafts).with(1, "gender", "male").text()).unwrap();
    let mut file = EditedFile::read(saved.path(), None, &Hints::default()).unwrap();
    file.grid.rows.iter_mut().for_each(|row| row.is_hidden = true);
    assert_eq!(file.ids(), [drafts[0].id, drafts[1].id]);
    assert_eq!(results(&file.compare(&drafts)), [RowResult::Refused, RowResult::Unchanged]);
}

#[test]
fn an_edited_line_keeps_its_dates_and_roles_and_the_draft_its_events_and_translations() {
    let mut json = json!(draft(1).proposal);
    json["subject"]["links"] = json!([{ "relation": "commands", "name": "Unit 9", "until": "2015-06" }]);
    json["incidents"] =
        json!([{ "date": "2017", "place": "Unit 9", "roles": ["carried_out", "ordered"], "attributed_by": "A panel" }]);
    json["events"] = json!([{ "kind": "warrant", "date": "2023" }]);
    json["translations"] = json!([{ "language": "fr", "statement_of_case": "Il a signé." }]);
    let drafts = [Draft { proposal: Proposal::from_json(json.to_string().as_bytes()).unwrap(), ..draft(1) }];
    let mut sheet = Sheet::of(&drafts);
    assert!(sheet.cell(0, "links").ends_with("until)") && Sheet::of(&[draft(1)]).cell(0, "links").ends_with("record)"));
    for column in ["links", "incidents"] {
        *sheet.cell(1, column) = sheet.cell(1, column).replace("Unit 9", "Unit 8");
    }
    let expected = Proposal::from_json(json.to_string().replace("Unit 9", "Unit 8").as_bytes()).unwrap();
    assert_eq!(written(&sheet.import(&drafts)[0]), expected);
}
