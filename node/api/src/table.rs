//! Finds the row of a request in the table of RPCs. The tests tie that table to the proto files and to `docs/reference/calls.md`.

pub use comity_core::messages::rpc::{Listener, RPCS, RecordingRule, Rpc};

/// The row of a request path such as `/comity.v1.ListService/GetEntry` on a listener.
pub fn find(listener: Listener, path: &str) -> Option<&'static Rpc> {
    let row = path.strip_prefix("/comity.v1.").map_or_else(|| crate::health_and_reflection::find(path), Rpc::find);
    row.filter(|rpc| rpc.listener == listener)
}

#[cfg(test)]
mod page_tests;
#[cfg(test)]
mod request_tests;

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// INVARIANT: each RPC of the protos has exactly one row, and no row is without its RPC.
    #[test]
    fn every_rpc_has_one_row() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../proto/comity/v1");
        let (mut declared, mut streams) = (BTreeSet::new(), BTreeSet::new());
        for file in std::fs::read_dir(folder).unwrap() {
            let text = std::fs::read_to_string(file.unwrap().path()).unwrap();
            let mut service = "";
            for line in text.lines().map(str::trim) {
                if let Some(rest) = line.strip_prefix("service ") {
                    service = rest.split([' ', '{']).next().unwrap();
                } else if let Some(rest) = line.strip_prefix("rpc ") {
                    let name = format!("{service}/{}", rest.split('(').next().unwrap().trim());
                    if rest.contains("returns (stream ") && name != "PeerService/Exchange" {
                        streams.insert(name.clone());
                    }
                    declared.insert(name);
                }
            }
        }
        let rows: Vec<String> = RPCS.iter().map(|r| r.name.to_owned()).collect();
        let unique: BTreeSet<String> = rows.iter().cloned().collect();
        assert_eq!(rows.len(), unique.len(), "a row is there twice");
        assert_eq!(declared, unique);
        let ends: BTreeSet<String> = RPCS.iter().filter(|r| r.ends_with_log).map(|r| r.name.to_owned()).collect();
        assert_eq!(streams, ends, "a stream that goes on while the access log cannot be written");
    }

    #[test]
    fn a_path_is_served_only_on_its_own_listener() {
        assert!(find(Listener::Operator, "/comity.v1.ListService/GetEntry").is_some());
        assert!(find(Listener::Peer, "/comity.v1.ListService/GetEntry").is_none());
        assert!(find(Listener::Operator, "/comity.v1.PeerService/Exchange").is_none());
        assert!(find(Listener::Operator, "/comity.v1.ListService/getentry").is_none());
        for path in ["/grpc.health.v1.Health/Check", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo"] {
            assert_eq!(find(Listener::Operator, path).unwrap().recording, RecordingRule::ByConnection);
            assert!(find(Listener::Peer, path).is_none());
        }
    }
}
