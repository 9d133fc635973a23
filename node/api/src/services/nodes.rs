//! `NodeService`.

use std::sync::Arc;

use comity_app::{GreetingFailure, Node, ServingState};
use comity_core::audit::access::AccessedResource;
use comity_core::messages::disk_usage::DiskUsage;
use comity_core::messages::warning::Warning;
use comity_core::records::document::DocumentVersion;
use comity_core::values::code::Code as _;
use comity_core::{FieldProblem, Role, Timestamp};
use comity_proto::v1;
use tonic::{Request, Response, Status};

use super::pending::pending;
use crate::caller::context;
use crate::convert;
use crate::idempotency::Repeatable;
use crate::services::service::service;
use crate::status;

service!(Nodes);

#[tonic::async_trait]
impl v1::node_service_server::NodeService for Nodes {
    async fn report_refused_page(
        &self,
        request: Request<v1::ReportRefusedPageRequest>,
    ) -> Result<Response<v1::ReportRefusedPageResponse>, Status> {
        crate::services::refused_pages::report(&self.node, request).await
    }

    async fn get_node_status(
        &self,
        request: Request<v1::GetNodeStatusRequest>,
    ) -> Result<Response<v1::NodeStatus>, Status> {
        let (caller, _) = context(&request)?;
        let now = jiff::Timestamp::now().as_second();
        // In this order, so that the position is never older than the roster that is shown.
        let partners = self.node.members.partners();
        let list = self.node.agreed_list.list_view();
        let hidden = self.node.policies.uncounted(&caller.peer.id).await.map_err(status::of)?;
        // This call is exempt from the pinned keys, but its counts of records are not.
        let is_admitted = self.node.pins.is_admitted(&caller.peer.id, caller.peer.logged.key);
        let hidden = hidden.filter(|_| is_admitted);
        let (may_count, hidden) = (hidden.is_some(), hidden.unwrap_or_default());
        let copies = self.node.exchange.copies_held(&hidden).await.map_err(status::of)?;
        let mut peers = Vec::new();
        for partner in partners {
            let health = self.node.exchange.peer_health(partner.member);
            let connection = self.node.monitor.partner_connection(partner.member);
            let lag = self.node.exchange.outbox_lag(partner.member, &hidden).await.map_err(status::of)?;
            let ago = |at: Option<Timestamp>| at.map_or(-1, |at| (now - at.as_seconds()).max(0));
            let count = |count: u64| if may_count { i64::try_from(count).unwrap_or(i64::MAX) } else { -1 };
            peers.push(v1::PeerStatus {
                last_heard_seconds: ago(health.last_heard),
                problem_code: health.problem.as_ref().map(convert::code),
                problem: health.problem.map(|problem| problem.to_string()).unwrap_or_default(),
                queued: count(lag.queued),
                unacknowledged: count(lag.unacknowledged),
                last_receipt_seconds: ago(lag.receipt_at.filter(|_| may_count)),
                up_to_date: health.up_to_date,
                copies: count(copies.get(&partner.member).copied().unwrap_or(0)),
                member: partner.member.to_string(),
                endpoint: partner.endpoint,
                round_trip_ms: connection.round_trip.map(|it| u32::try_from(it.as_millis()).unwrap_or(u32::MAX)),
                line: match connection.last {
                    None => String::new(),
                    Some(Ok(())) => "answered".to_owned(),
                    Some(Err(GreetingFailure::Slow)) => "slow".to_owned(),
                    Some(Err(GreetingFailure::Unreachable)) => "unreachable".to_owned(),
                },
                clock_ahead_seconds: connection.clock_ahead_s,
                document_version: self.node.members.document_version_of(partner.member).map(DocumentVersion::get),
                version: connection.version.unwrap_or_default(),
            });
        }
        let seconds = |at: Option<Timestamp>| at.map_or(-1, |at| (now - at.as_seconds()).max(0));
        let witnesses = self.node.access_log.witnesses().into_keys().map(|member| {
            let health = self.node.rollback_check.witness_health(member);
            v1::WitnessStatus {
                member: member.to_string(),
                size: health.size.map_or(-1, |size| i64::try_from(size).unwrap_or(i64::MAX)),
                cosigned_seconds: seconds(health.at),
                problem_code: health.problem.as_ref().map(convert::code),
                problem: health.problem.map(|problem| problem.to_string()).unwrap_or_default(),
            }
        });
        let witnesses: Vec<_> = witnesses.collect();
        let witnessed = self.node.witness.witnessed_logs().await.map_err(status::of)?;
        let witnessed = witnessed.into_iter().map(|log| v1::WitnessedLog {
            member: log.member.to_string(),
            incarnation: log.incarnation,
            size: log.note.checkpoint.size,
            cosigned_seconds: seconds(Some(log.at)),
        });
        let state = self.node.rollback_check.serving_state();
        let small = |count: usize| u32::try_from(count).unwrap_or(u32::MAX);
        let unconfirmed = self.node.rollback_check.unconfirmed();
        let (heard, asked) = match state {
            ServingState::Waiting { heard, needed } => (small(heard), small(needed)),
            ServingState::Serving if unconfirmed.is_some() => {
                let (heard, needed) = self.node.rollback_check.answers();
                (small(heard), small(needed))
            }
            _ => (0, 0),
        };
        let lost = match &state {
            ServingState::Behind { lost, .. } => lost.as_slice(),
            _ => &[],
        };
        let lost =
            lost.iter().map(|lost| v1::LostRange { origin: lost.origin.clone(), first: lost.first, end: lost.end });
        let cosigned = self.node.access_log.witnessed_checkpoint().await.map_err(status::of)?;
        let warning = |it: Warning| v1::NodeWarning {
            reason: it.code().to_owned(),
            message: it.to_string(),
            code: Some(convert::code(&it)),
        };
        let of_losses = match is_admitted {
            true => self.node.exchange.loss_warnings(&caller.peer.id).await.map_err(status::of)?,
            false => Vec::new(),
        };
        let mut of_policies = self.node.policies.group_warnings().await.map_err(status::of)?;
        of_policies.extend(self.node.policies.warning_without_table().await.map_err(status::of)?);
        let of_lists = self.node.official_lists.stale_warning().await.map_err(status::of)?;
        let sees_sizes = may_count || is_admitted && caller.peer.id.role() == Role::Admin;
        let of_node = self.node.monitor.warnings().into_iter();
        let of_node = of_node.filter(|warning| sees_sizes || !matches!(warning, Warning::DiskFullSoon { .. }));
        let consensus = self.node.agreed_list.consensus();
        let history = (!consensus.observes()).then(|| consensus.history());
        Ok(Response::new(v1::NodeStatus {
            disks: self.node.monitor.disks().into_iter().filter(|_| sees_sizes).map(disk_usage).collect(),
            history: history.map(|history| v1::CommandHistory {
                segments: history.segments,
                missing: history.missing,
                archive_bytes: history.archive_bytes,
            }),
            warnings: of_node.chain(of_losses).chain(of_policies).chain(of_lists).map(warning).collect(),
            quorum: self.node.monitor.quorum().map(convert::quorum),
            standing: state.as_str().to_owned(),
            witnesses_heard: heard,
            witnesses_asked: asked,
            unconfirmed_seconds: unconfirmed.as_ref().map_or(0, |it| (now - it.since.as_seconds()).max(0)),
            unconfirmed_by: unconfirmed.map(|it| it.by.to_string()).unwrap_or_default(),
            lost: lost.collect(),
            witnesses,
            witnesses_needed: small(self.node.access_log.witnesses_needed()),
            access_log_witnessed: cosigned.map_or(0, |note| note.checkpoint.size),
            access_log_incarnation: self.node.access_log.access_log_incarnation(),
            checkpoint_interval_seconds: u32::try_from(self.node.access_log.checkpoint_interval().as_secs())
                .unwrap_or(u32::MAX),
            witnessed: witnessed.collect(),
            witness_conflicts: self.node.witness.witness_conflict_count().await.map_err(status::of)?,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            member: self.node.members.member().to_string(),
            federation: self.node.members.genesis().federation().to_string(),
            caller: caller.peer.id.to_string(),
            leader: list.leader.map(|m| m.to_string()).unwrap_or_default(),
            term: list.term,
            commands: list.commands,
            publications: list.publications,
            agreed_publications: list.agreed_publications,
            access_log_healthy: self.node.access_log.can_record(),
            access_log_size: self.node.access_log.access_log_size(),
            peers,
            recipient: self.node.agreed_list.consensus().observes(),
            uptime_seconds: (now - self.node.started().as_seconds()).max(0),
        }))
    }

    async fn declare_loss(&self, request: Request<v1::DeclareLossRequest>) -> Result<Response<v1::Approval>, Status> {
        let (caller, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource("access-log"));
        let asked = call
            .request_once(
                self.node.rollback_check.request_loss_declaration(&caller.peer.id, request.into_inner().reason),
            )
            .await;
        let asked = asked.map_err(status::of)?;
        Ok(pending(asked, &scope))
    }

    async fn archive_log(
        &self,
        request: Request<v1::ArchiveLogRequest>,
    ) -> Result<Response<v1::ArchiveLogResponse>, Status> {
        let (_, scope) = context(&request)?;
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        scope.touch(AccessedResource::resource("access-log").by("archive"));
        let before = convert::from_time("before", request.into_inner().before)?;
        let before = before.ok_or_else(|| {
            status::field("before", FieldProblem::Required.explained("is missing: log entries from before when?"))
        })?;
        let archive = move |node: Arc<Node>, _| async move {
            let done = node.access_log.archive_before(before).await.map_err(status::of)?;
            let segment = done.segment.map(|segment| convert::segment(segment, true));
            Ok(v1::ArchiveLogResponse { segment, remaining: done.remaining, unreviewed: done.unreviewed })
        };
        Ok(Response::new(call.answer_once(archive).await?))
    }

    async fn start_unconfirmed(
        &self,
        request: Request<v1::StartUnconfirmedRequest>,
    ) -> Result<Response<v1::StartUnconfirmedResponse>, Status> {
        let (_, scope) = context(&request)?;
        scope.touch(AccessedResource::resource("access-log"));
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let reason = request.into_inner().reason;
        let start = move |node: Arc<Node>, author| async move {
            node.rollback_check.start_unconfirmed(&author, &reason).await.map_err(status::of)?;
            Ok(v1::StartUnconfirmedResponse {})
        };
        Ok(Response::new(call.answer_once(start).await?))
    }

    async fn rotate_store_key(
        &self,
        request: Request<v1::RotateStoreKeyRequest>,
    ) -> Result<Response<v1::RotateStoreKeyResponse>, Status> {
        let call = Repeatable::new(&self.node, &request, |r| &r.request_id)?;
        let rotate = |node: Arc<Node>, _| async move {
            let wrapped = node.rotate_store_key().await.map_err(status::of)?;
            Ok(v1::RotateStoreKeyResponse { wrapped })
        };
        Ok(Response::new(call.answer_once(rotate).await?))
    }
}

fn disk_usage(disk: DiskUsage) -> v1::DiskUsage {
    let DiskUsage { path, bytes, free_bytes, growth_bytes_per_day, measured_days, full_in_days } = disk;
    v1::DiskUsage { path, bytes, free_bytes, growth_bytes_per_day, measured_days, full_in_days }
}
