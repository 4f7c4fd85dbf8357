//! Runs the asynchronous functions of `rqchart-live`.

use crate::failure::Failure;

/// Runs a future on this thread. It doesn't wait for blocking tasks that are left, such as a DNS lookup or a read of the terminal.
pub(crate) fn block_on<T>(future: impl Future<Output = T>) -> Result<T, Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(format!("cannot start: {error}")))?;
    let result = runtime.block_on(future);
    runtime.shutdown_background();
    Ok(result)
}
