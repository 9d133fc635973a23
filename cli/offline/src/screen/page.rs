//! The page of `--serve`: a form for one name or a file, which leads to the report.

mod form;
mod guard;
mod kept_reports;

use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Path, Request, State};
use axum::http::{StatusCode, header};
use axum::middleware::from_fn_with_state;
use axum::response::{Html, IntoResponse as _, Redirect, Response};
use axum::routing::get;
use comity_core::values::canonical::Hex32;
use comity_import::spreadsheet::parse_map;
use comity_import::{ImportError, ensure_text};
use comity_screen::html::{self, FormPage, ReportLinks};
use comity_screen::{Documents, FileSettings, Interface, SPREADSHEET_ADVICE, ScreeningContext, TypedCustomer};
use indicatif::ProgressBar;
use tempfile::NamedTempFile;
use tokio::sync::{Semaphore, watch};

use self::form::{ENCODING, FILE_MAX_MB, Form};
use self::kept_reports::{KeptReport, KeptReports};
use super::customers::{Customers, open_file};
use super::receipts::Receipts;
use super::routes::ServedLists;
use crate::failure::Failure;
use crate::output::Output;

/// How many forms are read and screened at once. Others wait.
const FORMS_MAX: usize = 4;
const HTML: &str = "report.html";
const CSV: &str = "report.csv";

struct Page {
    served: watch::Receiver<ServedLists>,
    receipts: Option<Receipts>,
    turns: Arc<Semaphore>,
    reports: KeptReports,
}

/// Why a form leads to no report.
struct FormRefusal {
    problem: String,
    /// A map that is proposed for its file.
    map: Option<String>,
}

impl From<Failure> for FormRefusal {
    fn from(failure: Failure) -> Self {
        Self { problem: failure.message().to_owned(), map: None }
    }
}

pub(super) fn router(served: watch::Receiver<ServedLists>, hosts: &[String], receipts: Option<Receipts>) -> Router {
    let page = Page { served, receipts, turns: Arc::new(Semaphore::new(FORMS_MAX)), reports: KeptReports::default() };
    Router::new()
        .route("/", get(async |State(page): State<Arc<Page>>| page.form(None, &BTreeMap::new())).post(send))
        .route("/reports/{token}", get(show))
        .route("/reports/{token}/{file}", get(save))
        .route_layer(from_fn_with_state(Arc::from(hosts), guard::guard))
        .with_state(Arc::new(page))
}

async fn send(State(page): State<Arc<Page>>, request: Request) -> Response {
    let turn = Arc::clone(&page.turns).acquire_owned().await;
    let form = match Form::read(request).await {
        Ok(form) => form,
        Err(error) => {
            let refused = FormRefusal { problem: error.to_string(), map: None };
            return (error.status(), page.form(Some(&refused), &BTreeMap::new())).into_response();
        }
    };
    let work = move || {
        let _turn = turn;
        match page.answer(&form) {
            Ok(report) => {
                let address = address(&report.token);
                page.reports.keep(report);
                Redirect::to(&address).into_response()
            }
            Err(refused) => (StatusCode::UNPROCESSABLE_ENTITY, page.form(Some(&refused), &form.typed)).into_response(),
        }
    };
    tokio::task::spawn_blocking(work).await.unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}

fn address(token: &str) -> String {
    format!("/reports/{token}")
}

async fn show(State(page): State<Arc<Page>>, Path(token): Path<String>) -> Response {
    page.reports.get(&token).map_or_else(forgotten, |report| Html(report.shown.clone()).into_response())
}

async fn save(State(page): State<Arc<Page>>, Path((token, file)): Path<(String, String)>) -> Response {
    let Some(report) = page.reports.get(&token) else { return forgotten() };
    let (ending, bytes) = match (file.as_str(), &report.csv) {
        (HTML, _) => ("html", &report.html),
        (CSV, Some(csv)) => ("csv", csv),
        _ => return forgotten(),
    };
    let headers = [
        (header::CONTENT_TYPE, format!("text/{ending}; charset=utf-8")),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{}.{ending}\"", report.file_stem)),
    ];
    (headers, bytes.clone()).into_response()
}

fn forgotten() -> Response {
    let page = html::render(&html::ForgottenPage).map(Html).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR);
    (StatusCode::NOT_FOUND, page).into_response()
}

impl Page {
    fn form(&self, refused: Option<&FormRefusal>, typed: &BTreeMap<String, String>) -> Response {
        let served = self.served.borrow();
        let page = FormPage {
            problem: refused.map(|it| it.problem.as_str()),
            map: refused.and_then(|it| it.map.as_deref()),
            typed,
            warnings: &served.warnings,
            lists: served.service.screening().lists(),
            file_max_mb: FILE_MAX_MB,
            has_receipts: self.receipts.is_some(),
        };
        html::render(&page).map(Html).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR).into_response()
    }

    fn answer(&self, form: &Form) -> Result<KeptReport, FormRefusal> {
        let Some((name, bytes)) = &form.file else {
            let one = TypedCustomer::of_form(&form.typed).map_err(Failure::usage)?;
            return Ok(self.report(Customers::One(Box::new(one.row())), one.in_words(), FileSettings::default())?);
        };
        let parse = |(name, bytes): &(String, Vec<u8>)| {
            parse_map(bytes).map_err(|error| Failure::error(format!("{name}: {error}.")))
        };
        let without_map = FileSettings { encoding: form.typed.get(ENCODING).cloned(), ..FileSettings::default() };
        let settings = FileSettings { map: form.map.as_ref().map(parse).transpose()?, ..without_map.clone() };
        // The readers open a file several times. Only this user can read it, and it is deleted on return.
        let file = NamedTempFile::new().and_then(|mut file| file.write_all(bytes).map(|()| file));
        let file = file.map_err(Failure::unwritable(&std::env::temp_dir()))?;
        let open = |settings: &FileSettings| open_file(file.path(), settings, None, &mut Output::captured().0);
        let with_name = |message: &str| message.replace(&file.path().display().to_string(), name);
        let encoding = settings.encoding.as_deref().map(str::parse).transpose().map_err(Failure::usage)?;
        if let Err(error @ ImportError::Encoding { .. }) = ensure_text(file.path(), encoding) {
            return Err(FormRefusal { problem: format!("{} below.", with_name(&error.to_string())), map: None });
        }
        let refused = |failure: Failure| {
            let problem = with_name(failure.message());
            let advice = if form.map.is_some() { "correct the map or the file" } else { SPREADSHEET_ADVICE };
            let map = open(&without_map).and_then(Customers::propose_map).ok();
            FormRefusal { problem: format!("{problem}. Please {advice}."), map }
        };
        let customers = open(&settings).and_then(Customers::ensure_names).and_then(|()| open(&settings));
        Ok(self.report(customers.map_err(refused)?, name.clone(), settings)?)
    }

    fn report(&self, customers: Customers, screened: String, settings: FileSettings) -> Result<KeptReport, Failure> {
        let ServedLists { service, max_ages, warnings, about_proof, .. } = self.served.borrow().clone();
        let screening = service.screening();
        let mut random = [0; 32];
        getrandom::fill(&mut random).map_err(Failure::error)?;
        let token = Hex32(random).to_string();
        let at = comity_system::now();
        let receipt = self.receipts.as_ref().map(|it| it.begin(screening, None, (at, settings))).transpose()?;
        let heading = ScreeningContext {
            file_sha256: customers.sha256(),
            warnings: [about_proof, warnings].concat(),
            ..ScreeningContext::new(at, Interface::Page, screened, screening.lists(), &max_ages)
        };
        let mut documents = Documents::new(screening, heading, receipt.as_ref());
        let ended = customers.screen_with_receipt(screening, &ProgressBar::hidden(), receipt, |answers| {
            documents.add(answers).map_err(Failure::error)
        });
        // A report says itself how its screening has ended.
        let finished = documents.finish(ended.map_err(|failure| failure.message().to_owned()));
        let link = |file: &str| format!("{}/{file}", address(&token));
        let links = ReportLinks { html: link(HTML), csv: finished.csv.is_some().then(|| link(CSV)) };
        Ok(KeptReport {
            file_stem: finished.file_stem(),
            shown: finished.html(Some(&links)).map_err(Failure::error)?.into(),
            html: finished.html(None).map_err(Failure::error)?.into(),
            csv: finished.csv.map(Into::into),
            token,
        })
    }
}
