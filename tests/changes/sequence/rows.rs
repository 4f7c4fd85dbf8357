//! The rows that a release must have, and the checks that it is healthy.

use rqchart_tests::bulk;
use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::credentials::CLIENT_SERVICE;
use rqchart_tests::workload::checks::{self, SETTLING, eventually, require};
use rqchart_tests::workload::client::{Client, pod_address};
use rqchart_tests::workload::namespace::Namespace;
use rqchart_tests::writer::Writer;

use crate::generator::sequences::{ONE_VOTER, PAUSE, Setup};
use crate::report::Ending;

#[derive(Default)]
pub struct Rows {
    pub writer: Writer,
    /// Whether a command since the last check has said that it deletes the data.
    pub may_be_lost: bool,
    has_bulk: bool,
}

pub fn client<'a>(namespace: &'a Namespace, setup: &Setup) -> Outcome<Client<'a>> {
    Client::plain(namespace, CLIENT_SERVICE.to_owned()).with_access(&setup.values())
}

impl Rows {
    /// Checks the pods of a release, and its rows unless it is paused.
    pub fn check(&mut self, namespace: &Namespace, setup: &Setup) -> Result<(), (Ending, String)> {
        let false_success = |failure| (Ending::FalseSuccess, format!("{failure}"));
        eventually(SETTLING, || has_its_pods(namespace, setup)).map_err(false_success)?;
        if setup.has(PAUSE) {
            return Ok(());
        }
        let mut client = client(namespace, setup).map_err(false_success)?;
        let present = eventually(SETTLING, || {
            client.create_empty_table()?;
            client.rows(client.service()?)
        });
        let (present, expected) = (checks::ids(&present.map_err(false_success)?), self.writer.acknowledged());
        let missing = expected.difference(&present).count();
        if missing > 0 && !self.may_be_lost {
            return Err((Ending::LostRows, format!("{missing} of {} acknowledged rows are missing", expected.len())));
        }
        self.writer.forget(|id| !present.contains(&id));
        if self.may_be_lost || !self.has_bulk {
            bulk::fill(|statement| eventually(SETTLING, || client.execute(client.service()?, statement)))
                .map_err(false_success)?;
        }
        (self.may_be_lost, self.has_bulk) = (false, true);
        checks::database_is_whole(&client, &self.writer).map_err(false_success)?;
        client.timeout = SETTLING;
        let check = |pod: &_| bulk::check(|query| client.send(pod_address(pod)?, "/db/query?level=none", query));
        eventually(SETTLING, || checks::nodes(namespace)?.iter().try_for_each(check))
            .map_err(|failure| (Ending::LostRows, failure.to_string()))
    }
}

/// Counts the pods by the values, because a StatefulSet without pods is Ready, too.
fn has_its_pods(namespace: &Namespace, setup: &Setup) -> Outcome {
    let voters = if setup.has(ONE_VOTER) { 1 } else { 3 };
    let readers = usize::from(setup.has("readers") || setup.has("autoscaling"));
    let (wanted, found) = (if setup.has(PAUSE) { 0 } else { voters + readers }, checks::nodes(namespace)?);
    require(found.len() == wanted, || format!("there are {} pods instead of {wanted}", found.len()))?;
    require(found.iter().all(checks::is_ready), || "a pod isn't Ready".to_owned())
}
