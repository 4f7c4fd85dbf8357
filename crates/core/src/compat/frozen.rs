//! Declares frozen copies of structs. Defaults, JSON and schema come from their successors.

/// Converts field by field between a frozen type and its successor.
pub(crate) trait Frozen {
    type Successor;

    /// Drops the newer fields.
    fn freeze(successor: Self::Successor) -> Self;

    /// Gives the newer fields their defaults.
    fn thaw(self) -> Self::Successor;
}

impl<T: Frozen> Frozen for Option<T> {
    type Successor = Option<T::Successor>;

    fn freeze(successor: Self::Successor) -> Self {
        successor.map(T::freeze)
    }

    fn thaw(self) -> Self::Successor {
        self.map(T::thaw)
    }
}

/// Returns settings for a deprecated field of the topology. The field beside it has all of them.
pub(crate) fn freeze<T: Frozen<Successor: Clone>>(latest: &T::Successor) -> T {
    T::freeze(latest.clone())
}

/// The same, for a field with a type of 1b64549.
pub(crate) fn freeze_twice<T: Frozen<Successor: Frozen<Successor: Clone>>>(
    latest: &<T::Successor as Frozen>::Successor,
) -> T {
    T::freeze(freeze(latest))
}

/// Declares structs whose successors have the same names in the module `$next`.
///
/// `shared` fields have the successor's types, and `frozen` fields have frozen ones. Newer fields come from the successor's default,
/// or from `rest`, so they aren't named here.
macro_rules! frozen {
    ($next:ident, $note:literal; $($name:ident $(: $default:ident)? {
        $(shared { $($shared:ident: $shared_type:ty),* $(,)? })?
        $(frozen { $($frozen:ident: $frozen_type:ty),* })?
        $(rest { $rest:expr })?
    })*) => {$(
        #[deprecated(note = $note)]
        #[allow(missing_docs, reason = "the successor has them")]
        #[derive(Debug, Clone, PartialEq)]
        pub struct $name {
            $($(pub $shared: $shared_type,)*)?
            $($(pub $frozen: $frozen_type,)*)?
        }

        impl Frozen for $name {
            type Successor = $next::$name;

            fn freeze(next: Self::Successor) -> Self {
                Self { $($($shared: next.$shared,)*)? $($($frozen: Frozen::freeze(next.$frozen),)*)? }
            }

            #[allow(clippy::needless_update)]
            fn thaw(self) -> Self::Successor {
                $next::$name {
                    $($($shared: self.$shared,)*)?
                    $($($frozen: self.$frozen.thaw(),)*)?
                    $(..$default::default())?
                    $(..$rest)?
                }
            }
        }

        $(impl $default for $name {
            fn default() -> Self {
                Self::freeze($next::$name::default())
            }
        })?

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serde::Serialize::serialize(&$next::$name::from(self.clone()), serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let next = <$next::$name as serde::Deserialize>::deserialize(deserializer)?;
                let frozen = narrow::<Self>(next.clone());
                let message = concat!("these settings need the type `settings::latest::", stringify!($name), "`");
                if next == frozen.clone().into() { Ok(frozen) } else { Err(serde::de::Error::custom(message)) }
            }
        }

        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                $next::$name::schema_name()
            }

            fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                $next::$name::json_schema(generator)
            }
        }
    )*};
}

/// Implements `From` from frozen structs to their successors.
macro_rules! thaw_into {
    ($next:ident: $($name:ident),*) => {$(
        impl From<$name> for $next::$name {
            fn from(frozen: $name) -> Self {
                frozen.thaw()
            }
        }
    )*};
}
