//! What the partners' answers show together: whether this machine's clock is right, and whether enough nodes work.

use comity_core::counted;
use comity_core::members::genesis::Genesis;

use super::finding::Finding;
use super::installation::SET_CLOCK;
use super::partners::Partner;
use crate::monitoring::local_status::{LocalStatus, Standing};

/// The same limit as that of the running node.
const CLOCKS_APART_MAX_S: u64 = 30;

pub(super) fn clock(partners: &[Partner]) -> Finding {
    let clocks: Vec<_> =
        partners.iter().filter_map(|partner| Some((partner.member, partner.probe()?.clock_ahead_s?))).collect();
    let far = clocks.iter().filter(|(_, ahead_s)| ahead_s.unsigned_abs() > CLOCKS_APART_MAX_S);
    let far: Vec<String> = far.map(|(member, ahead_s)| format!("{member} {ahead_s:+} s")).collect();
    let list = far.join(", ");
    match (far.len(), clocks.len()) {
        (_, 0) => Finding::skipped("clock", "no partner reported its time"),
        (0, all) => Finding::ok("clock", format!("within {CLOCKS_APART_MAX_S} s of {}", counted(all, "partner"))),
        // This machine's own clock counts, too.
        (far, all) if 2 * far > all + 1 => {
            Finding::failed("clock", format!("most partners' clocks differ from this one: {list}"), SET_CLOCK)
        }
        _ => Finding::warning(
            "clock",
            format!("these clocks differ from this one: {list}"),
            format!("{SET_CLOCK}   # on both machines"),
        ),
    }
}

/// For a voting member. `status` is that of its node, if it runs.
pub(super) fn quorum(partners: &[Partner], status: Option<&LocalStatus>) -> Finding {
    let voters = || partners.iter().filter(|partner| partner.voting);
    let (nodes, reachable) = (voters().count() + 1, voters().filter(|partner| partner.probe().is_some()).count() + 1);
    let needed = Genesis::cosigners_needed(nodes);
    let message = format!(
        "{reachable} of {nodes} nodes, counting this one; {} are needed to decide and {needed} to publish",
        nodes / 2 + 1
    );
    let warnings =
        |code: &'static str| status.into_iter().flat_map(|status| &status.warnings).filter(move |it| it.about == code);
    let fix = "comity node status   # and see the partners above";
    if reachable + warnings("PARTNER_RELAYED").count() < needed {
        Finding::failed("quorum", format!("only {message}"), fix)
    } else if let Some(warning) = warnings("NOT_AGREED").next() {
        Finding::failed("quorum", &warning.message, fix)
    } else if status.is_some_and(|status| status.standing == Standing::Serving && status.leader.is_empty()) {
        Finding::failed("quorum", format!("no leader is known, with {message}"), fix)
    } else if reachable < needed {
        Finding::warning("quorum", format!("directly, only {message}"), fix)
    } else if let Some(warning) = Genesis::too_few_voters(nodes) {
        Finding::warning("quorum", warning, "comity member invite -O invite.json   # and admit another member")
    } else {
        Finding::ok("quorum", message)
    }
}

#[cfg(test)]
mod tests {
    use comity_api::Probe;

    use super::*;
    use crate::doctor::finding::Verdict;
    use crate::doctor::partners::Outcome;

    /// Voting partners whose clocks are so far ahead. `None` does not answer.
    fn partners(clocks: &[Option<i64>]) -> Vec<Partner> {
        let partner = |clock_ahead_s: &Option<i64>| {
            let probe = Probe { version: None, round_trip: Default::default(), clock_ahead_s: *clock_ahead_s };
            let outcome = clock_ahead_s.map_or(Outcome::UnknownName, |_| Outcome::Answered(probe));
            Partner { member: "DE".parse().unwrap(), voting: true, endpoint: String::new(), outcome }
        };
        clocks.iter().map(partner).collect()
    }

    #[test]
    fn the_clock_fails_only_if_most_others_differ() {
        let verdict = |clocks: &[Option<i64>]| clock(&partners(clocks)).verdict;
        assert_eq!(verdict(&[None]), Verdict::Skipped);
        assert_eq!(verdict(&[Some(30), Some(-2)]), Verdict::Ok);
        assert_eq!(verdict(&[Some(90)]), Verdict::Warning);
        assert_eq!(verdict(&[Some(90), Some(0)]), Verdict::Warning);
        assert_eq!(verdict(&[Some(-90), Some(-91), None]), Verdict::Failed);
    }

    #[test]
    fn two_voters_are_warned() {
        let found = quorum(&partners(&[Some(0)]), None);
        assert!(found.verdict == Verdict::Warning && found.message.contains("one lost machine"));
    }

    #[test]
    fn recipients_do_not_count_for_the_quorum() {
        let mut all = partners(&[Some(0), Some(0), None]);
        assert_eq!(quorum(&all, None).verdict, Verdict::Ok);
        all[0].voting = false;
        all[1].voting = false;
        assert!(quorum(&all, None).message.starts_with("only 1 of 2 nodes"));
    }
}
