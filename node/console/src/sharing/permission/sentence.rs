//! Describes the choices of a sharing policy in one sentence.

use comity_core::{MemberId, Timestamp};

use super::{Access, Records};
use crate::language::texts::{fill, texts};
use crate::language::{Language, capitalised};

texts! { struct Words {
    proposals: "our proposals", "nos propositions";
    incidents: "our incident reports", "nos rapports d’incident";
    evidence: "our evidence references", "nos références de preuves";
    inquiries: "our requests for assistance", "nos demandes d’assistance";
    answers: "our replies and formal messages", "nos réponses et messages officiels";
    group: "each member of the group", "chaque membre du groupe";
    may: "may", "peut";
    may_plural: "may", "peuvent";
    nothing: "{} {} see none of our records.", "{} ne {} consulter aucun de nos documents.";
    expired: "{} {} no longer see any of our records. The policy expired on {}.", "{} ne {} plus consulter aucun de nos documents. La politique a expiré le {}.";
    reads: "{} {} read {}, marked up to “{}”, {}{}.", "{} {} consulter {}, jusqu’au niveau « {} », {}{}.";
    sources: "including their sources", "avec leurs sources";
    no_sources: "without their sources", "sans leurs sources";
    until: ", until {}", ", jusqu’au {}";
    new_sources: "Sources are released: of all records that this policy covers, now and in future.",
        "Les sources sont communiquées : celles de tous les documents couverts par cette politique, présents et \
        futurs.";
    new_tier: "Records marked up to “{}” can be read.", "Les documents sont consultables jusqu’au niveau « {} ».";
    new_records: "Access is given to {}.", "L’accès est ouvert à {}.";
    longer: "Access continues after {}.", "L’accès se poursuit après le {}.";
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
        let records = kinds(language, &self.records);
        let sources = if self.has_sources { words.sources } else { words.no_sources };
        let until = if self.until.is_some() { fill(words.until, &[&until]) } else { String::new() };
        fill(words.reads, &[&who, may, &records, &language.term("tier", self.up_to.as_str()), sources, &until])
    }

    /// One sentence for each way in which this allows more than `before` does at that time, the gravest first.
    pub(crate) fn beyond(&self, language: Language, before: &Self, at: jiff::Timestamp) -> Vec<String> {
        let words = Words::of(language);
        let allows = |it: &&Self| !it.records.is_empty() && it.until.is_none_or(|until| at < until.to_jiff());
        if !allows(&self) {
            return Vec::new();
        }
        let before = Some(before).filter(allows);
        let mut added = self.records.clone();
        added.retain(|kind| before.is_none_or(|it| !it.records.contains(kind)));
        let is_higher = before.is_none_or(|it| it.up_to < self.up_to);
        let end = before.and_then(|it| it.until).filter(|end| self.until.is_none_or(|until| *end < until));
        // Whatever else widens, widens the access to sources too.
        let has_more_sources =
            before.is_none_or(|it| !it.has_sources) || is_higher || !added.is_empty() || end.is_some();
        let sentences = [
            (self.has_sources && has_more_sources).then(|| words.new_sources.to_owned()),
            is_higher.then(|| fill(words.new_tier, &[&language.term("tier", self.up_to.as_str())])),
            (!added.is_empty()).then(|| fill(words.new_records, &[&kinds(language, &added)])),
            end.map(|end| fill(words.longer, &[&language.end(Some(end.to_jiff()))])),
        ];
        sentences.into_iter().flatten().collect()
    }
}

fn kinds(language: Language, records: &[Records]) -> String {
    let words = Words::of(language);
    let name = |records: &Records| match records {
        Records::Proposals => words.proposals,
        Records::Incidents => words.incidents,
        Records::Evidence => words.evidence,
        Records::Answers => words.answers,
        Records::Inquiries => words.inquiries,
    };
    language.and_list(records.iter().map(name).map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use comity_core::Tier;

    use super::*;

    #[test]
    fn each_widening_has_a_sentence_and_no_narrowing_has_one() {
        let [at, later] = ["2030-01-01T00:00:00Z", "2032-01-01T00:00:00Z"].map(|it| it.parse().unwrap());
        let until = "2031-01-01T00:00:00Z".parse().ok();
        let narrow = || Access { records: vec![Records::Proposals], until, ..Access::nothing() };
        for (wide, beginning) in [
            (Access { has_sources: true, ..narrow() }, "Sources are released"),
            (Access { up_to: Tier::Secret, ..narrow() }, "Records marked up to “Secret”"),
            (
                Access { records: vec![Records::Proposals, Records::Evidence], ..narrow() },
                "Access is given to our evid",
            ),
            (Access { until: None, ..narrow() }, "Access continues after"),
        ] {
            let sentences = wide.beyond(Language::English, &narrow(), at);
            assert!(matches!(&sentences[..], [only] if only.starts_with(beginning)), "{sentences:?}");
            assert!(narrow().beyond(Language::English, &wide, at).is_empty(), "{beginning}");
        }
        let expired = Access { has_sources: true, ..narrow() };
        let endless = Access { until: None, ..expired.clone() };
        assert_eq!([at, later].map(|at| endless.beyond(Language::English, &expired, at).len()), [2, 3]);
    }

    #[test]
    fn choices_are_described_in_words() {
        let access = Access {
            records: vec![Records::Proposals, Records::Answers],
            up_to: Tier::Confidential,
            ..Access::nothing()
        };
        assert_eq!(
            access.in_words(Language::English, "GB".parse().ok()),
            "The United Kingdom may read our proposals and our replies and formal messages, marked up to “Confidential”, without their sources."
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
