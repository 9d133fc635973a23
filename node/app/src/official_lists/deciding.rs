//! Takes a person's decision on a match, unless it contradicts earlier ones.

use comity_core::messages::reason::Reason;
use comity_core::official::same_subject::{Contradiction, DECISION_SET_MAX, Decision, PairOutcome};
use comity_core::subjects::subject::SourceRecord;
use comity_core::{FieldProblem, SpiffeId, Violations};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::matches::{MatchDecided, decision_note};
use crate::official_lists::notes::check_because;

impl OfficialLists {
    /// Stores a person's decision on whether two records are the same subject. It replaces an earlier one on the same
    /// pair. With `anyway`, the decisions on other pairs that it contradicts are withdrawn, and returned with it.
    ///
    /// # Errors
    /// They are one record, there is no such record, the reason is missing, or the decision could not take effect.
    #[boxed]
    pub async fn decide_match(
        &self,
        author: &SpiffeId,
        decision: Decision,
        anyway: bool,
    ) -> Result<(MatchDecided, Vec<MatchDecided>), AppError> {
        let mut violations = Violations::default();
        if decision.a == decision.b {
            violations.push("b", FieldProblem::Duplicate.explained("is the same record as the other: name two"));
        }
        check_because(&decision.because, &mut violations);
        for (field, record) in [("a", &decision.a), ("b", &decision.b)] {
            if !self.has_record(record).await? {
                violations.push(
                    field,
                    FieldProblem::NotFound.explained(format!("{record}: no imported list has this record")),
                );
            }
        }
        violations.into_result()?;
        let decision = in_order(decision);

        let _guard = self.deciding.lock().await;
        let mut earlier = self.match_decisions().await?;
        earlier.retain(|other| (&other.decision.a, &other.decision.b) != (&decision.a, &decision.b));
        let contradicted = match self.contradiction(&earlier, &decision).await? {
            None => Vec::new(),
            Some(Contradiction::Decisions { decisions, .. }) if anyway => decisions,
            Some(contradiction) => return Err(refusal(&contradiction)),
        };
        earlier.retain(|other| contradicted.contains(&other.decision));
        let new = decision_note(decision.clone(), false, author);
        let at = new.at;
        let withdrawals = contradicted.into_iter().map(|decision| decision_note(decision, true, author));
        self.store.notes().add(withdrawals.chain([new]).collect(), None).await?;
        Ok((MatchDecided { decision, author: author.clone(), at }, earlier))
    }

    /// Stores those of the decisions that conflict with no earlier one, in one transaction. Returns the outcome of each,
    /// with the names in its two records.
    ///
    /// # Errors
    /// There are too many, or a reason is missing.
    #[boxed]
    pub async fn decide_matches(
        &self,
        author: &SpiffeId,
        decisions: Vec<Decision>,
        dry_run: bool,
    ) -> Result<Vec<(PairOutcome, [String; 2])>, AppError> {
        let mut violations = Violations::default();
        if decisions.len() > DECISION_SET_MAX {
            violations.push("pairs", FieldProblem::TooMany { max: DECISION_SET_MAX });
        }
        violations.into_result()?;
        for decision in &decisions {
            let mut violations = Violations::default();
            check_because(&decision.because, &mut violations);
            violations.into_result()?;
        }

        let _guard = self.deciding.lock().await;
        let earlier: Vec<Decision> = self.match_decisions().await?.into_iter().map(|it| it.decision).collect();
        let groups = self.groups_with(earlier.clone()).await?;
        let check = tokio::task::spawn_blocking(move || {
            let name = |record: &SourceRecord| {
                let profile =
                    groups.of(record).and_then(|group| group.profiles().iter().find(|it| it.record() == record));
                profile.map(|profile| profile.name().to_owned()).unwrap_or_default()
            };
            let names = decisions.iter().map(|decision| [name(&decision.a), name(&decision.b)]);
            let results: Vec<_> = groups.outcomes(&earlier, &decisions).into_iter().zip(names).collect();
            (decisions, results)
        });
        let (decisions, results) = check.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
        if !dry_run {
            let new = decisions.into_iter().zip(&results).filter(|(_, (outcome, _))| *outcome == PairOutcome::New);
            let new: Vec<_> = new.map(|(decision, _)| decision_note(in_order(decision), false, author)).collect();
            self.store.notes().add(new, None).await?;
        }
        Ok(results)
    }

    async fn contradiction(&self, earlier: &[MatchDecided], new: &Decision) -> Result<Option<Contradiction>, AppError> {
        let earlier: Vec<Decision> = earlier.iter().map(|decided| decided.decision.clone()).collect();
        // Joining all lists is slow, and many decisions can contradict nothing.
        let may_join_entries = new.is_same && self.consensus.read(|list| list.entries_after(None).nth(1).is_some());
        if !may_join_entries && earlier.iter().all(|other| other.is_same == new.is_same) {
            return Ok(None);
        }
        let (groups, new) = (self.groups_with(earlier.clone()).await?, new.clone());
        let found = tokio::task::spawn_blocking(move || groups.contradiction(&earlier, &new)).await;
        found.map_err(|error| InternalError::Stopped(error.to_string()).into())
    }

    async fn has_record(&self, record: &SourceRecord) -> Result<bool, AppError> {
        if let Some(entry) = record.entry() {
            return Ok(self.consensus.read(|list| list.entry(&entry).is_some()));
        }
        let found = self.store.official_lists().designation(record).await;
        Ok(found.map_err(InternalError::Store)?.is_some())
    }
}

/// A pair is stored with its smaller record first.
fn in_order(Decision { a, b, is_same, because }: Decision) -> Decision {
    let (a, b) = if a < b { (a, b) } else { (b, a) };
    Decision { a, b, is_same, because }
}

fn refusal(contradiction: &Contradiction) -> AppError {
    /// How many decisions are named, and how many other pairs.
    const NAMED_MAX: usize = 5;
    let problem = match contradiction {
        Contradiction::Entries([a, b]) => format!(
            "this would make one subject of the entries {} and {}: only the members can, by a ballot that merges them",
            a.id, b.id
        ),
        Contradiction::Decisions { decisions, through } => {
            let in_words =
                |a, b, is_same| format!("{a} and {b} are {}", if is_same { "one subject" } else { "two subjects" });
            let mut decided: Vec<String> =
                decisions.iter().take(NAMED_MAX).map(|it| in_words(&it.a, &it.b, it.is_same)).collect();
            if decisions.len() > NAMED_MAX {
                decided.push(format!("and {} more", decisions.len() - NAMED_MAX));
            }
            let through: Vec<String> = through.iter().take(NAMED_MAX).map(|[a, b]| in_words(a, b, true)).collect();
            let through = if through.is_empty() { String::new() } else { format!(", because {}", through.join(", ")) };
            format!(
                "this contradicts what was decided before ({}){through}: first decide again on the pair that is wrong, or \
                 force this decision, which withdraws those in brackets",
                decided.join("; ")
            )
        }
    };
    AppError::Precondition { reason: Reason::Contradicts, problem }
}
