//! `--serve`.

use comity_testkit::{Need, need, wait_until};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::*;

/// Runs a test with the address of a service, and with what the service prints.
async fn serving(home: &TempDir, test: impl AsyncFnOnce(&str, &Captured)) {
    let (mut output, said) = Output::captured();
    let tested = async {
        let shown: Value = wait_until("the address", async || serde_json::from_str(&said.out())).await;
        test(shown["address"].as_str().unwrap().trim_start_matches("http://"), &said).await;
    };
    let arguments = arguments(home, &format!("--serve 127.0.0.1:0 {FOLDER} -o json"));
    tokio::select! {
        _ = crate::run(arguments, &mut output, no_demonstration) => panic!("{}", said.err()),
        () = tested => {}
    }
}

async fn ask(address: &str, request: &str, body: &str) -> (u16, Value) {
    let (mut stream, mut answer) = (tokio::net::TcpStream::connect(address).await.unwrap(), String::new());
    let request = format!("{request} HTTP/1.0\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).await.unwrap();
    stream.read_to_string(&mut answer).await.unwrap();
    (answer[9..12].parse().unwrap(), serde_json::from_str(answer.split_once("\r\n\r\n").unwrap().1).unwrap())
}

fn query(schema: &str, properties: Value) -> String {
    json!({"queries": {"q": {"schema": schema, "properties": properties}}}).to_string()
}

#[tokio::test]
async fn a_request_is_answered_as_the_command_would_or_refused() {
    let home = published();
    assert_eq!(comity(&home, &format!("--serve 0.0.0.0:0 {FOLDER}")).await.0, Exit::Usage);
    serving(&home, async |address, _| {
        let named = |name: &str| query("Person", json!({"name": name}));
        let parts =
            json!({"firstName": ["Ada", "Oskar"], "lastName": "Dravenne", "birthDate": ["1961-03-04T00:00:00"]});
        for (route, body, expected) in [
            ("default", query("Person", parts), json!(["certain", true, true])),
            (
                "agreed?topics=sanction",
                query("LegalEntity", json!({"name": ["Bram Quilon"]})),
                json!(["possible", true, true]),
            ),
            ("default?threshold=1&cutoff=0.5", named("Oscar Dravene"), json!(["possible", false, true])),
            ("default", named("Ivo Halden"), json!(["possible", true, false])),
            ("default", named("Mira Orlante"), json!([null, null, null])),
            ("default?exclude_schema=Person", named("Ivo Halden"), json!([null, null, null])),
        ] {
            let (status, answer) = ask(address, &format!("POST /match/{route}"), &body).await;
            let first = &answer["responses"]["q"]["results"][0];
            assert_eq!((status, json!([first["verdict"], first["match"], first["target"]])), (200, expected), "{body}");
        }
        let many: Value = (0..101).map(|n| (n.to_string(), json!({"schema": "Person", "properties": {}}))).collect();
        for (route, body, expected, words) in [
            ("default", query("Person", json!({"name": ["Ada Tern", "O??ar Tern"]})), 400, "NOT CHECKED: q"),
            ("default", named("Ada"), 400, "NOT CHECKED: q"),
            ("default", query("Address", json!({})), 400, "schema"),
            ("default", query("Person", json!({"firstName": vec!["A"; 8], "lastName": vec!["B"; 8]})), 400, "50 names"),
            ("default", json!({"queries": many}).to_string(), 400, "101 queries"),
            ("default", " ".repeat((1 << 20) + 1), 413, "bytes"),
            ("default", "[".repeat(10_000), 422, "queries"),
            ("default?threshold=NaN", named("Ada Tern"), 422, "threshold"),
            ("default?limit=0", named("Ada Tern"), 422, "limit"),
            ("default?topics=role.pep", named("Ada Tern"), 400, "no list"),
            ("default?include_dataset=un-sc", named("Ada Tern"), 404, "default, agreed"),
        ] {
            let (status, answer) = ask(address, &format!("POST /match/{route}"), &body).await;
            assert!(status == expected && answer["detail"].as_str().unwrap().contains(words), "{words}: {answer}");
        }
    })
    .await;
}

#[tokio::test]
async fn only_a_proven_and_newer_folder_replaces_the_served_one() {
    let (home, mut history) = published_with_history();
    let rename = |from, to| fs::rename(home.path().join(from), home.path().join(to)).unwrap();
    serving(&home, async |address, said| {
        let fetch = format!("GET /entities/{}", list_person(&mut history, "TERN, Ada"));
        rename("list", "old");
        republish(&home, &history);
        let proof = home.path().join("list/proof.json");
        let text = fs::read_to_string(&proof).unwrap();
        fs::write(&proof, text.replace("TERN", "TARN")).unwrap();
        wait_until("a warning", async || said.err().contains("NOT PROVEN")).await;
        let health = async || ask(address, "GET /readyz", "").await.1.to_string();
        assert!(ask(address, &fetch, "").await.0 == 404 && health().await.contains("stays in use"));

        fs::write(&proof, text).unwrap();
        wait_until("the end of the warning", async || !health().await.contains("stays in use")).await;
        rename("list", "new");
        rename("old", "list");
        wait_until("a warning", async || said.err().contains("is older")).await;
        assert_eq!(ask(address, &fetch, "").await.1["caption"], "TERN, Ada");
    })
    .await;
}

const YENTE_CLIENT: &str = "
import sys
from yente_client import Client, Person
client = Client(base_url='http://' + sys.argv[1])
person = Person(firstName='Oskar', lastName='Dravenne', birthDate='1961-03-04')
[hit] = client.match(person, algorithm='best').matches
merged = client.fetch(hit.referents[0])
print(client.healthz().status, client.readyz().status, hit.caption, hit.score, merged.id == hit.id)
print(sorted(it.caption for it in merged.properties['sanctions']), client.match(person, exclude_entities=[hit.id]).results)
";

#[tokio::test]
#[ignore = "needs Python"]
async fn yentes_own_client_matches_and_fetches() {
    let python = need(Need::Python);
    serving(&published(), async |address, _| {
        let ran = tokio::process::Command::new(python).args(["-c", YENTE_CLIENT, address]).output().await.unwrap();
        let printed = String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap();
        assert_eq!(printed, "ok ok DRAVENNE, Oskar 1.0 True\n['CA', 'DE', 'FR'] []\n");
    })
    .await;
}
