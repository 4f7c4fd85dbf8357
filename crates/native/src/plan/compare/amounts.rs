//! Finds fields in which only an amount of storage differs.

use serde_json::Value;

use crate::objects::views::millis;

#[derive(Clone, Copy)]
pub(crate) enum Amount {
    /// In the spec of a PVC.
    StorageRequest,
    /// In the resources of a container.
    EphemeralStorageLimit,
    /// In a volume.
    SizeLimit,
}

/// Returns the old and the new amount, if nothing else differs.
pub(crate) fn only_amount(values: [&Value; 2], amount: Amount) -> Option<[u128; 2]> {
    let pointer = match amount {
        Amount::StorageRequest => "/resources/requests/storage",
        Amount::EphemeralStorageLimit => "/limits/ephemeral-storage",
        Amount::SizeLimit => "/emptyDir/sizeLimit",
    };
    let [mut old, mut new] = values.map(Value::clone);
    let amounts = [millis(&old.pointer_mut(pointer)?.take())?, millis(&new.pointer_mut(pointer)?.take())?];
    (old == new).then_some(amounts)
}
