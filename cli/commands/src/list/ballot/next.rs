//! What happens next on a ballot, in words for people. The field `next` of the JSON output has fixed words for programs.

use comity_client::answer::{Ballot, Next};
use comity_core::counted;
use comity_offline::member_codes::joined;

use super::outcome;
use crate::input::time_argument::local_instant;

pub(super) fn in_words(ballot: &Ballot) -> String {
    if !ballot.is_open() {
        return format!(
            "nothing: {}",
            ballot.outcome.as_ref().map_or_else(|| "it is closed".into(), outcome::in_words)
        );
    }
    ballot.next_steps().into_iter().map(step).collect::<Vec<_>>().join("; ")
}

fn step(next: Next) -> String {
    match next {
        Next::Votes { yes_missing, waits_for } => {
            let waiting = match waits_for.as_slice() {
                [] => "all have voted, but a vote can still be corrected".to_owned(),
                members => format!("waiting for {}", joined(members, ", ")),
            };
            format!("needs {}; {waiting}; no deadline", counted(yes_missing, "more yes vote"))
        }
        Next::NoticeNeeded { more, until } => {
            format!("{more} more must acknowledge it by {}, or it is rejected", local_instant(until))
        }
        Next::NoticeOpen { absent, until } => {
            format!(
                "{} can acknowledge it until {}, or will count as absent",
                joined(&absent, ", "),
                local_instant(until)
            )
        }
        Next::Held { holds, days_left } => {
            let holds = holds.into_iter().map(|(member, until)| match until {
                Some(until) => format!("{member} until {} at the latest", local_instant(until)),
                None => member.to_string(),
            });
            let (holds, left) = (holds.collect::<Vec<_>>().join(" and "), counted(days_left, "more working day"));
            format!("put on hold by {holds}; the silence period then runs for {left}")
        }
        Next::SilenceEnds { at: Some(at), is_earliest } => {
            let earliest = if is_earliest { " at the earliest," } else { "" };
            format!(
                "the silence period ends on {}{earliest} unless a member places a hold or objects",
                local_instant(at)
            )
        }
        Next::SilenceEnds { at: None, .. } => "the silence period ends after the last hold".to_owned(),
        Next::Extended { unheard } => format!(
            "{} cannot be reached: the period is extended, and after that unreachable members are not counted",
            joined(&unheard, ", ")
        ),
        Next::ReverseSilence { until, is_earliest: true, .. } => format!(
            "the period ends on {} at the earliest: it is extended until another member agrees or can be reached, and the delisting \
             fails if none does",
            local_instant(until)
        ),
        Next::ReverseSilence { until, early_yes_missing, keep, others, is_former, is_earliest: false } => {
            let purpose = if is_former { "" } else { " to keep the entry" };
            let early = match early_yes_missing {
                0 => String::new(),
                missing => format!(", or immediately with {},", counted(missing, "more yes vote")),
            };
            format!(
                "it is adopted on {}{early} unless all other voting members vote no{purpose}: {keep} of {others} so far",
                local_instant(until)
            )
        }
        Next::NotCounted { unheard } => {
            format!("{} cannot be reached, which does not count as agreement", joined(&unheard, ", "))
        }
    }
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;

    use super::*;

    #[test]
    fn the_silence_procedure_is_described_in_ordinary_words() {
        let at = Timestamp::UNIX_EPOCH;
        let (time, member) = (local_instant(at), "DE".parse().unwrap());
        assert_eq!(
            step(Next::NoticeNeeded { more: 2, until: at }),
            format!("2 more must acknowledge it by {time}, or it is rejected")
        );
        assert_eq!(
            step(Next::SilenceEnds { at: Some(at), is_earliest: false }),
            format!("the silence period ends on {time} unless a member places a hold or objects")
        );
        assert_eq!(
            step(Next::Held { holds: vec![(member, Some(at))], days_left: 1 }),
            format!(
                "put on hold by DE until {time} at the latest; the silence period then runs for 1 more working day"
            )
        );
    }
}
