//! The findings of the rules that count accesses within a window.

use crate::audit::anomaly::finding::{Finding, Identity, span};
use crate::audit::anomaly::rules::{DenialRun, MassExport, OutOfHours, Rule};
use crate::audit::anomaly::track::Episode;
use crate::values::count::counted;
use crate::values::timestamp::Timestamp;

impl OutOfHours {
    pub(super) fn is_at_work(&self, at: Timestamp) -> bool {
        let local = at.to_jiff().to_zoned_datetime(self.zone.clone());
        let minute = u16::try_from(i32::from(local.hour()) * 60 + i32::from(local.minute())).unwrap_or_default();
        let day = usize::try_from(local.weekday().to_monday_zero_offset()).unwrap_or_default();
        self.days.get(day).copied().unwrap_or_default() && (self.from_minute..self.to_minute).contains(&minute)
    }

    pub(super) fn finding(&self, who: Identity, episode: Episode) -> Finding {
        let sentence = format!(
            "{who} read {} outside working hours within {}: more than {}",
            counted(episode.count, "record"),
            span(self.window_micros),
            self.reads
        );
        episode.finding(Rule::OutOfHours, who, self.reads, sentence)
    }
}

impl DenialRun {
    pub(super) fn finding(self, who: Identity, episode: Episode) -> Finding {
        let within = span(self.window_micros);
        let sentence = format!(
            "{who} was refused {} in a row within {within}: {} or more",
            counted(episode.count, "time"),
            self.denials
        );
        episode.finding(Rule::DenialRun, who, self.denials, sentence)
    }
}

impl MassExport {
    pub(super) fn finding(self, who: Identity, episode: Episode) -> Finding {
        let within = span(self.window_micros);
        let (threshold, sentence) = match who {
            Identity::Party(party) => {
                (self.to_partner, format!("{party} was sent {} within {within}", counted(episode.count, "record")))
            }
            _ => (self.by_person, format!("{who} read {} within {within}", counted(episode.count, "record"))),
        };
        episode.finding(Rule::MassExport, who, threshold, format!("{sentence}: more than {threshold}"))
    }
}
