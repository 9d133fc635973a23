//! The steps of a sequence, and how they are drawn.

use comity_core::Role;
use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, any, prop_oneof};
use proptest::{bool, option};

/// An index into `MEMBERS`.
pub type Member = usize;
/// Counts back from the newest thing that fits a step, so that a step keeps its meaning when older ones are removed.
pub type Pick = usize;

pub const MEMBERS: [&str; 2] = ["FR", "DE"];
/// The member that some sequences suspend.
pub const SUSPENDED: Member = 1;
/// The people whose clearances are drawn. All others are cleared for everything.
pub const STAFF: [&str; 2] = ["ada", "ben"];
/// The names of the views that can leave a node.
pub const ACTIONS: [&str; 3] = ["discover", "read", "read_sources"];
const TIERS: [&str; 3] = ["restricted", "confidential", "secret"];
/// How many steps are drawn, not counting the shares that follow some of them.
const STEPS_MAX: usize = 26;

#[derive(Debug, Clone)]
pub struct Sequence {
    /// For each member, those of `STAFF`.
    pub clearances: [[Level; 2]; 2],
    /// Each member's policy for the other one.
    pub policies: [Policy; 2],
    pub steps: Vec<Step>,
}

/// A clearance, or what a marking demands of one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Level {
    /// An index into `TIERS`.
    pub tier: usize,
    /// The only compartment.
    pub tiger: bool,
}

impl Level {
    pub const LOWEST: Self = Self { tier: 0, tiger: false };
    pub const HIGHEST: Self = Self { tier: 2, tiger: true };

    pub fn covers(self, other: Self) -> bool {
        self.tier >= other.tier && self.tiger >= other.tiger
    }

    pub fn json(self) -> serde_json::Value {
        serde_json::json!({ "tier": TIERS[self.tier], "compartments": Vec::from_iter(self.tiger.then_some("TIGER")) })
    }
}

#[derive(Debug, Clone, Copy)]
pub struct Marking {
    pub level: Level,
    /// Whether it names the other member.
    pub is_releasable: bool,
}

/// How much of a record somebody gets. Each includes those before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum View {
    Discover,
    Read,
    Sources,
    /// With the locator, which never leaves its node.
    Whole,
}

/// Permits one view of the records up to a level.
#[derive(Debug, Clone, Copy)]
pub struct Policy {
    pub up_to: Level,
    pub view: View,
}

impl Policy {
    pub const EVERYTHING: Self = Self { up_to: Level::HIGHEST, view: View::Sources };

    pub fn cedar(self) -> String {
        let actions = ACTIONS.map(|it| format!("Action::\"{it}\""));
        let actions = actions[..=self.view as usize].join(", ");
        // Cedar counts from `public`.
        let tier = format!("when {{ resource.tier <= {} }}", self.up_to.tier + 2);
        let tiger = if self.up_to.tiger { "" } else { "unless { resource.compartments.contains(\"TIGER\") }" };
        format!("@id(\"model\") permit (principal, action in [{actions}], resource) {tier} {tiger};")
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Proposal,
    Incident,
    Evidence,
    Inquiry,
    /// The reply to an inquiry. No step picks one.
    Reply,
}

/// Somebody with one certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Person {
    pub member: Member,
    pub name: &'static str,
    pub role: Role,
}

impl Person {
    pub fn reads_records(self) -> bool {
        matches!(self.role, Role::Operator | Role::Approver)
    }
}

/// Who takes a step.
#[derive(Debug, Clone, Copy)]
pub enum Actor {
    /// Somebody who is cleared for everything.
    Head,
    /// One of `STAFF` if the model lets them, and otherwise the head.
    Staff(usize),
    /// One of `STAFF`, even if they must be refused. They also pick records that were taken back.
    Regardless(usize),
}

#[derive(Debug, Clone)]
pub enum Step {
    /// Only evidence gets the links.
    Draft(Member, Kind, Marking, Vec<Target>, Actor),
    /// Stores a new version, in which every text is new.
    Edit(Pick, Edit, Actor),
    Withdraw(Pick, Actor),
    /// Asks for an approval, which is decided at once or waits.
    Request(Request, Actor, Option<(Decision, Actor)>),
    Decide(Pick, Decision, Actor),
    /// By its author, unless the actor is `Regardless`.
    WriteDossier(Pick, Actor),
    Restart {
        member: Member,
        is_killed: bool,
    },
    /// Suspends the second member, or readmits it.
    SuspendOrReadmit,
}

#[derive(Debug, Clone, Copy)]
pub enum Edit {
    Text,
    Mark(Marking),
    /// Adds a link to evidence, or removes it if it is there.
    Link(Target),
}

#[derive(Debug, Clone, Copy)]
pub enum Target {
    Entry,
    /// A proposal or incident of either member.
    Record(Pick),
    /// An id that no record has.
    Absent,
}

#[derive(Debug, Clone)]
pub enum Request {
    /// Of the member that owns the first record.
    Share(Vec<Pick>),
    Recall(Pick),
    /// Of the member that owns the first record: these records, or all.
    TakeBack {
        records: Vec<Pick>,
        is_all: bool,
    },
    Erase(Pick),
    /// Retains a copy, or stops retaining it.
    Retain(Pick),
    CannotComply(Pick),
    /// Without records, it declines.
    Answer {
        inquiry: Pick,
        records: Vec<Pick>,
    },
    Dossier {
        member: Member,
        with_sources: Option<Pick>,
        add: Option<Pick>,
        leave_out: Option<Pick>,
    },
    Policy(Member, Policy),
    Clearance {
        member: Member,
        staff: usize,
        level: Level,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decision {
    Approve,
    Refuse,
    /// By its author, unless the actor is `Regardless`.
    Withdraw,
}

pub fn sequence() -> impl Strategy<Value = Sequence> {
    let policy = || prop_oneof![3 => Just(Policy::EVERYTHING), 1 => policy()];
    let clearances = || [level(), level()];
    // Most sequences are long. Shrinking may remove any step.
    let steps = vec(option::weighted(0.9, steps().boxed()), STEPS_MAX);
    (steps, [clearances(), clearances()], [policy(), policy()]).prop_map(|(steps, clearances, policies)| Sequence {
        clearances,
        policies,
        steps: steps.into_iter().flatten().flatten().collect(),
    })
}

/// A step. A new version is often shared at once, so that short sequences reach the partner.
fn steps() -> impl Strategy<Value = Vec<Step>> {
    (step().boxed(), bool::weighted(0.5)).prop_map(|(step, is_shared)| {
        let share = match step {
            Step::Draft(..) => Some(0),
            Step::Edit(pick, ..) => Some(pick),
            _ => None,
        };
        let approved = Some((Decision::Approve, Actor::Head));
        let share =
            share.filter(|_| is_shared).map(|it| Step::Request(Request::Share(vec![it]), Actor::Head, approved));
        [step].into_iter().chain(share).collect()
    })
}

fn step() -> impl Strategy<Value = Step> {
    let kind = prop_oneof![
        3 => (member(), Just(Kind::Evidence)),
        2 => (member(), Just(Kind::Incident)),
        1 => (member(), Just(Kind::Proposal)),
        1 => member().prop_map(|member| (1 - member, Kind::Inquiry)),
    ];
    let draft = (kind, marking(), vec(target(), 0..4), actor()).boxed();
    let edit =
        prop_oneof![1 => Just(Edit::Text), 4 => marking().prop_map(Edit::Mark), 2 => target().prop_map(Edit::Link)];
    let at_once = option::weighted(0.6, (decision(), actor()));
    prop_oneof![
        12 => draft.prop_map(|((member, kind), marking, links, by)| Step::Draft(member, kind, marking, links, by)),
        12 => (pick(), edit, actor()).prop_map(|(record, edit, by)| Step::Edit(record, edit, by)),
        2 => (pick(), actor()).prop_map(|(record, by)| Step::Withdraw(record, by)),
        26 => (request().boxed(), actor(), at_once).prop_map(|(request, by, then)| Step::Request(request, by, then)),
        8 => (pick(), decision(), actor()).prop_map(|(approval, decision, by)| Step::Decide(approval, decision, by)),
        4 => (pick(), actor()).prop_map(|(dossier, by)| Step::WriteDossier(dossier, by)),
        1 => (0..2usize, any::<bool>()).prop_map(|(member, is_killed)| Step::Restart { member, is_killed }),
        4 => Just(Step::SuspendOrReadmit),
    ]
}

fn target() -> impl Strategy<Value = Target> {
    prop_oneof![4 => Just(Target::Entry), 5 => pick().prop_map(Target::Record), 1 => Just(Target::Absent)]
}

fn request() -> impl Strategy<Value = Request> {
    let some = || option::weighted(0.4, pick());
    prop_oneof![
        6 => vec(pick(), 1..3).prop_map(Request::Share),
        4 => pick().prop_map(Request::Recall),
        4 => (vec(pick(), 1..3), any::<bool>()).prop_map(|(records, is_all)| Request::TakeBack { records, is_all }),
        5 => pick().prop_map(Request::Erase),
        3 => pick().prop_map(Request::Retain),
        2 => pick().prop_map(Request::CannotComply),
        4 => (pick(), vec(pick(), 0..3)).prop_map(|(inquiry, records)| Request::Answer { inquiry, records }),
        3 => (member(), [some(), some(), some()]).prop_map(|(member, [with_sources, add, leave_out])| {
            Request::Dossier { member, with_sources, add, leave_out }
        }),
        2 => (member(), policy()).prop_map(|(member, policy)| Request::Policy(member, policy)),
        2 => (0..2usize, 0..2usize, level())
            .prop_map(|(member, staff, level)| Request::Clearance { member, staff, level }),
    ]
}

/// Mostly France, so that steps meet.
fn member() -> impl Strategy<Value = Member> {
    prop_oneof![4 => Just(0), 1 => Just(1)]
}

fn pick() -> impl Strategy<Value = Pick> {
    prop_oneof![1 => Just(0), 1 => 1..6usize]
}

fn level() -> impl Strategy<Value = Level> {
    (0..TIERS.len(), bool::weighted(0.25)).prop_map(|(tier, tiger)| Level { tier, tiger })
}

fn marking() -> impl Strategy<Value = Marking> {
    let level = prop_oneof![1 => Just(Level::LOWEST), 2 => level()];
    (level, bool::weighted(0.08)).prop_map(|(level, is_national)| Marking { level, is_releasable: !is_national })
}

fn policy() -> impl Strategy<Value = Policy> {
    let view = prop_oneof![2 => Just(View::Sources), 2 => Just(View::Read), 1 => Just(View::Discover)];
    (level(), view).prop_map(|(up_to, view)| Policy { up_to, view })
}

fn actor() -> impl Strategy<Value = Actor> {
    prop_oneof![
        4 => Just(Actor::Head),
        5 => (0..STAFF.len()).prop_map(Actor::Staff),
        1 => (0..STAFF.len()).prop_map(Actor::Regardless),
    ]
}

fn decision() -> impl Strategy<Value = Decision> {
    prop_oneof![8 => Just(Decision::Approve), 1 => Just(Decision::Refuse), 1 => Just(Decision::Withdraw)]
}
