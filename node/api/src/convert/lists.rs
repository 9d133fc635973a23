//! Entries, measures, publications and the list's status.

use comity_app::{EntryView, ListView, PublicationView, Quorum};
use comity_core::audit::access::AccessedResource;
use comity_core::list::{AttachedMeasure, EntryStatus, Measure};
use comity_core::subjects::subject::Slug;
use comity_core::values::edtf::PartialDate;
use comity_core::{FieldProblem, Violations};
use comity_proto::v1;
use tonic::Status;

use crate::caller::AccessScope;
use crate::convert::fields::{names, parse, parse_optional, time};
use crate::status;

pub(crate) const fn entry_status(status: &EntryStatus) -> &'static str {
    match status {
        EntryStatus::Listed => "listed",
        EntryStatus::Delisted { .. } => "delisted",
        EntryStatus::Merged { .. } => "merged",
    }
}

/// INVARIANT: no entry gets into an answer without a leaf that says what of it was shown.
pub(crate) fn entry(view: EntryView, whole: bool, scope: &AccessScope) -> v1::Entry {
    let e = view.entry;
    let shown = view.whole_text.as_ref().map(|_| if whole { "public_part" } else { "name" }.to_owned());
    scope.touch(AccessedResource { view: shown, ..AccessedResource::resource(e.id.to_string()) });
    let subject = view.whole_text.as_ref().map(|text| &text.subject);
    let supplies = view.whole_text.as_ref().filter(|_| whole).map(|text| text.supplies().to_bytes());
    let (ground, merged_into, end_time) = match &e.status {
        EntryStatus::Listed => (String::new(), String::new(), None),
        EntryStatus::Delisted { ground, at } => (ground.to_string(), String::new(), time(*at)),
        EntryStatus::Merged { into, at } => (String::new(), into.to_string(), time(*at)),
    };
    v1::Entry {
        id: e.id.to_string(),
        proposer: e.proposer.to_string(),
        ballot: e.ballot.to_string(),
        proposal: e.proposal.to_string(),
        consents: names(e.consents),
        silent: names(view.silent),
        absent: names(view.absent),
        list_time: time(e.listed_at),
        agreed: view.agreed,
        subject: subject.map(|s| s.primary_name().to_owned()).unwrap_or_default(),
        subject_kind: subject.map(|s| s.kind.as_str().to_owned()).unwrap_or_default(),
        public_part: if whole { view.text } else { Vec::new() },
        supplies: supplies.unwrap_or_default(),
        public_leaf: e.public_leaf,
        status: entry_status(&e.status).to_owned(),
        ground,
        merged_into,
        end_time,
        first_ground: view.later_annulment.map(|it| it.first_ground.to_string()).unwrap_or_default(),
        annul_time: view.later_annulment.and_then(|it| time(it.annul_time)),
        review_due_time: time(e.review_due),
        measures: e.measures.iter().map(measure).collect(),
        history: if whole { e.history } else { Vec::new() },
        ties: Vec::new(),
        names_annulled: Vec::new(),
    }
}

fn measure(attached: &AttachedMeasure) -> v1::Measure {
    let m = &attached.measure;
    v1::Measure {
        member: attached.member.to_string(),
        id: m.id.to_string(),
        programme: m.programme.clone(),
        legal_act: m.legal_act.clone(),
        reference: m.reference.clone().unwrap_or_default(),
        imposes: m.imposes.iter().map(|slug| slug.as_str().to_owned()).collect(),
        from: m.from.to_string(),
        until: m.until.map(|until| until.to_string()).unwrap_or_default(),
        ended: attached.ended.map(|ended| ended.to_string()).unwrap_or_default(),
    }
}

/// A measure to attach. The caller must leave `member` and `ended` empty.
pub(crate) fn from_measure(field: &str, m: v1::Measure) -> Result<Measure, Status> {
    let at = |name: &str| format!("{field}.{name}");
    if !m.member.is_empty() {
        return Err(status::field(
            &at("member"),
            FieldProblem::NotAllowed.explained("a member attaches its own measures: leave it out"),
        ));
    }
    if !m.ended.is_empty() {
        return Err(status::field(
            &at("ended"),
            FieldProblem::NotAllowed.explained("attach it first, then end it: leave it out"),
        ));
    }
    let imposes = m
        .imposes
        .iter()
        .enumerate()
        .map(|(i, slug)| parse::<Slug>(&format!("{field}.imposes[{i}]"), slug))
        .collect::<Result<_, _>>()?;
    let measure = Measure {
        id: parse(&at("id"), &m.id)?,
        programme: m.programme,
        legal_act: m.legal_act,
        reference: Some(m.reference).filter(|reference| !reference.is_empty()),
        imposes,
        from: parse::<PartialDate>(&at("from"), &m.from)?,
        until: parse_optional(&at("until"), &m.until)?,
    };
    let mut violations = Violations::default();
    measure.check(field, &mut violations);
    violations.into_result().map_err(|v| status::of(v.into()))?;
    Ok(measure)
}

pub(crate) fn publication(view: PublicationView) -> v1::Publication {
    v1::Publication { leaf: view.leaf, publication: view.bytes, text: view.text, agreed: view.agreed }
}

pub(crate) fn list_status(
    view: ListView,
    nodes: Option<Quorum>,
    entries: u64,
    federation: String,
    name: String,
) -> v1::ListStatus {
    v1::ListStatus {
        federation,
        name,
        commands: view.commands,
        publications: view.publications,
        agreed_publications: view.agreed_publications,
        agreed_root: view.agreed_root.map(|root| root.to_string()).unwrap_or_default(),
        agreed_commands: view.agreed_commands,
        cosigners: names(view.cosigners),
        cosigners_needed: i32::try_from(view.cosigners_needed).unwrap_or(i32::MAX),
        list_time: time(view.list_time),
        leader: view.leader.map(|m| m.to_string()).unwrap_or_default(),
        fork_alarm: view.fork_alarm,
        entries,
        rules_version: view.rules_version,
        cosigners_missing: names(view.cosigners_missing),
        quorum: nodes.map(quorum),
    }
}

pub(crate) fn quorum(quorum: Quorum) -> v1::Quorum {
    let small = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
    v1::Quorum {
        nodes: small(quorum.nodes),
        reachable: small(quorum.reachable),
        needed_to_decide: small(quorum.needed_to_decide()),
        needed_to_agree: small(quorum.needed_to_agree()),
        last_agreed_time: quorum.last_agreed.and_then(time),
        stalled: quorum.is_stalled(),
    }
}

#[cfg(test)]
mod tests {
    use tonic_types::StatusExt as _;

    use super::*;

    fn sent() -> v1::Measure {
        v1::Measure {
            id: "DGT-2026-0014".into(),
            programme: "Chemical weapons".into(),
            legal_act: "Arrêté du 24 novembre 2026".into(),
            imposes: vec!["asset_freeze".into()],
            from: "2026-11-24".into(),
            ..v1::Measure::default()
        }
    }

    #[test]
    fn each_field_of_a_measure_is_named_where_it_is_wrong() {
        assert!(from_measure("measure", sent()).is_ok());
        type Edit = fn(&mut v1::Measure);
        let cases: [(&str, Edit); 8] = [
            ("measure.id", |m| m.id = "a b".into()),
            ("measure.member", |m| m.member = "DE".into()),
            ("measure.ended", |m| m.ended = "2026".into()),
            ("measure.legal_act", |m| m.legal_act.clear()),
            ("measure.imposes", |m| m.imposes.clear()),
            ("measure.imposes[0]", |m| m.imposes = vec!["Asset freeze".into()]),
            ("measure.from", |m| m.from = "yesterday".into()),
            ("measure.until", |m| m.until = "2026-13".into()),
        ];
        for (field, spoil) in cases {
            let mut spoiled = sent();
            spoil(&mut spoiled);
            let status = from_measure("measure", spoiled).unwrap_err();
            let details = status.get_error_details();
            let named = details.bad_request().unwrap().field_violations.first().unwrap().field.clone();
            assert_eq!(named, field);
        }
    }
}
