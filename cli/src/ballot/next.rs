//! What happens next on a ballot, in words for people. The field `next` of the JSON output has fixed words for programs.

use comity_client::answer::{Ballot, Silence};
use comity_core::counted;
use jiff::Timestamp;

use super::outcome;
use crate::member_codes::joined;
use crate::when::local_instant;

pub(super) fn in_words(ballot: &Ballot) -> String {
    if !ballot.is_open() {
        return format!(
            "nothing: {}",
            ballot.outcome.as_ref().map_or_else(|| "it is closed".into(), outcome::in_words)
        );
    }
    let unreachable = |consequence: &str| {
        (!ballot.unheard.is_empty())
            .then(|| format!("{} cannot be reached{consequence}", joined(&ballot.unheard, ", ")))
    };
    let parts = match (&ballot.silence, ballot.reverse_silence_until) {
        (Some(silence), _) => vec![
            acknowledgements(silence),
            Some(silence_period(silence)),
            unreachable(": the period is extended, and after that unreachable members are not counted"),
        ],
        (None, Some(until)) => {
            vec![Some(reverse_silence(ballot, until)), unreachable(", which does not count as agreement")]
        }
        (None, None) => vec![Some(votes(ballot))],
    };
    parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

fn votes(ballot: &Ballot) -> String {
    let waiting = match ballot.silent().collect::<Vec<_>>().as_slice() {
        [] => "all have voted, but a vote can still be corrected".to_owned(),
        members => format!("waiting for {}", joined(members, ", ")),
    };
    format!("needs {}; {waiting}; no deadline", counted(ballot.yes_missing(), "more yes vote"))
}

fn reverse_silence(ballot: &Ballot, until: Timestamp) -> String {
    let early = match ballot.early_yes_missing {
        0 => String::new(),
        missing => format!(", or immediately with {},", counted(missing, "more yes vote")),
    };
    format!(
        "it is adopted on {}{early} unless all other voting members vote no to keep the entry: {} of {} so far",
        local_instant(until),
        ballot.others_against().count(),
        ballot.others().count()
    )
}

fn silence_period(silence: &Silence) -> String {
    let holds = silence.active_holds().map(|hold| match hold.until {
        Some(until) => format!("{} until {} at the latest", hold.member, local_instant(until)),
        None => hold.member.to_string(),
    });
    let holds = holds.collect::<Vec<_>>().join(" and ");
    if !holds.is_empty() {
        let left = counted(silence.days_left, "more working day");
        return format!("put on hold by {holds}; the silence period then runs for {left}");
    }
    match silence.complete_time.map(local_instant) {
        Some(end) => format!("the silence period ends on {end} unless a member places a hold or objects"),
        None => "the silence period ends after the last hold".to_owned(),
    }
}

/// `None` if the deadline has passed, or all have acknowledged the ballot.
fn acknowledgements(silence: &Silence) -> Option<String> {
    let until = local_instant(silence.notice_until.filter(|_| !silence.notice_over)?);
    match silence.presence_missing() {
        0 if silence.absent.is_empty() => None,
        0 => {
            Some(format!("{} can acknowledge it until {until}, or will count as absent", joined(&silence.absent, ", ")))
        }
        more => Some(format!("{more} more must acknowledge it by {until}, or it is rejected")),
    }
}

#[cfg(test)]
mod tests {
    use comity_client::answer::Hold;

    use super::*;

    #[test]
    fn the_silence_procedure_is_described_in_ordinary_words() {
        let at = Some(Timestamp::UNIX_EPOCH);
        let (time, member) = (local_instant(Timestamp::UNIX_EPOCH), "DE".parse().unwrap());
        let mut silence = Silence {
            acknowledged: Vec::new(),
            notice_until: at,
            notice_over: false,
            absent: vec![member],
            presence_needed: 2,
            complete_time: at,
            days_left: 1,
            holds: Vec::new(),
            objection: String::new(),
        };
        assert_eq!(
            acknowledgements(&silence),
            Some(format!("2 more must acknowledge it by {time}, or it is rejected"))
        );
        assert_eq!(
            silence_period(&silence),
            format!("the silence period ends on {time} unless a member places a hold or objects")
        );

        let (reason, extension_by) = (String::new(), Vec::new());
        silence.holds.push(Hold {
            member,
            reason,
            place_time: at,
            until: at,
            extended: false,
            extension_by,
            ended: None,
        });
        silence.notice_over = true;
        assert_eq!(acknowledgements(&silence), None);
        assert_eq!(
            silence_period(&silence),
            format!(
                "put on hold by DE until {time} at the latest; the silence period then runs for 1 more working day"
            )
        );
    }
}
