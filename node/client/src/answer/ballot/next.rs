//! The field `next` of a ballot: what happens next, and when. Programs read it in `-o json`, so its words do not change.

use comity_core::MemberId;
use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::{Ballot, Silence};

impl Ballot {
    pub(super) fn next_in_english(&self) -> String {
        if !self.is_open() {
            return format!("nothing: {}", self.outcome.as_ref().map_or("it is closed", |outcome| &outcome.english));
        }
        if let Some(silence) = &self.silence {
            let next = silence_next(silence);
            return match self.unheard.as_slice() {
                [] => next,
                unheard => format!("{next}; {}", unheard_next(unheard)),
            };
        }
        if let Some(until) = self.reverse_silence_until.map(announced) {
            let (keep, all) = (self.others_against().count(), self.others().count());
            let early = match self.early_yes_missing {
                0 => String::new(),
                missing => format!(", or at once with {missing} more yes"),
            };
            let mut next = format!(
                "it is adopted on {until}{early} unless all other voting members vote no to keep the entry: {keep} of {all} so far"
            );
            if !self.unheard.is_empty() {
                next += &format!("; not heard of, and not counted as agreeing: {}", codes(&self.unheard));
            }
            return next;
        }
        votes_next(self)
    }
}

fn votes_next(ballot: &Ballot) -> String {
    let missing = ballot.yes_missing();
    let silent: Vec<MemberId> = ballot.silent().collect();
    let waits = if silent.is_empty() { "nobody: a vote can still be corrected".into() } else { codes(&silent) };
    format!(
        "{missing} more yes {}; waits for {waits}; no date is set",
        if missing == 1 { "adopts it" } else { "adopt it" }
    )
}

fn silence_next(silence: &Silence) -> String {
    let holds = silence.active_holds().map(|hold| match hold.until.map(announced) {
        Some(until) => format!("{} until {until} at the latest", hold.member),
        None => hold.member.to_string(),
    });
    let holds: Vec<String> = holds.collect();
    let sentence = if holds.is_empty() {
        match silence.complete_time.map(announced) {
            Some(complete) => format!("silence is complete on {complete} unless somebody holds or objects"),
            None => "silence is complete once its last hold has ended".into(),
        }
    } else {
        let days = match silence.days_left {
            1 => "1 working day".to_owned(),
            days => format!("{days} working days"),
        };
        format!("held by {}; silence then lasts another {days}", holds.join(" and "))
    };
    match notice_next(silence) {
        Some(notice) => format!("{notice}; {sentence}"),
        None => sentence,
    }
}

/// What happens to members whose nodes are not heard.
fn unheard_next(unheard: &[MemberId]) -> String {
    let is = if unheard.len() == 1 { "is" } else { "are" };
    format!("{} {is} not heard of: silence waits, and then counts without", codes(unheard))
}

/// What depends on the time for acknowledging notice, while it lasts.
fn notice_next(silence: &Silence) -> Option<String> {
    if silence.notice_over {
        return None;
    }
    let until = announced(silence.notice_until?);
    match silence.presence_missing() {
        0 if silence.absent.is_empty() => None,
        0 => {
            Some(format!("{} can acknowledge notice until {until}, and would be absent after", codes(&silence.absent)))
        }
        more => Some(format!("{more} more must acknowledge notice by {until}, or it is rejected")),
    }
}

fn codes(members: &[MemberId]) -> String {
    members.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
}

/// The time in this machine's zone, to the minute and with the day of the week.
fn announced(at: Timestamp) -> String {
    at.to_zoned_datetime(TimeZone::system()).strftime("%a %-d %b %Y %H:%M %Z").to_string()
}
