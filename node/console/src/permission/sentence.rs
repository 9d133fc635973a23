//! Describes the choices of a sharing policy in one sentence.

use comity_core::{MemberId, Timestamp};

use super::{Access, Records};
use crate::language::{Language, capitalised};
use crate::texts::{fill, texts};

texts! { struct Words {
    proposals: "our proposals", "nos propositions";
    incidents: "our incident reports", "nos rapports d’incident";
    evidence: "our evidence references", "nos références de preuves";
    inquiries: "our requests for assistance", "nos demandes d’assistance";
    answers: "our replies and requests", "nos réponses et demandes";
    group: "each member of the group", "chaque membre du groupe";
    may: "may", "peut";
    may_plural: "may", "peuvent";
    nothing: "{} {} see none of our records.", "{} ne {} consulter aucun de nos documents.";
    expired: "{} {} no longer see any of our records. The policy expired on {}.", "{} ne {} plus consulter aucun de nos documents. La politique a expiré le {}.";
    reads: "{} {} read {}, marked up to “{}”, {}{}.", "{} {} consulter {}, jusqu’au niveau « {} », {}{}.";
    sources: "including their sources", "avec leurs sources";
    no_sources: "without their sources", "sans leurs sources";
    until: ", until {}", ", jusqu’au {}";
} }

impl Access {
    /// The sentence about one partner, or about each member of a group.
    pub(crate) fn in_words(&self, language: Language, party: Option<MemberId>) -> String {
        let words = Words::of(language);
        let who = capitalised(&party.map_or_else(|| words.group.to_owned(), |party| language.the(party.as_str())));
        let may =
            if party.is_some_and(|party| language.is_plural(party.as_str())) { words.may_plural } else { words.may };
        if self.records.is_empty() {
            return fill(words.nothing, &[&who, may]);
        }
        let until = language.end(self.until.map(Timestamp::to_jiff));
        if self.until.is_some_and(|until| until.to_jiff() <= jiff::Timestamp::now()) {
            return fill(words.expired, &[&who, may, &until]);
        }
        let name = |records: &Records| match records {
            Records::Proposals => words.proposals,
            Records::Incidents => words.incidents,
            Records::Evidence => words.evidence,
            Records::Answers => words.answers,
            Records::Inquiries => words.inquiries,
        };
        let records = language.and_list(self.records.iter().map(name).map(str::to_owned).collect());
        let sources = if self.has_sources { words.sources } else { words.no_sources };
        let until = if self.until.is_some() { fill(words.until, &[&until]) } else { String::new() };
        fill(words.reads, &[&who, may, &records, &language.term("tier", self.up_to.as_str()), sources, &until])
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Tier;

    use super::*;

    #[test]
    fn choices_are_described_in_words() {
        let access = Access {
            records: vec![Records::Proposals, Records::Answers],
            up_to: Tier::Confidential,
            ..Access::nothing()
        };
        assert_eq!(
            access.in_words(Language::English, "GB".parse().ok()),
            "The United Kingdom may read our proposals and our replies and requests, marked up to “Confidential”, without their sources."
        );
        assert!(access.in_words(Language::French, None).starts_with("Chaque membre du groupe peut consulter nos"));
        let expired = Access { until: "2001-01-01T00:00:00Z".parse().ok(), ..access };
        assert!(expired.in_words(Language::French, "US".parse().ok()).starts_with("Les États-Unis ne peuvent plus"));
        assert_eq!(
            Access::nothing().in_words(Language::English, "CA".parse().ok()),
            "Canada may see none of our records."
        );
    }
}
