//! The volumes of a pod.

use serde_json::Value;

use super::entries;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VolumeView<'a>(pub &'a Value);

impl<'a> VolumeView<'a> {
    pub fn json(self) -> &'a Value {
        self.0
    }

    pub fn exists(self) -> bool {
        !self.0.is_null()
    }

    pub fn name(self) -> &'a str {
        self.0["name"].as_str().unwrap_or_default()
    }

    pub fn secret_name(self) -> Option<&'a str> {
        self.0["secret"]["secretName"].as_str()
    }

    pub fn config_map_name(self) -> Option<&'a str> {
        self.0["configMap"]["name"].as_str()
    }

    /// Returns the name of its ConfigMap, unless it has options such as `items`.
    pub fn whole_config_map(self) -> Option<&'a str> {
        self.config_map_name().filter(|_| entries(&self.0["configMap"]).len() == 1)
    }

    pub fn claim_name(self) -> Option<&'a str> {
        self.0["persistentVolumeClaim"]["claimName"].as_str()
    }

    pub fn is_empty_dir(self) -> bool {
        self.0["emptyDir"].is_object()
    }

    pub fn medium(self) -> Option<&'a str> {
        self.0["emptyDir"]["medium"].as_str()
    }

    pub fn size_limit(self) -> &'a Value {
        &self.0["emptyDir"]["sizeLimit"]
    }
}
