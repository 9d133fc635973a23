//! Calls that are repeated because their first answer was lost are carried out once, and get the same answer.

use crate::support::Setup;
use comity_core::{RecordId, Role};
use comity_proto::v1;
use comity_proto::v1::import_service_client::ImportServiceClient;
use comity_tests::federation::{certificate, dial};
use comity_tests::staff::Staff;
use tonic::Code;
use tonic_types::StatusExt as _;

const DRAFT: &str = r#"{"title":"A draft","marking":{"tier":"official"},"subject":{"kind":"person","names":[{"full":"DOE, Ada","kind":"primary"}]},"statement_of_case":"x"}"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_request_is_carried_out_once() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let staff = Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap();
    let draft = staff.draft(v1::RecordKind::Proposal, DRAFT).await.unwrap();
    let id: RecordId = draft.id.parse().unwrap();

    // Without the request id the second call would fail, because the version that it replaces is gone.
    let revise = v1::UpdateRecordRequest {
        id: draft.id.clone(),
        etag: draft.etag,
        document: DRAFT.replace("A draft", "Another title").into_bytes(),
        request_id: "revise-1".to_owned(),
        end_shares: false,
    };
    let first = staff.records().update_record(revise.clone()).await.unwrap().into_inner();
    let second = staff.records().update_record(revise.clone()).await.unwrap().into_inner();
    assert_eq!((&second.etag, &second.title), (&first.etag, &first.title));
    let other = v1::UpdateRecordRequest { document: DRAFT.as_bytes().to_vec(), ..revise.clone() };
    let reused = staff.records().update_record(other).await.unwrap_err();
    assert_eq!(reused.get_details_error_info().unwrap().reason, "REQUEST_ID_REUSED");
    let late = v1::UpdateRecordRequest { request_id: String::new(), ..revise };
    assert_eq!(staff.records().update_record(late).await.unwrap_err().code(), Code::Aborted);

    let withdraw =
        v1::WithdrawRecordRequest { id: id.to_string(), request_id: "withdraw-1".to_owned(), ..Default::default() };
    let mut answers = Vec::new();
    for _ in 0..2 {
        let answer = staff.records().withdraw_record(withdraw.clone()).await.unwrap().into_inner();
        let Some(v1::withdraw_record_response::Result::Record(record)) = answer.result else { panic!("{answer:?}") };
        assert_eq!(record.state(), v1::RecordState::Withdrawn);
        answers.push(record.update_time);
    }
    assert_eq!(answers[0], answers[1]);
    let again = v1::WithdrawRecordRequest { request_id: String::new(), ..withdraw };
    assert!(staff.records().withdraw_record(again).await.is_err(), "it is withdrawn");
}

/// An error is sent in headers, so it is cut to a size that clients accept. Otherwise the connection would break
/// without a reason.
#[tokio::test(flavor = "multi_thread")]
async fn a_document_with_very_many_errors_still_gets_an_answer() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let staff = Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap();
    let wrong = r#"{"kind":"passport","value":"","country":"SY","scheme":""}"#;
    let identifiers = vec![wrong; 400].join(",");
    let document = DRAFT.replace(r#""names""#, &format!(r#""identifiers":[{identifiers}],"names""#));
    let refused = staff.draft(v1::RecordKind::Proposal, &document).await.unwrap_err();
    let details = refused.get_error_details();
    let (told, info) = (details.bad_request().unwrap().field_violations.len(), details.error_info().unwrap());
    let more: usize = info.metadata["more_violations"].parse().unwrap();
    assert!(
        refused.code() == Code::InvalidArgument && told > 10 && told + more >= 400,
        "{told} and {more}: {refused:?}"
    );
    assert!(refused.message().contains(&format!("and {more} more")), "{}", refused.message());
}

fn designations(names: &[&str]) -> Vec<Vec<u8>> {
    let designation = |(name, id): (&&str, usize)| {
        let record = serde_json::json!({ "list": "au-dfat", "id": id.to_string() });
        let subject = serde_json::json!({
            "kind": "person", "names": [{ "full": name, "kind": "primary" }], "source_records": [record],
        });
        serde_json::json!({ "record": record, "subject": subject }).to_string().into_bytes()
    };
    names.iter().zip(1..).map(designation).collect()
}

/// Two lists are the same if their contents are, no matter how they were split into messages.
#[tokio::test(flavor = "multi_thread")]
async fn a_repeated_list_is_imported_once_and_another_with_its_id_is_refused() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let host = setup.federation.host("FR").unwrap();
    let certificate = certificate(&setup.federation, "FR", Role::Operator, "desk-1");
    let channel = dial(&setup.federation, &host.operator, host.member, &certificate).await.unwrap();
    let import = async |messages: Vec<Vec<Vec<u8>>>| {
        let sent = messages.iter().map(Vec::len).sum::<usize>() as u64;
        let last = messages.len() - 1;
        let message = |(n, designations): (usize, Vec<Vec<u8>>)| v1::ImportListRequest {
            list: if n == 0 { "au-dfat".to_owned() } else { String::new() },
            request_id: if n == 0 { "list-1".to_owned() } else { String::new() },
            designations,
            sent: if n == last { sent } else { 0 },
            ..Default::default()
        };
        let messages: Vec<v1::ImportListRequest> = messages.into_iter().enumerate().map(message).collect();
        ImportServiceClient::new(channel.clone()).import_list(tokio_stream::iter(messages)).await
    };
    let all = designations(&["DOE, Ada", "ROE, Rita", "POE, Pia"]);
    let first = import(vec![all[..1].to_vec(), all[1..].to_vec()]).await.unwrap().into_inner();
    assert!(!first.unchanged, "{first:?}");
    let again = import(vec![all[..2].to_vec(), all[2..].to_vec()]).await.unwrap().into_inner();
    assert_eq!(again, first, "a second import would say that nothing has changed");
    // The first message is the same.
    let other = designations(&["DOE, Ada", "ROE, Rita", "NOE, Nora"]);
    let reused = import(vec![other[..1].to_vec(), other[1..].to_vec()]).await.unwrap_err();
    assert_eq!(reused.get_details_error_info().unwrap().reason, "REQUEST_ID_REUSED");
}
