//! The screening of one name by a node.

use comity_core::subjects::subject::{SourceRecord, SubjectKind};
use comity_names::{Customer, Reason};
use comity_proto::v1;

use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{parse, states, text_or_empty};

#[derive(Debug, Clone)]
pub struct Screening {
    /// The best first.
    pub hits: Vec<ScreeningHit>,
    pub more_hits: u64,
    pub not_checked: Option<NotChecked>,
    pub is_date_unread: bool,
    pub is_identifier_unread: bool,
    /// Entries whose texts the node lacks.
    pub entries_left_out: u64,
    /// Listed people whom only their date of birth has excluded.
    pub namesakes: u64,
    /// The lists whose last import left out records or remarks.
    pub incomplete_lists: Vec<String>,
}

#[derive(Debug, Clone)]
pub struct ScreeningHit {
    pub record: SourceRecord,
    pub primary_name: String,
    /// Empty if only an identifier matched.
    pub matched_name: String,
    pub is_certain: bool,
    pub is_former: bool,
    pub score: u32,
    /// Without those that this client does not know.
    pub reasons: Vec<Reason>,
}

states! {
    /// Why hits may be missing.
    pub enum NotChecked from v1::NotChecked {
        NoName = "no_name",
        TooLong = "too_long",
        UnknownLetters = "unknown_letters",
        OnlyCommonWords = "only_common_words",
        OneWord = "one_word",
    }
}

impl Screening {
    /// Whether the whole name was compared with all that the lists have.
    pub fn is_complete(&self) -> bool {
        self.not_checked.is_none() && self.entries_left_out == 0 && self.incomplete_lists.is_empty()
    }

    /// Screens one name, with at most one date of birth.
    pub async fn of(node: &Node, customer: Customer) -> Result<Self, CallError> {
        let request = v1::ScreenNameRequest {
            name: customer.name,
            kind: text_or_empty(customer.kind.map(SubjectKind::as_str)),
            birth_date: text_or_empty(customer.birth_dates.first()),
            countries: customer.countries.iter().map(ToString::to_string).collect(),
            identifiers: customer.identifiers,
        };
        let found = node.matches().screen_name(request).await?.into_inner();
        Ok(Self {
            not_checked: found.not_checked.map(|_| found.not_checked().into()),
            is_date_unread: found.unread.iter().any(|field| field == "birth_date"),
            is_identifier_unread: found.unread.iter().any(|field| field == "identifiers"),
            hits: found.hits.into_iter().map(ScreeningHit::read).collect::<Result<_, _>>()?,
            more_hits: found.more_hits,
            entries_left_out: found.entries_left_out,
            namesakes: found.namesakes,
            incomplete_lists: found.incomplete_lists,
        })
    }
}

impl ScreeningHit {
    fn read(hit: v1::ScreeningHit) -> Result<Self, CallError> {
        let v1::ScreeningHit { record, primary_name, matched_name, is_certain, is_former, score, reasons } = hit;
        let reasons = reasons.iter().filter_map(|reason| serde_json::from_slice(reason).ok()).collect();
        Ok(Self {
            record: parse("record", &record)?,
            primary_name,
            matched_name,
            is_certain,
            is_former,
            score,
            reasons,
        })
    }
}
