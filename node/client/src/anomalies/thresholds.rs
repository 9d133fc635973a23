//! Parses the thresholds file of `comity audit anomalies`.

use comity_core::audit::anomaly::{
    DenialRun, FirstTimeReader, MassExport, OutOfHours, PolicyChangeThenReads, Rules, WINDOW_MAX,
};
use jiff::civil::Time;
use jiff::tz::TimeZone;
use serde::Deserialize;

/// Every key with its comment, at its default.
pub const EXAMPLE: &str = include_str!("thresholds.toml");

const MINUTE_MICROS: i64 = 60 * 1_000_000;
/// The longest window or baseline: ten years.
const DAYS_MAX: u32 = 3_660;

/// Which key is wrong, and what was expected.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidThresholds(String);

/// The defaults, with working hours in this zone.
pub fn usual(zone: TimeZone) -> Rules {
    // INVARIANT: the defaults are valid, as a test shows.
    let rules = parse("").unwrap_or_default();
    Rules { out_of_hours: rules.out_of_hours.map(|rule| OutOfHours { zone, ..rule }), ..rules }
}

/// The rules of a file. Each key that it leaves out has its default.
///
/// # Errors
/// The first wrong key.
pub fn parse(text: &str) -> Result<Rules, InvalidThresholds> {
    let file: File = toml::from_str(text).map_err(|e| InvalidThresholds(e.to_string().trim_end().to_owned()))?;
    Ok(Rules {
        first_time_reader: file.first_time_reader.rule()?,
        out_of_hours: file.out_of_hours.rule()?,
        denial_run: file.denial_run.rule()?,
        mass_export: file.mass_export.rule()?,
        policy_change_then_reads: file.policy_change_then_reads.rule()?,
        older_key: file.older_key.enabled,
    })
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct File {
    first_time_reader: FirstTimeReaderSection,
    out_of_hours: OutOfHoursSection,
    denial_run: DenialRunSection,
    mass_export: MassExportSection,
    policy_change_then_reads: PolicyChangeSection,
    older_key: OlderKeySection,
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct OlderKeySection {
    enabled: bool,
}

impl Default for OlderKeySection {
    fn default() -> Self {
        Self { enabled: true }
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct FirstTimeReaderSection {
    enabled: bool,
    baseline_days: u32,
}

impl Default for FirstTimeReaderSection {
    fn default() -> Self {
        Self { enabled: true, baseline_days: 30 }
    }
}

impl FirstTimeReaderSection {
    fn rule(&self) -> Result<Option<FirstTimeReader>, InvalidThresholds> {
        let days = within("first_time_reader.baseline_days", self.baseline_days, DAYS_MAX)?;
        let rule = FirstTimeReader { baseline_micros: i64::from(days) * 24 * 60 * MINUTE_MICROS };
        Ok(self.enabled.then_some(rule))
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct OutOfHoursSection {
    enabled: bool,
    zone: String,
    days: Vec<Day>,
    from: String,
    to: String,
    reads: u32,
    window_minutes: u32,
}

#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Day {
    Mon,
    Tue,
    Wed,
    Thu,
    Fri,
    Sat,
    Sun,
}

impl Default for OutOfHoursSection {
    fn default() -> Self {
        Self {
            enabled: true,
            zone: "UTC".to_owned(),
            days: vec![Day::Mon, Day::Tue, Day::Wed, Day::Thu, Day::Fri],
            from: "07:00".to_owned(),
            to: "20:00".to_owned(),
            reads: 20,
            window_minutes: 60,
        }
    }
}

impl OutOfHoursSection {
    fn rule(&self) -> Result<Option<OutOfHours>, InvalidThresholds> {
        let zone = TimeZone::get(&self.zone).map_err(|_| {
            let problem = "expected a zone of the IANA database that this machine knows, as Europe/Paris";
            InvalidThresholds(format!("out_of_hours.zone: `{}`: {problem}", self.zone))
        })?;
        let (from_minute, to_minute) = (minute("from", &self.from)?, minute("to", &self.to)?);
        if from_minute >= to_minute {
            return Err(InvalidThresholds(
                "out_of_hours.to: expected a time after out_of_hours.from on the same day".to_owned(),
            ));
        }
        let mut days = [false; 7];
        for day in &self.days {
            if let Some(works) = days.get_mut(*day as usize) {
                *works = true;
            }
        }
        let rule = OutOfHours {
            zone,
            days,
            from_minute,
            to_minute,
            reads: threshold("out_of_hours.reads", self.reads)?,
            window_micros: window("out_of_hours.window_minutes", self.window_minutes)?,
        };
        Ok(self.enabled.then_some(rule))
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct DenialRunSection {
    enabled: bool,
    denials: u32,
    window_minutes: u32,
}

impl Default for DenialRunSection {
    fn default() -> Self {
        Self { enabled: true, denials: 5, window_minutes: 10 }
    }
}

impl DenialRunSection {
    fn rule(&self) -> Result<Option<DenialRun>, InvalidThresholds> {
        let rule = DenialRun {
            denials: threshold("denial_run.denials", self.denials)?,
            window_micros: window("denial_run.window_minutes", self.window_minutes)?,
        };
        Ok(self.enabled.then_some(rule))
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct MassExportSection {
    enabled: bool,
    records_by_person: u32,
    records_to_partner: u32,
    window_minutes: u32,
}

impl Default for MassExportSection {
    fn default() -> Self {
        Self { enabled: true, records_by_person: 100, records_to_partner: 500, window_minutes: 60 }
    }
}

impl MassExportSection {
    fn rule(&self) -> Result<Option<MassExport>, InvalidThresholds> {
        let rule = MassExport {
            by_person: threshold("mass_export.records_by_person", self.records_by_person)?,
            to_partner: threshold("mass_export.records_to_partner", self.records_to_partner)?,
            window_micros: window("mass_export.window_minutes", self.window_minutes)?,
        };
        Ok(self.enabled.then_some(rule))
    }
}

#[derive(Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct PolicyChangeSection {
    enabled: bool,
    records: u32,
    window_minutes: u32,
}

impl Default for PolicyChangeSection {
    fn default() -> Self {
        Self { enabled: true, records: 10, window_minutes: 60 }
    }
}

impl PolicyChangeSection {
    fn rule(&self) -> Result<Option<PolicyChangeThenReads>, InvalidThresholds> {
        let rule = PolicyChangeThenReads {
            records: threshold("policy_change_then_reads.records", self.records)?,
            window_micros: window("policy_change_then_reads.window_minutes", self.window_minutes)?,
        };
        Ok(self.enabled.then_some(rule))
    }
}

fn within(key: &str, value: u32, most: u32) -> Result<u32, InvalidThresholds> {
    if (1..=most).contains(&value) { Ok(value) } else { Err(InvalidThresholds(format!("{key}: expected 1 to {most}"))) }
}

fn threshold(key: &str, value: u32) -> Result<u64, InvalidThresholds> {
    within(key, value, u32::try_from(WINDOW_MAX).unwrap_or(u32::MAX)).map(u64::from)
}

fn window(key: &str, minutes: u32) -> Result<i64, InvalidThresholds> {
    Ok(i64::from(within(key, minutes, DAYS_MAX * 24 * 60)?) * MINUTE_MICROS)
}

/// Parses a time of day into minutes since midnight. 24:00 is allowed.
fn minute(key: &str, text: &str) -> Result<u16, InvalidThresholds> {
    if text == "24:00" {
        return Ok(24 * 60);
    }
    let problem = || InvalidThresholds(format!("out_of_hours.{key}: `{text}`: expected a time of the day as 07:00"));
    let time: Time = text.parse().map_err(|_| problem())?;
    u16::try_from(i32::from(time.hour()) * 60 + i32::from(time.minute())).map_err(|_| problem())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_example_has_every_key_with_its_default() {
        let (example, none) = (parse(EXAMPLE).unwrap(), parse("").unwrap());
        assert_eq!(format!("{example:?}"), format!("{none:?}"));
        let file: toml::Table = EXAMPLE.parse().unwrap();
        let keys: usize = file.values().map(|section| section.as_table().unwrap().len()).sum();
        assert_eq!((file.len(), keys), (6, 2 + 7 + 3 + 4 + 3 + 1));
        // Each key has a comment before it.
        for line in EXAMPLE.lines().filter(|line| line.contains(" = ")) {
            assert!(line.starts_with("enabled") || !line.starts_with(' '), "{line}");
        }
    }

    #[test]
    fn mistakes_are_named() {
        for (text, words) in [
            ("[denial_runs]", vec!["denial_runs", "expected"]),
            ("[denial_run]\nreads = 3", vec!["reads", "denials"]),
            ("[denial_run]\ndenials = 0", vec!["denial_run.denials", "1 to 10000"]),
            ("[mass_export]\nrecords_by_person = 10001", vec!["mass_export.records_by_person"]),
            ("[out_of_hours]\nzone = \"Mars/Base\"", vec!["out_of_hours.zone", "Mars/Base", "Europe/Paris"]),
            ("[out_of_hours]\nfrom = \"7\"", vec!["out_of_hours.from", "07:00"]),
            ("[out_of_hours]\nfrom = \"21:00\"", vec!["out_of_hours.to", "after"]),
            ("[out_of_hours]\ndays = [\"montag\"]", vec!["montag", "mon"]),
            ("[first_time_reader]\nbaseline_days = -1", vec!["baseline_days"]),
            ("not toml", vec!["not toml"]),
        ] {
            let failure = parse(text).unwrap_err();
            for word in words {
                assert!(failure.0.contains(word), "{text}: `{word}` in {failure}");
            }
        }
    }

    #[test]
    fn a_rule_can_be_switched_off_and_a_threshold_moved() {
        let rules = parse("[denial_run]\nenabled = false\n[mass_export]\nrecords_by_person = 3").unwrap();
        assert!(rules.denial_run.is_none());
        assert_eq!(rules.mass_export.unwrap().by_person, 3);
        assert_eq!(rules.mass_export.unwrap().to_partner, 500);
    }
}
