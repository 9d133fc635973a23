//! The field for the last day on which a partner has a record.

use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp};

use crate::language::Language;
use crate::language::texts::texts;
use crate::language::time_zone;
use crate::layout::parts::Field;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    label: "Last day of access (optional)", "Dernier jour d’accès (facultatif)";
    hint: "For example, 31 March 2030. Leave it blank if access should not expire.",
        "Par exemple : 31 mars 2030. Laissez ce champ vide si l’accès ne doit pas expirer.";
    past: "Enter today’s date or a later one.", "Saisissez la date du jour ou une date ultérieure.";
} }

pub(super) const FIELD: &str = "until";
/// The hidden field with the instant whose day the field was filled with.
pub(super) const PRESENT_END: &str = "present_end";

/// The field, filled with the last day before `end`.
pub(super) fn field(context: &RequestContext, end: Option<Timestamp>) -> Field {
    let words = Words::of(context.language);
    let day = end.and_then(|end| last_day(context.language, end, time_zone::local()));
    context.field(FIELD, words.label).hint(words.hint).value(day.unwrap_or_default())
}

/// The end of the day that was typed. `None` if none was.
pub(super) fn typed_end(context: &RequestContext) -> Result<Option<Timestamp>, &'static str> {
    let present = context.typed(PRESENT_END).parse().ok();
    end_of(context.language, context.typed(FIELD), present, Timestamp::now(), time_zone::local())
}

fn last_day(language: Language, end: Timestamp, zone: TimeZone) -> Option<String> {
    let last_instant = end.checked_sub(SignedDuration::from_nanos(1)).ok()?;
    Some(language.day(last_instant.to_zoned_datetime(zone).date()))
}

fn end_of(
    language: Language,
    text: &str,
    present: Option<Timestamp>,
    now: Timestamp,
    zone: TimeZone,
) -> Result<Option<Timestamp>, &'static str> {
    if text.is_empty() {
        return Ok(None);
    }
    // A share that ends at noon must not get longer because its day was left in the field.
    let unchanged = present.filter(|end| last_day(language, *end, zone.clone()).as_deref() == Some(text));
    let next_day = language.read_day(text)?.tomorrow().and_then(|day| day.to_zoned_datetime(zone));
    let end = unchanged.or(next_day.ok().map(|day| day.timestamp()));
    end.filter(|end| *end > now).map(Some).ok_or(Words::of(language).past)
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: &str = "2027-03-04T23:00:00Z";

    #[test]
    fn the_last_day_is_included_and_is_not_in_the_past() {
        let end = |text| end_of(Language::English, text, None, NOW.parse().unwrap(), TimeZone::UTC);
        assert_eq!(end("4 March 2027"), Ok(Some("2027-03-05T00:00:00Z".parse().unwrap())));
        assert_eq!(end(""), Ok(None));
        assert!(end("3 March 2027").is_err());
        assert!(end("soon").is_err());
    }

    #[test]
    fn a_day_that_is_left_as_it_was_filled_in_keeps_the_present_end() {
        for language in [Language::English, Language::French] {
            for present in ["2027-04-01T00:00:00Z", "2027-04-01T12:00:00Z"] {
                let present: Timestamp = present.parse().unwrap();
                let end = |text| end_of(language, text, Some(present), NOW.parse().unwrap(), TimeZone::UTC);
                let filled = last_day(language, present, TimeZone::UTC).unwrap();
                assert_eq!(end(&filled), Ok(Some(present)));
                assert_eq!(end("2027-05-01"), Ok("2027-05-02T00:00:00Z".parse().ok()));
            }
        }
    }
}
