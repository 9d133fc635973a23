//! One screening, from its customers to its receipt and report, for the command and for the page.

use comity_screen::{FileSummary, Heading, ReceiptWriter, Screening};

use super::customers::Customers;
use super::report::Report;
use crate::failure::Failure;
use crate::output::Output;

/// A hit is returned as a failure, for its exit code.
pub(super) fn screen(
    customers: Customers,
    screening: &Screening,
    mut receipt: Option<ReceiptWriter>,
    heading: Heading,
    is_strict: bool,
    output: &mut Output,
) -> Result<(), Failure> {
    let (bar, folder) =
        (customers.progress_bar(output), receipt.as_ref().map(|it| it.folder().to_owned()).unwrap_or_default());
    let mut report = Report::begin(output, screening, heading, receipt.as_ref())?;
    let screened = customers.screen(screening, &bar, |answers| {
        if let Some(receipt) = &mut receipt {
            answers.iter_mut().try_for_each(|answer| receipt.add(answer)).map_err(Failure::unwritable(&folder))?;
        }
        report.add(answers)
    });
    // INVARIANT: only a screening that reached the end of its file has a receipt.
    match screened {
        Ok(file) => {
            let receipt = receipt.map(|receipt| receipt.finish(&file.left_out)).transpose();
            report.finish(&file, receipt.map_err(Failure::unwritable(&folder)), is_strict)
        }
        Err(failure) => report.finish(&FileSummary::default(), Err(failure), is_strict),
    }
}
