//! Asks one member's node as another member's node would, and returns the answer.

use comity_client::anchors;
use comity_core::MemberId;
use comity_core::members::genesis::Genesis;
use comity_core::records::document::DocumentVersion;
use comity_identity::{ConnectorLimits, Credentials, Expectation, MemberConnector, SharedTrust, TrustStore};
use comity_proto::v1;
use comity_proto::v1::peer_service_client::PeerServiceClient;
use futures::StreamExt as _;
use prost::Message as _;

use crate::federation::Host;

/// Why there was no answer.
pub(crate) type NoAnswer = Box<dyn std::error::Error + Send + Sync>;

/// All bytes that a stream sends from its beginning until nothing more comes.
pub(crate) async fn pull(genesis: &Genesis, asker: &Host, asked: &Host) -> Result<Vec<u8>, NoAnswer> {
    let credentials = Credentials::load(&asker.folder.join("node-node-1.pem"), &asker.folder.join("node-node-1.key"))?;
    let channel = dial(genesis, &credentials, asked.member, &asked.peer).await?;
    let open = v1::ExchangeOpen {
        federation: genesis.federation().0.to_vec(),
        cursor: Vec::new(),
        last_number: None,
        document_version: Some(DocumentVersion::CURRENT.get()),
        paced: false,
    };
    let open = v1::ExchangeRequest { message: Some(v1::exchange_request::Message::Open(open)), ..Default::default() };
    // Keep the stream of requests open. Otherwise the node would end the exchange.
    let said = futures::stream::iter([open]).chain(futures::stream::pending());
    let mut answers = PeerServiceClient::new(channel).exchange(said).await?.into_inner();
    let mut bytes = Vec::new();
    while let Some(answer) = answers.message().await? {
        bytes.extend(answer.encode_length_delimited_to_vec());
        if matches!(&answer.message, Some(v1::exchange_response::Message::Notice(notice)) if notice.up_to_date) {
            break;
        }
    }
    Ok(bytes)
}

async fn dial(
    genesis: &Genesis,
    credentials: &Credentials,
    to: MemberId,
    address: &str,
) -> Result<tonic::transport::Channel, NoAnswer> {
    let member = genesis.member(to).ok_or("not in the founding file")?;
    let trust = TrustStore::new(&[anchors(member)?])?;
    let connector = MemberConnector::new(
        credentials,
        SharedTrust::new(trust),
        Expectation::node_of(to),
        ConnectorLimits::default(),
    )?;
    Ok(tonic::transport::Endpoint::from_shared(format!("http://{address}"))?.connect_with_connector(connector).await?)
}
