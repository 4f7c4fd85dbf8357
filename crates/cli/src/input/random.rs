//! Random passwords. Only commands that make Secrets use them; rendering is reproducible.

use rqchart_core::settings::Password;

use crate::failure::Failure;

pub(crate) fn password() -> Result<Password, Failure> {
    let mut bytes = [0_u8; 20];
    getrandom::fill(&mut bytes).map_err(|error| Failure::new(format!("the system has no random numbers: {error}")))?;
    Ok(rqchart::internal::users::password(bytes))
}
