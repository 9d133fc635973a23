//! Reads every value of every table and file of a node, and decrypts what is sealed. It uses none of the store's code,
//! so a new table or column is read, too.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, Column as _, ConnectOptions as _, Row as _};

/// A nonce, a key and a tag.
const WRAPPED_KEY_BYTES: usize = 12 + 32 + 16;

pub struct Stored {
    /// As in the inventory.
    pub place: String,
    pub is_sealed: bool,
    pub text: Vec<u8>,
}

/// The values by their columns.
type Row = BTreeMap<String, Vec<u8>>;

pub async fn read(folder: &Path) -> Vec<Stored> {
    let key_file = fs::read_to_string(folder.join("store.key")).unwrap();
    let store_key: Hex32 = key_file.lines().nth(1).unwrap().parse().unwrap();
    let mut all = Vec::new();
    for entry in fs::read_dir(folder).unwrap().chain(fs::read_dir(folder.join("data")).unwrap()) {
        let path = entry.unwrap().path();
        let name = path.file_name().unwrap().to_str().unwrap();
        if path.extension().is_some_and(|it| it == "db") {
            all.extend(decrypt(&rows(&path).await, &store_key.0));
        } else if name != "data" && !name.contains(".db-") {
            all.push(Stored { place: name.to_owned(), is_sealed: false, text: contents(&path) });
        }
    }
    all
}

/// Of a file, or of all files in a folder.
fn contents(path: &Path) -> Vec<u8> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| contents(&entry.unwrap().path())).collect(),
        Err(_) => fs::read(path).unwrap_or_default(),
    }
}

/// Each with its table.
async fn rows(database: &Path) -> Vec<(String, Row)> {
    let mut connection = SqliteConnectOptions::new().filename(database).read_only(true).connect().await.unwrap();
    let tables = sqlx::query_scalar::<_, String>("SELECT name FROM sqlite_schema WHERE type = 'table'");
    let mut all = Vec::new();
    for table in tables.fetch_all(&mut connection).await.unwrap() {
        let select = sqlx::query(AssertSqlSafe(format!("SELECT * FROM {table}")));
        for row in select.fetch_all(&mut connection).await.unwrap() {
            let values = row.columns().iter().filter_map(|it| Some((it.name().into(), row.try_get(it.name()).ok()?)));
            all.push((table.clone(), values.collect()));
        }
    }
    all
}

fn decrypt(rows: &[(String, Row)], store_key: &[u8]) -> Vec<Stored> {
    let mut keys = BTreeMap::new();
    for (table, row) in rows {
        let Some(wrapped) = row.get("seal_key").and_then(|it| it.last_chunk::<WRAPPED_KEY_BYTES>()) else { continue };
        let owner = row.get("id").unwrap_or_else(|| &row["record"]);
        keys.insert(
            owner,
            open(store_key, &[b"comity-record-key/1", owner], wrapped).unwrap_or_else(|| panic!("a key of {table}")),
        );
    }
    let recalls = rows.iter().filter(|(table, _)| table == "recall_received");
    let recalled = BTreeSet::from_iter(recalls.map(|(_, row)| &row["record"]));
    let mut all = Vec::new();
    for (table, row) in rows {
        let kind = match table.as_str() {
            "copy" | "copy_retained" if recalled.contains(&row["record"]) => b"recalled".as_slice(),
            "recall_reason" => row["id"].split(|byte| *byte == b'/').next().unwrap(),
            _ => row.get("kind").map(Vec::as_slice).unwrap_or_default(),
        };
        for (column, value) in row {
            let label = if table == "approval_item" { format!("item {column}") } else { column.clone() };
            let open_as =
                |owner: &Vec<u8>| open(keys.get(owner)?, &[b"comity-sealed/1", owner, label.as_bytes()], value);
            let opened = row.values().find_map(open_as);
            let place = format!("{table}:{}", String::from_utf8_lossy(kind));
            all.push(Stored { place, is_sealed: opened.is_some(), text: opened.unwrap_or_else(|| value.clone()) });
        }
    }
    all
}

fn open(key: &[u8], associated: &[&[u8]], sealed: &[u8]) -> Option<Vec<u8>> {
    let cipher = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key).unwrap());
    let (nonce, body) = sealed.split_first_chunk()?;
    let mut body = body.to_vec();
    let text = cipher.open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::from(associated.join(&0)), &mut body);
    Some(text.ok()?.to_vec())
}
