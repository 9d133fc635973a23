//! Matched subjects, and candidates for a match.

use comity_app::{MatchedSubject, NamedCandidate};
use comity_core::official::same_subject::Support;
use comity_proto::v1;

pub(crate) fn candidate(named: NamedCandidate) -> v1::Candidate {
    let NamedCandidate { candidate, names: [name_a, name_b], records, birth_dates, posts: [post_a, post_b] } = named;
    let [birth_dates_a, birth_dates_b] = birth_dates.map(Vec::from_iter);
    let support = match candidate.support {
        Support::Supported => v1::CandidateSupport::Supported,
        Support::NameOnly => v1::CandidateSupport::NameOnly,
        Support::Against => v1::CandidateSupport::Against,
    };
    let [records_a, records_b] = records.map(|records| records.iter().map(ToString::to_string).collect());
    v1::Candidate {
        a: candidate.a.to_string(),
        b: candidate.b.to_string(),
        name_a,
        name_b,
        because: candidate.because,
        score: candidate.score.into(),
        records_a,
        records_b,
        support: support.into(),
        birth_dates_a,
        birth_dates_b,
        post_a,
        post_b,
    }
}

pub(crate) fn matched_subject(subject: &MatchedSubject) -> v1::MatchedSubject {
    let group = &subject.group;
    let records = group.profiles().iter().map(|profile| v1::MatchedRecord {
        record: profile.record().to_string(),
        name: profile.name().to_owned(),
        delisted_on: profile.delisted_on().map(|date| date.to_string()).unwrap_or_default(),
    });
    let joins = group.joins().iter().map(|join| v1::MatchJoin {
        because: join.because.to_string(),
        records: join.records.iter().map(ToString::to_string).collect(),
    });
    v1::MatchedSubject {
        name: group.name().to_owned(),
        records: records.collect(),
        joins: joins.collect(),
        scope: subject.because.clone().unwrap_or_default(),
        is_in_scope: subject.is_in_scope,
    }
}
