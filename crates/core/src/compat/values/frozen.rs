//! Declares frozen copies of structs. Defaults, JSON and schema come from the current struct.

/// Converts field by field between a frozen type and its current one.
pub(super) trait Frozen {
    type Current;

    /// Drops the newer fields.
    fn freeze(current: Self::Current) -> Self;

    /// Leaves the newer fields empty.
    fn thaw(self) -> Self::Current;
}

impl<T: Frozen> Frozen for Option<T> {
    type Current = Option<T::Current>;

    fn freeze(current: Self::Current) -> Self {
        current.map(T::freeze)
    }

    fn thaw(self) -> Self::Current {
        self.map(T::thaw)
    }
}

/// Declares structs. `shared` fields have current types, `frozen` fields have frozen ones, and `without` names the newer fields.
macro_rules! frozen {
    ($($name:ident $(: $default:ident)? {
        $(shared { $($shared:ident: $shared_type:ty),* $(,)? })?
        $(frozen { $($frozen:ident: $frozen_type:ty),* })?
        $(without { $($newer:ident),* })?
    })*) => {$(
        #[derive(Debug, Clone, PartialEq)]
        pub struct $name {
            $($(pub $shared: $shared_type,)*)?
            $($(pub $frozen: $frozen_type,)*)?
        }

        impl Frozen for $name {
            type Current = settings::$name;

            fn freeze(current: Self::Current) -> Self {
                Self { $($($shared: current.$shared,)*)? $($($frozen: Frozen::freeze(current.$frozen),)*)? }
            }

            fn thaw(self) -> Self::Current {
                settings::$name {
                    $($($shared: self.$shared,)*)?
                    $($($frozen: self.$frozen.thaw(),)*)?
                    $($($newer: Default::default(),)*)?
                }
            }
        }

        $(impl $default for $name {
            fn default() -> Self {
                Self::freeze(settings::$name::default())
            }
        })?

        impl Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                settings::$name::from(self.clone()).serialize(serializer)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let current = settings::$name::deserialize(deserializer)?;
                let frozen = Self::from(current.clone());
                let message = concat!("these settings need the type `settings::", stringify!($name), "`");
                if current == frozen.clone().into() { Ok(frozen) } else { Err(serde::de::Error::custom(message)) }
            }
        }

        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                settings::$name::schema_name()
            }

            fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                settings::$name::json_schema(generator)
            }
        }
    )*};
}

/// Implements `From` in both directions for structs that have no place to keep newer fields.
macro_rules! convert_parts {
    ($($name:ident),*) => {$(
        impl From<settings::$name> for $name {
            fn from(current: settings::$name) -> Self {
                Self::freeze(current)
            }
        }

        impl From<$name> for settings::$name {
            fn from(frozen: $name) -> Self {
                frozen.thaw()
            }
        }
    )*};
}
