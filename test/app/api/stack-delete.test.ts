import { expect, it } from 'vitest';
import { changeForLastResourceDelete } from '../../../lib/app/api/stack-delete.js';
import { ConflictError } from '../../../lib/core/base/errors.js';
import { groupOf } from '../../support/planner/planner-samples.js';

it("refuses the last resource's Delete if another resource has declared the group meanwhile", () => {
  const deleted = (...ids: readonly string[]) =>
    changeForLastResourceDelete(groupOf({ stackResources: ids.map((id) => ({ id })) }), { Resource: 'old' });
  expect(deleted('old')).toEqual({ stackResources: [{ id: 'old', deleted: true }] });
  expect(() => deleted('new', 'old')).toThrow(ConflictError);
});
