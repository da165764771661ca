import { canChangeStack, isProtectedInStack } from '../config/declared-data.js';
import { droppedGroupsText, droppedProtectedGroups } from '../core/group/group-listing.js';
import { flavorRegistry } from '../flavors/index.js';
import type { TemplateGroupResource } from './command.js';
import { CommandFailure } from './failure.js';
import type { ControlPlaneClient } from './target/target.js';

/**
 * The key in the config bucket at which `cloud deploy` stores the groups of each stack, because the local cloud has no
 * CloudFormation.
 */
const KEY = 'stacks/groups.json';

/** A group as its last deployment declared it. */
export interface DeployedGroup extends Pick<TemplateGroupResource, 'id' | 'onRemoval'> {
  readonly stack: string;
  readonly isProtected: boolean;
  readonly canMove: boolean;
}

/** The stacks that `cloud deploy` has deployed. A group belongs to the last stack that declared it. */
export class LocalStacks {
  readonly #target: ControlPlaneClient;
  readonly #groups: Map<string, DeployedGroup>;

  private constructor(target: ControlPlaneClient, groups: readonly DeployedGroup[]) {
    this.#target = target;
    this.#groups = new Map(groups.map((it) => [it.id, it]));
  }

  static async read(target: ControlPlaneClient): Promise<LocalStacks> {
    const { Text } = await target.cloud('Cloud.Get', { Key: KEY }).catch((error: unknown) => {
      if (error instanceof CommandFailure && error.code === 'NotFound') return { Text: '[]' };
      throw error;
    });
    return new LocalStacks(target, JSON.parse(Text));
  }

  /** Returns the stack's deployed groups that are missing from the new template, in the order in which to delete them. */
  removedFrom(stack: string, next: readonly TemplateGroupResource[]): readonly DeployedGroup[] {
    return [...this.#groups.values()]
      .filter((it) => it.stack === stack && !next.some(({ id }) => id === it.id))
      .reverse();
  }

  add(stack: string, { id, onRemoval, properties }: TemplateGroupResource): Promise<void> {
    const isProtected = onRemoval === 'destroy' && isProtectedInStack(properties, flavorRegistry());
    this.#groups.set(id, { id, stack, onRemoval, isProtected, canMove: canChangeStack(properties) });
    return this.#write();
  }

  remove(id: string): Promise<void> {
    this.#groups.delete(id);
    return this.#write();
  }

  async #write(): Promise<void> {
    await this.#target.cloud('Cloud.Put', { Key: KEY, Text: JSON.stringify([...this.#groups.values()]) });
  }
}

/**
 * Refuses to remove a protected group from its stack, as a deployment on AWS would. `elsewhere` has the IDs of the groups in the
 * app's other stacks, to which a group may be moving.
 * @throws {CommandFailure} if a protected group would be dropped.
 */
export function requireNoProtectedGroupDropped(
  removed: readonly DeployedGroup[],
  elsewhere: readonly string[],
): void {
  const dropped = droppedProtectedGroups(
    { Protected: removed.filter((it) => it.isProtected).map(({ stack, id }) => `${stack}/${id}`) },
    {
      Stacks: removed.map(({ stack }) => stack),
      Groups: removed.filter((it) => it.canMove && elsewhere.includes(it.id)).map(({ id }) => id),
    },
  );
  if (dropped.length > 0) throw new CommandFailure('Refused', droppedGroupsText(dropped));
}
