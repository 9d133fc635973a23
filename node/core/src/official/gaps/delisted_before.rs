//! The gap of a subject that lacks an entry because the members have delisted it.

use crate::list::Delisting;
use crate::official::gaps::gap::{Gap, GapId, GapKind};
use crate::official::same_subject::Profile;
use crate::subjects::subject::SourceRecord;

impl Gap {
    /// Turns a missing entry into a gap of the former one, which had the `known` records. `profiles` are those of the
    /// subject. Each designation that the members may not have known gives the gap a new id, and ends a dismissal.
    pub fn delist(&mut self, former: &Delisting, known: &[SourceRecord], profiles: &[Profile]) {
        let Delisting { entry, ground, at } = former;
        let (mut about, mut later) = (vec![entry.to_string()], Vec::new());
        for profile in profiles.iter().filter(|it| self.records.contains(it.record())) {
            let record = profile.record();
            if let Some(day) = profile.listed_on().filter(|day| day.is_after(*at)) {
                later.push(format!("{record} on {day}"));
            } else if !known.contains(record) {
                about.push(record.to_string());
            }
        }
        about.extend(later.clone());
        if about.len() > 1 {
            self.known_as.clear();
        }
        let since = if later.is_empty() { String::new() } else { format!("; designated since: {}", later.join(", ")) };
        self.what = format!("{}: it seems to be {entry}, which the members have delisted ({ground}){since}", self.what);
        self.id = GapId::of(GapKind::DelistedBefore, &Vec::from_iter(about.iter().map(String::as_str)));
        (self.kind, self.entry) = (GapKind::DelistedBefore, Some(entry.clone()));
    }
}
