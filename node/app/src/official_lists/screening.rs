//! Screens one name against the agreed list and the imported ones.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::list::EntryStatus;
use comity_core::subjects::subject::{Slug, SourceRecord};
use comity_names::{Customer, DEFAULT_MIN_SCORE, Hit, Leads, ListedSubject, NotChecked, OtherBirths};

use crate::agreed_list::names::AgreedNames;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;
use crate::official_lists::cache::ImportedList;
use crate::official_lists::status::lists_that;

/// The result of a screening.
#[derive(Debug, Default)]
pub struct ScreeningResult {
    /// The best first.
    pub hits: Vec<ScreenedHit>,
    /// How many listed people only their date of birth has excluded.
    pub namesakes: usize,
    /// Why other hits may be missing.
    pub not_checked: Option<NotChecked>,
    /// Entries that were not compared, because this node lacks their texts.
    pub left_out: usize,
    /// The lists that were searched, and whose last import left out records or remarks.
    pub incomplete_lists: Vec<Slug>,
}

/// A hit with its record.
#[derive(Debug)]
#[allow(missing_docs, reason = "a name that says everything needs no comment")]
pub struct ScreenedHit {
    pub record: SourceRecord,
    pub primary_name: String,
    pub is_former: bool,
    pub hit: Hit,
}

/// By their positions in an index.
type IndexedSubjects = BTreeMap<usize, (SourceRecord, ListedSubject)>;

impl OfficialLists {
    /// What `comity screen` finds in the agreed list and in the newest file of each list that is not retired.
    ///
    /// # Errors
    /// The lists cannot be read.
    #[boxed]
    pub async fn screen(&self, customer: Customer) -> Result<ScreeningResult, AppError> {
        loop {
            let (joined, asked) = (self.joined().await?, customer.clone());
            let indexed = Arc::clone(&joined);
            let leads = tokio::task::spawn_blocking(move || {
                let imported = indexed.imported.iter().map(|list| list.index.leads(&asked, DEFAULT_MIN_SCORE));
                (indexed.agreed.index.leads(&asked, DEFAULT_MIN_SCORE), Vec::from_iter(imported))
            });
            let (in_agreed, in_imported) = leads.await.map_err(|error| InternalError::Stopped(error.to_string()))?;
            let mut screened = ScreeningResult { left_out: joined.agreed.left_out(), ..ScreeningResult::default() };
            screened.add(&customer, &self.entries_at(&joined.agreed, in_agreed.subjects()).await?, in_agreed);
            for (list, leads) in joined.imported.iter().zip(in_imported) {
                screened.add(&customer, &self.records_at(list, leads.subjects()).await?, leads);
            }
            let incomplete = lists_that(&self.statuses().await?, |list| !list.is_retired && list.unread.is_some());
            screened.incomplete_lists = incomplete.into_iter().collect();
            // INVARIANT: the records that were read are those of the index. Otherwise an import could hide a hit.
            if self.snapshots(None, None).await? == joined.snapshots() {
                return Ok(screened);
            }
        }
    }

    async fn entries_at(&self, agreed: &AgreedNames, positions: Vec<usize>) -> Result<IndexedSubjects, AppError> {
        let mut listed = IndexedSubjects::new();
        for at in positions {
            if let Some((entry, _)) = agreed.indexed.get(at)
                && !matches!(entry.status, EntryStatus::Merged { .. })
                && let Some(subject) = entry.subject(&self.consensus).await?
            {
                let subject = ListedSubject::new(subject, entry.status != EntryStatus::Listed);
                listed.insert(at, (SourceRecord::of_entry(&entry.id), subject));
            }
        }
        Ok(listed)
    }

    async fn records_at(&self, imported: &ImportedList, positions: Vec<usize>) -> Result<IndexedSubjects, AppError> {
        let (mut listed, lists, now) = (IndexedSubjects::new(), self.store.official_lists(), comity_system::now());
        let retired = self.retired().await?;
        for at in positions {
            if let Some(profile) = imported.profiles.get(at)
                && !imported.gone.contains(&at)
                && !retired.contains(&profile.record().list)
                && let Some(found) = lists.designation(profile.record()).await.map_err(InternalError::Store)?
            {
                let is_former = found.is_delisted(now);
                // The store does not know a list's format, so any two dates may be the ends of a range.
                let other_births =
                    OtherBirths::of(&found.subject, &found.reasons).with_span(&found.subject.birth_dates);
                listed.insert(at, (found.record, ListedSubject { subject: found.subject, is_former, other_births }));
            }
        }
        Ok(listed)
    }
}

impl ScreeningResult {
    fn add(&mut self, customer: &Customer, listed: &IndexedSubjects, leads: Leads) {
        let finding = leads.finding(customer, |at| listed.get(&at).map(|(_, subject)| subject));
        self.not_checked = self.not_checked.or(finding.not_checked);
        self.namesakes += finding.namesakes.len();
        self.hits.extend(finding.hits.into_iter().filter_map(|hit| {
            let (record, ListedSubject { subject, is_former, .. }) = listed.get(&hit.subject)?;
            let primary_name = subject.primary_name().to_owned();
            Some(ScreenedHit { record: record.clone(), primary_name, is_former: *is_former, hit })
        }));
        self.hits.sort_by_key(|it| Reverse((it.hit.verdict, it.hit.score)));
    }
}
