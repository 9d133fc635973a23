//! Recognises a dropped file or folder.

use std::collections::BTreeMap;
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use comity_core::list::export::{ListExport, StartingPoint};
use comity_core::members::genesis::Genesis;
use comity_dossier::{CONTENTS, PROOF, STATEMENT, is_zipped_dossier};
use comity_import::spreadsheet::{ColumnMap, MAP_MAX_BYTES, parse_map};
use comity_import::text::Encoding;
use comity_import::{Format, Hints, ImportError, Progress, ensure_text, ofac_csv};
use comity_screen::{CustomerFile, CustomersError, ListFile, ListFormat, PartyField, SPREADSHEET_ADVICE};
use comity_system::fs::{self, File};
use comity_system::gzip;
use zip::ZipArchive;

use crate::memory_file;

/// WebAssembly has at most 4 GiB of memory. The files in a dossier's folder have no limit: they are hashed in pieces.
pub(crate) const FILE_MAX_BYTES: u64 = 300_000_000;
/// The results for all customers are in memory until they are saved.
const CUSTOMERS_MAX_BYTES: u64 = 30_000_000;
/// comity's files name their format within so many bytes.
const START_BYTES: u64 = 200;
/// What `list.xml`, `targets.simple.csv` and `links.csv` have near their start.
const PUBLISHED_STARTS: [&str; 3] = [
    "xmlns=\"urn:comity:list:",
    r#""id","schema","name","aliases","birth_date""#,
    r#""source_id","source_name","relation""#,
];
/// Sheets of `list.xlsx`, and how much of a workbook's main part is searched for them.
const PUBLISHED_SHEETS: [&str; 4] = ["Entries", "Names", "Identifiers", "Measures"];
const SHEET_NAMES_BYTES: u64 = 8_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Role {
    Genesis,
    StartingPoint,
    Memory,
    Proof,
    /// INVARIANT: only its proof is read. A genesis, starting point or memory in it would be the forger's, too.
    PublishedFolder,
    Dossier,
    /// A folder can have both of OFAC's lists.
    Official(Format, Vec<PathBuf>),
    /// It is read with the main file of its set.
    PartOfSet(&'static str),
    /// A map is used only for the files that have its columns.
    Customers {
        is_mapped: bool,
    },
    /// A TOML file that says what each column of the customers' file contains.
    Map,
}

pub(crate) type Map = ColumnMap<PartyField>;

/// A file that is of no use as it is.
pub(crate) struct Unusable {
    /// Why, and what to do.
    pub(crate) problem: String,
    /// A map to complete, in case it has customers.
    pub(crate) proposed_map: Option<String>,
    /// Whether another encoding may help.
    pub(crate) needs_encoding: bool,
}

impl From<String> for Unusable {
    fn from(problem: String) -> Self {
        Self { problem, proposed_map: None, needs_encoding: false }
    }
}

impl From<ImportError> for Unusable {
    fn from(error: ImportError) -> Self {
        let ImportError::Encoding { problem, .. } = error else { return error.to_string().into() };
        Self { problem: format!("{problem} beside the file"), proposed_map: None, needs_encoding: true }
    }
}

impl Role {
    pub(crate) fn of(path: &Path, encoding: Option<Encoding>, map: &Map) -> Result<Self, Unusable> {
        let Some(role) = Self::unless_customers(path, encoding)? else { return of_customers(path, encoding, map) };
        for file in role.official_lists(encoding).iter().flat_map(ListFile::files) {
            ensure_text(&file, encoding)?;
        }
        Ok(role)
    }

    /// `None` for a file that can only have customers.
    fn unless_customers(path: &Path, encoding: Option<Encoding>) -> Result<Option<Self>, Unusable> {
        if fs::is_dir(path) {
            return Ok(Some(of_folder(path)?));
        }
        if !fs::is_file(path) {
            return Err("the browser has passed on no files in it: add it with “Choose a folder”".to_owned().into());
        }
        ensure_size(path, FILE_MAX_BYTES)?;
        if let Some(role) = of_own_file(path).map_err(|error| format!("it cannot be read: {error}"))? {
            return Ok(Some(role));
        }
        if is_published_part(path).map_err(|error| format!("it cannot be read: {error}"))? {
            return Err(format!("this is part of the published list: remove it. Only {PROOF} is needed").into());
        }
        if let Some(read) = read_map(path) {
            return Ok(read.map(|_| Some(Self::Map))?);
        }
        match (ofac_csv::main_name(path), Format::of_file(path, encoding)) {
            // It is read in the encoding of its main file.
            (Some(main), Ok(None) | Err(ImportError::Encoding { .. }))
                if main_files(path).iter().any(|it| it != path && is_named(it, main)) =>
            {
                Ok(Some(Self::PartOfSet(main)))
            }
            (main, Ok(Some(format))) if format == Format::OFAC_CSV => Ok(Some(of_set(path, main)?)),
            (_, format) => Ok(format?.map(|format| Self::Official(format, vec![path.to_owned()]))),
        }
    }

    pub(crate) fn in_words(&self) -> String {
        match self {
            Self::Genesis => "The founding file. Every proof rests on it, so it must come from a member".to_owned(),
            Self::StartingPoint => {
                "A trusted checkpoint. It must come with the founding file, and not with the list".to_owned()
            }
            Self::Memory => "Your memory of verified lists. Use only one that you saved yourself".to_owned(),
            Self::Proof => "The agreed list, with its proof".to_owned(),
            Self::PublishedFolder => format!("A published list. Only its {PROOF} is read"),
            Self::Dossier => "A dossier".to_owned(),
            Self::Official(format, _) => format!("A list without a proof: {}", format.title()),
            Self::PartOfSet(main) => format!("A part of OFAC's list, which is read with {main}"),
            Self::Customers { is_mapped: false } => "Customers to screen. It is not used as a list".to_owned(),
            Self::Customers { is_mapped: true } => "Customers to screen, with the map".to_owned(),
            Self::Map => "A map. It is used for each file of customers that has its columns".to_owned(),
        }
    }

    pub(crate) fn official_lists(&self, encoding: Option<Encoding>) -> Vec<ListFile> {
        let Self::Official(format, paths) = self else { return Vec::new() };
        let format = ListFormat::Official(*format);
        paths.iter().map(|path| ListFile { format, encoding, path: path.clone() }).collect()
    }
}

fn of_folder(folder: &Path) -> Result<Role, String> {
    let mut below = fs::read_dir(folder).into_iter().flatten().flatten();
    // Unpacking often adds a folder. The verdict then names the right one.
    if is_dossier(folder) || below.any(|entry| is_dossier(&entry.path())) {
        return Ok(Role::Dossier);
    }
    // It has a proof, too, whose verdict would pass for the dossier's.
    if fs::is_file(&folder.join(STATEMENT)) {
        return Err("it is only a part of a dossier: add the folder above it".to_owned());
    }
    if fs::is_file(&folder.join(PROOF)) {
        return ensure_size(&folder.join(PROOF), FILE_MAX_BYTES).map(|()| Role::PublishedFolder);
    }
    let of_sets = Format::OFAC_CSV.files_at(folder);
    of_sets.iter().try_for_each(|file| ensure_size(file, FILE_MAX_BYTES))?;
    let lists = main_files(folder);
    // Another list in the folder would be left out unseen.
    let mut others = fs::read_dir(folder).into_iter().flatten().flatten().filter(|it| !of_sets.contains(&it.path()));
    if lists.is_empty() || others.any(|other| !other.file_name().to_string_lossy().starts_with('.')) {
        return Err("this folder is neither a dossier nor one list: open it, and add the files".to_owned());
    }
    Ok(Role::Official(Format::OFAC_CSV, lists))
}

fn is_dossier(folder: &Path) -> bool {
    fs::is_file(&folder.join("bagit.txt")) || fs::is_file(&folder.join("data").join(STATEMENT))
}

/// A file that comity wrote. A damaged one is known by its name, so that it is refused and not just left out.
fn of_own_file(path: &Path) -> io::Result<Option<Role>> {
    let mut start = Vec::new();
    gzip::text_of(File::open(path)?)?.take(START_BYTES).read_to_end(&mut start)?;
    if start.starts_with(b"PK") {
        return Ok((is_zipped_dossier(File::open(path)?) || is_damaged_dossier(path)?).then_some(Role::Dossier));
    }
    let start = String::from_utf8_lossy(&start);
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let kinds = [
        (Genesis::FORMAT, "genesis.json", Role::Genesis),
        (StartingPoint::FORMAT, ".start", Role::StartingPoint),
        (memory_file::FORMAT, "comity-memory.json", Role::Memory),
        (ListExport::FORMAT, PROOF, Role::Proof),
    ];
    // In any version, so that the reader of the format can name it.
    let by_format = kinds.iter().find(|(format, ..)| start.contains(format.trim_end_matches(char::is_numeric)));
    let by_name = kinds.iter().find(|(_, ending, _)| name.ends_with(ending));
    Ok(by_format.or(by_name).map(|(.., role)| role.clone()))
}

/// Whether a ZIP file has lost its table of contents, and begins with the names of a bag's files.
fn is_damaged_dossier(path: &Path) -> io::Result<bool> {
    let start = start_of(File::open(path)?, SHEET_NAMES_BYTES)?;
    let has_name =
        ["manifest-sha256.txt", "bag-info.txt", "bagit.txt", CONTENTS].iter().any(|name| start.contains(name));
    Ok(has_name && ZipArchive::new(File::open(path)?).is_err())
}

/// Whether a file is a table of a published list, or a ZIP file of its folder. A bank's own `list.xlsx` is none, so
/// the contents decide.
fn is_published_part(path: &Path) -> io::Result<bool> {
    let start = start_of(File::open(path)?, START_BYTES)?;
    if !start.starts_with("PK") {
        return Ok(PUBLISHED_STARTS.iter().any(|text| start.contains(text)));
    }
    let Ok(mut archive) = ZipArchive::new(File::open(path)?) else { return Ok(false) };
    if archive.file_names().flatten().any(|name| name.ends_with(PROOF)) {
        return Ok(true);
    }
    let Ok(workbook) = archive.by_name("xl/workbook.xml") else { return Ok(false) };
    let sheets = start_of(workbook, SHEET_NAMES_BYTES).unwrap_or_default();
    Ok(PUBLISHED_SHEETS.iter().all(|sheet| sheets.contains(&format!("<sheet name=\"{sheet}\""))))
}

fn start_of(file: impl io::Read, bytes: u64) -> io::Result<String> {
    let mut start = Vec::new();
    file.take(bytes).read_to_end(&mut start)?;
    Ok(String::from_utf8_lossy(&start).into_owned())
}

/// A file of OFAC's CSV set, whose main file has this name.
fn of_set(path: &Path, main: Option<&'static str>) -> Result<Role, String> {
    match main {
        Some(main) if is_named(path, main) => Ok(Role::Official(Format::OFAC_CSV, vec![path.to_owned()])),
        Some(main) if main_files(path).iter().any(|file| is_named(file, main)) => Ok(Role::PartOfSet(main)),
        Some(main) => Err(format!("it is a part of OFAC's list: add it together with {main}")),
        None => Err("it is a part of OFAC's list: give the files OFAC's own names, such as sdn.csv".to_owned()),
    }
}

/// The main files of OFAC's sets in a folder, or beside a file of a set.
fn main_files(path: &Path) -> Vec<PathBuf> {
    let mut files = Format::OFAC_CSV.files_at(path);
    files.retain(|file| ofac_csv::main_name(file).is_some_and(|main| is_named(file, main)));
    files
}

fn is_named(file: &Path, name: &str) -> bool {
    file.file_name().is_some_and(|found| found.eq_ignore_ascii_case(name))
}

/// `None` unless the file is a map, or is named like one.
pub(crate) fn read_map(path: &Path) -> Option<Result<Map, String>> {
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(MAP_MAX_BYTES + 1).read_to_end(&mut bytes).ok()?;
    let is_named_so = path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("toml"));
    match parse_map::<BTreeMap<String, PartyField>>(&bytes) {
        // A proposed map can have only comments.
        Ok(lines) if !lines.is_empty() || is_named_so => Some(Ok(lines.into())),
        Err(error) if is_named_so || parse_map::<BTreeMap<String, String>>(&bytes).is_ok() => {
            Some(Err(error.to_string()))
        }
        _ => None,
    }
}

fn of_customers(path: &Path, encoding: Option<Encoding>, map: &Map) -> Result<Role, Unusable> {
    ensure_size(path, CUSTOMERS_MAX_BYTES)?;
    ensure_text(path, encoding)?;
    let open = |map: &Map| open_customers(path, CustomerFileFormat { map, encoding }, &Progress::default());
    let has_names = |map: &Map| open(map).and_then(CustomerFile::ensure_names);
    let has_map = map.lines().next().is_some();
    let Err(error) = has_names(map) else { return Ok(Role::Customers { is_mapped: has_map }) };
    if has_map && has_names(&Map::default()).is_ok() {
        return Ok(Role::Customers { is_mapped: false });
    }
    let advice = match has_map {
        true => "correct the map, or remove it".to_owned(),
        false => format!("{SPREADSHEET_ADVICE}, or add a map of its columns"),
    };
    Err(Unusable {
        problem: format!("it is no known list or dossier. If it has customers, {advice} ({error})"),
        proposed_map: open(&Map::default()).ok().and_then(|file| file.propose_map().ok()),
        needs_encoding: false,
    })
}

/// How a file of customers is read.
#[derive(Clone, Copy)]
pub(crate) struct CustomerFileFormat<'a> {
    pub(crate) map: &'a Map,
    pub(crate) encoding: Option<Encoding>,
}

pub(crate) fn open_customers(
    path: &Path,
    how: CustomerFileFormat<'_>,
    progress: &Progress,
) -> Result<CustomerFile, CustomersError> {
    CustomerFile::open(path, &[], how.map, &Hints { encoding: how.encoding, ..Hints::default() }, progress)
}

fn ensure_size(file: &Path, max_bytes: u64) -> Result<(), String> {
    if fs::metadata(file).is_ok_and(|file| file.len() > max_bytes) { Err(too_large(max_bytes)) } else { Ok(()) }
}

pub(crate) fn too_large(max_bytes: u64) -> String {
    let advice = "Unpack a dossier and add its folder, divide a file of customers, or use the comity command";
    format!("it has more than {} MB. {advice}", max_bytes / 1_000_000)
}
