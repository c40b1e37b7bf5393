/** The MCP server's instructions and prompts. */
import type { McpServer } from '@modelcontextprotocol/sdk/server/mcp.js';
import * as z from 'zod/v4';
import { promptOf, shortMethod, tasks } from '../../../design/assistant/method';
import { quoteForPrompt } from '../../../design/assistant/quote';

export const instructions: string = shortMethod;

export function registerPrompts(server: McpServer): void {
  for (const [name, task] of Object.entries(tasks)) {
    const { title, description, argument } = task;
    const argsSchema = { [argument.name]: z.string().optional().describe(argument.description) };
    server.registerPrompt(name, { title, description, argsSchema }, (values) => {
      // The value is quoted because users paste logs into it.
      const value = values[argument.name]?.trim();
      const text = promptOf(task, value && `The ${argument.name}:\n\n${quoteForPrompt(value)}`);
      return { description, messages: [{ role: 'user', content: { type: 'text', text } }] };
    });
  }
}
