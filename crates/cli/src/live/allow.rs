//! The ids of `--allow`: codes of warnings about the values, and obstacles.

use rqchart_core::diagnostic::Code;
use rqchart_live::Obstacle;

pub(crate) fn parse(id: &str) -> Result<String, String> {
    if is_obstacle(id) || Code::from_name(id).is_some() {
        return Ok(id.to_owned());
    }
    Err(format!("write the code of a warning, or one of {}", Obstacle::allowable().collect::<Vec<_>>().join(", ")))
}

fn is_obstacle(id: &str) -> bool {
    Obstacle::allowable().any(|known| known == id)
}

pub(crate) fn codes(ids: &[String]) -> Vec<Code> {
    ids.iter().filter_map(|id| Code::from_name(id)).collect()
}

pub(crate) fn obstacles(ids: &[String]) -> Vec<String> {
    ids.iter().filter(|id| is_obstacle(id)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hiding_a_warning_accepts_no_risk() {
        assert_eq!(Obstacle::allowable().find(|id| Code::from_name(id).is_some()), None);
    }
}
