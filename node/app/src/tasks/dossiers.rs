//! The tasks to tell an authority what has changed since it got a dossier.

use comity_core::list::EntryId;
use comity_core::messages::task::TaskKind;
use comity_core::sharing::dossier::Addressee;

use crate::dossiers::given::{ChangeView, DossierView};
use crate::error::AppError;
use crate::tasks::item::{Item, Name};
use crate::tasks::services::{TaskQuery, TaskServices};

/// If a dossier has more changes than this, they are shown as one task.
const CHANGES_SEPARATE_MAX: usize = 3;

impl TaskServices {
    pub(super) async fn changed_dossiers(&self, of: &TaskQuery<'_>) -> Result<Vec<Item>, AppError> {
        let is_wanted = |approval: &str, entry: &EntryId| {
            let is_its_task = |id: &String| id.starts_with(approval);
            of.about.is_empty() || of.about.contains(&entry.to_string()) || of.about.iter().any(is_its_task)
        };
        let dossiers = self.dossiers.dossiers(of.person, &is_wanted).await?;
        let mut items = Vec::new();
        for DossierView { approval, selection, marking, changes, .. } in dossiers {
            let name = self.agreed_list.consensus().read(|list| Name::of_entry(list, &selection.entry));
            for ChangeView { task, change, evidence, told } in changes {
                let Addressee { authority, case } = selection.to.clone();
                let (approval, change) = (approval.clone(), Box::new(change));
                let group = approval.clone();
                let item = Item::new(TaskKind::TellAuthority { approval, authority, case, change }, task);
                let item = item.notified("dossier").grouped(group, CHANGES_SEPARATE_MAX).also_about([&selection.entry]);
                let item = marking.iter().chain(evidence.as_ref().map(|it| &it.marking)).fold(item, Item::marked);
                let name = evidence.map_or_else(|| name.clone(), |it| Name::Title(it.id, it.title));
                items.push(Item { ticked: told, ..item.named(name) });
            }
        }
        Ok(items)
    }
}
