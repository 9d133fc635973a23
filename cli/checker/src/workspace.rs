//! All files on the page, and what follows from them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use comity_core::Timestamp;
use comity_core::text::shown_text::one_line;
use comity_import::text::Encoding;
use comity_names::DEFAULT_MIN_SCORE;
use comity_publish::ProvenList;
use comity_screen::{List, ListFile, Screening};
use serde::{Deserialize, Serialize};

use crate::card::{Card, Progress};
use crate::proofs::Trust;
use crate::role::{CustomerFileFormat, Map, Role, Unusable, read_map};
use crate::screening::{self, ScreeningOutput, Whom};

/// Lists grow old and measures begin while the page is open, so the lists are read again after this time.
const INDEX_MAX_AGE_S: u64 = 600;

pub(crate) const NO_LIST: &str = "was taken for customers, and NOT searched as a list";

#[derive(Debug, Deserialize)]
pub(crate) struct GivenFiles {
    /// The files and folders, as they were dropped.
    pub(crate) paths: Vec<PathBuf>,
    /// The names of the encodings that were chosen for some of them.
    #[serde(default)]
    pub(crate) encodings: BTreeMap<PathBuf, String>,
    pub(crate) compared: String,
}

#[derive(Debug, Default, Serialize)]
pub(crate) struct Overview {
    /// In the order in which they were given.
    pub(crate) files: Vec<RecognisedFile>,
    pub(crate) verdicts: Vec<Card>,
    /// The memory file, with the proven list in it.
    pub(crate) memory: Option<String>,
    /// Why nobody can be screened.
    pub(crate) obstacle: Option<&'static str>,
}

#[derive(Debug, Serialize)]
pub(crate) struct RecognisedFile {
    pub(crate) words: String,
    is_usable: bool,
    has_customers: bool,
    /// Only for a file whose names were not found.
    pub(crate) proposed_map: Option<String>,
    /// Those to choose from, each with its users. Empty unless the file needs one, or has got one.
    pub(crate) encodings: &'static [(&'static str, &'static str)],
}

pub(crate) struct Desk {
    pub(crate) overview: Overview,
    agreed: Option<ProvenList>,
    official: Vec<ListFile>,
    customers: Vec<PathBuf>,
    /// Those of the customers' files that have the columns of the map.
    mapped: Vec<PathBuf>,
    map: Map,
    encodings: BTreeMap<PathBuf, Encoding>,
    /// What the page shows beside the verdict on the agreed list.
    about_proof: Vec<String>,
    index: Option<(Timestamp, Screening)>,
    progress: Progress,
}

struct Files<'a>(Vec<(&'a Path, Role)>);

impl<'a> Files<'a> {
    fn all(&self, roles: &[Role]) -> Vec<&'a Path> {
        self.0.iter().filter(|(_, role)| roles.contains(role)).map(|(path, _)| *path).collect()
    }

    /// The page never chooses between two files, because the reader could mean the other.
    fn only(&self, roles: &[Role]) -> Result<Option<&'a Path>, Card> {
        match self.all(roles).as_slice() {
            [first, second, ..] => {
                let both = format!("{} and {}", first.display(), second.display());
                Err(Card::not_checked(format!("{both} are of the same kind. Remove one of them")))
            }
            found => Ok(found.first().copied()),
        }
    }
}

const AGREED: &[Role] = &[Role::Proof, Role::PublishedFolder];

impl Desk {
    pub(crate) fn new(given: &GivenFiles, now: Timestamp, progress: Progress) -> Self {
        let mut overview = Overview::default();
        let mut files = Files(Vec::new());
        let mut unusable = Vec::new();
        let map = given.paths.iter().find_map(|path| read_map(path)?.ok()).unwrap_or_default();
        let chosen = given.encodings.iter().filter_map(|(path, name)| Some((path.clone(), name.parse().ok()?)));
        let encodings: BTreeMap<PathBuf, Encoding> = chosen.collect();
        let mut official = Vec::new();
        for path in &given.paths {
            progress(&format!("Reading {}", path.display()), None);
            let encoding = encodings.get(path).copied();
            let role = Role::of(path, encoding, &map);
            let has_choice = encoding.is_some() || role.as_ref().is_err_and(|unusable| unusable.needs_encoding);
            let has_customers = matches!(role, Ok(Role::Customers { .. }));
            let is_usable = role.is_ok();
            let (words, proposed_map) = match role {
                Ok(role) => {
                    let words = role.in_words();
                    official.extend(role.official_lists(encoding));
                    files.0.push((path, role));
                    (words, None)
                }
                Err(Unusable { problem, proposed_map, .. }) => {
                    let name = format!("{}: ", path.display());
                    unusable.push(Card::not_checked(name.clone() + problem.strip_prefix(&name).unwrap_or(&problem)));
                    (format!("NOT CHECKED: {problem}"), proposed_map)
                }
            };
            let encodings = if has_choice { Encoding::CHOICES.as_slice() } else { &[] };
            overview.files.push(RecognisedFile {
                words: one_line(&words),
                is_usable,
                has_customers,
                proposed_map,
                encodings,
            });
        }
        let [unmapped, mapped] = [false, true].map(|is_mapped| files.all(&[Role::Customers { is_mapped }]));
        let mut desk = Self {
            overview,
            agreed: None,
            official,
            customers: unmapped.iter().chain(&mapped).map(PathBuf::from).collect(),
            mapped: mapped.iter().map(PathBuf::from).collect(),
            map,
            encodings,
            about_proof: Vec::new(),
            index: None,
            progress,
        };
        if let Err(card) = desk.prove(&files, &given.compared, now) {
            desk.overview.verdicts.push(card);
            for dossier in files.all(&[Role::Dossier]) {
                let problem = format!("the dossier {}, for the reason above", dossier.display());
                desk.overview.verdicts.push(Card::not_checked(problem));
            }
        }
        // They stand first, because a damaged dossier can be among them.
        desk.overview.verdicts.splice(..0, unusable);
        // INVARIANT: nobody is cleared while a file that may be a list is left out.
        desk.overview.obstacle = if files.0.len() < given.paths.len() {
            Some("First name the encoding of the files that are not checked, or remove them: one could be a list.")
        } else if files.all(&[Role::Map]).len() > 1 {
            Some("There are several maps. Remove all but one.")
        } else if desk.agreed.is_none() && !files.all(AGREED).is_empty() {
            Some("Nobody is screened against a list that is not verified as today's.")
        } else if desk.agreed.is_none() && desk.official.is_empty() {
            Some("Add a list first: proof.json with the founding file, or an official list.")
        } else {
            None
        };
        desk
    }

    fn prove(&mut self, files: &Files<'_>, compared: &str, now: Timestamp) -> Result<(), Card> {
        let list = files.only(AGREED)?;
        let dossiers = files.all(&[Role::Dossier]);
        if list.is_none() && dossiers.is_empty() {
            return Ok(());
        }
        let no_genesis =
            || Card::not_checked("add the founding file that a member gave you. One inside a folder is never used");
        let genesis = files.only(&[Role::Genesis])?.ok_or_else(no_genesis)?;
        let mut trust =
            Trust::read(genesis, files.only(&[Role::StartingPoint])?, files.only(&[Role::Memory])?, compared)?;
        if let Some(path) = list {
            (self.progress)("Verifying the list", None);
            let (proven, card) = trust.list(path, now)?;
            self.agreed = Some(proven);
            self.about_proof.clone_from(&card.warnings);
            self.overview.verdicts.push(card);
            self.overview.memory = Some(trust.memory_file());
        }
        // They stand first, so that a proven list is not taken for a proven dossier.
        let cards = dossiers.into_iter().map(|path| trust.dossier(path, self.agreed.as_ref(), now, self.progress));
        self.overview.verdicts.splice(..0, cards);
        Ok(())
    }

    pub(crate) fn screen(&mut self, whom: &Whom, now: Timestamp) -> ScreeningOutput {
        let refused = |problem| ScreeningOutput {
            card: Card::not_checked(problem),
            html: None,
            csv: None,
            proposed_map: None,
            file_stem: String::new(),
        };
        self.try_to_screen(whom, now).unwrap_or_else(refused)
    }

    fn try_to_screen(&mut self, whom: &Whom, now: Timestamp) -> Result<ScreeningOutput, String> {
        self.overview.obstacle.map_or(Ok(()), Err)?;
        let recent =
            self.index.take().filter(|(made, _)| now.as_seconds().abs_diff(made.as_seconds()) < INDEX_MAX_AGE_S);
        let index = match recent {
            Some(index) => index,
            None => (now, self.read_lists(now)?),
        };
        let (_, screening) = self.index.insert(index);
        // A list in a spreadsheet cannot be told from customers. Whoever types a name may have meant one as a list.
        let unused = self.customers.iter().filter(|_| matches!(whom, Whom::One(_)));
        let unused: Vec<String> = unused.map(|file| one_line(&format!("{} {NO_LIST}", file.display()))).collect();
        let is_mapped = matches!(whom, Whom::File(file) if self.mapped.contains(file));
        let map = if is_mapped { &self.map } else { &Map::default() };
        let encoding = if let Whom::File(file) = whom { self.encodings.get(file).copied() } else { None };
        let reading = CustomerFileFormat { map, encoding };
        let warnings = [self.about_proof.as_slice(), &unused].concat();
        let mut screened = screening::screen(screening, (whom, reading), warnings, now, self.progress)?;
        screened.card.warnings = unused;
        Ok(screened)
    }

    fn read_lists(&self, now: Timestamp) -> Result<Screening, String> {
        let mut lists = Vec::from_iter(self.agreed.as_ref().map(|proven| List::agreed(proven, now)));
        for file in &self.official {
            (self.progress)(&format!("Reading {}", file.path.display()), None);
            lists.push(List::read(file, now).map_err(|error| format!("the list {}: {error}", file.path.display()))?);
        }
        (self.progress)("Indexing the lists", None);
        Ok(Screening::new(lists, DEFAULT_MIN_SCORE, now))
    }
}
