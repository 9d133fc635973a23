//! One stored action of each kind: its JSON, and the records that it gives or takes back.

use super::*;
use crate::approvals::action_name::ActionName;
use crate::approvals::approval_kind::ApprovalKind;
use crate::approvals::transfer::Transfer;
use crate::{Marking, Tier};

/// An action of this name: its kind of approval, its resource, and its stored JSON.
fn stored(name: ActionName) -> (ApprovalKind, String, String) {
    let (id, hex, version) = ("FR-P-0000000000000000", "ab".repeat(32), "cd".repeat(16));
    let (ballot, entry) = (hex.as_str(), "CW-2026-0001");
    let marking = String::from_utf8(crate::values::canonical::to_vec(&Marking::originator_only(Tier::Secret))).unwrap();
    let grant = format!(r#"{{"marking":{marking},"about":"{id}","to":"DE","decision":"granted","purpose":"p"}}"#);
    let recall = format!(r#"{{"marking":{marking},"about":"{id}","reason":"r"}}"#);
    let measure = r#"{"id":"m-1","programme":"p","legal_act":"a","imposes":["asset_freeze"],"from":"2026-11-01"}"#;
    let (salts, command) = (format!(r#""salts":["{hex}","{hex}"]"#), format!(r#""command_id":"{version}""#));
    let (kind, resource, text) = match name {
        ActionName::Share => (
            ApprovalKind::Share,
            id,
            format!(r#"{{"share":{{"records":[{{"record":"{id}","version":"{version}"}}],"parties":["DE"]}}}}"#),
        ),
        ActionName::Grant => (
            ApprovalKind::Grant,
            id,
            format!(
                r#"{{"grant":{{"grant":{grant},"id":"{id}","version":"{version}","grant_version":"{version}",{salts}}}}}"#
            ),
        ),
        ActionName::Custody => {
            let event = r#"{"from":"a","to":"b","at":"2026-11-01T12:00:00Z","hash_checked":false}"#;
            let fields = format!(r#""record":"{id}","event":{event},"parties":["DE"],"version":"{version}",{salts}"#);
            (ApprovalKind::Share, id, format!(r#"{{"custody":{{{fields}}}}}"#))
        }
        ActionName::Correction => {
            let change = format!(r#""record":"{id}","replaces":"{version}","document":"{{}}""#);
            let fields = format!(r#"{change},"parties":["DE"],"version":"{version}",{salts}"#);
            (ApprovalKind::Share, id, format!(r#"{{"correction":{{{fields}}}}}"#))
        }
        ActionName::Reply => {
            let reply =
                format!(r#"{{"marking":{marking},"about":"{id}","about_version":"{version}","declined":true}}"#);
            let fields = format!(r#""reply":{reply},"id":"{id}","version":"{version}",{salts}"#);
            (ApprovalKind::Share, id, format!(r#"{{"reply":{{{fields}}}}}"#))
        }
        ActionName::Dossier => {
            let terms = r#""to":{"authority":"a","case":"c"},"intended_use":"lead","clearance":{"tier":"secret"}"#;
            let exhibits = format!(r#""exhibits":[{{"record":"{id}","version":"{version}","with_sources":true}}]"#);
            let left_out = format!(r#""left_out":[{{"record":"{id}","why":{{"reason":"r"}}}}]"#);
            (
                ApprovalKind::Dossier,
                entry,
                format!(r#"{{"dossier":{{"entry":"{entry}",{terms},{exhibits},{left_out}}}}}"#),
            )
        }
        ActionName::Table => (
            ApprovalKind::Table,
            id,
            format!(r#"{{"table":{{"proposal":"{id}","version":"{version}",{command},"salt":"{hex}"}}}}"#),
        ),
        ActionName::Motion => (
            ApprovalKind::Motion,
            "member/DE",
            format!(
                r#"{{"motion":{{"motion":{{"suspend":{{"target":"DE"}}}},"statement":"s",{command},"salt":"{hex}"}}}}"#
            ),
        ),
        ActionName::Vote => (
            ApprovalKind::Vote,
            ballot,
            format!(r#"{{"vote":{{"ballot":"{ballot}","choice":"yes","reason":null,"replaces":null,{command}}}}}"#),
        ),
        ActionName::Withdraw => {
            (ApprovalKind::Withdraw, ballot, format!(r#"{{"withdraw":{{"ballot":"{ballot}",{command}}}}}"#))
        }
        ActionName::Hold => {
            (ApprovalKind::Hold, ballot, format!(r#"{{"hold":{{"ballot":"{ballot}","reason":"r",{command}}}}}"#))
        }
        ActionName::ExtendHold => (
            ApprovalKind::ExtendHold,
            ballot,
            format!(r#"{{"extend_hold":{{"ballot":"{ballot}","holder":"DE",{command}}}}}"#),
        ),
        ActionName::LiftHold => {
            (ApprovalKind::LiftHold, ballot, format!(r#"{{"lift_hold":{{"ballot":"{ballot}",{command}}}}}"#))
        }
        ActionName::Object => {
            (ApprovalKind::Object, ballot, format!(r#"{{"object":{{"ballot":"{ballot}","reason":"r",{command}}}}}"#))
        }
        ActionName::AttachMeasure => (
            ApprovalKind::Measure,
            entry,
            format!(r#"{{"attach_measure":{{"entry":"{entry}","measure":{measure},{command}}}}}"#),
        ),
        ActionName::EndMeasure => (
            ApprovalKind::Measure,
            entry,
            format!(r#"{{"end_measure":{{"entry":"{entry}","measure":"m-1","ended":"2026-12-01",{command}}}}}"#),
        ),
        ActionName::Review => (ApprovalKind::Review, entry, format!(r#"{{"review":{{"entry":"{entry}",{command}}}}}"#)),
        ActionName::Keys => {
            (ApprovalKind::Keys, "keys", r#"{"keys":{"payload_type":"t","payload":"p","signatures":[]}}"#.to_owned())
        }
        ActionName::Recall => (
            ApprovalKind::Recall,
            id,
            format!(r#"{{"recall":{{"recall":{recall},"id":"{id}","version":"{version}",{salts}}}}}"#),
        ),
        ActionName::RecallLost => (
            ApprovalKind::Recall,
            "lost records",
            format!(r#"{{"recall_lost":{{"until":"2026-11-01T12:00:00Z","reason":"r","seed":"{hex}"}}}}"#),
        ),
        ActionName::HoldCopy => (ApprovalKind::Recall, id, format!(r#"{{"hold_copy":{{"record":"{id}"}}}}"#)),
        ActionName::CannotComply => {
            (ApprovalKind::Recall, id, format!(r#"{{"cannot_comply":{{"recall":"{id}","because":"b"}}}}"#))
        }
        ActionName::Erase => {
            let version = VersionId::new([1; 16]);
            let json = format!(r#"{{"erase":{{"record":"{id}","version":"{version}","reason":"r"}}}}"#);
            (ApprovalKind::Erase, id, json)
        }
        ActionName::EraseMany => {
            let records = format!(r#"{{"{id}":"{}"}}"#, VersionId::new([1; 16]));
            let json = format!(r#"{{"erase_many":{{"records":{records},"reason":"r","seed":"{hex}"}}}}"#);
            (ApprovalKind::Erase, "records", json)
        }
        ActionName::EraseReasons => {
            let json = format!(r#"{{"erase_reasons":{{"review":"A-7K3M9QXT","marking":{marking},"reason":"r"}}}}"#);
            (ApprovalKind::Erase, "A-7K3M9QXT", json)
        }
        ActionName::TakeBack => {
            let json = format!(r#"{{"take_back":{{"party":"DE","records":["{id}"],"is_all":true}}}}"#);
            (ApprovalKind::Recall, "member/DE", json)
        }
        ActionName::Policy => (ApprovalKind::Policy, "policy/DE", r#"{"policy":{"party":"DE","text":""}}"#.to_owned()),
        ActionName::Policies => (
            ApprovalKind::Policy,
            "policies",
            r#"{"policies":{"text":"","replaces":{"CA":0,"DE":2},"groups":{"@eu":["DE"]}}}"#.to_owned(),
        ),
        ActionName::People => (ApprovalKind::Policy, "people", r#"{"people":{"document":"{}"}}"#.to_owned()),
        ActionName::Pins => {
            let pins = format!(r#"{{"enforced":true,"keys":{{"a":{{"admin":["{hex}"]}}}},"imports_only":["b"]}}"#);
            let text = format!(r#"{{"pins":{{"replaces":1,"before":{pins},"after":{pins}}}}}"#);
            (ApprovalKind::Policy, "pins", text)
        }
        ActionName::Set => {
            let item = stored(ActionName::AttachMeasure).2;
            let fields = format!(r#""items":[{item}],"entry_texts":{{"{entry}":"{hex}"}}"#);
            (ApprovalKind::Measure, "set", format!(r#"{{"set":{{{fields}}}}}"#))
        }
        ActionName::DeclareLoss => {
            (ApprovalKind::Restore, "access-log", r#"{"declare_loss":{"lost":[],"reason":"r"}}"#.to_owned())
        }
    };
    (kind, resource.to_owned(), text)
}

/// The stored JSON of each kind has its [`ActionName`], and does not name its group.
#[test]
fn every_kind_is_stored_under_its_name() {
    for name in ActionName::ALL {
        let (kind, resource, text) = stored(*name);
        let action: Action = crate::values::canonical::from_slice(text.as_bytes()).unwrap();
        assert_eq!(String::from_utf8(crate::values::canonical::to_vec(&action)).unwrap(), text);
        assert!(text.starts_with(&format!(r#"{{"{}":"#, name.as_str())), "{text}");
        let act = action.act().kind;
        assert_eq!((act.name(), ActKind::from_parts(*name, &act.word())), (*name, Some(act)));
        let about = action.about();
        assert_eq!((about.kind, about.resource), (kind, resource));
    }
    let unknown = r#"{"hold_copy":{"record":"FR-P-0000000000000000","more":1}}"#;
    assert!(crate::values::canonical::from_slice::<Action>(unknown.as_bytes()).is_err());
}

#[test]
fn actions_stored_under_the_first_rules_can_be_read() {
    let ballot = "ab".repeat(32);
    for old in [
        format!(
            r#"{{"withdraw":{{"proposal":"FR-P-0000000000000000","ballot":"{ballot}","command_id":"{id}"}}}}"#,
            id = "cd".repeat(16)
        ),
        format!(
            r#"{{"vote":{{"ballot":"{ballot}","choice":"yes","reason":null,"replaces":null,"command_id":"{id}"}}}}"#,
            id = "cd".repeat(16)
        ),
    ] {
        let action: Action = crate::values::canonical::from_slice(old.as_bytes()).unwrap();
        assert_eq!(crate::values::canonical::to_vec(&action), old.as_bytes());
    }
}

const FIRST: &str = "FR-P-0000000000000000";
const SECOND: &str = "FR-E-0000000000000000";

fn parse(json: &str) -> Action {
    serde_json::from_str(json).unwrap()
}

fn ids(texts: &[&str]) -> Vec<RecordId> {
    texts.iter().map(|text| text.parse().unwrap()).collect()
}

/// The names of the selections of a transfer that have this record.
fn selections_with(transfer: &Transfer, record: &str) -> Vec<&'static str> {
    let record: RecordId = record.parse().unwrap();
    let selections = [
        ("shared", transfer.shared()),
        ("sent", transfer.sent()),
        ("conditions", transfer.subject_to_conditions()),
        ("ending copies", transfer.ending_copies()),
    ];
    selections.into_iter().filter(|(_, records)| records.contains(&record)).map(|(name, _)| name).collect()
}

#[test]
fn each_kind_of_action_selects_its_records_for_each_question() {
    for name in ActionName::ALL {
        let expected: Option<&[&str]> = match name {
            ActionName::Share | ActionName::Grant => Some(&["shared", "sent", "conditions", "ending copies"]),
            ActionName::Custody | ActionName::Correction | ActionName::Dossier => Some(&["sent", "conditions"]),
            ActionName::Recall | ActionName::TakeBack => Some(&["ending copies"]),
            // This reply declines, so it has no records.
            ActionName::Reply => Some(&[]),
            _ => None,
        };
        let found = parse(&stored(*name).2).transfer().map(|transfer| selections_with(&transfer, FIRST));
        assert_eq!(found.as_deref(), expected, "{name:?}");
    }
}

#[test]
fn each_kind_of_action_names_who_gets_or_loses_its_records() {
    let germany = "DE".parse().unwrap();
    let france = "FR".parse().unwrap();
    for (name, receivers, concerned) in [
        (ActionName::Share, vec![germany], vec![germany]),
        (ActionName::Grant, vec![germany], vec![germany]),
        (ActionName::Custody, vec![germany], vec![germany]),
        (ActionName::Correction, vec![germany], vec![germany]),
        (ActionName::Reply, vec![france], vec![france]),
        (ActionName::Dossier, vec![], vec![]),
        (ActionName::Recall, vec![], vec![germany, france]),
        (ActionName::TakeBack, vec![], vec![germany]),
    ] {
        let transfer = parse(&stored(name).2).transfer().unwrap();
        assert_eq!(transfer.receivers(), receivers, "{name:?}");
        let found: Vec<_> = [germany, france].into_iter().filter(|party| transfer.concerns(*party)).collect();
        assert_eq!(found, concerned, "{name:?}");
        assert_eq!(transfer.terms.purpose.is_some(), name == ActionName::Grant, "{name:?}");
    }
}

#[test]
fn a_record_that_the_asking_party_has_already_only_shows_its_conditions() {
    let Action::Record(RecordAction::Reply(mut planned)) = parse(&stored(ActionName::Reply).2) else {
        panic!("the stored action is no reply")
    };
    let version = planned.version;
    planned.records.push(SharedVersion { record: FIRST.parse().unwrap(), version });
    planned.shared_before.push(SharedVersion { record: SECOND.parse().unwrap(), version });

    let transfer = Action::Record(RecordAction::Reply(planned)).transfer().unwrap();

    assert_eq!(selections_with(&transfer, FIRST), ["shared", "sent", "conditions", "ending copies"]);
    assert_eq!(selections_with(&transfer, SECOND), ["conditions"]);
}

#[test]
fn a_refused_grant_gives_nothing() {
    let refused = stored(ActionName::Grant).2.replace("granted", "refused");
    assert_eq!(parse(&refused).transfer(), None);
}

#[test]
fn a_dossier_does_not_give_what_it_leaves_out() {
    let left_out = |id| format!(r#""left_out":[{{"record":"{id}""#);
    let dossier = parse(&stored(ActionName::Dossier).2.replace(&left_out(FIRST), &left_out(SECOND)));
    assert_eq!(dossier.records(), ids(&[FIRST, SECOND]));
    assert_eq!(dossier.transfer().unwrap().sent(), ids(&[FIRST]));
}
