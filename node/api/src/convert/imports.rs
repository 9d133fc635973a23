//! Imported lists.

use comity_app::ListStatus;
use comity_proto::v1;
use comity_store::official::Snapshot;

use crate::convert::fields::time;

pub(crate) fn snapshot(snapshot: Snapshot) -> v1::Snapshot {
    v1::Snapshot {
        list: snapshot.list.to_string(),
        number: snapshot.number,
        member: snapshot.member.map(|member| member.to_string()).unwrap_or_default(),
        published: snapshot.published.map(|date| date.to_string()).unwrap_or_default(),
        programmes: snapshot.programmes,
        records: snapshot.records,
        added: snapshot.added,
        changed: snapshot.changed,
        removed: snapshot.removed,
        author: snapshot.author.to_string(),
        time: time(snapshot.at),
        status: None,
    }
}

pub(crate) fn newest_snapshot(list: ListStatus) -> v1::Snapshot {
    let is_stale = list.stale_since(comity_system::now()).is_some();
    let ListStatus { newest, imported, is_retired, max_age_days, .. } = list;
    let status = v1::OfficialListStatus { imported: time(imported), is_retired, max_age_days, is_stale };
    v1::Snapshot { status: Some(status), ..snapshot(newest) }
}
