/** The flags of `netsplit mcp`, shared by the command and the MCP server, which VS Code starts directly. */
import { type Flags, helpFlag } from '../options/arguments';

export const flags: Flags = {
  'allow-run': { help: 'add the tools race, drill and verify, which run the project and any Elixir code' },
  'allow-host': { value: 'HOST[:PORT]', repeatable: true, help: 'let every run really use this host, which no tool call can allow' },
  'ignore-host': { value: 'HOST[:PORT]', repeatable: true, help: 'keep this host blocked in every run, without changing a verdict' },
  'allow-program': { value: 'NAME', repeatable: true, help: 'let every run start this program, which no tool call can allow' },
  'allow-write': { value: 'PATH', repeatable: true, help: 'let every run really change this folder or file, which no tool call can allow' },
  offline: { help: 'run every race, drill and verify offline, whatever the assistant passes' },
  ...helpFlag,
};
