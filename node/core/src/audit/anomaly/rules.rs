//! The rules and their thresholds.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Serialize, Serializer};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rule {
    /// Somebody reads records after a long time without reading any.
    FirstTimeReader,
    /// Many records are read outside working hours.
    OutOfHours,
    /// Many refused accesses in a row.
    DenialRun,
    /// A person reads, or a partner is sent, many records in a short time.
    MassExport,
    /// After a policy was changed, many records are read for the first time.
    PolicyChangeThenReads,
    /// A person's older key is used after a newer one.
    OlderKey,
    /// A person first uses another port, with a key that their name has never used.
    KeyOnOtherPort,
}

impl Rule {
    /// The gravest first. Two holders of a name can defeat the rule of two people. A first use of another port and a
    /// new reader mostly have a plain explanation.
    pub const ALL: [Self; 7] = [
        Self::OlderKey,
        Self::MassExport,
        Self::OutOfHours,
        Self::PolicyChangeThenReads,
        Self::KeyOnOtherPort,
        Self::DenialRun,
        Self::FirstTimeReader,
    ];

    /// The name in findings, and in the file of thresholds.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::FirstTimeReader => "first_time_reader",
            Self::OutOfHours => "out_of_hours",
            Self::DenialRun => "denial_run",
            Self::MassExport => "mass_export",
            Self::PolicyChangeThenReads => "policy_change_then_reads",
            Self::OlderKey => "older_key",
            Self::KeyOnOtherPort => "key_on_other_port",
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for Rule {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// A rule as it was applied, for a report.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct AppliedRule {
    pub rule: Rule,
    pub enabled: bool,
    /// By their keys in the file of thresholds.
    pub settings: BTreeMap<&'static str, String>,
}

impl Rules {
    /// Every rule, also those that are off.
    pub fn applied(&self) -> Vec<AppliedRule> {
        let applied = |rule| {
            let settings = self.settings(rule);
            AppliedRule { rule, enabled: settings.is_some(), settings: settings.into_iter().flatten().collect() }
        };
        Rule::ALL.map(applied).into()
    }

    fn settings(&self, rule: Rule) -> Option<Vec<(&'static str, String)>> {
        const MINUTE_MICROS: i64 = 60_000_000;
        const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
        let window = |micros: i64| ("window_minutes", (micros / MINUTE_MICROS).to_string());
        let time = |minute: u16| format!("{:02}:{:02}", minute / 60, minute % 60);
        Some(match rule {
            Rule::FirstTimeReader => {
                let days = self.first_time_reader?.baseline_micros / (24 * 60 * MINUTE_MICROS);
                vec![("baseline_days", days.to_string())]
            }
            Rule::OutOfHours => {
                let rule = self.out_of_hours.as_ref()?;
                let days = DAYS.into_iter().zip(rule.days).filter(|(_, works)| *works).map(|(day, _)| day);
                vec![
                    ("zone", rule.zone.iana_name().unwrap_or("local").to_owned()),
                    ("days", Vec::from_iter(days).join(" ")),
                    ("from", time(rule.from_minute)),
                    ("to", time(rule.to_minute)),
                    ("reads", rule.reads.to_string()),
                    window(rule.window_micros),
                ]
            }
            Rule::DenialRun => {
                let DenialRun { denials, window_micros } = self.denial_run?;
                vec![("denials", denials.to_string()), window(window_micros)]
            }
            Rule::MassExport => {
                let MassExport { by_person, to_partner, window_micros } = self.mass_export?;
                let by_person = ("records_by_person", by_person.to_string());
                vec![by_person, ("records_to_partner", to_partner.to_string()), window(window_micros)]
            }
            Rule::PolicyChangeThenReads => {
                let PolicyChangeThenReads { records, window_micros } = self.policy_change_then_reads?;
                vec![("records", records.to_string()), window(window_micros)]
            }
            Rule::OlderKey | Rule::KeyOnOtherPort => self.older_key.then(Vec::new)?,
        })
    }
}

/// The thresholds. A rule that is `None` is off.
#[derive(Debug, Clone, Default)]
pub struct Rules {
    pub first_time_reader: Option<FirstTimeReader>,
    pub out_of_hours: Option<OutOfHours>,
    pub denial_run: Option<DenialRun>,
    pub mass_export: Option<MassExport>,
    pub policy_change_then_reads: Option<PolicyChangeThenReads>,
    /// Both rules on keys. They have no threshold.
    pub older_key: bool,
}

/// Finds readers who had not read for `baseline_micros`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FirstTimeReader {
    pub baseline_micros: i64,
}

/// Finds people who read more than `reads` records within a window, outside working hours.
#[derive(Debug, Clone)]
pub struct OutOfHours {
    pub zone: jiff::tz::TimeZone,
    /// The working days, from Monday to Sunday.
    pub days: [bool; 7],
    /// The beginning of work, in minutes after midnight.
    pub from_minute: u16,
    /// The end of work.
    pub to_minute: u16,
    pub reads: u64,
    pub window_micros: i64,
}

/// Finds identities or addresses that were refused at least `denials` times in a row within a window.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DenialRun {
    pub denials: u64,
    pub window_micros: i64,
}

/// Finds many different records within a window.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MassExport {
    /// More than this, read by one person.
    pub by_person: u64,
    /// More than this, released to one partner.
    pub to_partner: u64,
    pub window_micros: i64,
}

/// After a policy for a party was changed, finds more than `records` new records that were sent to it. After clearances were changed,
/// finds people who read more than `records` new records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PolicyChangeThenReads {
    pub records: u64,
    pub window_micros: i64,
}
