//! The size of the node's data on each of the last days, and the growth that follows from it.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;

use comity_core::messages::disk_usage::DiskUsage;
use comity_core::values::canonical;
use comity_system::file;
use serde::{Deserialize, Serialize};

/// In the data folder. If it is lost, the growth is measured again.
const FILE: &str = "disk-usage.json";
const DAY_S: u64 = 86_400;
/// The samples of a month.
const SAMPLES_MAX: usize = 31;

/// For the path of each disk, samples at least a day apart, the oldest first.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct Samples(BTreeMap<String, Vec<Sample>>);

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Sample {
    at_s: u64,
    bytes: u64,
}

impl Samples {
    /// Empty if the file is missing or damaged.
    pub(super) fn read(data_dir: &Path) -> Self {
        fs::read(data_dir.join(FILE)).ok().and_then(|bytes| canonical::from_slice(&bytes).ok()).unwrap_or_default()
    }

    pub(super) fn write(&self, data_dir: &Path) -> io::Result<()> {
        file::write(&data_dir.join(FILE), &canonical::to_vec(self), file::PRIVATE)
    }

    /// Adds the growth and the forecast to disks that were measured just now. Returns whether it has taken a new sample.
    pub(super) fn estimate(&mut self, disks: &mut [DiskUsage], now_s: u64) -> bool {
        let mut has_new = false;
        for disk in disks {
            let now = Sample { at_s: now_s, bytes: disk.bytes };
            let samples = self.0.entry(disk.path.clone().unwrap_or_default()).or_default();
            // The clock may have been ahead.
            samples.retain(|sample| sample.at_s <= now_s.saturating_add(DAY_S));
            if samples.last().is_none_or(|last| now_s.saturating_sub(last.at_s) >= DAY_S) {
                samples.push(now);
                samples.drain(..samples.len().saturating_sub(SAMPLES_MAX));
                has_new = true;
            }
            disk.measured_days = samples.first().map_or(0, |first| now_s.saturating_sub(first.at_s) / DAY_S);
            disk.growth_bytes_per_day = growth_per_day(samples, now);
            disk.full_in_days =
                disk.free_bytes.zip(disk.growth_bytes_per_day).and_then(|(free, growth)| free.checked_div(growth));
        }
        has_new
    }
}

/// The higher of two rates. The mean includes rare large writes, such as imports. The median day is not lowered by space that came back.
fn growth_per_day(samples: &[Sample], now: Sample) -> Option<u64> {
    let mean = rate(*samples.first()?, now)?;
    let mut days: Vec<u64> = samples.iter().zip(samples.iter().skip(1)).filter_map(|(a, b)| rate(*a, *b)).collect();
    days.sort_unstable();
    Some(mean.max(days.get(days.len() / 2).copied().unwrap_or(0)))
}

/// Bytes a day. `None` for less than a day.
fn rate(from: Sample, to: Sample) -> Option<u64> {
    let seconds = to.at_s.checked_sub(from.at_s).filter(|seconds| *seconds >= DAY_S)?;
    Some(to.bytes.saturating_sub(from.bytes).saturating_mul(DAY_S) / seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The growth and the days left on a disk with 1,000 free bytes.
    fn estimate(samples: &mut Samples, hours: u64, bytes: u64) -> Option<(u64, u64)> {
        let mut disks = [DiskUsage { bytes, free_bytes: Some(1_000), ..DiskUsage::default() }];
        samples.estimate(&mut disks, hours * 3_600);
        disks[0].growth_bytes_per_day.zip(disks[0].full_in_days)
    }

    #[test]
    fn the_growth_is_known_after_a_day_also_over_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let mut samples = Samples::read(folder.path());
        assert_eq!(estimate(&mut samples, 0, 100), None);
        assert_eq!(estimate(&mut samples, 23, 120), None);
        samples.write(folder.path()).unwrap();
        assert_eq!(estimate(&mut Samples::read(folder.path()), 48, 140), Some((20, 50)));
        fs::write(folder.path().join(FILE), "{").unwrap();
        assert_eq!(estimate(&mut Samples::read(folder.path()), 48, 140), None);
    }

    #[test]
    fn space_that_came_back_does_not_hide_the_growth_and_a_large_write_counts() {
        let mut samples = Samples::default();
        for (day, bytes) in (0..).zip([9_000, 100, 110]) {
            estimate(&mut samples, day * 24, bytes);
        }
        assert_eq!(estimate(&mut samples, 72, 120), Some((10, 100)));
        for day in 4..100 {
            estimate(&mut samples, day * 24, 120);
        }
        assert_eq!(estimate(&mut samples, 2_400, 3_120), Some((100, 10)));
    }

    #[test]
    fn samples_of_a_clock_that_was_ahead_are_dropped() {
        let mut samples = Samples::default();
        estimate(&mut samples, 9_000, 100);
        assert_eq!(estimate(&mut samples, 0, 100), None);
        assert_eq!(estimate(&mut samples, 24, 200), Some((100, 10)));
    }
}
