/** Detects and installs the Node.js of the oldest supported VS Code. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { installFromConda } from './conda';

const prefix = path.resolve('node_modules/.cache/netsplit/node-22');

export const editorNode = path.join(prefix, 'bin/node');

/** Returns why that Node.js is unavailable, or undefined if it is installed. */
export function editorNodeMissing(): string | undefined {
  return existsSync(editorNode) ? undefined : 'Node.js 22 is not installed; `npm run test:all` installs it if micromamba is on the PATH';
}

export const installEditorNode = (): Promise<void> => installFromConda(prefix, { nodejs: '22.19' });
