import { isDeepStrictEqual } from 'node:util';
import { paginateListStackResources } from '@aws-sdk/client-cloudformation';
import { GetDocumentCommand } from '@aws-sdk/client-ssm';
import {
  type CloudFormationTemplate,
  TemplateValueResolver,
} from '../../lib/local/account/template-values.js';
import type { Clients } from './clients.js';

/** Only CloudFormation knows the ARN of the key that some scripts name. */
const withoutKey = (text: string): unknown =>
  JSON.parse(text.replace(/SecretsKey='arn:[^']+'/g, 'SecretsKey=KEY'));

/** How many documents of the stack have another text than the template says: in their newest version, and in their default. */
export async function textsNotTaken(
  { cloudformation: client, ssm }: Pick<Clients, 'cloudformation' | 'ssm'>,
  StackName: string,
  template: CloudFormationTemplate,
): Promise<string> {
  // The template joins each script from passages in a mapping.
  const values = new TemplateValueResolver(template, { region: 'region', account: 'account' });
  let [newest, byDefault] = [0, 0];
  for await (const page of paginateListStackResources({ client }, { StackName }))
    for (const {
      LogicalResourceId = '',
      ResourceType,
      PhysicalResourceId: Name,
    } of page.StackResourceSummaries ?? []) {
      if (ResourceType !== 'AWS::SSM::Document' || Name === undefined) continue;
      const wanted = values.resolve(template.Resources[LogicalResourceId]?.Properties?.Content ?? {});
      const differs = async (DocumentVersion: string) => {
        const { Content = '{}' } = await ssm.send(new GetDocumentCommand({ Name, DocumentVersion }));
        return !isDeepStrictEqual(withoutKey(Content), withoutKey(JSON.stringify(wanted)));
      };
      if (await differs('$LATEST')) newest += 1;
      if (await differs('$DEFAULT')) byDefault += 1;
    }
  return `newest ${newest}, default ${byDefault}`;
}
