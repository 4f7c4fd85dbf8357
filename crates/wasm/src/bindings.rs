//! JavaScript bindings: one line for each function of `api`.

use wasm_bindgen::prelude::{JsError, wasm_bindgen};

use crate::api;

/// Makes a panic throw its message as a string. Functions throw an `Error` instead. After a panic the instance must not be used
/// again.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| wasm_bindgen::throw_val(panic.to_string().into())));
}

/// See [`crate::api::about`].
#[wasm_bindgen]
pub fn about() -> String {
    api::about()
}

macro_rules! text_functions {
    ($($name:ident)*) => {$(
        #[doc = concat!("See [`crate::api::", stringify!($name), "`].")]
        #[wasm_bindgen]
        pub fn $name(request: &str) -> String {
            api::$name(request)
        }
    )*};
}

text_functions! {
    preview
    sizes
    commands
    edit
    nest
    locate
    manifests
    origins
    diff
    share
    offer
    conceal
    open
    simulator
    scenarios
    play
    scorecard
    lint
    trial
    load
    defaults
    decode
    parse
    attach
    attached
    plan
    running
    convert
    installation
    logins
    secrets
}

macro_rules! byte_functions {
    ($($name:ident)*) => {$(
        #[doc = concat!("See [`crate::api::", stringify!($name), "`].")]
        #[wasm_bindgen]
        pub fn $name(request: &str) -> Result<Vec<u8>, JsError> {
            api::$name(request).map_err(|error| JsError::new(&error))
        }
    )*};
}

byte_functions! {
    pack
    zip
}
