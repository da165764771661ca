import { basename, dirname, join } from 'node:path';
import { isJsonObject, type JsonObject } from '../../core/base/json.js';
import type { CommandContext } from '../command.js';
import { readFileArgument } from '../documents.js';
import { usageError } from '../failure.js';
import { asObjectOrEmpty, type CfnTemplate, templateSectionOf } from './template.js';

/** A stack, as a cloud assembly's manifest names it. Its account and region may be unspecified. */
interface StackName {
  readonly name: string;
  readonly account: string | undefined;
  readonly region: string | undefined;
}

/** A template of a cloud assembly, and the stack that it is deployed as. */
export interface SynthesizedStack {
  readonly template: CfnTemplate;
  readonly stack: StackName;
  /** Reads the stack of that name and region from the same assembly. */
  sibling(name: string, region: string): Promise<SynthesizedStack | undefined>;
}

/** Reads the CDK template that the arguments name, or returns `undefined` if they name config documents. */
export async function readSynthesizedStack(
  context: CommandContext,
  words: readonly string[],
): Promise<SynthesizedStack | undefined> {
  for (const file of words.filter((it) => it.endsWith('.template.json'))) {
    // A file that cannot be read is treated as no template here. The error is reported when it is read as a config document.
    const template = await readJson(context, file).catch((): JsonObject => ({}));
    if (!isJsonObject(template.Resources)) continue;
    if (words.length > 1) throw usageError(`"${file}" is a template: compare it alone, without other files`);
    checkDepth(file, template);
    return inAssembly(context, file, template);
  }
  return undefined;
}

/** The most levels of nesting in a template. The limit exists because references are resolved recursively. */
const MAX_TEMPLATE_DEPTH = 200;

function checkDepth(file: string, template: CfnTemplate): void {
  let level: readonly unknown[] = [template];
  for (let depth = 0; level.length > 0; depth += 1) {
    if (depth > MAX_TEMPLATE_DEPTH)
      throw usageError(
        `"${file}" is nested deeper than ${MAX_TEMPLATE_DEPTH} levels; give a template that cdk synth wrote`,
      );
    level = level.flatMap((it) => (typeof it === 'object' && it !== null ? Object.values(it) : []));
  }
}

async function readJson(context: CommandContext, file: string): Promise<JsonObject> {
  const { text } = await readFileArgument(context, file);
  try {
    return asObjectOrEmpty(JSON.parse(text));
  } catch {
    return {};
  }
}

async function inAssembly(
  context: CommandContext,
  file: string,
  template: CfnTemplate,
): Promise<SynthesizedStack> {
  const folder = dirname(file);
  const manifest = await readJson(context, join(folder, 'manifest.json')).catch((error: unknown) => {
    throw usageError(
      `${Object(error).message}; give a template in the folder that cdk synth wrote, such as cdk.out`,
    );
  });
  const stacks = stacksOf(manifest);
  const own = stacks.find((it) => it.file === basename(file));
  if (own === undefined)
    throw usageError(`"${file}" is no stack of the manifest beside it; a nested stack cannot be compared`);
  const sibling: SynthesizedStack['sibling'] = async (name, region) => {
    const stack = stacks.find((it) => it.name === name && (it.region ?? region) === region);
    if (stack === undefined) return undefined;
    const other = await readJson(context, join(folder, stack.file));
    checkDepth(stack.file, other);
    return { stack, template: other, sibling };
  };
  return { template, stack: own, sibling };
}

const stacksOf = (manifest: JsonObject) =>
  [...templateSectionOf(manifest, 'artifacts')].flatMap(([id, { properties, environment }]) => {
    const { templateFile: file, stackName = id } = asObjectOrEmpty(properties);
    const [account, region] = String(environment ?? '')
      .split('/')
      .slice(2)
      .map((it) => (it.startsWith('unknown-') ? undefined : it));
    return typeof file === 'string' ? [{ file, name: String(stackName), account, region }] : [];
  });
