//! The warnings of an approval, an item of a batch, a ballot or a record, as people read them in the console and from
//! commands. `docs/reference/warnings.md` is made of them.

mod sentences;
mod words;

use comity_client::Coded;
use comity_client::answer::{Approval, ApprovalState, Ballot, CaseOutline, ListStatus, ListedAlready};
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{CaseId, EntryId, Ground, Motion};

use self::sentences::{Sentences, Writer};
use crate::language::Language;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::Caution;
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

/// Warnings in words. Those that say the same are under one heading, and no sentence is there twice.
#[derive(Debug)]
pub struct Warnings {
    language: Language,
    by_heading: Vec<(&'static str, Vec<Sentences>)>,
}

impl Warnings {
    /// Those of a ballot, a record, or an item of a batch.
    pub fn of(language: Language, found: &[Coded<CautionCode>]) -> Self {
        let mut warnings = Self { language, by_heading: Vec::new() };
        found.iter().for_each(|attention| warnings.add(Writer::new(language).coded(attention)));
        warnings
    }

    /// The node sends the warnings of an approval in three fields.
    pub fn of_approval(language: Language, approval: &Approval) -> Self {
        let writer = Writer::new(language);
        let mut warnings = Self::of(language, &approval.cautions);
        approval.warnings.iter().for_each(|warning| warnings.add(writer.of_approval(warning)));
        for already in approval.listed_already.iter().filter(|_| approval.state == ApprovalState::Pending) {
            warnings.add(writer.attention(&match already.clone() {
                ListedAlready::Entry { id, name } => CautionCode::ListedAlready { entry: id, name },
                ListedAlready::Ballot { id, name } => CautionCode::TabledAlready { ballot: id, name },
            }));
        }
        warnings
    }

    /// Each heading with its details, which name commands in place of links.
    pub fn for_terminal(self) -> impl Iterator<Item = (&'static str, Vec<String>)> {
        self.by_heading.into_iter().map(|(heading, all)| (heading, all.iter().map(Sentences::with_command).collect()))
    }

    fn add(&mut self, new: Sentences) {
        match self.by_heading.iter_mut().find(|(heading, _)| *heading == new.heading) {
            Some((_, known)) if known.contains(&new) => {}
            Some((_, known)) => known.push(new),
            None => self.by_heading.push((new.heading, vec![new])),
        }
    }

    fn boxes(self) -> Vec<Caution> {
        let boxes = self.by_heading.into_iter().map(|(heading, all)| Caution {
            heading: heading.into(),
            details: all.into_iter().map(|sentences| sentences.with_link(self.language)).collect(),
        });
        boxes.collect()
    }

    fn paragraphs(self) -> Vec<String> {
        let paragraphs = self.by_heading.into_iter().map(|(heading, all)| {
            let details: Vec<String> = all.into_iter().map(|sentences| sentences.detail).collect();
            format!("{heading}. {}", details.join(" "))
        });
        paragraphs.collect()
    }
}

/// The heading of a warning, which is the same for all items of a batch.
pub(in crate::pages) fn kind(language: Language, attention: &Coded<CautionCode>) -> &'static str {
    Writer::new(language).coded(attention).heading
}

pub(crate) fn cautions(language: Language, found: &[Coded<CautionCode>]) -> Vec<Caution> {
    Warnings::of(language, found).boxes()
}

/// For a running text.
pub(crate) fn in_full(language: Language, found: &[Coded<CautionCode>]) -> Vec<String> {
    Warnings::of(language, found).paragraphs()
}

pub(crate) fn of_approval_in_full(language: Language, approval: &Approval) -> Vec<String> {
    Warnings::of_approval(language, approval).paragraphs()
}

/// The marking of the conditions among cautions, which can be higher than that of their records.
pub(crate) fn marking(found: &[Coded<CautionCode>]) -> HighestMarking {
    HighestMarking::of(found.iter().filter_map(|caution| match &caution.code {
        Some(CautionCode::Condition { banner, .. } | CautionCode::ConditionRemoved { banner, .. }) => {
            Some(banner.as_str())
        }
        _ => None,
    }))
}

impl PageContent {
    /// Puts cautions above the content, and raises the page's marking to theirs.
    pub(in crate::pages) fn warning_of(self, language: Language, found: &[Coded<CautionCode>]) -> Self {
        Self { marking: self.marking.and(&marking(found)), ..self }.cautions(cautions(language, found))
    }

    pub(super) fn warning_of_approval(self, language: Language, approval: &Approval) -> Self {
        let marking = self.marking.and(&marking(&approval.cautions));
        Self { marking, ..self }.cautions(Warnings::of_approval(language, approval).boxes())
    }
}

/// The open ballot that keeps a motion on an entry from being tabled, as a caution. `annuls` is about that motion.
pub(in crate::pages) async fn ballot_in_the_way(
    context: &RequestContext,
    entry: &EntryId,
    annuls: bool,
) -> Result<Option<Caution>, Problem> {
    let case = CaseOutline::get(context.node(), &CaseId::Entry(entry.clone())).await?;
    for open in case.ballots.iter().filter(|it| it.is_open() && it.entry.as_ref() == Some(entry)) {
        let ballot = Ballot::get(context.node(), open.id).await?;
        let motion = Box::new(ballot.tabled(context.node())?.motion().clone());
        let new = Motion::Delist {
            entry: entry.clone(),
            ground: if annuls { Ground::CourtAnnulment } else { Ground::Other },
        };
        if motion.is_in_way_of(ballot.rules_version, &new, ListStatus::get(context.node()).await?.rules_version) {
            let code = Some(CautionCode::OtherBallotOpen { ballot: open.id, proposer: open.proposer, motion });
            return Ok(cautions(context.language, &[Coded { code, english: String::new() }]).pop());
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests;
