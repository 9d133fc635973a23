//! Options that say how secret a draft is.

use std::collections::BTreeSet;

use clap::Args;
use comity_core::Tier;
use comity_core::members::party_group::PartyOrGroup;
use comity_core::records::marking::{Caveat, Compartment, Handling, Marking};
use comity_offline::failure::Failure;

use crate::connection::session::Session;
use crate::sharing::party_groups::{expand, party_or_group};

/// The marking of a draft. A record without a marking is refused.
#[derive(Debug, Clone, Args)]
pub(crate) struct MarkingOptions {
    /// How secret: public, official, restricted, confidential, secret or top_secret
    #[arg(long, value_name = "TIER")]
    tier: Option<Tier>,
    /// The only parties that it may be shared with: codes, or groups such as @all [default: none]
    #[arg(long, value_name = "PARTY", value_delimiter = ',', value_parser = party_or_group, requires = "tier")]
    releasable_to: Vec<PartyOrGroup>,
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
    /// Whether the options give a marking.
    pub(crate) fn is_given(&self) -> bool {
        self.tier.is_some()
    }

    /// `None` without a tier. The node is called only if a group is named.
    pub(crate) async fn marking(self, session: &mut Session<'_>) -> Result<Option<Marking>, Failure> {
        let Some(tier) = self.tier else { return Ok(None) };
        let caveats = if self.orcon { BTreeSet::from([Caveat::Orcon]) } else { BTreeSet::new() };
        Ok(Some(Marking {
            tier,
            caveats,
            releasable_to: expand(session, &self.releasable_to).await?.into_iter().collect(),
            compartments: self.compartment.into_iter().collect(),
            handling: Handling::WithConsent,
            national: self.national,
        }))
    }
}
