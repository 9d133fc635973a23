//! Keeps answers in memory. The result of the policies depends on few things, so for a hundred thousand records the same few questions are
//! asked again and again.

use std::collections::HashMap;
use std::sync::{Arc, PoisonError, RwLock};

use comity_core::MemberId;
use comity_core::sharing::release::{Party, RecordHeader, ReleaseLevel};

/// The answer of the policies for one action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Verdict {
    pub(crate) allow: bool,
    /// As in [`super::Decision::because`].
    pub(crate) because: Vec<String>,
}

/// The answer of the policies for every action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Answer {
    pub(crate) discover: Verdict,
    pub(crate) read: Verdict,
    pub(crate) read_sources: Verdict,
}

impl Answer {
    pub(crate) fn on(&self, action: ReleaseLevel) -> &Verdict {
        match action {
            ReleaseLevel::Discover => &self.discover,
            ReleaseLevel::Read => &self.read,
            ReleaseLevel::ReadSources => &self.read_sources,
        }
    }
}

/// The answers of one version of the policies. Its clones share them.
#[derive(Debug, Default)]
pub(super) struct Memory {
    pub(super) answers: RwLock<HashMap<Key, Arc<Answer>>>,
}

impl Memory {
    /// The most answers in memory. The records of a federation have a few hundred different markings.
    const MAX: usize = 4_096;

    pub(super) fn get(&self, key: &Key) -> Option<Arc<Answer>> {
        self.answers.read().unwrap_or_else(PoisonError::into_inner).get(key).cloned()
    }

    pub(super) fn put(&self, key: Key, answer: Arc<Answer>) {
        let mut answers = self.answers.write().unwrap_or_else(PoisonError::into_inner);
        if answers.len() >= Self::MAX {
            answers.clear();
        }
        answers.insert(key, answer);
    }
}

/// A question: everything that policies can look at.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Key(Vec<u8>);

/// UTF-8 never has these two bytes.
const END_OF_TEXT: u8 = 0xff;
const END_OF_LIST: u8 = 0xfe;

impl Key {
    /// The key of a question about a party and a record. `term` is the number of the [`crate::partner_policy::Term`], so that an answer is
    /// not used after one of its policies has ended. `named` is whether a policy names this record.
    // INVARIANT: everything that `Model::entities` and `Model::request` give to Cedar is in the bytes. Different questions never give the
    // same bytes: each part has a fixed length, or ends with a byte that it cannot contain.
    pub(super) fn new(party: &Party, header: &RecordHeader, onward: bool, term: usize, named: bool) -> Self {
        let marking = &header.marking;
        let mut bytes = Vec::with_capacity(96);
        bytes.extend_from_slice(&(term as u64).to_be_bytes());
        let (voting, answers) = (party.voting.into(), header.about.is_some().into());
        bytes.extend_from_slice(&[voting, party.ceiling.level(), header.tier.level(), onward.into(), answers]);
        put(&mut bytes, party.member.as_str());
        put(&mut bytes, header.kind.as_str());
        put(&mut bytes, header.originator.as_str());
        put_all(&mut bytes, marking.caveats.iter().map(|c| c.as_str()));
        put_all(&mut bytes, marking.compartments.iter().map(|c| c.as_str()));
        put(&mut bytes, marking.handling.as_str());
        put_all(&mut bytes, marking.releasable_to.iter().map(MemberId::as_str));
        if named {
            put(&mut bytes, &header.id.to_string());
        }
        Self(bytes)
    }
}

fn put(bytes: &mut Vec<u8>, text: &str) {
    bytes.extend_from_slice(text.as_bytes());
    bytes.push(END_OF_TEXT);
}

fn put_all<'a>(bytes: &mut Vec<u8>, texts: impl Iterator<Item = &'a str>) {
    texts.for_each(|text| put(bytes, text));
    bytes.push(END_OF_LIST);
}
