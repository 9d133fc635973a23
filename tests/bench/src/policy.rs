//! Release decisions: how many a second, how soon an applied policy takes effect, and what one changed record costs.

mod changes;
mod decisions;

use clap::ValueEnum;
use comity_bench::command_line::PolicyOptions;
use comity_bench::report::Row;
use comity_tests::Problem;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Case {
    Decide,
    Apply,
    One,
}

pub(super) async fn run(options: &PolicyOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let case = options.options.case.as_deref().map(|case| Case::from_str(case, true)).transpose()?;
    let wanted = |this: Case| case.is_none_or(|case| case == this);
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    if wanted(Case::Decide) {
        let (measured, line) = decisions::run(options.options.seconds)?;
        rows.extend(measured);
        lines.push(line);
    }
    if wanted(Case::Apply) {
        rows.extend(Box::pin(changes::apply(options.records as usize)).await?);
    }
    if wanted(Case::One) {
        let million = options.million.then_some(1_000_000);
        for records in [10_000, 100_000].into_iter().chain(million) {
            let (row, line) = Box::pin(changes::one(records)).await?;
            rows.push(row);
            lines.push(line);
        }
    }
    Ok((rows, lines))
}
