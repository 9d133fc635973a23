//! The options that name the lists of a screening.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{ArgGroup, Args};
use comity_client::read_genesis;
use comity_core::Timestamp;
use comity_core::genesis::Genesis;
use comity_import::ImportError;
use comity_publish::VerifiedFolder;
use comity_screen::{List, ListFile};
use comity_system::parallel::map_in_parallel;

use crate::failure::Failure;
use crate::known_voters::ComparedOption;
use crate::output::in_shell;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("lists").required(true).multiple(true)))]
pub(super) struct ListOptions {
    /// A published folder of the agreed list; it is proven first
    #[arg(long, value_name = "DIR", group = "lists", requires = "genesis")]
    folder: Option<PathBuf>,
    /// The genesis of the folder's federation
    #[arg(long, value_name = "FILE", requires = "folder")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    pub(super) compared: ComparedOption,
    /// An official list as it was downloaded, such as un-xml:consolidated.xml; may be repeated
    #[arg(long, value_name = "FORMAT:PATH", group = "lists")]
    pub(super) list: Vec<ListFile>,
}

impl ListOptions {
    pub(super) fn folder(&self) -> Result<Option<(&Path, Arc<Genesis>)>, Failure> {
        Ok(self.folder.as_deref().zip(self.genesis.as_deref().map(read_genesis).transpose()?.map(Arc::new)))
    }

    /// The agreed list is the first.
    pub(super) fn read(
        &self,
        now: Timestamp,
        prove: impl FnOnce(&Path, &Arc<Genesis>) -> Result<VerifiedFolder, Failure>,
    ) -> Result<Vec<List>, Failure> {
        let folder = self.folder()?.map(|(dir, genesis)| prove(dir, &genesis)).transpose()?;
        let agreed = folder.map(|folder| List::agreed(&folder, now));
        Ok(agreed.into_iter().chain(map_in_parallel(&self.list, |file| official(file, now))?).collect())
    }
}

pub(super) fn official(file: &ListFile, now: Timestamp) -> Result<List, Failure> {
    List::official(file, now).map_err(|error| {
        let next = match &error {
            ImportError::OtherFormat { file, found: Some(found), .. } => {
                format!("repeat this with --list {}", in_shell(&format!("{found}:{}", file.display())))
            }
            _ => {
                "name the list's file as its authority publishes it; for ofac-csv, the folder with its files".to_owned()
            }
        };
        Failure::error(error).next(next)
    })
}
