//! The members' decisions on an entry, and who consented to them, in English.

use comity_core::list::{AdoptedBallot, DecidedBy, Publication, PublishedEvent, PublishedProcedure};

use crate::facts::{state, time, words};

/// Describes a decision. `None` for an event that no ballot has decided, such as a measure.
pub(crate) fn in_words(Publication { event, by, list_time }: &Publication) -> Option<String> {
    let DecidedBy::Ballot(decided) = by else { return None };
    let what = match event {
        PublishedEvent::Listed { .. } => "Listed".to_owned(),
        PublishedEvent::Amended { .. } => "Amended".to_owned(),
        PublishedEvent::Delisted { ground, .. } if ground.annuls() => format!("ANNULLED ({})", words(ground)),
        PublishedEvent::Delisted { ground, .. } => format!("DELISTED ({})", words(ground)),
        PublishedEvent::Merged { entry, into } => format!("{entry} was merged into {into}"),
        PublishedEvent::TextsErased { count, .. } => format!("Its texts up to no. {count} were erased"),
        _ => return None,
    };
    Some(format!("{what} on {}. {}", time(list_time), consents(decided)))
}

/// Who consented to a decision, and how.
fn consents(decided: &AdoptedBallot) -> String {
    let voted = Vec::from_iter(decided.consents.iter().map(|consent| state(consent.member)));
    let silent = decided.silent.iter().map(|consent| state(consent.member));
    let silent = Vec::from_iter(silent.filter(|member| !voted.contains(member)));
    let mut sentences = Vec::new();
    for (members, how) in [(voted, "voted for it"), (silent, "did not object, which is consent by silence")] {
        if !members.is_empty() {
            let share = format!("{} of {} members", members.len(), decided.electorate.len());
            sentences.push(format!("{share} {how}: {}.", members.join(", ")));
        }
    }
    if let PublishedProcedure::ReverseSilence { days } = decided.procedure {
        sentences.push(format!("It was adopted because not all others voted to keep the entry within {days} days."));
    }
    sentences.join(" ")
}

#[cfg(test)]
mod tests {
    use comity_core::values::canonical::Hex32;
    use serde_json::json;

    use super::*;

    #[test]
    fn a_decision_names_only_those_who_consented_and_says_how() {
        let digest = Hex32([0; 32]);
        let consent = |member| json!({ "member": member, "command": digest });
        let decided = json!({
            "ballot": digest, "proposer": "FR", "public_part": digest, "procedure": { "rule": "unanimity" },
            "electorate": ["CA", "DE", "FR"], "consents": [consent("FR")], "silent": [consent("DE"), consent("FR")],
        });
        let expected = "1 of 3 members voted for it: France. 1 of 3 members did not object, which is consent by \
            silence: Germany.";
        assert_eq!(consents(&serde_json::from_value(decided).unwrap()), expected);
    }
}
