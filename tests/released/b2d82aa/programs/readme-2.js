import { check, lint } from 'fencepost/core';

const document = `
version = 1
title   = "One worker"
horizon = "20s"
lock    = { kind = "etcd", nodes = ["n1"], ttl = "10s" }
store   = [{ name = "disk", kind = "fenced-row" }]
worker  = [{ name = "A", program = [{ acquire = "job" }, { raise = "disk" }, { write = "disk" }, { release = "job" }] }]
expect  = [{ verdict = { stale_accepted = 0 } }]
`;
const { passed, plays } = await check(document);
console.log(passed, plays[0].expectations[0].what); // true 'stale_accepted = 0'

const [problem] = await lint(document.replace('ttl', 'tll'));
console.log(problem.line, problem.path, problem.hint); // 5 'lock.tll' 'did you mean `ttl`?'
