//! `comity match accept` and `comity match reject`: one decision for many pairs.

use std::path::{Path, PathBuf};

use clap::Args;
use comity_client::answer::{Candidate, CandidateSupport, MatchPair, MatchPairResult};
use comity_core::official::same_subject::DECISION_SET_MAX;
use comity_core::subjects::subject::SourceRecord;
use comity_offline::failure::Failure;
use comity_offline::page::{Style, table};
use comity_system::file::read_bounded;
use serde::Serialize;

use super::candidates::{CandidateOptions, candidates};
use super::shown::{self, Confirmation};
use crate::connection::session::Session;

const FILE_MAX_BYTES: u64 = 1024 * 1024;

/// Which pairs are decided.
#[derive(Debug, Clone, Args)]
pub(crate) struct BatchOptions {
    /// Also pairs that concern neither the coalition nor its list
    #[arg(long)]
    all: bool,
    /// Only pairs with at least this score
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u32).range(..=100), value_name = "N")]
    min_score: u32,
    /// Only pairs with at most this score
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(..=100), value_name = "N")]
    max_score: u32,
    /// Leave out the pairs with this record; can be repeated
    #[arg(long, value_name = "LIST:ID")]
    except: Vec<SourceRecord>,
    /// Decide the pairs in this file instead of the proposed ones: two records on each line
    #[arg(short, long, value_name = "FILE", conflicts_with_all = ["all", "min_score", "max_score", "except"])]
    file: Option<PathBuf>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Debug, Clone, Serialize)]
struct BatchView {
    /// The value for `--shown`.
    code: String,
    is_stored: bool,
    pairs: Vec<MatchPairResult>,
    /// The proposed pairs that a set does not accept.
    to_decide_singly: Vec<SinglePair>,
}

#[derive(Debug, Clone, Serialize)]
struct SinglePair {
    #[serde(flatten)]
    candidate: Candidate,
    #[serde(skip)]
    why: &'static str,
}

pub(super) async fn run(options: &BatchOptions, is_same: bool, session: &mut Session<'_>) -> Result<(), Failure> {
    let from_file = options.file.as_deref().map(|file| read(file, is_same)).transpose()?;
    let (node, reason) = (session.node_for_long().await?, &options.confirmation.reason);
    let (mut proposed, mut to_decide_singly) = (Vec::new(), Vec::new());
    if from_file.is_none() {
        session.output.working("comparing the lists");
        let found = candidates(&node, &CandidateOptions { all: options.all, limit: 1_000 }).await?;
        if found.len() >= DECISION_SET_MAX {
            session.output.note(&format!(
                "only the {DECISION_SET_MAX} likeliest pairs are considered: others follow once these are decided"
            ));
        }
        proposed = options.select(found)?;
        if is_same {
            (proposed, to_decide_singly) = split(proposed);
        }
    }
    let pair = |it: &Candidate| MatchPair { a: it.a.clone(), b: it.b.clone(), is_same };
    let pairs = from_file.unwrap_or_else(|| proposed.iter().map(pair).collect());
    let pairs = shown::preview(&node, &pairs, reason).await?;
    let mut view = BatchView { code: shown::code(&pairs, &[]), is_stored: false, pairs, to_decide_singly };

    let style = session.output.style();
    let as_table = |view: &BatchView| tables(&style, view, &proposed);
    let needs_answer = options.confirmation.needs_answer(shown::new(&view.pairs).count());
    if needs_answer && options.confirmation.is_given(&view.code, &as_table(&view), session)? {
        shown::store(&node, &mut view.pairs, reason).await?;
        view.is_stored = true;
    }
    session.output.show(&view, |_| as_table(&view))?;
    let singly = view.to_decide_singly.len();
    if singly > 0 {
        session
            .output
            .note(&format!("{} to decide singly:  comity match review", comity_core::counted(singly, "pair")));
    }
    let (new, all) = (shown::new(&view.pairs).count(), view.pairs.len() + singly);
    session.output.note(&shown::summary(new, all, &view.code, view.is_stored));
    Ok(())
}

/// The pairs that a set may accept, and the others.
///
/// INVARIANT: a score alone joins nobody.
fn split(proposed: Vec<Candidate>) -> (Vec<Candidate>, Vec<SinglePair>) {
    let supported = proposed.iter().filter(|it| it.support == CandidateSupport::Supported);
    let supported: Vec<_> = supported.map(|it| it.records.clone()).collect();
    let (mut accepted, mut singly) = (Vec::new(), Vec::new());
    for candidate in proposed {
        let why = match candidate.support {
            CandidateSupport::Supported if has_namesake(&candidate.records, &supported) => {
                "one list has two that match"
            }
            CandidateSupport::Supported => {
                accepted.push(candidate);
                continue;
            }
            CandidateSupport::NameOnly => "only the name is for it",
            CandidateSupport::Against => "something is against it",
            CandidateSupport::Unknown => "this version of comity does not know how it is rated",
        };
        singly.push(SinglePair { candidate, why });
    }
    (accepted, singly)
}

/// Two rows for each pair. `proposed` is in the order of the view's pairs, or empty.
fn tables(style: &Style, view: &BatchView, proposed: &[Candidate]) -> String {
    let rows = |sides: [(&String, &SourceRecord); 2], candidate: Option<&Candidate>, result: String| {
        // The reasons take many lines. They come last, so that the two subjects stand close together.
        let (score, reasons) = candidate.map(|it| (it.score.to_string(), it.reasons.join("; "))).unwrap_or_default();
        let last = [[score, result], [String::new(), reasons]];
        let row = |(side, ((name, record), last)): (usize, ((&String, &SourceRecord), [String; 2]))| {
            let born = candidate.and_then(|it| it.birth_dates.get(side)).map(|dates| dates.join(", "));
            let post = candidate.and_then(|it| it.posts.get(side)).cloned();
            let name = if side == 0 { name.clone() } else { format!("and {name}") };
            [name, record.to_string(), born.unwrap_or_default(), post.unwrap_or_default()]
                .into_iter()
                .chain(last)
                .collect()
        };
        sides.into_iter().zip(last).enumerate().map(row).collect::<Vec<Vec<String>>>()
    };
    let decided = view.pairs.iter().enumerate().flat_map(|(i, it)| {
        rows([(&it.name_a, &it.pair.a), (&it.name_b, &it.pair.b)], proposed.get(i), shown::outcome(it, view.is_stored))
    });
    let singly = view.to_decide_singly.iter().flat_map(|SinglePair { candidate: it, why }| {
        rows([(&it.name_a, &it.a), (&it.name_b, &it.b)], Some(it), format!("left out, {why}"))
    });
    table(style, &["NAME", "RECORD", "BORN", "POST", "SCORE", "RESULT"], decided.chain(singly).collect())
}

impl BatchOptions {
    fn select(&self, mut found: Vec<Candidate>) -> Result<Vec<Candidate>, Failure> {
        let has = |it: &Candidate, record: &SourceRecord| it.a == *record || it.b == *record;
        // A mistyped exception would decide the pair that was meant.
        if let Some(record) = self.except.iter().find(|record| !found.iter().any(|it| has(it, record))) {
            return Err(Failure::usage(format!("--except {record}: no proposed pair has this record"))
                .next("comity match list"));
        }
        found.retain(|it| {
            (self.min_score..=self.max_score).contains(&it.score) && !self.except.iter().any(|record| has(it, record))
        });
        Ok(found)
    }
}

/// Whether one subject of a pair is also proposed for another record of the other's list. Accepting both pairs would join two subjects
/// that this list keeps apart, such as a father and his son.
fn has_namesake([a, b]: &[Vec<SourceRecord>; 2], all: &[[Vec<SourceRecord>; 2]]) -> bool {
    let share_a_list = |x: &[SourceRecord], y: &[SourceRecord]| x.iter().any(|x| y.iter().any(|y| x.list == y.list));
    let mut others = all.iter().flat_map(|[x, y]| [(x, y), (y, x)]);
    others
        .any(|(x, y)| [(a, b), (b, a)].into_iter().any(|(own, other)| x == own && y != other && share_a_list(y, other)))
}

fn read(file: &Path, is_same: bool) -> Result<Vec<MatchPair>, Failure> {
    let wrong = |problem: String| Failure::error(format!("{}: {problem}", file.display()));
    let bytes = read_bounded(file, FILE_MAX_BYTES)?;
    let text = comity_import::text::decode(&bytes).map_err(|error| wrong(error.to_string()))?;
    parse(&text, is_same).map_err(wrong)
}

/// A tab separates the records of a line. Without one, spaces, a comma or a semicolon do.
fn parse(text: &str, is_same: bool) -> Result<Vec<MatchPair>, String> {
    let mut pairs = Vec::new();
    for (line, number) in text.lines().map(str::trim).zip(1_usize..) {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let separators: &[char] = if line.contains('\t') { &['\t'] } else { &[' ', ',', ';'] };
        let mut records =
            line.split(separators).filter(|word| !word.is_empty()).map(|word| word.trim().parse::<SourceRecord>());
        let (Some(Ok(a)), Some(Ok(b)), None) = (records.next(), records.next(), records.next()) else {
            return Err(format!("line {number}: expected two records, such as us-ofac-sdn:9352 au-dfat:2361"));
        };
        pairs.push(MatchPair { a, b, is_same });
    }
    if pairs.len() > DECISION_SET_MAX {
        return Err(format!("{} pairs: a batch has at most {DECISION_SET_MAX}, so split the file", pairs.len()));
    }
    Ok(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_records_of_one_list_are_not_joined_through_a_third() {
        let pairs =
            [["un-sc:1", "au-dfat:1"], ["au-dfat:2", "un-sc:1"], ["un-sc:1", "ca-sema:1"], ["un-sc:2", "au-dfat:3"]];
        let all = pairs.map(|pair| pair.map(|record| vec![record.parse::<SourceRecord>().unwrap()]));
        assert_eq!(all.each_ref().map(|pair| has_namesake(pair, &all)), [true, true, false, false]);
    }

    #[test]
    fn a_file_has_two_records_on_each_line_and_at_most_a_thousand_pairs() {
        let pairs =
            parse("# checked\r\nun-sc:1  au-dfat:2\r\n\r\nun-sc:1;au-dfat:2\nun-sc:1\tau-dfat:2", true).unwrap();
        let pair = MatchPair { a: "un-sc:1".parse().unwrap(), b: "au-dfat:2".parse().unwrap(), is_same: true };
        assert_eq!(pairs, vec![pair; 3]);
        for line in ["un-sc:1", "un-sc:1 Doe", "un-sc:1 un-sc:2 un-sc:3"] {
            assert!(parse(&format!("\n{line}"), true).unwrap_err().starts_with("line 2:"), "{line}");
        }
        assert_eq!(parse(&"un-sc:1 un-sc:2\n".repeat(1_000), true).unwrap().len(), 1_000);
        assert!(parse(&"un-sc:1 un-sc:2\n".repeat(1_001), true).unwrap_err().starts_with("1001 pairs"));
    }
}
