//! One name at a time through `comity screen --serve`, in turns with its health route.

use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::TcpStream;
use std::process::{Child, Command, Stdio};
use std::time::Instant;

use comity_bench::measure::micros;
use comity_bench::report::percentile;
use comity_tests::Problem;
use comity_tests::memory::peak_rss_mib;
use serde_json::{Value, json};

pub(super) fn measure(mut screen: Command, names: &[String]) -> Result<String, Problem> {
    let mut service = screen.args(["--serve", "127.0.0.1:0", "-o", "json"]).stdout(Stdio::piped()).spawn()?;
    let measured = ask_all(&mut service, names);
    service.kill()?;
    service.wait()?;
    measured
}

fn ask_all(service: &mut Child, names: &[String]) -> Result<String, Problem> {
    let mut printed = serde_json::Deserializer::from_reader(service.stdout.as_mut().ok_or("no output")?).into_iter();
    let shown: Value = printed.next().ok_or("the service has not started")??;
    let address = shown.get("address").and_then(Value::as_str).ok_or("no address")?;
    let mut stream = BufReader::new(TcpStream::connect(address.trim_start_matches("http://"))?);
    let (mut matches, mut health) = (Vec::new(), Vec::new());
    for name in names {
        let body = json!({"queries": {"q": {"schema": "LegalEntity", "properties": {"name": name}}}});
        matches.extend(ask(&mut stream, "POST /match/default", &body.to_string())?);
        health.extend(ask(&mut stream, "GET /healthz", "")?);
    }
    let [matches, health] = [matches, health].map(|mut times| {
        times.sort_unstable();
        format!("{} answers, median {} us, p99 {} us", times.len(), percentile(&times, 0.5), percentile(&times, 0.99))
    });
    Ok(format!("service in {:.0} MiB: /match {matches}; /healthz {health}", peak_rss_mib(service.id())))
}

/// The microseconds until the whole answer is read. `None` for a refusal.
fn ask(stream: &mut BufReader<TcpStream>, route: &str, body: &str) -> Result<Option<u64>, Problem> {
    let request = format!("{route} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {}\r\n\r\n{body}", body.len());
    let (begin, mut head) = (Instant::now(), String::new());
    stream.get_mut().write_all(request.as_bytes())?;
    while stream.read_line(&mut head)? > "\r\n".len() {}
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")).ok_or("no answer")?;
    stream.read_exact(&mut vec![0; length.parse()?])?;
    Ok(head.starts_with("HTTP/1.1 200").then(|| micros(begin.elapsed())))
}
