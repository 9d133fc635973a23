//! `--serve`.

use comity_testkit::{Need, need, wait_until};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

use super::*;

/// Runs a test with the address of a service, and with what the service prints.
pub(super) async fn serving(home: &TempDir, options: &str, test: impl AsyncFnOnce(&str, &CapturedOutput)) {
    let (mut output, said) = Output::captured();
    let tested = async {
        let shown: Value = wait_until("the address", async || serde_json::from_str(&said.out())).await;
        test(shown["address"].as_str().unwrap().trim_start_matches("http://"), &said).await;
    };
    let arguments = arguments(home, &format!("--serve 127.0.0.1:0 {FOLDER} {ANY_AGE} {options} -o json"));
    tokio::select! {
        _ = crate::run(arguments, &mut output) => panic!("{}", said.err()),
        () = tested => {}
    }
}

/// Returns the status and the body of the answer, after a redirection that of the next one.
pub(super) async fn exchange(address: &str, request: &str, headers: &str, body: &str) -> (u16, String) {
    let mut answer = whole_answer(address, request, headers, body).await;
    if let Some(place) = answer.strip_prefix("HTTP/1.0 303").and_then(|rest| rest.split_once("location: ")) {
        answer = whole_answer(address, &format!("GET {}", place.1.lines().next().unwrap()), headers, "").await;
    }
    (answer[9..12].parse().unwrap(), answer.split_once("\r\n\r\n").unwrap().1.to_owned())
}

async fn whole_answer(address: &str, request: &str, headers: &str, body: &str) -> String {
    let mut stream = tokio::net::TcpStream::connect(address).await.unwrap();
    let request = format!("{request} HTTP/1.0\r\n{headers}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.unwrap();
    answer
}

async fn ask(address: &str, request: &str, body: &str) -> (u16, Value) {
    let (status, answer) = exchange(address, request, &format!("Host: {address}"), body).await;
    (status, serde_json::from_str(&answer).unwrap())
}

fn query(schema: &str, properties: Value) -> String {
    json!({"queries": {"q": {"schema": schema, "properties": properties}}}).to_string()
}

#[tokio::test]
async fn a_request_is_answered_as_the_command_would_or_refused() {
    let home = published();
    assert_eq!(comity(&home, &format!("--serve 0.0.0.0:0 {FOLDER}")).await.0, Exit::Usage);
    serving(&home, "", async |address, _| {
        let named = |name: &str| query("Person", json!({"name": name}));
        let parts =
            json!({"firstName": ["Ada", "Oskar"], "lastName": "Dravenne", "birthDate": ["1961-03-04T00:00:00"]});
        let with_former = json!({"firstName": "Oskar", "lastName": "Tern", "previousName": "Dravenne"});
        let with_address = json!({"name": "Ada Tern", "address": ["4 Quay Street", "c/o Oskar Dravenne, Homs"]});
        let with_mother = json!({"firstName": "Oscar", "lastName": "Dravene", "motherName": "Ada Maria Tern"});
        for (route, body, expected) in [
            ("default", query("Person", parts), json!(["certain", true, true])),
            (
                "agreed?topics=sanction",
                query("LegalEntity", json!({"name": ["Bram Quilon"]})),
                json!(["possible", true, true]),
            ),
            ("default?threshold=1&cutoff=0.5", named("Oscar Dravene"), json!(["possible", false, true])),
            ("sanctions", named("Ivo Halden"), json!(["possible", true, false])),
            ("default", query("Person", with_mother), json!(["possible", true, true])),
            ("default", query("Person", with_address), json!(["possible", true, true])),
            ("default", query("Person", with_former), json!(["possible", true, true])),
            ("default", query("Thing", json!({"text": "Rent to Oskar Dravenne"})), json!(["possible", true, true])),
            ("default?changed_since=2026-03-14T09", named("Ivo Halden"), json!(["possible", true, false])),
            ("default", query("Vessel", json!({"imoNumber": "9074729"})), json!([null, null, null])),
            ("default", query("Company", json!({"swiftBic": "KLMRSYDA"})), json!([null, null, null])),
            ("default", query("LegalEntity", json!({"name": "Dravenne"})), json!([null, null, null])),
            ("default", query("Person", json!({"name": ["Ada Tern", "สมชาย ใจดี"]})), json!([null, null, null])),
            ("default", named("Mira Orlante"), json!([null, null, null])),
            ("default?exclude_schema=Person", named("Ivo Halden"), json!([null, null, null])),
        ] {
            let (status, answer) = ask(address, &format!("POST /match/{route}"), &body).await;
            let first = &answer["responses"]["q"]["results"][0];
            assert_eq!((status, json!([first["verdict"], first["match"], first["target"]])), (200, expected), "{body}");
        }
        let many: Value = (0..101).map(|n| (n.to_string(), json!({"schema": "Person", "properties": {}}))).collect();
        for (route, body, expected, words) in [
            ("default", query("Person", json!({"name": "O??ar Tern", "alias": "Abu Tern"})), 400, "NOT CHECKED: q"),
            ("default", query("Person", json!({"address": "4 Quay Street"})), 400, "NOT CHECKED: q"),
            ("default", named("Ada"), 400, "NOT CHECKED: q"),
            ("default?changed_since=yesterday", named("Ada Tern"), 422, "changed_since"),
            ("default", query("Address", json!({})), 400, "schema"),
            ("default", query("Person", json!({"firstName": vec!["A"; 8], "lastName": vec!["B"; 8]})), 400, "50 names"),
            ("default", json!({"queries": many}).to_string(), 400, "101 queries"),
            ("default", " ".repeat((1 << 20) + 1), 413, "bytes"),
            ("default", "[".repeat(10_000), 422, "queries"),
            ("default?threshold=NaN", named("Ada Tern"), 422, "threshold"),
            ("default?limit=0", named("Ada Tern"), 422, "limit"),
            ("default?topics=role.pep", named("Ada Tern"), 400, "no list"),
            ("default?include_dataset=un-sc", named("Ada Tern"), 404, "default, sanctions, agreed"),
        ] {
            let (status, answer) = ask(address, &format!("POST /match/{route}"), &body).await;
            assert!(status == expected && answer["detail"].as_str().unwrap().contains(words), "{words}: {answer}");
        }
        let properties = json!({"name": "Oskar Dravenne", "birthDate": ["1994", {"year": 1961}], "gender": "male"});
        let good = json!({"schema": "Person", "properties": properties});
        let batch = json!({"queries": {"bad": {"schema": "Person", "properties": {}}, "good": good}}).to_string();
        let (status, answer) = ask(address, "POST /match/default", &batch).await;
        let good = &answer["responses"]["good"];
        assert_eq!((status, &good["unread"]), (400, &json!(["birthDate", "gender"])));
        assert_eq!(good["namesakes"][0]["born"], "1961-03-04");
    })
    .await;
}

#[tokio::test]
async fn only_a_proven_and_newer_folder_replaces_the_served_one() {
    let (home, mut history) = published_with_history();
    let rename = |from, to| fs::rename(home.path().join(from), home.path().join(to)).unwrap();
    serving(&home, "", async |address, said| {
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

#[tokio::test]
async fn a_request_for_another_host_is_refused() {
    for (hosts, expected) in [("--allow-host bank.example", 421), ("--allow-host a --allow-host 127.0.0.1", 200)] {
        serving(&published(), hosts, async |address, _| assert_eq!(ask(address, "GET /catalog", "").await.0, expected))
            .await;
    }
    serving(&published(), "", async |address, _| {
        for (host, expected) in [("localhost:8", 200), ("[::1]", 200), ("pages.example", 421)] {
            assert_eq!(exchange(address, "GET /catalog", &format!("Host: {host}"), "").await.0, expected, "{host}");
        }
    })
    .await;
}

#[tokio::test]
async fn a_file_that_has_lost_a_source_is_not_served_and_a_wallet_needs_no_name() {
    const WALLET: &str = "12QtD5BFwRsdNsAZY76UVE1xyCGNTojH9h";
    let home = published();
    let header = include_str!("../../../../import/samples/us-csl/consolidated.csv").lines().next().unwrap();
    let row = |source: &str, n: u8| {
        let cell = |column| match column {
            "_id" => format!("{}{n}", source.len()),
            "source" => format!("{source} - Bureau of Industry and Security"),
            "name" => format!("Tern {source} {n}"),
            "ids" if n == 0 => format!("\"Digital Currency Address - XBT, {WALLET}\""),
            _ => String::new(),
        };
        header.split(',').map(cell).collect::<Vec<_>>().join(",") + "\n"
    };
    let kept: String = (1..20).map(|n| row("Unverified List (UVL)", n)).collect();
    let lost: String = (0..6).map(|n| row("Entity List (EL)", n)).collect();
    let file = home.path().join("csl.csv");
    fs::write(&file, format!("{header}\n{kept}{lost}")).unwrap();
    serving(&home, "--list us-csl:~/csl.csv", async |address, _| {
        fs::write(&file, format!("{header}\n{kept}")).unwrap();
        let health = async || ask(address, "GET /readyz", "").await.1.to_string();
        wait_until("a warning", async || health().await.contains("0 of the 6 rows of its source `Entity List")).await;
        let answer = ask(address, "POST /match/default", &query("CryptoWallet", json!({"publicKey": WALLET}))).await.1;
        assert_eq!(answer["responses"]["q"]["results"][0]["caption"], "Tern Entity List (EL) 0", "{answer}");
        let wallet = query("CryptoWallet", json!({"publicKey": WALLET}));
        for (path, total) in [("us_trade_csl", 1), ("default?exclude_dataset=us_trade_csl", 0)] {
            let answer = ask(address, &format!("POST /match/{path}"), &wallet).await.1;
            assert_eq!(answer["responses"]["q"]["total"]["value"], total, "{answer}");
        }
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
print(client.datasets().current, client.algorithms().best)
";

#[tokio::test]
#[ignore = "needs Python"]
async fn yentes_own_client_matches_and_fetches() {
    let python = need(Need::Python);
    serving(&published(), "--allow-host 127.0.0.1", async |address, _| {
        let ran = tokio::process::Command::new(python).args(["-c", YENTE_CLIENT, address]).output().await.unwrap();
        let printed = String::from_utf8([ran.stdout, ran.stderr].concat()).unwrap();
        assert_eq!(
            printed,
            "ok ok DRAVENNE, Oskar 1.0 True\n['CA', 'DE', 'FR'] []\n\
            ['default', 'sanctions', 'agreed'] comity\n"
        );
    })
    .await;
}

#[tokio::test]
async fn a_number_is_found_under_any_matchable_property_also_with_a_remark() {
    let home = published();
    let listed = json!({"name": ["Qorvex Reagents"], "uscCode": ["91310115MA1K4XQ27B"]});
    let entity = json!({"id": "q", "schema": "Company", "target": true, "properties": listed});
    fs::write(home.path().join("list.json"), entity.to_string()).unwrap();
    serving(&home, "--list ftm:~/list.json", async |address, _| {
        for (property, number) in [("bvdId", "91310115MA1K4XQ27B"), ("taxNumber", "old/91310115MA1K4XQ27B")] {
            let asked = query("Company", json!({"name": "Bright Harbour Logistics", property: number}));
            let answer = ask(address, "POST /match/default", &asked).await.1;
            assert_eq!(answer["responses"]["q"]["total"]["value"], 1, "{answer}");
        }
    })
    .await;
}
