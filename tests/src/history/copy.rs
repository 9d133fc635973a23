//! Gives one node's files of the list to other nodes, so that a long history is written and archived only once.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use comity_core::members::roster::node_id;
use comity_demo::federation::{Federation, Host};
use sqlx::sqlite::{SqliteConnectOptions, SqliteConnection, SqliteSynchronous};
use sqlx::{ConnectOptions as _, Connection as _};

use crate::Problem;

/// The beginnings of the names of the files and folders with the list.
const OF_THE_LIST: [&str; 3] = ["consensus.db", "states", "command-archive"];

/// Copies the list of the first host to all other voting members. No node may be running, and only the first may have run. If it has, its
/// access log is deleted, so that all start alike.
///
/// # Errors
/// A file cannot be read or written.
pub async fn copy_list(federation: &Federation) -> Result<(), Problem> {
    let mut hosts = federation.voters();
    let source = data_folder(hosts.next().ok_or("no hosts")?)?;
    let mut database = open(&source).await?;
    sqlx::raw_sql("DELETE FROM access_log_mark; DELETE FROM witnessed_head").execute(&mut database).await?;
    database.close().await?;
    for file in fs::read_dir(&source)? {
        let file = file?;
        if OF_THE_LIST.iter().any(|name| file.file_name().to_string_lossy().starts_with(name)) {
            continue;
        }
        if file.file_type()?.is_dir() { fs::remove_dir_all(file.path())? } else { fs::remove_file(file.path())? }
    }
    for host in hosts {
        let folder = data_folder(host)?;
        copy_folder(&source, &folder)?;
        let mut database = open(&folder).await?;
        sqlx::query("UPDATE meta SET member = $1, node_id = $2")
            .bind(host.member.as_str())
            .bind(i64::try_from(node_id(host.member, 1))?)
            .execute(&mut database)
            .await?;
        database.close().await?;
    }
    Ok(())
}

/// Compressed files are linked, because a node never changes one in place.
fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for file in fs::read_dir(from)? {
        let file = file?;
        let (from, to) = (file.path(), to.join(file.file_name()));
        if file.file_type()?.is_dir() {
            copy_folder(&from, &to)?;
        } else if from.extension().is_some_and(|extension| extension == "gz") {
            fs::hard_link(from, to)?;
        } else {
            fs::copy(from, to)?;
        }
    }
    Ok(())
}

/// Creates a node's data folder if it is missing.
pub(super) fn data_folder(host: &Host) -> io::Result<PathBuf> {
    let folder = host.folder.join("data");
    DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
    Ok(folder)
}

/// Opens the `consensus.db` in a folder. Nothing is synced, because an incomplete history is thrown away.
pub(super) async fn open(folder: &Path) -> Result<SqliteConnection, sqlx::Error> {
    let options = SqliteConnectOptions::new().filename(folder.join("consensus.db")).create_if_missing(true);
    options.synchronous(SqliteSynchronous::Off).disable_statement_logging().connect().await
}
