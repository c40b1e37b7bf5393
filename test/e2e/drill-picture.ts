/** Takes the drill screenshot for the docs by running `examples/election` on real nodes. Used by `npm run pictures`. */
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { startBrowser } from './host/browser';
import { scratchFolder } from './host/server';

const width = 920;

/** Saves a screenshot of the HTML report, from the top to the end of the first failure. */
export async function takeDrillPicture(file: string): Promise<void> {
  const scratch = scratchFolder();
  const [cwd, html] = [path.join(scratch, 'election'), path.join(scratch, 'drill.html')];
  const browser = await startBrowser();
  try {
    cpSync('examples/election', cwd, { recursive: true });
    const { status, stderr } = spawnSync(
      process.execPath,
      [path.resolve('dist/cli.js'), 'drill', 'test/netsplit/election.drill.exs', '--html', html],
      {
        cwd,
        encoding: 'utf8',
      },
    );
    if (status !== 1) throw new Error(`The drill of examples/election must fail, but its exit status is ${status}.\n${stderr}`);
    const page = await browser.newPage({ colorScheme: 'dark', viewport: { width, height: 1000 }, deviceScaleFactor: 2 });
    await page.setContent(readFileSync(html, 'utf8'));
    const box = await page.locator('.failure').first().boundingBox();
    if (!box) throw new Error('The picture shows no failure.');
    await page.screenshot({ path: file, clip: { x: 0, y: 0, width, height: box.y + box.height + 12 } });
  } finally {
    await browser.close();
    rmSync(scratch, { recursive: true, force: true });
  }
}
