import type { ReferenceResolver, ReferencesBeforeAndAfter } from './references.js';

/**
 * Returns those private addresses of the referenced network interfaces that another interface of the stack also has, before or
 * after the deployment.
 */
export const findConflictingInterfaceAddresses = (
  references: readonly string[],
  { before, after }: ReferencesBeforeAndAfter,
): readonly string[] => {
  const wanted = interfacesOf(after);
  const held = [...interfacesOf(before), ...wanted];
  return wanted
    .filter(({ id }) => references.some((it) => it.split('.')[0] === id))
    .filter((one) => held.some((it) => it.id !== one.id && it.place === one.place))
    .map(({ address }) => address);
};

const interfacesOf = (references: ReferenceResolver) =>
  references.existing('AWS::EC2::NetworkInterface').flatMap((id) => {
    const { SubnetId, PrivateIpAddress: address } = references.properties(id);
    return typeof address === 'string' ? { id, address, place: JSON.stringify([SubnetId, address]) } : [];
  });
