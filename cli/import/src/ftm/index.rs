//! The position of each entity in a file, and the entities that refer to it.

use std::collections::hash_map::RandomState;
use std::collections::{HashMap, HashSet};
use std::hash::BuildHasher as _;
use std::io::{self, BufRead, BufReader, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use comity_core::official::ftm::{self, Entity};
use comity_system::fs::{File, temporary_file};

use super::referents;
use crate::error::ImportError;
use crate::input::{Input, MeteredReader};
use crate::sink::Sink;

/// The longest entity: real ones stay below 1 MiB.
const LINE_MAX_BYTES: u64 = 8 * 1024 * 1024;
/// The limit for entities and references in memory: more than twice those of the largest collection of sanctions lists.
const ITEMS_MAX: usize = 2_000_000;
/// The most values of one entity, and of an entity together with its neighbours. Each identifier is compared with all others.
const VALUES_MAX: usize = 10_000;

pub(super) struct Index {
    path: PathBuf,
    file: File,
    places: Vec<Place>,
    /// By the hash of the id, to save memory. When an entity is read back, its real id is compared.
    by_id: HashMap<u64, u32>,
    /// The hash of each id that is referred to, and the position of the entity that refers to it. Sorted.
    references: Vec<(u64, u32)>,
    hashes: RandomState,
    /// Whether any entity has the field `target`. OpenSanctions writes it, plain FollowTheMoney does not.
    pub(super) marks_targets: bool,
    /// Whether any subject has topics, which say why it is in the file.
    has_topics: bool,
}

struct Place {
    offset: u64,
    bytes: u32,
    line: u32,
    id: u64,
    is_subject: bool,
    is_target: bool,
    is_sanction: bool,
    has_sanction_topic: bool,
}

impl Index {
    /// Reads a file once. Entities that cannot be read are left out.
    pub(super) fn of(input: Input, sink: &mut Sink<'_>) -> Result<Self, ImportError> {
        let path = input.path().to_owned();
        let read = |source| ImportError::unreadable(&path, source);
        // Entities refer to one another and are read in any order, so a compressed or re-encoded file is first written out as plain text.
        let (file, begins, reader) = match input.text_begins() {
            Some(begins) => (File::open(&path).map_err(read)?, begins, input.into_reader()),
            None => {
                let mut file = temporary_file().map_err(read)?;
                io::copy(&mut input.into_reader(), &mut file).map_err(read)?;
                file.rewind().map_err(read)?;
                let reader = Box::new(BufReader::new(file.try_clone().map_err(read)?));
                (file, 0, reader as Box<dyn BufRead>)
            }
        };
        let hashes = RandomState::new();
        let mut index = Self {
            path,
            file,
            places: Vec::new(),
            by_id: HashMap::new(),
            references: Vec::new(),
            hashes,
            marks_targets: false,
            has_topics: false,
        };
        let mut lines = MeteredReader::new(reader);
        let (mut offset, mut line, mut text) = (begins, 0, Vec::new());
        loop {
            text.clear();
            lines.allow(LINE_MAX_BYTES);
            let taken = lines.read_until(b'\n', &mut text).map_err(|error| match error.kind() {
                io::ErrorKind::FileTooLarge => {
                    malformed(&index.path, line + 1, "", &"a line of more than 8 MiB: no entity is so long")
                }
                _ => ImportError::unreadable(&index.path, error),
            })?;
            if taken == 0 {
                break;
            }
            line += 1;
            if !text.trim_ascii().is_empty() {
                match parse(&text) {
                    Ok(entity) => {
                        index.marks_targets = index.marks_targets || has_target_field(&text);
                        index.add(entity, text.len(), offset, line)?;
                    }
                    Err(Unreadable::CutShort) => {
                        return Err(malformed(&index.path, line, "", &"cut short: download the file again"));
                    }
                    Err(Unreadable::Other(problem)) => sink.leave_out(line, None, problem),
                }
            }
            offset += taken as u64;
        }
        index.references.sort_unstable();
        Ok(index)
    }

    fn add(&mut self, entity: Entity, bytes: usize, offset: u64, line: u64) -> Result<(), ImportError> {
        let at = self.places.len() as u32;
        if self.places.len() + self.references.len() >= ITEMS_MAX {
            return Err(malformed(&self.path, line, &entity.id, &"more entities than any list has"));
        }
        let id = self.hashes.hash_one(entity.id.as_str());
        self.by_id.insert(id, at);
        self.references.extend(entity.references().map(|other| (self.hashes.hash_one(other), at)));
        let (is_subject, topics) = (ftm::kind_of(&entity.schema).is_some(), entity.values("topics"));
        self.has_topics |= is_subject && !topics.is_empty();
        self.places.push(Place {
            offset,
            bytes: bytes as u32,
            line: u32::try_from(line).unwrap_or(u32::MAX),
            id,
            is_subject,
            is_target: entity.target,
            is_sanction: entity.schema == "Sanction",
            has_sanction_topic: topics.iter().any(|topic| topic == "sanction"),
        });
        Ok(())
    }

    /// The subjects with a `Sanction` or its topic. Other targets, such as politicians and the subsidiaries of sanctioned companies, are
    /// counted. The remaining subjects are only mentioned.
    pub(super) fn sanctioned(&self, sink: &mut Sink<'_>) -> Vec<usize> {
        let mut sanctioned = Vec::new();
        for (at, place) in self.places.iter().enumerate().filter(|(_, place)| place.is_subject) {
            let has_sanction =
                self.referrers(place.id).any(|at| self.places.get(at as usize).is_some_and(|other| other.is_sanction));
            let is_marked = if self.has_topics {
                place.has_sanction_topic && (place.is_target || !self.marks_targets)
            } else {
                place.is_target
            };
            if has_sanction || is_marked {
                sanctioned.push(at);
            } else if place.is_target {
                sink.not_sanctioned();
            }
        }
        sanctioned
    }

    /// Targets that are not subjects and belong to none, such as a wallet without a holder. Each has its line, id and schema.
    pub(super) fn unattached_targets(&mut self) -> Result<Vec<(u64, String, String)>, ImportError> {
        let others = self.places.iter().enumerate().filter(|(_, place)| place.is_target && !place.is_subject);
        let others: Vec<usize> = others.map(|(at, _)| at).collect();
        let mut apart = Vec::new();
        for at in others {
            let (line, text) = self.text(at)?;
            let Ok(entity) = parse(&text) else { continue };
            let is_of_subject = |at: u32| self.places.get(at as usize).is_some_and(|place| place.is_subject);
            if !self.referred(&entity).any(is_of_subject) {
                // The schema as it is written in the file, before it was normalised.
                let schema = serde_json::from_slice::<Entity>(&text).map_or(entity.schema, |stated| stated.schema);
                apart.push((line, entity.id, schema.into_owned()));
            }
        }
        Ok(apart)
    }

    /// Reads an entity back, with its line.
    pub(super) fn entity(&mut self, at: usize) -> Result<(u64, Entity), ImportError> {
        let (line, text) = self.text(at)?;
        let changed = |_| malformed(&self.path, line, "", &"changed while it was read: import it again");
        Ok((line, parse(&text).map_err(changed)?))
    }

    fn text(&mut self, at: usize) -> Result<(u64, Vec<u8>), ImportError> {
        let Some(place) = self.places.get(at) else {
            return Err(malformed(&self.path, 1, "", &"changed while it was read: import it again"));
        };
        let mut text = vec![0; place.bytes as usize];
        let read = self.file.seek(SeekFrom::Start(place.offset)).and_then(|_| self.file.read_exact(&mut text));
        read.map_err(|source| ImportError::Read { file: self.path.clone(), source })?;
        Ok((u64::from(place.line), text))
    }

    /// The entities that refer to a subject, that it refers to, and at the other ends of its links. Also returns how many were left out
    /// because there were too many.
    pub(super) fn around(&mut self, subject: &Entity) -> Result<(Vec<Entity>, usize), ImportError> {
        let id = self.hashes.hash_one(subject.id.as_str());
        let mut wanted: Vec<u32> = self.referrers(id).collect();
        wanted.extend(self.referred(subject));
        let mut seen: HashSet<u32> = HashSet::new();
        wanted.retain(|at| seen.insert(*at));
        let mut found: Vec<Entity> = Vec::new();
        let (mut values, mut next) = (values(subject), 0);
        while let Some(at) = wanted.get(next).copied().filter(|_| values < VALUES_MAX) {
            next += 1;
            let (_, entity) = self.entity(at as usize)?;
            values += self::values(&entity);
            // Follow a link to its other end, and no further.
            if ftm::kind_of(&entity.schema).is_none() && entity.references().any(|other| other == subject.id) {
                wanted.extend(self.referred(&entity).filter(|end| seen.insert(*end)));
            }
            if entity.id != subject.id {
                found.push(entity);
            }
        }
        Ok((found, wanted.len() - next))
    }

    fn referrers(&self, id: u64) -> impl Iterator<Item = u32> {
        let from = self.references.partition_point(|(other, _)| *other < id);
        let rest = self.references.get(from..).unwrap_or_default().iter();
        rest.take_while(move |(other, _)| *other == id).map(|(_, at)| *at)
    }

    fn referred(&self, entity: &Entity) -> impl Iterator<Item = u32> {
        entity.references().filter_map(|id| self.by_id.get(&self.hashes.hash_one(id)).copied())
    }
}

fn has_target_field(entity: &[u8]) -> bool {
    // The search avoids parsing each line twice.
    memchr::memmem::find(entity, b"\"target\"").is_some()
        && serde_json::from_slice::<serde_json::Value>(entity).is_ok_and(|entity| entity.get("target").is_some())
}

fn values(entity: &Entity) -> usize {
    entity.properties.values().map(Vec::len).sum()
}

fn malformed(file: &Path, line: u64, record: &str, problem: &dyn std::fmt::Display) -> ImportError {
    let record = (!record.is_empty()).then(|| record.chars().take(100).collect());
    ImportError::Malformed { file: file.to_owned(), line, record, problem: problem.to_string() }
}

/// Why a line is not an entity.
enum Unreadable {
    /// The line ends too early, like the last line of a truncated file.
    CutShort,
    Other(String),
}

fn parse(text: &[u8]) -> Result<Entity, Unreadable> {
    let entity: Entity = serde_json::from_slice(text).map_err(|error| match error.classify() {
        serde_json::error::Category::Eof => Unreadable::CutShort,
        _ => Unreadable::Other(format!(
            "{error}: expected one entity, as {{\"id\": …, \"schema\": …, \"properties\": …}}"
        )),
    })?;
    if values(&entity) > VALUES_MAX {
        return Err(Unreadable::Other(format!("{}: more values than any entity has", entity.id)));
    }
    Ok(normalised(entity))
}

/// Treats securities as documents of their issuer, like passports, and programme ids as programmes. Adds the official records of a
/// subject to its referents, as `LIST:ID`.
fn normalised(mut entity: Entity) -> Entity {
    if ftm::kind_of(&entity.schema).is_some() {
        let records = referents::official_records(&entity);
        entity.referents.extend(records.iter().map(ToString::to_string));
    }
    let properties = &mut entity.properties;
    match &*entity.schema {
        "Security" => {
            for (theirs, ours) in [("issuer", "holder"), ("isin", "number")] {
                if let Some(values) = properties.remove(theirs) {
                    properties.entry(ours.into()).or_default().extend(values);
                }
            }
            properties.insert("type".into(), vec!["isin".to_owned()]);
            entity.schema = "Identification".into();
        }
        "Sanction" => {
            for id in properties.remove("programId").unwrap_or_default() {
                let programmes = properties.entry("program".into()).or_default();
                if !programmes.contains(&id) {
                    programmes.push(id);
                }
            }
        }
        _ => {}
    }
    entity
}
