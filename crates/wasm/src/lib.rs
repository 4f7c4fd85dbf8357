//! rqchart in the browser: the engine of the configurator. The functions of [`api`] take and return JSON, and also run natively.
//!
//! ```
//! use serde_json::{Value, json};
//!
//! let request = json!({ "release": { "name": "rqdb", "namespace": "db" }, "text": "replicas: 5" });
//! let preview: Value = rqchart_wasm::api::preview(&request.to_string()).parse().unwrap();
//! assert_eq!(preview["summary"]["quorum"], 3);
//! assert_eq!(preview["capacity"]["text"], "1.4 GB");
//! ```

pub mod api;
#[cfg(target_arch = "wasm32")]
pub mod bindings;
