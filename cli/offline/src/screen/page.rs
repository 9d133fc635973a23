//! The page of `--serve`: a form for one name or a file, which returns the report.

mod form;
mod guard;

use std::collections::BTreeMap;
use std::io::Write as _;
use std::sync::Arc;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::middleware::from_fn_with_state;
use axum::response::{Html, IntoResponse as _, Response};
use axum::routing::get;
use comity_import::spreadsheet::parse_map;
use comity_names::MATCHER_VERSION;
use comity_screen::html::{self, FormPage};
use comity_screen::{FileSettings, Heading, SPREADSHEET_ADVICE, TypedCustomer};
use tempfile::NamedTempFile;
use tokio::sync::{Semaphore, watch};

use self::form::{FILE_MAX_MB, Form};
use super::customers::{Customers, open_file};
use super::receipts::Receipts;
use super::routes::Served;
use super::run;
use crate::failure::Failure;
use crate::output::{Format, Output};

/// How many forms are read and screened at once. Others wait.
const FORMS_MAX: usize = 4;

struct Page {
    served: watch::Receiver<Served>,
    receipts: Option<Receipts>,
    turns: Arc<Semaphore>,
}

pub(super) fn router(served: watch::Receiver<Served>, hosts: &[String], receipts: Option<Receipts>) -> Router {
    Router::new()
        .route("/", get(async |State(page): State<Arc<Page>>| page.form(None, &BTreeMap::new())).post(send))
        .route_layer(from_fn_with_state(Arc::from(hosts), guard::guard))
        .with_state(Arc::new(Page { served, receipts, turns: Arc::new(Semaphore::new(FORMS_MAX)) }))
}

async fn send(State(page): State<Arc<Page>>, request: Request) -> Response {
    let turn = Arc::clone(&page.turns).acquire_owned().await;
    let form = match Form::read(request).await {
        Ok(form) => form,
        Err(error) => return (error.status(), page.form(Some(&error.to_string()), &BTreeMap::new())).into_response(),
    };
    let work = move || {
        let _turn = turn;
        let refused =
            |failure: Failure| (StatusCode::UNPROCESSABLE_ENTITY, page.form(Some(failure.message()), &form.typed));
        page.answer(&form).map(Html).map_err(refused).into_response()
    };
    tokio::task::spawn_blocking(work).await.unwrap_or_else(|_| StatusCode::INTERNAL_SERVER_ERROR.into_response())
}

impl Page {
    fn form(&self, problem: Option<&str>, typed: &BTreeMap<String, String>) -> Response {
        let (served, has_receipts) = (self.served.borrow(), self.receipts.is_some());
        let (warnings, lists) = (&served.warnings, served.service.screening().lists());
        let page = FormPage { problem, typed, warnings, lists, file_max_mb: FILE_MAX_MB, has_receipts };
        html::render(&page).map(Html).map_err(|_| StatusCode::INTERNAL_SERVER_ERROR).into_response()
    }

    fn answer(&self, form: &Form) -> Result<String, Failure> {
        let Some((name, bytes)) = &form.file else {
            let one = TypedCustomer::of_form(&form.typed).map_err(Failure::usage)?;
            return self.report(Customers::One(one.row()), one.in_words(), FileSettings::default());
        };
        let parse = |(name, bytes): &(String, Vec<u8>)| {
            parse_map(bytes).map_err(|error| Failure::error(format!("{name}: {error}.")))
        };
        let settings = FileSettings { map: form.map.as_ref().map(parse).transpose()?, ..FileSettings::default() };
        let unseen = &mut Output::captured().0;
        // The readers open a file several times. Only this user can read it, and it is deleted on return.
        let file = NamedTempFile::new().and_then(|mut file| file.write_all(bytes).map(|()| file));
        let file = file.map_err(Failure::unwritable(&std::env::temp_dir()))?;
        let mut open = || open_file(file.path(), &settings, MATCHER_VERSION, unseen);
        let customers = open().and_then(Customers::ensure_names).and_then(|()| open()).map_err(|failure| {
            let problem = failure.message().replace(&file.path().display().to_string(), name);
            let advice = if form.map.is_some() { "correct the map or the file" } else { SPREADSHEET_ADVICE };
            Failure::error(format!("{problem}. Please {advice}."))
        })?;
        self.report(customers, name.clone(), settings)
    }

    fn report(&self, customers: Customers, screened: String, settings: FileSettings) -> Result<String, Failure> {
        let Served { service, warnings, .. } = self.served.borrow().clone();
        let at = comity_system::now();
        let receipt = self.receipts.as_ref().map(|it| it.begin(service.screening(), None, (at, settings)));
        let too_old = service.screening().lists().iter().filter_map(|list| list.overage(&[], at)).collect();
        let heading = Heading { at, screened, warnings, too_old };
        let (mut output, written) = Output::captured();
        output.set(Format::Html, false);
        // A report says itself how its screening has ended.
        match (
            run::screen(customers, service.screening(), receipt.transpose()?, heading, false, &mut output),
            written.out(),
        ) {
            (Err(failure), report) if report.is_empty() => Err(failure),
            (_, report) => Ok(report),
        }
    }
}
