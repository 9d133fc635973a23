//! The rules and their thresholds.

use std::fmt;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Rule {
    /// Somebody reads records after a long time without reading any.
    FirstTimeReader,
    /// Many reads outside working hours.
    OutOfHours,
    /// Many refused accesses in a row.
    DenialRun,
    /// A person reads, or a partner is sent, many records in a short time.
    MassExport,
    /// After a policy was changed, many records are read for the first time.
    PolicyChangeThenReads,
    /// A person's older key is used after a newer one.
    OlderKey,
}

impl Rule {
    pub const ALL: [Self; 6] = [
        Self::FirstTimeReader,
        Self::OutOfHours,
        Self::DenialRun,
        Self::MassExport,
        Self::PolicyChangeThenReads,
        Self::OlderKey,
    ];

    /// The name in the file of thresholds.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::FirstTimeReader => "first_time_reader",
            Self::OutOfHours => "out_of_hours",
            Self::DenialRun => "denial_run",
            Self::MassExport => "mass_export",
            Self::PolicyChangeThenReads => "policy_change_then_reads",
            Self::OlderKey => "older_key",
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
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
    /// It has no threshold.
    pub older_key: bool,
}

/// Finds readers who had not read for `baseline_micros`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FirstTimeReader {
    pub baseline_micros: i64,
}

/// Finds people who read more than `reads` times within a window, outside working hours.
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
