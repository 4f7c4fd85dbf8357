//! Converts between a type in memory and its stored form, so that renaming a field can't change a format.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use serde_json::Value;

/// A type that a revision stores as another type.
pub trait Storable {
    /// The type in the stored format.
    type Stored;

    /// Converts to the stored format.
    fn store(&self) -> Self::Stored;

    /// Converts from the stored format.
    fn load(stored: Self::Stored) -> Self;
}

/// Implements [`Storable`] for types that are stored as they are.
macro_rules! stored_as_is {
    ($($type:ty),*) => {$(
        impl Storable for $type {
            type Stored = Self;

            fn store(&self) -> Self {
                Clone::clone(self)
            }

            fn load(stored: Self) -> Self {
                stored
            }
        }
    )*};
}

stored_as_is!(bool, u32, u64, usize, String, PathBuf, Value);

impl<T: Storable> Storable for Option<T> {
    type Stored = Option<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.as_ref().map(T::store)
    }

    fn load(stored: Self::Stored) -> Self {
        stored.map(T::load)
    }
}

impl<T: Storable> Storable for Vec<T> {
    type Stored = Vec<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(T::store).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(T::load).collect()
    }
}

impl<T: Storable + Ord> Storable for BTreeSet<T> {
    type Stored = Vec<T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(T::store).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(T::load).collect()
    }
}

impl<T: Storable> Storable for BTreeMap<String, T> {
    type Stored = BTreeMap<String, T::Stored>;

    fn store(&self) -> Self::Stored {
        self.iter().map(|(key, value)| (key.clone(), value.store())).collect()
    }

    fn load(stored: Self::Stored) -> Self {
        stored.into_iter().map(|(key, value)| (key, T::load(value))).collect()
    }
}

/// Defines the stored form of an enum or a struct, and implements [`Storable`] for it.
///
/// `[omit TEST]` leaves a key out if it passes the test. The fields after `..` aren't stored, and get these values.
/// The caller imports `Storable`.
#[doc(hidden)]
#[macro_export]
macro_rules! stored_as {
    ($(#[$attribute:meta])* enum $stored:ident for $type:ident {
        $($name:literal => $variant:ident $({ $($key:literal => $field:ident: $form:ty $([omit $test:literal])?),* $(,)? })?,)*
    }) => {
        #[derive(Debug, serde::Serialize, serde::Deserialize)]
        $(#[$attribute])*
        #[allow(missing_docs, reason = "the type in memory has the documentation")]
        pub enum $stored {$(
            #[serde(rename = $name)]
            $variant $({ $(#[serde(rename = $key $(, default, skip_serializing_if = $test)?)] $field: $form),* })?,
        )*}

        impl Storable for $type {
            type Stored = $stored;

            fn store(&self) -> $stored {
                match self {
                    $(Self::$variant $({ $($field),* })? => $stored::$variant $({ $($field: $field.store()),* })?,)*
                }
            }

            fn load(stored: $stored) -> Self {
                match stored {
                    $($stored::$variant $({ $($field),* })? => Self::$variant $({ $($field: Storable::load($field)),* })?,)*
                }
            }
        }
    };
    ($(#[$attribute:meta])* struct $stored:ident for $type:ident {
        $($key:literal => $field:ident: $form:ty $([omit $test:literal])?,)*
        $(.. $other:ident: $value:expr)?
    }) => {
        #[derive(Debug, serde::Serialize, serde::Deserialize)]
        $(#[$attribute])*
        pub struct $stored {
            $(#[serde(rename = $key $(, default, skip_serializing_if = $test)?)] $field: $form,)*
        }

        impl Storable for $type {
            type Stored = $stored;

            fn store(&self) -> $stored {
                $stored { $($field: self.$field.store(),)* }
            }

            fn load(stored: $stored) -> Self {
                Self { $($field: Storable::load(stored.$field),)* $($other: $value)? }
            }
        }
    };
}
