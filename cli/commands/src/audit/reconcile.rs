//! `comity audit reconcile`: compares two members' bundles offline.

use std::path::Path;

use comity_client::bundle::{self, Trust, VerifiedBundle};
use comity_core::audit::access::bundle::InvalidBundle;
use comity_core::audit::access::reconcile::{Direction, Irreconcilable, Item, Side, reconcile};
use comity_core::counted;
use comity_core::{MemberId, Timestamp};
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use super::trust::{EXPORT_AGAIN, TrustOptions, unproven};
use crate::connection::session::Session;
use crate::input::time_argument;

/// The most items of one list that a table shows; `-o json` has all.
const SHOWN_MAX: usize = 1_000;

pub(crate) fn run(
    session: &mut Session<'_>,
    ours: &Path,
    theirs: &Path,
    trust_options: &TrustOptions,
    exit_code: bool,
) -> Result<(), Failure> {
    let trust = trust_options.read(session)?;
    // The owners must be known first, to skip the pages of third parties.
    let (our, their) = (owner(ours, &trust)?, owner(theirs, &trust)?);
    if our == their {
        let message =
            format!("{} and {} are both of {our}: two members' bundles are compared", ours.display(), theirs.display());
        return Err(Failure::usage(message).next("comity audit reconcile OURS THEIRS"));
    }
    let (our_side, our_incarnation) = side(ours, &trust, trust_options, their)?;
    let (their_side, their_incarnation) = side(theirs, &trust, trust_options, our)?;
    let directions = [(our, their, reconcile(&our_side, &their_side)), (their, our, reconcile(&their_side, &our_side))];
    let view = ReconciledView {
        agrees: directions.iter().all(|(_, _, found)| found.agrees()),
        restored: [(our, our_incarnation), (their, their_incarnation)]
            .into_iter()
            .filter(|(_, incarnation)| *incarnation > 1)
            .map(|(member, incarnation)| RestoredView { member: member.to_string(), incarnation })
            .collect(),
        directions: directions.iter().map(|(from, to, found)| DirectionView::new(*from, *to, found)).collect(),
    };
    session.output.show(&view, |style| page(style, &view))?;
    if exit_code && !view.agrees {
        return Err(Failure::new(Exit::Different, format!("the logs of {our} and {their} differ"))
            .next("comity audit prove LOG ENTRY, at the node whose log has it; and ask the other member"));
    }
    Ok(())
}

/// The owner of a bundle's log, from its header. The header is verified later, with the whole file.
fn owner(path: &Path, trust: &Trust) -> Result<MemberId, Failure> {
    let what = path.display().to_string();
    let attested = bundle::peek(path, trust).map_err(|problem| unproven(&what, &problem))?;
    Ok(attested.member)
}

/// What a bundle says of the exchange with a partner, and the incarnation of its log.
fn side(path: &Path, trust: &Trust, options: &TrustOptions, partner: MemberId) -> Result<(Side, u64), Failure> {
    let what = path.display().to_string();
    let (mut side, mut problem) = (Side::with(partner), None);
    let verified = bundle::verify(path, trust, Vec::new(), |leaf| {
        if problem.is_none() {
            problem = side.take(leaf).err();
        }
    });
    let verified: VerifiedBundle = verified.map_err(|problem| unproven(&what, &problem))?;
    options.expect_witnesses(&what, &verified.attested, EXPORT_AGAIN)?;
    match problem {
        None => {
            let seconds = verified.attested.cosigners.iter().map(|(_, seconds)| *seconds).min();
            let at = seconds.and_then(|seconds| i64::try_from(seconds).ok()?.checked_mul(1_000_000));
            side.covers(&verified.proven, at.and_then(Timestamp::from_micros));
        }
        Some(Irreconcilable::Leaf(InvalidBundle::Record { leaf, problem })) => {
            let message =
                format!("{what}: log entry {leaf}, which was signed, is not a valid access record: {problem}");
            return Err(Failure::new(Exit::VerificationFailed, message).next("comity audit verify BUNDLE"));
        }
        Some(problem) => {
            return Err(Failure::error(format!("{what}: {problem}")).next("comity audit export --since WHEN"));
        }
    }
    Ok((side, verified.attested.incarnation))
}

fn page(style: &Style, view: &ReconciledView) -> String {
    let mut text = String::new();
    for direction in &view.directions {
        let mut page = Page::new(style);
        page.heading(&format!("from {} to {}", direction.from, direction.to));
        page.field("matched", format!("{}, in the same pages on both sides", counted(direction.matched, "item")));
        if direction.sent_again > 0 {
            page.field("sent again", format!("{}, received in a later page", direction.sent_again));
        }
        text.push_str(&page.finish());
        for (title, items) in direction.lists() {
            text.push_str(&list(style, &title, items));
        }
        text.push('\n');
    }
    let verdict = match view.agrees {
        true => "Each release has its receipt and each receipt its release, in the period that both bundles cover."
            .to_owned(),
        false => {
            let count = |of: fn(&DirectionView) -> usize| view.directions.iter().map(of).sum::<usize>();
            format!(
                "THEY DIFFER: {} without a receipt, {} without a release, {} recorded differently",
                count(|d| d.no_receipt.len()),
                count(|d| d.no_release.len()),
                count(|d| d.differ.len()),
            )
        }
    };
    text.push_str(&verdict);
    if !view.agrees {
        for log in &view.restored {
            text.push_str(&format!(
                "\nThe access log of {} was restored (log number {}): it lacks what it had recorded between its \
                 backup and the loss. Differences in that period can be caused by the loss. comity audit verify, with \
                 a bundle of its whole log, names what was lost.",
                log.member, log.incarnation
            ));
        }
    }
    text
}

fn list(style: &Style, title: &str, items: &[ItemView]) -> String {
    if items.is_empty() {
        return String::new();
    }
    let mut page = Page::new(style);
    page.heading(&format!("{title}: {}", items.len()));
    let rows = items.iter().take(SHOWN_MAX).map(|item| {
        let root: String = item.page_root.chars().take(16).collect();
        vec![
            item.number.to_string(),
            item.record.clone(),
            item.view.clone(),
            item.leaf.to_string(),
            item.shown_time.clone(),
            root,
        ]
    });
    let rows = table(style, &["NUMBER", "RECORD", "VIEW", "ENTRY", "TIME", "PAGE"], rows.collect());
    let more = items.len().saturating_sub(SHOWN_MAX);
    let more = if more > 0 { format!("\nand {more} more: -o json has them") } else { String::new() };
    format!("\n{}{rows}{more}\n", page.finish())
}

/// The result, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct ReconciledView {
    agrees: bool,
    /// The logs that were restored after a loss: they lack releases and receipts.
    restored: Vec<RestoredView>,
    directions: Vec<DirectionView>,
}

#[derive(Debug, Clone, Serialize)]
struct RestoredView {
    member: String,
    incarnation: u64,
}

#[derive(Debug, Clone, Serialize)]
struct DirectionView {
    from: String,
    to: String,
    matched: u64,
    sent_again: u64,
    superseded: Vec<ItemView>,
    no_receipt: Vec<ItemView>,
    no_release: Vec<ItemView>,
    differ: Vec<DifferView>,
    #[serde(skip)]
    differ_released: Vec<ItemView>,
    releases_not_covered: Vec<ItemView>,
    receipts_not_covered: Vec<ItemView>,
}

#[derive(Debug, Clone, Serialize)]
struct DifferView {
    released: ItemView,
    received: ItemView,
}

#[derive(Debug, Clone, Serialize)]
struct ItemView {
    number: u64,
    record: String,
    version: String,
    view: String,
    leaf: u64,
    time: String,
    page_root: String,
    #[serde(skip)]
    shown_time: String,
}

impl ItemView {
    fn new(item: &Item) -> Self {
        Self {
            number: item.number,
            record: item.record.clone(),
            version: item.version.as_ref().map(ToString::to_string).unwrap_or_default(),
            view: item.view.clone().unwrap_or_default(),
            leaf: item.leaf,
            time: item.at.to_string(),
            page_root: item.root.to_string(),
            shown_time: time_argument::local_core(item.at),
        }
    }
}

impl DirectionView {
    fn new(from: MemberId, to: MemberId, found: &Direction) -> Self {
        let views = |items: &[Item]| items.iter().map(ItemView::new).collect();
        let differ = found.differ.iter().map(|(released, received)| DifferView {
            released: ItemView::new(released),
            received: ItemView::new(received),
        });
        Self {
            from: from.to_string(),
            to: to.to_string(),
            matched: found.matched,
            sent_again: found.sent_again,
            superseded: views(&found.superseded),
            no_receipt: views(&found.no_receipt),
            no_release: views(&found.no_release),
            differ: differ.collect(),
            differ_released: found.differ.iter().map(|(released, _)| ItemView::new(released)).collect(),
            releases_not_covered: views(&found.releases_not_covered),
            receipts_not_covered: views(&found.receipts_not_covered),
        }
    }

    /// The lists of differences, with their titles.
    fn lists(&self) -> Vec<(String, &[ItemView])> {
        let (from, to) = (&self.from, &self.to);
        vec![
            (format!("RELEASED by {from}, NO RECEIPT at {to}"), &self.no_receipt),
            (format!("RECEIVED at {to}, NO RELEASE in the log of {from}"), &self.no_release),
            (format!("RECORDED DIFFERENTLY by {to}, in the same page"), &self.differ_released),
            ("superseded, never received".to_owned(), &self.superseded),
            (format!("released, not covered by the bundle of {to}"), &self.releases_not_covered),
            (format!("received, not covered by the bundle of {from}"), &self.receipts_not_covered),
        ]
    }
}
