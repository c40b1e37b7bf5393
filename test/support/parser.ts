/** Importing this gives the wizard and the snippets their parser, as the command line and the server do. */
import { createExtractor } from '../../core/elixir/extract';
import { loadLayout } from '../../core/elixir/layout/layout';
import { useParser } from '../../design/code/syntax';

export const parser = { extract: await createExtractor(), layout: await loadLayout() };

useParser(parser);
