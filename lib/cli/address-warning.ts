/** The link to the steps that keep the data and the CA of a `StatefulGroup` that moves. */
export const STATEFUL_MOVE_DOC_LINK = 'docs/reference/options.md#move-a-statefulgroup';

/**
 * Returns the warning that a deployment would fail on AWS because these addresses are in use. CloudFormation creates a new network
 * interface before it deletes the old one, and EC2 refuses an address that is in use. The local cloud accepts it.
 */
export const addressInUseWarning = (addresses: readonly string[]): string =>
  `on AWS the deployment would fail and roll back, because another network interface holds ${addresses.join(', ')}. If you have moved or renamed a construct, follow ${STATEFUL_MOVE_DOC_LINK} to keep its data. Otherwise choose free addresses`;
