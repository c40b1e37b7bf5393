// The test files whose last run failed, for `--failed`. Each has an empty marker file, so that parallel runs do not overwrite each other.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../root';

const folder = path.join(root, 'out/failed-tests');
const markerOf = (file: string): string => path.join(folder, `${encodeURIComponent(file)}.failed`);

export const hasFailed = (file: string): boolean => existsSync(markerOf(file));

export const forgetFailure = (file: string): void => rmSync(markerOf(file), { force: true });

export function rememberFailure(file: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(markerOf(file), '');
}
