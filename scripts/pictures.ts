// npm run pictures: rebuilds the extension, and retakes the pictures of the manual, the walkthrough and the README.
// `npm run pictures -- drill` or `-- cut` retakes only that picture. The cut's needs the libraries of `test:hex`.
import path from 'node:path';
import { takeCutPicture } from '../test/e2e/cut-picture';
import { takeDrillPicture } from '../test/e2e/drill-picture';
import { takePictures, takeReadmePictures } from '../test/e2e/walkthrough-pictures';
import { buildProducts } from './bundling/products';
import { packageExtension } from './bundling/vsix';
import { root } from './root';

const only = ['drill', 'cut'].find((name) => process.argv.includes(name));
const images = path.join(root, 'docs/images');
const vsix = path.join(root, 'out/netsplit.vsix');

await buildProducts();
if (only !== 'cut') await takeDrillPicture(path.join(images, 'drill.png'));
if (only !== 'drill') await packageExtension(vsix);
if (!only) {
  await takePictures(vsix, path.join(root, 'client/media/walkthrough'));
  await takeReadmePictures(vsix, images);
}
if (only !== 'drill') await takeCutPicture(vsix, path.join(images, 'cut.png'));
