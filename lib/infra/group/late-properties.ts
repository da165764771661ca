import type { Construct } from 'constructs';
import type { GroupProperties } from '../../config/group-properties.js';
import type { NodeRole } from '../node-role.js';
import type { BootPrerequisites } from './order-group.js';

/** A construct that writes a `Group`, and collects its properties until synth. */
interface GroupWriter {
  /** The construct that receives the group's warnings. */
  readonly owner: Construct;
  /**
   * A default node role, which cannot read a cluster's parameters: the one that the construct has created, or else the control
   * plane's.
   */
  readonly plainRole: NodeRole;
  properties(): unknown;
  prerequisites(): BootPrerequisites;
}

/** Properties that are complete only at synth. `Group` validates them then, whereas it skips a `Lazy`. */
export class LateProperties {
  readonly writer: GroupWriter;

  constructor(writer: GroupWriter) {
    this.writer = writer;
  }

  /**
   * Returns this object typed as a group's properties, as a token is typed as a string, so that `GroupProps` needs no internal
   * option.
   */
  asProperties(): GroupProperties {
    return Object(this);
  }
}
