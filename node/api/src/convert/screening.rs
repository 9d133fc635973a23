//! The request and the result of a screening.

use comity_app::{ScreenedHit, ScreeningResult};
use comity_core::FieldProblem;
use comity_core::subjects::subject::{CountryCode, Subject};
use comity_core::values::canonical;
use comity_names::{Customer, NotChecked, Screener, Verdict};
use comity_proto::v1;
use tonic::Status;

use crate::convert::{parse, parse_optional};
use crate::status;

/// The most hits of one answer.
const HITS_MAX: usize = 200;

/// Also returns the fields with a value that is left out.
pub(crate) fn customer(request: v1::ScreenNameRequest) -> Result<(Customer, Vec<String>), Status> {
    let v1::ScreenNameRequest { name, kind, birth_date, countries, identifiers } = request;
    if name.trim().is_empty() {
        return Err(status::field("name", FieldProblem::Empty));
    }
    for (field, texts) in
        [("name", std::slice::from_ref(&name)), ("countries", &countries), ("identifiers", &identifiers)]
    {
        if texts.len() > Subject::MAX_ITEMS {
            return Err(status::field(field, FieldProblem::TooMany { max: Subject::MAX_ITEMS }));
        }
        if texts.iter().any(|text| text.chars().count() > Subject::TEXT_MAX_CHARS) {
            return Err(status::field(field, FieldProblem::TooLong { max: Subject::TEXT_MAX_CHARS }));
        }
    }
    let country = |text: &String| CountryCode::of_text(text).map_or_else(|| parse("countries", text), Ok);
    let mut customer = Customer {
        name,
        kind: parse_optional("kind", &kind)?,
        birth_dates: Vec::from_iter(parse_optional("birth_date", &birth_date)?),
        countries: countries.iter().map(country).collect::<Result<_, _>>()?,
        identifiers,
        ..Customer::default()
    };
    let unread = [
        customer.remove_false_dates(comity_system::now()).then_some("birth_date"),
        (!customer.identifiers.iter().all(|it| Screener::compares_identifier(it))).then_some("identifiers"),
    ];
    Ok((customer, unread.into_iter().flatten().map(str::to_owned).collect()))
}

pub(crate) fn screening_response(screened: ScreeningResult, unread: Vec<String>) -> v1::ScreenNameResponse {
    let hit = |ScreenedHit { record, primary_name, is_former, hit }| v1::ScreeningHit {
        record: record.to_string(),
        primary_name,
        matched_name: hit.name.unwrap_or_default(),
        is_certain: hit.verdict == Verdict::Certain,
        is_former,
        score: hit.score.into(),
        reasons: hit.reasons.iter().map(canonical::to_vec).collect(),
    };
    let not_checked = screened.not_checked.map(|why| match why {
        NotChecked::NoName => v1::NotChecked::NoName,
        NotChecked::TooLong => v1::NotChecked::TooLong,
        NotChecked::UnknownLetters => v1::NotChecked::UnknownLetters,
        NotChecked::OnlyCommonWords => v1::NotChecked::OnlyCommonWords,
        NotChecked::OneWord => v1::NotChecked::OneWord,
    });
    v1::ScreenNameResponse {
        more_hits: screened.hits.len().saturating_sub(HITS_MAX) as u64,
        hits: screened.hits.into_iter().take(HITS_MAX).map(hit).collect(),
        not_checked: not_checked.map(Into::into),
        unread,
        entries_left_out: screened.left_out as u64,
        namesakes: screened.namesakes as u64,
        incomplete_lists: screened.incomplete_lists.iter().map(ToString::to_string).collect(),
    }
}
