//! Words by which a line names a program, a lock service or another product.

use document::product::Preset;

use crate::formats::has_any;

/// Signs in lower case, each with its meaning. The first match counts.
type Signs<T> = [(T, &'static [&'static str])];

pub(super) const PROGRAMS: &Signs<Preset> = &[
    (
        Preset::KubeScheduler,
        &["starting kubernetes scheduler", "kubeschedulerconfiguration", "- kube-scheduler"],
    ),
    (
        Preset::KubeControllerManager,
        &[
            "kubecontrollermanagerconfiguration",
            "- kube-controller-manager",
            "kube-controller-manager-arg",
            " controllermanager.go:",
        ],
    ),
    (Preset::CuratorLatch, &["leaderlatch", "leaderselector"]),
];

/// Lock services of Patroni, each with true if the sign is only a usual port.
pub(super) const SERVICES: &Signs<(&str, bool)> = &[
    (
        ("consul", false),
        &[
            "patroni/dcs/consul",
            "patroni_consul_",
            "consul.base",
            "consul/base.py",
            "from consul",
            "url: /v1/kv/",
            "url: /v1/session/",
        ],
    ),
    (
        ("kubernetes", false),
        &[
            "patroni/dcs/kubernetes",
            "patroni_kubernetes_",
            "concurrent update of ",
            "objectcache.run",
            "k8sconnectionfailed",
        ],
    ),
    (("zookeeper", false), &["patroni/dcs/zookeeper", "patroni_zookeeper_", "kazoo", "zookeeper connection"]),
    (
        ("etcd", false),
        &["patroni/dcs/etcd", "patroni_etcd", "etcd.etcd", "url: /v2/", "url: /v3/", "new etcd server"],
    ),
    (("consul", true), &["port=8500"]),
    (("kubernetes", true), &["port=443)", "port=6443"]),
];

/// Returns the preset of a product whose logs and settings are not read. Of several, the later one is more specific.
pub(super) fn preset(lower: &str) -> Option<&'static str> {
    Preset::all().rfind(|preset| has_any(lower, preset.signs())).map(Preset::name)
}

pub(super) fn find<T: Copy>(signs: &Signs<T>, lower: &str) -> Option<T> {
    signs.iter().find(|(_, signs)| has_any(lower, signs)).map(|(meaning, _)| *meaning)
}
