// npm run package [-- FILE]: writes the extension as netsplit-VERSION.vsix, or as FILE, and beside it the Mix package as a folder and an archive.
import { existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { oldestTargetOtp, writeMixArchive, writeMixPackage } from './bundling/mix';
import { buildProducts } from './bundling/products';
import { packageExtension } from './bundling/vsix';
import { root } from './root';

const { name, version } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8'));
const [file = `${name}-${version}.vsix`] = process.argv.slice(2);
const folder = path.join(path.dirname(file), `${name}-${version}`);
const archive = `${folder}.ez`;
const megabytes = (size: number) => `${(size / 1024 / 1024).toFixed(2)} MB`;

// The folder is about to be replaced, so make sure that it is not a checkout with the same name.
if (existsSync(path.join(folder, 'package.json'))) {
  console.error(`${folder} exists and is not the Mix package. Write the packages to another directory.`);
  process.exit(2);
}
await buildProducts();
console.log(`${file}  ${megabytes(await packageExtension(path.resolve(file)))}`);
writeMixPackage(root, folder);
console.log(`${folder}/  a Mix dependency`);
const skipReason = writeMixArchive(folder, path.resolve(archive));
console.log(
  skipReason
    ? `${archive} is left out: ${skipReason}.`
    : `${archive}  ${megabytes(statSync(archive).size)}, for OTP ${oldestTargetOtp()} or later`,
);
