// npm run bench:drill [-- [--compare COMMAND] [PROJECT…]]: the time and memory of `netsplit drill` with all default scenarios.
import { parseArgs } from 'node:util';
import { buildProducts, importTypeScript } from './bundles.mjs';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { compare: { type: 'string' } } });
await buildProducts();
const { measureDrills } = await importTypeScript('scripts/bench-drill.ts');
process.exitCode = (await measureDrills(positionals, values.compare, console.log)) ? 0 : 1;
