//! The field `next` of a ballot. Programs read it in `-o json`, so its words do not change.

use comity_core::{MemberId, counted};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::Ballot;
use super::next::Next;

impl Ballot {
    pub(super) fn next_in_english(&self) -> String {
        if !self.is_open() {
            return format!("nothing: {}", self.outcome.as_ref().map_or("it is closed", |outcome| &outcome.english));
        }
        self.next_steps().into_iter().map(in_english).collect::<Vec<_>>().join("; ")
    }
}

fn in_english(next: Next) -> String {
    match next {
        Next::Votes { yes_missing, waits_for } => {
            let waits =
                if waits_for.is_empty() { "nobody: a vote can still be corrected".into() } else { codes(&waits_for) };
            let adopt = if yes_missing == 1 { "adopts" } else { "adopt" };
            format!("{yes_missing} more yes {adopt} it; waits for {waits}; no date is set")
        }
        Next::NoticeNeeded { more, until } => {
            format!("{more} more must acknowledge notice by {}, or it is rejected", format_local_time(until))
        }
        Next::NoticeOpen { absent, until } => {
            format!(
                "{} can acknowledge notice until {}, and would be absent after",
                codes(&absent),
                format_local_time(until)
            )
        }
        Next::Held { holds, days_left } => {
            let holds = holds.into_iter().map(|(member, until)| match until {
                Some(until) => format!("{member} until {} at the latest", format_local_time(until)),
                None => member.to_string(),
            });
            let days = counted(days_left, "working day");
            format!("held by {}; silence then lasts another {days}", holds.collect::<Vec<_>>().join(" and "))
        }
        Next::SilenceEnds { at: Some(at), .. } => {
            format!("silence is complete on {} unless somebody holds or objects", format_local_time(at))
        }
        Next::SilenceEnds { at: None, .. } => "silence is complete once its last hold has ended".into(),
        Next::Extended { unheard } => {
            let is = if unheard.len() == 1 { "is" } else { "are" };
            format!("{} {is} not heard of: silence waits, and then counts without", codes(&unheard))
        }
        Next::ReverseSilence { until, early_yes_missing, keep, others, is_former, .. } => {
            let purpose = if is_former { "" } else { " to keep the entry" };
            let early = match early_yes_missing {
                0 => String::new(),
                missing => format!(", or at once with {missing} more yes"),
            };
            format!(
                "it is adopted on {}{early} unless all other voting members vote no{purpose}: {keep} of {others} so far",
                format_local_time(until)
            )
        }
        Next::NotCounted { unheard } => format!("not heard of, and not counted as agreeing: {}", codes(&unheard)),
    }
}

fn codes(members: &[MemberId]) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

/// The time in this machine's zone, to the minute and with the day of the week.
fn format_local_time(at: Timestamp) -> String {
    at.to_zoned_datetime(TimeZone::system()).strftime("%a %-d %b %Y %H:%M %Z").to_string()
}
