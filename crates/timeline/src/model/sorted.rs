//! Short sorted lists.

/// Inserts an item into a sorted list unless the list contains it. Meant for short lists; avoids
/// the code size of a sort for each type.
pub(crate) fn insert<T: Ord>(list: &mut Vec<T>, item: T) {
    if let Err(index) = list.binary_search(&item) {
        list.insert(index, item);
    }
}
