//! gRPC's own services on the operator port: health and reflection. They pass the access layer, which counts them.

use std::collections::BTreeSet;

use comity_core::messages::rpc::{Admits, Listener, RPCS, RecordingRule, Rpc};
use tonic::service::Routes;
use tonic_reflection::server::Builder;

/// Like the node's status, they are for every role, and are answered while the node does not serve.
const CHECK: Rpc = Rpc {
    name: "Health/Check",
    admits: Admits::Importers,
    recording: RecordingRule::ByConnection,
    ..*Rpc::named("NodeService/GetNodeStatus")
};
const REFLECTION: Rpc = Rpc { name: "ServerReflection/ServerReflectionInfo", ..CHECK };

/// Each row with its package. Many clients know only `v1alpha`.
static ROWS: [(&str, Rpc); 4] = [
    ("grpc.health.v1", CHECK),
    ("grpc.health.v1", Rpc { name: "Health/Watch", ..CHECK }),
    ("grpc.reflection.v1", REFLECTION),
    ("grpc.reflection.v1alpha", REFLECTION),
];

/// The row of a path such as `/grpc.health.v1.Health/Check`.
pub(crate) fn find(path: &str) -> Option<&'static Rpc> {
    let called = path.strip_prefix('/')?.rsplit_once('.')?;
    ROWS.iter().find(|(package, rpc)| (*package, rpc.name) == called).map(|(_, rpc)| rpc)
}

pub(crate) fn has(rpc: &Rpc) -> bool {
    ROWS.iter().any(|(_, row)| row.name == rpc.name)
}

/// Adds gRPC reflection for the services of the operator port, and for the types in the details of errors.
pub(crate) fn with_reflection(routes: Routes) -> Routes {
    match (reflection().build_v1(), reflection().build_v1alpha()) {
        (Ok(v1), Ok(v1alpha)) => routes.add_service(v1).add_service(v1alpha),
        (Err(error), _) | (_, Err(error)) => {
            tracing::error!(%error, "gRPC reflection is not served");
            routes
        }
    }
}

fn reflection() -> Builder<'static> {
    let descriptors = [
        comity_proto::DESCRIPTORS,
        tonic_types::pb::FILE_DESCRIPTOR_SET,
        tonic_health::pb::FILE_DESCRIPTOR_SET,
        tonic_reflection::pb::v1::FILE_DESCRIPTOR_SET,
        tonic_reflection::pb::v1alpha::FILE_DESCRIPTOR_SET,
    ];
    let builder = descriptors.into_iter().fold(Builder::configure(), Builder::register_encoded_file_descriptor_set);
    let own = RPCS.iter().filter(|rpc| rpc.listener == Listener::Operator).map(|rpc| ("comity.v1", *rpc));
    let services =
        own.chain(ROWS).filter_map(|(package, rpc)| Some(format!("{package}.{}", rpc.name.split_once('/')?.0)));
    BTreeSet::from_iter(services).into_iter().fold(builder, Builder::with_service_name)
}
