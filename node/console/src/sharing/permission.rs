//! What a partner or a group may see, as chosen in a form. It is written as an ordinary policy, and read from it again.

mod sentence;

use comity_core::{MemberId, RecordKind, Tier, Timestamp};

/// The records that the form offers. Other kinds of records need a policy that is written by hand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Records {
    /// Proposed designations and amendments.
    Proposals,
    /// Reports of attacks.
    Incidents,
    /// References to evidence.
    Evidence,
    /// Opinions, requests and replies. Those on a partner's record can only go to that partner.
    Answers,
    /// This member's requests for assistance. Its replies to those of the partner are answers.
    Inquiries,
}

impl Records {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Proposals, Self::Incidents, Self::Evidence, Self::Answers, Self::Inquiries];

    /// The name in a rule's id and in forms.
    pub(crate) const fn as_str(self) -> &'static str {
        match self {
            Self::Proposals => "proposals",
            Self::Incidents => "incidents",
            Self::Evidence => "evidence",
            Self::Answers => "answers",
            Self::Inquiries => "inquiries",
        }
    }

    /// The Cedar condition that selects these records.
    fn condition(self) -> String {
        let kind = match self {
            Self::Proposals => RecordKind::Proposal,
            Self::Incidents => RecordKind::Incident,
            Self::Evidence => RecordKind::Evidence,
            Self::Answers => return "resource.answers".to_owned(),
            Self::Inquiries => return "resource.kind == \"opinion\" && !resource.answers".to_owned(),
        };
        format!("resource.kind == \"{kind}\"")
    }
}

/// What a partner may see. In addition, the marking of a record must name the partner, and somebody must share the record with it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Permission {
    /// The partner.
    pub party: MemberId,
    /// Without repetitions, in the order of [`Records::ALL`].
    pub records: Vec<Records>,
    /// The highest tier.
    pub up_to: Tier,
    /// Whether it may read the sources.
    pub has_sources: bool,
    /// When the permissions expire.
    pub until: Option<Timestamp>,
}

impl Permission {
    /// The permissions as a Cedar policy that the console's form can edit.
    pub fn to_policy(&self) -> String {
        let Self { party, records, up_to, has_sources, until } = self.clone();
        Access { records, up_to, has_sources, until }.to_policy(Some(party))
    }
}

/// The choices of the form, for one partner or for a group. The fields are those of [`Permission`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Access {
    pub(crate) records: Vec<Records>,
    pub(crate) up_to: Tier,
    pub(crate) has_sources: bool,
    pub(crate) until: Option<Timestamp>,
}

impl Access {
    pub(crate) const fn nothing() -> Self {
        Self { records: Vec::new(), up_to: Tier::Restricted, has_sources: false, until: None }
    }

    /// The Cedar policy. That of a group names no party. Nodes keep this text, and [`Self::of_policy`] accepts only exactly this text, so
    /// it must not change.
    pub(crate) fn to_policy(&self, party: Option<MemberId>) -> String {
        let (who, principal) = match party {
            Some(party) => (party.to_string(), format!("principal == Party::\"{party}\"")),
            None => (GROUP.to_owned(), "principal".to_owned()),
        };
        let mut text = format!(
            "// What {who} may see of our records, as it was chosen in the console. Nothing else is shown.\n\
             // Tiers: 0 public, 1 official, 2 restricted, 3 confidential, 4 secret, 5 top_secret.\n"
        );
        let until = self.until.map(|until| format!("@until(\"{until}\")\n")).unwrap_or_default();
        let sources = if self.has_sources { ", Action::\"read_sources\"" } else { "" };
        for records in &self.records {
            text.push_str(&format!(
                "\n@id(\"{}\")\n{until}permit(\n    {principal},\n    \
                 action in [Action::\"discover\", Action::\"read\"{sources}],\n    resource\n) when {{\n    \
                 {} && resource.tier <= {}\n}};\n",
                rule_id(party, *records),
                records.condition(),
                self.up_to.level()
            ));
        }
        text
    }

    /// Reads a policy that a form wrote, with the party that it names. `None` if it was written or changed by hand.
    pub(crate) fn of_policy(text: &str) -> Option<(Option<MemberId>, Self)> {
        let after = |mark: &str| text.split_once(mark).map(|(_, rest)| rest);
        let party = match after("// What ")?.split_once(" may see")?.0 {
            GROUP => None,
            code => Some(code.parse().ok()?),
        };
        let mut read = Self::nothing();
        read.records =
            Records::ALL.into_iter().filter(|it| text.contains(&format!("\"{}\"", rule_id(party, *it)))).collect();
        if let Some(level) = after("resource.tier <= ") {
            read.up_to = Tier::ALL.into_iter().find(|tier| level.starts_with(&tier.level().to_string()))?;
        }
        read.has_sources = text.contains("read_sources");
        read.until = match after("@until(\"") {
            Some(until) => Some(until.split('"').next()?.parse().ok()?),
            None => None,
        };
        // INVARIANT: a policy that has anything else in it is never shown as choices of the form.
        (read.to_policy(party) == text).then_some((party, read))
    }
}

/// Stands for the party in the comment of a group's policy.
const GROUP: &str = "each member of a group";

/// The id of a rule, which the access log shows.
fn rule_id(party: Option<MemberId>, records: Records) -> String {
    format!("{}-{}", party.map_or_else(|| "group".to_owned(), |party| party.to_lowercase()), records.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn whole() -> Access {
        Access {
            records: Records::ALL.to_vec(),
            up_to: Tier::Confidential,
            has_sources: true,
            until: "2099-03-04T23:00:00Z".parse().ok(),
        }
    }

    #[test]
    fn choices_are_read_back_from_their_policy() {
        let plain = Access { records: vec![Records::Incidents], has_sources: false, until: None, ..whole() };
        for access in [Access::nothing(), plain, whole()] {
            for party in [None, "DE".parse().ok(), "OPCW".parse().ok()] {
                assert_eq!(Access::of_policy(&access.to_policy(party)), Some((party, access.clone())));
            }
        }
    }

    #[test]
    fn an_edited_policy_is_not_read_as_choices() {
        let text = whole().to_policy("DE".parse().ok());
        let forbid = "\nforbid(principal, action, resource) when { resource.compartments.contains(\"TIGER\") };\n";
        for changed in [
            format!("{text}{forbid}"),
            text.replacen("tier <= 3", "tier <= 4", 1),
            text.replacen("2099", "2098", 1),
            text.replacen("What DE", "What CA", 1),
            text.replacen("DE", GROUP, 1),
            text.replace("discover", "read"),
            text.trim_end().to_owned(),
            String::new(),
        ] {
            assert_eq!(Access::of_policy(&changed), None, "{changed}");
        }
    }

    /// Nodes have stored this text.
    #[test]
    fn the_policy_text_does_not_change() {
        let Access { up_to, has_sources, until, .. } = whole();
        let permission =
            Permission { party: "DE".parse().unwrap(), records: vec![Records::Proposals], up_to, has_sources, until };
        let text = "// What DE may see of our records, as it was chosen in the console. Nothing else is shown.\n\
                    // Tiers: 0 public, 1 official, 2 restricted, 3 confidential, 4 secret, 5 top_secret.\n\n\
                    @id(\"de-proposals\")\n@until(\"2099-03-04T23:00:00Z\")\npermit(\n    principal == Party::\"DE\",\n    \
                    action in [Action::\"discover\", Action::\"read\", Action::\"read_sources\"],\n    resource\n) when {\n    \
                    resource.kind == \"proposal\" && resource.tier <= 3\n};\n";
        assert_eq!(permission.to_policy(), text);
        let of_group = text
            .replace("What DE", "What each member of a group")
            .replace("de-", "group-")
            .replace(" == Party::\"DE\"", "");
        assert_eq!(Access { records: permission.records, ..whole() }.to_policy(None), of_group);
    }
}
