//! The texts that others will read after the approval: the reason of a vote, a measure, the statement of a motion.

use comity_core::Timestamp;
use comity_core::approvals::action::{Action, CommandAction, LogAction, PolicyAction, RecallAction, RecordAction};
use comity_core::approvals::approval::Details;
use comity_core::list::{Command, Measure};
use comity_core::records::document::{GrantDecision, Purpose};
use comity_core::values::edtf::PartialDate;

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::Fact;

texts! { struct Words {
    no_end: "somebody takes it back", "retrait de l’accès, sans échéance";
} }

/// All these texts, and the reasons of the state that proposed the ballot.
pub(super) fn stated_texts(language: Language, details: &Details) -> Vec<Fact> {
    let fact = |field: &str, text: &str| Fact::new(language.term("field", field), text);
    let until = |at: Option<Timestamp>| match at {
        Some(at) => fact("until", &language.end(Some(at.to_jiff()))),
        None => fact("until", Words::of(language).no_end),
    };
    let facts = match &details.action {
        Action::Command(action) => match action {
            CommandAction::Motion { statement, .. } => vec![fact("statement", statement)],
            CommandAction::Vote { reason, .. } => reason.iter().map(|reason| fact("reason", reason)).collect(),
            CommandAction::Hold { reason, .. } | CommandAction::Object { reason, .. } => vec![fact("reason", reason)],
            CommandAction::AttachMeasure { measure, .. } => measure_facts(language, measure),
            // The action only has the id of the measure.
            CommandAction::EndMeasure { ended, .. } => {
                let measure = details.change.as_ref().and_then(|change| change.measure_before());
                let facts = measure.map(|measure| measure_facts(language, &measure)).unwrap_or_default();
                facts.into_iter().chain([fact("ended", &language.date(*ended))]).collect()
            }
            CommandAction::Keys { payload_type, payload, .. } => {
                let command = Command::from_payload(payload_type, payload.as_bytes()).and_then(Result::ok);
                vec![fact(
                    "command",
                    &command.map_or_else(|| payload.clone(), |command| language.key_command(&command)),
                )]
            }
            CommandAction::Table { .. }
            | CommandAction::Withdraw { .. }
            | CommandAction::ExtendHold { .. }
            | CommandAction::LiftHold { .. }
            | CommandAction::Review { .. } => Vec::new(),
        },
        Action::Record(RecordAction::Share { until: at, .. }) => vec![until(*at)],
        Action::Record(RecordAction::Dossier(selection)) => super::dossier::facts(language, selection),
        // The title of the approval names the use.
        Action::Record(RecordAction::Grant { grant, .. }) => {
            let end = (grant.decision == GrantDecision::Granted).then(|| until(grant.until));
            [fact("purpose", &Purpose::from_text(&grant.purpose).text)].into_iter().chain(end).collect()
        }
        // The reason of these actions stays in the ministry, so nothing is stated to others.
        Action::Recall(
            RecallAction::Recall { .. }
            | RecallAction::RecallLost { .. }
            | RecallAction::Erase(_)
            | RecallAction::EraseMany(_)
            | RecallAction::EraseReasons { .. },
        ) => Vec::new(),
        Action::Recall(RecallAction::HoldCopy { because, .. } | RecallAction::CannotComply { because, .. }) => {
            because.iter().map(|text| fact("reason", text)).collect()
        }
        Action::Log(LogAction::DeclareLoss { reason, .. }) => vec![fact("reason", reason)],
        // These are shown as a change.
        Action::Record(RecordAction::Custody { .. } | RecordAction::Correction(_))
        | Action::Pins(_)
        | Action::Policy(PolicyAction::Policy { .. } | PolicyAction::Policies(_) | PolicyAction::People { .. }) => {
            Vec::new()
        }
        // The request and the records are shown as documents.
        Action::Record(RecordAction::Reply(_)) => Vec::new(),
        Action::Recall(RecallAction::TakeBack(_)) => Vec::new(),
        // Each item has details of its own.
        Action::Set(_) => Vec::new(),
    };
    details.statement.iter().map(|text| fact("proposer_says", text)).chain(facts).collect()
}

fn measure_facts(language: Language, measure: &Measure) -> Vec<Fact> {
    let label = |field: &str| language.term("field", field);
    let date = |field: &str, day: Option<PartialDate>| Fact::several(&label(field), day.map(|day| language.date(day)));
    let facts = [
        Fact::several(&label("imposes"), measure.imposes.iter().map(|kind| language.term("imposes", kind.as_str()))),
        Fact::several(&label("legal_act"), [&measure.legal_act]),
        Fact::several(&label("programme"), [&measure.programme]),
        Fact::several(&label("reference"), &measure.reference),
        date("from", Some(measure.from)),
        date("until", measure.until),
    ];
    facts.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn lines(details: serde_json::Value) -> Vec<String> {
        let line = |fact: Fact| {
            let values: Vec<&str> = fact.values.iter().map(|value| value.text.as_str()).collect();
            format!("{}: {}", fact.label, values.join("; "))
        };
        stated_texts(Language::French, &serde_json::from_value(details).unwrap()).into_iter().map(line).collect()
    }

    #[test]
    fn an_approver_sees_the_reasons_and_measures_of_an_action() {
        let (ballot, command_id, entry) = ("a6".repeat(32), "90".repeat(16), "CW-2026-0001");
        let vote = |reason: Option<&str>| json!({ "vote": { "ballot": ballot, "choice": "no", "reason": reason, "replaces": null, "command_id": command_id } });
        let with_reason = json!({ "action": vote(Some("C’est lui.")), "statement": "Somebody else was meant." });
        assert_eq!(
            lines(with_reason),
            ["motifs de l’État auteur de la proposition: Somebody else was meant.", "motif: C’est lui."]
        );
        assert!(lines(json!({ "action": vote(None) })).is_empty());

        let measure = json!({ "id": "FR-1", "programme": "P", "legal_act": "Arrêté 3", "imposes": ["asset_freeze"], "from": "2026-02-03" });
        let facts = [
            "impose: gel des avoirs",
            "acte juridique: Arrêté 3",
            "régime de sanctions: P",
            "à partir du: 3 février 2026",
        ];
        let attach = json!({ "attach_measure": { "entry": entry, "measure": measure, "command_id": command_id } });
        assert_eq!(lines(json!({ "action": attach })), facts);
        let end = json!({ "end_measure": { "entry": entry, "measure": "FR-1", "ended": "2026-03-04", "command_id": command_id } });
        let ended = lines(json!({ "action": end, "change": { "before": measure } }));
        assert_eq!(ended, [facts.as_slice(), &["a pris fin le: 4 mars 2026"]].concat());
    }
}
