//! Parses the schedule of a CronJob, and finds how long it can go without a run.

use std::collections::BTreeSet;

use crate::settings::Duration;

/// The minutes of a day.
pub const DAY: u32 = 24 * 60;

const MONTHS: &[&str] = &["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const WEEKDAYS: &[&str] = &["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];
const DAYS_OF_MONTHS: [u32; 12] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/// One of the five fields of a schedule.
pub(crate) struct Field {
    pub(crate) name: &'static str,
    min: u32,
    max: u32,
    /// The words that cron accepts for the numbers from `min` on.
    pub(crate) words: &'static [&'static str],
}

const FIELDS: &[Field; 5] = &[
    Field { name: "minute", min: 0, max: 59, words: &[] },
    Field { name: "hour", min: 0, max: 23, words: &[] },
    Field { name: "day of the month", min: 1, max: 31, words: &[] },
    Field { name: "month", min: 1, max: 12, words: MONTHS },
    Field { name: "day of the week", min: 0, max: 6, words: WEEKDAYS },
];

/// A reason why a schedule can't be parsed.
pub(crate) enum ScheduleError<'a> {
    /// It doesn't have five fields, or a step isn't a positive number.
    Syntax,
    UnknownValue(&'static Field, &'a str),
    ReversedRange(&'static Field, &'a str),
}

/// A schedule with five fields, or a word for one.
pub(crate) struct Schedule<'a> {
    minutes: BTreeSet<u32>,
    hours: BTreeSet<u32>,
    days: BTreeSet<u32>,
    months: BTreeSet<u32>,
    weekdays: BTreeSet<u32>,
    /// If both the day of the month and the day of the week are limited, a date needs to match only one of them.
    needs_both_days: bool,
    /// The field of the months, as it was written.
    pub(crate) months_text: &'a str,
}

impl<'a> Schedule<'a> {
    pub(crate) fn parse(text: &'a str) -> Result<Self, Vec<ScheduleError<'a>>> {
        let text = match text {
            "@hourly" => "0 * * * *",
            "@daily" | "@midnight" => "0 0 * * *",
            "@weekly" => "0 0 * * 0",
            "@monthly" => "0 0 1 * *",
            "@yearly" | "@annually" => "0 0 1 1 *",
            fields => fields,
        };
        let texts: Vec<_> = text.split_whitespace().collect();
        let [_, _, day, months_text, weekday] = texts[..] else { return Err(vec![ScheduleError::Syntax]) };
        let mut errors = Vec::new();
        let [minutes, hours, days, months, weekdays] = std::array::from_fn(|index| {
            let items = texts[index].split(',').map(|item| FIELDS[index].numbers(item));
            items.filter_map(|item| item.map_err(|error| errors.push(error)).ok()).flatten().collect()
        });
        if !errors.is_empty() {
            return Err(errors);
        }
        let needs_both_days = [day, weekday].iter().any(|field| matches!(*field, "*" | "?" | "*/1"));
        Ok(Self { minutes, hours, days, months, weekdays, needs_both_days, months_text })
    }

    /// Returns its first day of the month, if the job never runs because none of its months has that day.
    pub(crate) fn impossible_day(&self) -> Option<u32> {
        let day = *self.days.first()?;
        // February has 29 days in a leap year.
        let has_day = |(month, days): (u32, u32)| self.months.contains(&month) && day <= days.max(29);
        (self.needs_both_days && !(1..).zip(DAYS_OF_MONTHS).any(has_day)).then_some(day)
    }

    fn runs_on(&self, (month, day): (u32, u32), weekday: u32) -> bool {
        let (is_day, is_weekday) = (self.days.contains(&day), self.weekdays.contains(&weekday));
        self.months.contains(&month) && if self.needs_both_days { is_day && is_weekday } else { is_day || is_weekday }
    }
}

impl Field {
    /// Returns the numbers that an item such as `1-10/2` stands for.
    fn numbers<'a>(&'static self, item: &'a str) -> Result<Vec<u32>, ScheduleError<'a>> {
        let number = |text: &'a str| {
            let word = || (self.min..).zip(self.words).find(|(_, word)| word.eq_ignore_ascii_case(text));
            let number = text.parse().ok().or_else(|| word().map(|(number, _)| number));
            number.filter(|it| (self.min..=self.max).contains(it)).ok_or(ScheduleError::UnknownValue(self, text))
        };
        let (range, step) = item.split_once('/').map_or((item, None), |(range, step)| (range, Some(step)));
        let (first, last) = match range.split_once('-') {
            _ if matches!(range, "*" | "?") => (self.min, self.max),
            Some((first, last)) => (number(first)?, number(last)?),
            None => (number(range)?, if step.is_some() { self.max } else { number(range)? }),
        };
        if first > last {
            return Err(ScheduleError::ReversedRange(self, range));
        }
        let step = step.unwrap_or("1").parse().ok().filter(|step| *step > 0).ok_or(ScheduleError::Syntax)?;
        Ok((first..=last).step_by(step).collect())
    }
}

/// Returns the longest time between two runs, in minutes. `None` if the schedule can't be read or runs less than once a year.
pub fn longest_gap(schedule: &str) -> Option<u32> {
    if let Some(duration) = schedule.strip_prefix("@every ") {
        return Duration::new(duration)?.as_millis().div_ceil(60_000).max(1).try_into().ok();
    }
    let schedule = Schedule::parse(schedule).ok()?;
    // In seven years without leap days, each date falls on each day of the week.
    let dates = (0..7)
        .flat_map(|_| (1..).zip(DAYS_OF_MONTHS))
        .flat_map(|(month, days)| (1..=days).map(move |day| (month, day)));
    let dates: Vec<_> =
        (0..).zip(dates).filter_map(|(number, date)| schedule.runs_on(date, number % 7).then_some(number)).collect();
    let Schedule { hours, minutes, .. } = &schedule;
    let times: Vec<_> = hours.iter().flat_map(|hour| minutes.iter().map(move |minute| hour * 60 + minute)).collect();
    let widest = |list: &[u32]| list.windows(2).map(|pair| pair[1] - pair[0]).max();
    let overnight = widest(&dates)? * DAY - (times.last()? - times.first()?);
    Some(overnight.max(widest(&times).unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_impossible_if_no_month_has_it() {
        for (text, expected) in [
            ("0 0 30 feb *", Some(30)),
            ("0 0 31 2-6/2 *", Some(31)),
            ("0 0 31 2/2 *", None),
            ("0 0 29 2 *", None),
            ("0 0 30 2 mon", None),
        ] {
            assert_eq!(Schedule::parse(text).ok().unwrap().impossible_day(), expected, "{text}");
        }
    }

    #[test]
    fn the_longest_gap_is_found() {
        for (schedule, expected) in [
            ("* * * * *", Some(1)),
            ("*/25 * * * *", Some(25)),
            ("@hourly", Some(60)),
            ("@every 1h30m", Some(90)),
            ("0  2 ? * *", Some(DAY)),
            ("0 9-17 * * *", Some(16 * 60)),
            ("30 1,23 * * *", Some(22 * 60)),
            ("30 4 * * *", Some(DAY)),
            ("0 2 * * mon-FRI", Some(3 * DAY)),
            ("0 2 1 * 0", Some(7 * DAY)),
            ("@monthly", Some(31 * DAY)),
            ("@yearly", Some(365 * DAY)),
            ("0 0 29 2 *", None),
            ("*/0 * * * *", None),
            ("5-1 * * * *", None),
            ("60 * * * *", None),
            ("daily", None),
        ] {
            assert_eq!(longest_gap(schedule), expected, "{schedule}");
        }
    }
}
