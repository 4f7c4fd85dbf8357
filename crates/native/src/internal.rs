//! Items that only the other crates of this workspace use. They can change in any release.

pub use crate::values::secrets::mask_secrets;

pub mod views {
    pub use crate::objects::views::*;
}
