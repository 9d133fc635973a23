//! The permissions of one partner, as chosen in a form. They are written as an ordinary policy, read from it again, and described in a
//! sentence.

use comity_core::{MemberId, RecordKind, Tier, Timestamp};

use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    proposals: "our proposals", "à nos propositions";
    incidents: "our incident reports", "à nos rapports d’incident";
    evidence: "our references to evidence", "à nos références à des preuves";
    answers: "our answers to its own records", "à nos réponses à ses propres documents";
    and: " and ", " et ";
    nothing: "{} may see none of our records.", "{} : aucun accès à nos documents.";
    expired: "{} may no longer see any of our records. Its policy expired on {}.", "{} : plus aucun accès à nos documents. Sa politique a expiré le {}.";
    reads: "{} may read {}, marked “{}” at most, {}{}.", "{} : accès {}, au plus au niveau « {} », {}{}.";
    sources: "with their sources", "avec leurs sources";
    no_sources: "without their sources", "sans leurs sources";
    until: ", until {}", ", jusqu’au {}";
} }

/// The records that the form offers. Other kinds of records need a policy that is written by hand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Records {
    Proposals,
    /// Reports of attacks.
    Incidents,
    /// References to evidence.
    Evidence,
    /// Opinions and requests. Only the originator of the record that they answer can receive them.
    Answers,
}

impl Records {
    pub(crate) const ALL: [Self; 4] = [Self::Proposals, Self::Incidents, Self::Evidence, Self::Answers];

    /// The name in a rule's id and in forms.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Proposals => "proposals",
            Self::Incidents => "incidents",
            Self::Evidence => "evidence",
            Self::Answers => "answers",
        }
    }

    /// The Cedar condition that selects these records.
    fn condition(self) -> String {
        let kind = match self {
            Self::Proposals => RecordKind::Proposal,
            Self::Incidents => RecordKind::Incident,
            Self::Evidence => RecordKind::Evidence,
            Self::Answers => return "resource.answers".to_owned(),
        };
        format!("resource.kind == \"{kind}\"")
    }

    fn named(self, language: Language) -> &'static str {
        let words = Words::of(language);
        match self {
            Self::Proposals => words.proposals,
            Self::Incidents => words.incidents,
            Self::Evidence => words.evidence,
            Self::Answers => words.answers,
        }
    }
}

/// What a partner may see. In addition, the marking of a record must name the partner, and somebody must share the record with it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Permission {
    pub(crate) party: MemberId,
    /// Without repetitions, in the order of [`Records::ALL`].
    pub(crate) records: Vec<Records>,
    pub(crate) up_to: Tier,
    pub(crate) has_sources: bool,
    /// When the permissions expire.
    pub(crate) until: Option<Timestamp>,
}

impl Permission {
    /// Without any permission.
    pub(crate) fn nothing(party: MemberId) -> Self {
        Self { party, records: Vec::new(), up_to: Tier::Restricted, has_sources: false, until: None }
    }

    /// The permissions as a Cedar policy. Nodes keep this text, and [`Self::of_policy`] accepts only exactly this text, so it must not
    /// change.
    pub(crate) fn to_policy(&self) -> String {
        let party = self.party;
        let mut text = format!(
            "// What {party} may see of our records, as it was chosen in the console. Nothing else is shown.\n\
             // Tiers: 0 public, 1 official, 2 restricted, 3 confidential, 4 secret, 5 top_secret.\n"
        );
        let until = self.until.map(|until| format!("@until(\"{until}\")\n")).unwrap_or_default();
        let sources = if self.has_sources { ", Action::\"read_sources\"" } else { "" };
        for records in &self.records {
            text.push_str(&format!(
                "\n@id(\"{}\")\n{until}permit(\n    principal == Party::\"{party}\",\n    \
                 action in [Action::\"discover\", Action::\"read\"{sources}],\n    resource\n) when {{\n    \
                 {} && resource.tier <= {}\n}};\n",
                self.id(*records),
                records.condition(),
                self.up_to.level()
            ));
        }
        text
    }

    /// The id of the rule, which the access log shows.
    fn id(&self, records: Records) -> String {
        format!("{}-{}", self.party.as_str().to_ascii_lowercase(), records.as_str())
    }

    /// Reads a policy that a form wrote. `None` if it was written or changed by hand.
    pub(crate) fn of_policy(text: &str) -> Option<Self> {
        let after = |mark: &str| text.split_once(mark).map(|(_, rest)| rest);
        let mut read = Self::nothing(after("// What ")?.split(' ').next()?.parse().ok()?);
        read.records = Records::ALL.into_iter().filter(|it| text.contains(&format!("\"{}\"", read.id(*it)))).collect();
        if let Some(level) = after("resource.tier <= ") {
            read.up_to = Tier::ALL.into_iter().find(|tier| level.starts_with(&tier.level().to_string()))?;
        }
        read.has_sources = text.contains("read_sources");
        read.until = match after("@until(\"") {
            Some(until) => Some(until.split('"').next()?.parse().ok()?),
            None => None,
        };
        // INVARIANT: if a policy has anything else in it, no form shows or replaces it.
        (read.to_policy() == text).then_some(read)
    }

    /// The permissions in one sentence.
    pub(crate) fn in_words(&self, language: Language) -> String {
        let (words, party) = (Words::of(language), language.member(self.party.as_str()));
        let Some((last, others)) = self.records.split_last() else { return fill(words.nothing, &[party]) };
        let until = language.end(self.until.map(Timestamp::to_jiff));
        if self.until.is_some_and(|until| until.to_jiff() <= jiff::Timestamp::now()) {
            return fill(words.expired, &[party, &until]);
        }
        let mut records = others.iter().map(|records| records.named(language)).collect::<Vec<_>>().join(", ");
        if !others.is_empty() {
            records.push_str(words.and);
        }
        records.push_str(last.named(language));
        let sources = if self.has_sources { words.sources } else { words.no_sources };
        let until = if self.until.is_some() { fill(words.until, &[&until]) } else { String::new() };
        fill(words.reads, &[party, &records, &language.term("tier", self.up_to.as_str()), sources, &until])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn whole() -> Permission {
        Permission {
            party: "DE".parse().unwrap(),
            records: Records::ALL.to_vec(),
            up_to: Tier::Confidential,
            has_sources: true,
            until: "2099-03-04T23:00:00Z".parse().ok(),
        }
    }

    #[test]
    fn a_permission_is_read_back_from_its_policy() {
        let whole = whole();
        let plain = Permission { records: vec![Records::Incidents], has_sources: false, until: None, ..whole.clone() };
        for permission in [Permission::nothing("OPCW".parse().unwrap()), plain, whole] {
            assert_eq!(Permission::of_policy(&permission.to_policy()), Some(permission));
        }
    }

    #[test]
    fn an_edited_policy_is_not_read_as_a_permission() {
        let text = whole().to_policy();
        let forbid = "\nforbid(principal, action, resource) when { resource.compartments.contains(\"TIGER\") };\n";
        for changed in [
            format!("{text}{forbid}"),
            text.replacen("tier <= 3", "tier <= 4", 1),
            text.replacen("2099", "2098", 1),
            text.replacen("What DE", "What CA", 1),
            text.replace("discover", "read"),
            text.trim_end().to_owned(),
            String::new(),
        ] {
            assert_eq!(Permission::of_policy(&changed), None, "{changed}");
        }
    }

    /// Nodes have stored this text.
    #[test]
    fn the_policy_text_does_not_change() {
        let permission = Permission { records: vec![Records::Proposals], ..whole() };
        let text = "// What DE may see of our records, as it was chosen in the console. Nothing else is shown.\n\
                    // Tiers: 0 public, 1 official, 2 restricted, 3 confidential, 4 secret, 5 top_secret.\n\n\
                    @id(\"de-proposals\")\n@until(\"2099-03-04T23:00:00Z\")\npermit(\n    principal == Party::\"DE\",\n    \
                    action in [Action::\"discover\", Action::\"read\", Action::\"read_sources\"],\n    resource\n) when {\n    \
                    resource.kind == \"proposal\" && resource.tier <= 3\n};\n";
        assert_eq!(permission.to_policy(), text);
    }

    #[test]
    fn a_permission_is_described_in_words() {
        let sentence = whole().in_words(Language::English);
        assert!(sentence.starts_with("Germany may read our proposals, our incident reports, our references to evidence and our answers to its own records, marked “Confidential” at most, with their sources, until "), "{sentence}");
        let expired = Permission { until: "2001-01-01T00:00:00Z".parse().ok(), ..whole() };
        assert!(expired.in_words(Language::French).contains("plus aucun accès"));
        let nothing = Permission::nothing("CA".parse().unwrap());
        assert_eq!(nothing.in_words(Language::English), "Canada may see none of our records.");
    }
}
