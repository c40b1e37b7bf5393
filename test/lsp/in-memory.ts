/** Runs the server in this process over in-memory streams, for tests of its responses. `transports.ts` starts real processes. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { pathToFileURL } from 'node:url';
import { createConnection, type Message, StreamMessageReader, StreamMessageWriter } from 'vscode-languageserver/node';
import { createCachedPasses } from '../../host/cache/passes';
import { openServerStorage } from '../../host/cache-files';
import { disk } from '../../host/disk';
import { refusingAfterShutdown } from '../../server/src/protocol/shutdown';
import { type ServerHost, startServer } from '../../server/src/server';
import type { Transport } from './transports';

/**
 * Drops `processId` and forbids `exit`, because client and server share a process here. The LSP library would otherwise poll the client's
 * pid with a timer that never ends, or exit the test process.
 */
class ClientWriter extends StreamMessageWriter {
  override write(message: Message & { readonly method?: string; readonly params?: object }): Promise<void> {
    assert.notEqual(message.method, 'exit', 'A server in memory cannot exit: use `stdio`.');
    const sent = message.method === 'initialize' ? { ...message, params: { ...message.params, processId: null } } : message;
    return super.write(sent);
  }
}

function readerOf(stream: PassThrough): StreamMessageReader {
  const reader = new StreamMessageReader(stream);
  reader.partialMessageTimeout = 0;
  return reader;
}

const inMemoryOn = (host: ServerHost): Transport => ({
  name: 'in memory',
  hasDisk: true,
  async start(t) {
    const [input, output] = [new PassThrough(), new PassThrough()];
    const connection = createConnection(readerOf(input), new StreamMessageWriter(output), refusingAfterShutdown());
    startServer(connection, { ...host, pages: pathToFileURL(path.resolve('docs/rules')).href });
    const writer = new ClientWriter(input);
    // `shutdown` stops the server's background work.
    t.after(() => writer.write({ jsonrpc: '2.0', id: 'last', method: 'shutdown' } as Message));
    return { reader: readerOf(output), writer, ended: new Promise(() => {}), errors: () => '' };
  },
});

export const inMemory = inMemoryOn({ disk, createCachedPasses });

/** Keeps its results in the cache folder `home`. Any unchanging file can stand for the bundle. */
export function inMemoryWithCacheIn(home: string): Transport {
  const owner = { env: { XDG_CACHE_HOME: home }, program: path.resolve('LICENSE') };
  return inMemoryOn({ disk, createCachedPasses: (rules, projects) => createCachedPasses(rules, projects, openServerStorage(owner)) });
}

export const inMemoryWithoutCache = inMemoryOn({ disk });
