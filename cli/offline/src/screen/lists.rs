//! The options that name the lists of a screening.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{ArgGroup, Args};
use comity_core::Timestamp;
use comity_core::list::export::KnownVoterRule;
use comity_core::members::genesis::Genesis;
use comity_import::ImportError;
use comity_screen::{CustomersError, List, ListFile, ListFormat, ListInfo, MaxAge, SPREADSHEET_ADVICE};
use comity_system::parallel::map_in_parallel;
use comity_system::roster_files::read_genesis;

use crate::failure::Failure;
use crate::known_voters::ComparedOption;
use crate::list::ProvenEntries;
use crate::output::in_shell;
use crate::session::Session;

#[derive(Debug, Clone, Args)]
#[command(group(ArgGroup::new("lists").required(true).multiple(true)))]
pub(super) struct ListOptions {
    /// A published folder of the agreed list; it is verified first
    #[arg(long, value_name = "DIR", group = "lists", requires = "genesis")]
    folder: Option<PathBuf>,
    /// The founding file of the folder's coalition
    #[arg(long, value_name = "FILE", requires = "folder")]
    genesis: Option<PathBuf>,
    #[command(flatten)]
    compared: ComparedOption,
    /// An official list as it was downloaded, such as un-xml:un.xml, or your own as spreadsheet:PATH; may be repeated.
    /// If it is not in UTF-8, name its encoding, as in uk-ofsi-csv@windows-1252:PATH
    #[arg(long, value_name = "FORMAT:PATH", group = "lists")]
    list: Vec<ListFile>,
}

/// A published folder with what it is proven by.
#[derive(Clone)]
pub(super) struct Folder {
    pub(super) dir: PathBuf,
    pub(super) genesis: Arc<Genesis>,
    genesis_file: PathBuf,
    compared: ComparedOption,
}

impl Folder {
    pub(super) fn known(&self, session: &mut Session<'_>) -> Result<KnownVoterRule, Failure> {
        self.compared.known(session, (&self.genesis, &self.genesis_file), &self.dir)
    }
}

impl ListOptions {
    pub(super) fn folder(&self) -> Result<Option<Folder>, Failure> {
        let Some((dir, genesis_file)) = self.folder.clone().zip(self.genesis.clone()) else { return Ok(None) };
        let genesis = Arc::new(read_genesis(&genesis_file)?);
        Ok(Some(Folder { dir, genesis, genesis_file, compared: self.compared.clone() }))
    }

    pub(super) fn files(&self) -> Result<&[ListFile], Failure> {
        if self.list.iter().filter(|file| file.format == ListFormat::Spreadsheet).count() > 1 {
            return Err(Failure::usage("only one list can be a spreadsheet, so that its ids mean one record each")
                .next("make your own lists the sheets of one workbook"));
        }
        Ok(&self.list)
    }

    /// The agreed list is the first. `accept` gets its folder once that is proven.
    pub(super) fn read(
        &self,
        session: &mut Session<'_>,
        now: Timestamp,
        accept: impl FnOnce(&mut Session<'_>, &Path, (&ProvenEntries, &KnownVoterRule)) -> Result<(), Failure>,
    ) -> Result<Vec<List>, Failure> {
        let mut agreed = None;
        if let Some(folder) = self.folder()? {
            let known = folder.known(session)?;
            let entries = ProvenEntries::of(&folder.dir, &folder.genesis, &known)?;
            accept(session, &folder.dir, (&entries, &known))?;
            entries.warning(&folder.dir).iter().for_each(|warning| session.output.note(&format!("warning: {warning}")));
            agreed = Some(List::agreed(entries.proven(), now));
        }
        Ok(agreed.into_iter().chain(map_in_parallel(self.files()?, |file| read(file, now))?).collect())
    }
}

pub(super) fn read(file: &ListFile, now: Timestamp) -> Result<List, Failure> {
    List::read(file, now).map_err(|error| {
        let CustomersError::Read(error) = error else {
            return Failure::error(format!("{}: {error}", file.path.display())).next(SPREADSHEET_ADVICE);
        };
        let next = match &error {
            ImportError::Encoding { problem, .. } => problem.advice(|name| {
                format!("--list {}", in_shell(&format!("{}@{name}:{}", file.format, file.path.display())))
            }),
            _ if file.format == ListFormat::Spreadsheet => SPREADSHEET_ADVICE.to_owned(),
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

/// A limit with a mistyped name would leave its list at the default unnoticed.
pub(super) fn ensure_known(limits: &[MaxAge], lists: &[ListInfo]) -> Result<(), Failure> {
    let names = Vec::from_iter(lists.iter().map(|list| list.list.as_str()));
    match limits.iter().find(|limit| !names.contains(&limit.list.as_str())) {
        Some(MaxAge { list, .. }) => {
            Err(Failure::usage(format!("--max-age: no list is called {list}; there are {}", names.join(", ")))
                .next("name one of these, or add that list"))
        }
        None => Ok(()),
    }
}
