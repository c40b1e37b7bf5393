// npm run pictures: rebuilds the extension, and retakes the drill picture and the VS Code screenshots of the walkthrough and the README.
// `npm run pictures -- drill` retakes only the drill picture.
import path from 'node:path';
import { takeDrillPicture } from '../test/e2e/drill-picture';
import { takePictures, takeReadmePictures } from '../test/e2e/walkthrough-pictures';
import { buildProducts } from './bundling/products';
import { packageExtension } from './bundling/vsix';
import { root } from './root';

await buildProducts();
await takeDrillPicture(path.join(root, 'docs/images/drill.png'));

if (!process.argv.includes('drill')) {
  const vsix = path.join(root, 'out/netsplit.vsix');
  await packageExtension(vsix);
  await takePictures(vsix, path.join(root, 'client/media/walkthrough'));
  await takeReadmePictures(vsix, path.join(root, 'docs/images'));
}
