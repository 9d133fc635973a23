//! How much room a node's data takes on a disk, how fast that grows, and when the disk will be full.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::messages::warning::Warning;
use crate::values::count::counted;

/// A warning is given this many days before a disk is full.
pub const DISK_WARNED_DAYS: u64 = 42;

/// A node's data on one disk, or in PostgreSQL.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskUsage {
    /// The node's first folder or file on the disk. `None` for PostgreSQL.
    pub path: Option<String>,
    /// The size of the node's own data.
    pub bytes: u64,
    /// `None` for PostgreSQL, and for a file system without a fixed size.
    pub free_bytes: Option<u64>,
    /// `None` until it was measured for a day.
    pub growth_bytes_per_day: Option<u64>,
    /// Over how many days the growth was measured.
    pub measured_days: u64,
    /// `None` if the growth or the free space is unknown, or nothing grows.
    pub full_in_days: Option<u64>,
}

impl DiskUsage {
    /// The warning, if the disk will be full soon.
    pub fn warning(&self) -> Option<Warning> {
        let days = self.full_in_days.filter(|days| *days <= DISK_WARNED_DAYS)?;
        Some(Warning::DiskFullSoon { path: self.path.clone()?, free_bytes: self.free_bytes?, days })
    }

    /// The size and the free space, for people.
    pub fn size_text(&self) -> String {
        let free = self.free_bytes.map(|free| format!(", {} free", ByteSize(free))).unwrap_or_default();
        format!("{} in {}{free}", ByteSize(self.bytes), self.path.as_deref().unwrap_or("PostgreSQL"))
    }

    /// The growth and the forecast, for people.
    pub fn growth_text(&self) -> String {
        let Some(growth) = self.growth_bytes_per_day else {
            return "not known yet: it was measured for less than a day".to_owned();
        };
        let full = match self.full_in_days {
            None => String::new(),
            Some(0) => "; full within a day".to_owned(),
            Some(days @ 1..730) => format!("; full in about {}", counted(days, "day")),
            Some(days @ 730..36_500) => format!("; full in about {} years", days / 365),
            Some(_) => "; room for more than 100 years".to_owned(),
        };
        format!("{} a day, measured over {}{full}", ByteSize(growth), counted(self.measured_days, "day"))
    }
}

/// A number of bytes for people, in powers of 1,000: `1.5 GB`.
#[derive(Debug, Clone, Copy)]
pub struct ByteSize(pub u64);

impl fmt::Display for ByteSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let units = [(1_000_000_000_000, "TB"), (1_000_000_000, "GB"), (1_000_000, "MB"), (1_000, "kB")];
        match units.into_iter().find(|(bytes, _)| self.0 >= *bytes) {
            Some((bytes, unit)) => write!(f, "{}.{} {unit}", self.0 / bytes, self.0 % bytes * 10 / bytes),
            None => f.write_str(&counted(self.0, "byte")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_says_what_is_known_of_it_and_warns_weeks_before_it_is_full() {
        let mut disk = DiskUsage { bytes: 1_590_000, ..DiskUsage::default() };
        assert_eq!(disk.size_text(), "1.5 MB in PostgreSQL");
        assert!(disk.growth_text().starts_with("not known yet"));
        (disk.path, disk.free_bytes) = (Some("/data".to_owned()), Some(43_000));
        (disk.growth_bytes_per_day, disk.measured_days, disk.full_in_days) = (Some(999), 1, Some(43));
        assert_eq!(disk.size_text(), "1.5 MB in /data, 43.0 kB free");
        assert_eq!(disk.growth_text(), "999 bytes a day, measured over 1 day; full in about 43 days");
        assert_eq!(disk.warning(), None);
        disk.full_in_days = Some(42);
        assert!(matches!(disk.warning(), Some(Warning::DiskFullSoon { days: 42, .. })));
    }
}
