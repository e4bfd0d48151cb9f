import { importLogs, tolerances, tune } from 'fencepost/core';

const log = 'I0302 14:03:22.5 1 leaderelection.go:297] failed to renew lease shop/operator: context deadline exceeded';
const { observed, document } = await importLogs(log);
console.log(observed[0].kind, observed[0].at); // 'gave-up' '14:03:22.500'

const { outage_refused } = await tolerances(document);
console.log(`The holder survives an outage of ${outage_refused.us / 1e6} s`);

const { settings } = await tune(document, { survive: { outage: '30s' } });
console.log(settings[0].as.flags);
