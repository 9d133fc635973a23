//! Which ballots a vote, an acknowledgement or a withdrawal is for: those that are named, those in a file, or all open ones.

use std::collections::BTreeSet;

use clap::Args;
use comity_client::answer::{Ballot, BallotKind, OpenBallots};
use comity_core::MemberId;
use comity_core::list::tabled_together::BallotClass;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;

use crate::approvals::batches;
use crate::input::{id_file, typed};

/// The fewest digits that name a ballot, and the digits of a whole id.
const DIGITS_MIN: usize = 4;
const DIGITS: usize = 64;

/// The options that choose many ballots.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ManyBallots {
    /// All open listings and amendments; ballots of other kinds are named and left out
    #[arg(long)]
    all_open: bool,
    /// Delistings instead of listings and amendments; without ids or --file, all open ones. Annulments are left out
    #[arg(long)]
    delistings: bool,
    /// Only the ballots in this file, one id on each line; `-` reads stdin
    #[arg(short, long, value_name = "FILE")]
    file: Option<String>,
    /// Only those that these members tabled
    #[arg(long, value_name = "MEMBER", value_delimiter = ',')]
    from: Vec<MemberId>,
    /// Without these ballots
    #[arg(long, value_name = "BALLOT", value_delimiter = ',', value_parser = typed::ballot)]
    except: Vec<String>,
}

/// What the command line names, before the node is called.
#[derive(Debug)]
pub(super) enum BallotArgument {
    One(String),
    Many(BallotSelection),
}

#[derive(Debug)]
pub(super) struct BallotSelection {
    /// Empty for all open ballots.
    ids: Vec<String>,
    pub(super) class: BallotClass,
    from: Vec<MemberId>,
    except: Vec<String>,
}

impl ManyBallots {
    pub(super) fn with(self, typed: Vec<String>) -> Result<BallotArgument, Failure> {
        let Self { all_open, delistings, file, from, except } = self;
        if let ([one], false, None, [], []) =
            (typed.as_slice(), all_open || delistings, &file, from.as_slice(), except.as_slice())
        {
            return Ok(BallotArgument::One(one.clone()));
        }
        if let Some(first) = typed.first().filter(|_| all_open || file.is_some()) {
            let message = format!(
                "`{first}`: ids do not go with --all-open or --file; separate several after --except by commas"
            );
            return Err(Failure::usage(message));
        }
        if let Some(invalid) = typed.iter().chain(&except).find(|digits| !is_ballot(digits)) {
            return Err(Failure::usage(format!(
                "`{invalid}`: expected a ballot's id, or {DIGITS_MIN} or more of its first digits"
            )));
        }
        let ids = match file {
            Some(file) => {
                id_file::read(&file, "a ballot's id", |cell| typed::ballot(cell).ok().filter(|it| is_ballot(it)))?
            }
            None if typed.is_empty() && !all_open && !delistings => {
                return Err(Failure::usage("name a BALLOT or several, or use --all-open or --file FILE")
                    .next("comity ballot list --open"));
            }
            None => typed,
        };
        Ok(BallotArgument::Many(BallotSelection { ids, class: BallotClass::new(delistings), from, except }))
    }
}

fn is_ballot(digits: &str) -> bool {
    (DIGITS_MIN..=DIGITS).contains(&digits.len()) && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
}

impl BallotSelection {
    /// Whether nobody has named the ballots.
    pub(super) fn is_filter(&self) -> bool {
        self.ids.is_empty()
    }

    /// Makes "all open ballots" mean those of one member.
    pub(super) fn by_default_from(mut self, member: MemberId) -> Self {
        self.from.extend((self.ids.is_empty() && self.from.is_empty()).then_some(member));
        self
    }

    /// The ids, or their first digits, each once. The node says why it leaves one out. Only if there are too many for a set, those
    /// of another class, and those for which `is_needless` holds, are dropped here, and their number is returned.
    pub(super) fn ids(
        &self,
        open: &OpenBallots,
        is_needless: impl Fn(&Ballot) -> bool,
    ) -> Result<(Vec<String>, usize), Failure> {
        let mut ids = self.ids.clone();
        if ids.is_empty() {
            let is_meant = |it: &&Ballot| self.class == BallotClass::Listings || it.kind == BallotKind::Delist;
            ids = open.all().iter().filter(is_meant).map(|ballot| ballot.id.to_string()).collect();
        }
        let whole = |digits: &str| open.find(digits).map_or_else(|| digits.to_owned(), |ballot| ballot.id.to_string());
        let mut ids = without(ids, &self.except, whole)?;
        ids.retain(|id| {
            self.from.is_empty() || open.find(id).is_none_or(|ballot| self.from.contains(&ballot.proposer))
        });
        // INVARIANT: a node that does not know sets of delistings would take a listing, so none is sent to it.
        let is_listing = |id: &&String| open.find(id).is_some_and(|it| it.class() == Some(BallotClass::Listings));
        if let Some(id) = ids.iter().find(is_listing).filter(|_| self.class == BallotClass::Delistings) {
            let message = format!("ballot {id:.10} is a listing or an amendment, not a delisting; nothing was done");
            return Err(Failure::usage(message).next("comity ballot list --open"));
        }
        let before = ids.len();
        let fits = |count| batches::ensure_fits(count, "ballots", "choose fewer with --from, --except or --file");
        if fits(before).is_err() {
            ids.retain(|id| !open.find(id).is_some_and(|it| it.class() != Some(self.class) || is_needless(it)));
        }
        fits(ids.len())?;
        if ids.is_empty() {
            let failure = Failure::new(Exit::Conflict, "no such ballot waits for this member; nothing was done");
            return Err(failure.next("comity ballot list --open"));
        }
        let dropped = before - ids.len();
        Ok((ids, dropped))
    }
}

/// Removes duplicates and exceptions. `whole` completes the first digits of an id.
///
/// INVARIANT: an exception that removes nothing is refused, because it may be a typing error.
fn without(mut ids: Vec<String>, except: &[String], whole: impl Fn(&str) -> String) -> Result<Vec<String>, Failure> {
    let all: BTreeSet<String> = ids.iter().map(|id| whole(id)).collect();
    if let Some(unknown) = except.iter().find(|digits| !all.contains(&whole(digits))) {
        let message = format!("--except {unknown}: it does not name exactly one of these ballots; nothing was done");
        return Err(Failure::usage(message).next("comity ballot list --open --each"));
    }
    let mut taken: BTreeSet<String> = except.iter().map(|digits| whole(digits)).collect();
    ids.retain(|id| taken.insert(whole(id)));
    Ok(ids)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(str::to_owned).collect()
    }

    #[test]
    fn one_id_alone_is_not_a_set() {
        let all_open = || ManyBallots { all_open: true, ..ManyBallots::default() };
        assert!(matches!(ManyBallots::default().with(words("3f9a")), Ok(BallotArgument::One(_))));
        assert!(matches!(ManyBallots::default().with(words("3f9a 3f9b")), Ok(BallotArgument::Many(_))));
        assert!(matches!(all_open().with(Vec::new()), Ok(BallotArgument::Many(_))));
        assert!(all_open().with(words("3f9a")).is_err() && ManyBallots::default().with(Vec::new()).is_err());
        assert!(ManyBallots::default().with(words("3f9a no")).is_err());
    }

    #[test]
    fn duplicates_count_once_and_an_exception_must_remove_a_ballot() {
        let left = |except| without(words("aaaa bbbbbb aaaaaa cccc"), &words(except), |id| id[..1].repeat(6));
        assert_eq!(left("bbbb").unwrap(), words("aaaa cccc"));
        assert!(left("dddd").is_err());
    }
}
