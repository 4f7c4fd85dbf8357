//! The ids of `--allow`: codes and rules of warnings about the values, and ids of preflight checks.

use rqchart_live::Obstacle;

use crate::flags::finding_ids;

pub(crate) fn parse(id: &str) -> Result<String, String> {
    if is_obstacle(id) || finding_ids().any(|known| known == id) {
        return Ok(id.to_owned());
    }
    Err(format!(
        "write the code or rule of a warning, or one of {}",
        Obstacle::allowable().collect::<Vec<_>>().join(", ")
    ))
}

fn is_obstacle(id: &str) -> bool {
    Obstacle::allowable().any(|known| known == id)
}

pub(crate) fn warnings(ids: &[String]) -> Vec<&'static str> {
    finding_ids().filter(|known| ids.iter().any(|id| id == known)).collect()
}

pub(crate) fn obstacles(ids: &[String]) -> Vec<String> {
    ids.iter().filter(|id| is_obstacle(id)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hiding_a_warning_accepts_no_risk() {
        assert_eq!(finding_ids().find(|id| is_obstacle(id)), None);
    }
}
