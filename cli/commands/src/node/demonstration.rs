//! The options of `comity demo`. The executable passes in the function that runs it, because this crate does not link
//! the node.

use std::path::PathBuf;
use std::pin::Pin;

use clap::Args;
use comity_offline::failure::Failure;
use comity_offline::output::Output;

/// Runs the demonstration.
pub type Demonstration = for<'a> fn(DemoOptions, &'a mut Output) -> RunningDemo<'a>;

/// A running demonstration.
pub type RunningDemo<'a> = Pin<Box<dyn Future<Output = Result<(), Failure>> + 'a>>;

/// The options of `comity demo`.
#[derive(Debug, Clone, Args)]
pub struct DemoOptions {
    /// Exit after the story, with code 0 if every step had the expected result
    #[arg(long)]
    pub once: bool,
    /// Add nothing after the story, so that the list has one entry, as the manual's examples expect
    #[arg(long)]
    pub story_only: bool,
    /// Keep the folders, in DIR, which must be empty or new [default: a temporary folder, removed at the end]
    #[arg(long, value_name = "DIR")]
    pub keep: Option<PathBuf>,
    /// Simulate the distances between Paris, Berlin, Ottawa and Canberra: a round trip between two nodes takes 20 to
    /// 290 ms. Needs Linux
    #[arg(long, alias = "far")]
    pub simulate_latency: bool,
}

/// For unit tests, which start no nodes.
#[cfg(test)]
pub(crate) fn no_demonstration(_: DemoOptions, _: &mut Output) -> RunningDemo<'_> {
    Box::pin(async { Err(Failure::error("unit tests run no demonstration")) })
}
