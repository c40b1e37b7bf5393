/** Importing this gives the wizard and the snippets their parser, as the command line and the server do. */
import { createExtractor } from '../../core/elixir/extract';
import { useParser } from '../../design/code/syntax';

useParser(await createExtractor());
