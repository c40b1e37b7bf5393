/** The flags of `netsplit mcp`. The command checks them; the server, which VS Code starts directly, reads them. */
import { type Flags, helpFlag } from '../options/arguments';

export const flags: Flags = {
  'allow-run': { help: 'add the tools race, drill and verify, which run the project and any Elixir code' },
  ...helpFlag,
};
