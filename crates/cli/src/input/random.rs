//! Random passwords. Only commands that make Secrets use them; rendering is reproducible.

use rqchart_core::settings::Password;

use crate::failure::Failure;

/// Returns a password with 160 random bits, which needs no quotes in a shell, in YAML or in a URL.
pub(crate) fn password() -> Result<Password, Failure> {
    let mut bytes = [0_u8; 20];
    getrandom::fill(&mut bytes).map_err(|error| Failure::new(format!("the system has no random numbers: {error}")))?;
    let text: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
    Ok(Password::new(text).expect("hexadecimal digits are printable"))
}
