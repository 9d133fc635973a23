//! `CaseService`.

use comity_app::{Background, BackgroundItem, NewsFilter, NewsLine, StandingFilter, StandingRow};
use comity_core::audit::access::{AccessedResource, NOTHING_SHOWN};
use comity_core::list::CaseId;
use comity_core::messages::news::NewsKind;
use comity_core::sharing::view::ViewName;
use comity_core::values::code::{Code as _, RawCode};
use comity_core::{Cause, FieldProblem, RecordId, RecordKind, SpiffeId};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use crate::caller::context;
use crate::paging::PAGE_MAX;
use crate::services::service::service;
use crate::{convert, status};

service!(Cases);

const LINES_DEFAULT: usize = 50;
const CASES_MAX: usize = 20;
const ITEMS_MAX: usize = 50;
const IDS_MAX: usize = 3;

impl Cases {
    /// What the log says of a proposal that a request names. No answer has anything of the record itself, which need
    /// not exist.
    async fn asked_for(
        &self,
        person: &SpiffeId,
        id: &CaseId,
        has_ballots: bool,
    ) -> Result<Option<AccessedResource>, Status> {
        let CaseId::Proposal(proposal) = *id else { return Ok(None) };
        let is_known =
            has_ballots || self.node.records.visibility.may_know(person, proposal).await.map_err(status::of)?;
        Ok(Some(AccessedResource::record(proposal, None).by(if is_known { "no_title" } else { NOTHING_SHOWN })))
    }
}

#[tonic::async_trait]
impl v1::case_service_server::CaseService for Cases {
    async fn get_case(&self, request: Request<v1::GetCaseRequest>) -> Result<Response<v1::Case>, Status> {
        let (caller, scope) = context(&request)?;
        let id: CaseId = convert::parse("id", &request.into_inner().id)?;
        let case = self.node.ballots.reader.case(&id).await;
        let has_ballots = case.as_ref().is_ok_and(|case| !case.ballots.is_empty());
        scope.touch_all(self.asked_for(&caller.peer.id, &id, has_ballots).await?);
        let comity_app::CaseView { entry, ballots, proposals } = case.map_err(status::of)?;
        let entry = entry.map(|view| convert::entry(view, false, &scope));
        scope.touch_all(ballots.iter().map(comity_app::BallotView::touched));
        let ballots = ballots.into_iter().map(|view| convert::ballot(view, false)).collect();
        let proposals = proposals.iter().map(ToString::to_string).collect();
        Ok(Response::new(v1::Case { entry, ballots, proposals }))
    }

    async fn get_backgrounds(
        &self,
        request: Request<v1::GetBackgroundsRequest>,
    ) -> Result<Response<v1::GetBackgroundsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let cases = request.into_inner().cases;
        if cases.len() > CASES_MAX {
            return Err(status::field("cases", FieldProblem::TooMany { max: CASES_MAX }));
        }
        let decisions: Vec<_> = cases.iter().enumerate().map(case_ids).collect::<Result<_, _>>()?;
        let found = self.node.ballots.cautions.backgrounds(&caller.peer.id, &decisions).await.map_err(status::of)?;
        let mut shown = Vec::new();
        for id in decisions.iter().flatten() {
            shown.extend(self.asked_for(&caller.peer.id, id, false).await?);
        }
        let backgrounds = found.into_iter().map(|found| background(found, &mut shown)).collect();
        caller.record_shown(&self.node, "CaseService/GetBackgrounds", &scope, &shown).await?;
        Ok(Response::new(v1::GetBackgroundsResponse { backgrounds }))
    }

    async fn get_standing(&self, request: Request<v1::GetStandingRequest>) -> Result<Response<v1::Standing>, Status> {
        let (caller, scope) = context(&request)?;
        let filter = standing_filter(request.into_inner())?;
        let found = self.node.ballots.reader.standing(&caller.peer.id, &filter).await.map_err(status::of)?;
        caller.record_shown(&self.node, "CaseService/GetStanding", &scope, &found.touched).await?;
        Ok(Response::new(v1::Standing {
            states: found.states.iter().map(ToString::to_string).collect(),
            rows: found.rows.into_iter().map(standing_row).collect(),
            banner: found.marking.map(|marking| marking.to_string()).unwrap_or_default(),
            incident_title: found.incident_title,
        }))
    }

    async fn get_news(&self, request: Request<v1::GetNewsRequest>) -> Result<Response<v1::GetNewsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::GetNewsRequest { limit, kind, member } = request.into_inner();
        let unknown = || status::field("kind", Cause::Choice.explained("is not a kind of news that this node knows"));
        let filter = NewsFilter {
            kind: (!kind.is_empty())
                .then(|| NewsKind::from_raw(&RawCode::new(kind)).ok_or_else(unknown))
                .transpose()?,
            member: convert::parse_optional("member", &member)?,
            lines_max: convert::limit("limit", limit, LINES_DEFAULT, PAGE_MAX)?,
        };
        let (lines, incomplete) = self.node.ballots.reader.news(&caller.peer.id, filter).await.map_err(status::of)?;
        // A ballot has the id of its proposal, also for those who may not see that.
        let records = lines.iter().filter_map(|line| line.event.record);
        scope.touch_all(records.map(|record| AccessedResource::record(record, None).by("no_title")));
        Ok(Response::new(v1::GetNewsResponse { lines: lines.into_iter().map(news_line).collect(), incomplete }))
    }
}

fn standing_filter(request: v1::GetStandingRequest) -> Result<StandingFilter, Status> {
    let v1::GetStandingRequest { incident, name, proposer, ids } = request;
    if ids.len() > PAGE_MAX {
        return Err(status::field("ids", FieldProblem::TooMany { max: PAGE_MAX }));
    }
    let incident: Option<RecordId> = convert::parse_optional("incident", &incident)?;
    if incident.is_some_and(|id| id.kind() != RecordKind::Incident) {
        return Err(status::field("incident", Cause::RecordKind.explained("expected the id of an incident")));
    }
    let ids = ids.iter().map(|id| convert::parse("ids", id)).collect::<Result<_, _>>()?;
    Ok(StandingFilter { incident, name, proposer: convert::parse_optional("proposer", &proposer)?, ids })
}

fn standing_row(row: StandingRow) -> v1::StandingRow {
    let (due_time, due_day) = convert::deadline(row.due);
    v1::StandingRow {
        proposal: row.proposal.to_string(),
        entry: row.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        is_amendment: row.is_amendment,
        subject: row.subject,
        stage: row.stage.to_string(),
        steps: row.steps.iter().map(ToString::to_string).collect(),
        awaited: row.awaited.iter().map(ToString::to_string).collect(),
        due_time,
        due_day,
    }
}

fn case_ids((i, case): (usize, &v1::DecidedCase)) -> Result<Vec<CaseId>, Status> {
    let field = format!("cases[{i}].ids");
    if case.ids.len() > IDS_MAX {
        return Err(status::field(&field, FieldProblem::TooMany { max: IDS_MAX }));
    }
    case.ids.iter().map(|id| convert::parse(&field, id)).collect()
}

/// INVARIANT: each title in it is logged.
fn background(mut found: Background, shown: &mut Vec<AccessedResource>) -> v1::Background {
    let omitted = u32::try_from(found.shorten(ITEMS_MAX)).unwrap_or(u32::MAX);
    let item = |item: BackgroundItem| {
        let view = if item.title.is_some() { "title" } else { ViewName::Discover.as_str() };
        shown.push(AccessedResource::record(item.record, Some(item.version)).by(view));
        v1::BackgroundItem {
            record: item.record.to_string(),
            kind: item.kind.to_string(),
            title: item.title.as_ref().map(ToString::to_string).unwrap_or_default(),
            title_code: item.title.as_ref().map(convert::code),
            banner: item.marking.to_string(),
            time: convert::time(item.time),
        }
    };
    v1::Background { items: found.items.into_iter().map(item).collect(), omitted }
}

fn news_line(NewsLine { event, count, subject }: NewsLine) -> v1::NewsLine {
    v1::NewsLine {
        kind: Some(convert::code(&event.kind)),
        count: u32::try_from(count).unwrap_or(u32::MAX),
        member: event.member.map(|member| member.to_string()).unwrap_or_default(),
        time: convert::time(event.time),
        record: event.record.map(|record| record.to_string()).unwrap_or_default(),
        entry: event.entry.map(|entry| entry.to_string()).unwrap_or_default(),
        ballot: event.ballot.map(|(id, _)| id.to_string()).unwrap_or_default(),
        ballot_kind: event.ballot.map(|(_, kind)| kind.to_owned()).unwrap_or_default(),
        subject,
        first_receive_time: event.first_received.and_then(convert::time),
    }
}
