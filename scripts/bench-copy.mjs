// npm run bench:copy [-- race|drill]: what a large ignored folder adds to the time of a race and a drill.
import { buildProducts, importTypeScript } from './bundles.mjs';

await buildProducts();
const { measureCopies } = await importTypeScript('scripts/bench-copy.ts');
process.exitCode = (await measureCopies(process.argv[2], console.log)) ? 0 : 1;
