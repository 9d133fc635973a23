//! Options that say how secret a draft is.

use std::collections::BTreeSet;

use clap::Args;
use comity_core::marking::{Caveat, Compartment, Handling, Marking};
use comity_core::{MemberId, Tier};

/// The marking of a draft. A record without a marking is refused.
#[derive(Debug, Clone, Args)]
pub(crate) struct MarkingOptions {
    /// How secret: public, official, restricted, confidential, secret or top_secret
    #[arg(long, value_name = "TIER")]
    tier: Option<Tier>,
    /// The only parties that it may be shared with [default: none]
    #[arg(long, value_name = "PARTY", value_delimiter = ',', requires = "tier")]
    releasable_to: Vec<MemberId>,
    /// No onward release without the originator's consent
    #[arg(long, requires = "tier")]
    orcon: bool,
    /// A compartment: a named group of people who need to know it; may be repeated
    #[arg(long, value_name = "NAME", value_delimiter = ',', requires = "tier")]
    compartment: Vec<Compartment>,
    /// The marking as it is worded on the originator's own document
    #[arg(long, value_name = "TEXT", requires = "tier")]
    national: Option<String>,
}

impl MarkingOptions {
    pub(crate) fn marking(self) -> Option<Marking> {
        let caveats = if self.orcon { BTreeSet::from([Caveat::Orcon]) } else { BTreeSet::new() };
        Some(Marking {
            tier: self.tier?,
            caveats,
            releasable_to: self.releasable_to.into_iter().collect(),
            compartments: self.compartment.into_iter().collect(),
            handling: Handling::WithConsent,
            national: self.national,
        })
    }
}
