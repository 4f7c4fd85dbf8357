//! All code that exists only for programs written against a released version. docs/stability.md has the promise.
//!
//! Each module here is re-exported at its older path.

pub(crate) mod open_file;

use crate::Chart;
use crate::values::Merged;

/// Older names of modules.
pub(crate) mod modules {

    macro_rules! renamed {
    ($($old:ident, $new:path, $note:literal;)*) => {$(
        #[deprecated(note = $note)]
        #[doc(hidden)]
        pub mod $old {
            pub use $new::*;
        }
    )*};
}

    renamed! {
        layers, crate::values, "use `values`";
        manifest, crate::objects, "use `objects`";
        placed, crate::input, "use `input`";
    }
    #[cfg(feature = "package")]
    renamed! {
        package, crate::archive, "use `archive`";
    }
}

pub(crate) mod input {
    pub use crate::findings::{locate as place, locate_all as located};
}

pub(crate) mod diff {
    pub use crate::diff::{DocumentChange as Fate, SettingEffect as Consequence};
}

/// Older paths of [`parse_text`](crate::objects::parse_text) and [`is_manifests`](crate::objects::is_manifests).
pub mod stream {
    pub use crate::objects::{is_manifests, parse_text as read};
}

#[expect(deprecated)]
impl From<&rqchart_core::values::Values> for Merged<'_> {
    fn from(values: &rqchart_core::values::Values) -> Self {
        values.to_json().into()
    }
}

impl Chart {
    /// Returns the built-in chart without its examples and documentation. It renders the same.
    ///
    /// ```
    /// # use rqchart::Chart;
    /// let (whole, bare) = (Chart::embedded(), Chart::bare());
    /// assert!(whole.files().count() > bare.files().count());
    /// assert!(whole.templates().eq(bare.templates()) && whole.scripts().eq(bare.scripts()));
    /// ```
    pub fn bare() -> Self {
        Self::built_in(crate::chart::SOURCES.iter().copied())
    }
}
