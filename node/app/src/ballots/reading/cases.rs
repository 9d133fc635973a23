//! The entry and the ballots of one subject, and the news.

use comity_core::list::{Ballot, Case, CaseId, EntryId};
use comity_core::messages::news::{self, NewsEvent, NewsKind};
use comity_core::messages::reason::Reason;
use comity_core::{MemberId, RecordId, SpiffeId};

use crate::agreed_list::EntryView;
use crate::ballots::reading::BallotReader;
use crate::ballots::{BallotView, subject_name};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// The most ballots of a case that are shown.
const BALLOTS_MAX: usize = 200;

/// What a case's page is made of.
#[derive(Debug)]
pub struct CaseView {
    pub entry: Option<EntryView>,
    /// The oldest first.
    pub ballots: Vec<BallotView>,
    /// The proposals of the ballots that belong to the case, in their order.
    pub proposals: Vec<RecordId>,
}

/// Which news is wanted.
#[derive(Debug, Clone, Copy)]
pub struct NewsFilter {
    /// Only these events, each on a line of its own.
    pub kind: Option<NewsKind>,
    pub member: Option<MemberId>,
    pub lines_max: usize,
}

#[derive(Debug, Clone)]
pub struct NewsLine {
    /// The newest of the events on this line.
    pub event: NewsEvent,
    pub count: usize,
    /// The primary name of the event's entry. Empty if it has none, or if that was erased.
    pub subject: String,
}

impl BallotReader {
    /// The entry of a case, its ballots, and their proposals.
    ///
    /// # Errors
    /// The list's storage cannot be read.
    #[boxed]
    pub async fn case(&self, id: &CaseId) -> Result<CaseView, AppError> {
        let (entry, ballots, mut of_case) = self.consensus.read(|list| {
            let case = Case::of(list, id);
            let entry = case.entry.map(|entry| entry.id.clone());
            let ballots = case.ballots_of_entry();
            let older = ballots.len().saturating_sub(BALLOTS_MAX);
            (entry, ballots.into_iter().skip(older).cloned().collect::<Vec<Ballot>>(), case.proposals)
        });
        let proposals = ballots.iter().filter_map(Ballot::proposal).filter(|id| of_case.remove(id)).collect();
        let entry = match entry {
            Some(entry) => Some(self.agreed_list.entry(&entry).await?),
            None => None,
        };
        let mut views = Vec::with_capacity(ballots.len());
        for ballot in ballots {
            views.push(self.with_text(ballot).await?);
        }
        Ok(CaseView { entry, ballots: views, proposals })
    }

    /// The ids under which the access log has those who saw something: for an entry those of its whole case, and for a
    /// proposal or one of its ballots that proposal with all its ballots. A motion has only its own ballot.
    ///
    /// # Errors
    /// It is no id of an entry or a record, and no ballot has these digits. A recipient follows no entry.
    pub fn audited_ids(&self, id: &str) -> Result<Vec<CaseId>, AppError> {
        let asked = match (id.parse(), id.parse()) {
            (Ok(entry), _) if self.consensus.observes() => return Err(cannot_follow(&entry)),
            (Ok(entry), _) => CaseId::Entry(entry),
            (_, Ok(proposal)) => CaseId::Proposal(proposal),
            (Err(_), Err(_)) => {
                let ballot = self.ballot(id)?;
                let Some(proposal) = ballot.proposal() else { return Ok(vec![CaseId::Ballot(ballot.id)]) };
                CaseId::Proposal(proposal)
            }
        };
        Ok(self.consensus.read(|list| {
            let case = Case::of(list, &asked);
            let CaseId::Proposal(proposal) = asked else { return case.ids().collect() };
            let own = case.ballots.iter().filter(|ballot| ballot.proposal() == Some(proposal));
            let tabled = case.proposals.contains(&proposal).then_some(CaseId::Proposal(proposal));
            tabled.into_iter().chain(own.map(|ballot| CaseId::Ballot(ballot.id))).collect()
        }))
    }

    /// The news that a person may know, the newest first, and whether there was too much to read it all.
    ///
    /// # Errors
    /// The store or the list's storage cannot be read.
    #[boxed]
    pub async fn news(&self, person: &SpiffeId, filter: NewsFilter) -> Result<(Vec<NewsLine>, bool), AppError> {
        let now = comity_system::now();
        let (mut events, is_incomplete) = self.record_visibility.arrivals(person, now).await?;
        self.consensus.read(|list| {
            news::put_before_ballots(&mut events, list);
            events.extend(news::decisions(list, self.members.member(), now));
        });
        events.retain(|event| {
            filter.kind.is_none_or(|kind| kind == event.kind) && filter.member.is_none_or(|it| event.member == Some(it))
        });
        let lines = news::lines(events, filter.kind.is_none(), filter.lines_max);
        let digests: Vec<_> = self.consensus.read(|list| {
            // INVARIANT: an annulled entry has no name, even before its text is erased.
            let entries = lines.iter().map(|(event, _)| event.entry.as_ref().filter(|id| !list.is_annulled(id)));
            entries.map(|id| Some(list.entry(id?)?.public_part)).collect()
        });
        let wanted: Vec<_> = digests.iter().flatten().copied().collect();
        let texts = self.consensus.public_texts(&wanted).await.map_err(InternalError::List)?;
        let lines = lines.into_iter().zip(digests).map(|((event, count), digest)| {
            let text = digest.and_then(|digest| texts.get(&digest));
            NewsLine { event, count, subject: text.map(|text| subject_name(&text.bytes)).unwrap_or_default() }
        });
        Ok((lines.collect(), is_incomplete))
    }
}

/// The readers of an entry's proposal are logged under the proposal's id, which only the list connects with the number.
fn cannot_follow(entry: &EntryId) -> AppError {
    let problem = format!("a recipient has no list, so it cannot tell what {entry} is: ask for the id of its proposal");
    AppError::Precondition { reason: Reason::RecipientHoldsNoList, problem }
}
