//! Reads what belongs to a case.

use comity_client::CallError;
use comity_client::answer::{
    Ballot, BallotState, CaseOutline, DelistingRequest, Entry, ProposalStatus, Record, ReviewReasons, TaskFilter,
    Titles,
};
use comity_core::list::CaseId;
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::messages::reason::Reason;
use comity_core::records::document::LinkTarget;
use comity_core::{RecordId, RecordKind, Role};
use futures::try_join;

use crate::layout::marking::HighestMarking;
use crate::messages::problem::Problem;
use crate::pages::related::{about, of_case};
use crate::server::request_context::RequestContext;

/// INVARIANT: only the record in `opened` is opened here, and the page shows it. Of the others, only titles are read.
#[derive(Default)]
pub(super) struct CaseFile {
    pub(super) opened: Option<(Record, ProposalStatus)>,
    /// The proposal in the address, if the reader has only the opinions on it, such as after its erasure.
    pub(super) discussed: Option<RecordId>,
    /// The case's entry, with its text.
    pub(super) entry: Option<Entry>,
    /// The oldest first.
    pub(super) ballots: Vec<Ballot>,
    /// The proposals of the ballots that belong to the case.
    pub(super) tabled: Vec<RecordId>,
    /// The proposal that the opinions are about.
    pub(super) proposal: Option<RecordId>,
    /// The titles of the case's proposals.
    pub(super) titles: Titles,
    pub(super) evidence: Vec<Record>,
    /// The incidents that the case's evidence links to.
    pub(super) incidents: Vec<Record>,
    pub(super) opinions: Vec<Record>,
    pub(super) requests: Vec<DelistingRequest>,
    /// The newest first.
    pub(super) reviews: Vec<ReviewReasons>,
}

impl CaseFile {
    pub(super) async fn read(context: &RequestContext, id: CaseId) -> Result<Box<Self>, Problem> {
        let node = context.node();
        if !matches!(context.person.role, Role::Operator | Role::Approver) {
            let CaseId::Entry(id) = id else { return Err(Problem::OtherRole) };
            return Ok(Box::new(Self { entry: Some(Entry::get(node, &id).await?), ..Self::default() }));
        }
        let mut file = Box::<Self>::default();
        let mut record = None;
        let mut missing = Problem::Missing;
        match &id {
            CaseId::Entry(id) => file.entry = Some(Entry::get(node, id).await?),
            CaseId::Proposal(id) => match Record::get(node, *id).await {
                // The node has logged this refusal. One of the console's own would count twice.
                Err(refusal) if refusal.reason() == Some(Reason::NotFound) => missing = refusal.into(),
                found => record = Some(found?),
            },
            CaseId::Ballot(_) => {}
        }
        let mut outline = Box::pin(CaseOutline::get(node, &id)).await?;
        // A draft amendment belongs to its entry before it is tabled.
        if let Some(entry) = record.as_ref().and_then(|record| record.amends.clone())
            && outline.ballots.is_empty()
        {
            outline = Box::pin(CaseOutline::get(node, &CaseId::Entry(entry))).await?;
        }
        file.ballots = outline.ballots;
        file.tabled = outline.proposals;
        let entry = outline.entry;
        let latest = file.ballots.iter().rev().find_map(|ballot| ballot.proposal);
        let of_entry = file.entry.as_ref().or(entry.as_ref()).map(|entry| entry.proposal);
        let is_partners = |id: &RecordId| id.originator() != context.person.member;
        if let (CaseId::Proposal(id), None) = (&id, &record) {
            file.discussed = (!Box::pin(opinions(context, Some(*id))).await?.is_empty()).then_some(*id);
        }
        file.proposal = record.as_ref().map(|record| record.id).or(file.discussed).or(of_entry).or(latest);
        let mut named = file.proposals();
        named.retain(|id| record.as_ref().is_none_or(|record| record.id != *id));
        file.titles = Titles::get(node, named).await?;
        let held = file.proposal.filter(|id| record.is_some() || file.titles.of(*id).is_some());
        match (&record, entry, held) {
            _ if file.entry.is_some() => {}
            (Some(_), None, _) => {}
            (_, Some(entry), _) => file.entry = Some(Entry::get(node, &entry.id).await?),
            (None, None, Some(id)) => record = if_found(Record::get(node, id).await)?,
            (None, None, None) if file.ballots.is_empty() && file.discussed.is_none() => return Err(missing),
            (None, None, None) => {}
        }
        file.opened = record.map(|record| {
            let status = ProposalStatus::among(&record, &file.ballots);
            (record, status)
        });
        let number = file.entry.as_ref().map(|entry| entry.id.clone());
        let is_tabled = file.ballots.iter().any(|ballot| ballot.proposal == held);
        let related = |kind| Box::pin(of_case(context, number.clone(), held, is_tabled, kind));
        (file.evidence, file.opinions, file.requests) = try_join!(
            related(RecordKind::Evidence),
            Box::pin(opinions(context, held.or(file.discussed).or(file.proposal.filter(is_partners)))),
            Box::pin(requests(context, file.entry.as_ref()))
        )?;
        if !file.evidence.is_empty() {
            file.incidents = related(RecordKind::Incident).await?;
        }
        if let Some(entry) = &number {
            file.reviews = ReviewReasons::of_entry(node, entry).await?;
        }
        Ok(file)
    }

    pub(super) fn open_ballot(&self) -> Option<&Ballot> {
        self.ballots.iter().rev().find(|ballot| ballot.is_open())
    }

    /// Whether the members adopted the opened proposal, and later another text.
    pub(super) fn is_opened_text_replaced(&self) -> bool {
        let Some((record, _)) = &self.opened else { return false };
        let adopted = self.ballots.iter().filter(|ballot| ballot.state == BallotState::Adopted);
        adopted.filter_map(|ballot| ballot.proposal).skip_while(|id| *id != record.id).any(|id| id != record.id)
    }

    /// Every proposal of the case, once.
    pub(super) fn proposals(&self) -> Vec<RecordId> {
        let mut proposals = Vec::new();
        for id in self.tabled.iter().copied().chain(self.proposal) {
            if !proposals.contains(&id) {
                proposals.push(id);
            }
        }
        proposals
    }

    /// Selects the tasks of its case.
    pub(super) fn task_filter(&self) -> TaskFilter {
        let proposal = self.opened.as_ref().map(|(record, _)| record.id).or(self.discussed).map(CaseId::Proposal);
        let entry = self.entry.as_ref().map(|entry| CaseId::Entry(entry.id.clone()));
        let ballot = self.ballots.last().map(|ballot| CaseId::Ballot(ballot.id));
        let ids: Vec<CaseId> = [proposal, entry, ballot].into_iter().flatten().collect();
        let about = ids.iter().map(CaseId::to_string).collect();
        TaskFilter { about, case: ids.into_iter().next(), ..TaskFilter::default() }
    }

    /// The entry that the opened proposal would amend, with its present text.
    pub(super) fn amended(&self) -> Option<(&Entry, ConsolidatedText)> {
        let (_, status) = self.opened.as_ref()?;
        let entry = self.entry.as_ref().filter(|entry| entry.is_listed())?;
        let is_decided = matches!(status, ProposalStatus::Adopted { .. } | ProposalStatus::Annulled { .. });
        Some((entry, entry.text().ok().filter(|_| !is_decided)?))
    }

    /// The highest marking of the case's ballots, and of the records that are only named.
    pub(super) fn marking(&self) -> HighestMarking {
        let records =
            self.evidence.iter().chain(&self.incidents).chain(&self.opinions).map(|record| record.banner.as_str());
        let requests = self.requests.iter().map(|request| request.banner.as_str());
        let reviews = self.reviews.iter().map(|review| review.banner.as_str());
        HighestMarking::of(records.chain(requests).chain(reviews).chain(self.titles.banners()))
            .and(&HighestMarking::of_ballots(&self.ballots))
    }
}

fn if_found<T>(answer: Result<T, CallError>) -> Result<Option<T>, Problem> {
    match answer {
        Err(error) if error.reason() == Some(Reason::NotFound) => Ok(None),
        answer => Ok(Some(answer?)),
    }
}

/// The questions, opinions and replies on a proposal. They are records of their own, and outlive the copy of it.
async fn opinions(context: &RequestContext, proposal: Option<RecordId>) -> Result<Vec<Record>, CallError> {
    let mut found = about(context, proposal.map(LinkTarget::Record), RecordKind::Opinion).await?;
    found.retain(|record| record.kind == RecordKind::Opinion);
    Ok(found)
}

async fn requests(context: &RequestContext, entry: Option<&Entry>) -> Result<Vec<DelistingRequest>, CallError> {
    let Some(entry) = entry else { return Ok(Vec::new()) };
    let mut requests = DelistingRequest::all(context.node()).await?;
    requests.retain(|request| request.entry == entry.id);
    Ok(requests)
}
