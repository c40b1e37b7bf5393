// A `node --test` reporter that prints only the summary counts, one per line.
import type { TestEvent } from 'node:test/reporters';

export default async function* totals(source: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  for await (const { type, data } of source) {
    if (type === 'test:diagnostic' && data.nesting === 0 && /^\w+ [\d.]+$/.test(data.message)) yield `${data.message}\n`;
  }
}
