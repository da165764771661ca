import type { InterfacesByLogicalId } from '../../lib/core/spec/network-interface.js';
import { V2, ZONES } from '../support/planner/planner-samples.js';
import type { Story } from './stories.js';

const at = (zone: string, id: string) => ({ id, subnet: `subnet-${zone}`, zone, address: '10.0.0.1' });

const interfaces: InterfacesByLogicalId = { one: at('c', 'eni-1'), two: at('b', 'eni-2') };
const pets = { pets: ['one', 'two'], pools: ZONES, interfaces };
const LIMITS = { atMost: 2, atLeast: 1 };

/** Pets whose network interfaces outlive their instances. */
export const INTERFACE_STORIES: readonly Story[] = [
  {
    name: 'interfaces-stay',
    tell: (world) => {
      world.declare(pets, LIMITS);
      world.settle();
      world.note('i-01 ends by itself: its successor goes where its interface is');
      world.kill('i-01');
      world.settle();
      world.note('"two" gets another interface, in another subnet');
      const moved = { ...pets, interfaces: { ...interfaces, two: at('a', 'eni-3') } };
      world.declare(moved, LIMITS);
      world.settle();
      world.note('another config and another interface: one roll does both');
      world.declare({ ...pets, hash: V2 }, LIMITS);
      world.settle();
    },
  },
];
