import { readFile, writeFile } from 'node:fs/promises';
import { CLI_COMMANDS } from '../../lib/cli/commands/index.js';
import { cliReferencePage } from '../../lib/cli/reference-page.js';
import {
  keyReferenceTables,
  replaceReferenceTablesInPage,
} from '../../lib/config/reference/schema-tables.js';
import { flavorSchemas } from '../../lib/flavors/index.js';
import { optionTables } from './option-tables.js';

const page = (name: string) => new URL(`../../docs/reference/${name}`, import.meta.url);

const config = await readFile(page('config.md'), 'utf8');
await writeFile(page('config.md'), replaceReferenceTablesInPage(config, keyReferenceTables(flavorSchemas)));
const options = await readFile(page('options.md'), 'utf8');
await writeFile(page('options.md'), replaceReferenceTablesInPage(options, optionTables()));
await writeFile(page('cli.md'), cliReferencePage(CLI_COMMANDS));
