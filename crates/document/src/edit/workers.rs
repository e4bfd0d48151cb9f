//! Keys of workers that inherit from each other.

use crate::document::Document;
use crate::product::inherit::OWN_KEYS;
use format::base::{Owner, Path, Problem, WorkerKey};
use format::syntax::value::Value;

impl Document {
    /// Returns the path at which the document states a worker's key: its own, or that of a worker that it extends.
    pub fn stated_at(&self, worker: &str, key: &str) -> Option<String> {
        let is_inherited = OWN_KEYS.iter().all(|own| own.0 != key);
        // The count ends a circular inheritance.
        let count = if is_inherited { self.at("worker")?.as_array()?.len() } else { 1 };
        let ancestors = std::iter::successors(Some(worker), |name| self.parent(name)).take(count);
        let mut paths = ancestors.map(|name| Path::new(Owner::Worker, name, key));
        paths.find(|path| self.at(path).is_some()).map(String::from)
    }

    /// Returns the paths to set so that all these workers have the same value of a key.
    pub fn paths_for(&self, workers: &[String], key: &str) -> Vec<String> {
        let mut paths = Vec::new();
        for name in workers {
            let path = Path::new(Owner::Worker, name, key);
            let extends_another = workers.iter().any(|other| self.parent(name) == Some(other));
            if !extends_another || self.at(&path).is_some() {
                paths.push(path.into());
            }
        }
        paths
    }

    /// Removes a key from these workers. Fails if one of them then inherits it from another worker.
    pub fn remove_for(&mut self, workers: &[String], key: &str) -> Result<(), Problem> {
        for path in self.paths_for(workers, key) {
            if self.at(&path).is_some() {
                self.remove(&path)?;
            }
        }
        match workers.iter().find_map(|worker| self.stated_at(worker, key)) {
            Some(path) => {
                Err(Problem::of_path(&path, "this value is inherited, so remove it there first", None))
            }
            None => Ok(()),
        }
    }

    /// Returns the worker from which this one differs only in its name and its start.
    pub fn original_of(&self, worker: &str) -> Option<&str> {
        let mut keys = self.at(&Path::table(Owner::Worker, worker))?.as_table()?.keys();
        if keys.all(|key| matches!(key, "name" | "extends" | "start")) { self.parent(worker) } else { None }
    }

    fn parent(&self, worker: &str) -> Option<&str> {
        self.at(&Path::worker(worker, WorkerKey::EXTENDS)).and_then(Value::as_str)
    }
}
