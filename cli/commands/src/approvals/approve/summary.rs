//! An approval in one line.

use comity_client::answer::Approval;
use comity_core::RecordId;
use comity_core::approvals::action::{Act, ActKind};
use comity_core::records::document::Title;
use comity_offline::member_codes::joined;

pub(crate) fn of(approval: &Approval) -> String {
    let message = approval.act.as_ref().zip(approval.record()).and_then(|(act, record)| of_message(act, record));
    message.unwrap_or_else(|| approval.summary.clone())
}

/// The node's summary has only the id of a message, and names the stance `support` for a reply.
fn of_message(act: &Act, record: RecordId) -> Option<String> {
    let title = act.title.as_ref().filter(|_| act.kind == ActKind::Share && act.records <= 1)?;
    let to = joined(&act.parties, ", ");
    let entry = || Some(format!("{} {}", act.subject, act.entry.as_ref()?).trim_start().to_owned());
    match title {
        Title::Opinion { proposal, .. } if proposal.originator() == record.originator() => {
            Some(format!("send {record}, a reply on {proposal}, to {to}"))
        }
        Title::DelistingRequest { .. } => Some(format!("send {record}, a request to delist {}, to {to}", entry()?)),
        Title::DelistingRefusal { .. } => Some(format!("send {record}, the refusal to delist {}, to {to}", entry()?)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use comity_core::records::document::Stance;

    use super::*;

    #[test]
    fn only_an_opinion_of_the_originator_is_called_a_reply() {
        let title = Title::Opinion { stance: Stance::Support, proposal: "FR-P-0000000000000000".parse().unwrap() };
        let act = Act { title: Some(title), parties: vec!["CA".parse().unwrap()], ..Act::new(ActKind::Share) };
        assert_eq!(
            of_message(&act, "FR-O-0000000000000000".parse().unwrap()).unwrap(),
            "send FR-O-0000000000000000, a reply on FR-P-0000000000000000, to CA"
        );
        assert_eq!(of_message(&act, "DE-O-0000000000000000".parse().unwrap()), None);
    }
}
