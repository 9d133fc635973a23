//! Dates as lists, spreadsheets and people write them: `07 Feb 1944`, `1944-02-07`, `Feb 1961`, `circa 1961`, `1960 to 1962`, `7/2/61`, `22660`.
//!
//! For an ambiguous date the user is asked, or it goes into the notes as text. So do years of other calendars, such as 1340 (Iran) and
//! 昭和36年 (Japan).

mod claim;
mod day_order;
mod months;
mod numbers;
mod parts;
mod saved;
mod typed;

pub(crate) use self::claim::{approximate, day_first, is_circa, of_parts, parse, strip_circa, with_remark};
pub(crate) use self::day_order::DayOrderClues;
pub use self::day_order::{DayOrder, UnknownDayOrder};
pub(crate) use self::months::{any_month, month};
pub(crate) use self::numbers::{is_serial, of_serial};
pub(crate) use self::parts::{FIRST_YEAR, LAST_YEAR};
pub(crate) use self::saved::{in_any_order, parse_saved_birth_date, parse_saved_listing_date};
pub use self::typed::typed_date;
