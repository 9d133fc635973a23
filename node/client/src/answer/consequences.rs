//! What the rules would do with an answer or a motion, as the node has computed it.

use std::collections::BTreeMap;

use comity_core::list::{BallotAnswer, Consequence};
use comity_core::values::code::{Code, RawCode};
use comity_proto::v1;
use serde::{Serialize, Serializer};

use crate::coded::Coded;

/// The steps in order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Consequences(pub Vec<Coded<Consequence>>);

impl Consequences {
    pub(crate) fn read(wire: Vec<v1::Consequence>) -> Self {
        Self(wire.into_iter().map(|it| Coded::read(it.code, it.message)).collect())
    }

    /// Leaves out answers that this client does not know.
    pub(crate) fn of_answers(wire: Vec<v1::PossibleAnswer>) -> Vec<(BallotAnswer, Self)> {
        let read = |it: v1::PossibleAnswer| {
            Some((Coded::<BallotAnswer>::read(it.answer, String::new()).code?, Self::read(it.consequences)))
        };
        wire.into_iter().filter_map(read).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The steps that this client knows.
    pub fn codes(&self) -> impl Iterator<Item = &Consequence> {
        self.0.iter().filter_map(|it| it.code.as_ref())
    }

    /// `Some(true)` if the ballot is adopted immediately, `Some(false)` if it ends immediately in another way.
    pub fn adopts_now(&self) -> Option<bool> {
        self.codes().find_map(Consequence::adopts_now)
    }

    /// How many ballots are adopted immediately, and how many end immediately in another way.
    fn count_endings(&self) -> (usize, usize) {
        match (self.codes().next(), self.adopts_now()) {
            (Some(Consequence::Votes { adopted, rejected, .. }), _) => (*adopted, *rejected),
            (_, Some(true)) => (1, 0),
            (_, Some(false)) => (0, 1),
            (_, None) => (0, 0),
        }
    }

    /// A short text to keep when these are shown to an approver, for [`Self::ends_more_than`].
    pub fn endings(&self) -> String {
        let (adopted, others) = self.count_endings();
        format!("{adopted}-{others}")
    }

    /// Whether more ballots are now adopted, or ended in another way, than when [`Self::endings`] gave `shown`. Other changes do not count:
    /// with 40 members, each vote changes how many are missing.
    pub fn ends_more_than(&self, shown: &str) -> bool {
        let (adopted, others) = self.count_endings();
        let is_more = |now: usize, shown: &str| shown.parse::<usize>().is_ok_and(|shown| now > shown);
        shown.split_once('-').is_some_and(|shown| is_more(adopted, shown.0) || is_more(others, shown.1))
    }

    /// Whether it is a veto, or immediately erases the texts of an entry.
    pub fn needs_warning(&self) -> bool {
        self.adopts_now().is_some()
            && self.codes().any(|it| matches!(it, Consequence::Veto | Consequence::EntryErased { .. }))
    }

    /// Whether the rules would refuse it.
    pub fn is_refused(&self) -> bool {
        self.codes().any(|it| matches!(it, Consequence::Refused { .. }))
    }

    /// These consequences without the effects that a page has `told` already, and without those of an adoption that is
    /// still uncertain, which are the same for most answers to one ballot.
    #[must_use]
    pub fn beside(&self, told: &Self) -> Self {
        let certain = self.0.iter().take_while(|step| step.code != Some(Consequence::IfAdopted));
        let is_repeated = |step: &&Coded<Consequence>| match &step.code {
            // This consequence stays, because the wording of the outcome depends on it.
            Some(Consequence::StaysOffList { .. }) | None => false,
            Some(code) => code.is_effect() && told.0.iter().any(|other| other.code.as_ref() == Some(code)),
        };
        Self(certain.filter(|step| !is_repeated(step)).cloned().collect())
    }

    /// Each step that is not an effect, with the effects that belong to it.
    pub fn steps(&self) -> impl Iterator<Item = (&Coded<Consequence>, &[Coded<Consequence>])> {
        let groups = self.0.chunk_by(|_, next| next.code.as_ref().is_some_and(Consequence::is_effect));
        groups.filter_map(<[_]>::split_first)
    }
}

/// A code with its arguments, unless this client does not know it, and the other fields of `rest`.
#[derive(Serialize)]
struct WithCode<T> {
    #[serde(flatten)]
    code: Option<RawCode>,
    #[serde(flatten)]
    rest: T,
}

impl Serialize for Consequences {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.iter().map(|step| WithCode {
            code: step.code.as_ref().map(Code::to_raw),
            rest: BTreeMap::from([("message", &step.english)]),
        }))
    }
}

pub(crate) fn serialize_answers<S: Serializer>(
    answers: &[(BallotAnswer, Consequences)],
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(answers.iter().map(|(answer, consequences)| WithCode {
        code: Some(answer.to_raw()),
        rest: BTreeMap::from([("consequences", consequences)]),
    }))
}

#[cfg(test)]
mod tests {
    use comity_core::list::BallotOutcome;

    use super::*;

    fn only(code: Consequence) -> Consequences {
        Consequences(vec![Coded { english: code.to_string(), code: Some(code) }])
    }

    #[test]
    fn only_an_ending_that_was_not_shown_counts_as_a_change() {
        let open = |missing| only(Consequence::Open { yes_missing: Some(missing) });
        let adopted = only(Consequence::EndsNow { outcome: BallotOutcome::Adopted });
        let rejected = only(Consequence::EndsNow { outcome: BallotOutcome::RejectedByVotes });
        assert!(adopted.ends_more_than(&open(1).endings()) && rejected.ends_more_than(&adopted.endings()));
        assert!(!open(1).ends_more_than(&open(2).endings()) && !adopted.ends_more_than(&adopted.endings()));
        assert!(!adopted.ends_more_than(""), "nothing was shown");
        let votes = |adopted| only(Consequence::Votes { adopted, rejected: 0, open: 400 - adopted, refused: 0 });
        assert!(votes(3).ends_more_than(&votes(2).endings()) && !votes(1).ends_more_than(&votes(2).endings()));
    }

    #[test]
    fn a_newer_code_is_serialized_as_its_message() {
        let mut found = only(Consequence::Veto);
        found.0.push(Coded { code: None, english: "newer".to_owned() });
        let expected = serde_json::json!([{ "code": "VETO", "message": "this is a veto" }, { "message": "newer" }]);
        assert_eq!(serde_json::json!(found), expected);
    }
}
