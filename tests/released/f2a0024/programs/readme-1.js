import { run } from 'fencepost/core';
import { stories } from 'fencepost/stories';

const { document } = stories.find((story) => story.name === 'billing');
const fenced = await run(document);
const unfenced = await run(document, { set: { 'store.billing.kind': 'unfenced' } });

console.log('Invoices charged twice, with a fence:', fenced.verdict.duplicates); // 0
console.log('Invoices charged twice, without:', unfenced.verdict.duplicates); // 5000
