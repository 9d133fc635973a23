//! `ListService`.

use std::collections::{BTreeMap, BTreeSet};

use comity_app::{EntriesAmong, EntryView, ListWatch, ReviewReasonsView};
use comity_core::approvals::approval::ApprovalId;
use comity_core::audit::access::AccessedResource;
use comity_core::list::EntryId;
use comity_core::list::entry_graph::Tie;
use comity_core::subjects::attack::Attack;
use comity_core::{Cause, FieldProblem};
use comity_names::NameSearch;
use comity_proto::v1;
use futures::TryStreamExt as _;
use futures::stream::try_unfold;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::{AccessScope, context};
use crate::convert;
use crate::idempotency::Repeatable;
use crate::paging::{clamp_page_size, page, read_matching_page};
use crate::services::chunks::{Answers, chunks, whole_within, within};
use crate::services::service::service;
use crate::status;

/// The most entries that one request names.
const IDS_MAX: usize = 1_000;

const TIES_MAX: usize = 5_000;

service!(Lists);

impl Lists {
    fn status(&self) -> v1::ListStatus {
        let genesis = self.node.members.genesis();
        let (federation, name) = (genesis.federation().to_string(), genesis.document().name.clone());
        let (list, quorum) = (&self.node.agreed_list, self.node.monitor.quorum());
        convert::list_status(list.list_view(), quorum, list.listed_count(), federation, name)
    }
}

/// Notes an entry by the id that was asked for, whether it is there or not.
fn entry_id(field: &str, text: &str, scope: &AccessScope) -> Result<EntryId, Status> {
    let id: EntryId = convert::parse(field, text)?;
    scope.touch(AccessedResource::resource(id.to_string()));
    Ok(id)
}

fn tie(Tie { relation, end, period }: &Tie) -> v1::Tie {
    v1::Tie {
        relation: relation.code.clone(),
        is_reversed: relation.is_reversed,
        entry: end.entry.as_ref().map(ToString::to_string).unwrap_or_default(),
        name: end.name.clone(),
        status: end.status.as_str().to_owned(),
        from: period.from.map(|date| date.to_string()).unwrap_or_default(),
        until: period.until.map(|date| date.to_string()).unwrap_or_default(),
    }
}

fn attack((key, Attack { mention, entries }): (&str, &Attack)) -> v1::Attack {
    v1::Attack {
        key: key.to_owned(),
        date: mention.date.to_string(),
        place: mention.place.clone(),
        country: mention.country.map(|country| country.to_string()).unwrap_or_default(),
        agent: mention.agent.clone().unwrap_or_default(),
        entries: entries.iter().map(ToString::to_string).collect(),
    }
}

fn with_annulled(
    view: EntryView,
    whole: bool,
    naming: &BTreeMap<EntryId, BTreeSet<EntryId>>,
    scope: &AccessScope,
) -> v1::Entry {
    let names_annulled = naming.get(&view.entry.id).into_iter().flatten().map(ToString::to_string).collect();
    v1::Entry { names_annulled, ..convert::entry(view, whole, scope) }
}

#[tonic::async_trait]
impl v1::list_service_server::ListService for Lists {
    async fn get_entry(&self, request: Request<v1::GetEntryRequest>) -> Result<Response<v1::Entry>, Status> {
        let (_, scope) = context(&request)?;
        let id: EntryId = convert::parse("id", &request.into_inner().id)?;
        let entry = self.node.agreed_list.entry(&id).await.map_err(status::of);
        let entry = entry.inspect_err(|_| scope.touch(AccessedResource::resource(id.to_string())))?;
        let network = self.node.agreed_list.network().await.map_err(status::of)?;
        let naming = self.node.ballots.reader.naming_annulled(false).await.map_err(status::of)?;
        let ties = network.ties(&id).iter().take(TIES_MAX).map(tie).collect();
        Ok(Response::new(v1::Entry { ties, ..with_annulled(entry, true, &naming, &scope) }))
    }

    async fn list_entries(
        &self,
        request: Request<v1::ListEntriesRequest>,
    ) -> Result<Response<v1::ListEntriesResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let after = convert::parse_optional::<EntryId>("page_token", &request.page_token)?;
        if !matches!(request.status.as_str(), "" | "listed" | "delisted" | "merged") {
            return Err(status::field("status", Cause::Choice.explained("expected listed, delisted or merged")));
        }
        let is_wanted =
            |view: &EntryView| request.status.is_empty() || request.status == convert::entry_status(&view.entry.status);
        // A filter for entries that left the list implies `all`.
        let all = request.all || matches!(request.status.as_str(), "delisted" | "merged");
        if request.ids.len() > IDS_MAX {
            return Err(status::field("ids", FieldProblem::TooMany { max: IDS_MAX }));
        }
        let mut ids: BTreeSet<EntryId> =
            request.ids.iter().map(|id| convert::parse("ids", id)).collect::<Result<_, _>>()?;
        let mut naming = BTreeMap::new();
        if request.to_amend {
            naming = self.node.ballots.reader.naming_annulled(true).await.map_err(status::of)?;
            ids = naming.keys().filter(|id| ids.is_empty() || ids.contains(id)).cloned().collect();
            if ids.is_empty() {
                return Ok(Response::new(v1::ListEntriesResponse {
                    status: Some(self.status()),
                    ..Default::default()
                }));
            }
        } else if !ids.is_empty() {
            naming = self.node.ballots.reader.naming_annulled(false).await.map_err(status::of)?;
        }
        let among = &EntriesAmong {
            listed: matches!(request.status.as_str(), "" | "listed"),
            unlisted: all,
            ids,
            named: match NameSearch::new(&request.name) {
                Some(search) => Some(self.node.agreed_list.entries_named(search).await.map_err(status::of)?),
                None => None,
            },
            with_own_measure: request.with_own_measure,
        };
        let read = |after, count| self.node.agreed_list.entries_among(among, after, count);
        let (found, next) =
            read_matching_page(size, after, read, |view| view.entry.id.clone(), is_wanted).await.map_err(status::of)?;
        let entries = found.into_iter().map(|view| with_annulled(view, false, &naming, &scope)).collect();
        let next_page_token = next.map(|last| last.to_string()).unwrap_or_default();
        Ok(Response::new(v1::ListEntriesResponse { entries, next_page_token, status: Some(self.status()) }))
    }

    async fn get_list_status(
        &self,
        request: Request<v1::GetListStatusRequest>,
    ) -> Result<Response<v1::ListStatus>, Status> {
        context(&request)?;
        Ok(Response::new(self.status()))
    }

    type ExportListStream = Answers<v1::ExportListResponse>;

    async fn export_list(
        &self,
        request: Request<v1::ExportListRequest>,
    ) -> Result<Response<Self::ExportListStream>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("list"));
        let pieces =
            self.node.agreed_list.export_list(request.into_inner().include_commands).await.map_err(status::of)?;
        let answers = chunks(pieces).map_ok(|chunk| v1::ExportListResponse { chunk });
        Ok(Response::new(whole_within(caller.lifetime, answers)))
    }

    async fn list_publications(
        &self,
        request: Request<v1::ListPublicationsRequest>,
    ) -> Result<Response<v1::ListPublicationsResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        let from = convert::parse_optional::<u64>("page_token", &request.page_token)?.unwrap_or(0);
        let entry = match request.entry.as_str() {
            "" => None,
            text => Some(entry_id("entry", text, &scope)?),
        };
        if entry.is_none() {
            scope.touch(AccessedResource::resource("list"));
        }
        // One extra item shows whether there is another page, and where it begins.
        let mut found = self.node.agreed_list.publications(from, entry.as_ref(), size + 1).await.map_err(status::of)?;
        let next_page_token = found.get(size).map(|next| next.leaf.to_string()).unwrap_or_default();
        found.truncate(size);
        let publications = found.into_iter().map(convert::publication).collect();
        Ok(Response::new(v1::ListPublicationsResponse { publications, next_page_token }))
    }

    async fn list_attacks(
        &self,
        request: Request<v1::ListAttacksRequest>,
    ) -> Result<Response<v1::ListAttacksResponse>, Status> {
        let (_, scope) = context(&request)?;
        let request = request.into_inner();
        let size = convert::page_size(request.page_size)?;
        scope.touch(AccessedResource::resource("list"));
        let known = self.node.agreed_list.attacks().await.map_err(status::of)?;
        let mut rest = known.iter().skip_while(|(key, _)| *key < request.page_token.as_str());
        let attacks = rest.by_ref().take(size).map(attack).collect();
        let next_page_token = rest.next().map(|(key, _)| key.to_owned()).unwrap_or_default();
        Ok(Response::new(v1::ListAttacksResponse { attacks, next_page_token }))
    }

    type WatchListStream = Answers<v1::WatchListResponse>;

    async fn watch_list(
        &self,
        request: Request<v1::WatchListRequest>,
    ) -> Result<Response<Self::WatchListStream>, Status> {
        let (caller, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("list"));
        let v1::WatchListRequest { from, agreed_only } = request.into_inner();
        let watch = self.node.agreed_list.watch_list(&caller.peer.id, from, agreed_only).map_err(status::of)?;
        let answers = try_unfold(watch, |mut watch: ListWatch| async move {
            let Some(next) = watch.next().await.map_err(status::of)? else { return Ok(None) };
            let answer = v1::WatchListResponse {
                publication: Some(convert::publication(next.publication)),
                agreed_publications: next.agreed_publications,
            };
            Ok(Some((answer, watch)))
        });
        Ok(Response::new(within(caller.lifetime, answers)))
    }

    async fn attach_measure(
        &self,
        request: Request<v1::AttachMeasureRequest>,
    ) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let entry = entry_id("entry", &request.entry, &scope)?;
        let missing =
            || status::field("measure", FieldProblem::Required.explained("is missing: specify the measure to attach"));
        let measure = convert::from_measure("measure", request.measure.ok_or_else(missing)?)?;
        let asked = call
            .request_once(self.node.ballots.requests.request_measure_attachment(&caller.peer.id, entry, measure))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn end_measure(&self, request: Request<v1::EndMeasureRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let request = request.into_inner();
        let entry = entry_id("entry", &request.entry, &scope)?;
        let measure = convert::parse("measure", &request.measure)?;
        let ended = convert::parse("ended", &request.ended)?;
        let asked = call
            .request_once(self.node.ballots.requests.request_measure_end(&caller.peer.id, entry, measure, ended))
            .await
            .map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn review_entry(&self, request: Request<v1::ReviewEntryRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let v1::ReviewEntryRequest { entry, reasons, .. } = request.into_inner();
        let entry = entry_id("entry", &entry, &scope)?;
        let reasons = convert::from_review_reasons(reasons)?;
        let ask = async {
            let asked = self.node.ballots.requests.request_review(&caller.peer.id, entry).await?;
            self.node.approvals.with_reasons(asked, reasons).await
        };
        Ok(pending(call.request_once(ask).await.map_err(status::of)?, &scope))
    }

    async fn list_review_reasons(
        &self,
        request: Request<v1::ListReviewReasonsRequest>,
    ) -> Result<Response<v1::ListReviewReasonsResponse>, Status> {
        let (caller, scope) = context(&request)?;
        let v1::ListReviewReasonsRequest { entry, approval, page_size, page_token } = request.into_inner();
        let person = &caller.peer.id;
        let found = if !approval.is_empty() {
            let id: ApprovalId = convert::parse("approval", &approval)?;
            self.node.approvals.reasons_of_review(person, id.as_str()).await.map(Vec::from_iter)
        } else if !entry.is_empty() {
            self.node.approvals.reasons_of_entry(person, &convert::parse("entry", &entry)?).await
        } else {
            Ok(Vec::new())
        };
        let asked = (clamp_page_size(page_size), page_token.as_str());
        let place = |review: &ReviewReasonsView| (review.written, review.approval.clone());
        let (found, next_page_token) = page(found.map_err(status::of)?, asked, place)?;
        scope.touch_all(found.iter().map(|review| AccessedResource::resource(&review.approval).by("review_reasons")));
        // An auditor asks who saw an entry, and does not know the ids of its reviews.
        let entries: BTreeSet<_> = found.iter().flat_map(|review| review.reasons.entries.keys()).collect();
        scope.touch_all(
            entries.into_iter().map(|entry| AccessedResource::resource(entry.to_string()).by("review_reasons")),
        );
        let reviews = found.into_iter().map(convert::review_reasons).collect();
        Ok(Response::new(v1::ListReviewReasonsResponse { reviews, next_page_token }))
    }
}
