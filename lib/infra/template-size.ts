import type { Stack } from 'aws-cdk-lib';

/** CloudFormation's limit for a template in S3, white space included (API Reference, CreateChangeSet, `TemplateURL`). */
export const MAX_CFN_TEMPLATE_BYTES = 1_000_000;

/**
 * The CDK warns above 80% of the limit, which fails `--strict` (`Stack._synthesizeTemplate`). It adds a few hundred bytes after the
 * validation, to check the bootstrap's version.
 */
const MAX_INDENTED_TEMPLATE_BYTES = 0.8 * MAX_CFN_TEMPLATE_BYTES - 5_000;

/** The stack's copy of its prop `suppressTemplateIndentation`. A construct has no public way to set it. */
const WITHOUT_INDENTATION = '_suppressTemplateIndentation';

/**
 * Makes the CDK write a large template without indentation, which is a quarter of its size. A control plane grows with each release,
 * and a stack that was nearly full must still update.
 * @returns the size of the file without the check of the bootstrap's version, or `undefined` if it is unknown.
 */
export function compactTemplateIfLarge(stack: Stack): number | undefined {
  const template = render(stack);
  if (template === undefined) return undefined;
  const bytes = () =>
    Buffer.byteLength(JSON.stringify(template, undefined, Reflect.get(stack, WITHOUT_INDENTATION) ? 0 : 1));
  if (Reflect.has(stack, WITHOUT_INDENTATION) && bytes() > MAX_INDENTED_TEMPLATE_BYTES)
    Reflect.set(stack, WITHOUT_INDENTATION, true);
  return bytes();
}

/**
 * Renders a stack's template through a private method, which a later CDK may lack. The CDK has no public way to render a template
 * before it writes it.
 */
function render(stack: Stack): unknown {
  const method: unknown = Reflect.get(stack, '_toCloudFormation');
  try {
    return typeof method === 'function' ? method.call(stack) : undefined;
  } catch {
    // The CDK throws the same error when it writes the template, unless a construct's validation has a clearer one.
    return undefined;
  }
}
