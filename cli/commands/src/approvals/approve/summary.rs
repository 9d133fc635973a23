//! An approval in one line.

use comity_client::answer::Approval;
use comity_core::RecordId;
use comity_core::approvals::action::{Act, ActKind};
use comity_core::records::document::{Stance, Title};
use comity_offline::member_codes::joined;

pub(super) fn of(approval: &Approval) -> String {
    let answer = approval.act.as_ref().zip(approval.record()).and_then(|(act, record)| of_answer(act, record));
    answer.unwrap_or_else(|| approval.summary.clone())
}

/// The node's summary names the stance `support` for a member's answer about its own proposal.
fn of_answer(act: &Act, record: RecordId) -> Option<String> {
    let Some(Title::Opinion { stance: Stance::Support, proposal }) = &act.title else { return None };
    (matches!(act.kind, ActKind::Share) && act.records <= 1 && proposal.originator() == record.originator())
        .then(|| format!("share {record}, an answer about {proposal}, with {}", joined(&act.parties, ", ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_opinion_of_the_originator_is_called_an_answer() {
        let title = Title::Opinion { stance: Stance::Support, proposal: "FR-P-0000000000000000".parse().unwrap() };
        let act = Act { title: Some(title), parties: vec!["CA".parse().unwrap()], ..Act::new(ActKind::Share) };
        assert_eq!(
            of_answer(&act, "FR-O-0000000000000000".parse().unwrap()).unwrap(),
            "share FR-O-0000000000000000, an answer about FR-P-0000000000000000, with CA"
        );
        assert_eq!(of_answer(&act, "DE-O-0000000000000000".parse().unwrap()), None);
    }
}
