//! Finds how long a schedule of a CronJob can go without a run.

/// The minutes of a day.
pub(crate) const DAY: u32 = 24 * 60;

const MONTHS: &[&str] = &["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const WEEKDAYS: &[&str] = &["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];
const DAYS_OF_MONTHS: [u32; 12] = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/// Returns the longest time between two runs, in minutes. `None` if the schedule can't be read or runs less than once a year.
pub fn longest_gap(schedule: &str) -> Option<u32> {
    if let Some(duration) = schedule.strip_prefix("@every ") {
        return rqchart_core::settings::Duration::new(duration)?.as_millis().div_ceil(60_000).max(1).try_into().ok();
    }
    let schedule = match schedule {
        "@hourly" => "0 * * * *",
        "@daily" | "@midnight" => "0 0 * * *",
        "@weekly" => "0 0 * * 0",
        "@monthly" => "0 0 1 * *",
        "@yearly" | "@annually" => "0 0 1 1 *",
        fields => fields,
    };
    let [minute, hour, day, month, weekday] = schedule.split_whitespace().collect::<Vec<_>>()[..] else { return None };
    let (minutes, hours) = (values(minute, 0, 59, &[])?, values(hour, 0, 23, &[])?);
    let (days, months, weekdays) =
        (values(day, 1, 31, &[])?, values(month, 1, 12, MONTHS)?, values(weekday, 0, 6, WEEKDAYS)?);
    // If both kinds of days are limited, each of them counts.
    let needs_both = [day, weekday].iter().any(|field| matches!(*field, "*" | "?" | "*/1"));
    // In seven years without leap days, each date falls on each day of the week.
    let dates = (0..7)
        .flat_map(|_| (1..).zip(DAYS_OF_MONTHS))
        .flat_map(|(month, days)| (1..=days).map(move |day| (month, day)));
    let runs_on = |(number, (month, day)): &(u32, (u32, u32))| {
        let (is_day, is_weekday) = (days.contains(day), weekdays.contains(&(number % 7)));
        months.contains(month) && if needs_both { is_day && is_weekday } else { is_day || is_weekday }
    };
    let dates: Vec<_> = (0..).zip(dates).filter(runs_on).map(|(number, _)| number).collect();
    let times: Vec<_> = hours.iter().flat_map(|hour| minutes.iter().map(move |minute| hour * 60 + minute)).collect();
    let widest = |list: &[u32]| list.windows(2).map(|pair| pair[1] - pair[0]).max();
    let overnight = widest(&dates)? * DAY - (times.last()? - times.first()?);
    Some(overnight.max(widest(&times).unwrap_or(0)))
}

/// Returns the numbers that a field stands for, in order. `names` are those of the numbers from `min` on.
fn values(field: &str, min: u32, max: u32, names: &[&str]) -> Option<Vec<u32>> {
    let number = |text: &str| {
        let named = || (min..).zip(names).find(|(_, name)| name.eq_ignore_ascii_case(text)).map(|(number, _)| number);
        text.parse().ok().or_else(named).filter(|number| (min..=max).contains(number))
    };
    let mut values = std::collections::BTreeSet::new();
    for item in field.split(',') {
        let (range, step) = item.split_once('/').map_or((item, None), |(range, step)| (range, Some(step)));
        let (first, last) = match range.split_once('-') {
            _ if matches!(range, "*" | "?") => (min, max),
            Some((first, last)) => (number(first)?, number(last)?),
            None => (number(range)?, if step.is_some() { max } else { number(range)? }),
        };
        values.extend((first..=last).step_by(step.map_or(Some(1), |step| step.parse().ok().filter(|step| *step > 0))?));
    }
    Some(values.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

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
