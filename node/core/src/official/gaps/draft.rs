//! Makes texts that close gaps: a proposal for a subject without an entry, and a more complete text for an entry.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::EntryId;
use crate::official::designation::Designation;
use crate::official::gaps::detail::id_of;
use crate::official::gaps::gap::GapId;
use crate::official::gaps::normalise::words;
use crate::official::gaps::statement::draft_statement;
use crate::official::gaps::union::{SourcedMissingDetail, unite};
use crate::records::marking::Marking;
use crate::records::proposal::{Proposal, PublicPart};
use crate::subjects::subject::{NameKind, Subject, SubjectKind};
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// Makes a draft proposal from everything that official lists say about a subject, without duplicates, including the authorities'
/// reasons. Its statement says what the author must still write. Until then it cannot be tabled. `None` if there is no designation.
pub fn draft(designations: &[Designation], marking: Marking, now: Timestamp) -> Option<Proposal> {
    let mut subject = Subject::new(kind(designations)?);
    unite(&mut subject, designations, &|_| true);
    choose_primary_name(&mut subject, designations)?;
    let title = subject.primary_name().trim().chars().take(Proposal::TITLE_MAX_CHARS).collect();
    let statement = draft_statement(designations, PartialDate::of_day(now));
    Some(Proposal { title, ..Proposal::of_text(PublicPart::new(subject, statement), marking) })
}

/// Adds to an entry's subject the details that official lists have and that it lacks, except for the dismissed ones.
pub fn amend(
    entry: &EntryId,
    part: &PublicPart,
    designations: &[Designation],
    dismissed: &BTreeSet<GapId>,
) -> PublicPart {
    let mut part = part.clone();
    let is_wanted = |found: &SourcedMissingDetail| !dismissed.contains(&id_of(entry, found));
    unite(&mut part.subject, designations, &is_wanted);
    part
}

/// Gives a subject that has no primary name the one that most lists use. `None` if there is no designation.
pub(super) fn choose_primary_name(subject: &mut Subject, designations: &[Designation]) -> Option<()> {
    let (name, names) = (primary_name(designations), &mut subject.names);
    if names.iter().all(|other| words(&other.full) != name) {
        let mut listed = designations.iter().flat_map(|designation| &designation.subject.names);
        names.push(listed.find(|other| words(&other.full) == name)?.clone());
    }
    let at = names.iter().position(|other| words(&other.full) == name)?;
    names.get_mut(at)?.kind = NameKind::Primary;
    names.swap(0, at);
    Some(())
}

/// The kind of subject in most lists. Of several kinds of organisations, the more specific one.
fn kind(designations: &[Designation]) -> Option<SubjectKind> {
    let kinds = || designations.iter().map(|designation| designation.subject.kind);
    let people = kinds().filter(|kind| *kind == SubjectKind::Person).count();
    if people * 2 > designations.len() {
        return Some(SubjectKind::Person);
    }
    kinds().filter(|kind| *kind != SubjectKind::Person).max().or(kinds().next())
}

/// The words of the name that most lists use. If several names are equally frequent, that of the first record, which also names the gap.
fn primary_name(designations: &[Designation]) -> Vec<String> {
    let name = |designation: &Designation| words(designation.subject.primary_name());
    let mut lists: BTreeMap<Vec<String>, usize> = BTreeMap::new();
    for designation in designations {
        *lists.entry(name(designation)).or_default() += 1;
    }
    let most = lists.values().max();
    let leading = designations.iter().filter(|designation| lists.get(&name(designation)) == most);
    leading.min_by_key(|designation| &designation.record).map(name).unwrap_or_default()
}
