//! The format of messages to and from a Web Worker. Both ends are the same program, so it needs no field names, and
//! Postcard needs much less code for each type than JSON.

use js_sys::Uint8Array;
use serde::Serialize;
use serde::de::DeserializeOwned;
use wasm_bindgen::{JsCast as _, JsValue};

pub(crate) fn encode(content: &impl Serialize) -> JsValue {
    // Texts, numbers and lists cannot fail.
    Uint8Array::from(postcard::to_extend(content, Vec::new()).unwrap_or_default().as_slice()).into()
}

pub(crate) fn decode<T: DeserializeOwned>(message: &JsValue) -> Option<T> {
    postcard::from_bytes(&message.dyn_ref::<Uint8Array>()?.to_vec()).ok()
}

/// Sends a JSON value as text, because Postcard reads only data whose type it knows.
pub(super) mod json {
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer, Serializer};
    use serde_json::Value;

    pub(crate) fn serialize<S: Serializer>(value: &Value, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&value.to_string())
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Value, D::Error> {
        serde_json::from_str(<&str>::deserialize(deserializer)?).map_err(D::Error::custom)
    }
}
