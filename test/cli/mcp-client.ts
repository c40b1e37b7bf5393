/** Connects the MCP SDK's client to `netsplit mcp`. */
import type { TestContext } from 'node:test';
import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { InMemoryTransport } from '@modelcontextprotocol/sdk/inMemory.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import { serve } from '../../cli/src/assistant/server';
import { bundle } from './netsplit';

interface Answer {
  readonly text: string;
  readonly failed: boolean;
}

type Call = (tool: string, args?: Readonly<Record<string, unknown>>) => Promise<Answer>;

/** Starts the built server in a directory, for as long as the test lasts. */
export function start(t: TestContext, cwd: string, flags: readonly string[] = []) {
  return connectClient(t, new StdioClientTransport({ command: process.execPath, args: [bundle, 'mcp', ...flags], cwd, stderr: 'inherit' }));
}

/** Runs the server in this process and connects a client to it. */
export async function connect(t: TestContext, cwd: string) {
  const [near, far] = InMemoryTransport.createLinkedPair();
  await serve([cwd], far);
  return connectClient(t, near);
}

async function connectClient(t: TestContext, transport: Transport): Promise<{ readonly client: Client; readonly call: Call }> {
  const client = new Client({ name: 'test', version: '1.0.0' });
  await client.connect(transport);
  t.after(() => client.close());
  return {
    client,
    async call(name, args = {}) {
      const { content, isError } = await client.callTool({ name, arguments: args }, undefined, { timeout: 600_000 });
      const [part] = content as readonly { readonly type: string; readonly text: string }[];
      return { text: part?.text ?? '', failed: isError === true };
    },
  };
}
