//! Warns if list time is ahead of this node's clock, which means that most members attest times in the future.

use comity_core::Timestamp;
use comity_core::messages::warning::Warning;

/// Clocks may differ by half a minute, and list time is up to half an hour behind them.
const AHEAD_MAX_S: i64 = 60;

pub(super) fn warning(list_time: Timestamp, now: Timestamp) -> Option<Warning> {
    let ahead_s = list_time.as_seconds() - now.as_seconds();
    (ahead_s > AHEAD_MAX_S).then_some(Warning::ListTimeAhead { ahead_s })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_that_pushes_list_time_forward_is_named() {
        let at = |text: &str| text.parse::<Timestamp>().unwrap();
        let text =
            |list_time: &str| warning(at(list_time), at("2026-11-23T12:00:00Z")).map(|warning| warning.to_string());
        assert_eq!(text("2026-11-23T11:55:00Z"), None);
        assert_eq!(text("2026-11-23T12:00:30Z"), None);
        assert!(
            text("2026-11-25T12:00:00Z").unwrap().starts_with("confirmed time is 48 h ahead of this node's clock: ")
        );
    }
}
