import { check, lint } from 'fencepost/core';

const document = `
version  = 1
title    = "One worker"
duration = "20s"
lock     = { kind = "etcd", nodes = ["n1"], ttl = "10s" }
store    = [{ name = "disk", kind = "fenced-row" }]
worker   = [{ name = "A", program = [{ acquire = "job" }, { claim = "disk" }, { write = "disk" }, { release = "job" }] }]
expect   = [{ verdict = { stale_accepted = 0 } }]
`;
const { passed, runs } = await check(document);
console.log(passed, runs[0].expectations[0].what); // true 'stale_accepted = 0'

const [finding] = await lint(document.replace('ttl', 'tll'));
console.log(finding.rule, finding.path, finding.hint); // 'invalid' 'lock.tll' 'did you mean `ttl`?'
