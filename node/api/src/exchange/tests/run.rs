//! Takes each step on the nodes and in the model, and compares them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use comity_app::{AppError, ApprovalView, Node, Origin, SimulatedRecord};
use comity_core::approvals::approval::CautionCode;
use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_core::sharing::holder::HolderState;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::testing::member;
use comity_core::{RecordKind, VersionId};
use comity_system::simulation::Clock;
use serde_json::json;

use super::model::{Held, Model, Number, Party, Terms};
use super::nodes::Nodes;
use super::people::{self, Desk, operator, refusal};
use super::steps::{PARTIES, Pair, Policy, RECORDS, Request, Step, VIEWS, pairs};

struct Run {
    nodes: Nodes,
    desk: Desk,
    clock: Clock,
    model: Model,
    versions: BTreeMap<VersionId, Number>,
    waiting: VecDeque<Waiting>,
    /// By this step's preview, the party has one of these views afterwards.
    promises: Vec<(Pair, Vec<Option<ReleaseLevel>>)>,
}

struct Waiting {
    /// The approval as it was shown to its author.
    approval: ApprovalView,
    request: Request,
    asked: Number,
}

/// What `run.json` has in a saved run.
type SavedRun = (Desk, Model, BTreeMap<VersionId, Number>);

/// Panics at the first difference. Both parties may read at the beginning, and nothing is shared.
pub(super) fn run(steps: &[Step]) -> Model {
    with_clock(async |clock| {
        let mut run = Run::start(clock).await;
        run.take_all(steps).await;
        run.model
    })
}

/// As [`run`], but it goes on from a saved run, whose stores and backup have an older schema.
pub(super) fn resume(saved_run: &str, steps: &[Step]) {
    with_clock(async |clock| Run::resume(clock, saved_run).await.take_all(steps).await);
}

pub(super) fn with_clock<T>(test: impl AsyncFnOnce(Clock) -> T) -> T {
    let clock = Clock::default();
    clock.use_on_this_thread();
    let of_threads = clock.clone();
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_all().on_thread_start(move || of_threads.use_on_this_thread()).build().unwrap();
    runtime.block_on(Box::pin(test(clock)))
}

impl Run {
    async fn start(clock: Clock) -> Self {
        let nodes = Nodes::start(tempfile::tempdir().unwrap(), Vec::new()).await;
        let desk = Desk::set_up(&nodes.fr.node).await;
        let mut run = Self::new(nodes, clock, (desk, Model::default(), BTreeMap::new()));
        let policy = Policy::always(Some(ReleaseLevel::Read));
        for party in 0..PARTIES.len() {
            run.take_all(&[Step::Decide(Request::Policy { party, policy, is_hidden: false })]).await;
        }
        run.take_all(&[Step::Backup]).await;
        run
    }

    async fn resume(clock: Clock, name: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        comity_testkit::unpack_saved_run(name, folder.path());
        let read = |file| std::fs::read_to_string(folder.path().join(file)).unwrap();
        clock.set(read("time").parse().unwrap());
        let saved = serde_json::from_str(&read("run.json")).unwrap();
        let commands = serde_json::from_str(&read("list.json")).unwrap();
        let mut run = Self::new(Nodes::start(folder, commands).await, clock, saved);
        run.exchange_and_compare().await;
        run
    }

    fn new(nodes: Nodes, clock: Clock, (desk, model, versions): SavedRun) -> Self {
        Self { nodes, desk, clock, model, versions, waiting: VecDeque::new(), promises: Vec::new() }
    }

    async fn take_all(&mut self, steps: &[Step]) {
        for step in steps {
            self.model.step += 1;
            Box::pin(self.take(*step)).await;
            Box::pin(self.exchange_and_compare()).await;
        }
    }

    fn fr(&self) -> &Arc<Node> {
        &self.nodes.fr.node
    }

    async fn take(&mut self, step: Step) {
        match step {
            Step::Edit(record) | Step::Withdraw(record) | Step::Erase(record) if self.model.is_erased(record) => {}
            Step::Decide(request) => {
                if let Some(waiting) = self.ask(request).await {
                    self.approve(waiting).await;
                }
            }
            Step::Ask(request) => {
                let waiting = self.ask(request).await;
                self.waiting.extend(waiting);
            }
            Step::ApproveOldest => {
                if let Some(waiting) = self.waiting.pop_front() {
                    self.approve(waiting).await;
                }
            }
            Step::Edit(record) => match refusal(self.desk.edit(self.fr(), record, self.model.step).await) {
                Ok(()) => self.model.revise(record, false),
                Err(why) => assert!(self.model.is_withdrawn(record), "an edit is refused: {why}"),
            },
            Step::Withdraw(record) => {
                match refusal(
                    self.fr().records.editor.withdraw_record(&operator(), self.desk.records[record], None).await,
                ) {
                    Ok(_) => self.model.withdraw(record),
                    Err(why) => assert!(self.model.is_withdrawn(record), "a withdrawal is refused: {why}"),
                }
            }
            Step::Erase(record) => self.erase(record).await,
            Step::EraseGrants => self.erase_grants().await,
            Step::ClockJumps => self.jump_clock().await,
            Step::HourPasses => {
                let before = comity_system::now();
                self.clock.advance(jiff::SignedDuration::from_hours(1));
                self.model.pass_hour();
                self.fr().exchange.requeue_expired(before).await.unwrap();
            }
            Step::Annul => self.annul().await,
            Step::SuspendOrReadmit(party) => self.suspend_or_readmit(party).await,
            Step::CutOrMendLine(party) => self.model.parties[party].is_cut_off ^= true,
            Step::PartyLosesStore(party) => {
                self.nodes.lose_store_of(party).await;
                self.model.lose_store_of(party);
            }
            Step::Backup => {
                self.nodes.back_up().await;
                self.model.back_up();
            }
            Step::Restore { has_erasures } => {
                self.nodes.restore(has_erasures).await;
                people::declare_loss(self.fr()).await;
                self.fr().exchange.requeue_expired(self.fr().exchange.expiry_scan_start()).await.unwrap();
                self.model.restore(has_erasures);
                self.waiting.clear();
            }
            Step::MergeLateErasures => self.merge_late_erasures().await,
        }
        self.waiting.retain(|waiting| !waiting.request.record().is_some_and(|record| self.model.is_erased(record)));
    }

    async fn erase(&mut self, record: usize) {
        if let Some(waiting) = self.ask(Request::Recall(record)).await {
            self.approve(waiting).await;
            Box::pin(self.exchange_and_compare()).await;
        }
        if people::erase(self.fr(), self.desk.records[record]).await {
            let is_known_to_hold = |party: &Party| party.holds[record].is_some() && !party.owes_report;
            assert!(!self.model.parties.iter().any(is_known_to_hold), "record {record} is erased while a party has it");
            self.model.erase(record);
        }
    }

    async fn erase_grants(&mut self) {
        for row in self.nodes.fr.store.records().list(Some(RecordKind::Grant), None, 100).await.unwrap() {
            let Document::Grant(grant) = row.document else { continue };
            let grant = grant.purpose.parse().unwrap();
            if people::erase(self.fr(), row.id).await {
                assert!(!self.model.is_in_force(grant), "grant {grant} is erased while a share has it");
                self.model.erase_grant(grant);
            }
        }
    }

    async fn jump_clock(&mut self) {
        for hours in [2, -2] {
            let before = comity_system::now();
            self.clock.advance(jiff::SignedDuration::from_hours(hours));
            self.fr().exchange.requeue_expired(before).await.unwrap();
            for party in 0..PARTIES.len() {
                self.nodes.exchange(party).await;
            }
        }
    }

    async fn merge_late_erasures(&mut self) {
        self.nodes.merge_late_erasures().await;
        let mut shared = Vec::new();
        for (record, party) in pairs() {
            let row = self.nodes.fr.store.records().get(self.desk.records[record]).await.unwrap();
            shared.extend(
                row.is_some_and(|row| row.shares.contains_key(&member(PARTIES[party]))).then_some((record, party)),
            );
        }
        self.model.merge_late_erasures(&shared);
    }

    async fn annul(&mut self) {
        if !std::mem::replace(&mut self.model.is_annulled, true) {
            let motion = json!({"delist": {"entry": self.desk.entry, "ground": "mistaken_identity"}});
            people::adopt_motion(self.fr(), motion).await;
        }
    }

    async fn suspend_or_readmit(&mut self, party: usize) {
        self.model.parties[party].is_suspended ^= true;
        if self.model.parties[party].is_suspended {
            return people::adopt_motion(self.fr(), json!({"suspend": {"target": PARTIES[party]}})).await;
        }
        people::adopt_motion(self.fr(), json!({"readmit": {"target": PARTIES[party]}})).await;
        // In a node, `follow_roster` does this.
        self.fr().exchange.requeue_for(member(PARTIES[party])).await.unwrap();
    }

    async fn ask(&mut self, request: Request) -> Option<Waiting> {
        if request.record().is_some_and(|record| self.model.is_erased(record)) {
            return None;
        }
        let request = request.made_at(self.model.now);
        let asked = self.model.step;
        let mut result = self.desk.ask(self.fr(), request, asked).await;
        // The author does as she is told, and withdraws the request that hers is to replace.
        while let Err(AppError::OtherApproval { reason: Reason::RequestWaits, approval, .. }) = result {
            self.fr().approvals.withdraw(&operator(), &approval).await.unwrap();
            self.waiting.retain(|waiting| waiting.approval.approval.id != approval);
            result = self.desk.ask(self.fr(), request, asked).await;
        }
        let result = refusal(result);
        assert_ne!(self.model.must_succeed(request, asked), Some(result.is_err()), "{request:?}: {result:?}");
        let approval = result.ok()?;
        if approval.is_none() {
            self.model.carry_out(request, asked);
        }
        Some(Waiting { approval: approval?, request, asked })
    }

    async fn approve(&mut self, Waiting { approval, request, asked }: Waiting) {
        let (simulated, is_hidden) = match request {
            Request::Policy { party, policy, is_hidden } => {
                (self.desk.simulate(self.fr(), party, policy).await, is_hidden)
            }
            _ => (Vec::new(), false),
        };
        let approved = people::approve(self.fr(), &approval.approval.id, is_hidden).await;
        let has_failed = approved.outcome.is_err();
        assert_eq!(approved.is_shown_as_futile, has_failed, "the page of {request:?}: {approved:?}");
        assert_ne!(self.model.must_succeed(request, asked), Some(has_failed), "{request:?}: {approved:?}");
        if has_failed {
            return;
        }
        let before = self.model.clone();
        self.model.carry_out(request, asked);
        match request {
            Request::Share(pair, until) | Request::Grant(pair, until) => {
                let terms = Terms { until, grant: matches!(request, Request::Grant(..)).then_some(asked) };
                self.note_shown_terms(pair, terms, [&approval.warnings.cautions, &approved.cautions]);
                let reached = approved.reaches.iter().find(|reached| reached.record == self.desk.records[pair.0]);
                let sees = reached.unwrap().sees;
                assert_eq!(sees, self.model.views_ahead(pair)[0], "the preview of {request:?}");
                let gains_later = self.model.views_ahead(pair).iter().any(|view| *view > sees);
                let is_later = |it: &CautionCode| matches!(it, CautionCode::TakesEffectLater { at: Some(_), .. });
                assert_eq!(approved.cautions.iter().any(is_later), gains_later, "what {request:?} gives later");
                self.promises.push((pair, vec![sees]));
            }
            Request::Policy { party, is_hidden: false, .. } => {
                (0..RECORDS).for_each(|record| self.compare_simulation(&before, (record, party), &simulated));
            }
            Request::Policy { is_hidden: true, .. } => assert_eq!(approved.reaches, [], "hidden records are shown"),
            Request::Correction(record) => {
                for reached in &approved.reaches {
                    let party = PARTIES.iter().position(|code| member(code) == reached.party).unwrap();
                    self.promises.push(((record, party), vec![reached.sees]));
                }
            }
            Request::Handover(_) | Request::TakeBack(_) | Request::Recall(_) => {}
        }
    }

    /// `cautions` are those of the author and of the approver of a share on new terms. Neither has identical terms.
    fn note_shown_terms(&mut self, pair: Pair, new: Terms, cautions: [&Vec<CautionCode>; 2]) {
        let is_shown_in = |cautions: &Vec<CautionCode>, terms: Terms| {
            let expected = (terms.until.map(|hour| self.desk.time(hour)), Some(terms.grant.is_some()));
            cautions.iter().any(|caution| {
                matches!(caution, CautionCode::ReplacesTerms { until, has_purpose, .. } if (*until, *has_purpose) == expected)
            })
        };
        // Each grant has a purpose of its own.
        assert!(new.grant.is_some() || !is_shown_in(cautions[1], new), "identical terms are warned of");
        let earlier = self.model.unshown_terms(pair);
        // The text of a purpose is not kept with ended terms, so only its presence can be compared.
        let is_alike = earlier.until == new.until && earlier.grant.is_some() == new.grant.is_some();
        if is_alike && earlier != new || cautions.into_iter().all(|cautions| is_shown_in(cautions, earlier)) {
            self.model.note_shown(pair);
        }
    }

    /// A policy's preview names the most that a party gains at any time, and no view that it will not have.
    fn compare_simulation(&mut self, before: &Model, pair: Pair, simulated: &[SimulatedRecord]) {
        let changes = || simulated.iter().filter(|change| change.record == self.desk.records[pair.0]);
        let held = before.parties[pair.1].holds[pair.0].map(|held| held.view);
        self.promises.push((pair, changes().map(|change| change.after).chain([held]).collect()));
        if before.is_certain(pair) {
            let views = self.model.views_ahead(pair);
            let gain = views.into_iter().zip(before.views_ahead(pair)).filter(|(new, old)| new > old).max();
            let named = changes().filter(|change| change.after > change.before).map(|change| change.after).max();
            assert_eq!(named, gain.map(|(new, _)| new), "the gain in the preview for {pair:?}");
            assert!(changes().all(|change| views.contains(&change.after)), "{views:?}: {simulated:?}");
        }
    }

    async fn exchange_and_compare(&mut self) {
        for record in 0..RECORDS {
            let version = self.desk.read(self.fr(), record).await.map(|shown| shown.version);
            assert_eq!(version.is_none(), self.model.is_erased(record), "whether record {record} is erased");
            let Some(version) = version else { continue };
            self.ensure_no_erased_purpose(record).await;
            let expected = self.model.version(record);
            assert_eq!(*self.versions.entry(version).or_insert(expected), expected, "the version of record {record}");
        }
        // One party's report can end the share of another, which has called before.
        let rounds = if self.model.parties.iter().any(|party| party.owes_report) { 2 } else { 1 };
        for party in (0..rounds).flat_map(|_| 0..PARTIES.len()) {
            if !self.model.parties[party].is_cut_off {
                self.nodes.exchange(party).await;
                self.model.call(party);
            }
            for pair in (0..RECORDS).map(|record| (record, party)) {
                let held = self.held(pair).await;
                let expected = self.model.expected(pair);
                assert!(expected.contains(&held), "{pair:?} is held as {held:?}, and not as one of {expected:?}");
                let earlier = self.model.unshown_terms(pair);
                let is_looser = held.is_some_and(|held| held.terms.loosen(earlier));
                assert!(!is_looser, "{pair:?} is held as {held:?}, and nobody was shown the end of {earlier:?}");
                self.model.observe(pair, held);
            }
        }
        for (pair, views) in std::mem::take(&mut self.promises) {
            let held = self.model.parties[pair.1].holds[pair.0].map(|held| held.view);
            assert!(!self.is_in_step(pair) || views.contains(&held), "{pair:?} has {held:?}, promised {views:?}");
        }
        for pair in pairs() {
            self.compare_holders(pair).await;
        }
    }

    async fn ensure_no_erased_purpose(&self, record: usize) {
        let row = self.nodes.fr.store.records().get(self.desk.records[record]).await.unwrap().unwrap();
        for purpose in row.shares.values().filter_map(|share| share.purpose()) {
            assert!(!self.model.is_grant_erased(purpose.parse().unwrap()), "a share has the erased grant {purpose}");
        }
    }

    /// Whether the party has taken all that FR has for it.
    fn is_in_step(&self, pair: Pair) -> bool {
        let party = &self.model.parties[pair.1];
        !party.is_cut_off && !party.is_suspended && !self.model.may_have_destroyed(pair)
    }

    /// FR names every copy unless it says that it may not know all, and no other copy of a party that is in step.
    async fn compare_holders(&self, (record, party): Pair) {
        let Some(shown) = self.desk.read(self.fr(), record).await else { return };
        let Origin::Own(facts) = shown.origin else { panic!("not FR's") };
        let holders = facts.holders.iter().filter(|holder| holder.party == member(PARTIES[party]));
        let told: Vec<_> = holders.map(|holder| (self.versions[&holder.version], holder.view, holder.state)).collect();
        let state = &self.model.parties[party];
        let held = state.holds[record];
        if self.is_in_step((record, party)) {
            let expected = held.map(|held| (held.version, held.view, HolderState::Acknowledged));
            assert_eq!(told, Vec::from_iter(expected), "what FR is told of {:?}", (record, party));
        } else if let Some(held) = held.filter(|_| !(state.owes_report && facts.may_have_more_holders)) {
            let is_named = told.iter().any(|(version, view, _)| (*version, *view) == (held.version, held.view));
            assert!(is_named, "{:?} is held as {held:?}, but FR is told {told:?}", (record, party));
        }
    }

    /// What the party's people can open.
    async fn held(&self, (record, party): Pair) -> Option<Held> {
        let copy = self.desk.read(&self.nodes.parties[party].node, record).await?;
        let Origin::Received(facts) = &copy.origin else { panic!("it is no copy") };
        let terms = facts.terms.as_ref().map(|terms| Terms {
            until: terms.until.map(|until| (0..1_000).find(|hour| self.desk.time(*hour) == until).unwrap()),
            grant: terms.purpose.as_ref().map(|purpose| purpose.parse().unwrap()),
        });
        let view = VIEWS.into_iter().find(|view| view.as_str() == copy.view()).unwrap();
        Some(Held { version: self.versions[&copy.version], view, terms: terms.unwrap_or_default() })
    }
}
