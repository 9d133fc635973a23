//! Parses, converts and formats instants.

use comity_core::values::quarter::{Quarter, days_of};
use comity_import::text::plain_digits;
use comity_import::typed_date;
pub(crate) use comity_offline::local_time::{day_of, local_core, local_instant};
use jiff::civil::{Date, DateTime};
use jiff::tz::{Offset, TimeZone};
use jiff::{SignedDuration, Timestamp, ZonedDateTime};

/// The text is not an instant.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected an instant such as 2026-11-23T09:00:00Z, a time here such as 2026-11-23T09:00, a day such as 2026-11-23, or how long ago: 30m, 12h, 7d, 2w"
)]
pub(crate) struct InvalidInstant;

/// An instant from the command line. A duration means that long before now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TimeArgument(pub(crate) Timestamp);

impl std::str::FromStr for TimeArgument {
    type Err = InvalidInstant;

    fn from_str(text: &str) -> Result<Self, InvalidInstant> {
        parse(text, Timestamp::now(), &TimeZone::system())
            .map(Self)
            .or_else(|error| Ok(text.parse::<Whole>().map_err(|_| error)?.0))
    }
}

impl TimeArgument {
    /// Formats it in the local zone and in UTC, so that the user sees how it was understood.
    pub(crate) fn in_local_and_utc(self) -> String {
        in_both(self.0, TimeZone::system().to_offset(self.0))
    }
}

/// The inclusive end of a period, from the command line. A date means the end of that day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Last(pub(crate) Timestamp);

impl std::str::FromStr for Last {
    type Err = InvalidInstant;

    fn from_str(text: &str) -> Result<Self, InvalidInstant> {
        last(text, Timestamp::now(), &TimeZone::system())
            .map(Self)
            .or_else(|error| Ok(text.parse::<Whole>().map_err(|_| error)?.1))
    }
}

/// A whole day, month, quarter or year in the local zone, from the command line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Whole(pub(crate) TimeArgument, pub(crate) Last);

/// The text is not a period.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a quarter, a month or a year, such as \"Q4 2026\", \"December 2026\" or 2026")]
pub(crate) struct InvalidPeriod;

impl std::str::FromStr for Whole {
    type Err = InvalidPeriod;

    fn from_str(text: &str) -> Result<Self, InvalidPeriod> {
        let of_date = || days_of(typed_date(text).filter(|date| date.to.is_none() && !text.contains(':'))?.from);
        let days = text.parse().ok().map(Quarter::days).or_else(of_date).ok_or(InvalidPeriod)?;
        let (zone, now) = (TimeZone::system(), Timestamp::now());
        let ends = [parse(&days.start().to_string(), now, &zone), last(&days.end().to_string(), now, &zone)];
        let [Ok(first), Ok(last)] = ends else { return Err(InvalidPeriod) };
        Ok(Self(TimeArgument(first), Last(last)))
    }
}

fn last(text: &str, now: Timestamp, zone: &TimeZone) -> Result<Timestamp, InvalidInstant> {
    let Some(day) = day(text) else { return parse(text, now, zone) };
    let next = day.tomorrow().map_err(|_| InvalidInstant)?.to_zoned_datetime(zone.clone());
    let next = next.map_err(|_| InvalidInstant)?.timestamp();
    // The log's instants are whole microseconds.
    next.checked_sub(SignedDuration::from_micros(1)).map_err(|_| InvalidInstant)
}

/// The text is not an end time.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "expected an instant such as 2026-12-31T12:00:00Z, a time here such as 2026-12-31T12:00, a last day such as 2026-12-31, or how long from now: 12h, 30d, 8w"
)]
pub(crate) struct InvalidEnd;

/// An end time from the command line. A date means the end of that local day; a duration starts now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Until {
    at: Timestamp,
    /// The typed offset, or else the local one at that time.
    offset: Offset,
}

impl std::str::FromStr for Until {
    type Err = InvalidEnd;

    fn from_str(text: &str) -> Result<Self, InvalidEnd> {
        let here = TimeZone::system();
        // Round up to a whole second, because people read the instant and type it again.
        let now = Timestamp::from_second(Timestamp::now().as_second() + 1).map_err(|_| InvalidEnd)?;
        // Whole seconds, as it is shown to the user.
        let at = Timestamp::from_second(end(text, now, &here)?.as_second()).map_err(|_| InvalidEnd)?;
        Ok(Self { at, offset: typed_offset(text).unwrap_or_else(|| here.to_offset(at)) })
    }
}

impl Until {
    pub(crate) fn instant(self) -> Timestamp {
        self.at
    }

    /// Formats it with its own offset and in UTC.
    pub(crate) fn in_local_and_utc(self) -> String {
        format!("until {}", in_both(self.at, self.offset))
    }
}

/// Rewrites the zone of a typed time as an attached offset. Accepts `2026-12-31 12:00 +01:00`, and
/// `2026-12-31 12:00:00 CET` as tables show it.
fn with_offset(text: &str, here: &TimeZone) -> String {
    let text = plain_digits(text.trim()).into_owned();
    let text = with_plain_day(&text).unwrap_or(text);
    let Some((time, zone)) = text.rsplit_once(' ').filter(|(time, _)| time.contains(':')) else { return text };
    if zone.contains('/') {
        return format!("{}[{zone}]", time.trim_end());
    }
    let (time, zone) = (time.trim_end(), zone.to_uppercase());
    if zone.starts_with(['+', '-']) {
        return format!("{time}{zone}");
    }
    if matches!(zone.as_str(), "Z" | "UTC" | "GMT") {
        return format!("{time}Z");
    }
    let Ok(plain) = time.parse::<DateTime>() else { return text };
    // When clocks are put back, one hour occurs twice. The zone's abbreviation shows which one is meant.
    let both = [here.to_ambiguous_zoned_datetime(plain).earlier(), here.to_ambiguous_zoned_datetime(plain).later()];
    let meant = both.into_iter().flatten().find(|at| at.strftime("%Z").to_string() == zone);
    meant.map_or(text, |at| in_zone(at.timestamp(), at.offset()))
}

/// Rewrites the date in ISO form: `2027-01-05T12:00` for `5 January 2027, 12:00`. 24:00 is the start of the next day.
fn with_plain_day(text: &str) -> Option<String> {
    let colon = text.find(':')?;
    let (at, mark) = text.get(..colon)?.char_indices().rfind(|(_, c)| !c.is_ascii_digit())?;
    let (before, time) = text.split_at_checked(at + mark.len_utf8())?;
    let day = day(before.trim_end_matches(|c: char| matches!(c, 'T' | 't' | ',') || c.is_whitespace()))?;
    match time.strip_prefix("24:00") {
        Some(rest) => Some(format!("{}T00:00{}", day.tomorrow().ok()?, rest.strip_prefix(":00").unwrap_or(rest))),
        None => Some(format!("{day}T{time}")),
    }
}

/// The offset from UTC that a text states.
fn typed_offset(text: &str) -> Option<Offset> {
    let text = with_offset(text, &TimeZone::system());
    let text = text.as_str();
    let (_, time) = text.split_once(['T', 't', ' '])?;
    if let Ok(zoned) = text.parse::<ZonedDateTime>() {
        return Some(zoned.offset());
    }
    if time.ends_with(['Z', 'z']) {
        return Some(Offset::UTC);
    }
    // The offset is the difference from the same clock time in UTC.
    let (stated, plain) = (instant_of(text)?, text.parse::<DateTime>().ok()?);
    let seconds = plain.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp().duration_since(stated).as_secs();
    Offset::from_seconds(i32::try_from(seconds).ok()?).ok()
}

fn end(text: &str, now: Timestamp, zone: &TimeZone) -> Result<Timestamp, InvalidEnd> {
    if let Some(day) = day(text) {
        let next = day.tomorrow().map_err(|_| InvalidEnd)?;
        return next.to_zoned_datetime(zone.clone()).map(|zoned| zoned.timestamp()).map_err(|_| InvalidEnd);
    }
    let at = parse(text, now, zone).map_err(|_| InvalidEnd)?;
    // A duration was parsed as time before now, so reverse it.
    if is_span(text) { now.checked_add(at.until(now).map_err(|_| InvalidEnd)?).map_err(|_| InvalidEnd) } else { Ok(at) }
}

fn is_span(text: &str) -> bool {
    text.trim().ends_with(['s', 'm', 'h', 'd', 'w'])
}

/// Parses a date in any supported form. `None` if the text also has a time, which would be lost.
pub(crate) fn day(text: &str) -> Option<Date> {
    let text = text.trim();
    let has_time = text.contains(':') || text.as_bytes().get(10).is_some_and(|byte| matches!(byte, b'T' | b't'));
    let date = typed_date(text).filter(|date| !has_time && date.to.is_none() && !date.from.is_approximate())?.from;
    Date::new(date.year(), date.month()?, date.day()?).ok()
}

/// Parses an instant that includes its zone: an offset, `Z`, or a name in brackets.
fn instant_of(text: &str) -> Option<Timestamp> {
    let text = text.trim();
    text.parse().ok().or_else(|| text.parse::<ZonedDateTime>().ok().map(|zoned| zoned.timestamp()))
}

fn parse(text: &str, now: Timestamp, zone: &TimeZone) -> Result<Timestamp, InvalidInstant> {
    let text = with_offset(text, zone);
    let text = text.as_str();
    if let Some(instant) = instant_of(text) {
        return Ok(instant);
    }
    if let Some(day) = day(text) {
        return day.to_zoned_datetime(zone.clone()).map(|zoned| zoned.timestamp()).map_err(|_| InvalidInstant);
    }
    // A time without a zone is local, as a date is.
    let is_time_here =
        text.bytes().all(|byte| byte.is_ascii_digit() || matches!(byte, b'-' | b':' | b'.' | b'T' | b't' | b' '));
    let here = text.parse::<DateTime>().ok().filter(|_| is_time_here);
    if let Some(here) = here {
        return here.to_zoned_datetime(zone.clone()).map(|zoned| zoned.timestamp()).map_err(|_| InvalidInstant);
    }
    let unit = text.chars().last().ok_or(InvalidInstant)?;
    let number = text.strip_suffix(unit).ok_or(InvalidInstant)?;
    let seconds = match unit {
        's' => 1,
        'm' => 60,
        'h' => 3_600,
        'd' => 86_400,
        'w' => 7 * 86_400,
        _ => return Err(InvalidInstant),
    };
    if number.is_empty() || !number.bytes().all(|b| b.is_ascii_digit()) {
        return Err(InvalidInstant);
    }
    let seconds = number.parse::<i64>().ok().and_then(|n| n.checked_mul(seconds)).ok_or(InvalidInstant)?;
    now.checked_sub(SignedDuration::from_secs(seconds)).map_err(|_| InvalidInstant)
}

/// Rewrites an instant in the form that documents need, with its stated zone or else the local one.
pub(crate) fn with_zone(text: &str) -> Option<String> {
    let text = text.trim();
    if text.parse::<comity_core::Timestamp>().is_ok() || day(text).is_some() || is_span(text) {
        return None;
    }
    let here = TimeZone::system();
    let at = parse(text, Timestamp::now(), &here).ok()?;
    let offset = typed_offset(text).unwrap_or_else(|| here.to_offset(at));
    Some(in_zone(at, offset))
}

/// Formats an instant with an offset, and also in UTC if that differs.
fn in_both(at: Timestamp, meant: Offset) -> String {
    if meant == Offset::UTC { at.to_string() } else { format!("{}, which is {at}", in_zone(at, meant)) }
}

fn in_zone(at: Timestamp, offset: Offset) -> String {
    at.to_zoned_datetime(offset.to_time_zone()).strftime("%Y-%m-%dT%H:%M:%S%:z").to_string()
}

/// Formats an instant in the local zone; empty for `None`.
pub(crate) fn local(at: Option<Timestamp>) -> String {
    at.map(local_instant).unwrap_or_default()
}

/// Formats a list time in the local zone, labelled as list time.
pub(crate) fn by_list(at: Option<Timestamp>) -> String {
    at.map(|at| format!("{} (confirmed time)", local_instant(at))).unwrap_or_default()
}

/// Formats an instant in the local zone with its offset from UTC, so that readers need not know the zone's name.
pub(crate) fn format_local(at: Timestamp) -> String {
    at.to_zoned_datetime(TimeZone::system()).strftime("%Y-%m-%d %H:%M:%S%:z").to_string()
}

/// Formats an instant in the local zone, without seconds, for narrow columns; empty for `None`.
pub(crate) fn minute(at: Option<Timestamp>) -> String {
    let text = |at: Timestamp| at.to_zoned_datetime(TimeZone::system()).strftime("%Y-%m-%d %H:%M %Z").to_string();
    at.map(text).unwrap_or_default()
}

/// Formats a duration with its two largest units.
pub(crate) fn span(seconds: i64) -> String {
    let seconds = seconds.max(0);
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3_600 % 24, seconds / 60 % 60);
    match (days, hours, minutes) {
        (0, 0, 0) => format!("{seconds} s"),
        (0, 0, minutes) => format!("{minutes} min {} s", seconds % 60),
        (0, hours, minutes) => format!("{hours} h {minutes} min"),
        (days, hours, _) => format!("{days} d {hours} h"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_instants_days_and_ages() {
        let now: Timestamp = "2026-11-23T12:00:00Z".parse().unwrap();
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        for (text, expected) in [
            ("2026-11-20T08:00:00Z", "2026-11-20T08:00:00Z"),
            ("2026-11-20T08:00:00+02:00", "2026-11-20T06:00:00Z"),
            ("2026-11-20T08:00:00", "2026-11-20T07:00:00Z"),
            ("2026-11-20T08:00", "2026-11-20T07:00:00Z"),
            (" 2026-11-20 08:00:05 ", "2026-11-20T07:00:05Z"),
            ("2026-11-20 08:00+05:30", "2026-11-20T02:30:00Z"),
            ("2026-11-20", "2026-11-19T23:00:00Z"),
            ("20 Nov 2026", "2026-11-19T23:00:00Z"),
            ("20.11.2026", "2026-11-19T23:00:00Z"),
            ("٢٠٢٦-١١-٢٠", "2026-11-19T23:00:00Z"),
            ("٢٠٢٦-١١-٢٠ ٠٨:٠٠", "2026-11-20T07:00:00Z"),
            ("2026-11-20T00:00", "2026-11-19T23:00:00Z"),
            ("90s", "2026-11-23T11:58:30Z"),
            ("30m", "2026-11-23T11:30:00Z"),
            ("12h", "2026-11-23T00:00:00Z"),
            ("7d", "2026-11-16T12:00:00Z"),
            ("2w", "2026-11-09T12:00:00Z"),
        ] {
            assert_eq!(parse(text, now, &zone).unwrap().to_string(), expected, "{text}");
        }
        for text in [
            "",
            "d",
            "7",
            "-7d",
            "+7d",
            "7 d",
            "7x",
            "1.5h",
            "yesterday",
            "2026-13-01",
            "11/12/2026",
            "99999999999999999d",
            "7é",
        ] {
            assert_eq!(parse(text, now, &zone), Err(InvalidInstant), "{text}");
        }
    }

    #[test]
    fn a_time_is_taken_as_tables_and_other_programs_write_it() {
        let paris = TimeZone::get("Europe/Paris").unwrap();
        for (text, expected) in [
            ("2026-11-20 08:00:05 UTC", "2026-11-20T08:00:05Z"),
            ("2026-11-20 08:00:05 +0530", "2026-11-20T02:30:05Z"),
            ("2026-11-20 08:00:05 CET", "2026-11-20T07:00:05Z"),
            ("2026-10-25 02:30:00 CEST", "2026-10-25T00:30:00Z"),
            ("2026-10-25 02:30:00 CET", "2026-10-25T01:30:00Z"),
            ("5 Jan 2027 12:00", "2027-01-05T11:00:00Z"),
            ("5 janvier 2027, 12:00", "2027-01-05T11:00:00Z"),
            ("2027/01/05 12:00:30 +0530", "2027-01-05T06:30:30Z"),
            ("2027-07-05 12:00 Europe/Paris", "2027-07-05T10:00:00Z"),
            ("4 March 2027, 24:00", "2027-03-04T23:00:00Z"),
            ("2027-03-04T24:00:00Z", "2027-03-05T00:00:00Z"),
        ] {
            assert_eq!(parse(text, Timestamp::UNIX_EPOCH, &paris).unwrap().to_string(), expected, "{text}");
        }
        // EST is ambiguous, and is not the local zone.
        assert_eq!(parse("2026-11-20 08:00 EST", Timestamp::UNIX_EPOCH, &paris), Err(InvalidInstant));
        // The fifth of April, or the fourth of May.
        assert_eq!(parse("5/4/2027 12:00", Timestamp::UNIX_EPOCH, &paris), Err(InvalidInstant));
    }

    #[test]
    fn the_last_day_of_a_period_is_included() {
        let now: Timestamp = "2026-11-23T12:00:00Z".parse().unwrap();
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        for (text, expected) in [
            ("2026-11-20", "2026-11-20T22:59:59.999999Z"),
            ("2026-11-20T12:30", "2026-11-20T11:30:00Z"),
            ("2026-11-20T12:30:15+05:30", "2026-11-20T07:00:15Z"),
            ("2026-11-20T08:00:00Z", "2026-11-20T08:00:00Z"),
            ("2h", "2026-11-23T10:00:00Z"),
        ] {
            assert_eq!(last(text, now, &zone).unwrap().to_string(), expected, "{text}");
        }
        assert_eq!(last("9999-12-31", now, &zone), Err(InvalidInstant));
    }

    #[test]
    fn an_end_is_a_whole_day_or_a_span_from_now() {
        let now: Timestamp = "2026-11-23T12:00:00Z".parse().unwrap();
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        for (text, expected) in [
            ("2026-12-31T08:00:00Z", "2026-12-31T08:00:00Z"),
            ("2026-12-31", "2026-12-31T23:00:00Z"),
            ("December 31, 2026", "2026-12-31T23:00:00Z"),
            ("2026-12-31 00:00", "2026-12-30T23:00:00Z"),
            ("2026-12-31T12:00", "2026-12-31T11:00:00Z"),
            ("2026-12-20T04:29:35+05:30", "2026-12-19T22:59:35Z"),
            ("90s", "2026-11-23T12:01:30Z"),
            ("12h", "2026-11-24T00:00:00Z"),
            ("2w", "2026-12-07T12:00:00Z"),
        ] {
            assert_eq!(end(text, now, &zone).unwrap().to_string(), expected, "{text}");
        }
        for text in ["", "d", "-7d", "tomorrow", "2026-13-01"] {
            assert_eq!(end(text, now, &zone), Err(InvalidEnd), "{text}");
        }
    }

    #[test]
    fn an_end_is_shown_in_the_zone_in_which_it_was_typed() {
        for (text, expected) in [
            ("2026-12-20T04:29:35+05:30", "until 2026-12-20T04:29:35+05:30, which is 2026-12-19T22:59:35Z"),
            ("2026-12-20T04:29:35Z", "until 2026-12-20T04:29:35Z"),
            ("2026-12-20T04:29:35.7Z", "until 2026-12-20T04:29:35Z"),
        ] {
            assert_eq!(text.parse::<Until>().unwrap().in_local_and_utc(), expected);
        }
    }
}
