use axum::http::Request as HttpRequest;
use comity_client::Context;
use tower::ServiceExt as _;

use super::*;
use crate::server::console::{Console, ConsoleSettings, Links};
use crate::server::person::Person;

/// A console for one person whose node is never called.
async fn console() -> (Arc<ConsoleState>, Links) {
    let context = Context { genesis: "none.json".into(), ..Context::default() };
    let role = comity_core::Role::Operator;
    let person = Person {
        id: "fr-desk-1".into(),
        member: "FR".parse().unwrap(),
        role,
        name: "desk-1".into(),
        context,
        state_folder: None,
    };
    let (console, files) = Console::for_one(person, ConsoleSettings::default()).await.unwrap();
    (console.shared(), files)
}

fn address(shared: &ConsoleState) -> String {
    format!("127.0.0.1:{}", shared.port())
}

struct Answer {
    status: StatusCode,
    headers: HeaderMap,
    text: String,
}

async fn ask(shared: &Arc<ConsoleState>, method: &str, path: &str, headers: &[(&str, &str)], body: &str) -> Answer {
    let mut request = HttpRequest::builder().method(method).uri(path);
    if !headers.iter().any(|(name, _)| *name == "host") {
        request = request.header("host", address(shared));
    }
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let request = request.body(Body::from(body.to_owned())).unwrap();
    let answer = around(crate::server::routes::with_sign_in(), shared).oneshot(request).await.unwrap();
    let (parts, body) = answer.into_parts();
    let body = axum::body::to_bytes(body, usize::MAX).await.unwrap();
    Answer { status: parts.status, headers: parts.headers, text: String::from_utf8(body.to_vec()).unwrap() }
}

/// The address in the file that the browser opens.
fn link(file: &std::path::Path) -> String {
    let text = std::fs::read_to_string(file).unwrap();
    let key: String = text.split("key=").nth(1).unwrap().chars().take_while(char::is_ascii_alphanumeric).collect();
    format!("/enter?key={key}")
}

async fn entered(shared: &Arc<ConsoleState>, files: &mut Links) -> String {
    let answer =
        ask(shared, "GET", &link(&files.recv().await.unwrap().file), &[("sec-fetch-site", "cross-site")], "").await;
    let cookie = answer.headers[header::SET_COOKIE].to_str().unwrap().to_owned();
    assert!(cookie.starts_with(&shared.cookie_name()), "{cookie}");
    assert!(cookie.ends_with("; Path=/; HttpOnly; SameSite=Strict"), "{cookie}");
    cookie.split(';').next().unwrap().to_owned()
}

#[tokio::test]
async fn a_link_signs_in_one_browser_until_it_signs_out() {
    let (shared, mut files) = console().await;
    let file = files.recv().await.unwrap().file;
    let path = link(&file);
    let answer = ask(&shared, "GET", &path, &[], "").await;
    assert_eq!(answer.status, StatusCode::OK);
    assert!(!file.exists(), "the file with the link is gone");
    let again = ask(&shared, "GET", &path, &[], "").await;
    assert_eq!((again.status, again.headers.get(header::SET_COOKIE)), (StatusCode::FORBIDDEN, None));

    let origin = format!("http://{}", address(&shared));
    assert_eq!(ask(&shared, "POST", "/sign-in", &[("origin", &origin)], "").await.status, StatusCode::OK);
    let cookie = entered(&shared, &mut files).await;
    // The node is not running, and the page explains that.
    let page = ask(&shared, "GET", "/", &[("cookie", &cookie)], "").await;
    assert_eq!(page.status, StatusCode::SERVICE_UNAVAILABLE);
    assert!(page.text.contains("France"), "{}", page.text);

    let own = [("origin", origin.as_str()), ("cookie", cookie.as_str())];
    let without_token = ask(&shared, "POST", "/sign-out", &own, "").await;
    assert_eq!(without_token.status, StatusCode::CONFLICT);
    let field = |name: &str| {
        let value = without_token.text.split(&format!("name=\"{name}\" value=\"")).nth(1).unwrap();
        format!("{name}={}", value.split('"').next().unwrap())
    };
    let left = ask(&shared, "POST", "/sign-out", &own, &["form_token", "request_id"].map(field).join("&")).await;
    assert_eq!(left.status, StatusCode::OK);
    assert_eq!(ask(&shared, "GET", "/", &[("cookie", &cookie)], "").await.status, StatusCode::UNAUTHORIZED);
}

#[tokio::test]
async fn requests_from_other_sites_are_refused() {
    let (shared, mut files) = console().await;
    let cookie = entered(&shared, &mut files).await;
    let own = format!("http://{}", address(&shared));
    let by_name = address(&shared).replace("127.0.0.1", "localhost.example");
    let cases: [(&str, &[(&str, &str)]); 9] = [
        ("GET", &[("host", "comity.example")]),
        ("GET", &[("host", "127.0.0.1:1.example")]),
        ("GET", &[("host", &by_name)]),
        ("GET", &[("sec-fetch-site", "cross-site")]),
        // Another port of this machine is the same site for a browser.
        ("GET", &[("sec-fetch-site", "same-site")]),
        ("POST", &[]),
        ("POST", &[("origin", "null")]),
        ("POST", &[("origin", "http://127.0.0.1:1")]),
        ("POST", &[("origin", &own), ("host", "comity.example")]),
    ];
    for (method, headers) in cases {
        let headers = [headers, &[("cookie", cookie.as_str())]].concat();
        let answer = ask(&shared, method, "/approvals", &headers, "").await;
        assert_eq!(answer.status, StatusCode::FORBIDDEN, "{method} {headers:?}");
        assert!(answer.text.contains("did not come from the console"), "{}", answer.text);
    }
    assert_eq!(ask(&shared, "PUT", "/", &[("cookie", &cookie)], "").await.status, StatusCode::METHOD_NOT_ALLOWED);
}

#[tokio::test]
async fn every_answer_has_the_security_headers() {
    let (shared, mut files) = console().await;
    let cookie = entered(&shared, &mut files).await;
    for (path, headers) in [
        ("/", vec![("cookie", cookie.as_str())]),
        ("/nothing", vec![("cookie", cookie.as_str())]),
        ("/", vec![]),
        ("/console.css", vec![]),
        ("/enter?key=x", vec![]),
        ("/", vec![("host", "comity.example")]),
    ] {
        let answer = ask(&shared, "GET", path, &headers, "").await;
        let policy = answer.headers[header::CONTENT_SECURITY_POLICY].to_str().unwrap();
        assert!(policy.starts_with("default-src 'none';") && !policy.contains("unsafe"), "{path}: {policy}");
        assert!(policy.contains("frame-ancestors 'none'"), "{path}: {policy}");
        assert_eq!(answer.headers[header::CACHE_CONTROL], "no-store", "{path}");
        assert_eq!(answer.headers[header::X_CONTENT_TYPE_OPTIONS], "nosniff", "{path}");
    }
}

#[tokio::test]
async fn typed_values_are_kept_after_a_session_ends() {
    let (shared, _files) = console().await;
    let own = format!("http://{}", address(&shared));
    let form = "reason=%22%3E%3Cscript%3E%0D%0Atwo+lines%E2%80%AE&with=DE&with=CA";
    let answer = ask(&shared, "POST", "/approvals/A-1?x=1", &[("origin", &own)], form).await;
    assert_eq!(answer.status, StatusCode::UNAUTHORIZED);
    for kept in [
        "action=\"/approvals/A-1\"",
        // Exactly as typed: characters that reorder text are not replaced in values that are sent back.
        "name=\"reason\" value=\"&#34;&#62;&#60;script&#62;\ntwo lines\u{202E}\"",
        "name=\"with\" value=\"DE\"",
        "name=\"with\" value=\"CA\"",
    ] {
        assert!(answer.text.contains(kept), "{kept} in\n{}", answer.text);
    }
}

#[tokio::test]
async fn the_browser_language_is_used_until_another_is_chosen() {
    let (shared, _files) = console().await;
    let french = ask(&shared, "GET", "/", &[("accept-language", "fr-CA,fr;q=0.9,en;q=0.8")], "").await;
    assert!(french.text.contains("lang=\"fr\"") && french.text.contains("Vous êtes déconnecté"), "{}", french.text);
    let chosen = ask(&shared, "GET", "/language?code=en&from=%2Fapprovals", &[("accept-language", "fr")], "").await;
    assert_eq!(chosen.headers[header::LOCATION], "/approvals");
    let cookie = chosen.headers[header::SET_COOKIE].to_str().unwrap().split(';').next().unwrap().to_owned();
    let english = ask(&shared, "GET", "/", &[("accept-language", "fr"), ("cookie", &cookie)], "").await;
    assert!(english.text.contains("You are signed out"), "{}", english.text);
    for elsewhere in ["%2F%2Fcomity.example", "https%3A%2F%2Fcomity.example", "%2F%5Ccomity.example"] {
        let answer = ask(&shared, "GET", &format!("/language?code=fr&from={elsewhere}"), &[], "").await;
        assert_eq!(answer.headers[header::LOCATION], "/", "{elsewhere}");
    }
}

#[tokio::test]
async fn a_forwarded_port_works_but_only_with_its_own_origin() {
    let (shared, _files) = console().await;
    for (origin, status) in
        [("http://localhost:8080", StatusCode::OK), ("http://localhost:8081", StatusCode::FORBIDDEN)]
    {
        let headers = [("host", "localhost:8080"), ("origin", origin)];
        assert_eq!(ask(&shared, "POST", "/sign-in", &headers, "").await.status, status, "{origin}");
    }
}

#[tokio::test]
async fn a_form_that_is_too_long_is_read_to_its_end_and_the_answer_names_the_limit() {
    let sent = Arc::new(std::sync::atomic::AtomicUsize::new(0));
    let counter = Arc::clone(&sent);
    let chunks = (0..30).map(move |_| {
        counter.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        Ok::<_, std::io::Error>(vec![b'a'; 1_000_000])
    });
    let answer = read_form(&HeaderMap::new(), Body::from_stream(futures::stream::iter(chunks)), Language::English)
        .await
        .err()
        .unwrap();
    assert_eq!(answer.status(), StatusCode::PAYLOAD_TOO_LARGE);
    assert_eq!(sent.load(std::sync::atomic::Ordering::Relaxed), 30);
    let page = axum::body::to_bytes(answer.into_body(), usize::MAX).await.unwrap();
    assert!(String::from_utf8_lossy(&page).contains(&format!("at most {} MiB", FORM_MAX_BYTES >> 20)));
}
