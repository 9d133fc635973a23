//! The results of a verification, for pages and JSON.

use std::collections::BTreeMap;

use comity_client::bundle::VerifiedBundle;
use comity_client::log_proof::{Losses, Older, ProvenLoss};
use comity_core::Timestamp;
use comity_core::audit::access::bundle::Shape;
use comity_core::audit::access::{AccessRecord, LostRange};
use comity_core::counted;
use comity_offline::page::Page;
use serde::{Serialize, Serializer};

use crate::connection::wire;
use crate::input::time_argument;

/// A verified bundle.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct BundleView {
    proven: bool,
    origin: String,
    member: String,
    incarnation: u64,
    /// `range` or `selected`.
    #[serde(serialize_with = "shape_name")]
    shape: Shape,
    first_leaf: u64,
    last_leaf: u64,
    leaves: u64,
    first_time: String,
    last_time: String,
    annexes_withheld: u64,
    /// How many leaves the signed checkpoint covers.
    size: u64,
    root: String,
    cosigners: Vec<CosignerView>,
    others: usize,
    cosigners_needed: usize,
    witnessed: bool,
    continues: Vec<ContinuesView>,
    /// The losses that leaves of this bundle declare.
    losses: Vec<LossView>,
    #[serde(skip)]
    times: Option<(Timestamp, Timestamp)>,
}

fn shape_name<S: Serializer>(shape: &Shape, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(match shape {
        Shape::Range => "range",
        Shape::Selected => "selected",
    })
}

/// A loss that a leaf declares.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct LossView {
    leaf: u64,
    /// The incarnation that began with it.
    incarnation: u64,
    /// The origin of the incarnation that lost the leaves.
    origin: String,
    first: u64,
    last: u64,
    declared_by: String,
    approved_by: String,
    reason: String,
}

/// The losses that a log's leaves declare.
pub(crate) fn losses(losses: &Losses) -> Vec<LossView> {
    let view = |declared: &ProvenLoss| {
        let (leaf, loss) = (declared.leaf, declared.loss.clone());
        let view = move |lost: &LostRange| LossView {
            leaf,
            incarnation: loss.incarnation,
            origin: lost.origin.clone(),
            first: lost.first,
            last: lost.end.saturating_sub(1),
            declared_by: loss.declared_by.to_string(),
            approved_by: loss.approved_by.to_string(),
            reason: loss.reason.clone(),
        };
        // Witnesses may have seen different heads, so merge their lost ranges for each origin.
        let mut lost: BTreeMap<&str, LostRange> = BTreeMap::new();
        for range in &declared.loss.lost {
            let whole = lost.entry(&range.origin).or_insert_with(|| range.clone());
            (whole.first, whole.end) = (whole.first.min(range.first), whole.end.max(range.end));
        }
        lost.values().map(view).collect::<Vec<_>>()
    };
    losses.iter().flat_map(view).collect()
}

impl LossView {
    /// Describes the loss in one line.
    pub(crate) fn line(&self) -> String {
        format!(
            "log entries {} to {} of {} are lost or unconfirmed; its node names {} and {} as responsible, in log \
             entry {}: {}",
            self.first,
            self.last,
            self.origin,
            wire::short_id(&self.declared_by),
            wire::short_id(&self.approved_by),
            self.leaf,
            self.reason
        )
    }
}

#[derive(Debug, Clone, Serialize)]
struct CosignerView {
    member: String,
    /// The time in its cosignature.
    seconds: u64,
}

#[derive(Debug, Clone, Serialize)]
struct ContinuesView {
    source: String,
    size: u64,
}

impl BundleView {
    pub(crate) fn new(verified: &VerifiedBundle, continued: &[Older], declared: &Losses) -> Self {
        let (proven, attested) = (&verified.proven, &verified.attested);
        let (header, checkpoint) = (&proven.header, &proven.header.note.checkpoint);
        let cosigner = |(member, seconds): &(comity_core::MemberId, u64)| CosignerView {
            member: member.to_string(),
            seconds: *seconds,
        };
        Self {
            proven: true,
            origin: checkpoint.origin.clone(),
            member: attested.member.to_string(),
            incarnation: attested.incarnation,
            shape: header.shape,
            first_leaf: header.first,
            last_leaf: header.end.saturating_sub(1),
            leaves: header.count,
            first_time: proven.times.map(|(first, _)| first.to_string()).unwrap_or_default(),
            last_time: proven.times.map(|(_, last)| last.to_string()).unwrap_or_default(),
            annexes_withheld: proven.annexes_withheld,
            size: checkpoint.size,
            root: checkpoint.root.to_string(),
            cosigners: attested.cosigners.iter().map(cosigner).collect(),
            others: attested.others,
            cosigners_needed: attested.needed,
            witnessed: attested.is_witnessed(),
            continues: continued
                .iter()
                .map(|older| ContinuesView { source: older.source.clone(), size: older.checkpoint.size })
                .collect(),
            losses: losses(declared),
            times: proven.times,
        }
    }

    pub(crate) fn fields(&self, page: &mut Page) {
        page.field("log", format!("{} of {}", self.origin, self.member));
        let leaves = match self.shape {
            Shape::Range => format!("{}: all from {} to {}", self.leaves, self.first_leaf, self.last_leaf),
            Shape::Selected if self.first_leaf == self.last_leaf => format!("log entry {}", self.first_leaf),
            Shape::Selected => {
                format!(
                    "{} selected from {} to {}, according to its exporter",
                    self.leaves, self.first_leaf, self.last_leaf
                )
            }
        };
        page.field("log entries", leaves);
        if let Some((first, last)) = self.times {
            let (first, last) = (time_argument::local_core(first), time_argument::local_core(last));
            page.field("written", if self.leaves == 1 { first } else { format!("{first} to {last}") });
        }
        if self.annexes_withheld > 0 {
            page.field(
                "withheld",
                format!("the reasons for the decisions of {}", counted(self.annexes_withheld, "log entry")),
            );
        }
        page.field("checkpoint", format!("{} under root {}", counted(self.size, "log entry"), self.root));
        page.field("signed by", format!("the node key of {}", self.member));
        let names: Vec<&str> = self.cosigners.iter().map(|cosigner| cosigner.member.as_str()).collect();
        let names = if names.is_empty() { "nobody".to_owned() } else { names.join(", ") };
        let (found, others, needed) = (self.cosigners.len(), self.others, self.cosigners_needed);
        page.field("countersigners", format!("{names}: {found} of {others} others, {needed} are needed"));
        page.fields(
            "consistent with",
            self.continues.iter().map(|o| format!("{} at {}", o.source, counted(o.size, "log entry"))),
        );
        page.fields("lost", self.losses.iter().map(LossView::line));
    }
}

/// One access.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct AccessView {
    leaf: u64,
    time: String,
    who: String,
    member: String,
    from: String,
    action: String,
    outcome: &'static str,
    reason: String,
    touched: Vec<TouchedView>,
    request_id: String,
    count: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    page_root: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_number: Option<u64>,
    #[serde(skip)]
    at: Timestamp,
}

#[derive(Debug, Clone, Serialize)]
struct TouchedView {
    resource: String,
    version: String,
    view: String,
    because: Vec<String>,
}

impl AccessView {
    pub(crate) fn new(leaf: u64, record: &AccessRecord) -> Self {
        let touched = record.touched.iter().map(|touched| TouchedView {
            resource: touched.resource.clone(),
            version: touched.version.as_ref().map(ToString::to_string).unwrap_or_default(),
            view: touched.view.clone().unwrap_or_default(),
            because: touched.because.clone(),
        });
        Self {
            leaf,
            time: record.at.to_string(),
            who: record.who.as_ref().map(ToString::to_string).unwrap_or_default(),
            member: record.member.map(|member| member.to_string()).unwrap_or_default(),
            from: record.from.clone(),
            action: record.action.clone(),
            outcome: record.outcome.as_str(),
            reason: record.reason.clone().unwrap_or_default(),
            touched: touched.collect(),
            request_id: record.request_id.clone().unwrap_or_default(),
            count: record.count,
            page_root: record.page.map(|page| page.root.to_string()),
            last_number: record.page.map(|page| page.last_number),
            at: record.at,
        }
    }

    pub(crate) fn fields(&self, page: &mut Page) {
        page.field("time", time_argument::local_core(self.at));
        page.field("who", wire::whose(&self.member, &self.who));
        page.field("from", &self.from);
        page.field(
            "action",
            if self.count > 1 { format!("{} x{}", self.action, self.count) } else { self.action.clone() },
        );
        page.field("outcome", self.outcome);
        page.field("reason", &self.reason);
        page.fields(
            "touched",
            self.touched.iter().map(|touched| {
                let because = touched.because.join(" ");
                let because = if because.is_empty() { because } else { format!("[{because}]") };
                let words = [touched.resource.as_str(), &touched.version, &touched.view, &because];
                words.into_iter().filter(|word| !word.is_empty()).collect::<Vec<_>>().join("  ")
            }),
        );
        if let (Some(root), Some(number)) = (&self.page_root, self.last_number) {
            page.field("page", format!("{root}, up to number {number}"));
        }
        page.field("request", &self.request_id);
    }
}
